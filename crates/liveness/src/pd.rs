//! Finds the times in which PD had a healthy majority and issued no timestamp.
//!
//! A run with PD faults asks every member for a timestamp all the time, so a gap between two
//! timestamps is an outage whichever member leads. It counts during a fault and after healing.

use crate::{
    impairments::{Effect, Impairment, Impairments},
    observation::Setup,
    stretch::{Failover, Stretch},
    times::NS_PER_MS,
    timing::Check,
    violation::Violation,
};
use histories::{FaultEvent, FaultStep, fault::field};
use std::collections::BTreeSet;
use text::words::seconds;

/// As for a region, a shorter gap is no outage.
const PROMPT_NS: u64 = 200 * NS_PER_MS;
/// A member may serve this long before its healing is recorded as complete.
const HEALING_NS: u64 = 500 * NS_PER_MS;

/// The times at which PD issued a timestamp.
#[derive(Debug, Clone, Default)]
pub(crate) struct Issued {
    times_ns: BTreeSet<u64>,
    pub(crate) is_damaged: bool,
}

/// Returns true if these impairments leave a healthy majority of PD's members.
pub(crate) fn has_majority(active: &[&Impairment], setup: &Setup) -> bool {
    is_minority(active, setup) && active.iter().all(|it| it.effect != Effect::Everything)
}

fn is_minority(active: &[&Impairment], setup: &Setup) -> bool {
    let hit: BTreeSet<_> =
        active.iter().flat_map(|it| it.members.union(&it.slow_members)).collect();
    hit.len() * 2 < setup.pd_members.unwrap_or(1) as usize
}

impl Issued {
    pub(crate) fn observe(&mut self, step: &FaultEvent) {
        if step.step == FaultStep::Timestamps {
            let given = step.get(field::TIMESTAMPS);
            let listed = step.value()["timestamps"].as_array().map(Vec::len);
            self.is_damaged |= given.as_ref().is_none_or(|it| Some(it.len()) != listed);
            self.times_ns.extend(given.into_iter().flatten().map(|it| it.1));
        }
    }

    /// Returns true if a timestamp was issued at or after this time.
    pub(crate) fn reaches(&self, at_ns: u64) -> bool {
        self.times_ns.last() >= Some(&at_ns)
    }

    /// The members were asked until `watched_ns` at least.
    pub(crate) fn stretches(
        &self,
        all: &Impairments,
        watched_ns: u64,
        setup: &Setup,
    ) -> Vec<Stretch> {
        let times = self.times_ns.iter().copied().filter(|_| setup.pd_members.is_some());
        let gaps = times.clone().zip(times.skip(1).chain([watched_ns]));
        let outages = gaps.filter(|(from, to)| to.saturating_sub(*from) > PROMPT_NS);
        outages.flat_map(|gap| self.divide(gap, all, setup)).collect()
    }

    fn divide(&self, (from, to): (u64, u64), all: &Impairments, setup: &Setup) -> Vec<Stretch> {
        let matters = |it: &&Impairment| {
            let fault = all.name(it).and_then(nemesis::Fault::named);
            it.hits_members()
                || it.effect == Effect::Everything
                || fault.is_some_and(|it| it.risks_timestamps())
        };
        let changes =
            all.during((from, to)).filter(matters).flat_map(|it| [it.begin_ns, it.end_ns]);
        let times: BTreeSet<_> = changes.map(|it| it.clamp(from, to)).chain([from, to]).collect();
        let (own, mut stretches) = (setup.own_failover_bound(), Vec::new());
        for window in times.iter().copied().zip(times.iter().copied().skip(1)) {
            let active: Vec<_> = all.during((window.0, window.0)).filter(matters).collect();
            let hits = active.iter().filter(|it| it.hits_members());
            // A fault that names no member may have hit all of them.
            let are_known = active.iter().all(|it| hits.clone().any(|hit| hit.fault == it.fault));
            // No timer replaces a leader that is slow but alive, so only the user can bound that.
            let is_obliged = if own.is_some() {
                is_minority(&active, setup)
            } else {
                has_majority(&active, setup)
            };
            if !are_known || !is_obliged {
                continue;
            }
            let failover = hits.max_by_key(|it| it.begin_ns).map(|it| Failover {
                fault: it.fault,
                healed_ns: it.end_ns,
                is_complete: self.reaches(to) && to.saturating_add(HEALING_NS) < it.end_ns,
            });
            let check = Check::PdFailover;
            let bound =
                failover.and(own.clone()).unwrap_or_else(|| setup.timing.bound(check, false));
            Stretch { check, window, bound, failover }.add_to(
                &mut stretches,
                &active,
                own.is_some(),
            );
        }
        stretches
    }

    /// Describes a late stretch.
    pub(crate) fn violation(it: &Stretch, all: &Impairments) -> Violation {
        let up = if it.failover.is_some() {
            "a majority of its members was up"
        } else {
            "no fault affected it"
        };
        Violation {
            check: it.check,
            region: None,
            voters: Vec::new(),
            begin_ns: it.window.0,
            length_ms: it.length_ms(),
            outage_ns: None,
            sentence: format!(
                "PD issued no timestamp for {}, although {up}",
                seconds(it.length_ms())
            ),
            bound: it.bound.clone(),
            faults: all.during((it.window.0, it.window.0)).map(|it| all.describe(it)).collect(),
            reports: Vec::new(),
            doubt: None,
        }
    }
}
