//! Keeps what [`Retention`] allows of a run: its plan for the next nights, its files and their archive.

use super::retention::Retention;
use crate::{
    CampaignError, bug_report,
    ledger::{Record, RunOutcome},
    nightly::{
        records::{failing_plans::FailingPlans, folders, journal::NightJournal},
        settings::Keep,
    },
};
use findings::BugId;
use parking_lot::Mutex;
use run_directory::{RunDirectory, run_archive};
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

/// The files of a nightly run's runs.
#[derive(Debug)]
pub struct Evidence {
    pub night: PathBuf,
    failing: FailingPlans,
    /// True if files of valid runs stay.
    pub keep_all: bool,
    retention: Mutex<Retention>,
    /// For the identity of each bug, the detail of the best run that has its pages.
    shown: Mutex<BTreeMap<BugId, usize>>,
}

impl Evidence {
    pub fn of(night: &Path, journal: &NightJournal) -> Self {
        Self {
            night: night.to_owned(),
            failing: FailingPlans::of(night.parent().unwrap_or(night)),
            keep_all: journal.header.settings.keep == Keep::All,
            retention: Retention::after(&journal.rows).into(),
            shown: Mutex::default(),
        }
    }

    /// Keeps what a run has shown, and notes in its row where that is. `record` gets the row before
    /// the archive, which takes seconds, and again after it.
    pub fn keep(
        &self,
        run: &RunDirectory,
        row: &mut Record,
        record: impl Fn(&Record) -> Result<(), CampaignError>,
    ) -> Result<(), CampaignError> {
        let Ok(run) = std::fs::canonicalize(run.path()).map(RunDirectory::at) else {
            return record(row);
        };
        row.run = Some(self.below(run.path()).into());
        let mut retention = self.retention.lock();
        let kept = retention.add(row);
        // Under the lock, two jobs cannot keep plans that differ only in their seeds.
        row.saved = self.failing.of_run(row, &run.plan(), kept.is_repeated)?;
        drop(retention);
        record(row)?;
        if !kept.files {
            return Ok(());
        }
        if row.outcome == RunOutcome::Invalid {
            text::complain(bug_report::write(&run));
        }
        let archive = folders::archive(&self.night, &row.label)?;
        run_archive::write(&run, &row.command, &archive)?;
        // The page links to the most informative run of each bug.
        let mut shown = self.shown.lock();
        let mut is_best = false;
        for found in &row.findings {
            if shown.get(&found.identity).is_none_or(|best| found.detail() > *best) {
                shown.insert(found.identity.clone(), found.detail());
                is_best = true;
            }
        }
        if is_best {
            folders::copy_pages(run.path(), &archive);
        }
        drop(shown);
        row.archive = Some(self.below(&archive));
        record(row)
    }

    /// Removes all but plan and verdict of a run without an archive. It can be repeated from its
    /// plan, and the rest would fill the disk.
    pub(crate) fn prune(&self, run: &RunDirectory, row: &Record) {
        if self.keep_all || row.archive.is_some() || row.run.is_none() {
            return;
        }
        for entry in std::fs::read_dir(run.path()).into_iter().flatten().flatten() {
            let path = entry.path();
            if path == run.plan() || path == run.verdict() {
                continue;
            }
            let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
            // A file that cannot be removed is harmless.
            let _ =
                if is_folder { std::fs::remove_dir_all(path) } else { std::fs::remove_file(path) };
        }
    }

    /// Returns a path relative to the night's folder.
    fn below(&self, path: &Path) -> String {
        let night = std::fs::canonicalize(&self.night).unwrap_or_else(|_| self.night.clone());
        let below = path.strip_prefix(&night).or_else(|_| path.strip_prefix(&self.night));
        below.unwrap_or(path).display().to_string()
    }
}
