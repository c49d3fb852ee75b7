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
    /// The settings of the run that `plan.json` does not store.
    pub handover: Handover,
    /// Which clusters the run may reuse, if it tries to reproduce a failure. `None` for a test of a
    /// search.
    pub reuse: Option<Reuse>,
}

impl Request {
    /// The file that gets the exit code once the run is over.
    pub fn exit_code_file(&self) -> PathBuf {
        self.run.join("ended")
    }

    /// The file that the subprocess creates if `reuse` is set and the cluster outlives the run.
    pub fn cluster_kept_file(&self) -> PathBuf {
        self.run.join("kept")
    }
}
