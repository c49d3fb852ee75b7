//! The search against stores that respond wrongly, late or never. It must end, and `check` must
//! accept all that it records.

use super::*;
use crate::raw::RawObserver;
use crate::{Observer, Totals};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Manner {
    Wrong,
    /// Every call takes so long that TTLs end, and reads find nothing.
    Late,
    /// The first call of each sequence gets no response.
    Silent,
}

struct Hostile {
    manner: Manner,
    random: ChaCha8Rng,
    waves: u32,
}

impl Hostile {
    fn response(&mut self, step: &Step) -> Response {
        let (is_wrong, random) = (self.manner == Manner::Wrong, &mut self.random);
        let value = Value::new(random.random_range(0..9), random.random_range(0..20));
        let mut pairs = Pairs::default();
        for _ in 0..if is_wrong { random.random_range(0..4) } else { 0 } {
            let keys = if random.random_bool(0.8) { step.keys() } else { 0..KEYS_MAX };
            pairs.push(random.random_range(keys), value);
        }
        match (step.verb, random.random_range(0..20)) {
            _ if self.manner == Manner::Silent => Response::Lost,
            (_, 0) if is_wrong => Response::Refused("no".into()),
            (_, 1) if is_wrong => Response::Lost,
            (Verb::Cas, _) => {
                Response::Swap { expected: None, previous: Some(value), swapped: random.random() }
            }
            (Verb::GetTtl, _) => Response::Ttl(is_wrong.then(|| random.random())),
            (Verb::Checksum | Verb::Backup, _) => {
                let (crc, pairs, bytes) = random.random();
                Response::Checksum(Checksum { crc, pairs, bytes })
            }
            (Verb::Scan | Verb::BatchScan, 2) if is_wrong => Response::Foreign("other".into()),
            (Verb::Get | Verb::BatchGet | Verb::Scan | Verb::BatchScan, _) => {
                Response::Pairs(pairs)
            }
            _ => Response::Done,
        }
    }

    fn trace(&mut self, sequence: &Sequence) -> Trace {
        let (mut calls, mut now_us) = (Vec::new(), 0);
        let takes_us = if self.manner == Manner::Late { 30_000_000 } else { 100 };
        for (step, own) in sequence.steps.iter().enumerate() {
            for (client, it) in own.chain().enumerate() {
                let (id, response) = (calls.len() as u32 + 1, self.response(it));
                let time_us = now_us..now_us + takes_us;
                calls.push(Call {
                    step,
                    client,
                    verb: it.verb,
                    keys: it.keys(),
                    id,
                    time_us,
                    response,
                    errors: Errors::default(),
                });
            }
            now_us += takes_us + 1;
            if calls.iter().any(|it| it.response == Response::Lost) {
                break;
            }
        }
        Trace { calls, ..Trace::default() }
    }
}

impl Bed for Hostile {
    fn elapsed(&self) -> Duration {
        Duration::from_secs(5) * self.waves
    }
    fn is_tikv(&self) -> bool {
        true
    }
    fn discard_data(&mut self) {}
    fn late_exit(&mut self) -> Option<Trouble> {
        None
    }
    fn execute(
        &mut self,
        wave: &[Sequence],
        _: &dyn Fn() -> bool,
    ) -> Result<(Vec<Trace>, Option<Trouble>), Trouble> {
        self.waves += 1;
        Ok((wave.iter().map(|it| self.trace(it)).collect(), None))
    }
}

/// Reads each finding as `check` does, and counts them.
#[derive(Default)]
struct Reread(usize);

impl RawObserver for Reread {
    fn found_raw(&mut self, finding: &RawFinding, is_new: bool) {
        let stored: RawFinding = serde_json::from_value(json!(finding)).expect("its format");
        assert!(!stored.reports().expect("well formed").is_empty(), "{stored:?}");
        self.0 += usize::from(is_new);
    }
}

impl Observer for Reread {
    fn should_stop(&self) -> bool {
        false
    }
}

fn search(manner: Manner, seed: u64) -> (Totals, usize) {
    let mut bed = Hostile { manner, random: ChaCha8Rng::seed_from_u64(seed), waves: 0 };
    let (format, mut found) = (Format::ALL[seed as usize % 3], Reread::default());
    (
        run(&Goal::Search(seed, vec![format], Duration::from_secs(200)), &mut bed, &mut found),
        found.0,
    )
}

#[test]
fn wrong_responses_are_found_and_recorded_well() {
    for (manner, seed) in [Manner::Wrong, Manner::Late].into_iter().cycle().zip(0..6) {
        assert!(search(manner, seed).1 > 0, "{manner:?} {seed}");
    }
}

#[test]
fn a_search_whose_calls_get_no_response_does_not_pass() {
    let (totals, found) = search(Manner::Silent, 1);
    assert_eq!((found, totals.stopped_by.is_some()), (0, true), "{totals:?}");
}
