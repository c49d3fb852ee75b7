//! Processes that exited, a cluster that stayed unhealthy, and when each process was absent.

use crate::{
    checks::{
        check::{Check, Outcome, SoFar},
        claim::{Claim, Premise},
        facts::Facts,
    },
    measurements::crashes::ServerCrash,
    reading::EventReader,
    run_reports::ClusterReport,
};
use evidence::{Header, MalformedRecord};
use findings::{Finding, Kind, Subject};
use histories::{Attempt, EventRef, FaultStep};

pub(crate) const NAME: &str = "processes";

#[derive(Clone, Default)]
pub(crate) struct ExitCheck {
    /// When the cluster was found unhealthy.
    unhealthy_ns: u64,
}

impl EventReader for ExitCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if event.observed(&FaultStep::Unhealthy).is_some() {
            self.unhealthy_ns = event.time_ns;
        }
        Ok(())
    }
}

impl Check for ExitCheck {
    type Report = ();

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Copy(self.clone()))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome {
        // No exit accounts for another process that hangs.
        let hangs = facts.cluster.unhealthy.as_ref().is_some_and(|it| !it.paused.is_empty());
        Outcome::claiming(findings(facts.cluster, Kind::Unhealthy).into_iter().map(|it| {
            let may_follow = it.kind == Kind::Unhealthy && !hangs;
            Claim::new(it, may_follow.then_some(Premise::NoLoss { at_ns: self.unhealthy_ns }))
        }))
    }
}

/// Returns the findings of a run's exits, and one of this kind if it stayed unhealthy.
pub(crate) fn findings(cluster: &ClusterReport, kind: Kind) -> Vec<Finding> {
    let exits = &cluster.exits;
    let others = exits.iter().filter(|it| it.finding().is_none()).map(|it| {
        Finding::new(Kind::Exit, "unexpected exit", it.reason())
            .about(Some(Subject::Process(it.process.clone())))
            .at(Some(it.at_ns))
    });
    let unhealthy =
        cluster.unhealthy.as_ref().map(|it| Finding::new(kind, "unhealthy cluster", it.reason()));
    cluster.crashes.iter().map(of_crash).chain(others).chain(unhealthy).collect()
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
