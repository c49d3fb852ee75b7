//! [`ProbeCoverage`]: the probes that one build has had, over tonight and the recent nightly runs.
//!
//! A *probe* is a short test of one mechanism. A build *has had* one if a run of it came to a verdict.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use text::words::counted;

/// The names of the probes of one target's build.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ProbeCoverage {
    pub target: String,
    pub had: BTreeSet<String>,
    pub lacks: BTreeSet<String>,
    /// Those that the machine or the build rules out.
    pub impossible: BTreeSet<String>,
}

impl ProbeCoverage {
    /// Returns the counts in a sentence whose subject is the build, such as `has had 5 of 53 probes`.
    pub fn counts(&self) -> String {
        let possible = counted(self.had.len() + self.lacks.len(), "probe");
        let had =
            if self.lacks.is_empty() { "all".into() } else { format!("{} of", self.had.len()) };
        match self.impossible.len() {
            0 => format!("has had {had} {possible}"),
            more => format!("has had {had} {possible} that can run here; {more} more cannot"),
        }
    }

    /// Returns the lists that are not empty, each with its title.
    pub fn lists(&self) -> impl Iterator<Item = (&'static str, &BTreeSet<String>)> {
        let all =
            [("Lacks", &self.lacks), ("Has had", &self.had), ("Cannot run", &self.impossible)];
        all.into_iter().filter(|(_, names)| !names.is_empty())
    }
}

/// Returns the names, separated by commas.
pub fn joined(names: &BTreeSet<String>) -> String {
    Vec::from_iter(names.iter().map(String::as_str)).join(", ")
}
