//! A time in which a region or PD had to serve and did not, with the bound that applied.

use crate::{
    impairments::Impairment,
    times::NS_PER_MS,
    timing::{Bound, Check},
};

#[derive(Debug, Clone)]
pub(crate) struct Stretch {
    pub(crate) check: Check,
    pub(crate) window: (u64, u64),
    pub(crate) bound: Bound,
    /// Present if a fault had hit the leader.
    pub(crate) failover: Option<Failover>,
}

/// The fault on a leader with which a stretch began.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Failover {
    pub(crate) fault: Option<u64>,
    pub(crate) healed_ns: u64,
    /// True if another server took over.
    pub(crate) is_complete: bool,
}

impl Stretch {
    pub(crate) fn time(&self) -> std::ops::Range<u64> {
        self.window.0..self.window.1
    }

    pub(crate) fn length_ms(&self) -> u64 {
        (self.window.1 - self.window.0) / NS_PER_MS
    }

    pub(crate) fn is_late(&self) -> bool {
        self.length_ms() > self.bound.ms
    }

    /// Adds it to the earlier stretches of its outage, under the `active` impairments.
    ///
    /// A derived bound starts again at every change, which can cause another election. The user's
    /// bound limits the whole outage, so it keeps counting until another fault begins.
    pub(crate) fn add_to(self, all: &mut Vec<Self>, active: &[&Impairment], has_own_bound: bool) {
        let from = self.window.0;
        let open = all.iter_mut().rev().find_map(|it| Some((it.failover?.fault, it)));
        if let Some((fault, open)) = open.filter(|it| has_own_bound && it.1.window.1 == from)
            && active.iter().all(|it| it.begin_ns < from || it.fault == fault)
        {
            open.window.1 = self.window.1;
            if self.failover.is_some() {
                return;
            }
        }
        all.push(self);
    }
}
