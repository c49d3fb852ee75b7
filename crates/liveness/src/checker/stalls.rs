//! Turns the outages and waits that exceeded their bounds into violations.

use super::{Checker, LOSE_STORE, NS_PER_MS};
use crate::{
    bound_results::Trial,
    context::{Context, Excuses, MAYBE_STOPPED},
    impairments::Impairment,
    observation::{Outage, Setup, Wait},
    outages::stretches,
    result::Violation,
    starvation::Stall,
    stretch::Stretch,
    timing::{Check, seconds},
};
use std::collections::BTreeSet;

#[derive(Default)]
pub(super) struct Stalls {
    pub trials: Vec<Trial>,
    of_waits: Vec<Violation>,
    /// The regions that the run gave up probing, each with true if it exceeded a bound.
    pub abandoned: Vec<(u64, bool)>,
}

impl Stalls {
    /// Drops the stretches whose length is unknown because the tester did not run. They neither pass
    /// nor fail. One that is too long even without that time stays, in doubt.
    pub fn drop_unwatched(&mut self, context: &Context) {
        self.trials.retain_mut(|Trial { stretch, violation }| {
            let ms = context.suspended_ms(stretch.window);
            if let Some(it) = violation.as_mut().filter(|_| ms > 0) {
                it.doubt = Some(format!("the tester was suspended for {} of that", seconds(ms)));
            }
            ms == 0 || stretch.length_ms().saturating_sub(ms) > stretch.bound.ms
        });
    }

    pub fn violations(&self) -> impl Iterator<Item = &Violation> {
        self.trials.iter().filter_map(|it| it.violation.as_ref()).chain(&self.of_waits)
    }

    /// The violations during which no fault was on the leader.
    pub fn of_recovery(&self) -> Vec<&Violation> {
        let calm = self.trials.iter().filter(|it| it.stretch.failover.is_none());
        calm.filter_map(|it| it.violation.as_ref()).chain(&self.of_waits).collect()
    }
}

impl Checker {
    pub(super) fn stalls(&self, excuses: &Excuses<'_>) -> Stalls {
        let (setup, mut found) = (excuses.setup, Stalls::default());
        for stretch in self.issued.stretches(&self.impairments, self.series.covered().1, setup) {
            let violation = stretch.is_late().then(|| self.of_pd(&stretch, excuses)).flatten();
            found.trials.push(Trial { stretch, violation });
        }
        for outage in &self.outages {
            let all = stretches(outage, &self.impairments, setup);
            if outage.leader_after.is_none() {
                found.abandoned.push((outage.region, all.iter().any(Stretch::is_late)));
            }
            for stretch in all {
                let late = stretch.is_late().then(|| self.of_outage(outage, &stretch, excuses));
                let violation = late.filter(|it| !excuses.explain_outage(it, outage));
                found.trials.push(Trial { stretch, violation });
            }
        }
        let late = self.waits.iter().filter_map(|(wait, at_ns)| self.of_wait(wait, *at_ns, setup));
        found.of_waits.extend(late.filter(|it| !excuses.explain_wait(it)));
        let all = found.trials.iter_mut().filter_map(|it| it.violation.as_mut());
        for it in all.chain(&mut found.of_waits) {
            if setup.timing.is_assumed && setup.own_failover_bound().as_ref() != Some(&it.bound) {
                it.doubt.get_or_insert("the servers' timers are not known".into());
            }
        }
        found
    }

    fn of_pd(&self, stretch: &Stretch, excuses: &Excuses<'_>) -> Option<Violation> {
        let has_returned = self.passed().iter().any(|it| it.0 == Check::Timestamps);
        let mut it =
            self.issued.violation(stretch, (&self.impairments, &self.series), has_returned);
        if excuses.explain_pd(&it, !self.issued.reaches(stretch.window.1)) {
            return None;
        }
        if stretch.failover.is_some() && excuses.explain_pd(&it, true) {
            it.doubt.get_or_insert(MAYBE_STOPPED.into());
        }
        Some(it)
    }

    fn of_outage(&self, outage: &Outage, stretch: &Stretch, excuses: &Excuses<'_>) -> Violation {
        let length_ms = stretch.length_ms();
        let Stretch { check, window, bound, failover } = stretch.clone();
        let although = match check {
            _ if failover.is_some() => "a majority of its voters was up",
            Check::Isolation => "its leader and a majority were unaffected",
            _ => "no fault took its leader or its majority",
        };
        let responses =
            outage.responses.iter().map(|(store, said)| format!("store-{store}: {said}"));
        let active = self.impairments.during((window.0, window.0));
        // A leader that hangs must be replaced, whatever the check that applied without it.
        let bound_ms = bound.ms.max(excuses.setup.timing.bound(Check::Service, false).ms);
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
            doubt: stall.doubt(&excuses.conditions(outage), &self.impairments),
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
}
