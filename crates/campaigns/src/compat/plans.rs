//! Adapters for what described a run by less than its plan.

use crate::{
    CampaignError,
    attempts::{
        children::{ChildEnd, Children},
        held::{HeldCluster, Request},
    },
};
use plan::Execution;
use run_directory::RunDirectory;
use serde::{Deserialize, Serialize};
use std::{path::PathBuf, time::Duration};

/// A run for a [`HeldCluster`].
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[deprecated(note = "use `Attempts::make_held`, with `Plan::execution`")]
pub struct Order {
    /// The run directory, which has a plan.
    pub run: PathBuf,
    /// The file for the run's output.
    pub output: PathBuf,
    /// True to end the run at its first violation.
    pub fail_fast: bool,
    /// True if the time between faults may follow the target's pace.
    pub free_interval: bool,
    /// True if the longest pause may follow the target's pace.
    pub free_pause_max: bool,
}

impl Order {
    /// The order to run a plan as it is.
    pub fn of(run: &RunDirectory, output: PathBuf) -> Self {
        let run = run.path().to_owned();
        Self { run, output, fail_fast: false, free_interval: false, free_pause_max: false }
    }
}

impl HeldCluster {
    /// Executes a run. `None` if this program was interrupted before or meanwhile.
    #[deprecated(note = "use `Attempts::make_held`")]
    pub fn run(
        &mut self,
        children: &Children,
        order: &Order,
        time_max: Duration,
    ) -> Result<Option<ChildEnd>, CampaignError> {
        let mut execution = Execution::default();
        (execution.fail_fast, execution.free_interval, execution.free_pause_max) =
            (order.fail_fast, order.free_interval, order.free_pause_max);
        let (run, output) = (order.run.clone(), order.output.clone());
        self.execute(
            children,
            &Request { run, output, unstored: execution.into(), reuse: None },
            time_max,
        )
    }
}
