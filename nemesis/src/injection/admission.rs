//! Takes the steps of a scheduled fault through the [`Gate`], before they enter the history.

use crate::{
    gate::{Gate, Step},
    injection::{Ended, Injection},
};

impl Injection {
    /// Waits for permission, but not beyond the fault's deadline or the end of the run.
    pub(crate) async fn admit(&self, step: Step) -> Result<(), Ended> {
        self.pass(step, true).await
    }

    /// Waits for permission to ask PD for a change.
    pub(crate) async fn admit_request(&self) -> Result<(), Ended> {
        self.admit(Step::request(self.record.fault)).await
    }

    /// Waits until a step would be admitted, and takes no victims.
    pub(crate) async fn await_admissible(&self, step: Step) -> Result<(), Ended> {
        self.pass(step, false).await
    }

    async fn pass(&self, step: Step, takes: bool) -> Result<(), Ended> {
        let passing = Box::pin(Gate::of(&*self.shared.target).pass(step, takes));
        tokio::select! {
            biased;
            passed = self.shared.in_time(passing) => Ok(passed??),
            () = self.shared.stop_requested() => Err(Ended::CutShort),
        }
    }
}
