//! The protocol between a campaign and the subprocess that holds its cluster.
//!
//! The campaign writes one [`Request`] a line, as JSON, to the subprocess's standard input. The
//! subprocess responds with files in the run directory.

use super::Reuse;
use crate::attempts::Handover;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// A request for one run.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) struct Request {
    /// The run directory, which has the plan.
    pub run: PathBuf,
    /// The file for what the run prints.
    pub output: PathBuf,
    pub handover: Handover,
    /// Present if the run repeats a failure, and so is no step of a search.
    pub reuse: Option<Reuse>,
}

impl Request {
    /// The file that gets the exit code once the run is over.
    pub fn exit_code_file(&self) -> PathBuf {
        self.run.join("ended")
    }

    /// The file that exists after a repetition if its cluster still runs.
    pub fn cluster_kept_file(&self) -> PathBuf {
        self.run.join("kept")
    }
}
