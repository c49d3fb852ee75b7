//! Finds what speaks against a stall: an absent server, a suspension, or the machine's conditions.

use super::Checker;
use crate::{
    conditions::Conditions,
    context::{Context, Excuses, MAYBE_STOPPED},
    observation::{LOSE_STORE, Outage, Wait},
    starvation::{Stall, starved},
    stretch::Stretch,
    timing::Check,
    violation::Violation,
};
use findings::excuse::{Excuse, Ground};
use std::ops::Range;
use text::words::seconds;

pub(super) struct Evidence<'a> {
    pub checker: &'a Checker,
    pub context: &'a Context,
    pub absent: Excuses<'a>,
}

impl Evidence<'_> {
    /// The first part of a time that exceeded its bound while the tester ran.
    pub fn late_part(&self, time: Range<u64>, check: Check, bound_ms: u64) -> Option<Range<u64>> {
        let election = if check == Check::PdFailover { check } else { Check::Failover };
        self.context.late_part(time, bound_ms, self.absent.setup.timing.bound(election, false).ms)
    }

    pub fn of_outage(
        &self,
        stall: &Violation,
        stretch: &Stretch,
        outage: &Outage,
    ) -> Option<Excuse> {
        let seen = self.conditions(
            self.absent.conditions(outage),
            outage.begin_ns..outage.end_ns,
            stretch,
        );
        // A leader that hangs must be replaced, whatever the check that applied without it.
        let bound_ms = stall.bound.ms.max(self.absent.setup.timing.bound(Check::Service, false).ms);
        let doubt = Stall { window: stretch.window, bound_ms, outage: Some(outage) }
            .doubt(&seen, &self.checker.impairments);
        let exit = self.absent.explain_outage(stall, outage);
        exit.or_else(|| self.of_suspension(stretch, outage.leader_after.is_some()))
            .or_else(|| self.of_conditions(doubt, stall))
    }

    pub fn of_pd(&self, stall: &Violation, stretch: &Stretch) -> Option<Excuse> {
        let Checker { issued, series, .. } = self.checker;
        let has_ended = issued.reaches(stretch.time().end);
        let has_returned = self.checker.passed().iter().any(|(it, _)| *it == Check::Timestamps);
        let doubt = if issued.is_damaged || has_returned && !has_ended {
            Some("the record of timestamps is incomplete".into())
        } else if series.covered().1 <= stall.begin_ns {
            Some("the load of the machine was not recorded".into())
        } else {
            starved(&self.conditions(series.conditions(stretch.window), stretch.time(), stretch))
        };
        let stopped = stretch.failover.and(self.absent.explain_pd(stall, true));
        let exit = self.absent.explain_pd(stall, !has_ended);
        exit.or_else(|| self.of_suspension(stretch, has_ended || has_returned))
            .or_else(|| self.of_conditions(doubt, stall))
            .or(stopped.map(|_| Ground::Exit.doubts(MAYBE_STOPPED)))
    }

    /// The length of a wait leaves suspensions out, so they matter only by their traces.
    pub fn of_wait(&self, stall: &Violation, wait: &Wait, at_ns: u64) -> Option<Excuse> {
        if let Some(exit) = self.absent.explain_wait(stall) {
            return Some(exit);
        }
        let (impairments, window) = (&self.checker.impairments, (stall.begin_ns, at_ns));
        let starvation = |seen: &Conditions| {
            Stall { window, bound_ms: stall.bound.ms, outage: None }.doubt(seen, impairments)
        };
        let time = || stall.begin_ns..at_ns;
        let unhealed =
            impairments.during(window).find(|it| impairments.name(it) != Some(LOSE_STORE));
        let doubt = match unhealed {
            Some(it) => Some(format!("{} was not healed", impairments.describe(it))),
            None if wait.stalled_ms <= stall.bound.ms => {
                Some("the cluster was still making progress".into())
            }
            None => starvation(&self.context.without_suspensions(wait.conditions.clone(), time())),
        };
        let is_interrupted = self.late_part(time(), stall.check, stall.bound.ms).is_none();
        let trace = starvation(&wait.conditions).filter(|_| is_interrupted);
        self.of_conditions(doubt, stall).or(trace.map(|it| Ground::Suspension.doubts(it)))
    }

    /// What was seen in a time around a stretch. A suspension is no starvation if the stretch is
    /// late without it.
    fn conditions(&self, seen: Conditions, time: Range<u64>, stretch: &Stretch) -> Conditions {
        match self.late_part(stretch.time(), stretch.check, stretch.bound.ms) {
            Some(_) => self.context.without_suspensions(seen, time),
            None => seen,
        }
    }

    /// A stretch does not count if it can have ended in time, which needs it to have ended.
    fn of_suspension(&self, stretch: &Stretch, has_ended: bool) -> Option<Excuse> {
        let ms = self.context.suspended_ms(stretch.window);
        let evidence = format!("the tester was suspended for {} of that", seconds(ms));
        match stretch.length_ms().saturating_sub(ms) {
            _ if ms == 0 => None,
            rest_ms if has_ended && rest_ms <= stretch.bound.ms => {
                Some(Ground::Suspension.dismisses(evidence))
            }
            _ => Some(Ground::Suspension.doubts(evidence)),
        }
    }

    fn of_conditions(&self, doubt: Option<String>, stall: &Violation) -> Option<Excuse> {
        let setup = self.absent.setup;
        let is_assumed =
            setup.timing.is_assumed && setup.own_failover_bound().as_ref() != Some(&stall.bound);
        let assumed = is_assumed.then(|| "the servers' timers are not known".into());
        doubt.or(assumed).map(|it| Ground::Conditions.doubts(it))
    }
}
