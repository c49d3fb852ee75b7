//! What a finding takes for granted, and the evidence that refutes each such premise.

use super::Stage;
use crate::{
    Verdict,
    measurements::{ended_processes::EndedByItself, traffic::Window},
};
use findings::{
    Finding,
    excuse::{Excuse, Ground},
};
use liveness::{Absence, Context};
use text::words::seconds;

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
            Premise::Healthy => Ground::Unhealthy.dismisses(verdict.not_whole.as_ref()?.reason()),
            Premise::FullLength => {
                let length = seconds(verdict.ended_early?.after_ms);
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
    let exit = verdict.ended_by_themselves.iter().find(|exit| fits(exit))?;
    Some(format!("{} exited after {}", exit.process, seconds(exit.at_ns / 1_000_000)))
}
