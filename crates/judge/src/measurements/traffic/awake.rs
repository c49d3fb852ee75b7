//! The suspensions of the tester in a history, and the clock that leaves them out.

use super::Window;
use evidence::records::tester::Suspension;
use histories::{EventRef, WhatRef};

/// Disjoint suspensions in order, each with the total length up to its end.
#[derive(Debug, Clone, Default)]
pub(crate) struct Suspensions(Vec<(Window, u64)>);

impl Suspensions {
    pub fn observe(&mut self, event: EventRef<'_>) {
        if let WhatRef::FaultInvoke(it) | WhatRef::FaultComplete(it) = event.what
            && let Some(Suspension { begin_ns }) = Suspension::of_step(it)
        {
            self.add(begin_ns, event.time_ns);
        }
    }

    pub fn add(&mut self, begin_ns: u64, end_ns: u64) {
        let (last_ns, total_ns) = self.0.last().map_or((0, 0), |(it, total)| (it.end_ns, *total));
        let begin_ns = begin_ns.max(last_ns);
        if begin_ns < end_ns {
            self.0.push((Window { begin_ns, end_ns }, total_ns + (end_ns - begin_ns)));
        }
    }

    pub fn total_ns(&self) -> Option<u64> {
        Some(self.0.last()?.1)
    }

    pub fn all(&self) -> Vec<(u64, u64)> {
        self.0.iter().map(|(it, _)| (it.begin_ns, it.end_ns)).collect()
    }

    /// The time for which the tester had run at a moment.
    pub fn awake_ns(&self, at_ns: u64) -> u64 {
        let begun = &self.0[..self.0.partition_point(|(it, _)| it.begin_ns < at_ns)];
        begun.last().map_or(at_ns, |(it, total_ns)| at_ns.max(it.end_ns) - total_ns)
    }

    /// A window on that clock.
    pub fn awake(&self, Window { begin_ns, end_ns }: Window) -> Window {
        Window { begin_ns: self.awake_ns(begin_ns), end_ns: self.awake_ns(end_ns) }
    }

    pub fn within(&self, window: Window) -> u64 {
        length_ns(window) - length_ns(self.awake(window))
    }

    pub fn cover_most_of(&self, window: Window) -> bool {
        self.within(window) > length_ns(window) / 2
    }
}

fn length_ns(window: Window) -> u64 {
    window.end_ns.saturating_sub(window.begin_ns)
}
