//! [`Caller`]: what a command or a campaign does between the steps of a run.

use crate::Report;
use judge::{JudgeError, Verdict};
use std::convert::Infallible;

/// The command or campaign for which a plan runs. Its methods are called in this order, and none
/// is called if the recording fails.
pub trait Caller {
    /// Its own error, which ends the run.
    type Error;

    /// The history is complete. A cluster that was started for this run is gone.
    fn recorded(&mut self) -> Result<(), Self::Error> {
        Ok(())
    }

    /// Waits for the checks. A caller that must react to signals meanwhile runs them on another
    /// thread.
    fn await_checks(
        &mut self,
        checks: impl FnOnce() -> Result<Verdict, JudgeError> + Send + 'static,
    ) -> Result<Result<Verdict, JudgeError>, Self::Error> {
        Ok(checks())
    }

    /// The checks have ended. Returns the report to publish, if the caller wants one.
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
