//! Keeps the folder of nights within the settings' `disk-limit`.
//!
//! Old nights lose their runs and archives, the oldest first. Their journals and summaries stay,
//! because the lives of the bugs are made from them, and so does the evidence of each open bug.

use super::{bugs::Life, folders, nights::all_in};
use crate::attempts::held::trees::bytes;
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

/// Removes files of the nights before `tonight`. Returns a sentence if that is not enough.
pub fn enforce(tonight: &Path, bugs: &[Life], bytes_max: u64) -> Option<String> {
    let root = tonight.parent()?;
    let mut used = bytes(root);
    let kept = evidence(root, bugs);
    for night in all_in(root).into_iter().filter(|it| it.file_name() < tonight.file_name()) {
        if used <= bytes_max {
            break;
        }
        let before = bytes(&night);
        // A cluster's disks may still be mounted among the runs of a job that was killed.
        let is_healed =
            targets::undo::heal::left_in(&night).is_ok_and(|it| it.troubles().next().is_none());
        if let Some(runs) = folders::inside(&night, "runs").filter(|_| is_healed) {
            let _ = fs::remove_dir_all(runs);
        }
        let failing = folders::inside(&night, "failing").and_then(|it| fs::read_dir(it).ok());
        for entry in failing.into_iter().flatten().flatten() {
            let path = entry.path();
            if !kept.contains(&path.with_extension("")) {
                // `replay` and `check` unpack an archive next to itself.
                let _ = fs::remove_file(&path).or_else(|_| fs::remove_dir_all(&path));
            }
        }
        used = used.saturating_sub(before.saturating_sub(bytes(&night)));
    }
    (used > bytes_max).then(|| {
        format!(
            "the nights take {} MiB, which is over disk-limit: only tonight's files, the summaries and the evidence of open bugs are left",
            used.div_ceil(1 << 20)
        )
    })
}

/// Returns the files of the open bugs, without their extensions.
fn evidence(root: &Path, bugs: &[Life]) -> BTreeSet<PathBuf> {
    let mut all = BTreeSet::new();
    for life in bugs.iter().filter(|it| it.is_open()) {
        let mut keep =
            |night: &str, file: &str| all.insert(root.join(night).join(file).with_extension(""));
        life.evidence.iter().for_each(|it| _ = keep(&it.night, &it.archive));
        if let Some(it) = &life.triage {
            let archive = it.result.reproducer.iter().map(|it| &it.archive);
            archive.chain(&it.result.episode).for_each(|file| _ = keep(&it.night, file));
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::bugs::{self, State, tests::night};

    #[test]
    fn the_oldest_files_go_first_and_an_open_bug_keeps_its_own() {
        let root = tempfile::tempdir().expect("a directory");
        let nights =
            [night(1, &["open", "fixed"], vec![]), night(2, &[], vec![]), night(3, &[], vec![])];
        let files = ["journal.jsonl", "runs/a/history", "failing/open.zip", "failing/fixed.zip"];
        let path = |night: usize, file: &str| root.path().join(&nights[night].name).join(file);
        for (night, file) in (0..3).flat_map(|night| files.map(|it| (night, it))) {
            fs::create_dir_all(path(night, file).parent().expect("a folder")).expect("made");
            fs::write(path(night, file), rand::random::<[u8; 32]>().repeat(2_000))
                .expect("written");
        }
        let mut bugs = bugs::of(&nights);
        bugs.iter_mut()
            .filter(|it| it.found.identity == "fixed")
            .for_each(|it| it.state = State::Fixed);
        let left = || [0, 1, 2].map(|night| files.map(|it| u8::from(path(night, it).exists())));
        let enforced = |bytes_max| enforce(&root.path().join(&nights[2].name), &bugs, bytes_max);

        assert_eq!((enforced(u64::MAX), left()), (None, [[1; 4]; 3]));
        assert_eq!(
            (enforced(bytes(root.path()) - 1), left()),
            (None, [[1, 0, 1, 0], [1; 4], [1; 4]])
        );
        assert!(enforced(1).is_some());
        assert_eq!(left(), [[1, 0, 1, 0], [1, 0, 0, 0], [1; 4]]);
    }
}
