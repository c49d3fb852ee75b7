//! The parts of a time in which the tester ran without interruption.

use crate::{
    conditions::Conditions,
    context::Context,
    starvation::STALL_MS_MAX,
    times::{AFTERMATH_NS, NS_PER_MS},
};
use std::ops::Range;

impl Context {
    /// The suspensions that touch a time, each with the time that clients and proxies then need to
    /// catch up.
    pub(crate) fn interruptions(&self, time: Range<u64>) -> impl Iterator<Item = Range<u64>> {
        let all = self.suspensions_ns.iter();
        all.map(|(begin, end)| *begin..end.saturating_add(AFTERMATH_NS))
            .filter(move |it| it.start < time.end && time.start < it.end)
    }

    /// The first uninterrupted part of a time that exceeds a bound. A suspension can freeze the
    /// servers too, so a part that follows one must also outlast an election.
    pub fn late_part(
        &self,
        time: Range<u64>,
        bound_ms: u64,
        election_ms: u64,
    ) -> Option<Range<u64>> {
        let lead_ns = time.start.saturating_sub(election_ms.saturating_mul(NS_PER_MS));
        let (mut from_ns, mut allowed_ms) = (time.start, bound_ms);
        let end = std::iter::once(time.end..time.end);
        for interruption in self.interruptions(lead_ns..time.end).chain(end) {
            if interruption.start.saturating_sub(from_ns) / NS_PER_MS > allowed_ms {
                return Some(from_ns..interruption.start);
            }
            (from_ns, allowed_ms) = (from_ns.max(interruption.end), bound_ms.max(election_ms));
        }
        None
    }

    /// The conditions of a time, without the signs of starvation that its suspensions left.
    pub(crate) fn without_suspensions(&self, mut seen: Conditions, time: Range<u64>) -> Conditions {
        let around = time.start.saturating_sub(AFTERMATH_NS)..time.end.saturating_add(AFTERMATH_NS);
        for it in self.interruptions(around) {
            let length_ms =
                it.end.saturating_sub(it.start).saturating_sub(AFTERMATH_NS) / NS_PER_MS;
            if seen.stall_ms <= length_ms + STALL_MS_MAX {
                seen.stall_ms = 0;
            }
            let sent_ns = it.start.saturating_sub(Conditions::CONTROL_MS_MAX * NS_PER_MS);
            for times in seen.slow_controls.values_mut() {
                times.retain(|(from, to)| *from < sent_ns || *to > it.end);
            }
        }
        seen
    }
}
