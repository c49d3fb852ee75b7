//! Loads what earlier nightly runs stored in their folder (`nights/`), and changes no file.
//!
//! The folder has a directory for each nightly run (a *night*), and a record of each bug. A record
//! may be in an earlier format, missing, or stale because CI restored an older cache. Such records
//! are rebuilt in memory from the recent nights, so that other code sees only current ones.

use super::{
    migrate,
    records::{
        folders,
        nights::{
            bug_store::BugStore,
            directories,
            past::{PastNight, RECENT_NIGHTS},
            stored::Stored,
        },
        summary::{self, Summary},
    },
};
use crate::{CampaignError, known::KnownIssue};
use std::path::{Path, PathBuf};

/// Returns the recent nightly runs, the records of bugs, and notes on what could not be read.
pub fn stored(folder: &Path) -> Result<Stored, CampaignError> {
    let (past, damaged) = PastNight::recent(folder, None);
    let store = bug_store(folder, &past)?;
    let notes = [damaged, foreign_directories(folder), store.notes.clone()].concat();
    Ok(Stored { past, store, notes })
}

/// Like [`stored`], but a bug is no longer excused by a known issue that is missing from `issues`.
pub fn with_issues(folder: &Path, issues: &[KnownIssue]) -> Result<Stored, CampaignError> {
    let mut stored = stored(folder)?;
    stored.store.bugs.keep_declared(issues);
    Ok(stored)
}

/// Reads the records of bugs, and rebuilds the stale and missing ones from the nightly runs in `past`.
pub fn bug_store(folder: &Path, past: &[PastNight]) -> Result<BugStore, CampaignError> {
    let mut store = BugStore::read(folder, past)?;
    migrate::add_earlier_builds(&mut store.bugs, past);
    store.catch_up(folder, past);
    migrate::restore_bugs(&mut store.bugs, folder, past);
    store.adopt_restored();
    Ok(store)
}

/// Returns a note on each directory that is not a nightly run: it has no journal, and its summary
/// file cannot be read.
fn foreign_directories(folder: &Path) -> Vec<String> {
    let is_foreign = |path: &PathBuf| {
        !path.join(folders::JOURNAL).exists()
            && path.join(summary::FILE).exists()
            && Summary::read(path).is_none()
    };
    let sentence =
        |path: PathBuf| format!("skipped {}, which is no nightly run", folders::name_of(&path));
    let recent = directories(folder).take(RECENT_NIGHTS);
    let mut all: Vec<_> = recent.filter(is_foreign).map(sentence).collect();
    all.sort();
    all
}
