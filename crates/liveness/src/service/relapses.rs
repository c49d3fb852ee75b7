//! Tells the first recovery after a fault from the dips that followed it.

use super::{
    faults::{Goal, Period},
    series::{Series, start_ns},
};
use crate::service_level::measured::Relapses;
use crate::times::NS_PER_MS;

impl Relapses {
    pub(super) fn of(series: &Series, goal: Goal, fault: &Period) -> Option<Self> {
        let all = goal.slices(series, fault);
        let missed = goal.misses(series, all.clone());
        let mut dips = missed.chunk_by(|one, next| one.start + 1 == next.start).peekable();
        let first = dips.next_if(|it| it[0].start == all.start).and_then(<[_]>::last);
        let count = Some(dips.count() as u64).filter(|it| *it > 0)?;
        let back = first.and_then(|last| goal.met_from(series, all.start..last.end + 1));
        let back_ns = back.map_or(0, |at| start_ns(at).saturating_sub(fault.begin_ns));
        Some(Self { first_back_ms: back_ns / NS_PER_MS, count })
    }
}
