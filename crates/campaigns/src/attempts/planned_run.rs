//! [`PlannedRun`]: one run that a campaign asks for, and what its subprocess must be told.
//!
//! A *campaign* is a command that runs many plans, such as `fuzz`, `shrink` or `nightly`.

use harness::OutputOptions;
use plan::{Plan, PlanError, Unstored};
use run_directory::RunDirectory;
use serde::{Deserialize, Serialize};
use std::{path::PathBuf, time::Duration};

/// The time that a run may take on a busy machine beyond its plan's: to start the cluster, load
/// the keys, heal, count and check.
const OVERHEAD_MAX: Duration = Duration::from_mins(5);

/// A plan with the place and the limits of one run.
pub(crate) struct PlannedRun<'a> {
    pub plan: &'a Plan,
    pub options: OutputOptions,
    pub directory: RunDirectory,
    /// The file for what the run's process prints.
    pub output_file: PathBuf,
    /// After this time the run is asked to end, and its verdict so far counts.
    pub time_max: Duration,
}

/// What a subprocess needs besides `plan.json`. Plan files are untrusted, so permissions and ports
/// to open are passed by the parent process instead.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Handover {
    /// The parts of the plan that `plan.json` leaves out.
    pub unstored: Unstored,
    /// The options of the run's output.
    pub options: OutputOptions,
}

/// Returns the time after which the run of a plan is asked to end.
pub(crate) fn time_max(plan: &Plan) -> Duration {
    Duration::from_millis(plan.config.time_ms) + OVERHEAD_MAX
}

impl<'a> PlannedRun<'a> {
    /// Returns a run with the default options and time limit, which prints into its own directory.
    pub fn new(plan: &'a Plan, directory: RunDirectory) -> Self {
        Self {
            plan,
            options: OutputOptions::default(),
            output_file: directory.output(),
            directory,
            time_max: time_max(plan),
        }
    }
}

impl Handover {
    /// Reads the plan that the parent process has written, and completes it.
    pub fn plan_in(&self, directory: &RunDirectory) -> Result<Plan, PlanError> {
        Plan::read_whole(&directory.plan(), self.unstored.clone())
    }
}
