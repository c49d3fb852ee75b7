//! Collects the observations and faults of a history, and compares them with the bounds.

mod clients;
mod evidence;
mod stalls;

pub use clients::{FailureStreak, MissedFailover};

use crate::{
    bound_results::{Trials, recovery},
    context::{Context, Excuses},
    eviction::Eviction,
    exceeded::{Examined, Exceeded, first_of_each},
    fault_times::fault_times,
    gaps::{Gap, Results},
    impairments::{Impairment, Impairments},
    observation::{Degraded, Observation, Outage, Setup, Wait},
    pd::Issued,
    result::{FaultTimes, Liveness},
    service::{self, Series, faults::Periods},
    times::NS_PER_MS,
    timing::Check,
};
use evidence::Evidence;
use findings::Requested;
use histories::{EventRef, Process, WhatRef};
use std::collections::BTreeSet;
use text::words::seconds;

fn deposes_leader(name: &str) -> bool {
    nemesis::Fault::named(name).is_some_and(|it| it.deposes_leader())
}

/// The liveness checks of one history.
#[derive(Debug, Clone, Default)]
pub struct Checker {
    setup: Option<Setup>,
    impairments: Impairments,
    outages: Vec<Outage>,
    degraded: Vec<Degraded>,
    /// Each with the time of its end.
    waits: Vec<(Wait, u64)>,
    evictions: Vec<Eviction>,
    results: Results,
    series: Series,
    periods: Periods,
    issued: Issued,
    /// True if an observation came before any setup.
    has_orphans: bool,
    end_ns: u64,
}

impl Checker {
    /// Takes one event. The error says why it is malformed.
    pub fn observe(&mut self, event: EventRef<'_>) -> Result<(), serde_json::Error> {
        self.results.observe(event);
        self.end_ns = self.end_ns.max(event.time_ns);
        match (event.process, event.what) {
            (Process::Nemesis, WhatRef::FaultInvoke(step)) if self.setup.is_some() => {
                let watches_pd = self.setup.as_ref().is_some_and(|it| it.pd_members.is_some());
                self.impairments.invoked(step, event.time_ns, watches_pd);
                self.periods.observe(step, false, event.time_ns);
            }
            (Process::Nemesis, WhatRef::FaultComplete(step)) => {
                let seen = Observation::read(step).transpose()?;
                self.has_orphans |=
                    self.setup.is_none() && !matches!(seen, None | Some(Observation::Setup(_)));
                match seen {
                    Some(Observation::Setup(setup)) => self.setup = Some(setup),
                    Some(Observation::Outage(outage)) => self.outages.push(*outage),
                    Some(Observation::Degraded(degraded)) => self.degraded.push(degraded),
                    Some(Observation::Wait(wait)) => self.waits.push((wait, event.time_ns)),
                    Some(Observation::Served(regions)) => self.results.served = Some(regions),
                    Some(Observation::Unchecked(it)) => self.results.unchecked.push(it),
                    Some(Observation::Skipped(it)) => self.results.skipped.push(it),
                    Some(Observation::Evicted(it)) => self.evictions.push(it),
                    Some(Observation::Service(sample)) => self.series.add(*sample),
                    None => {
                        self.impairments.completed(step, event.time_ns);
                        self.periods.observe(step, true, event.time_ns);
                        self.issued.observe(step);
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Says which evidence is malformed or lacks its setup, and so cannot be checked.
    pub fn unusable_evidence(&self) -> Option<&'static str> {
        let is_malformed =
            |it: &Outage| it.voters.iter().all(BTreeSet::is_empty) || it.end_ns <= it.begin_ns;
        let needs_timestamps = self.impairments.all.iter().any(Impairment::hits_members);
        if self.has_orphans {
            Some("the history has observations of liveness without their setup")
        } else if self.issued.is_damaged {
            Some("a record of PD's timestamps is malformed")
        } else if needs_timestamps && !self.issued.reaches(0) {
            Some("the history has no timestamps to show PD's failover")
        } else {
            self.outages
                .iter()
                .any(is_malformed)
                .then_some("an outage lacks its voters or its times")
        }
    }

    /// Returns `None` if the run made no observations.
    pub fn finish(self) -> Option<Liveness> {
        self.finish_in(&Context::default()).map(|it| it.0)
    }

    /// Like [`Self::finish`], with what other checks know. Also returns the result of each bound.
    pub(crate) fn finish_in(self, context: &Context) -> Option<(Liveness, Vec<Requested>)> {
        self.examine(context).map(|it| (it.liveness, it.results))
    }

    /// Like `finish_in`, with every exceeded bound and the evidence against it.
    pub fn examine(mut self, context: &Context) -> Option<Examined> {
        self.impairments.close();
        let stop = self.results.unchecked.extract_if(.., |it| it.check.is_of_service()).last();
        let (setup, impairments) = (self.setup.as_ref()?, &self.impairments);
        let (periods, bounds) = (self.periods.in_order(), setup.service_bounds);
        let stopped_for = stop.as_ref().map(|it| &*it.cause);
        let check =
            |it| service::results::check((&self.series, &periods), it, context, stopped_for);
        let of_service = bounds.map_or_default(check);

        let absent = Excuses { absences: &context.absences, impairments, setup };
        let lost_majority = absent.lost_majority(&self.outages, self.end_ns);
        let stalls = self.stalls(&Evidence { checker: &self, context, absent });
        let trials = Trials { all: &stalls.trials, impairments, setup, end_ns: self.end_ns };
        let exceeded = first_of_each([&stalls.exceeded[..], &of_service.exceeded[..]].concat());
        let violations: Vec<_> = exceeded.iter().filter_map(Exceeded::reported).collect();
        let gaps = self.results.gaps(setup, &self.waits, &stalls.abandoned);
        let is_checked = gaps.is_empty()
            && stalls.abandoned.is_empty()
            && self.waits.iter().all(|it| it.0.missing.is_none());

        let mut all_gaps = of_service.gaps;
        all_gaps.extend(gaps.into_iter().map(|sentence| Gap { bound: None, sentence }));

        let mut faults = fault_times(
            impairments,
            &self.outages,
            &self.degraded,
            &self.waits,
            context,
            &setup.timing,
        );
        trials.note_bounds(&mut faults);
        let unrecovered = self.faults_of_evicted_stores();
        for it in faults.iter_mut().filter(|it| unrecovered.contains(&it.fault)) {
            it.recovery_ms = None;
        }
        let is_in_time =
            violations.is_empty() && !stalls.trials.iter().any(|it| it.stretch.is_late());
        let no_failover = self.no_failover(&faults, setup).filter(|_| is_in_time);
        let mut results = trials.results(&self.outages, no_failover.as_deref());
        let are_all_of_leaders = impairments.names.values().all(|it| deposes_leader(it));
        let derived = |check| setup.timing.bound(check, false);
        let service =
            service::faults::measured(&self.series, &periods, bounds.unwrap_or_default(), context);
        let liveness = Liveness {
            timing: setup.timing.clone(),
            failover_bound: setup.failover_bound(false),
            recovery_bound: derived(Check::Replicas),
            served_regions: self.results.served.unwrap_or_default(),
            passed: self.passed(),
            is_vacuous: no_failover.is_some() && setup.chose_lengths && are_all_of_leaders,
            faults,
            violations,
            no_failover,
            gaps: all_gaps.iter().map(|gap| gap.sentence.clone()).collect(),
            service,
            service_bounds: bounds,
            service_limits: of_service.limits,
            skipped: self.results.skipped,
            evictions: self.evictions,
        };
        results.extend(recovery(&liveness, &stalls.of_recovery(), is_checked));
        results.extend(of_service.results);
        let has_abandoned = !stalls.abandoned.is_empty();
        Some(Examined { liveness, results, exceeded, gaps: all_gaps, has_abandoned, lost_majority })
    }

    /// The checks whose waits all passed, each with their total time.
    fn passed(&self) -> Vec<(Check, u64)> {
        let mut all: Vec<(Check, u64)> = Vec::new();
        for (wait, _) in &self.waits {
            match all.iter_mut().find(|it| it.0 == wait.check) {
                Some((_, ms)) => *ms = ms.saturating_add(wait.waited_ms),
                None => all.push((wait.check, wait.waited_ms)),
            }
        }
        all.retain(|it| {
            self.waits.iter().all(|(wait, _)| wait.check != it.0 || wait.missing.is_none())
        });
        all
    }

    fn faults_of_evicted_stores(&self) -> BTreeSet<u64> {
        let stores: BTreeSet<u64> = self.evictions.iter().map(|it| it.store).collect();
        let all = self.impairments.all.iter();
        all.filter(|it| stores.iter().any(|id| it.affects(*id))).filter_map(|it| it.fault).collect()
    }

    fn no_failover(&self, faults: &[FaultTimes], setup: &Setup) -> Option<String> {
        let of_leaders = self.impairments.all.iter().filter(|it| {
            it.end_ns != u64::MAX && self.impairments.name(it).is_some_and(deposes_leader)
        });
        let longest_ms =
            of_leaders.map(|it| it.end_ns.saturating_sub(it.begin_ns)).max()? / NS_PER_MS;
        let was_elected = |it: &Outage| {
            let Some((before, after)) = it.leader_before.zip(it.leader_after) else { return false };
            // The probe may have begun long after the fault.
            let active = self.impairments.during((it.begin_ns, it.end_ns));
            let hits = active.filter(|it| it.affects(before)).map(|it| it.begin_ns);
            before != after
                && setup.timing.allows_election(hits.fold(it.begin_ns, u64::min), it.end_ns)
        };
        // With fewer than three voters no leader can be replaced.
        let can_elect = self.outages.iter().flat_map(|it| &it.voters).all(|it| it.len() > 2);
        if !can_elect
            || faults.iter().any(|it| it.failover_ms.is_some())
            || self.outages.iter().any(was_elected)
        {
            return None;
        }
        let (timing, longest) = (&setup.timing, seconds(longest_ms));
        Some(if longest_ms < timing.election_min_ms {
            format!(
                "no failover was tested: the configuration allows none within faults of up to \
                 {longest}, because elections begin after {}",
                seconds(timing.election_min_ms)
            )
        } else {
            format!(
                "no failover was tested: faults of up to {longest} caused no election, which can \
                 take {}",
                seconds(timing.outlasts_election_ms())
            )
        })
    }
}
