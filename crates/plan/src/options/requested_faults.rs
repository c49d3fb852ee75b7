//! The faults that `--nemesis` asks for: their goals, and why one of them is not scheduled.

use super::{Evidence, Goal, untested::Named};
use crate::{Plan, config::Config, faults::parsed};
use findings::Topic;
use nemesis::{FaultSpec, Pool, Verb};

/// The standard test requires a kind of fault that it plans this often. A single one may be dropped
/// when the schedule runs late.
const STANDARD_FAULTS_MIN: u64 = 3;
/// The advice for a longer run tries this many times, each a quarter more than the last.
const LONGER_TIMES: usize = 24;

impl Plan {
    /// The faults that the plan draws from, each with whether the user named it.
    pub fn requested_faults(&self) -> Vec<(FaultSpec, bool)> {
        let names = &self.config.nemesis.faults;
        let fitting = self.configured_faults().unwrap_or_default().specs;
        let all = parsed(names, &self.config.target).unwrap_or_default().specs.into_iter();
        all.map(|it| (it, it.is_aimed() || names.iter().any(|name| name.trim() == it.name)))
            .filter(|(it, is_named)| *is_named || fitting.contains(it))
            .collect()
    }

    /// Says why the flags schedule no such fault. Returns `None` if they do, even if an edit has
    /// removed it.
    pub(crate) fn why_unscheduled(&self, spec: &FaultSpec) -> Option<String> {
        let has = |plan: &Self, spec: &FaultSpec| plan.has_fault(|it| it.name == spec.name);
        let lasting = |time_ms| self.redrawn(Config { time_ms, ..self.config.clone() }).ok();
        if has(self, spec)
            || self.is_standard_test()
            || lasting(self.config.time_ms).is_some_and(|plan| has(&plan, spec))
        {
            return None;
        }
        let possible = self.configured_faults().unwrap_or_default().specs;
        if !possible.contains(spec) {
            return Some("this cluster or workload does not allow it".into());
        }
        // Another time draws another schedule, which must have the other named faults too.
        let mut named = self.requested_faults();
        named.retain(|(other, is_named)| *is_named && possible.contains(other));
        let has_all = |plan: Self| named.iter().all(|(other, _)| has(&plan, other));
        let longer = |ms: &u64| Some((ms + ms / 4 + 1).next_multiple_of(5_000));
        let times = std::iter::successors(longer(&self.config.time_ms), longer);
        let enough = times.take(LONGER_TIMES).find(|ms| lasting(*ms).is_some_and(has_all));
        let seed = self.config.seed;
        let advice = enough.map(|ms| format!(" (--time {} --seed {seed} does)", ms / 1_000));
        Some(format!("--time leaves no room for it{}", advice.unwrap_or_default()))
    }

    pub(super) fn named_faults_to_test(&self) -> impl Iterator<Item = Named> {
        let named = self.requested_faults().into_iter().filter(|(_, is_named)| *is_named);
        named.map(|(spec, _)| Named {
            flag: format!("nemesis {}", spec.name),
            why_untested: self
                .why_unscheduled(&spec)
                .or_else(|| self.why_not_simulated(&spec))
                .map(|why| format!("{why}; change that, or omit the fault")),
        })
    }

    pub(crate) fn why_not_simulated(&self, spec: &FaultSpec) -> Option<String> {
        let is_other_pool =
            matches!(spec.fault.action, Verb::Stall(Some(pool)) if pool != Pool::StoreWriter);
        (is_other_pool && self.config.target.capabilities().virtual_time)
            .then(|| "a simulated store has only the pool store-writer".into())
    }
}

pub(super) fn goals(plan: &Plan) -> Vec<Goal> {
    let (schedule, mut others, mut all) = (&plan.faults, plan.planned(), Vec::new());
    let names = &plan.config.nemesis.faults;
    for (spec, is_named) in plan.requested_faults() {
        let recorded = spec.fault.recorded_name(names);
        let alike = (0..).zip(schedule).filter(|it| it.1.fault.recorded_name(names) == recorded);
        let (own, namesakes): (Vec<_>, Vec<_>) = alike.partition(|it| it.1.fault.name == spec.name);
        let why = is_named.then(|| plan.why_unscheduled(&spec)).flatten();
        // The name of the standard test stands for all its pauses, of which the last may be dropped.
        let is_due = |begin_ms| !plan.is_standard_test() || begin_ms < plan.config.time_ms / 2;
        let required = is_named && (why.is_some() || own.iter().any(|it| is_due(it.1.begin_ms)));
        let shown_by = if own.is_empty() {
            Evidence::Nothing(why.unwrap_or_else(|| "not in the schedule".into()))
        } else {
            others.remove(recorded);
            if namesakes.is_empty() {
                Evidence::Fault(recorded.into())
            } else {
                Evidence::Faults(own.iter().map(|it| it.0).collect())
            }
        };
        all.push(Goal::new(Topic::Fault, spec.name, shown_by).required_if(required));
    }
    all.extend(others.into_iter().map(|(name, times)| {
        Goal::new(Topic::Fault, name, Evidence::Fault(name.into()))
            .required_if(!plan.is_standard_test() || times >= STANDARD_FAULTS_MIN)
    }));
    all
}
