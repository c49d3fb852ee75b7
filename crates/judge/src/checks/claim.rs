//! [`Claim`]: a finding with what it takes for granted. `excuses` looks for evidence against that.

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
    /// The tester ran throughout this time.
    Awake(Window),
    /// It ran throughout this stall, or for [`Premise::WAIT_NS_MAX`] on end within it.
    Watched(Window),
    /// No server was gone at this time.
    ServersUp { at_ns: u64 },
    /// No server had exited by the time at which a stall of unknown age was recorded.
    NoExitBefore { recorded_ns: u64 },
    /// This store was not gone for good.
    StoreUp { store: u64 },
    /// No server was gone for good at this time. After such a loss, a run cuts its last steps short.
    NoLoss { at_ns: u64 },
    /// The cluster became healthy after the faults.
    Healthy,
    /// The run lasted as long as planned.
    FullLength,
    /// No earlier finding is of this sort, which would be its reason.
    NoFinding(fn(&Finding) -> bool),
    /// One against which the check's own observations already hold evidence.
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
    /// The premise of the reads after healing.
    pub const FINAL_READS: Self = Self::NoLoss { at_ns: u64::MAX };
    /// A stall without a recorded length rests on observations of at most this age.
    pub const WAIT_NS_MAX: u64 = 120 * SECOND_NS;

    /// The tester ran during a wait that ended at this time.
    pub fn waited(length_ns: u64, end_ns: u64) -> Self {
        Self::Awake(Window { begin_ns: end_ns.saturating_sub(length_ns), end_ns })
    }
}

/// When a process that exited was gone.
pub(crate) fn absence(exit: &EndedByItself, restarts_stores: bool) -> Absence {
    let gone_for_ns = match exit.diagnosis.as_ref().and_then(|it| it.repair.as_ref()) {
        Some(_) => REPAIR_TAKES_NS,
        None if restarts_stores => RESTART_TAKES_NS,
        None => u64::MAX,
    };
    let lag_ns = if exit.is_machine_trouble() { NOTICED_WITHIN_NS } else { CRASH_TAKES_NS };
    let since_ns = (exit.at_ns.saturating_sub(lag_ns), exit.at_ns);
    Absence::exited(&exit.process, exit.store, since_ns, exit.at_ns.saturating_add(gone_for_ns))
}
