//! How long each of the audit's flaws may last, and whether TiKV guarantees that it ends. The observer polls for
//! exactly as long as the check needs.

use crate::records::audit::{Flaw, Lasting, Timers};
use liveness::{Bound, Check};
use text::words::seconds;

/// A longer time until stale peers ask PD is not awaited. TiKV's default is two hours.
const STALE_PEER_MS_MAX: u64 = 30_000;
/// A stale peer may have to follow several changes of its region, with one question for each.
const STALE_PEER_CHECKS: u64 = 3;

/// How long a flaw may last.
#[derive(Debug, Clone)]
pub struct Limit {
    /// The time, and its derivation.
    pub bound: Bound,
    /// False if exceeding it is only a warning.
    pub is_guaranteed: bool,
}

impl Limit {
    /// Returns true if a discrepancy has outlasted a limit that TiKV guarantees.
    pub fn is_violated_by(&self, lasting: &Lasting) -> bool {
        self.is_guaranteed && lasting.lasted_ms > self.bound.ms
    }
}

impl Timers {
    /// The limit of a flaw under these timers.
    pub fn limit(&self, flaw: Flaw) -> Limit {
        let stale_peer_ms = self.stale_peer_ms.filter(|ms| *ms <= STALE_PEER_MS_MAX);
        // A hibernating leader reports to PD only when it checks for stale peers.
        let is_pd_current = self.timing.wake_ms == 0 || stale_peer_ms.is_some();
        let guarantee = match flaw {
            Flaw::StrayReplica => stale_peer_ms.and(Some(Check::Replicas)),
            Flaw::WrongReplica | Flaw::Hole => is_pd_current.then_some(Check::Replicas),
            Flaw::IgnoredOrder => Some(Check::Replicas),
            Flaw::StoppedReplica => Some(Check::SafeTs),
            // Its cause was seen, so no snapshot has to be awaited.
            Flaw::OverlappedRollback => Some(Check::Service),
            // PD cannot tell an orphan to go. It may itself wait for five minutes after an
            // election, and for ten on a step of an operator.
            Flaw::OrphanReplica | Flaw::LaggingStore | Flaw::Misplaced | Flaw::IdlePd => None,
        };
        let mut bound = self.timing.bound(guarantee.unwrap_or(Check::Service), false);
        if let Some(ms) = stale_peer_ms
            && !matches!(flaw, Flaw::OverlappedRollback | Flaw::StoppedReplica)
        {
            bound.ms += STALE_PEER_CHECKS * ms;
            let checks = format!("{STALE_PEER_CHECKS} × {} check for stale peers", seconds(ms));
            bound.derivation = format!("{checks} + {}", bound.derivation);
        }
        Limit { bound, is_guaranteed: guarantee.is_some() }
    }
}
