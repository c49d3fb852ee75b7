//! The ledger of a campaign: a [`Record`] for each run, and the [`Tally`] that follows from them.
//!
//! `fuzz`, `nightly`, `replay --times` and `simulate --runs` supply plans and a [`Policy`]. The
//! executor appends the records, and [`Tally::of`] turns them into bugs, objections and a
//! verdict. A record says by its [`Step`] what the run was for, and lists each [`Doubt`] that it left.
//! The summaries, the JUnit file and the files of shards only show or store these.

pub(crate) mod builds;
mod crash_title;
mod doubt;
mod effort;
mod found;
pub(crate) mod migrate;
mod objections;
mod outcome;
mod phases;
mod record;
mod self_tested;
mod step;
mod tally;
#[cfg(test)]
pub(crate) mod tests;
mod text;

pub use builds::{Build, Builds, Program};
pub use doubt::{Doubt, Skip, Skipped, Warning};
pub use effort::{Effort, Measurements};
pub use findings::Gap;
pub use found::Found;
pub use objections::Objection;
pub use outcome::{Policy, RunOutcome, Tolerated};
pub use phases::Phases;
pub use record::{Record, actions_of, request_name};
pub use self_tested::{SelfTestExtent, SelfTested};
pub use step::{Role, Step, StepReason};
pub use tally::{Bug, Scope, Tally};

use std::collections::BTreeSet;

/// The records of a campaign so far.
#[derive(Debug, Clone, Default)]
pub struct Ledger {
    records: Vec<Record>,
}

impl Ledger {
    /// Appends a record. Valid runs with the same label and doubts share one, so a long search stays small.
    pub fn append(&mut self, record: Record) {
        let is_plain = |it: &Record| it.outcome == RunOutcome::Valid && it.findings.is_empty();
        let is_alike = |it: &&mut Record| {
            is_plain(it)
                && it.label == record.label
                && it.doubts() == record.doubts()
                && it.builds == record.builds
        };
        match is_plain(&record).then(|| self.records.iter_mut().find(is_alike)).flatten() {
            Some(shared) => {
                shared.runs = shared.runs.saturating_add(record.runs);
                shared.tested.extend(record.tested);
                shared.effort.add(&record.effort);
            }
            None => self.records.push(record),
        }
    }

    pub fn records(&self) -> &[Record] {
        &self.records
    }

    pub fn first_failure(&self) -> Option<&Record> {
        self.records.iter().find(|it| it.outcome == RunOutcome::Invalid)
    }

    /// The names of the known bugs that have appeared.
    pub fn known_bugs(&self) -> BTreeSet<String> {
        let all = self.records.iter().flat_map(|it| &it.findings);
        all.filter(|it| it.known).map(|found| found.identity.to_string()).collect()
    }

    pub fn tally(&self, scope: &Scope) -> Tally {
        Tally::of(&self.records, scope)
    }
}

impl FromIterator<Record> for Ledger {
    fn from_iter<I: IntoIterator<Item = Record>>(records: I) -> Self {
        Self { records: records.into_iter().collect() }
    }
}
