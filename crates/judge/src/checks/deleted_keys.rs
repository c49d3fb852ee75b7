//! No replica may return a key once its last write, a delete, is acknowledged.

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced, violation},
        facts::Facts,
    },
    reading::EventReader,
};
use evidence::{
    Header, MalformedRecord, Promise, Record,
    records::replicas::{DeletedKeys, ReturnedKey},
};
use findings::{Finding, Subject};
use histories::{Attempt, EventRef};
use std::collections::BTreeMap;

const NAME: &str = DeletedKeys::NAME;
const GC_RACE: &str = "gc-races-with-snapshot";
const EVIDENCE_MAX: usize = 5;

#[derive(Debug, Clone, Default)]
pub(crate) struct DeletedKeyCheck {
    reads: u64,
    /// Each with the time of its record.
    returned: Vec<(u64, ReturnedKey)>,
}

/// Returns the known bug that can bring back a transactional key whose delete GC was free to remove.
/// It needs a GC that waits between its read and its write for as long as a snapshot takes.
pub(crate) fn cause_of_return(header: &Header) -> Option<String> {
    header.promises(Promise::SLOW_GC).then(|| GC_RACE.into())
}

fn described(it: &ReturnedKey) -> String {
    let others: Vec<_> = it.absent_on.iter().map(|store| format!("store-{store}")).collect();
    let contrast = match &others[..] {
        [] => String::new(),
        others => format!(", unlike {}", text::words::listed(others)),
    };
    let side = if it.is_collectable() { "below" } else { "above" };
    format!(
        "store-{} returned the deleted key {} of region {}{contrast}; the delete is {side} the GC safe point",
        it.store, it.key, it.region
    )
}

impl EventReader for DeletedKeyCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if let Some(DeletedKeys { reads, returned }) = evidence::read(event)? {
            self.reads = self.reads.saturating_add(reads);
            self.returned.extend(returned.into_iter().map(|key| (event.time_ns, key)));
        }
        Ok(())
    }
}

impl Check for DeletedKeyCheck {
    type Report = ();

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, DeletedKeys::PROMISE, "a read of a key that stays deleted")
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Copy(self.clone()))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome {
        let mut by_cause: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (at_ns, key) in &self.returned {
            let cause = cause_of_return(facts.header).filter(|_| key.is_collectable());
            by_cause.entry(cause).or_default().push((*at_ns, key));
        }
        let findings = by_cause.into_iter().map(|(cause, keys)| {
            let (at_ns, first) = keys[0];
            let finding = violation("resurrected key", described(first))
                .about(Some(Subject::Process(format!("store-{}", first.store))))
                .at(Some(at_ns))
                .shown_by(keys[1..].iter().take(EVIDENCE_MAX).map(|it| described(it.1)).collect());
            Finding { cause, ..finding }
        });
        Outcome::of(findings).covering("reads", self.reads)
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::{GC_RACE, NAME};
    use crate::checks::tests::samples::{Run, Sample, nemesis, traffic};
    use serde_json::{Value, json};

    /// The GC safe point is 50.
    fn returned(at_s: u64, deleted_ts: u64) -> Vec<Value> {
        let key = json!({
            "key": "k", "store": 4, "region": 2, "absent-on": [1, 5], "deleted-ts": deleted_ts,
            "safe-point": 50
        });
        nemesis(at_s, NAME, json!({ "returned": [key] }))
    }

    pub(crate) fn sample() -> Sample {
        let complete =
            Run::new(json!({ NAME: true }), &[&nemesis(88, NAME, json!({ "reads": 9 }))]);
        Sample { check: NAME, complete, others: traffic(), violation: returned(87, 60) }
    }

    pub(crate) fn gc_race() -> Run {
        Run::new(json!({ "slow-gc": true }), &[&traffic(), &returned(9, 50)])
    }

    #[test]
    fn only_a_slow_gc_that_could_reach_the_delete_explains_its_return() {
        let known =
            |run: Run| -> Vec<_> { run.assess().findings.into_iter().map(|it| it.known).collect() };
        let race = || Some(GC_RACE.to_owned());
        assert_eq!(known(gc_race()), [race()]);
        assert_eq!(known(gc_race().with(&returned(10, 51))), [None, race()]);
        assert_eq!(known(Run::new(json!({}), &[&traffic(), &returned(9, 50)])), [None]);
    }
}
