//! The folders of the searches for reproducers, in `failing-plans/triage/`.
//!
//! Each has the failed `plan.json` and its `rounds/`, and the journal and results of `shrink`. So a
//! search continues in a later nightly run, or on another machine.
//!
//! In this file, `night` is the directory of one nightly run, and `nights` is its parent. A *shard*
//! is one machine's share of a nightly run, which `nightly merge` combines with the others.

use crate::{
    CampaignError,
    attempts::Sought,
    earlier_rounds::EarlierRounds,
    nightly::{
        migrate,
        records::{
            bugs::{Bugs, Search, stem},
            failing_plans::FailingPlans,
            folders,
        },
    },
    shrink::{JOURNAL, SoughtWithClue},
};
use findings::{BugId, Subject};
use judge::Verdict;
use plan::Plan;
use run_directory::{RunDirectory, file_name};
use std::{
    collections::BTreeMap,
    ffi::OsStr,
    fs,
    path::{Path, PathBuf},
};

const SEARCHES: &str = "triage";

/// Begins a search from a run that showed a failure with this identity.
pub fn begin(identity: &BugId, run: &RunDirectory, night: &Path) -> Result<Search, CampaignError> {
    let missing = || CampaignError::Unexpected("its run has no verdict with this failure".into());
    let verdict = Verdict::read(run)?.ok_or_else(missing)?;
    let sought = Sought::named(&verdict, identity).ok_or_else(missing)?;
    // If an episode (a short test case within the run) failed, start from its plan, which the run
    // has already shrunk.
    let episode = verdict.findings.iter().find_map(|finding| match finding.subject {
        Some(Subject::Episode(number)) if sought.is(finding) => Some(run.episode(number)),
        _ => None,
    });
    let plan = Plan::read(&episode.filter(|file| file.is_file()).unwrap_or_else(|| run.plan()))?;
    // After an interruption, the same run leads to the same folder and its journal.
    let run_id = plan::hash(run.path().as_os_str().as_encoded_bytes());
    let folder = format!("{}.{run_id}", stem(identity));
    let path = folders::subfolder(&parent_folder(night)?, &folder)?;
    EarlierRounds::read(run.path(), &plan)?.write_run(&path, &plan)?;
    Ok(Search { folder, wanted: SoughtWithClue::of(sought, &plan, &verdict), is_over: false })
}

/// Returns the folder of a search, unless its plan is gone.
pub fn folder(search: &Search, night: &Path) -> Option<PathBuf> {
    let failing = FailingPlans::of(night.parent()?);
    let relative = format!("{SEARCHES}/{}", file_name::of(&search.folder));
    folders::inside(failing.path(), relative).filter(|path| path.join("plan.json").is_file())
}

/// Copies the folder of a search among the files that a shard hands to the merge.
pub fn hand_over(search: &Search, night: &Path) -> Result<(), CampaignError> {
    let Some(from) = folder(search, night) else { return Ok(()) };
    folders::copy_tree(&from, &folders::failing(night)?.join(name_in_shard(search)))
}

/// Copies a search from a shard's directory, unless the local copy has a longer journal.
pub fn adopt(search: &Search, shard: &Path, night: &Path) -> Result<(), CampaignError> {
    let from = folders::inside(shard, format!("failing/{}", name_in_shard(search)));
    let Some(from) = from.filter(|from| from.is_dir()) else { return Ok(()) };
    let to = parent_folder(night)?.join(file_name::of(&search.folder));
    let journal_bytes =
        |folder: &Path| fs::metadata(folder.join(JOURNAL)).map_or(0, |file| file.len());
    if journal_bytes(&from) >= journal_bytes(&to) { folders::copy_tree(&from, &to) } else { Ok(()) }
}

/// Removes the folders of the searches that no record has, and of the bugs without saved plans.
pub fn remove_unused(bugs: &Bugs, nights: &Path) {
    let parent = folders::inside(FailingPlans::of(nights).path(), SEARCHES);
    // For each folder that a record names, true if any such bug is still looked for.
    let mut recorded = BTreeMap::<&OsStr, bool>::new();
    for bug in bugs.0.values() {
        if let Some(search) = &bug.search {
            *recorded.entry(search.folder.as_ref()).or_default() |= !bug.plans.is_empty();
        }
    }
    for entry in parent.into_iter().flat_map(fs::read_dir).flatten().flatten() {
        // A folder of an earlier release may hold the only copy of a reproducer, so it stays until
        // a bug's record refers to it.
        let is_used = recorded.get(&*entry.file_name()).copied();
        if is_used.unwrap_or_else(|| migrate::has_case(&entry.path())) {
            continue;
        }
        if entry.path().join("plan.json").is_file() {
            let _ = fs::remove_dir_all(entry.path());
        }
    }
}

fn name_in_shard(search: &Search) -> String {
    format!("search.{}", file_name::of(&search.folder))
}

fn parent_folder(night: &Path) -> Result<PathBuf, CampaignError> {
    folders::subfolder(FailingPlans::of(night.parent().unwrap_or(night)).path(), SEARCHES)
}
