//! [`Interleavings`]: the report of a search of episodes. Several checks read it.
//!
//! An *episode* is a short, generated test case that can be replayed on its own, such as one
//! interleaving of the steps of a few transactions. A *search* is a run that executes many of them.

use crate::report::{Report, RunPart};
use episodes::{FindingReport, Totals};
use serde::{Deserialize, Serialize};

/// What a search of episodes tested and found.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Interleavings {
    /// The counts of what the search tested. They are all zero if the run stopped before it
    /// recorded them.
    #[serde(flatten)]
    pub totals: Totals,
    /// The findings. After all checks have finished, `excuses::causes` sorts them: leaks last, then
    /// known bugs after the others, then the worst first. A check sees them before that sort.
    pub findings: Vec<FindingReport>,
}

/// A search is never split into parts as a long run is, so there is at most one report to merge.
impl Report for Interleavings {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        self.clone_from(next);
    }
}
