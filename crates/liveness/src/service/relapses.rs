//! Tells the first recovery after a fault from the dips that followed it.

use super::{
    faults::{Goal, Period},
    series::{Series, start_ns},
};
use crate::times::NS_PER_MS;
use serde::{Deserialize, Serialize};
use text::words::{counted, seconds};

/// The service met its goal for a whole window after a fault's start, and then missed it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Relapses {
    /// The time from the fault's start until the first recovery; 0 if the service held at first.
    pub(crate) first_back_ms: u64,
    /// The number of later dips.
    pub count: u64,
}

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

    /// In words, such as `first back after 3 s, then 2 relapses`.
    pub fn describe(self) -> String {
        match self.first_back_ms {
            0 => format!("held at first, then {}", counted(self.count, "lapse")),
            ms => {
                format!("first back after {}, then {}", seconds(ms), counted(self.count, "relapse"))
            }
        }
    }
}
