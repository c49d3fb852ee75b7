//! Collects the observations and faults of a history, and compares them with the bounds.

use crate::{
    eviction::Eviction,
    fault_times::fault_times,
    gaps::Results,
    impairments::{Impairment, Impairments},
    observation::{Degraded, Observation, Outage, Setup, Wait},
    outages::{Stretch, stretches},
    pd::Issued,
    result::{FaultTimes, Liveness, Violation},
    service::{self, Series, faults::Periods},
    starvation::Stall,
    timing::{Bound, Check, seconds},
};
use histories::{EventRef, Process, WhatRef};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) const NS_PER_MS: u64 = 1_000_000;
/// A store may be slow for this long after its fault, and an observation may lag by this much.
pub(crate) const AFTERMATH_NS: u64 = 3_000 * NS_PER_MS;
/// The fault that PD must repair.
pub(crate) const LOSE_STORE: &str = nemesis::Deck::LOSE_STORE;
/// A hundred regions of one store fail alike.
const VIOLATIONS_PER_CHECK_MAX: usize = 3;

fn deposes_leader(name: &str) -> bool {
    nemesis::Fault::named(name).is_some_and(|it| it.deposes_leader())
}

/// The liveness checks of one history.
#[derive(Debug, Default)]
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
}

impl Checker {
    /// Takes one event. The error says why it is malformed.
    pub fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        self.results.observe(event);
        match (event.process, event.what) {
            (Process::Nemesis, WhatRef::FaultInvoke(step)) if self.setup.is_some() => {
                let watches_pd = self.setup.as_ref().is_some_and(|it| it.pd_members.is_some());
                self.impairments.invoked(step, event.time_ns, watches_pd);
                self.periods.observe(step, false, event.time_ns);
            }
            (Process::Nemesis, WhatRef::FaultComplete(step)) => {
                let malformed = |error| format!("event {}: liveness: {error}", event.index);
                match Observation::read(step).transpose().map_err(malformed)? {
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

    /// Returns `None` if the run made no observations.
    pub fn finish(mut self) -> Option<Liveness> {
        self.impairments.close();
        let setup = self.setup.as_ref()?;
        let (periods, bounds) = (self.periods.in_order(), setup.service_bounds);
        let of_bounds = bounds.map(|it| service::bounds::check(&self.series, &periods, it));
        let (mut violations, mut gaps) = of_bounds.unwrap_or_default();
        violations.extend(self.issued.violations(&self.impairments, &self.series, setup));
        let mut abandoned = Vec::new();
        for outage in &self.outages {
            let all = stretches(outage, &self.impairments, setup).into_iter();
            let late = all.filter(|it| it.length_ms() > it.bound.ms);
            let before = violations.len();
            violations.extend(late.map(|it| self.of_outage(outage, it, setup)));
            if outage.leader_after.is_none() {
                abandoned.push((outage.region, violations.len() > before));
            }
        }
        violations.extend(
            self.waits.iter().filter_map(|(wait, at_ns)| self.of_wait(wait, *at_ns, setup)),
        );
        for it in violations.iter_mut().filter(|it| it.bound.derivation.contains('+')) {
            let assumed = || "the servers' timers are not known".to_owned();
            it.doubt = it.doubt.take().or(setup.timing.is_assumed.then(assumed));
        }
        violations.sort_by_key(|it| (it.doubt.is_some(), it.begin_ns));
        let mut counts = BTreeMap::<Check, usize>::new();
        violations.retain(|it| {
            let count = counts.entry(it.check).or_default();
            *count += 1;
            *count <= VIOLATIONS_PER_CHECK_MAX
        });
        let mut faults = fault_times(&self.impairments, &self.outages, &self.degraded, &self.waits);
        let unrecovered = self.faults_of_evicted_stores();
        for it in faults.iter_mut().filter(|it| unrecovered.contains(&it.fault)) {
            it.recovery_ms = None;
        }
        let no_failover = self.no_failover(&faults, setup).filter(|_| violations.is_empty());
        let are_all_of_leaders = self.impairments.names.values().all(|it| deposes_leader(it));
        let own = setup.failover_max_ms.map(|ms| Bound { ms, derivation: "--failover-max".into() });
        gaps.extend(self.results.gaps(setup, &self.waits, &abandoned));
        Some(Liveness {
            timing: setup.timing.clone(),
            failover_bound: own.unwrap_or_else(|| setup.timing.bound(Check::Failover, false)),
            recovery_bound: setup.timing.bound(Check::Replicas, false),
            served_regions: self.results.served.unwrap_or_default(),
            passed: self.passed(),
            is_vacuous: no_failover.is_some() && setup.chose_lengths && are_all_of_leaders,
            faults,
            violations,
            no_failover,
            gaps,
            service: service::faults::measured(&self.series, &periods, bounds.unwrap_or_default()),
            service_bounds: bounds,
            skipped: self.results.skipped,
            evictions: self.evictions,
        })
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

    fn of_outage(&self, outage: &Outage, stretch: Stretch, setup: &Setup) -> Violation {
        let length_ms = stretch.length_ms();
        let Stretch { check, window, bound } = stretch;
        let although = match check {
            Check::Failover => "a majority of its voters was up",
            Check::Isolation => "its leader and a majority were unaffected",
            _ => "no fault took its leader or its majority",
        };
        let responses =
            outage.responses.iter().map(|(store, said)| format!("store-{store}: {said}"));
        let active = self.impairments.during((window.0, window.0));
        // A leader that hangs must be replaced, whatever the check that applied without it.
        let bound_ms = bound.ms.max(setup.timing.bound(Check::Service, false).ms);
        let voters: BTreeSet<u64> = outage.voters.iter().flatten().copied().collect();
        let stall = Stall { window, bound_ms, outage: Some(outage) };
        Violation {
            check,
            region: Some(outage.region),
            voters: voters.into_iter().collect(),
            begin_ns: window.0,
            length_ms,
            sentence: format!(
                "region {} did not serve for {}, although {although}",
                outage.region,
                seconds(length_ms)
            ),
            bound,
            faults: active.map(|it| self.impairments.describe(it)).collect(),
            reports: std::iter::once(format!("PD: {}", outage.pd)).chain(responses).collect(),
            doubt: stall.doubt(&outage.conditions, &self.impairments),
        }
    }

    fn of_wait(&self, wait: &Wait, at_ns: u64, setup: &Setup) -> Option<Violation> {
        let (missing, bound) = (wait.missing.as_ref()?, setup.timing.bound(wait.check, false));
        let begin_ns = at_ns.saturating_sub(wait.stalled_ms.saturating_mul(NS_PER_MS));
        let is_of_loss = |it: &&Impairment| self.impairments.name(it) == Some(LOSE_STORE);
        let (lost, others): (Vec<_>, Vec<_>) =
            self.impairments.during((begin_ns, at_ns)).partition(is_of_loss);
        let doubt = match others.first() {
            Some(it) => Some(format!("{} was not healed", self.impairments.describe(it))),
            None if wait.stalled_ms <= bound.ms => {
                Some("the cluster was still making progress".into())
            }
            None => Stall { window: (begin_ns, at_ns), bound_ms: bound.ms, outage: None }
                .doubt(&wait.conditions, &self.impairments),
        };
        Some(Violation {
            check: wait.check,
            region: None,
            voters: Vec::new(),
            begin_ns,
            length_ms: wait.stalled_ms,
            sentence: format!("after {} without progress, {missing}", seconds(wait.stalled_ms)),
            bound,
            faults: lost.into_iter().map(|it| self.impairments.describe(it)).collect(),
            reports: Vec::new(),
            doubt,
        })
    }

    fn no_failover(&self, faults: &[FaultTimes], setup: &Setup) -> Option<String> {
        let of_leaders = self.impairments.all.iter().filter(|it| {
            it.end_ns != u64::MAX && self.impairments.name(it).is_some_and(deposes_leader)
        });
        let longest_ms =
            of_leaders.map(|it| it.end_ns.saturating_sub(it.begin_ns)).max()? / NS_PER_MS;
        let was_elected = |it: &Outage| {
            it.leader_after
                .is_some_and(|after| it.leader_before.is_some_and(|before| before != after))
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
