//! Observes where a leader's lease ends: a leader that has lost its followers answers reads until
//! then, and no longer.
//!
//! In: the steps of faults, and the gets of clients. Out: a [`LeaseSeen`], from which guided
//! fuzzing times its faults. A leader that asks its followers before each read shows no lease.

use histories::{
    FaultEvent, OperationRef, StepKind,
    fault::field::{self, KeyBounds, StoreRole},
};
use serde::{Deserialize, Serialize};

/// The time within which a signal acts, and within which a leader with a lease answers.
const PROMPT_MS: u64 = 100;

/// The bounds of a lease's end, milliseconds after the leader lost its followers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct LeaseSeen {
    /// The latest invocation of a get that such a leader answered.
    pub held_ms: u64,
    /// The earliest invocation of a get that such a leader left waiting.
    pub over_ms: Option<u64>,
}

/// A time in which a region's leader ran without a majority.
#[derive(Debug)]
struct Alone {
    begin_ns: u64,
    end_ns: u64,
    bounds: KeyBounds,
}

/// Collects the bounds of a lease's end.
#[derive(Debug, Default)]
pub(crate) struct LeaseFinder {
    last: Option<Alone>,
    seen: LeaseSeen,
}

impl LeaseFinder {
    /// Takes the beginning of a fault's step.
    pub fn begun(&mut self, step: &FaultEvent, at_ns: u64) {
        let kind = step.step.kind();
        if let (Some(alone), StepKind::Hurts | StepKind::Heals) = (&mut self.last, kind) {
            alone.end_ns = alone.end_ns.min(at_ns);
        }
        let stores = step.stores();
        if kind == StepKind::Hurts
            && stores.iter().all(|store| store.role == Some(StoreRole::Follower))
            && step.get(field::VOTERS).is_some_and(|voters| stores.len() * 2 > voters.len())
            && let Some(bounds) = step.get(field::BOUNDS)
        {
            self.last = Some(Alone { begin_ns: at_ns, end_ns: u64::MAX, bounds });
        }
    }

    /// Takes an operation that has ended, with the times of its invocation and of its end.
    pub fn completed(&mut self, operation: OperationRef<'_>, is_ok: bool, times_ns: (u64, u64)) {
        let (Some(alone), OperationRef::Get { .. }) = (&self.last, operation) else { return };
        let (invoked_ns, ended_ns) = times_ns;
        let is_within = (alone.begin_ns..alone.end_ns).contains(&invoked_ns);
        if !is_within || !alone.bounds.touched_by(operation) {
            return;
        }
        let after_ms = (invoked_ns - alone.begin_ns) / 1_000_000;
        let waited_ms = ended_ns.min(alone.end_ns).saturating_sub(invoked_ns) / 1_000_000;
        if is_ok && ended_ns < alone.end_ns {
            self.seen.held_ms = self.seen.held_ms.max(after_ms);
        } else if waited_ms >= PROMPT_MS {
            self.seen.over_ms = Some(self.seen.over_ms.unwrap_or(u64::MAX).min(after_ms));
        }
    }

    /// Returns the bounds, or `None` if no lease was seen.
    pub fn finish(&self) -> Option<LeaseSeen> {
        let LeaseSeen { held_ms, over_ms } = self.seen;
        (held_ms >= PROMPT_MS && over_ms.is_none_or(|ms| ms >= PROMPT_MS)).then_some(self.seen)
    }
}
