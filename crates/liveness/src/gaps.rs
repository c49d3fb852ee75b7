//! Finds the checks that a run required and has no result for.
//!
//! The setup lists the required checks. A run may leave one out only because a check that it
//! depends on has failed, because it does not apply, or because an earlier release was interrupted.

use crate::{
    observation::{LOSE_STORE, Setup, Unchecked, Wait},
    timing::Check,
};
use histories::{
    EventRef, FaultStep, Operation, OperationRef, WhatRef,
    fault::field::{self, EarlyEnd},
};

/// A required check or bound that has no result.
#[derive(Debug, Clone)]
pub struct Gap {
    /// The flag of the bound, if the user set one.
    pub bound: Option<&'static str>,
    /// What is missing, and why.
    pub sentence: String,
}

/// What a history shows about the end of its checks, besides the waits.
#[derive(Debug, Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts of a history")]
pub(crate) struct Results {
    /// The number of regions that served after healing.
    pub(crate) served: Option<u64>,
    pub(crate) unchecked: Vec<Unchecked>,
    pub(crate) skipped: Vec<Unchecked>,
    is_interrupted: bool,
    is_simulated: bool,
    has_transactions: bool,
    loses_store: bool,
}

impl Results {
    pub(crate) fn observe(&mut self, event: EventRef<'_>) {
        match event.what {
            WhatRef::Invoke(OperationRef::Other(Operation::Transaction(_))) => {
                self.has_transactions = true;
            }
            WhatRef::FaultInvoke(it) if it.step == FaultStep::Recovery => self.is_simulated = true,
            WhatRef::FaultInvoke(it) if it.step == FaultStep::Kill => {
                self.loses_store |= it.get(field::NAME).is_some_and(|name| name == LOSE_STORE);
            }
            WhatRef::FaultComplete(it) if it.step == FaultStep::EndedEarly => {
                self.is_interrupted = it.get(field::WHY) == Some(EarlyEnd::Interrupted);
            }
            _ => {}
        }
    }

    /// One sentence for each gap. `abandoned` has the regions that the run gave up probing, each
    /// with true if its outage exceeded a bound.
    pub(crate) fn gaps(
        &self,
        setup: &Setup,
        waits: &[(Wait, u64)],
        abandoned: &[(u64, bool)],
    ) -> Vec<String> {
        let mut required = setup.required.clone().unwrap_or_else(|| self.of_earlier_releases());
        required.retain(|check| self.skipped.iter().all(|it| it.check != *check));
        required.extend(self.unchecked.iter().map(|it| it.check));
        required.sort_unstable();
        required.dedup();
        let failed = waits.iter().filter(|it| it.0.missing.is_some()).map(|it| it.0.check);
        let mut failed: Vec<Check> = failed.collect();
        failed.extend(abandoned.iter().any(|it| it.1).then_some(Check::Service));
        let cause = |check: Check| {
            if failed.iter().any(|it| *it == check || depends_on(check, *it)) {
                return None;
            }
            if let Some(it) = self.unchecked.iter().find(|it| it.check == check) {
                return Some(it.cause.clone());
            }
            if waits.iter().any(|it| it.0.check == check) {
                return None;
            }
            match (check, self.served, abandoned.first()) {
                (Check::SelfRepair, ..) => Some("the wait for the repair did not end".into()),
                (_, _, Some((region, _))) => {
                    Some(format!("the run gave up on region {region} before a bound applied"))
                }
                (Check::Service, Some(0), _) => Some("no region was probed after healing".into()),
                (Check::Service, Some(_), _) => None,
                // Earlier releases then skipped the last probes, and all waits if a store was lost.
                _ if self.is_interrupted && (check == Check::Service || self.loses_store) => None,
                _ => Some("the history has no result of it".into()),
            }
        };
        let sentence = |check: Check| {
            Some(format!("the {} check did not finish: {}", check.name(), cause(check)?))
        };
        required.into_iter().filter_map(sentence).collect()
    }

    /// The checks that every run like this one made before setups listed them.
    fn of_earlier_releases(&self) -> Vec<Check> {
        let mut required = vec![Check::Service];
        if !self.is_simulated {
            required.extend([Check::Timestamps, Check::Replicas, Check::Operators]);
            required.extend(self.has_transactions.then_some(Check::Locks));
            required.extend(self.loses_store.then_some(Check::SelfRepair));
        }
        required
    }
}

/// Returns true if a run skips a check once the other has failed.
fn depends_on(check: Check, failed: Check) -> bool {
    use Check::{Busy, Gc, Locks, Operators, Replicas, SafeTs, Service, Timestamps};
    match check {
        Timestamps => failed == Service,
        Replicas => matches!(failed, Service | Timestamps),
        Operators | Busy | Locks | Check::Requests => {
            matches!(failed, Service | Timestamps | Replicas)
        }
        SafeTs | Gc => matches!(failed, Service | Timestamps | Replicas | Locks),
        _ => false,
    }
}
