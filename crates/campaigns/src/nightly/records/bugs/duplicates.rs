//! Merges two records that have turned out to be one bug. Pure.
//!
//! The *keeper* gives the result its key and its title. The other record becomes a [`Duplicate`]
//! within it, so its key, its reproducer and its archives are not lost.

use super::{Bug, Bugs, OnTarget, Shown, StoredPlan, record::Evidence};
use crate::{ledger::Found, statistics::Comparison};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// What remains of a record that was merged into another.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Duplicate {
    pub title: String,
    /// The archives that the merged record does not name otherwise.
    pub archives: Vec<Evidence>,
    /// The reproducer that the merged record does not use. Summaries leave it out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plan: Option<StoredPlan>,
}

/// How far triage has come. A merged record continues with the reproducer that has come furthest.
#[derive(PartialEq, PartialOrd)]
enum Progress {
    NoReproducer,
    Reproduced,
    ComparedWithBaseline,
}

impl Bugs {
    /// Returns the record that has a key, as its own or as that of a duplicate.
    pub fn with_key(&self, key: &str) -> Option<&Bug> {
        self.0.get(key).or_else(|| self.0.values().find(|bug| bug.has_key(key)))
    }

    /// Drops the records that an old file or summary has brought back after they were merged.
    pub fn drop_duplicates(&mut self) {
        let mut merged = BTreeSet::new();
        for bug in self.0.values() {
            merged.extend(bug.duplicates.keys().map(|key| (key.clone(), bug.key.clone())));
        }
        // Records that name each other come from different caches, and one of them must stay.
        for (key, keeper) in merged {
            if key != keeper && self.0.contains_key(&keeper) {
                self.0.remove(&key);
            }
        }
    }

    /// Takes out two records that are one bug, the keeper first. That is the older one, because its
    /// issue may have been discussed; within one night it is `first`.
    pub(super) fn take_pair(&mut self, first: &str, second: &str) -> Option<(Bug, Bug)> {
        let is_second_older = self.0.get(second)?.first.began < self.0.get(first)?.first.began;
        let (keeper, other) = if is_second_older { (second, first) } else { (first, second) };
        self.0.remove(keeper).zip(self.0.remove(other))
    }
}

impl Bug {
    pub(super) fn has_key(&self, key: &str) -> bool {
        self.key == key || self.duplicates.contains_key(key)
    }

    /// Returns the archive of its reproducer and that of its last run.
    pub(crate) fn archives(&self) -> Vec<Evidence> {
        let triage = self.reproducer.as_ref().and_then(|reproducer| reproducer.triage.as_ref());
        let of_reproducer = triage.and_then(|triage| {
            let archive = triage.result.reproducer.as_ref()?.archive.clone();
            Some(Evidence { night: triage.night.clone(), archive })
        });
        let all = of_reproducer.into_iter().chain(self.shown.evidence.clone());
        all.filter(|evidence| !evidence.archive.is_empty()).collect()
    }

    /// Returns its duplicates as summaries have them.
    pub(super) fn duplicates_without_plans(&self) -> BTreeMap<String, Duplicate> {
        let mut all = self.duplicates.clone();
        for duplicate in all.values_mut() {
            duplicate.plan = None;
        }
        all
    }

    pub(super) fn absorb(&mut self, mut other: Self) {
        let mut archives = [self.archives(), other.archives()].concat();
        // The runs of two plans cannot be added up, so the proof of a fix follows only one.
        if other.progress() > self.progress() {
            std::mem::swap(&mut self.reproducer, &mut other.reproducer);
            std::mem::swap(&mut self.search, &mut other.search);
            std::mem::swap(&mut self.targets, &mut other.targets);
            other.plans.remove(&other.key);
            self.plans.insert(self.key.clone());
        }
        let plan = other.plan().cloned();
        self.absorb_symptoms(&other);
        for target in other.targets {
            self.absorb_target(target);
        }
        for (night, sources) in other.counted {
            let own = self.sources_of(&night);
            for (source, number) in sources {
                let last = own.entry(source).or_default();
                *last = number.max(*last);
            }
        }
        for settings in &other.settings {
            self.note_settings(settings);
        }
        self.follow_up.merge(other.follow_up);
        if self.plan().is_some() {
            self.follow_up.candidates.clear();
        }
        self.plans.extend(other.plans);
        self.returned = self.returned.take().max(other.returned);
        self.issue = self.issue.take().or(other.issue);

        let title = other.shown.found.title.clone();
        self.shown.absorb(other.shown);
        let named = self.archives();
        archives.retain(|archive| !named.contains(archive));
        self.duplicates.extend(other.duplicates);
        self.duplicates.insert(other.key, Duplicate { title, archives, plan });
    }

    fn progress(&self) -> Progress {
        let answer = self.on_baseline().map_or_default(|baseline| baseline.answer);
        match self.plan() {
            None => Progress::NoReproducer,
            Some(_) if answer == Comparison::Undecided => Progress::Reproduced,
            Some(_) => Progress::ComparedWithBaseline,
        }
    }

    fn absorb_symptoms(&mut self, other: &Self) {
        let name = &other.shown.found;
        self.settled.extend(other.settled.clone());
        if let Some(cause) = &other.cause {
            self.note_cause(&name.identity, cause);
        }
        self.symptoms.extend(other.symptoms.clone());
        self.symptoms.insert(name.identity.clone(), name.title.clone());
        self.beside.extend(other.beside.clone());
        // The two may have been beside each other.
        self.beside.remove(&name.identity);
        self.beside.remove(&self.shown.found.identity);
        self.symptoms.remove(&self.shown.found.identity);
    }

    /// Notes the builds that have shown the bug. No earlier pass counts towards a fix any more.
    fn absorb_target(&mut self, other: OnTarget) {
        let OnTarget { origin, shown_on, earlier, .. } = other;
        let Some(own) = self.targets.iter_mut().find(|own| own.origin.is_now(&origin)) else {
            return self.targets.push(OnTarget {
                origin,
                shown_on,
                earlier,
                ..OnTarget::default()
            });
        };
        for build in shown_on {
            if !own.shown_on.contains(&build) {
                own.shown_on.push_back(build);
                own.passes = 0;
            }
        }
    }
}

impl Shown {
    /// Adds another record's failures, and keeps its own name. Only the last night's runs are known
    /// by their labels, so an earlier run that showed both counts twice.
    fn absorb(&mut self, mut other: Self) {
        let identity = self.found.identity.clone();
        let title = self.found.title.clone();
        if other.last.began > self.last.began {
            std::mem::swap(self, &mut other);
        }
        self.found = Found { identity, title, ..self.found.clone() };
        self.failures.merge(&other.failures);
        self.nights = self.nights.max(other.nights);
        let mut new_runs = other.runs;
        if other.last.night == self.last.night {
            let listed = other.last_labels.len();
            other.last_labels.retain(|label| !self.last_labels.contains(label));
            let shared = (listed - other.last_labels.len()) as u32;
            new_runs = new_runs.saturating_sub(shared);
            self.last_runs = self.last_runs.saturating_add(other.last_runs.saturating_sub(shared));
            self.last_labels.extend(other.last_labels);
            self.previous = self.previous.take().max(other.previous);
        } else {
            self.nights = self.nights.max(other.nights.saturating_add(1));
            self.previous = self.previous.take().max(Some(other.last.began));
        }
        self.runs = self.runs.saturating_add(new_runs);
        self.evidence = self.evidence.take().or(other.evidence);
    }
}
