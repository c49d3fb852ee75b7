//! The errors of this crate. The program gives each its exit code.

use std::{io, path::PathBuf};

/// The reason why a system under test was not started, reached or healed.
#[derive(Debug, thiserror::Error)]
pub enum UnderTestError {
    /// The user did not allow faults.
    #[error(
        "faults and splits affect every user of this cluster, so nothing was done: pass \
         --allow-faults to allow them"
    )]
    NoConsent,
    /// This machine lacks something that a fault requires.
    #[error("{0}")]
    MissingPrerequisite(String),
    /// The target does not suit the request.
    #[error("{0}")]
    Unsuited(String),
    /// The cluster uses another version of TiKV's API.
    #[error("the cluster uses version {0}")]
    OtherApi(SpokenApi),
    /// The cluster holds transactional data, which raw keys would harm.
    #[error("{0}")]
    HasTransactions(String),
    /// The certificates cannot be read.
    #[error(transparent)]
    Certificates(#[from] client::SecurityError),
    /// A process was not started, found or ended, or it ended by itself.
    #[error("{0}")]
    Process(String),
    /// The cluster is not whole, or does not serve in time.
    #[error("{0}")]
    NotServing(String),
    /// PD did not answer a request, or refused it.
    #[error(transparent)]
    Pd(#[from] client::PdHttpError),
    /// A disk or the control groups of the processes cannot be set up.
    #[error("{0}")]
    Equipment(String),
    /// A file, a mount, a port or a program of the cluster cannot be used.
    #[error(transparent)]
    Io(io::Error),
    /// A fault was not healed, or a change was not undone.
    #[error("{0}")]
    NotUndone(String),
    /// The environment names no state directory.
    #[error(
        "no state directory to record what must be undone if the tester is killed: set HOME or \
         XDG_STATE_HOME to the absolute path of a directory that you own"
    )]
    NoStateDirectory,
    /// The state directory cannot be made or trusted.
    #[error("{0}")]
    StateDirectory(String),
    /// A folder of the state directory cannot be read, locked or removed.
    #[error("cannot {0} {1}: {2}")]
    State(&'static str, PathBuf, #[source] io::Error),
    /// A record cannot be written to the state directory.
    #[error(
        "cannot write the undo record in {0}: {1}; free some space, or set XDG_STATE_HOME to \
         another directory"
    )]
    NotNoted(PathBuf, #[source] io::Error),
    /// An assumption of the tester does not hold.
    #[error("{0}")]
    Unexpected(String),
    /// The operating system refuses the tester a thread, a signal handler or the like.
    #[error(transparent)]
    System(io::Error),
    /// A task panicked.
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
    /// A value of our own does not convert to or from JSON.
    #[error(transparent)]
    Json(#[from] serde_json::Error),
    /// The machine's clock is not set.
    #[error(transparent)]
    Clock(#[from] cluster::process_clock::Before1970),
    /// The plan is refused.
    #[error(transparent)]
    Plan(#[from] plan::PlanError),
    /// A file of a run cannot be written.
    #[error(transparent)]
    RunDirectory(#[from] run_directory::RunDirectoryError),
}

/// The version of TiKV's API that a cluster turned out to have, with advice on flags.
#[derive(Debug, Clone, Copy, thiserror::Error)]
#[expect(missing_docs, reason = "the messages explain them")]
pub enum SpokenApi {
    #[error("1 of TiKV's API: omit --api-version")]
    V1,
    #[error("1 of TiKV's API with TTL, which has no transactions: use --workload register")]
    V1WithTtl,
    #[error("2 of TiKV's API: add --api-version 2")]
    V2,
}
