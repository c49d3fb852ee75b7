//! The errors of this crate. The program gives each its exit code.

use run_directory::RunDirectory;
use std::{io, path::PathBuf};

/// The reason why a campaign did not come to its result.
#[derive(Debug, thiserror::Error)]
pub enum CampaignError {
    /// The campaign was interrupted; the text says how far it came.
    #[error("{0}")]
    Interrupted(String),
    /// The settings of a night or of a long run cannot be run.
    #[error("{0}")]
    Settings(String),
    /// The named run or plan does not suit this campaign.
    #[error("{0}")]
    Unsuited(String),
    /// A journal or a shard does not belong to this campaign.
    #[error("{0}")]
    OtherCampaign(String),
    /// There is nothing to merge.
    #[error("none of these directories contains a nightly run or a shard")]
    NoShards,
    /// The plan to shrink does not fail.
    #[error("{0}")]
    NotReproduced(String),
    /// Runs cannot be started, or too many in a row had no verdict.
    #[error("{0}")]
    NotCarriedOut(String),
    /// Another tester uses the folder.
    #[error("{0}")]
    InUse(String),
    /// A journal, a run or the regressions cannot be read.
    #[error("cannot read {0}: {1}")]
    Unreadable(PathBuf, #[source] io::Error),
    /// A night's settings or a profile of fuzz cannot be read.
    #[error("cannot read the {0} {1}: {2}")]
    UnreadableSettings(&'static str, PathBuf, #[source] io::Error),
    /// A journal, a profile, the coverage or the regressions break their format.
    #[error("{0}")]
    Malformed(String),
    /// A file or folder cannot be made, locked or written.
    #[error("cannot {0} {1}: {2}")]
    File(&'static str, PathBuf, #[source] io::Error),
    /// The folder of nights cannot be made.
    #[error("cannot create {0}: {1}; pass a writable directory with --out")]
    NightsFolder(PathBuf, #[source] io::Error),
    /// A night's journal cannot be written.
    #[error("cannot write {0}: {1}; free disk space or choose another --out")]
    NightJournal(PathBuf, #[source] io::Error),
    /// A run's folder or output cannot be made or removed.
    #[error(transparent)]
    Io(io::Error),
    /// An assumption of the tester does not hold.
    #[error("{0}")]
    Unexpected(String),
    /// A long run in this directory failed between its start and its verdict.
    #[error("{1}")]
    InParts(RunDirectory, Box<Self>),
    /// The operating system refuses the tester a thread, a signal handler or the like.
    #[error(transparent)]
    System(io::Error),
    /// A task panicked.
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
    /// A value of our own does not convert to or from JSON.
    #[error(transparent)]
    Json(#[from] serde_json::Error),
    /// The plan is refused.
    #[error(transparent)]
    Plan(#[from] plan::PlanError),
    /// The target was not started, reached or healed.
    #[error(transparent)]
    UnderTest(#[from] targets::UnderTestError),
    /// A run was not carried out.
    #[error(transparent)]
    Run(#[from] run::RunError),
    /// A history was not judged.
    #[error(transparent)]
    Judge(#[from] judge::JudgeError),
    /// A run was not concluded.
    #[error(transparent)]
    Report(#[from] report::ReportError),
    /// A file of a run cannot be written.
    #[error(transparent)]
    RunDirectory(#[from] run_directory::RunDirectoryError),
}
