//! Collects the observations and faults of a history, and compares them with the bounds.

use crate::{
    impairments::{Effect, Impairment, Impairments},
    observation::{Conditions, Degraded, Observation, Outage, Setup, Wait},
    outages::{Stretch, stretches},
    result::{FaultTimes, Liveness, Violation},
    timing::{Bound, Check, seconds},
};
use histories::{EventRef, Process, WhatRef};
use std::collections::BTreeMap;

const NS_PER_MS: u64 = 1_000_000;
/// A hundred regions of one store fail alike.
const VIOLATIONS_PER_CHECK_MAX: usize = 3;
/// The faults whose purpose is a failover.
const OF_LEADERS: [&str; 2] = ["pause-leader", "partition-leader"];
/// A store may be slow for this long after its fault, and an observation may lag by this much.
const AFTERMATH_NS: u64 = 3_000 * NS_PER_MS;

/// A shorter wait found nothing missing.
const LOOK_MS: u64 = 200;

/// The liveness checks of one history.
#[derive(Debug, Default)]
pub struct Checker {
    setup: Option<Setup>,
    impairments: Impairments,
    outages: Vec<Outage>,
    degraded: Vec<Degraded>,
    /// Each with the time of its end.
    waits: Vec<(Wait, u64)>,
    served_regions: u64,
}

impl Checker {
    /// Takes one event. The error says why it is malformed.
    pub fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        match (event.process, event.what) {
            (Process::Nemesis, WhatRef::FaultInvoke(step)) if self.setup.is_some() => {
                self.impairments.invoked(step, event.time_ns);
            }
            (Process::Nemesis, WhatRef::FaultComplete(step)) => {
                let malformed = |error| format!("event {}: liveness: {error}", event.index);
                match Observation::read(step).transpose().map_err(malformed)? {
                    Some(Observation::Setup(setup)) => self.setup = Some(setup),
                    Some(Observation::Outage(outage)) => self.outages.push(*outage),
                    Some(Observation::Degraded(degraded)) => self.degraded.push(degraded),
                    Some(Observation::Wait(wait)) => self.waits.push((wait, event.time_ns)),
                    Some(Observation::Served(regions)) => self.served_regions = regions,
                    None => self.impairments.completed(step, event.time_ns),
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns `None` if the run made no observations.
    pub fn finish(self) -> Option<Liveness> {
        let setup = self.setup.as_ref()?;
        let mut violations: Vec<Violation> = Vec::new();
        for outage in &self.outages {
            let all = stretches(outage, &self.impairments, setup).into_iter();
            let late = all.filter(|it| it.length_ms() > it.bound.ms);
            violations.extend(late.map(|it| self.of_outage(outage, it)));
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
        let faults = self.fault_times();
        let no_failover = self.no_failover(&faults, setup).filter(|_| violations.is_empty());
        let are_all_of_leaders =
            self.impairments.names.values().all(|it| OF_LEADERS.contains(&&**it));
        let own = setup.failover_max_ms.map(|ms| Bound { ms, derivation: "--failover-max".into() });
        let passed = self.waits.iter().filter(|(wait, _)| wait.missing.is_none());
        Some(Liveness {
            timing: setup.timing.clone(),
            failover_bound: own.unwrap_or_else(|| setup.timing.bound(Check::Failover, false)),
            recovery_bound: setup.timing.bound(Check::Replicas, false),
            served_regions: self.served_regions,
            passed: passed.map(|(wait, _)| (wait.check, wait.waited_ms)).collect(),
            is_vacuous: no_failover.is_some() && setup.chose_lengths && are_all_of_leaders,
            faults,
            violations,
            no_failover,
        })
    }

    fn doubt(&self, conditions: &Conditions) -> Option<String> {
        conditions.starvation(|store, (from, to)| {
            let window = (from.saturating_sub(AFTERMATH_NS), to);
            self.impairments.during(window).any(|it| it.affects(store))
        })
    }

    fn of_outage(&self, outage: &Outage, stretch: Stretch) -> Violation {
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
        Violation {
            check,
            region: Some(outage.region),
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
            doubt: self.doubt(&outage.conditions),
        }
    }

    fn of_wait(&self, wait: &Wait, at_ns: u64, setup: &Setup) -> Option<Violation> {
        let (missing, bound) = (wait.missing.as_ref()?, setup.timing.bound(wait.check, false));
        let begin_ns = at_ns.saturating_sub(wait.stalled_ms.saturating_mul(NS_PER_MS));
        let is_of_loss = |it: &&Impairment| {
            it.fault
                .and_then(|fault| self.impairments.names.get(&fault))
                .is_some_and(|it| it == "lose-store")
        };
        let (lost, others): (Vec<_>, Vec<_>) =
            self.impairments.during((begin_ns, at_ns)).partition(is_of_loss);
        let doubt = match others.first() {
            Some(it) => Some(format!("{} was not healed", self.impairments.describe(it))),
            None if wait.stalled_ms <= bound.ms => {
                Some("the cluster was still making progress".into())
            }
            None => self.doubt(&wait.conditions),
        };
        Some(Violation {
            check: wait.check,
            region: None,
            begin_ns,
            length_ms: wait.stalled_ms,
            sentence: format!("after {} without progress, {missing}", seconds(wait.stalled_ms)),
            bound,
            faults: lost.into_iter().map(|it| self.impairments.describe(it)).collect(),
            reports: Vec::new(),
            doubt,
        })
    }

    fn fault_times(&self) -> Vec<FaultTimes> {
        let mut by_fault = BTreeMap::<u64, Vec<&Impairment>>::new();
        for it in &self.impairments.all {
            it.fault.into_iter().for_each(|fault| by_fault.entry(fault).or_default().push(it));
        }
        let times = by_fault.into_iter().map(|(fault, own)| FaultTimes {
            fault,
            name: self.impairments.names.get(&fault).cloned().unwrap_or_default(),
            begin_ns: own[0].begin_ns,
            failover_ms: own.iter().filter_map(|it| self.failover_ms(it)).max(),
            recovery_ms: own.iter().map(|it| it.end_ns).max().and_then(|it| self.recovery_ms(it)),
        });
        times.collect()
    }

    fn failover_ms(&self, impairment: &Impairment) -> Option<u64> {
        let is_affected =
            |store: u64| impairment.effect != Effect::Everything && impairment.affects(store);
        let failed_over = self.outages.iter().filter(|it| {
            it.leader_before.is_some_and(is_affected)
                && it.leader_after.is_some_and(|store| !is_affected(store))
                && impairment.overlaps((it.end_ns, it.end_ns))
        });
        failed_over
            .map(|it| (it.end_ns - it.begin_ns.clamp(impairment.begin_ns, it.end_ns)) / NS_PER_MS)
            .max()
    }

    fn recovery_ms(&self, healed_ns: u64) -> Option<u64> {
        let outages = self.outages.iter().map(|it| (it.begin_ns, it.end_ns));
        let windows = outages.chain(self.degraded.iter().map(|it| (it.begin_ns, it.end_ns)));
        let next_ns =
            self.impairments.all.iter().map(|it| it.begin_ns).filter(|it| *it > healed_ns).min();
        let seen_until = healed_ns.checked_add(AFTERMATH_NS)?.min(next_ns.unwrap_or(u64::MAX));
        let ends = windows.filter(|(begin_ns, _)| *begin_ns < seen_until).map(|(_, end_ns)| end_ns);
        let mut end_ns = ends.fold(healed_ns, u64::max);
        // The wait after the last fault continues what was seen until then.
        for (wait, at_ns) in self.waits.iter().filter(|(it, _)| it.check == Check::Replicas) {
            let begin_ns = at_ns.saturating_sub(wait.waited_ms.saturating_mul(NS_PER_MS));
            if begin_ns < end_ns.saturating_add(AFTERMATH_NS) && wait.waited_ms >= LOOK_MS {
                end_ns = end_ns.max(*at_ns);
            }
        }
        let is_alone = self.impairments.during((healed_ns, end_ns)).next().is_none();
        is_alone.then(|| (end_ns - healed_ns) / NS_PER_MS)
    }

    fn no_failover(&self, faults: &[FaultTimes], setup: &Setup) -> Option<String> {
        let name = |it: &Impairment| it.fault.and_then(|fault| self.impairments.names.get(&fault));
        let of_leaders = self.impairments.all.iter().filter(|it| {
            it.end_ns != u64::MAX && name(it).is_some_and(|name| OF_LEADERS.contains(&&**name))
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
