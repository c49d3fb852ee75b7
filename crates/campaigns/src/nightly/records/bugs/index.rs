//! [`Index`]: finds the few records that a failure or another record can concern, so that neither
//! is compared with all of them. Pure.
//!
//! It only narrows the choice. It may list a record that has since changed or gone, but never lacks
//! one, so the caller still applies its own rule to each.

use super::{Bug, key::hash_in};
use crate::ledger::Found;
use explain::{Cause, Mechanism};
use findings::{BugId, Kind};
use std::collections::{BTreeMap, BTreeSet};

/// Something by which a record is found.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tag {
    /// What is common to all identities that can match each other.
    Identity(String),
    /// An identity in the form of an earlier release, which can stand for several of today.
    EarlierIdentity,
    Decided(Mechanism),
    /// One of the suspects of its cause, or the decided one.
    Suspect(Mechanism),
    /// The name of one of its saved plans.
    Plan(String),
    /// Its key or that of a duplicate, and the hash in its own.
    Key(String),
    Hash(String),
}

/// The keys of the records with each tag.
#[derive(Debug, Default)]
pub struct Index(BTreeMap<Tag, BTreeSet<String>>);

impl Index {
    pub fn of<'a>(bugs: impl IntoIterator<Item = &'a Bug>) -> Self {
        let mut index = Self::default();
        for bug in bugs {
            index.add(&bug.key, Tag::all_of(bug));
        }
        index
    }

    pub fn add(&mut self, key: &str, tags: impl IntoIterator<Item = Tag>) {
        for tag in tags {
            self.0.entry(tag).or_default().insert(key.into());
        }
    }

    /// Returns the keys with this tag, in order.
    pub fn keys(&self, tag: &Tag) -> impl Iterator<Item = &str> + use<'_> {
        self.0.get(tag).into_iter().flatten().map(String::as_str)
    }

    /// Returns the keys with any of these tags, in order.
    pub fn keys_with_any(&self, tags: &[Tag]) -> BTreeSet<&str> {
        tags.iter().flat_map(|tag| self.keys(tag)).collect()
    }

    #[cfg(test)]
    pub fn lists(&self, bug: &Bug) -> bool {
        Tag::all_of(bug).iter().all(|tag| self.keys(tag).any(|key| key == bug.key))
    }
}

impl Tag {
    /// Any two anomalies of transactions can match, and so can a crash in an episode and elsewhere.
    pub fn of_identity(identity: &BugId) -> Self {
        if identity.has_kind(Kind::Isolation) {
            return Self::Identity(Kind::Isolation.id());
        }
        Self::Identity(identity.signature().unwrap_or(identity.as_str()).into())
    }

    pub fn of_hash_in(key: &str) -> Self {
        Self::Hash(hash_in(key).unwrap_or_default().into())
    }

    /// Returns the tags of the records that a failure can belong to by its identity.
    pub fn of_names(found: &Found) -> Vec<Self> {
        let names = [&found.identity, found.undeclared_identity()];
        names.into_iter().map(Self::of_identity).chain([Self::EarlierIdentity]).collect()
    }

    /// Returns the tags of a record, apart from those of its lists, which can be long.
    pub fn few_of(bug: &Bug) -> Vec<Self> {
        let found = &bug.shown.found;
        let mut tags = vec![
            Self::Key(bug.key.clone()),
            Self::of_hash_in(&bug.key),
            // Its reproducer is saved under its key.
            Self::Plan(bug.key.clone()),
            Self::of_identity(&found.identity),
            Self::of_identity(found.undeclared_identity()),
        ];
        if !found.identity_form.is_current() {
            tags.push(Self::EarlierIdentity);
        }
        tags.extend(bug.cause.as_ref().and_then(Cause::decided).map(Self::Decided));
        tags.extend(bug.cause.iter().flat_map(Cause::suspects).map(Self::Suspect));
        tags
    }

    pub fn all_of(bug: &Bug) -> Vec<Self> {
        let mut tags = Self::few_of(bug);
        tags.extend(bug.symptoms.keys().map(Self::of_identity));
        tags.extend(bug.plans.iter().cloned().map(Self::Plan));
        tags.extend(bug.duplicates.keys().cloned().map(Self::Key));
        tags
    }
}
