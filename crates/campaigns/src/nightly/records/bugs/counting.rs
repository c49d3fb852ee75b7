//! Passes each observation to the record that it changes, or to a new one. Pure.
//!
//! The work for one observation does not grow with the number of records, because an [`Index`] finds
//! those that it can concern. Whatever gives a record a new tag must add that to the index.

use super::{
    Bug, Bugs, Observation, Triaged,
    index::{Index, Tag},
    key::{hash_in, stem_of},
    observation::{Event, Sighting},
    owner,
};
use crate::{
    ledger::Found,
    nightly::{records::failing_plans::name_in, settings::Origin},
};
use explain::Cause;
use findings::BugId;
use std::collections::BTreeMap;

/// The records while they change.
struct Counting<'a> {
    bugs: &'a mut Bugs,
    index: Index,
}

impl Bugs {
    /// Counts those observations that no record has counted yet.
    pub fn count(&mut self, observations: impl IntoIterator<Item = Observation>) {
        let mut last_counted = self.last_counted();
        let mut counting = Counting { index: Index::of(self.0.values()), bugs: self };
        for observation in observations {
            if Some(&observation.number) > last_counted.get(&observation.source) {
                counting.observe(&observation);
                last_counted.insert(observation.source, observation.number);
            }
        }
        #[cfg(test)]
        assert!(counting.bugs.0.values().all(|bug| counting.index.lists(bug)));
    }

    /// Returns the number of the last observation that any record has counted, by its source.
    fn last_counted(&self) -> BTreeMap<String, u64> {
        let mut all = BTreeMap::<&str, u64>::new();
        let nights = self.0.values().flat_map(|bug| &bug.counted);
        for (source, number) in nights.flat_map(|(_, sources)| sources) {
            let last = all.entry(source).or_default();
            *last = (*last).max(*number);
        }
        all.into_iter().map(|(source, last)| (source.to_owned(), last)).collect()
    }
}

impl Counting<'_> {
    fn observe(&mut self, observation: &Observation) {
        let origin = &observation.origin;
        let mut tags = Vec::new();
        let key = match &observation.event {
            Event::Shown(sighting) => {
                tags.push(Tag::of_identity(&sighting.found.identity));
                tags.extend(sighting.plan.clone().map(Tag::Plan));
                Some(self.key_of_sighting(sighting, observation))
            }
            Event::RegisteredPlanPassed { identity } => self.key_of_identity(identity, origin),
            Event::SavedPlanPassed { label } => return self.observe_pass(label, observation),
            Event::Triaged(result) => {
                tags.extend(result.other_names.keys().map(Tag::of_identity));
                self.key_of_triage(result, origin)
            }
        };
        let Some(key) = key else { return };
        let bug = self.bugs.0.remove(&key);
        let bug = bug.unwrap_or_else(|| Bug { key: key.clone(), ..Bug::default() });
        self.bugs.0.insert(key.clone(), bug.next(observation));
        let mut triage = None;
        if let Event::Triaged(result) = &observation.event {
            self.learn_from_triage(&key, result, observation);
            triage = Some(&**result);
        }
        tags.extend(Tag::few_of(&self.bugs.0[&key]));
        self.index.add(&key, tags);
        self.merge_duplicates(key, triage, origin);
    }

    /// Returns the key of the record that a failure belongs to, or else a new one.
    fn key_of_sighting(&self, sighting: &Sighting, observation: &Observation) -> String {
        let found = &sighting.found;
        let mut tags = Tag::of_names(found);
        tags.extend(found.cause().into_iter().flat_map(Cause::suspects).map(Tag::Decided));
        let owner = owner::among(self.tagged(&tags, &observation.origin), sighting, observation);
        owner.map_or_else(|| self.new_key(found), |bug| bug.key.clone())
    }

    /// A shard has given its own keys to the bugs that were new.
    fn key_of_triage(&self, result: &Triaged, origin: &Origin) -> Option<String> {
        let first = |tag, is_meant: &dyn Fn(&Bug) -> bool| {
            self.tagged(&[tag], origin).find(|bug| is_meant(bug)).map(|bug| bug.key.clone())
        };
        let has_key = |bug: &Bug| bug.has_key(&result.key);
        let has_hash = |bug: &Bug| bug.cause.is_some() && hash_in(&bug.key) == hash_in(&result.key);
        let has_symptom = |bug: &Bug| bug.symptoms.contains_key(&result.identity);
        first(Tag::Key(result.key.clone()), &has_key)
            .or_else(|| first(Tag::of_hash_in(&result.key), &has_hash))
            .or_else(|| self.key_of_identity(&result.identity, origin))
            .or_else(|| first(Tag::of_identity(&result.identity), &has_symptom))
    }

    /// Returns the key of the bug that last showed with an identity.
    fn key_of_identity(&self, identity: &BugId, origin: &Origin) -> Option<String> {
        let tagged = self.tagged(&[Tag::of_identity(identity)], origin);
        let alike = tagged.filter(|bug| bug.shown.found.undeclared_identity() == identity);
        alike.max_by_key(|bug| &bug.shown.last.began).map(|bug| bug.key.clone())
    }

    fn new_key(&self, found: &Found) -> String {
        let is_taken = |key: &str| {
            let owners = self.index.keys(&Tag::Key(key.into()));
            owners.filter_map(|owner| self.bugs.0.get(owner)).any(|bug| bug.has_key(key))
        };
        let stem = stem_of(found);
        let mut key = stem.clone();
        let mut number = 1;
        while is_taken(&key) {
            number += 1;
            key = format!("{stem}-{number}");
        }
        key
    }

    /// Merges a record that has just changed with those that have turned out to be the same bug.
    fn merge_duplicates(&mut self, mut key: String, triage: Option<&Triaged>, origin: &Origin) {
        let reproduced = triage.and_then(|result| result.reproducer.as_ref()?.found.as_ref());
        let symptoms = triage.into_iter().flat_map(|result| &result.symptoms);
        let shown = symptoms.chain(reproduced.map(|found| &found.identity));
        let mut tags: Vec<Tag> = shown.map(Tag::of_identity).collect();
        while let Some(bug) = self.bugs.0.get(&key) {
            tags.extend(bug.cause.as_ref().and_then(Cause::decided).map(Tag::Decided));
            let other = self.tagged(&tags, origin).find(|other| bug.has_duplicate(other, triage));
            let Some(other) = other.map(|other| other.key.clone()) else { return };
            let Some((mut keeper, duplicate)) = self.bugs.take_pair(&key, &other) else { return };
            self.index.add(&keeper.key, Tag::all_of(&duplicate));
            keeper.absorb(duplicate);
            self.index.add(&keeper.key, Tag::few_of(&keeper));
            key.clone_from(&keeper.key);
            self.bugs.0.insert(key.clone(), keeper);
        }
    }

    /// A saved plan can repeat several bugs, and its pass counts for each.
    fn observe_pass(&mut self, label: &str, observation: &Observation) {
        let Some(name) = name_in(label) else { return };
        for key in self.index.keys(&Tag::Plan(name.into())) {
            if let Some(bug) = self.bugs.0.get_mut(key).filter(|bug| bug.plans.contains(name)) {
                *bug = std::mem::take(bug).next(observation);
            }
        }
    }

    /// Gives a second bug of one kind its own record, and notes the other names of a failure.
    fn learn_from_triage(&mut self, key: &str, result: &Triaged, observation: &Observation) {
        let origin = &observation.origin;
        let reproduced = result.reproducer.as_ref().and_then(|report| report.found.clone());
        let failure = Found { identity: result.identity.clone(), ..reproduced.unwrap_or_default() };
        let new_key = self.new_key(&failure);
        // The second bug may have got its record on another target.
        let is_second = |bug: &&Bug| {
            let has_identity = bug.shown.found.identity == result.identity;
            bug.key != key && bug.is_open() && has_identity && bug.goes_by(&failure)
        };
        let second = self.tagged(&Tag::of_names(&failure), origin).find(is_second).cloned();
        let mut names = result.other_names.clone();
        // Only their causes can show that two records are one bug.
        names.retain(|identity, _| self.key_of_identity(identity, origin).is_none());
        let Some(bug) = self.bugs.0.get_mut(key) else { return };
        if bug.is_mistaken_for(result, origin) {
            let failures = bug.split_off(new_key, observation);
            let mut other = second.unwrap_or_else(|| failures.clone());
            other.plans.extend(failures.plans);
            other.symptoms.extend(names);
            other.learn_cause(result);
            let other = other.next(observation);
            self.index.add(&other.key, Tag::all_of(&other));
            self.bugs.0.insert(other.key.clone(), other);
        } else if !bug.is_stale_on(origin) {
            bug.symptoms.extend(names);
            bug.learn_cause(result);
        }
    }

    /// Returns the records with any of these tags, in the order of their keys. A plan runs on one
    /// kind of target only, so each kind has its own records.
    fn tagged(&self, tags: &[Tag], origin: &Origin) -> std::vec::IntoIter<&Bug> {
        let is_on_kind = |bug: &&Bug| {
            let mut kinds = bug.targets.iter().map(|target| target.origin.kind());
            bug.targets.is_empty() || kinds.any(|kind| kind == origin.kind())
        };
        let keys = self.index.keys_with_any(tags).into_iter();
        let bugs = keys.filter_map(|key| self.bugs.0.get(key));
        bugs.filter(is_on_kind).collect::<Vec<_>>().into_iter()
    }
}
