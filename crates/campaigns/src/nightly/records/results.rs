//! [`Results`]: what a nightly run has found so far, and what the earlier ones have left.

use super::{
    bugs::Moment,
    folders::name_of,
    journal::NightJournal,
    nights::{bug_store::BugStore, past::PastNight, stored::Stored},
};
use crate::{
    CampaignError, ExitCodes,
    ledger::{Record, RunOutcome, Skipped},
    nightly::settings::matrix::Matrix,
};
use std::path::{Path, PathBuf};

/// All that a summary is made from.
#[derive(Debug)]
pub struct Results {
    /// This nightly run's own directory.
    pub folder: PathBuf,
    /// The append-only log, with the result (a *row*) of each step.
    pub journal: NightJournal,
    /// The planned tests.
    pub matrix: Matrix,
    /// The steps that did not run. Tests that can never run are listed in `matrix` instead.
    pub skipped: Vec<Skipped>,
    /// The earlier nightly runs, oldest first.
    pub past: Vec<PastNight>,
    /// The record of each bug, updated with every step that has ended.
    pub store: BugStore,
    /// Remarks for the summary that belong to no single step.
    pub notes: Vec<String>,
    /// A warning that this machine is too small for the number of parallel jobs. The summary
    /// includes it only if the outcome is unknown.
    pub crowding: Option<String>,
    pub codes: ExitCodes,
}

impl Results {
    pub fn new(folder: PathBuf, journal: NightJournal, stored: Stored, codes: ExitCodes) -> Self {
        let Stored { mut past, store, notes } = stored;
        past.retain(|night| night.name < name_of(&folder));
        let matrix = Matrix::default();
        Self {
            folder,
            journal,
            matrix,
            skipped: Vec::new(),
            past,
            store,
            notes,
            crowding: None,
            codes,
        }
    }

    /// Returns the folder of all nights.
    pub fn nights(&self) -> &Path {
        self.folder.parent().unwrap_or(&self.folder)
    }

    /// Counts a nightly run that has come to its end for the bugs that it has not shown, and closes
    /// those that have long been quiet. One in which no run had a verdict does not count.
    pub fn close_quiet_bugs(&mut self) -> Result<(), CampaignError> {
        let has_verdict = |row: &Record| {
            matches!(row.outcome, RunOutcome::Valid | RunOutcome::Known | RunOutcome::Invalid)
        };
        if self.journal.rows.iter().any(|row| row.kind.is_run() && has_verdict(row)) {
            let night = name_of(&self.folder);
            let began = self.journal.header.began.clone();
            self.store.bugs.end_night(&Moment { night, began, build: String::new() });
        }
        self.store.save()
    }

    /// Updates the bugs' records from the journal, and saves them. A merge only saves them, because
    /// it has already applied the journals of its shards.
    pub fn count_bugs(&mut self) -> Result<(), CampaignError> {
        if !self.journal.header.merged {
            self.store.count(self.journal.observations(&self.journal.rows, &name_of(&self.folder)));
        }
        self.store.save()
    }
}
