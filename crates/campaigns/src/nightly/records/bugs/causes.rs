//! What the causes of wrong data say about records: whether a failure is a record's bug, and whether
//! two records are one bug or only related. Pure.
//!
//! A [`Cause`] is *decided*, or has *suspects* that the evidence leaves open. Crashes, stalls, known
//! bugs and the records of earlier releases have none, and are compared by their symptoms alone.
//! An undecided symptom is *settled* once a bug's own plan has shown it with that bug's cause among
//! its suspects.

use super::{
    Bug, Bugs, Triaged,
    index::{Index, Tag},
    plans::TRIGGER_FAULTS_MAX,
};
use crate::ledger::Found;
use explain::{Cause, Mechanism, bug::Shrunk};
use findings::{BugId, Leeway};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The most links of one record. Many records with a common suspect would all link each other.
pub(super) const LINKS_MAX: usize = 10;

/// What two causes say about a failure and a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kinship {
    /// Both have one decided cause, or the failure is a settled symptom.
    Same,
    /// One has a decided cause that the other does not suspect.
    Different,
    /// Only one has a decided cause.
    Open,
    /// The causes cannot be compared, so the symptoms decide.
    BySymptom,
}

/// Another record that a reader of a bug should know of.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct SeeAlso {
    pub key: String,
    pub title: String,
    /// True if one run has shown both.
    pub shares_run: bool,
    /// True if their causes leave open that they are one bug.
    pub may_be_same: bool,
}

impl Bug {
    pub(super) fn kinship(&self, found: &Found) -> Kinship {
        let Some((own, other)) = self.cause.as_ref().zip(found.cause()) else {
            return Kinship::BySymptom;
        };
        let is_settled = overlap(own, other)
            && self.settled.iter().any(|identity| is_like(identity, &found.identity));
        match (own.decided(), other.decided()) {
            (None, None) => Kinship::BySymptom,
            (Some(_), Some(_)) if own == other => Kinship::Same,
            (Some(_), None) if is_settled => Kinship::Same,
            _ if own.excludes(other) => Kinship::Different,
            _ => Kinship::Open,
        }
    }

    /// Returns true if a failure has a decided cause, which the record lacks and would take.
    pub(super) fn would_take_cause_of(&self, found: &Found) -> bool {
        let Some(mechanism) = found.mechanism() else { return false };
        let is_suspected =
            |own: &Cause| own.decided().is_none() && own.suspects().contains(&mechanism);
        self.cause.as_ref().is_none_or(is_suspected)
    }

    /// Notes the cause of a failure that is known to be this bug.
    pub(super) fn note_cause(&mut self, identity: &BugId, cause: &Cause) {
        let Some(own) = self.cause.clone() else {
            self.cause = Some(cause.clone());
            return;
        };
        match (own.decided(), cause.decided()) {
            // Among many failures, one meets an event by chance that the others did not suspect.
            (None, Some(_)) if overlap(&own, cause) => {
                self.settled.insert(self.shown.found.identity.clone());
                self.cause = Some(cause.clone());
            }
            (Some(_), None) if overlap(&own, cause) => {
                self.settled.insert(identity.clone());
            }
            // The failures of one bug all have its mechanism among their suspects.
            (None, None) => {
                let common = &own.suspects() & &cause.suspects();
                self.cause = Some(Cause::Undecided(common));
            }
            _ => {}
        }
    }

    /// Takes the cause from a failed run of its reproducer.
    pub(super) fn learn_cause(&mut self, result: &Triaged) {
        let Some(report) = &result.reproducer else { return };
        let Some(found) = &report.found else { return };
        let Some(cause) = found.cause() else { return };
        let trigger = self.cause.as_ref().and_then(|own| own.decided()?.trigger());
        let lacks_trigger =
            trigger.zip(report.shrunk.as_ref()).is_some_and(|(own, shrunk)| !shrunk.has(own));
        let needed = report.shrunk.as_ref().and_then(Shrunk::only_aim);
        let needs_trigger =
            needed.is_some() && cause.decided().and_then(Mechanism::trigger) == needed;
        // The earlier failures have met their event by chance, or lacked the evidence for it.
        let is_refuted = lacks_trigger && cause.decided().is_none();
        let is_proved = needs_trigger && self.cause == Some(Cause::UNKNOWN);
        if is_refuted || is_proved {
            self.cause = Some(cause.clone());
            self.settled.clear();
        } else if self.kinship(found) != Kinship::Different {
            self.note_cause(&found.identity, cause);
        }
    }

    /// Returns true if another record is this bug. `result` is a triage of this one that has just
    /// ended, if any.
    pub(super) fn has_duplicate(&self, other: &Self, result: Option<&Triaged>) -> bool {
        let Some((own, others)) = self.cause.as_ref().zip(other.cause.as_ref()) else {
            return false;
        };
        if other.key == self.key || !self.can_be_merged() || !other.can_be_merged() {
            return false;
        }
        if own.decided().is_some() && others.decided().is_some() {
            return own == others;
        }
        // A plan with many faults can show several bugs.
        let is_small = |result: &&Triaged| {
            result.reproducer.as_ref().is_some_and(|report| report.faults <= TRIGGER_FAULTS_MAX)
        };
        let Some(result) = result.filter(is_small) else { return false };
        let symptom = &other.shown.found.identity;
        let shows_symptom = result.symptoms.iter().any(|shown| is_like(shown, symptom));
        let found = result.reproducer.as_ref().and_then(|report| report.found.as_ref());
        let fails_alike = own == others && found.is_some_and(|own| is_like(&own.identity, symptom));
        fails_alike || (shows_symptom && overlap(own, others))
    }

    /// Once a reproducer has stopped failing, a failure with its cause may be a second bug.
    fn can_be_merged(&self) -> bool {
        let mut targets = self.targets.iter();
        self.is_open()
            && targets.all(|target| target.fixed.is_none() && !self.is_stale_on(&target.origin))
    }

    fn identities(&self) -> impl Iterator<Item = &BugId> {
        self.symptoms.keys().chain([&self.shown.found.identity])
    }

    fn has_run_with(&self, other: &Self) -> bool {
        let is_of_other = |identity: &BugId| {
            other.shown.found.identity == *identity || other.symptoms.contains_key(identity)
        };
        self.beside.keys().any(is_of_other)
    }

    fn may_be_same(&self, other: &Self) -> bool {
        let Some((own, others)) = self.cause.as_ref().zip(other.cause.as_ref()) else {
            return false;
        };
        let has_like_symptom =
            || self.identities().any(|own| other.identities().any(|theirs| is_like(own, theirs)));
        overlap(own, others) || (!own.excludes(others) && has_like_symptom())
    }
}

impl Bugs {
    /// Returns the open bugs that showed in one run with a bug, or else those that may be the same,
    /// as far as [`LINKS_MAX`] allows. `open` is the index of the open bugs.
    pub(super) fn see_also(&self, bug: &Bug, open: &Index) -> Vec<SeeAlso> {
        let link = |other: &Bug| SeeAlso {
            key: other.key.clone(),
            title: other.shown.found.title.clone(),
            shares_run: bug.has_run_with(other) && other.has_run_with(bug),
            may_be_same: bug.may_be_same(other),
        };
        let of_runs = bug.beside.keys().map(Tag::of_identity);
        let of_symptoms = bug.identities().map(Tag::of_identity);
        let of_suspects = bug.cause.iter().flat_map(Cause::suspects).map(Tag::Suspect);
        let tags = of_runs.chain(of_symptoms).chain(of_suspects);
        let mut seen = BTreeSet::from([&*bug.key]);
        let keys = tags.flat_map(|tag| open.keys(&tag)).filter(|key| seen.insert(key));
        let links = keys.filter_map(|key| self.0.get(key)).map(link);
        let mut links: Vec<_> =
            links.filter(|link| link.shares_run || link.may_be_same).take(LINKS_MAX).collect();
        links.sort_by(|one, other| one.key.cmp(&other.key));
        links
    }

    /// Returns the first of the indexed records that a failure has the identity or a symptom of.
    pub fn going_by(&self, found: &Found, index: &Index) -> Option<&Bug> {
        let keys = index.keys_with_any(&Tag::of_names(found)).into_iter();
        keys.filter_map(|key| self.0.get(key)).find(|bug| bug.goes_by(found))
    }
}

fn is_like(identity: &BugId, other: &BugId) -> bool {
    identity.matches(other, &[Leeway::AnyAnomaly])
}

/// Returns true if one mechanism can explain both.
fn overlap(cause: &Cause, other: &Cause) -> bool {
    !cause.suspects().is_disjoint(&other.suspects())
}
