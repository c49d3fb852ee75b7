//! [`Lookup`]: the places of a summary's entries, so that a view of thousands of bugs need not search
//! the lists for each of them.

use crate::{
    ledger::Record,
    nightly::records::bugs::{BugView, Triaged},
};
use std::collections::BTreeMap;

/// Indexes into the lists of one summary.
#[derive(Debug, Clone, Default)]
pub struct Lookup {
    rows: BTreeMap<String, usize>,
    open_bugs: BTreeMap<String, usize>,
    triage: BTreeMap<String, usize>,
}

impl Lookup {
    pub(super) fn of(rows: &[Record], bugs: &[BugView], triage: &[Triaged]) -> Self {
        let mut lookup = Self::default();
        for (place, row) in rows.iter().enumerate() {
            lookup.rows.entry(row.label.clone()).or_insert(place);
        }
        let bugs = bugs.iter().enumerate();
        for (place, bug) in bugs.filter(|(_, bug)| bug.is_open() && bug.state.has_shown()) {
            for label in &bug.last_labels {
                lookup.open_bugs.entry(label.clone()).or_insert(place);
            }
        }
        for (place, total) in triage.iter().enumerate() {
            lookup.triage.insert(total.key.clone(), place);
        }
        lookup
    }

    /// The first row with this label.
    pub(super) fn row(&self, label: &str) -> Option<usize> {
        self.rows.get(label).copied()
    }

    /// The first open bug that the run with this label has shown.
    pub(super) fn open_bug(&self, label: &str) -> Option<usize> {
        self.open_bugs.get(label).copied()
    }

    /// The last triage of the bug with this key.
    pub(super) fn triage(&self, key: &str) -> Option<usize> {
        self.triage.get(key).copied()
    }
}
