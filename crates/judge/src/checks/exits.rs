//! Processes that exited, a cluster that stayed unhealthy, and when each process was absent.

use crate::{
    Verdict,
    checks::check::{Check, Facts, Outcome},
    excuses::{Claim, Premise, absence},
    measurements::crashes::ServerCrash,
};
use evidence::Header;
use findings::{Finding, Kind, Subject};
use histories::{EventRef, FaultStep};
use liveness::Absence;

pub(crate) const NAME: &str = "processes";

#[derive(Clone, Default)]
pub(crate) struct ExitCheck {
    /// When the cluster was found unhealthy.
    unhealthy_ns: u64,
}

impl Check for ExitCheck {
    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        if event.observed(&FaultStep::Unhealthy).is_some() {
            self.unhealthy_ns = event.time_ns;
        }
        Ok(())
    }

    fn so_far(&mut self) -> Option<Box<dyn Check>> {
        Some(Box::new(self.clone()))
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome {
        // No exit accounts for another process that hangs.
        let hangs = facts.verdict.not_whole.as_ref().is_some_and(|it| !it.paused.is_empty());
        Outcome::claiming(findings(facts.verdict, Kind::Unhealthy).into_iter().map(|it| {
            let may_follow = it.kind == Kind::Unhealthy && !hangs;
            Claim::new(it, may_follow.then_some(Premise::NoLoss { at_ns: self.unhealthy_ns }))
        }))
    }
}

/// Returns the findings of a run's exits, and one of this kind if it stayed unhealthy.
pub(crate) fn findings(measured: &Verdict, kind: Kind) -> Vec<Finding> {
    let exits = &measured.ended_by_themselves;
    let others = exits.iter().filter(|it| it.finding().is_none()).map(|it| {
        Finding::new(Kind::Exit, "unexpected exit", it.reason())
            .about(Some(Subject::Process(it.process.clone())))
            .at(Some(it.at_ns))
    });
    let unhealthy =
        measured.not_whole.as_ref().map(|it| Finding::new(kind, "unhealthy cluster", it.reason()));
    measured.crashes.iter().map(of_crash).chain(others).chain(unhealthy).collect()
}

fn of_crash(crash: &ServerCrash) -> Finding {
    let finding = if crash.is_divergence() {
        Finding::new(Kind::ReplicaDivergence, "replica divergence", crash.reason())
    } else {
        let name = format!("server crash ({})", crash.signature);
        Finding::new(Kind::Crash, name, crash.reason()).distinguished_by(&crash.signature)
    };
    finding
        .about(Some(Subject::Process(crash.process.clone())))
        .at(Some(crash.at_ns))
        .shown_by(crash.diagnosis.message.iter().cloned().collect())
}

impl Facts<'_> {
    /// When each process that exited was gone. An exit is a finding of its own, and a stall that
    /// it explains proves nothing more.
    pub(crate) fn exits(&self) -> impl Iterator<Item = Absence> {
        self.verdict.ended_by_themselves.iter().map(|it| absence(it, self.restarts_stores))
    }
}
