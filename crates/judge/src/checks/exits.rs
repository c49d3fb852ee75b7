//! Processes that exited, a cluster that stayed unhealthy, and when each process was absent.

use crate::{
    Assessment,
    check::{Facts, OfFacts, Outcome},
    crashes::ServerCrash,
    ended_processes::EndedByItself,
};
use findings::{Finding, Kind, Subject};
use liveness::Absence;

const SECOND_NS: u64 = 1_000_000_000;
/// A server that panics stops working long before it exits, while it writes its backtrace.
const CRASH_TAKES_NS: u64 = 20 * SECOND_NS;
/// Any other exit is noticed within this time.
const NOTICED_WITHIN_NS: u64 = 3 * SECOND_NS;
/// A crashed store that the run restarts is back within this time.
const RESTART_TAKES_NS: u64 = 120 * SECOND_NS;

pub(crate) const CHECK: OfFacts = OfFacts {
    name: "processes",
    obliged: |_| None,
    outcome: |facts| Outcome::of(findings(facts.measured, facts.restarts_stores)),
};

/// Returns the findings of a run's exits and of its health after the faults.
pub(crate) fn findings(measured: &Assessment, restarts_stores: bool) -> Vec<Finding> {
    let exits = measured.ended_by_themselves();
    let others = exits.iter().filter(|it| it.finding().is_none()).map(|it| {
        Finding::new(Kind::Exit, "unexpected exit", it.reason())
            .about(Some(Subject::Process(it.process.clone())))
            .at(Some(it.at_ns))
    });
    let is_explained = !exits.is_empty() && !restarts_stores;
    let kind = if is_explained { Kind::AfterExit } else { Kind::Unhealthy };
    let unhealthy =
        measured.not_whole().map(|it| Finding::new(kind, "unhealthy cluster", it.reason()));
    measured.crashes().iter().map(of_crash).chain(others).chain(unhealthy).collect()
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
        let gone_for_ns = if self.restarts_stores { RESTART_TAKES_NS } else { u64::MAX };
        self.measured.ended_by_themselves().iter().map(move |exit: &EndedByItself| {
            let lag_ns = if exit.is_machine_trouble() { NOTICED_WITHIN_NS } else { CRASH_TAKES_NS };
            let since_ns = (exit.at_ns.saturating_sub(lag_ns), exit.at_ns);
            Absence::exited(
                &exit.process,
                exit.store,
                since_ns,
                exit.at_ns.saturating_add(gone_for_ns),
            )
        })
    }
}
