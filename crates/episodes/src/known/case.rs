//! A trace with what the matchers derive from it: its regions, and what a read would have returned
//! if one transaction had ended differently.

use crate::{
    check::snapshot_ts,
    episode::{Episode, KeyName},
    trace::{Call, ClientRecord, End, Event, MAX_TS, Read, Record, Trace},
};
use std::collections::BTreeSet;

/// A client library that has known bugs.
#[derive(Clone, Copy)]
pub(super) enum Library {
    ClientGo,
    TikvClient,
}

pub(super) struct Case<'a> {
    pub(super) episode: &'a Episode,
    pub(super) trace: &'a Trace,
    /// See [`Trace::returns`].
    pub(super) returns: Vec<usize>,
    /// Each split or merge, with the keys at which a region starts after it.
    splits: Vec<(usize, BTreeSet<KeyName>)>,
}

impl<'a> Case<'a> {
    pub(super) fn of(episode: &'a Episode, trace: &'a Trace) -> Self {
        let (mut starts, mut splits) = (BTreeSet::new(), Vec::new());
        for (at, event) in trace.events.iter().enumerate() {
            match event {
                Event::Split(key) if key.index() < episode.regions.len() => starts.insert(*key),
                Event::Merge(key) => starts.remove(key),
                _ => continue,
            };
            splits.push((at, starts.clone()));
        }
        Self { episode, trace, returns: trace.returns(), splits }
    }

    /// Returns true if the clients are this library itself.
    pub(super) fn runs(&self, library: Library) -> bool {
        let name = match library {
            Library::ClientGo => "client-go",
            Library::TikvClient => "tikv-client",
        };
        self.trace.library.as_deref() == Some(name)
    }

    /// Returns true if two keys were in one region at the start.
    pub(super) fn shares_lane(&self, one: KeyName, other: KeyName) -> bool {
        self.episode.regions.get(one.index()) == self.episode.regions.get(other.index())
    }

    /// Returns true if one region has both keys at an event.
    pub(super) fn join(&self, one: KeyName, other: KeyName, event: usize) -> bool {
        let lane = |key: KeyName| self.episode.regions.get(key.index());
        let divides =
            |it: &KeyName| lane(*it) == lane(one) && one.min(other) < *it && *it <= one.max(other);
        let before = &self.splits[..self.splits.partition_point(|(at, _)| *at <= event)];
        lane(one).is_some()
            && lane(one) == lane(other)
            && before.last().is_none_or(|(_, starts)| !starts.iter().any(divides))
    }

    /// Returns true if a region was split before an event.
    pub(super) fn was_split(&self, event: usize) -> bool {
        self.splits.first().is_some_and(|(at, _)| *at < event)
    }

    /// Returns true if all requests up to an event went to one region.
    pub(super) fn is_one_region(&self, event: usize) -> bool {
        !self.was_split(event) && self.episode.regions.windows(2).all(|it| it[0] == it[1])
    }

    pub(super) fn call(&self, event: usize) -> Option<&'a Call> {
        match self.trace.events.get(event)? {
            Event::Call(call) => Some(call),
            _ => None,
        }
    }

    pub(super) fn client(&self, start_ts: u64) -> Option<&'a ClientRecord> {
        self.trace.clients.iter().find(|it| it.start_ts == start_ts)
    }

    /// The commit timestamp that a transaction's client was told.
    pub(super) fn acknowledged(&self, start_ts: u64) -> Option<u64> {
        match self.client(start_ts)?.end {
            End::Committed(commit_ts) => Some(commit_ts),
            _ => None,
        }
    }

    /// The records of a key at the end, and those that GC removed.
    pub(super) fn records(&self, key: KeyName) -> impl Iterator<Item = &'a Record> + use<'a> {
        let collected = self.trace.events.iter().filter_map(|event| match event {
            Event::Collected(before, _) => Some(before),
            _ => None,
        });
        collected.chain([&self.trace.records]).filter_map(move |it| it.get(&key)).flatten()
    }

    /// The newest version of a key at a timestamp, if need be without those of one transaction.
    pub(super) fn version(
        &self,
        key: KeyName,
        ts: u64,
        without: Option<u64>,
    ) -> Option<&'a Record> {
        let old = self.records(key).filter(|it| it.is_version() && it.commit_ts <= ts);
        old.filter(|it| Some(it.start_ts) != without).max_by_key(|it| it.commit_ts)
    }

    /// Returns true if a read would be right had a transaction not committed.
    pub(super) fn misses(&self, call: &Call, read: &Read, start_ts: u64) -> bool {
        let ts = match call.response.as_ref().map(|it| snapshot_ts(call, it)) {
            Some(MAX_TS) => self.acknowledged(start_ts),
            ts => ts,
        };
        ts.is_some_and(|ts| shows(read, self.version(read.key, ts, Some(start_ts))))
    }

    /// Returns true if a read returned what an earlier transaction meant to write.
    pub(super) fn sees(&self, call: &Call, read: &Read, start_ts: u64) -> bool {
        let written = self.client(start_ts).and_then(|it| it.writes.get(&read.key));
        written.is_some_and(|value| has_value(read, value.as_deref()))
            && call.response.iter().any(|it| start_ts < snapshot_ts(call, it))
    }
}

/// Returns true if a read returned this version.
pub(super) fn shows(read: &Read, version: Option<&Record>) -> bool {
    has_value(read, version.and_then(|it| it.value.as_deref()))
        && (read.commit_ts == 0 || version.is_some_and(|it| it.commit_ts == read.commit_ts))
}

fn has_value(read: &Read, value: Option<&str>) -> bool {
    read.exists == value.is_some() && (read.value.is_none() || read.value.as_deref() == value)
}
