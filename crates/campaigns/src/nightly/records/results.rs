//! [`Results`]: what a nightly run has found so far, and what the earlier ones have left.

use super::{
    folders::name_of,
    journal::NightJournal,
    nights::{bug_store::BugStore, past::PastNight, stored::Stored},
};
use crate::{CampaignError, ExitCodes, ledger::Skipped, nightly::settings::matrix::Matrix};
use std::path::{Path, PathBuf};

/// All that a summary is made from.
#[derive(Debug)]
pub struct Results {
    pub folder: PathBuf,
    pub journal: NightJournal,
    pub matrix: Matrix,
    /// The steps that did not run, apart from the matrix's impossible ones.
    pub skipped: Vec<Skipped>,
    /// The earlier nightly runs, oldest first.
    pub past: Vec<PastNight>,
    /// The records, which have counted every step that has ended.
    pub store: BugStore,
    /// Sentences for the summary that no row has.
    pub notes: Vec<String>,
    /// The sentence about too many jobs for this machine, for a result that is unknown.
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

    /// Brings the records up to date with the journal. A merge has counted its shards instead.
    pub fn count_bugs(&mut self) -> Result<(), CampaignError> {
        if !self.journal.header.merged {
            self.store.count(self.journal.observations(&self.journal.rows, &name_of(&self.folder)));
        }
        self.store.save()
    }
}
