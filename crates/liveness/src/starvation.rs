//! Decides whether a time without progress proves nothing, because a machine was starved.
//!
//! A store that is slow without a fault is a sign of starvation. But if it is the only one, and
//! stays silent for the whole bound, it has hung, and the cluster must cope with that.

use crate::{
    conditions::Conditions,
    impairments::Impairments,
    observation::Outage,
    times::{AFTERMATH_NS, NS_PER_MS},
};
use text::words::seconds;

/// Beyond these, a machine is starved. A healthy debug cluster on two cores waits for a CPU two
/// thirds of the time.
pub(crate) const STALL_MS_MAX: u64 = 500;
const CPU_PERCENT_MAX: u64 = 90;
const IO_PERCENT_MAX: u64 = 25;

/// A time without progress that exceeded its bound.
pub(crate) struct Stall<'a> {
    pub(crate) window: (u64, u64),
    /// The time in which the cluster must cope with a hung store.
    pub(crate) bound_ms: u64,
    /// `None` for a wait after healing, which needs every store.
    pub(crate) outage: Option<&'a Outage>,
}

impl Stall<'_> {
    /// Says why it proves nothing about the cluster.
    pub(crate) fn doubt(&self, seen: &Conditions, impairments: &Impairments) -> Option<String> {
        if let Some(why) = starved(seen) {
            return Some(why);
        }
        let has_fault = |store: u64, (from, to): (u64, u64)| {
            impairments.during((from.saturating_sub(AFTERMATH_NS), to)).any(|it| it.affects(store))
        };
        let mut slow = seen
            .slow_controls
            .iter()
            .filter(|(store, times)| times.iter().any(|it| !has_fault(**store, *it)));
        let (store, times) = slow.next()?;
        let has_hung = slow.next().is_none()
            && times.iter().any(|it| self.outlasts_bound(*it))
            && self.can_do_without(*store, impairments);
        (!has_hung).then(|| format!("store-{store} was slow or down without a fault"))
    }

    fn outlasts_bound(&self, (from, to): (u64, u64)) -> bool {
        let silent_ns = to.min(self.window.1).saturating_sub(from.max(self.window.0));
        silent_ns.saturating_add(AFTERMATH_NS) / NS_PER_MS > self.bound_ms
    }

    /// Returns false if the region had no healthy majority besides this store.
    fn can_do_without(&self, store: u64, impairments: &Impairments) -> bool {
        let Some(outage) = self.outage else { return true };
        let is_healthy = |id: &&u64| {
            **id != store
                && !outage.pending.contains(id)
                && !impairments.during((self.window.0, self.window.0)).any(|it| it.affects(**id))
        };
        let mut voters = outage.voters.iter();
        !outage.is_merging && voters.all(|it| it.iter().filter(is_healthy).count() * 2 > it.len())
    }
}

/// Says what the tester's machine lacked.
pub(crate) fn starved(seen: &Conditions) -> Option<String> {
    if seen.stall_ms > STALL_MS_MAX {
        return Some(format!("the tester itself stalled for {}", seconds(seen.stall_ms)));
    }
    if seen.cpu_percent > CPU_PERCENT_MAX {
        return Some(format!("tasks waited for a CPU {} % of the time", seen.cpu_percent));
    }
    if seen.io_percent > IO_PERCENT_MAX {
        let percent = seen.io_percent;
        return Some(format!("all tasks waited for I/O or memory {percent} % of the time"));
    }
    None
}
