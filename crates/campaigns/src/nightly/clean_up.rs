//! Removes what a folder of nights no longer needs, and the files of old nights that exceed its limit.

use super::{
    records::{bugs::Bugs, nights::disk_limit, results::Results},
    triage::searches,
};
use std::path::Path;

/// Makes room for a nightly run. Only its end reports what is still over the limit.
pub fn before(nights: &Path, bugs: &Bugs, bytes_max: Option<u64>) {
    if let Some(bytes_max) = bytes_max {
        disk_limit::enforce(nights, None, bugs, bytes_max);
    }
}

/// Cleans up after a nightly run, and keeps its own files.
pub fn after(results: &mut Results, bytes_max: Option<u64>) {
    let Some(nights) = results.folder.parent() else { return };
    let bugs = &results.store.bugs;
    searches::remove_unused(bugs, nights);
    if let Some(bytes_max) = bytes_max {
        results.notes.extend(disk_limit::enforce(nights, Some(&results.folder), bugs, bytes_max));
    }
}
