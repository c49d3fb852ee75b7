//! A run that `--fail-fast` stopped is never valid, even if its whole history has no failure.

use crate::{
    checks::{
        check::{Check, Outcome, missing},
        facts::Facts,
        operations::OPERATIONS,
    },
    reading::EventReader,
};
use evidence::{Header, MalformedRecord, records::ending::FailedFast};
use findings::Finding;
use histories::{Attempt, EventRef};

/// The record of a run that stops at this failure. Wrong operations need none, since every longer
/// history has them too.
pub fn stop_record(failure: &Finding) -> Option<FailedFast> {
    (failure.check != OPERATIONS).then(|| failure.into())
}

/// Finds that record. It follows every check that can find a failure.
#[derive(Default)]
pub(crate) struct StopCheck {
    reason: Option<String>,
    /// The check that found the failure, if that is known.
    check: Option<String>,
}

impl EventReader for StopCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if let Ok(Some(FailedFast { reason, check })) = evidence::read(event) {
            self.check = check;
            self.reason = Some(reason);
        }
        Ok(())
    }
}

impl Check for StopCheck {
    type Report = ();

    fn name(&self) -> &'static str {
        "fail-fast"
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome {
        let Facts { findings, excused, .. } = *facts;
        let has_failed = findings.iter().any(|it| it.severity.is_failure());
        // A crash that was noticed later may have replaced it.
        let mut all = findings.iter().chain(excused);
        let is_own = |it: &Finding| self.check.as_ref().is_none_or(|check| *check == it.check);
        let is_confirmed = has_failed && all.any(|it| it.severity.is_failure() && is_own(it));
        Outcome::of(self.reason.filter(|_| !is_confirmed).map(|why| {
            missing(format!("--fail-fast stopped at a failure that was not confirmed: {why}"))
        }))
    }
}
