//! Processes that exited, a cluster that stayed unhealthy, and the stalls that an exit explains.

use crate::{
    Assessment,
    check::{Facts, OfFacts, Outcome},
    crashes::ServerCrash,
    ended_processes::EndedByItself,
};
use findings::{Finding, Kind, Subject};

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
    /// Returns true if a process was gone when a bound was exceeded at `at_ns`. That exit is a
    /// finding of its own, and the stall proves nothing more. A later exit explains nothing, nor
    /// does that of a store other than the stalled region's `voters`, if these are known.
    pub(crate) fn exit_explains(&self, at_ns: u64, voters: &[u64]) -> bool {
        let gone_for_ns = if self.restarts_stores { RESTART_TAKES_NS } else { u64::MAX };
        let was_gone = |exit: &EndedByItself| {
            let lag_ns = if exit.is_machine_trouble() { NOTICED_WITHIN_NS } else { CRASH_TAKES_NS };
            let (from_ns, to_ns) =
                (exit.at_ns.saturating_sub(lag_ns), exit.at_ns.saturating_add(gone_for_ns));
            (from_ns..=to_ns).contains(&at_ns)
                && exit.store.is_none_or(|store| voters.is_empty() || voters.contains(&store))
        };
        self.measured.ended_by_themselves().iter().any(was_gone)
    }
}
