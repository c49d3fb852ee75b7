//! [`Interleavings`]: the report of a search of episodes. Several checks read it.

use crate::report::{Report, RunPart};
use episodes::{FindingReport, Totals};
use serde::{Deserialize, Serialize};

/// What a search of episodes tested and found.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Interleavings {
    /// The work done; all zero if the run did not end.
    #[serde(flatten)]
    pub totals: Totals,
    /// The findings: those of unknown cause first, and then the worst first.
    pub findings: Vec<FindingReport>,
}

/// A search does not run in parts, so there is at most one report.
impl Report for Interleavings {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        self.clone_from(next);
    }
}
