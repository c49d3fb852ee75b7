//! Checks that a client leaves a store that is down, as the tester's test writes do.
//!
//! A failure counts only if stores were down, no other fault was active, and every region served
//! its test writes meanwhile. Without a fault none are sent, so nothing is decided then.

use super::Checker;
use crate::{
    impairments::{Effect, Impairment},
    observation::{Outage, Setup},
    times::NS_PER_MS,
    timing::{Bound, Check},
};
use findings::progress::Scope;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A client must fail once to learn that its route is stale, and PD may be late with the new one.
const FAILURES_MIN: usize = 3;
/// A region's outage is shorter than this only if its test write was merely slow.
const SLOW_WRITE_MS: u64 = 1_000;
/// The locks of a transaction that the fault interrupted can block readers for this long.
const LOCK_TTL_MS: u64 = 20_000;

/// Consecutive failures of one instance of a client, all reads or all writes, in one scope.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct FailureStreak {
    /// Where their keys lie.
    pub scope: Scope,
    /// True for writes.
    pub is_write: bool,
    /// True for transactions.
    pub is_transactional: bool,
    /// When they were sent, in order. Those that closely follow another are left out.
    pub sent_ns: Vec<u64>,
    /// The deadline of each.
    pub timeout_ms: u64,
    /// The last error.
    pub error: String,
    /// The sign that the machine was starved, if the requests timed out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub doubt: Option<String>,
}

/// A client kept failing beyond the failover bound, although the cluster served.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissedFailover {
    /// The fault, such as `kill-leader of store-4`.
    pub fault: String,
    /// The bound.
    pub bound: Bound,
    /// When the bound began to count.
    pub begin_ns: u64,
    /// When the first and the last request were sent that the cluster could have served.
    pub failing_ns: [u64; 2],
}

impl Setup {
    /// The user's bound for a failover, or else the derived one.
    pub fn failover_bound(&self, needs_snapshot: bool) -> Bound {
        let derived = || self.timing.bound(Check::Failover, needs_snapshot);
        self.own_failover_bound().unwrap_or_else(derived)
    }
}

impl Checker {
    /// Returns each streak that outlasted the failover bound, once the history has been read.
    pub fn missed_failovers(
        mut self,
        streaks: &[FailureStreak],
    ) -> Vec<(&FailureStreak, MissedFailover)> {
        self.impairments.close();
        streaks.iter().filter_map(|streak| Some((streak, self.missed_failover(streak)?))).collect()
    }

    /// The bound starts again whenever a fault begins or ends.
    fn missed_failover(&self, streak: &FailureStreak) -> Option<MissedFailover> {
        let first_ns = *streak.sent_ns.first()?;
        let end_ns = streak.sent_ns.last()?.checked_add(1).filter(|end_ns| *end_ns > first_ns)?;
        let faults = self.impairments.during((first_ns, end_ns));
        let changes = faults.flat_map(|fault| [fault.begin_ns, fault.end_ns]);
        let inside = changes.filter(|at_ns| (first_ns..end_ns).contains(at_ns));
        let times: BTreeSet<u64> = inside.chain([first_ns, end_ns]).collect();
        Vec::from_iter(times).windows(2).find_map(|pair| self.missed_in(streak, pair[0], pair[1]))
    }

    fn missed_in(
        &self,
        streak: &FailureStreak,
        begin_ns: u64,
        end_ns: u64,
    ) -> Option<MissedFailover> {
        let mut active: Vec<_> = self.impairments.during((begin_ns, begin_ns)).collect();
        active.retain(|fault| fault.end_ns > begin_ns);
        let only_stops_stores =
            |fault: &&Impairment| matches!(fault.effect, Effect::Down(_)) && !fault.hits_members();
        if !active.iter().all(only_stops_stores) {
            return None;
        }
        let fault = self.impairments.describe(active.last()?);
        let sent = streak.sent_ns.iter().copied().filter(|ns| (begin_ns..end_ns).contains(ns));
        let servable: Vec<u64> = sent.filter(|ns| self.could_serve(*ns, streak)).collect();
        let failing_ns = [*servable.first()?, *servable.last()?];

        let is_churned = self.impairments.churn_ns.is_some_and(|since_ns| since_ns <= end_ns);
        let bound = self.setup.as_ref()?.failover_bound(is_churned);
        let bound_ends_ns = begin_ns.saturating_add(bound.ms.saturating_mul(NS_PER_MS));
        // An exponential backoff can last as long again as the outage that caused it.
        let outage_ns = failing_ns[0].saturating_sub(streak.sent_ns[0]);
        let backoff_ends_ns = failing_ns[0].saturating_add(outage_ns);
        let locks_ns = u64::from(streak.is_transactional) * LOCK_TTL_MS * NS_PER_MS;
        let due_ns = bound_ends_ns.max(backoff_ends_ns).saturating_add(locks_ns);
        let is_late = servable.len() >= FAILURES_MIN && failing_ns[1] > due_ns;
        is_late.then_some(MissedFailover { fault, bound, begin_ns, failing_ns })
    }

    /// Returns true if every region served promptly while a request was open.
    fn could_serve(&self, sent_ns: u64, streak: &FailureStreak) -> bool {
        let deadline_ns = sent_ns.saturating_add(streak.timeout_ms.saturating_mul(NS_PER_MS));
        let harmless_ns = SLOW_WRITE_MS.min(streak.timeout_ms / 2) * NS_PER_MS;
        let is_harmless = |outage: &Outage| {
            outage.leader_after.is_some()
                && outage.leader_after == outage.leader_before
                && outage.end_ns.saturating_sub(outage.begin_ns) < harmless_ns
        };
        let is_apart = |outage: &Outage| outage.end_ns <= sent_ns || deadline_ns < outage.begin_ns;
        self.outages.iter().all(|outage| is_apart(outage) || is_harmless(outage))
    }
}
