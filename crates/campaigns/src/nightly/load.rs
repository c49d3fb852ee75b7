//! Loads a folder of nights, and changes no file.
//!
//! Records may be old, behind their nights or lost. What is returned is current, so that no other
//! code has to know.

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

/// Returns the recent nights and the records of bugs.
pub fn stored(folder: &Path) -> Result<Stored, CampaignError> {
    let (past, damaged) = PastNight::recent(folder, None);
    let store = bug_store(folder, &past)?;
    let notes = [damaged, foreign_directories(folder), store.notes.clone()].concat();
    Ok(Stored { past, store, notes })
}

/// Returns the same for a nightly run in which only these issues excuse bugs.
pub fn with_issues(folder: &Path, issues: &[KnownIssue]) -> Result<Stored, CampaignError> {
    let mut stored = stored(folder)?;
    stored.store.bugs.keep_declared(issues);
    Ok(stored)
}

/// Reads the records, and restores from the last nights those that are behind or missing.
pub fn bug_store(folder: &Path, past: &[PastNight]) -> Result<BugStore, CampaignError> {
    let mut store = BugStore::read(folder, past)?;
    migrate::add_earlier_builds(&mut store.bugs, past);
    store.catch_up(folder, past);
    migrate::restore_bugs(&mut store.bugs, folder, past);
    store.adopt_restored();
    Ok(store)
}

/// Returns a sentence about each directory that has no journal, and a summary that cannot be read.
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
