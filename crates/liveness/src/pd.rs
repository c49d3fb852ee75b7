//! Checks that PD issues timestamps again while a minority of its members is down.
//!
//! A run with PD faults asks every member for a timestamp all the time, so a gap between two
//! timestamps is an outage whichever member leads.

use crate::{
    checker::NS_PER_MS,
    impairments::{Effect, Impairment, Impairments},
    observation::Setup,
    result::Violation,
    service::Series,
    starvation::starved,
    timing::{Check, seconds},
};
use histories::{FaultEvent, FaultStep, fault::field};
use std::collections::BTreeSet;

const SECOND_NS: u64 = 1_000 * NS_PER_MS;

/// The seconds in which PD issued a timestamp.
#[derive(Debug, Default)]
pub(crate) struct Issued(BTreeSet<u64>);

/// Returns true if these impairments leave a healthy majority of PD's members.
pub(crate) fn has_majority(active: &[&Impairment], setup: &Setup) -> bool {
    let down: BTreeSet<_> = active.iter().flat_map(|it| &it.members).collect();
    down.len() * 2 < setup.pd_members.unwrap_or(1) as usize
        && active.iter().all(|it| it.effect != Effect::Everything)
}

impl Issued {
    pub(crate) fn observe(&mut self, step: &FaultEvent) {
        if step.step == FaultStep::Timestamps {
            let given = step.get(field::TIMESTAMPS).into_iter().flatten();
            self.0.extend(given.map(|it| it.1 / SECOND_NS));
        }
    }

    /// As for a region, a new stretch begins whenever a fault begins or ends.
    pub(crate) fn violations(
        &self,
        all: &Impairments,
        series: &Series,
        setup: &Setup,
    ) -> Vec<Violation> {
        let (bound, last_ns) = (setup.timing.bound(Check::PdFailover, false), series.covered().1);
        let is_long = |(from, to): &(u64, u64)| to.saturating_sub(*from) / NS_PER_MS > bound.ms;
        let starts = self.0.iter().map(|it| (it + 1).saturating_mul(SECOND_NS));
        let ends = self.0.iter().skip(1).map(|it| (it * SECOND_NS).min(last_ns)).chain([last_ns]);
        let mut violations = Vec::new();
        for (from, to) in starts.zip(ends).filter(is_long) {
            let changes = all.during((from, to)).flat_map(|it| [it.begin_ns, it.end_ns]);
            let times: BTreeSet<_> =
                changes.map(|it| it.clamp(from, to)).chain([from, to]).collect();
            for window in times.iter().copied().zip(times.iter().copied().skip(1)).filter(is_long) {
                let active: Vec<_> = all.during((window.0, window.0)).collect();
                if active.iter().all(|it| it.members.is_empty()) || !has_majority(&active, setup) {
                    continue;
                }
                let length_ms = (window.1 - window.0) / NS_PER_MS;
                violations.push(Violation {
                    check: Check::PdFailover,
                    region: None,
                    voters: Vec::new(),
                    begin_ns: window.0,
                    length_ms,
                    sentence: format!(
                        "PD issued no timestamp for {}, although a majority of its members was up",
                        seconds(length_ms)
                    ),
                    bound: bound.clone(),
                    faults: active.iter().map(|it| all.describe(it)).collect(),
                    reports: Vec::new(),
                    doubt: starved(&series.conditions(window)),
                });
            }
        }
        violations
    }
}
