//! Looks for the evidence that refutes a premise of a finding.

use super::Stage;
use crate::{
    Verdict,
    checks::claim::{Premise, absence},
    measurements::{ended_processes::EndedByItself, traffic::Window},
};
use findings::excuse::{Excuse, Ground};
use liveness::Context;
use text::words::seconds;

impl Stage<'_> {
    /// Returns the excuse that follows if a premise is false.
    pub(super) fn refute(&self, premise: Premise, verdict: &Verdict) -> Option<Excuse> {
        let is_gone = |it: &EndedByItself, at_ns| {
            absence(it, self.restarts_stores).covers(at_ns) == Some(true)
        };
        Some(match premise {
            Premise::Awake(window) => self.suspension(window)?,
            Premise::Watched(window) => {
                let context =
                    Context { suspensions_ns: self.suspensions.all(), ..Context::default() };
                let bound_ms = Premise::WAIT_NS_MAX / 1_000_000;
                let part = context.late_part(window.begin_ns..window.end_ns, bound_ms, 0);
                self.suspension(window).filter(|_| part.is_none())?
            }
            Premise::ServersUp { at_ns } => {
                Ground::Exit.dismisses(first_exit(verdict, |it| is_gone(it, at_ns))?)
            }
            Premise::NoExitBefore { recorded_ns } => {
                first_exit(verdict, |it| it.at_ns <= recorded_ns || is_gone(it, recorded_ns))?;
                Ground::Exit.doubts("a server may have exited before that")
            }
            Premise::StoreUp { store } => {
                let name = format!("store-{store}");
                Ground::Exit.dismisses(first_exit(verdict, |it| {
                    it.process == name && is_gone(it, u64::MAX)
                })?)
            }
            Premise::NoLoss { at_ns } => Ground::Exit
                .explains(first_exit(verdict, |it| is_gone(it, at_ns) && is_gone(it, u64::MAX))?),
            Premise::Healthy => {
                Ground::Unhealthy.dismisses(verdict.cluster.unhealthy.as_ref()?.reason())
            }
            Premise::FullLength => {
                let length = seconds(verdict.workload.ended_early?.after_ms);
                Ground::EarlyEnd.dismisses(format!("the run ended early, after {length}"))
            }
            Premise::NoFinding(is_reason) => Ground::OtherFinding
                .dismisses(verdict.findings.iter().find(|it| is_reason(it))?.reason()),
            Premise::Refuted(excuse) => excuse,
        })
    }

    fn suspension(&self, window: Window) -> Option<Excuse> {
        let ms = self.suspensions.within(window) / 1_000_000;
        (ms > 0).then(|| {
            Ground::Suspension.doubts(format!("the tester was suspended for {}", seconds(ms)))
        })
    }
}

/// Describes the first exit that fits.
fn first_exit(verdict: &Verdict, fits: impl Fn(&EndedByItself) -> bool) -> Option<String> {
    let exit = verdict.cluster.exits.iter().find(|exit| fits(exit))?;
    Some(format!("{} exited after {}", exit.process, seconds(exit.at_ns / 1_000_000)))
}
