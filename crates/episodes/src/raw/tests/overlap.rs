//! Replays on stores whose reads are too quick, too late, or slow enough for their race.

use super::*;
use crate::Observer;
use crate::raw::RawObserver;
use std::ops::Range;

/// Its second step lasts until 50 µs, and the write within it from 20 to 30 µs.
struct Timed {
    /// The time of the read and the write that it returns: at first, and while reads are held.
    reads: [(Range<u64>, u32); 2],
    holds: bool,
    executions: usize,
}

impl Bed for Timed {
    fn elapsed(&self) -> Duration {
        Duration::ZERO
    }

    fn is_tikv(&self) -> bool {
        true
    }

    fn discard_data(&mut self) {}

    fn hold_reads(&mut self, holds: bool) {
        self.holds = holds;
    }

    fn late_exit(&mut self) -> Option<Trouble> {
        None
    }

    fn execute(
        &mut self,
        wave: &[Sequence],
        _: &dyn Fn() -> bool,
    ) -> Result<(Vec<Trace>, Option<Trouble>), Trouble> {
        self.executions += 1;
        let (read_us, seen) = &self.reads[usize::from(self.holds)];
        let mut calls = Vec::new();
        for (step, own) in wave[0].steps.iter().enumerate() {
            for (client, verb) in own.chain().map(|it| it.verb).enumerate() {
                let mut pairs = Pairs::default();
                pairs.push(0, Value::new(*seen, 8));
                let (id, time_us, response) = match (step, verb) {
                    (0, _) => (1, 0..1, Response::Done),
                    (_, Verb::Put) => (2, 20..30, Response::Done),
                    (_, Verb::Get) => (0, read_us.clone(), Response::Pairs(pairs)),
                    _ => (0, 2..50, Response::Done),
                };
                calls.push(Call {
                    step,
                    client,
                    verb,
                    keys: 0..1,
                    id,
                    time_us,
                    response,
                    errors: Errors::default(),
                });
            }
        }
        calls.sort_by_key(|it| it.time_us.start);
        Ok((vec![Trace { calls, ..Trace::default() }; wave.len()], None))
    }
}

struct NoFindings;

impl RawObserver for NoFindings {
    fn found_raw(&mut self, _: &RawFinding, _: bool) {
        panic!("the responses are correct");
    }
}

impl Observer for NoFindings {
    fn should_stop(&self) -> bool {
        false
    }
}

/// Returns the number of executions, and the reason why they tested too little.
fn replay(step: &serde_json::Value, reads: [(Range<u64>, u32); 2]) -> (usize, Option<String>) {
    let all = vec![sequence("v2", json!([{"step": "put", "bytes": 8}, step]))];
    let mut bed = Timed { reads, holds: false, executions: 0 };
    let totals = run(&Goal::Replay(all, Duration::ZERO), &mut bed, &mut NoFindings);
    (bed.executions, totals.stopped_by)
}

#[test]
fn a_replay_whose_calls_never_overlap_has_not_tested_their_race() {
    let step = json!({"step": "put", "bytes": 8, "during": {"step": "get"}});
    assert_eq!(replay(&step, [(10..25, 1), (10..25, 1)]).1, None);
    assert_eq!(
        replay(&step, [(10..15, 1), (35..40, 2)]).1.as_deref(),
        Some("no RawGet overlapped the RawPut of step 2, so their race was not tested")
    );
}

#[test]
fn a_read_that_ends_too_soon_is_held_and_counts_only_with_an_early_snapshot() {
    let write = json!({"step": "put", "bytes": 8, "during": {"step": "get"}});
    let step = json!({"step": "gc", "during": write});
    let (quick, lasting, queued) = (|| (10..40, 1), || (10..60, 1), (10..60, 2));
    assert_eq!(replay(&step, [lasting(), quick()]), (3, None));
    assert_eq!(replay(&step, [quick(), lasting()]), (4, None));
    for held in [quick(), queued] {
        let (executions, why) = replay(&step, [quick(), held]);
        assert_eq!(executions, 9);
        assert!(why.is_some_and(|it| it.starts_with("no RawGet lasted through")));
    }
}
