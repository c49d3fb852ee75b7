//! The hidden command `bench-recording`, which measures what recording a history costs.

use crate::failure::{Exit, Failure};
use plan::{Execution, Plan};
use run::{Purpose, RunError, Runner, interrupt::Interrupt};
use run_directory::RunDirectory;
use std::path::Path;
use text::progress::Progress;

/// Runs the plan's clients with and without recording in turn, and prints their throughput. There
/// is no history to check.
pub fn command(mut plan: Plan, runs_dir: &Path) -> Result<Exit, Failure> {
    plan.execution = Execution::default();
    let directory = RunDirectory::create(runs_dir, "recording-cost")?;
    let progress = Progress::new();
    let runtime = targets::servers::core_share::client_runtime().map_err(Failure::software)?;
    let interrupt = Interrupt::listen().map_err(RunError::System)?;
    let mut runner = Runner::new(&runtime, &interrupt, &progress);
    runner.purpose = Purpose::RecordingCost;
    runner.history_segment_mib = Some(0);
    let (fitted, cluster) = runner.new_cluster(&plan, &directory)?;
    // For this purpose, `record` returns the measurements in place of the unhealed faults.
    let lines = cluster.record(&fitted)?;
    progress.finish();
    for line in lines {
        text::result(line);
    }
    Ok(Exit::Valid)
}
