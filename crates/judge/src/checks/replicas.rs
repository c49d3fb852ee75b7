//! Checks the comparison of replicas after healing.
//!
//! Replicas that differ make a run invalid, and a replica or range that was not compared makes it
//! unknown at best.

use crate::{
    checks::check::{Check, Facts, Outcome, announced, missing},
    excuses::{Claim, Premise},
};
use evidence::{Header, Promise};
use findings::{Finding, Kind};
use histories::{
    EventRef, FaultStep,
    fault::{ReplicaComparison, field},
};

pub(crate) const CHECK: ReplicaCheck = ReplicaCheck { is_damaged: false };

/// The check of the comparison of replicas.
pub(crate) struct ReplicaCheck {
    is_damaged: bool,
}

impl Check for ReplicaCheck {
    fn name(&self) -> &'static str {
        "replicas"
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, Promise::REPLICA_COMPARISON, "the comparison of replicas")
    }

    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        let seen = event.observed(&FaultStep::ReplicaComparison);
        self.is_damaged |= seen.is_some_and(|it| it.get(field::COMPARISON).is_none());
        Ok(())
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome {
        let mut outcome = outcome(facts);
        outcome
            .findings
            .extend(self.is_damaged.then(|| missing("a comparison of replicas is malformed")));
        outcome
    }
}

fn outcome(facts: &Facts<'_>) -> Outcome {
    let Some(comparison) = facts.verdict.replica_comparison.as_ref() else {
        return Outcome::default();
    };
    let mut stores = std::collections::BTreeSet::new();
    let unread = comparison.not_compared.iter().filter(|it| stores.insert(it.store));
    let claim = |sentence: String, store: Option<u64>| {
        // A store's exit is a finding already, even if PD has not noticed it by the end of the run.
        let own = store.map(|store| Premise::StoreUp { store });
        let is_first = Premise::NoFinding(|it| it.check == CHECK.name());
        let premises = [Premise::Healthy, is_first, Premise::FINAL_READS];
        Claim::new(missing(sentence), own.into_iter().chain(premises))
    };
    let skipped = unread.map(|it| match it.store {
        Some(store) => {
            claim(format!("a replica on store-{store} could not be read after healing"), it.store)
        }
        None => claim(format!("the replicas were not all compared: {}", it.reason), None),
    });
    let nothing =
        (comparison.regions == 0).then(|| claim("no region's replicas were compared".into(), None));
    // With one replica of each region, only an unreadable store is a gap.
    let is_required = !facts.header.cluster.is_unreplicated
        || comparison.not_compared.iter().any(|range| range.store.is_some());
    let claims = skipped.chain(nothing).filter(|_| is_required).collect();
    Outcome { claims, ..Outcome::of(divergence(comparison)) }
        .covering("replicas", comparison.replicas)
        .covering("keys", comparison.keys)
}

pub(crate) fn divergence(comparison: &ReplicaComparison) -> Option<Finding> {
    let sentence = match comparison.differing_keys {
        0 => return None,
        1 => "replicas differ on 1 key".into(),
        keys => format!("replicas differ on {keys} keys"),
    };
    Some(Finding::new(Kind::ReplicaDivergence, "replica divergence", sentence))
}
