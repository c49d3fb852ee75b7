//! The plans of a bug that last from night to night: its reproducer, and the search for a smaller one.
//!
//! The reproducer is a part of the bug's record. A search has a folder in `failing-plans/triage/`, with
//! the failed `plan.json` and its `rounds/`, and the journal and results of `shrink`. Both may be
//! somebody else's, so they choose no program.

use crate::{CampaignError, attempts::Sought, earlier_rounds::EarlierRounds, ledger::actions_of, nightly::{migrate, records::{bugs::{Bugs, stem}, failing_plans::FailingPlans, folders}}, shrink::{JOURNAL, Wanted}};
use findings::Subject;
use judge::Verdict;
use plan::Plan;
use run_directory::{RunDirectory, file_name};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::{collections::{BTreeMap, BTreeSet}, fs, path::{Path, PathBuf}};

const SEARCHES: &str = "triage";
/// A plan with more faults has not been shrunk, so it does not tell which ones its bug needs.
const TRIGGER_FAULTS_MAX: usize = 3;

/// A reproducer, with all that is needed to run it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct StoredPlan {
    /// A hash that tells it from the bug's other plans.
    pub id: String,
    /// As in `plan.json`, and the earlier rounds by their numbers.
    pub plan: Value,
    pub rounds: BTreeMap<u16, Value>,
    pub sought: Sought,
    /// The actions of the faults that it needs.
    pub trigger: BTreeSet<String>,
    /// The folder of the search that found it.
    pub search: String,
}

/// The search for a bug's reproducer.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Search {
    pub folder: String,
    pub wanted: Wanted,
    /// True once there is no further step to try.
    pub is_over: bool,
}

impl StoredPlan {
    pub fn of(
        plan: &Plan,
        earlier: &EarlierRounds,
        search: &Search,
    ) -> Result<Self, CampaignError> {
        let mut rounds = BTreeMap::new();
        for round in earlier.before(plan)? {
            rounds.insert(round.number, serde_json::to_value(round.plan)?);
        }
        let is_small = plan.faults.len() <= TRIGGER_FAULTS_MAX;
        Ok(Self {
            id: plan::hash(&serde_json::to_vec(&(plan, &rounds))?),
            plan: serde_json::to_value(plan)?,
            rounds,
            sought: search.wanted.sought.clone(),
            trigger: if is_small { actions_of(plan) } else { BTreeSet::new() },
            search: search.folder.clone(),
        })
    }

    /// Returns its plan, and the rounds that run before that.
    pub(crate) fn parsed(&self) -> Result<(Plan, EarlierRounds), CampaignError> {
        let damaged = |why| CampaignError::Malformed(format!("its reproducer is damaged: {why}"));
        let parsed = |value: &Value| Plan::parse(value.to_string().as_bytes()).map_err(damaged);
        let plan = parsed(&self.plan)?;
        let rounds = self.rounds.iter().map(|(number, round)| Ok((*number, parsed(round)?)));
        let rounds = rounds.collect::<Result<_, CampaignError>>()?;
        let earlier = EarlierRounds::of(rounds, &plan).map_err(damaged)?;
        Ok((plan, earlier))
    }

    /// Returns true if a run with faults of these actions had all that it needs.
    pub(crate) fn fits(&self, actions: &BTreeSet<String>) -> bool {
        self.trigger.is_subset(actions)
    }
}

impl Search {
    /// Begins a search from a run that showed a failure with this identity.
    pub(crate) fn begin(
        identity: &str,
        run: &RunDirectory,
        night: &Path,
    ) -> Result<Self, CampaignError> {
        let lacks = || CampaignError::Unexpected("its run has no verdict with this failure".into());
        let judged = Verdict::read(run)?.ok_or_else(lacks)?;
        let sought = Sought::named(&judged, identity).ok_or_else(lacks)?;
        // A search has shrunk its episodes already.
        let episode = judged.findings.iter().find_map(|finding| match finding.subject {
            Some(Subject::Episode(number)) if sought.is(finding) => Some(run.episode(number)),
            _ => None,
        });
        let plan = Plan::read(&episode.filter(|it| it.is_file()).unwrap_or_else(|| run.plan()))?;
        // After an interruption, the same run leads to the same folder and its journal.
        let run_id = plan::hash(run.path().as_os_str().as_encoded_bytes());
        let folder = format!("{}.{run_id}", stem(identity));
        let search = Self { folder, wanted: Wanted::of(sought, &plan, &judged), is_over: false };
        let path = folders::subfolder(&searches(night)?, &search.folder)?;
        EarlierRounds::read(run.path(), &plan)?.write_run(&path, &plan)?;
        Ok(search)
    }

    /// Returns its folder beside a night, unless its plan is gone.
    pub fn path(&self, night: &Path) -> Option<PathBuf> {
        let failing = FailingPlans::of(night.parent()?);
        let path =
            folders::inside(failing.path(), format!("{SEARCHES}/{}", file_name::of(&self.folder)));
        path.filter(|path| path.join("plan.json").is_file())
    }

    /// Returns true if it has made a step.
    pub(super) fn has_begun(&self, night: &Path) -> bool {
        let journal = self.path(night).and_then(|folder| fs::read(folder.join(JOURNAL)).ok());
        journal.is_some_and(|bytes| bytes.trim_ascii_end().contains(&b'\n'))
    }

    /// Copies its folder among the files that a shard hands to the merge.
    pub(super) fn hand_over(&self, night: &Path) -> Result<(), CampaignError> {
        let Some(from) = self.path(night) else { return Ok(()) };
        folders::copy_tree(&from, &folders::failing(night)?.join(self.name_in_shard()))
    }

    fn name_in_shard(&self) -> String {
        format!("search.{}", file_name::of(&self.folder))
    }
}

/// Takes a search from a shard's night, if it has got further there.
pub fn adopt_search(search: &Search, shard: &Path, night: &Path) -> Result<(), CampaignError> {
    let from = folders::inside(shard, format!("failing/{}", search.name_in_shard()));
    let Some(from) = from.filter(|from| from.is_dir()) else { return Ok(()) };
    let to = searches(night)?.join(file_name::of(&search.folder));
    let progress = |folder: &Path| fs::metadata(folder.join(JOURNAL)).map_or(0, |file| file.len());
    if progress(&from) >= progress(&to) { folders::copy_tree(&from, &to) } else { Ok(()) }
}

/// Removes the folders of the searches that no record has, and of the bugs that were given up.
/// A case of an earlier release stays until a record has it, because it holds a reproducer.
pub fn remove_unused_searches(bugs: &Bugs, nights: &Path) {
    let folder = folders::inside(FailingPlans::of(nights).path(), SEARCHES);
    for entry in folder.into_iter().flat_map(fs::read_dir).flatten().flatten() {
        let is_its = |search: &Search| entry.file_name() == *search.folder;
        let owners = || bugs.0.values().filter(|bug| bug.search.as_ref().is_some_and(is_its));
        let is_used = owners().any(|bug| !bug.plans.is_empty());
        let awaits_record = owners().next().is_none() && entry.path().join(migrate::CASE).exists();
        if !is_used && !awaits_record && entry.path().join("plan.json").is_file() {
            let _ = fs::remove_dir_all(entry.path());
        }
    }
}

fn searches(night: &Path) -> Result<PathBuf, CampaignError> {
    folders::subfolder(FailingPlans::of(night.parent().unwrap_or(night)).path(), SEARCHES)
}
