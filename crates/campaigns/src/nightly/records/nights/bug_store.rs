//! Keeps the records of bugs in `failing-plans/bugs/KEY.json`, where a CI cache of the saved plans
//! has them.
//!
//! Format version 1: an object with `format` ("jepsen-tikv bug"), `version` and `bug` ([`Bug`]).
//! The files may be somebody else's, so they choose no program and no path.

use super::{catch_up, earlier::Earlier, past::PastNight};
use crate::{
    CampaignError,
    journal::Kind,
    nightly::records::{
        bugs::{Bug, Bugs, KnownBuilds, Observation},
        failing_plans::FailingPlans,
        folders, migrate,
    },
};
use run_directory::{
    file_name,
    plain_file::{self, VERDICT_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

const FORMAT: &str = "jepsen-tikv bug";
const VERSION: u32 = 1;
const FOLDER: &str = "bugs";

/// The records of a folder of nights.
#[derive(Debug, Default)]
pub struct BugStore {
    /// `None` for records that are never saved.
    nights: Option<PathBuf>,
    pub bugs: Bugs,
    /// The records as their files have them.
    stored: Bugs,
    /// The builds of the nights so far.
    known: Arc<KnownBuilds>,
    /// A sentence about each file that could not be read, or was out of date.
    pub notes: Vec<String>,
}

#[derive(Serialize, Deserialize)]
struct File {
    #[serde(flatten)]
    kind: Kind,
    bug: Bug,
}

impl BugStore {
    /// Reads the records as their files have them. It writes nothing.
    pub fn read(nights: &Path, past: &[PastNight]) -> Result<Self, CampaignError> {
        let failing = FailingPlans::of(nights);
        let known = Arc::new(Earlier::of(past).history.builds);
        let mut store = Self { nights: Some(nights.to_owned()), known, ..Self::default() };
        let folder = folders::inside(failing.path(), FOLDER);
        for entry in folder.into_iter().flat_map(fs::read_dir).flatten().flatten() {
            let path = entry.path();
            if let Some(mut bug) = read_record(&path)? {
                migrate::complete_bug(&mut bug);
                store.stored.0.insert(bug.key.clone(), bug);
            } else if path.extension().is_some_and(|extension| extension == "json") {
                let name = entry.file_name();
                store.notes.push(format!("the record {} is damaged or foreign", name.display()));
            }
        }
        store.notes.sort();
        store.stored.drop_duplicates();
        // A user may have deleted a saved plan, so that it no longer runs.
        let saved = failing.names();
        for bug in store.stored.0.values_mut() {
            bug.plans.retain(|name| saved.contains(name));
        }
        store.bugs = store.stored.clone();
        Ok(store)
    }

    /// Prepares the records that have no file for [`Self::save`], which then replaces their saved
    /// plans by their reproducers.
    pub fn adopt_restored(&mut self) {
        for (key, bug) in &mut self.bugs.0 {
            if bug.plan().is_some() && !bug.plans.is_empty() && !self.stored.0.contains_key(key) {
                let plans = std::mem::replace(&mut bug.plans, BTreeSet::from([key.clone()]));
                self.stored.0.insert(key.clone(), Bug { plans, ..Bug::default() });
            }
        }
    }

    /// Lets the records that an older cache has overwritten count the nights that they lack.
    pub fn catch_up(&mut self, nights: &Path, past: &[PastNight]) {
        let saved = FailingPlans::of(nights).names();
        let behind = catch_up::all(&mut self.bugs, nights, past);
        for (key, bug) in self.bugs.0.iter_mut().filter(|(key, _)| behind.contains(*key)) {
            // Only a new reproducer can be saved again from a journal.
            let is_new = self.stored.0.get(key).is_none_or(|old| old.plan() != bug.plan());
            bug.plans.retain(|name| saved.contains(name) || is_new && name == key);
        }
        if !behind.is_empty() {
            self.notes.push(format!(
                "{} in failing-plans/bugs lacked some of this folder's nightly runs, as after \
                 restoring an older cache; these have now been counted",
                text::words::counted(behind.len(), "record")
            ));
        }
    }

    /// Counts those observations of a night after the stored ones that no record has counted yet.
    pub fn count(&mut self, observations: Vec<Observation>) {
        self.bugs.count(observations.into_iter().map(|own| own.after(&self.known)));
    }

    /// Writes the records that have changed. A reproducer replaces its bug's other saved plans.
    pub fn save(&mut self) -> Result<(), CampaignError> {
        let Some(failing) = self.nights.as_deref().map(FailingPlans::of) else { return Ok(()) };
        let needed = self.bugs.by_plan();
        let remove_unless_needed = |name: String| {
            if !needed.contains_key(&*name) {
                failing.remove(&name);
            }
        };
        for (key, bug) in &self.bugs.0 {
            let old = self.stored.0.get(key);
            if old == Some(bug) {
                continue;
            }
            let is_saved =
                old.is_some_and(|old| old.plans.contains(key) && old.plan() == bug.plan());
            if let Some(plan) = bug.plan()
                && bug.plans.contains(key)
                && !is_saved
            {
                failing.write(key, &serde_json::to_vec_pretty(&plan.plan)?)?;
            }
            let kind = Kind { format: FORMAT.into(), version: VERSION };
            let contents = serde_json::to_vec_pretty(&File { kind, bug: bug.clone() })?;
            let folder = folders::subfolder(failing.path(), FOLDER)?;
            let file = folder.join(format!("{key}.json"));
            if old.is_none_or(|old| old.targets.is_empty()) {
                // A file of this name could not be read.
                let _ = fs::rename(&file, file.with_extension("damaged"));
            }
            write_whole(&file, &contents)?;
            let replaced = self.stored.0.insert(key.clone(), bug.clone()).map(|old| old.plans);
            replaced.into_iter().flatten().for_each(remove_unless_needed);
        }
        // A record that was merged into another leaves its file, which is no longer read.
        let merged = self.stored.0.extract_if(.., |key, _| !self.bugs.0.contains_key(key));
        merged.flat_map(|(_, old)| old.plans).for_each(remove_unless_needed);
        Ok(())
    }
}

/// Returns `None` for a file that is no record. That of a later release must not be overwritten.
fn read_record(path: &Path) -> Result<Option<Bug>, CampaignError> {
    let Ok(text) = plain_file::read(path, VERDICT_BYTES_MAX) else { return Ok(None) };
    match serde_json::from_slice::<Kind>(&text) {
        Ok(kind) if kind.format == FORMAT && kind.version > VERSION => {
            Err(CampaignError::Malformed(format!(
                "a later release of jepsen-tikv wrote {}: upgrade it, or choose another --out",
                path.display()
            )))
        }
        Ok(kind) if kind.format == FORMAT => {
            let bug = serde_json::from_slice::<File>(&text).ok().map(|file| file.bug);
            Ok(bug.filter(|bug| {
                file_name::of(&bug.key) == bug.key
                    && !bug.targets.is_empty()
                    && path.ends_with(format!("{}.json", bug.key))
            }))
        }
        _ => Ok(None),
    }
}
