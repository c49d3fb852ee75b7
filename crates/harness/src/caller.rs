//! [`Caller`]: what a command or a campaign does between the steps of a run.
//!
//! A *campaign* is a command that runs many plans, such as `nightly` or `fuzz`.

use crate::Report;
use judge::{JudgeError, Verdict};
use std::convert::Infallible;

/// The command or campaign for which a plan runs. Its methods are called in this order, and none
/// is called if the recording fails.
pub trait Caller {
    /// Its own error, which ends the run.
    type Error;

    /// Called once the history is complete. A cluster that was started for this run is gone by
    /// then.
    fn recorded(&mut self) -> Result<(), Self::Error> {
        Ok(())
    }

    /// Returns false if few of its runs get a `report.html`. For the others, the checks gather what
    /// the page needs, which takes memory but saves reading the history again.
    fn expects_page(&self) -> bool {
        true
    }

    /// Waits for the checks. A caller that must react to signals meanwhile runs them on another
    /// thread.
    fn await_checks(
        &mut self,
        checks: impl FnOnce() -> Result<Verdict, JudgeError> + Send + 'static,
    ) -> Result<Result<Verdict, JudgeError>, Self::Error> {
        Ok(checks())
    }

    /// Called once the checks have ended. Returns the report to publish, or `None` for no report.
    ///
    /// `troubles` describes the servers that exited after the history ended, and the faults that
    /// could not be healed.
    fn checked(
        &mut self,
        checked: &mut Result<Verdict, JudgeError>,
        troubles: &[String],
    ) -> Result<Option<Report>, Self::Error>;
}

/// A caller that only wants the verdict.
#[derive(Debug, Clone, Copy)]
pub struct Unreported;

impl Caller for Unreported {
    type Error = Infallible;

    fn checked(
        &mut self,
        _checked: &mut Result<Verdict, JudgeError>,
        _troubles: &[String],
    ) -> Result<Option<Report>, Infallible> {
        Ok(None)
    }
}
