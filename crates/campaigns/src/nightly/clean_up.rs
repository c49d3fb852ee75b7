//! Frees disk space in the folder that has a directory for each nightly run (a *night*).
//!
//! It removes unused searches for reproducers, and the files of old nights while the folder exceeds
//! the user's disk limit, `bytes_max`.

use super::{
    records::{bugs::Bugs, nights::disk_limit, results::Results},
    triage::searches,
};
use std::path::Path;

/// Enforces the limit before a nightly run. Its notes are dropped, because `after` reports whatever
/// is still over the limit.
pub fn before(nights: &Path, bugs: &Bugs, bytes_max: Option<u64>) {
    if let Some(bytes_max) = bytes_max {
        disk_limit::enforce(nights, None, bugs, bytes_max);
    }
}

/// Cleans up after a nightly run, without removing that run's own files.
pub fn after(results: &mut Results, bytes_max: Option<u64>) {
    let Some(nights) = results.folder.parent() else { return };
    let bugs = &results.store.bugs;
    searches::remove_unused(bugs, nights);
    if let Some(bytes_max) = bytes_max {
        results.notes.extend(disk_limit::enforce(nights, Some(&results.folder), bugs, bytes_max));
    }
}
