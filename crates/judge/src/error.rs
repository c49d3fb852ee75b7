//! The errors of this crate. The program gives each its exit code.

use std::{io, path::PathBuf};

/// The reason why there is no verdict, or no file of it.
#[derive(Debug, thiserror::Error)]
pub enum JudgeError {
    /// A history cannot be read.
    #[error("{0}")]
    UnreadableHistory(String),
    /// A history breaks the format, or does not fit the model.
    #[error("{0}")]
    MalformedHistory(String),
    /// A run's history has disappeared.
    #[error("the history is lost: {0} was removed during the run, so nothing can be checked")]
    HistoryLost(PathBuf),
    /// The file of a verdict cannot be opened.
    #[error("cannot read {0}: {1}")]
    UnreadableVerdict(PathBuf, #[source] io::Error),
    /// A part of a verdict cannot be read. The text names the part.
    #[error("cannot read {0}: {1}")]
    MalformedVerdict(PathBuf, String),
    /// A later release wrote a verdict.
    #[error("{path} has format version {version}, which only a later jepsen-tikv can read")]
    LaterVerdict {
        /// The file.
        path: PathBuf,
        /// Its version.
        version: u64,
    },
    /// A file holds no verdict of a shard.
    #[error("cannot read {0}: {1}; pass the output of `check --shard I/N --json`")]
    MalformedShard(PathBuf, String),
    /// The shards do not make one history.
    #[error("{0}")]
    Shards(String),
    /// Counterexamples cannot be written.
    #[error("cannot write counterexamples to {0}: {1}")]
    Counterexamples(PathBuf, #[source] io::Error),
    /// A file of a run cannot be written.
    #[error(transparent)]
    RunDirectory(#[from] run_directory::RunDirectoryError),
    /// A value of our own does not convert to or from JSON.
    #[error(transparent)]
    Json(#[from] serde_json::Error),
}
