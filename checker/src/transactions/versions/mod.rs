//! The versions of each key: who read which, and which of them certainly follow one another.
//!
//! In: reads and writes. Out: for each read the version that it saw, and *links*, a version and the
//! one that replaced it. Two things tell a link:
//!
//! - A list that was read names its versions in their order.
//! - A transaction that wrote what it had read replaced what it read. (Not if it is pessimistic and
//!   read without a lock: then others may have written in between.)
//!
//! Whatever breaks these rules by itself is an anomaly. A transaction of unknown outcome committed
//! if somebody saw one of its writes. If nobody did, it is left out: without it every other answer
//! is as right as with it, for nobody saw it, and one writer less is in the way.

pub(super) mod accesses;
mod gaps;
pub(super) mod lowering;
pub(super) mod omitted;

use std::collections::BTreeMap;

use crate::call::{ABSENT, ValueId};
use crate::verdict::AnomalyKind;

use super::anomaly::Anomaly;
use super::precedence::{NONE, Version};
use super::recorded::{Fate, Recorded, Saw, Txn};
use super::schedule::{NOWHERE, Schedule};
use accesses::{Accesses, Kind, Read, Wrote};
use lowering::Absence;

/// The versions of all keys.
#[derive(Debug, Default)]
pub(super) struct Versions {
    pub(super) accesses: Accesses,
    /// For each read the version that it saw; [`NONE`] if several writes may have made it.
    pub(super) seen: Vec<Version>,
    /// For each version the one that replaced it, as far as that is certain.
    pub(super) next: Vec<Version>,
    /// For each version the one that it replaced, as far as that is certain.
    pub(super) previous: Vec<Version>,
    /// For each transaction: true if it committed.
    pub(super) is_committed: Vec<bool>,
    /// For each key the longest list that a transaction read: the index of the read.
    longest: Vec<u32>,
    /// The number of reads whose version is not known.
    pub(super) unsure: u64,
    /// The number of reads that timestamps do not judge either: lists with an element that was
    /// appended twice, and keys that are lists and single values.
    pub(super) unjudged: u64,
    /// For a reader and a key whose value does not tell, all writers that it may have seen, where
    /// [these are known](super::sources).
    pub(super) possible: BTreeMap<(u32, u32), Vec<u32>>,
    pub(super) anomalies: Vec<Anomaly>,
}

impl Versions {
    /// `added` are reads of absence that must not be left out.
    pub(super) fn of(recorded: &Recorded, added: &[Absence]) -> Self {
        Self::with_sources(recorded, Accesses::of(recorded, added), &[])
    }

    /// The versions if each read saw the version at its index in `sources`, where that has one.
    pub(super) fn with_sources(
        recorded: &Recorded,
        mut accesses: Accesses,
        sources: &[Version],
    ) -> Self {
        let anomalies = std::mem::take(&mut accesses.anomalies);
        let versions = accesses.writes.len() + recorded.key_count as usize;
        let committed = |txn: &Txn| matches!(txn.fate, Fate::Committed | Fate::Settled);
        let mut versions = Self {
            seen: Vec::with_capacity(accesses.reads.len()),
            next: vec![NONE; versions],
            previous: vec![NONE; versions],
            is_committed: recorded.all.iter().map(committed).collect(),
            longest: vec![NONE; recorded.key_count as usize],
            accesses,
            unsure: 0,
            unjudged: 0,
            possible: BTreeMap::new(),
            anomalies,
        };
        versions.find_longest();
        for read in 0..versions.accesses.reads.len() {
            let before = versions.anomalies.len();
            let source = sources.get(read).copied().filter(|source| *source != NONE);
            if let Some(writer) = source.and_then(|source| versions.writer(source)) {
                versions.is_committed[writer as usize] = true;
            }
            let seen =
                source.map_or_else(|| versions.saw(recorded, read), Ok).unwrap_or_else(|anomaly| {
                    versions.anomalies.push(anomaly);
                    NONE
                });
            versions.unsure += u64::from(seen == NONE);
            let Read { key, saw, .. } = versions.accesses.reads[read];
            let is_judged = seen != NONE || versions.anomalies.len() > before;
            let is_single = !matches!(saw, Saw::List { .. });
            let is_mixed = versions.accesses.kinds[key as usize] == Kind::Mixed;
            versions.unjudged += u64::from(!is_judged && (is_mixed || !is_single));
            versions.seen.push(seen);
        }
        versions.link_lists(recorded);
        versions.link_updates(recorded);
        versions
    }

    /// Counts the transactions of unknown outcome that an order needs as committed.
    pub(super) fn commit(&mut self, schedule: &Schedule) {
        for (is_committed, position) in self.is_committed.iter_mut().zip(&schedule.commits) {
            *is_committed |= *position != NOWHERE;
        }
    }

    /// The first version of a key.
    pub(super) fn first(&self, key: u32) -> Version {
        self.accesses.writes.len() as u32 + key
    }

    /// The transaction that wrote a version; `None` for the first one of a key.
    pub(super) fn writer(&self, version: Version) -> Option<u32> {
        self.accesses.writes.get(version as usize).map(|write| write.txn)
    }

    /// The key of a version.
    pub(super) fn key(&self, version: Version) -> u32 {
        let write = self.accesses.writes.get(version as usize);
        write.map_or_else(|| version - self.first(0), |write| write.key)
    }

    /// Returns true if a version is there: its transaction committed.
    pub(super) fn is_there(&self, version: Version) -> bool {
        self.writer(version).is_none_or(|txn| self.is_committed[txn as usize])
    }

    /// The last version of a chain of links.
    pub(super) fn last(&self, version: Version) -> Version {
        self.from(version).last().unwrap_or(version)
    }

    /// A version, and those that certainly came after it. Two transactions that each replaced what
    /// the other wrote make a circle; each version of it comes once.
    pub(super) fn from(&self, version: Version) -> impl Iterator<Item = Version> {
        let is_new = move |it: &Version| *it != NONE && *it != version;
        let next = move |it: &Version| Some(self.next[*it as usize]).filter(is_new);
        std::iter::successors(Some(version), next)
    }

    fn find_longest(&mut self) {
        for (number, read) in (0..).zip(&self.accesses.reads) {
            let length = |read: &Read| match read.saw {
                Saw::List { length, .. } => length,
                Saw::Value(_) | Saw::Unsaid => 0,
            };
            let longest = &mut self.longest[read.key as usize];
            let known = self.accesses.reads.get(*longest as usize).map_or(0, length);
            if length(read) > known {
                *longest = number;
            }
        }
    }

    /// The version that a read saw; [`NONE`] if that is not certain.
    fn saw(&mut self, recorded: &Recorded, number: usize) -> Result<Version, Anomaly> {
        let read = self.accesses.reads[number];
        let longest = self.longest[read.key as usize];
        match (read.saw, self.accesses.kinds[read.key as usize]) {
            (_, Kind::Mixed) | (Saw::Unsaid, _) => Ok(NONE),
            (Saw::Value(ABSENT), _) if self.accesses.deleted[read.key as usize] => Ok(NONE),
            (Saw::Value(ABSENT), _) => Ok(self.first(read.key)),
            (Saw::Value(value), _) => self.version(read, value),
            (Saw::List { .. }, _) => {
                let longest = self.accesses.reads[longest as usize];
                let list = recorded.list(read.saw);
                let other = recorded.list(longest.saw);
                if let Some((one, another)) = list.iter().zip(other).find(|(a, b)| a != b) {
                    // With the two elements that differ first, the readers are wrong by themselves.
                    let writers = [one, another].map(|value| self.accesses.writer(*value));
                    let txns = [Some(read.txn), Some(longest.txn), writers[0], writers[1]];
                    let txns = txns.into_iter().flatten();
                    return Err(Anomaly::new(AnomalyKind::IncompatibleOrder, read.key, txns));
                }
                self.version(read, list[list.len() - 1])
            }
        }
    }

    /// The version that ends with a value that a transaction read.
    fn version(&mut self, read: Read, value: ValueId) -> Result<Version, Anomaly> {
        let anomaly = |kind, writer: Option<u32>| {
            Err(Anomaly::new(kind, read.key, std::iter::once(read.txn).chain(writer)))
        };
        match self.accesses.wrote[value as usize] {
            Wrote::Nobody => anomaly(AnomalyKind::Phantom, None),
            Wrote::Failed(writer) => anomaly(AnomalyKind::AbortedRead, Some(writer)),
            Wrote::Many => Ok(NONE),
            Wrote::Write(version) => {
                let write = self.accesses.writes[version as usize];
                if write.txn == read.txn {
                    return anomaly(AnomalyKind::Internal, None);
                }
                self.is_committed[write.txn as usize] = true;
                if write.last != value {
                    return anomaly(AnomalyKind::IntermediateRead, Some(write.txn));
                }
                Ok(version)
            }
        }
    }

    /// Links the versions that the longest list of each key names.
    fn link_lists(&mut self, recorded: &Recorded) {
        for key in 0..recorded.key_count {
            let longest = self.longest[key as usize];
            if longest == NONE || self.accesses.kinds[key as usize] == Kind::Mixed {
                continue;
            }
            let read = self.accesses.reads[longest as usize];
            match self.link_list(recorded.list(read.saw), read) {
                Ok(()) => {}
                Err(None) => self.unjudged += 1,
                Err(Some(anomaly)) => self.anomalies.push(anomaly),
            }
        }
    }

    /// Links the versions of a list. An error without an anomaly is a list that cannot be told.
    fn link_list(&mut self, list: &[ValueId], read: Read) -> Result<(), Option<Anomaly>> {
        let mut before = self.first(read.key);
        let mut rest = list;
        while let Some(value) = rest.first() {
            let version = match self.accesses.wrote[*value as usize] {
                Wrote::Write(version) => version,
                Wrote::Many => return Err(None),
                Wrote::Nobody => {
                    return Err(Some(Anomaly::new(AnomalyKind::Phantom, read.key, [read.txn])));
                }
                Wrote::Failed(writer) => {
                    let both = [read.txn, writer];
                    return Err(Some(Anomaly::new(AnomalyKind::AbortedRead, read.key, both)));
                }
            };
            let writer = self.accesses.writes[version as usize].txn;
            self.is_committed[writer as usize] = true;
            let both = [read.txn, writer];
            if self.previous[version as usize] != NONE {
                return Err(Some(Anomaly::new(AnomalyKind::Duplicate, read.key, both)));
            }
            let own = self.accesses.appended(version);
            let Some(behind) = rest.strip_prefix(own) else {
                // The end of a list that is a part of a write was reported as such a read.
                let is_cut = own.starts_with(rest);
                let is_twice =
                    rest.len() < list.len() && list[..list.len() - rest.len()].contains(value);
                let kind = if is_twice { AnomalyKind::Duplicate } else { AnomalyKind::TornWrite };
                return Err((!is_cut).then(|| Anomaly::new(kind, read.key, both)));
            };
            self.link(before, version);
            before = version;
            rest = behind;
        }
        Ok(())
    }

    /// Links what transactions read to what they wrote in its place.
    fn link_updates(&mut self, recorded: &Recorded) {
        for number in 0..self.seen.len() {
            let (read, seen) = (self.accesses.reads[number], self.seen[number]);
            let follows = read.holds || !recorded.all[read.txn as usize].is_pessimistic;
            if seen == NONE || !follows {
                continue;
            }
            let Some(written) = self.accesses.write_of(read.txn, read.key) else { continue };
            let (next, previous) = (self.next[seen as usize], self.previous[written as usize]);
            let other = match (next, previous) {
                (NONE, NONE) => {
                    self.link(seen, written);
                    continue;
                }
                _ if next == written => continue,
                (NONE, between) => between,
                (other, _) => other,
            };
            let txns = [Some(read.txn), self.writer(other), self.writer(seen)];
            let lost = Anomaly::new(AnomalyKind::LostUpdate, read.key, txns.into_iter().flatten());
            self.anomalies.push(lost);
        }
    }

    fn link(&mut self, before: Version, after: Version) {
        self.next[before as usize] = after;
        self.previous[after as usize] = before;
    }

    /// The transaction that shows the order of a key's versions, if one read a list.
    pub(super) fn witness(&self, key: u32) -> Option<u32> {
        self.accesses.reads.get(self.longest[key as usize] as usize).map(|read| read.txn)
    }
}
