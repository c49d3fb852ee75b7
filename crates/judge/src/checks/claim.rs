//! [`Claim`]: a finding together with its *premises*, the conditions under which it counts in full.
//!
//! For example, an outage proves nothing if the tester was suspended during it. A check only states
//! such premises. `excuses::premises` looks for evidence against them, and the first false premise
//! gives the finding an *excuse*, which weakens or dismisses it.
//!
//! A server is *gone* from shortly before its unplanned exit until it should be running again. It
//! is *gone for good* if the run does not restart it.

use crate::measurements::{ended_processes::EndedByItself, traffic::Window};
use findings::{Finding, excuse::Excuse};
use liveness::Absence;

const SECOND_NS: u64 = 1_000_000_000;
/// A server that panics stops working long before it exits, while it writes its backtrace.
const CRASH_TAKES_NS: u64 = 20 * SECOND_NS;
/// Any other exit is noticed within this time.
const NOTICED_WITHIN_NS: u64 = 3 * SECOND_NS;
/// A crashed store that the run restarts is back within this time.
const RESTART_TAKES_NS: u64 = 120 * SECOND_NS;
/// A PD whose start failed is repaired and started again at once.
const REPAIR_TAKES_NS: u64 = 30 * SECOND_NS;

/// A finding with its premises.
#[derive(Debug)]
pub(crate) struct Claim {
    pub finding: Finding,
    pub premises: Vec<Premise>,
}

/// Something that must be true for a finding to count in full.
#[derive(Debug)]
pub(crate) enum Premise {
    /// The tester was not suspended (as by Ctrl-Z) at any time in this window.
    Awake(Window),
    /// The tester ran throughout the stall in this window, or at least for [`Premise::WAIT_NS_MAX`]
    /// without interruption within it.
    Watched(Window),
    /// No server was gone at this time.
    ServersUp { at_ns: u64 },
    /// No server had exited when a stall was recorded. This is for stalls whose start is unknown,
    /// so that any earlier exit may be their cause.
    NoExitBefore { recorded_ns: u64 },
    /// This store was not gone for good.
    StoreUp { store: u64 },
    /// No server was gone for good at this time. Such a loss cuts a run's last steps short.
    NoLoss { at_ns: u64 },
    /// The cluster became healthy after the faults.
    Healthy,
    /// The run lasted as long as planned.
    FullLength,
    /// No earlier finding satisfies this predicate. One that does would explain this finding.
    NoFinding(fn(&Finding) -> bool),
    /// A premise that the check itself already knows to be false. This excuse applies unless an
    /// earlier premise supplies one.
    Refuted(Excuse),
}

impl Claim {
    pub fn new(finding: Finding, premises: impl IntoIterator<Item = Premise>) -> Self {
        Self { finding, premises: premises.into_iter().collect() }
    }
}

impl From<Finding> for Claim {
    fn from(finding: Finding) -> Self {
        Self::new(finding, [])
    }
}

impl Premise {
    /// How far back the observations of a stall are assumed to reach if its length was not
    /// recorded.
    pub const WAIT_NS_MAX: u64 = 120 * SECOND_NS;

    /// Returns the premise that the tester was not suspended in the `length_ns` before `end_ns`.
    pub fn waited(length_ns: u64, end_ns: u64) -> Self {
        Self::Awake(Window { begin_ns: end_ns.saturating_sub(length_ns), end_ns })
    }
}

/// Returns the period in which a process that exited on its own counts as gone.
pub(crate) fn absence(exit: &EndedByItself, restarts_stores: bool) -> Absence {
    let repair = exit.diagnosis.as_ref().and_then(|diagnosis| diagnosis.repair.as_ref());
    let gone_for_ns = match repair {
        Some(_) => REPAIR_TAKES_NS,
        None if restarts_stores => RESTART_TAKES_NS,
        None => u64::MAX,
    };
    // `at_ns` is when the exit was noticed. The process may have stopped serving before that.
    let lag_ns = if exit.is_machine_trouble() { NOTICED_WITHIN_NS } else { CRASH_TAKES_NS };
    let stopped_between_ns = (exit.at_ns.saturating_sub(lag_ns), exit.at_ns);
    let back_by_ns = exit.at_ns.saturating_add(gone_for_ns);
    Absence::exited(&exit.process, exit.store, stopped_between_ns, back_by_ns)
}
