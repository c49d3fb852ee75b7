//! The end of a run. A history that was interrupted or cut off, or whose faults had to stop, can be
//! invalid, but never valid.

use crate::{
    checks::{
        check::{Check, Outcome, announced, missing},
        facts::Facts,
    },
    measurements::ended_early,
    reading::EventReader,
};
use evidence::{
    Header, MalformedRecord, Record,
    records::{
        ending::{FaultsStopped, RunEnded},
        tester::TesterFailed,
    },
};
use findings::{Finding, Kind};
use histories::{Attempt, EventRef};

/// The name of the check.
pub const NAME: &str = crate::measurements::ended_early::CHECK;
pub(crate) const INTERNAL_ERROR: &str = "internal error";

/// A finding for a fault of the tester itself.
pub(crate) fn internal_error(why: &str) -> Finding {
    Finding::new(Kind::Inconclusive, INTERNAL_ERROR, format!("internal error in the tester: {why}"))
        .distinguished_by(INTERNAL_ERROR)
}

/// Looks for the records of the end.
#[derive(Debug, Default)]
pub(crate) struct EndCheck {
    has_ended: bool,
    why_stopped: Option<String>,
    why_failed: Option<String>,
}

impl EventReader for EndCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if let Ok(Some(FaultsStopped { reason })) = evidence::read(event) {
            self.why_stopped = Some(reason);
        }
        if let Ok(Some(TesterFailed { reason })) = evidence::read(event) {
            self.why_failed = Some(reason);
        }
        self.has_ended |= matches!(evidence::read(event), Ok(Some(RunEnded)));
        Ok(())
    }
}

impl Check for EndCheck {
    type Report = ();

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, RunEnded::PROMISE, "the end of the run")
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome {
        let is_cut = self.obliged(facts.header).is_some() && !self.has_ended;
        let cut = "the history stops before the end of the run: the tester was killed, or the \
                   file was cut off";
        let interrupted = facts.workload.ended_early.and_then(ended_early::finding);
        let stopped =
            self.why_stopped.map(|why| missing(format!("stopped injecting faults: {why}")));
        let failed = self.why_failed.as_deref().map(internal_error);
        let found = [failed, is_cut.then(|| missing(cut)), stopped, interrupted];
        Outcome::of(found.into_iter().flatten()).covering("ends", self.has_ended.into())
    }
}
