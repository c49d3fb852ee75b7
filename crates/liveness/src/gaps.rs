//! Finds the *gaps* of a run: the liveness checks that it required and has no result for.
//!
//! The run's `Setup` record lists the required checks. For most, the result is a `Wait`: the run
//! waited for a condition, such as all replicas catching up, and recorded what was still missing. A
//! run may leave a check out only if it does not apply, or if a check that it depends on has
//! failed.

use crate::{
    migrate::InferredChecks,
    observation::{Setup, Unchecked, Wait},
    timing::Check,
};
use histories::EventRef;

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
pub(crate) struct Results {
    /// The number of regions that served after healing.
    pub(crate) served: Option<u64>,
    /// The checks that the tester could not perform. Each counts as required.
    pub(crate) unchecked: Vec<Unchecked>,
    /// The required checks that turned out not to apply. They are not gaps.
    pub(crate) skipped: Vec<Unchecked>,
    /// Replaces the list of required checks in histories of earlier releases, which have none. In
    /// any history, it also tells which checks an interruption skipped.
    inferred: InferredChecks,
}

impl Results {
    pub(crate) fn observe(&mut self, event: EventRef<'_>) {
        self.inferred.observe(event);
    }

    /// Returns one sentence for each gap. `abandoned` has the regions that the run gave up probing,
    /// each with true if its outage exceeded a bound.
    pub(crate) fn gaps(
        &self,
        setup: &Setup,
        waits: &[(Wait, u64)],
        abandoned: &[(u64, bool)],
    ) -> Vec<String> {
        // A check that failed has a result, and explains why those that depend on it have none.
        let failed_waits = waits.iter().filter(|(wait, _)| wait.missing.is_some());
        let mut failed: Vec<Check> = failed_waits.map(|(wait, _)| wait.check).collect();
        if abandoned.iter().any(|(_, exceeded_bound)| *exceeded_bound) {
            failed.push(Check::Service);
        }
        let abandoned_region = abandoned.first().map(|(region, _)| *region);

        let mut gaps = Vec::new();
        for check in self.required(setup) {
            let has_failed = failed.contains(&check);
            let follows_failure = failed.iter().any(|other| depends_on(check, *other));
            if has_failed || follows_failure {
                continue;
            }
            if let Some(cause) = self.why_unfinished(check, waits, abandoned_region) {
                gaps.push(format!("the {} check did not finish: {cause}", check.name()));
            }
        }
        gaps
    }

    /// Returns the checks that must have a result: the listed or inferred ones without the
    /// `skipped`, plus the `unchecked`.
    fn required(&self, setup: &Setup) -> Vec<Check> {
        let mut required = setup.required.clone().unwrap_or_else(|| self.inferred.required());
        required.retain(|check| self.skipped.iter().all(|skipped| skipped.check != *check));
        required.extend(self.unchecked.iter().map(|unchecked| unchecked.check));
        required.sort_unstable();
        required.dedup();
        required
    }

    /// Returns why a check has no result, or `None` if it has one or an interruption skipped it.
    fn why_unfinished(
        &self,
        check: Check,
        waits: &[(Wait, u64)],
        abandoned_region: Option<u64>,
    ) -> Option<String> {
        if let Some(unchecked) = self.unchecked.iter().find(|other| other.check == check) {
            return Some(unchecked.cause.clone());
        }
        if waits.iter().any(|(wait, _)| wait.check == check) {
            return None;
        }
        match (check, self.served, abandoned_region) {
            (Check::SelfRepair, ..) => Some("the wait for the repair did not end".into()),
            (_, _, Some(region)) => {
                Some(format!("the run gave up on region {region} before a bound applied"))
            }
            // The result of the service check is the number of regions that served.
            (Check::Service, Some(0), _) => Some("no region was probed after healing".into()),
            (Check::Service, Some(_), _) => None,
            _ if self.inferred.was_skipped(check) => None,
            _ => Some("the history has no result of it".into()),
        }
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
