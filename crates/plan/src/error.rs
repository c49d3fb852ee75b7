//! The errors of this crate. The program gives each its exit code.

use std::{io, path::PathBuf};

/// The reason why there is no plan.
#[derive(Debug, thiserror::Error)]
pub enum PlanError {
    /// A setting is out of bounds, or does not go with another one.
    #[error("{0}")]
    Config(String),
    /// A setting needs processes that this target does not have.
    #[error("{0} needs processes that the run starts; --target {1} has none: omit it")]
    NoProcesses(String, &'static str),
    /// The faults are unknown, or impossible on the target.
    #[error(transparent)]
    Faults(#[from] nemesis::FaultsError),
    /// The scenario does not fit the configuration.
    #[error("{0}")]
    Scenario(String),
    /// A plan's file cannot be read.
    #[error("cannot read the plan {0}: {1}")]
    Unreadable(PathBuf, #[source] io::Error),
    /// A file holds no plan that makes sense.
    #[error("{0} is not a valid plan: {1}")]
    Malformed(PathBuf, String),
    /// A value of our own does not convert to or from JSON.
    #[error(transparent)]
    Json(#[from] serde_json::Error),
}
