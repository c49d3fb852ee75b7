//! The search against servers that respond wrongly, late or never. It must end, and `check` must
//! accept all that it records.

use super::{stand_in::StandIn, stores::Stores};
use crate::{
    Observer, Totals, Trouble,
    admin::{
        AdminFinding, AdminObserver, Fault, Goal, Reply, Request, Trace,
        bed::{Bed, Servers},
        run,
    },
};
use rand::{RngExt, SeedableRng, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};
use std::time::Duration;

#[derive(Debug, Clone, Copy)]
enum Manner {
    Wrong,
    Late,
    Silent,
}

struct Hostile {
    correct: StandIn,
    manner: Manner,
    /// The share of the responses that it spoils.
    share: f64,
    random: ChaCha8Rng,
}

impl Hostile {
    /// Replaces a random part of a page.
    fn garble(&mut self, page: &mut Value) {
        let parts: Vec<&mut Value> = match page {
            Value::Object(all) => all.values_mut().collect(),
            Value::Array(all) => all.iter_mut().collect(),
            _ => Vec::new(),
        };
        let at = self.random.random_range(0..=4 * parts.len());
        if let Some(part) = parts.into_iter().nth(at / 4) {
            return self.garble(part);
        }
        let odd = [
            json!(null),
            json!(-1),
            json!(u64::MAX),
            json!("9EiB"),
            json!([7]),
            json!({ "a b/": 1 }),
        ];
        *page = odd.choose(&mut self.random).expect("a value").clone();
    }

    fn spoil(&mut self, mut reply: Reply) -> Reply {
        if !self.random.random_bool(self.share) {
            return reply;
        }
        match self.manner {
            Manner::Wrong => {
                let mut page = reply.text.parse().unwrap_or_default();
                self.garble(&mut page);
                reply = Reply { status: 200, text: page.to_string() };
            }
            Manner::Late => self.correct.sleep(Duration::from_secs(4)),
            Manner::Silent => reply = Reply::default(),
        }
        reply
    }
}

impl Servers for Hostile {
    fn elapsed(&self) -> Duration {
        self.correct.elapsed()
    }
    fn sleep(&mut self, time: Duration) {
        self.correct.sleep(time);
    }
    fn stores(&self) -> Vec<String> {
        self.correct.stores()
    }
    fn send(&mut self, request: &Request) -> Reply {
        let reply = self.correct.send(request);
        self.spoil(reply)
    }
}

impl Bed for Hostile {
    fn servers(&mut self) -> &mut dyn Servers {
        self
    }
    fn now(&self) -> Duration {
        self.correct.now()
    }
    fn has_elections(&self) -> bool {
        true
    }
    fn renew(&mut self) -> Result<(), Trouble> {
        self.correct.renew()
    }
    fn perform(
        &mut self,
        all: &[Request],
        fault: Option<Fault>,
    ) -> (Vec<Reply>, Result<(), Trouble>) {
        let (replies, result) = self.correct.perform(all, fault);
        (replies.into_iter().map(|it| self.spoil(it)).collect(), result)
    }
    fn check_exits(&mut self, lingers: bool) -> Result<(), Trouble> {
        self.correct.check_exits(lingers)
    }
}

/// Reads each record as `check` does, and counts the failures.
#[derive(Default)]
struct Reread(usize);

impl AdminObserver for Reread {
    fn found_admin(&mut self, finding: &AdminFinding, _: bool) {
        let stored: AdminFinding = serde_json::from_value(json!(finding)).expect("its format");
        assert!(stored.report().expect("well formed").is_some());
    }

    fn administered(&mut self, trace: &Trace) {
        let stored: Trace = serde_json::from_value(json!(trace)).expect("its format");
        self.0 += stored.reports().expect("well formed").1.len();
    }
}

impl Observer for Reread {
    fn should_stop(&self) -> bool {
        false
    }
}

fn search(manner: Manner, share: f64, seed: u64) -> (Totals, usize) {
    let (mut correct, mut found) = (StandIn::with(None), Reread::default());
    correct.stores = Some(Stores::default());
    let mut bed = Hostile { correct, manner, share, random: ChaCha8Rng::seed_from_u64(seed) };
    (run(&Goal::Search { seed, time: Duration::from_mins(1) }, &mut bed, &mut found), found.0)
}

#[test]
fn wrong_pages_are_found_and_recorded_well() {
    let found: usize = (0..6).map(|seed| search(Manner::Wrong, 0.3, seed).1).sum();
    assert!(found > 0);
}

#[test]
fn late_or_missing_responses_are_no_failure() {
    for (manner, seed) in
        [(Manner::Late, 1), (Manner::Late, 2), (Manner::Silent, 3), (Manner::Silent, 4)]
    {
        let (totals, found) = search(manner, 0.05, seed);
        assert!(found == 0 && totals.requests > 0, "{manner:?}: {found} in {totals:?}");
    }
}

#[test]
fn a_search_of_servers_that_never_respond_does_not_pass() {
    let (totals, found) = search(Manner::Silent, 1.0, 1);
    assert_eq!((totals.episodes, totals.stopped_by.is_some(), found), (0, true, 0));
}
