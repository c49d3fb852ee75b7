//! The kept files of a run in parts, for judging or showing it again.
//!
//! In: a run's directory. Out: its parts whose files are kept.
//! Valid parts were deleted when they were over, so only the verdict is left of them.

use run_directory::RunDirectory;
use std::path::{Path, PathBuf};

/// The run in parts that a path names.
pub fn open(path: &Path) -> Option<RunDirectory> {
    path.join("parts.jsonl")
        .symlink_metadata()
        .is_ok_and(|it| it.is_file())
        .then(|| RunDirectory::at(path.to_owned()))
}

/// The parts of a run that can be judged again, in order.
pub fn parts(run: &RunDirectory) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(run.path().join("parts")).into_iter().flatten().flatten();
    let mut parts: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
    parts.retain(|part| RunDirectory::open(part).is_some());
    parts.sort();
    parts
}
