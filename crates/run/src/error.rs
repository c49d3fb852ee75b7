//! The errors of this crate. The program gives each its exit code.

use histories::RecordError;
use std::io;

/// The reason why a run did not reach its end.
#[derive(Debug, thiserror::Error)]
pub enum RunError {
    /// The run was interrupted twice, or once before the cluster and the keys were ready.
    #[error("interrupted; faults are healed, nothing was checked")]
    Interrupted,
    /// The clients cannot be prepared.
    #[error("{0}")]
    Clients(String),
    /// The keys cannot be loaded.
    #[error("{0}")]
    Loading(String),
    /// The history cannot be begun.
    #[error(transparent)]
    NoRecorder(RecordError),
    /// The history cannot be continued.
    #[error(
        "{0}; free disk space or choose another --runs-dir; the history so far is intact: run jepsen-tikv check on it"
    )]
    Recording(#[source] RecordError),
    /// The simulation ended before the run.
    #[error("the simulation ended before the run")]
    SimulationOver,
    /// The operating system refuses the tester a thread, a signal handler or the like.
    #[error(transparent)]
    System(io::Error),
    /// The audience did not join, with an error of its own.
    #[error(transparent)]
    Audience(Box<dyn std::error::Error + Send + Sync>),
    /// The history has disappeared.
    #[error(transparent)]
    Judge(#[from] judge::JudgeError),
    /// The plan is refused.
    #[error(transparent)]
    Plan(#[from] plan::PlanError),
    /// The target was not started, reached or healed.
    #[error(transparent)]
    UnderTest(#[from] targets::UnderTestError),
    /// A file of a run cannot be written.
    #[error(transparent)]
    RunDirectory(#[from] run_directory::RunDirectoryError),
}
