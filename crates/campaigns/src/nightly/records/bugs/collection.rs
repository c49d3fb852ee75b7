//! [`Bugs`]: all records of a folder, and the record that each observation changes. Pure.

use super::{
    Bug, Moment, Observation, OnTarget, Triaged,
    key::{hash_in, stem_of},
    observation::Event,
    owner,
};
use crate::{
    known::KnownIssue,
    ledger::Found,
    nightly::{records::failing_plans::label_of, settings::Origin},
};
use findings::BugId;
use std::collections::BTreeMap;

/// All records, by key.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Bugs(pub BTreeMap<String, Bug>);

impl Bugs {
    /// Counts those observations that no record has counted yet.
    pub fn count(&mut self, observations: impl IntoIterator<Item = Observation>) {
        let mut last_counted = BTreeMap::new();
        for observation in observations {
            let last = last_counted.entry(observation.source.clone()).or_insert_with(|| {
                let all = self.0.values().flat_map(|bug| &bug.counted);
                all.filter_map(|(_, sources)| sources.get(&observation.source)).copied().max()
            });
            if Some(observation.number) > *last {
                self.observe(&observation);
            }
        }
    }

    /// Returns the bugs that a saved plan has shown.
    pub fn of_plan<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Bug> {
        self.0.values().filter(move |bug| bug.plans.contains(name))
    }

    /// Returns true if a saved plan has shown bugs, and all of them are fixed or closed.
    pub fn are_resolved(&self, name: &str) -> bool {
        self.of_plan(name).map(Bug::is_resolved).min().unwrap_or(false)
    }

    /// Counts a nightly run that has tested something, and closes the bugs that have long been quiet.
    pub fn end_night(&mut self, night: &Moment) {
        for bug in self.0.values_mut() {
            bug.end_night(night);
        }
    }

    /// Returns true if a saved plan repeats the bug of a declared failure.
    pub fn have_plan_for(&self, found: &Found) -> bool {
        let names = [&found.identity, found.undeclared_identity()];
        self.0
            .values()
            .any(|bug| !bug.plans.is_empty() && names.contains(&&bug.shown.found.identity))
    }

    /// Lets the bugs count again that a user had declared as known issues, and no longer does.
    pub fn keep_declared(&mut self, issues: &[KnownIssue]) {
        for bug in self.0.values_mut() {
            let reproduced = bug.reproducer.as_mut().map(|own| &mut own.shown.found);
            for found in reproduced.into_iter().chain([&mut bug.shown.found]) {
                if issues.iter().all(|issue| issue.name != found.identity.as_str())
                    && let Some(identity) = found.covers.take()
                {
                    found.identity = identity;
                    found.known = false;
                }
            }
        }
    }

    /// Lets the facts of one night count for another, which has replaced it.
    pub fn rename_night(&mut self, old: &str, new: &str) {
        for bug in self.0.values_mut() {
            if bug.counted.iter().any(|(night, _)| night == old) {
                bug.sources_of(new);
            }
            let mut names = vec![&mut bug.first.night, &mut bug.shown.last.night];
            names.extend(&mut bug.returned);
            names.extend(bug.follow_up.closed.as_mut().map(|closed| &mut closed.night));
            names.extend(bug.shown.evidence.as_mut().map(|evidence| &mut evidence.night));
            let triage = bug.reproducer.as_mut().and_then(|reproducer| reproducer.triage.as_mut());
            names.extend(triage.map(|triage| &mut triage.night));
            let proofs = bug.targets.iter_mut().filter_map(|target| target.fixed.as_mut());
            names.extend(proofs.map(|proof| &mut proof.on.night));
            for name in names.into_iter().filter(|name| *name == old) {
                new.clone_into(name);
            }
        }
    }

    fn observe(&mut self, observation: &Observation) {
        let origin = &observation.origin;
        let key = match &observation.event {
            Event::Shown(sighting) => {
                let owner = owner::among(self.on_kind(origin), sighting, observation);
                Some(owner.map_or_else(|| self.new_key(&sighting.found), |bug| bug.key.clone()))
            }
            Event::RegisteredPlanPassed { identity } => self.key_of(identity, origin),
            Event::SavedPlanPassed { label } => return self.observe_pass(label, observation),
            // A shard has given its own keys to the bugs that were new.
            Event::Triaged(result) => {
                let goes_by = |bug: &&Bug| bug.symptoms.contains_key(&result.identity);
                let has_key =
                    |bug: &&Bug| bug.key == result.key || bug.duplicates.contains_key(&result.key);
                let has_hash =
                    |bug: &&Bug| bug.cause.is_some() && hash_in(&bug.key) == hash_in(&result.key);
                let own = self.on_kind(origin).find(has_key);
                let own = own.or_else(|| self.on_kind(origin).find(has_hash));
                let own = own.map(|bug| bug.key.clone());
                own.or_else(|| self.key_of(&result.identity, origin))
                    .or_else(|| self.on_kind(origin).find(goes_by).map(|bug| bug.key.clone()))
            }
        };
        let Some(key) = key else { return };
        let bug = self.0.remove(&key).unwrap_or_else(|| Bug { key: key.clone(), ..Bug::default() });
        self.0.insert(key.clone(), bug.next(observation));
        let mut triage = None;
        if let Event::Triaged(result) = &observation.event {
            self.learn_from_triage(&key, result, observation);
            triage = Some(&**result);
        }
        self.merge_duplicates(key, triage, origin);
    }

    /// Merges a record that has just changed with those that have turned out to be the same bug.
    fn merge_duplicates(&mut self, mut key: String, triage: Option<&Triaged>, origin: &Origin) {
        while let Some(bug) = self.0.get(&key) {
            let duplicate = self.on_kind(origin).find(|other| bug.has_duplicate(other, triage));
            let duplicate = duplicate.map(|other| other.key.clone());
            let Some(merged) = duplicate.and_then(|other| self.merge(&key, &other)) else { return };
            key = merged;
        }
    }

    /// A saved plan can repeat several bugs, and its pass counts for each.
    fn observe_pass(&mut self, label: &str, observation: &Observation) {
        for bug in self.0.values_mut() {
            if bug.plans.iter().any(|name| label_of(name) == label) {
                *bug = std::mem::take(bug).next(observation);
            }
        }
    }

    /// Gives a second bug of one kind its own record, and notes the other names of a failure.
    fn learn_from_triage(&mut self, key: &str, result: &Triaged, observation: &Observation) {
        let reproduced = result.reproducer.as_ref().and_then(|report| report.found.clone());
        let failure = Found { identity: result.identity.clone(), ..reproduced.unwrap_or_default() };
        let new_key = self.new_key(&failure);
        // The second bug may have got its record on another target.
        let is_second = |bug: &&Bug| {
            let has_identity = bug.shown.found.identity == result.identity;
            bug.key != key && bug.is_open() && has_identity && bug.goes_by(&failure)
        };
        let second = self.on_kind(&observation.origin).find(is_second).cloned();
        let mut names = result.other_names.clone();
        // Only their causes can show that two records are one bug.
        names.retain(|identity, _| self.key_of(identity, &observation.origin).is_none());
        let Some(bug) = self.0.get_mut(key) else { return };
        if bug.is_mistaken_for(result, &observation.origin) {
            let failures = bug.split_off(new_key, observation);
            let mut other = second.unwrap_or_else(|| failures.clone());
            other.plans.extend(failures.plans);
            other.symptoms.extend(names);
            other.learn_cause(result);
            self.0.insert(other.key.clone(), other.next(observation));
        } else if !bug.is_stale_on(&observation.origin) {
            bug.symptoms.extend(names);
            bug.learn_cause(result);
        }
    }

    /// Returns the key of the bug that last showed with an identity.
    fn key_of(&self, identity: &BugId, origin: &Origin) -> Option<String> {
        let alike =
            self.on_kind(origin).filter(|bug| bug.shown.found.undeclared_identity() == identity);
        alike.max_by_key(|bug| &bug.shown.last.began).map(|bug| bug.key.clone())
    }

    /// A plan runs on one kind of target only, so each kind has its own records.
    fn on_kind<'a>(&'a self, origin: &Origin) -> impl Iterator<Item = &'a Bug> + use<'a> {
        let kind = origin.kind().to_owned();
        let is_alike = move |target: &OnTarget| target.origin.kind() == kind;
        self.0
            .values()
            .filter(move |bug| bug.targets.is_empty() || bug.targets.iter().any(&is_alike))
    }

    fn new_key(&self, found: &Found) -> String {
        let stem = stem_of(found);
        let taken: usize = self.0.values().map(|bug| 1 + bug.duplicates.len()).sum();
        let numbered = (2..=taken + 1).map(|number| format!("{stem}-{number}"));
        let mut keys = std::iter::once(stem.clone()).chain(numbered);
        keys.find(|key| self.with_key(key).is_none()).unwrap_or_default()
    }
}
