//! Keeps the folder of nights within the settings' `disk-limit`.
//!
//! Old nights lose the files of their runs and their archives, the oldest first. Only what a night's
//! journal names is touched. Its summaries stay, and so do the evidence of each bug that is not
//! fixed, excused or not, and the files that a user has added or edited.

use super::directories;
use crate::{
    attempts::held::trees::bytes,
    nightly::records::{
        bugs::Bugs,
        folders::{self, JOURNAL, REPLACED_JOURNAL, name_of},
        journal::NightJournal,
    },
};
use run_directory::{file_name, latest};
use std::{
    collections::BTreeSet,
    fs::{self, Metadata},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

/// Nobody edits these files of a run, or any log or archive. So they go even if a copy of the folder
/// has given them a new time.
const NEVER_EDITED: [&str; 2] = ["history.jsonl", "report.html"];

/// Removes files of all nights but `tonight`. Returns a sentence if that is not enough.
pub fn enforce(root: &Path, tonight: Option<&Path>, bugs: &Bugs, bytes_max: u64) -> Option<String> {
    let mut used = bytes(root);
    let kept = evidence(root, bugs);
    for night in directories(root)
        .collect::<Vec<_>>()
        .into_iter()
        .rev()
        .filter(|night| Some(&**night) != tonight)
    {
        if used <= bytes_max {
            return None;
        }
        used = used.saturating_sub(reduce(&night, &kept).unwrap_or_default());
    }
    let entries = fs::read_dir(root).into_iter().flatten().flatten().map(|entry| entry.path());
    let copies =
        entries.filter(|path| latest::is_copy(path) && path.is_dir() && !path.is_symlink());
    let copies: Vec<_> =
        copies.map(|copy| format!("; the copy {} is never reduced", name_of(&copy))).collect();
    (used > bytes_max).then(|| {
        format!(
            "the nights take {} MiB, which is over disk-limit: tonight's files, the summaries, the \
             evidence of unfixed bugs and your own files are left{}",
            used.div_ceil(1 << 20),
            copies.concat()
        )
    })
}

/// Removes the files of one night, and returns the bytes that this has freed.
fn reduce(night: &Path, kept: &BTreeSet<PathBuf>) -> Option<u64> {
    let before = bytes(&night.join("runs")) + bytes(&night.join("failing"));
    let file = [JOURNAL, REPLACED_JOURNAL]
        .map(|name| night.join(name))
        .into_iter()
        .find(|it| it.is_file())?;
    let journal = (before > 0).then(|| NightJournal::open_quietly(&file))??;
    let ended = &fs::metadata(file).ok()?;
    // A cluster's disks may still be mounted among the runs of a job that was killed.
    if targets::undo::heal::left_in(night).is_ok_and(|left| left.troubles().next().is_none()) {
        let triage = journal.triaged.iter().map(|result| &result.label);
        for label in journal.rows.iter().map(|row| &row.label).chain(triage) {
            let folder = folders::inside(night, format!("runs/{}", file_name::of(label)));
            folder.inspect(|folder| remove_unchanged(folder, ended));
        }
    }
    let reproducers =
        journal.triaged.iter().filter_map(|it| Some(&it.reproducer.as_ref()?.archive));
    let archives = journal.rows.iter().filter_map(|row| row.archive.as_ref()).chain(reproducers);
    let is_ours = |archive: &PathBuf| archive.parent() == Some(&night.join("failing"));
    for archive in archives.filter_map(|file| folders::inside(night, file)).filter(is_ours) {
        if !kept.contains(&archive) {
            let _ = fs::remove_file(archive.with_extension("html"));
            let _ = fs::remove_file(archive.with_extension("zip"));
            remove_unchanged(&archive.with_extension("md"), ended);
        }
    }
    Some(before.saturating_sub(bytes(&night.join("runs")) + bytes(&night.join("failing"))))
}

/// Removes a file, or those of a folder, unless they have changed since the night ended.
fn remove_unchanged(path: &Path, ended: &Metadata) {
    let Ok(metadata) = path.symlink_metadata() else { return };
    if metadata.is_dir() {
        for entry in fs::read_dir(path).into_iter().flatten().flatten() {
            remove_unchanged(&entry.path(), ended);
        }
        let _ = fs::remove_dir(path);
    } else if is_older(&metadata, ended)
        || path.extension().is_some_and(|extension| extension == "log")
        || NEVER_EDITED.iter().any(|name| path.ends_with(name))
    {
        let _ = fs::remove_file(path);
    }
}

/// Returns true if a file was neither edited after another, nor moved to its place later.
fn is_older(file: &Metadata, other: &Metadata) -> bool {
    let placed = |metadata: &Metadata| (metadata.ctime(), metadata.ctime_nsec());
    file.modified().ok() <= other.modified().ok() && placed(file) <= placed(other)
}

/// Returns the archives of each bug that is not fixed, with those of its duplicates.
fn evidence(root: &Path, bugs: &Bugs) -> BTreeSet<PathBuf> {
    let mut all = BTreeSet::new();
    for bug in bugs.0.values().filter(|bug| bug.fixed().is_none()) {
        let of_duplicates = bug.duplicates.values().flat_map(|merged| merged.archives.clone());
        for evidence in bug.archives().into_iter().chain(of_duplicates) {
            all.insert(root.join(evidence.night).join(evidence.archive));
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::records::bugs::tests::{Folder, failed};
    use std::{
        io::Write,
        time::{Duration, SystemTime},
    };

    #[test]
    fn the_oldest_files_go_first_and_an_open_bug_and_the_user_keep_theirs() {
        let mut folder = Folder::new();
        let runs =
            [vec![failed("open"), failed("again")], vec![failed("again")], vec![failed("again")]];
        let nights = runs.map(|rows| folder.night(rows).folder);
        let ours = ["runs/again/1/plan.json", "failing/open.zip", "failing/again.zip"];
        let theirs = ["runs/again/1/notes.md", "failing/again.md", "failing/again/plan.json"];
        for (night, file) in nights
            .iter()
            .flat_map(|night| [ours, theirs].concat().into_iter().map(move |file| (night, file)))
        {
            let path = night.join(file);
            fs::create_dir_all(path.parent().expect("a folder")).expect("made");
            fs::write(&path, rand::random::<[u8; 32]>().repeat(2_000)).expect("written");
            let later = SystemTime::UNIX_EPOCH + Duration::from_secs(1 << 32);
            let time = if ours.contains(&file) { SystemTime::UNIX_EPOCH } else { later };
            fs::File::open(path).and_then(|file| file.set_modified(time)).expect("dated");
        }
        for night in &nights {
            let mut journal = fs::OpenOptions::new().append(true).open(night.join(JOURNAL));
            journal.as_mut().expect("a journal").write_all(b" ").expect("the night ends");
        }
        let (root, bugs) = (folder.path(), folder.bugs());
        let left = |files: [&str; 3]| {
            nights.each_ref().map(|it| files.map(|file| u8::from(it.join(file).exists())))
        };
        let enforced = |bytes_max| enforce(root, Some(&nights[2]), &bugs, bytes_max);

        assert_eq!((enforced(u64::MAX), left(ours)), (None, [[1; 3]; 3]));
        assert_eq!((enforced(bytes(root) - 1), left(ours)), (None, [[0, 1, 0], [1; 3], [1; 3]]));
        assert!(enforced(1).is_some());
        assert_eq!((left(ours), left(theirs)), ([[0, 1, 0], [0, 1, 0], [1; 3]], [[1; 3]; 3]));
    }
}
