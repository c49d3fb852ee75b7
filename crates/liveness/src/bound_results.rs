//! Gives the bounds on failover and recovery their results: passed, failed or not tested.
//!
//! A bound passes only if the run could have exceeded it. For a derived bound, a fault on a leader
//! must outlast it. `--failover-max` keeps counting after healing, so one complete failover is
//! enough, if the run would have watched for that long.

use crate::{
    impairments::{Effect, Impairments},
    observation::{FAILOVER_MAX, Outage, Setup},
    result::{FaultTimes, Liveness},
    stretch::{Failover, Stretch},
    times::NS_PER_MS,
    timing::Check,
    violation::Violation,
};
use findings::{Requested, Status, Topic};
use text::words::seconds;

/// Why a bound was not tested, if an absent process explains its violation.
pub(crate) const ABSENT: &str = "a server had exited or was stopped";

/// A stretch, and its violation unless it ended in time or an absence explains it.
pub(crate) struct Trial {
    pub(crate) stretch: Stretch,
    pub(crate) violation: Option<Violation>,
}

/// All stretches of a run.
pub(crate) struct Trials<'a> {
    pub(crate) all: &'a [Trial],
    pub(crate) impairments: &'a Impairments,
    pub(crate) setup: &'a Setup,
    /// The time of the last event.
    pub(crate) end_ns: u64,
}

pub(crate) fn result(name: &str, (status, detail): (Status, String)) -> Requested {
    Requested::new(Topic::Bound, name, status, detail)
}

/// The result of a bound with these violations, if it has any.
pub(crate) fn of_violations<'a>(
    all: impl Iterator<Item = &'a Violation>,
) -> Option<(Status, String)> {
    let worst = all.max_by_key(|it| (it.doubt.is_none(), it.length_ms))?;
    Some(match &worst.doubt {
        None => (Status::Failed, worst.describe()),
        Some(doubt) => (Status::NotTested, format!("{}, but {doubt}", worst.describe())),
    })
}

/// The result of the bounds after healing, if the run had a fault or exceeded one.
pub(crate) fn recovery(it: &Liveness, late: &[&Violation], is_checked: bool) -> Option<Requested> {
    let in_time = || {
        let worst = it.faults.iter().max_by_key(|it| it.recovery_ms)?;
        let limit = format!("limit {} without progress", seconds(it.recovery_bound.ms));
        let has_waited = it.passed.iter().any(|it| it.0 == Check::Replicas);
        Some(match worst.recovery_ms.filter(|_| has_waited) {
            _ if !is_checked => {
                (Status::NotTested, "the checks after healing did not finish".into())
            }
            Some(ms) => {
                (Status::Passed, format!("worst {} after {}, {limit}", seconds(ms), worst.name))
            }
            None => (Status::Passed, "every region served after healing".into()),
        })
    };
    Some(result("recovery", of_violations(late.iter().copied()).or_else(in_time)?))
}

impl Trials<'_> {
    /// The result of `--failover-max`, or those of the derived bounds that the faults concern.
    pub(crate) fn results(&self, outages: &[Outage], no_failover: Option<&str>) -> Vec<Requested> {
        let untested = |why: &str| (Status::NotTested, why.to_owned());
        if let Some(limit_ms) = self.setup.failover_max_ms {
            let why = no_failover.unwrap_or("no fault took a leader down and left a majority");
            let found = self.decide(|_| true).or_else(|| self.without_outage(outages, limit_ms));
            return vec![result(FAILOVER_MAX, found.unwrap_or_else(|| untested(why)))];
        }
        let hits_pd = self.impairments.all.iter().any(|it| !it.members.is_empty());
        let spared = hits_pd.then_some("no fault took PD's leader down and left a majority");
        let of_regions = self.decide(|it| it != Check::PdFailover).or(no_failover.map(untested));
        let of_pd = self.decide(|it| it == Check::PdFailover).or(spared.map(untested));
        let all = [(Check::Failover, of_regions), (Check::PdFailover, of_pd)];
        all.into_iter().filter_map(|(check, it)| Some(result(check.name(), it?))).collect()
    }

    /// Notes the bound that applied to each fault's failover. `faults` is ordered by their indexes.
    pub(crate) fn note_bounds(&self, faults: &mut [FaultTimes]) {
        let mut all = self.failovers(|it| it != Check::PdFailover);
        all.sort_by_key(|it| it.0.stretch.length_ms());
        for (trial, failover) in all {
            if let Ok(at) = faults.binary_search_by_key(&failover.fault, |it| Some(it.fault)) {
                faults[at].failover_bound_ms = Some(trial.stretch.bound.ms);
            }
        }
        for it in faults {
            it.is_unbounded = it.failover_ms.is_some() && it.failover_bound_ms.is_none();
        }
    }

    fn failovers(&self, counts: fn(Check) -> bool) -> Vec<(&Trial, Failover)> {
        let all = self.all.iter().filter(|it| counts(it.stretch.check));
        all.filter_map(|it| Some((it, it.stretch.failover?))).collect()
    }

    fn decide(&self, counts: fn(Check) -> bool) -> Option<(Status, String)> {
        let all = self.failovers(counts);
        let (Trial { stretch, violation }, failover) = all.iter().max_by_key(|(it, _)| {
            let is_certain = it.violation.as_ref().map(|it| it.doubt.is_none());
            (is_certain, it.stretch.is_late(), it.stretch.length_ms())
        })?;
        let figure = format!(
            "worst {}{} under {}, limit {}",
            seconds(stretch.length_ms()),
            match stretch.check {
                Check::PdFailover => " without timestamps",
                // The times to failover leave out an outage that no election ended.
                _ if !failover.is_complete => " without a new leader",
                _ => "",
            },
            failover
                .fault
                .and_then(|it| self.impairments.names.get(&it))
                .map_or("a fault", |it| it),
            seconds(stretch.bound.ms)
        );
        let exceeds = |it: &Trial, until_ns: u64| {
            until_ns.saturating_sub(it.stretch.window.0) / NS_PER_MS > it.stretch.bound.ms
        };
        // A run waits this much longer for a region that does not serve at its end.
        let patience_ns = self.setup.timing.bound(Check::Service, false).ms * NS_PER_MS;
        let is_watched = |it: &Trial| exceeds(it, self.end_ns.saturating_add(patience_ns));
        // That a dead leader is replaced says nothing about one that lives on, as with a hung disk.
        let impaired =
            self.impairments.all.iter().filter(|it| matches!(it.effect, Effect::Degraded(_)));
        let unresolved = impaired.filter_map(|it| self.impairments.name(it)).find(|name| {
            let is_own =
                |fault| self.impairments.names.get(&fault).is_some_and(|it| **it == **name);
            let mut own = all.iter().filter(|it| it.1.fault.is_some_and(is_own)).peekable();
            own.peek().is_some()
                && own.all(|(it, of)| !of.is_complete && it.stretch.window.1 >= of.healed_ns)
        });
        let unresolved = unresolved.filter(|_| self.setup.failover_max_ms.is_some()).map(|name| {
            format!("only healing ended the outages under {name}; raise --fault-length")
        });
        let flaw = match violation.as_ref().map(|it| it.doubt.as_deref()) {
            Some(None) => return Some((Status::Failed, figure)),
            Some(doubt) => doubt,
            None if stretch.is_late() => Some(ABSENT),
            None if unresolved.is_some() => unresolved.as_deref(),
            None if all.iter().any(|(it, of)| exceeds(it, of.healed_ns.min(self.end_ns))) => None,
            None if self.setup.failover_max_ms.is_none() => Some("no fault lasted that long"),
            None if all.iter().all(|it| !it.1.is_complete) => {
                Some("each fault ended before a failover; raise --fault-length")
            }
            None if all.iter().any(|it| is_watched(it.0)) => None,
            None => Some("the run is shorter than that"),
        };
        Some(match flaw {
            Some(flaw) => (Status::NotTested, format!("{figure}, but {flaw}")),
            None => (Status::Passed, figure),
        })
    }

    /// A leader that keeps serving through a long fault, such as a slow disk, meets the bound too.
    fn without_outage(&self, outages: &[Outage], limit_ms: u64) -> Option<(Status, String)> {
        let served = self.impairments.all.iter().find(|it| {
            matches!(it.effect, Effect::Degraded(_))
                && it.leader.is_some_and(|store| it.affects(store))
                && it.end_ns.min(self.end_ns).saturating_sub(it.begin_ns) / NS_PER_MS > limit_ms
                && outages.iter().all(|out| out.end_ns < it.begin_ns || out.begin_ns > it.end_ns)
        })?;
        let name = self.impairments.name(served)?;
        Some((Status::Passed, format!("no outage under {name}, limit {}", seconds(limit_ms))))
    }
}
