//! The plans that failed in some night, which the next nights try first.
//!
//! A folder with a plan.json for each failure, named after the run and its seed. A plan stays until
//! its bug's reproducer replaces it, because one success says little about a bug that needs luck. A
//! plan that differs from a kept one only in its seed, and in what is drawn from that, is not kept.
//! Otherwise a failure of every night would fill the nights. Crashes have names of their own, so
//! that a crash of the tester, or a full disk, is no reason to leave out a broken promise.

use crate::{
    CampaignError,
    ledger::{Record, RunOutcome},
};
use parking_lot::Mutex;
use run_directory::{
    file_name,
    plain_file::{self, PLAN_BYTES_MAX},
};
use serde_json::Value;
use std::{
    collections::{BTreeMap, BTreeSet},
    hash::{DefaultHasher, Hash, Hasher},
    path::{Path, PathBuf},
};

/// The prefix of the labels of the steps that repeat saved plans.
const LABEL: &str = "again.";
/// The prefix of the plans' names whose run was a crash.
const CRASH: &str = "crash.";

/// A plan that failed once.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FailingPlan {
    /// The plan's name.
    pub name: String,
    /// The plan's file.
    pub path: PathBuf,
}

/// The folder of failing plans.
#[derive(Debug)]
pub struct FailingPlans {
    path: PathBuf,
    /// The names of the plans by their [`Likeness::digest`], the newest first. The folder is read only
    /// once for this, so it lacks what others have saved since, and may list what they have removed.
    by_hash: Mutex<Option<BTreeMap<u64, Vec<String>>>>,
}

/// What is equal in two plans of which one is enough.
#[derive(Debug, PartialEq, Eq, Hash)]
struct Likeness {
    is_of_error: bool,
    /// The plan without its seed, the values drawn from it, and the version that drew it.
    plan: Value,
}

impl FailingPlan {
    /// Returns the label of the step that repeats it.
    pub fn label(&self) -> String {
        label_of(&self.name)
    }

    /// Returns true for the label of a step that repeats a saved plan.
    pub fn is_label(label: &str) -> bool {
        label.starts_with(LABEL)
    }

    /// Returns the name under which the run that failed first would keep its plan.
    pub fn first_run(&self) -> &str {
        self.name.strip_prefix(CRASH).unwrap_or(&self.name)
    }
}

/// Returns the label of the step that repeats the saved plan of this name.
pub fn label_of(name: &str) -> String {
    format!("{LABEL}{name}")
}

/// Returns the name of the saved plan that the step with this label repeats.
pub fn name_in(label: &str) -> Option<&str> {
    label.strip_prefix(LABEL)
}

impl Likeness {
    fn of(file: &Path, is_of_error: bool) -> Option<Self> {
        let mut plan = serde_json::to_value(plan::Plan::read(file).ok()?).ok()?;
        plan["config"].as_object_mut()?.remove("seed")?;
        let fields = plan.as_object_mut()?;
        for drawn in ["faults", "tool-version"] {
            fields.remove(drawn);
        }
        Some(Self { is_of_error, plan })
    }

    fn digest(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        self.hash(&mut hasher);
        hasher.finish()
    }
}

impl FailingPlans {
    /// The folder of failing plans in the folder of all nights.
    pub fn of(nights: &Path) -> Self {
        Self { path: nights.join("failing-plans"), by_hash: Mutex::default() }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Lists all failing plans, the newest first.
    pub fn all(&self) -> Vec<FailingPlan> {
        let entries = std::fs::read_dir(&self.path).into_iter().flatten().flatten();
        let mut plans: Vec<(std::time::SystemTime, FailingPlan)> = entries
            .filter_map(|entry| {
                let path = entry.path();
                let name = path.file_name()?.to_str()?.strip_suffix(".plan.json")?.to_owned();
                Some((entry.metadata().ok()?.modified().ok()?, FailingPlan { name, path }))
            })
            .collect();
        plans.sort_by(|(one, a), (other, b)| other.cmp(one).then_with(|| a.name.cmp(&b.name)));
        plans.into_iter().map(|(_, plan)| plan).collect()
    }

    pub fn names(&self) -> BTreeSet<String> {
        self.all().into_iter().map(|plan| plan.name).collect()
    }

    /// Returns the name of the saved plan that repeats a failed run, and saves its plan if later
    /// nightly runs are to repeat it.
    pub fn of_run(
        &self,
        row: &Record,
        plan: &Path,
        is_repeated: bool,
    ) -> Result<Option<String>, CampaignError> {
        if row.outcome < RunOutcome::Invalid && !row.shows_declared_bug() {
            return Ok(None);
        }
        match name_in(&row.label).filter(|name| self.has(name)) {
            None if is_repeated && plan.is_file() => {
                self.keep(plan, &row.plan_name(), row.outcome).map(Some)
            }
            saved => Ok(saved.map(Into::into)),
        }
    }

    /// Keeps a plan under a name, and returns the name of the plan that stands for it. An existing
    /// plan stays unchanged, and stands for others like it.
    pub fn keep(
        &self,
        plan: &Path,
        name: &str,
        outcome: RunOutcome,
    ) -> Result<String, CampaignError> {
        let name = file_name::of(name);
        if self.has(&name) {
            return Ok(name);
        }
        let is_of_error = outcome == RunOutcome::Crash;
        let name = format!("{}{name}", if is_of_error { CRASH } else { "" });
        if let Some(own) = Likeness::of(plan, is_of_error) {
            let mut by_hash = self.by_hash.lock();
            let names = by_hash.get_or_insert_with(|| self.read_all()).entry(own.digest());
            let names = names.or_default();
            if let Some(kept) = names.iter().find(|kept| self.likeness(kept).as_ref() == Some(&own))
            {
                return Ok(kept.clone());
            }
            names.insert(0, name.clone());
        }
        let unreadable = |error| CampaignError::Unreadable(plan.into(), error);
        self.write(&name, &plain_file::read(plan, PLAN_BYTES_MAX).map_err(unreadable)?)?;
        Ok(name)
    }

    fn has(&self, name: &str) -> bool {
        !name.contains('/') && self.file(name).symlink_metadata().is_ok()
    }

    fn likeness(&self, name: &str) -> Option<Likeness> {
        Likeness::of(&self.file(name), name.starts_with(CRASH))
    }

    fn read_all(&self) -> BTreeMap<u64, Vec<String>> {
        let mut by_hash = BTreeMap::<_, Vec<_>>::new();
        for FailingPlan { name, .. } in self.all() {
            if let Some(likeness) = self.likeness(&name) {
                by_hash.entry(likeness.digest()).or_default().push(name);
            }
        }
        by_hash
    }

    /// Saves a plan in place of any with this name.
    pub fn write(&self, name: &str, plan: &[u8]) -> Result<(), CampaignError> {
        let file = self.file(name);
        let written =
            std::fs::create_dir_all(&self.path).and_then(|()| plain_file::write(&file, plan));
        written.map_err(|error| CampaignError::File("save a plan as", file, error))
    }

    /// A plan that cannot be removed only runs again.
    pub fn remove(&self, name: &str) {
        let _ = std::fs::remove_file(self.file(name));
    }

    pub fn file(&self, name: &str) -> PathBuf {
        self.path.join(format!("{}.plan.json", name.replace('/', "-")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failing_plan_is_kept_once() {
        let directory = tempfile::tempdir().expect("a directory");
        let plans = FailingPlans::of(directory.path());
        assert!(plans.all().is_empty());
        let plan = directory.path().join("plan.json");
        for contents in ["first", "second"] {
            std::fs::write(&plan, contents).expect("written");
            plans.keep(&plan, "register-7", RunOutcome::Invalid).expect("kept");
        }
        let all = plans.all();
        assert_eq!(all.len(), 1);
        assert_eq!(all[0].name, "register-7");
        assert_eq!(std::fs::read_to_string(&all[0].path).expect("there"), "first");
    }

    #[test]
    fn a_plan_is_kept_in_the_folder_whatever_its_name() {
        let directory = tempfile::tempdir().expect("a directory");
        let plans = FailingPlans::of(directory.path());
        let plan = directory.path().join("plan.json");
        std::fs::write(&plan, "a plan").expect("written");
        for name in ["../up", "known.tikv/tikv#20000-7", &"x".repeat(260)] {
            plans.keep(&plan, name, RunOutcome::Crash).expect("kept");
        }
        assert_eq!(plans.all().len(), 3);
    }

    #[test]
    fn one_that_differs_by_its_seed_only_is_not_kept_beside_it() {
        let directory = tempfile::tempdir().expect("a directory");
        let plans = FailingPlans::of(directory.path());
        let plan = directory.path().join("plan.json");
        let keep = |seed: u64, keys: u64, outcome| {
            let mut config = plan::config::Config { seed, ..Default::default() };
            config.workload.keys = keys;
            let text = plan::Plan::draw(config).and_then(|drawn| drawn.to_json()).expect("a plan");
            std::fs::write(&plan, text).expect("written");
            plans.keep(&plan, &format!("run-{seed}"), outcome).expect("kept");
            plans.all().len()
        };
        // A crash is kept, and does not stand for a broken promise.
        assert_eq!(keep(1, 10, RunOutcome::Crash), 1);
        assert_eq!(keep(2, 10, RunOutcome::Invalid), 2);
        assert_eq!((keep(3, 10, RunOutcome::Invalid), keep(3, 10, RunOutcome::Crash)), (2, 2));
        assert_eq!(keep(4, 20, RunOutcome::Invalid), 3, "another configuration is another failure");
        let mut first: Vec<String> =
            plans.all().iter().map(|it| it.first_run().to_owned()).collect();
        first.sort();
        assert_eq!(first, ["run-1", "run-2", "run-4"]);

        let next_night = FailingPlans::of(directory.path());
        assert_eq!(next_night.keep(&plan, "later", RunOutcome::Invalid).expect("kept"), "run-4");
        next_night.remove("run-4");
        assert_eq!(keep(5, 20, RunOutcome::Invalid), 3, "a removed plan stands for no other");
    }
}
