//! The subcommands, from their checked flags to the exit code. Begin with [`mod@test`].

pub mod catalogues;
pub mod clients;
pub mod clusters;
mod foreground;
pub mod preflight;
pub mod results;
pub mod running;
pub mod searching;
pub mod test;

use crate::failure::Failure;

/// Runs a command's work on a runtime of its own, and waits for no task that outlives the work.
fn block_on<T>(work: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    let runtime = tokio::runtime::Runtime::new().map_err(Failure::software)?;
    let result = runtime.block_on(work);
    runtime.shutdown_background();
    result
}
