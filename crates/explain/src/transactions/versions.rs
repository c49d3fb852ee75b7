//! Indexes a log: the versions of each key by commit-ts, and the possible writers of each value.

use histories::{Key, Mode};
use std::collections::BTreeSet;

use crate::case::transaction_log::{ABSENT, Read, State, TransactionLog, Txn, Via};

pub(super) struct Versions<'a> {
    pub log: &'a TransactionLog,
    /// False if the order of operations in real time is unknown, or not demanded.
    pub has_real_time: bool,
    /// By their numbers.
    pub keys: Vec<OfKey<'a>>,
}

#[derive(Default)]
pub(super) struct OfKey<'a> {
    pub name: &'a [u8],
    /// The writes with a commit-ts, in its order.
    pub committed: Vec<Version>,
    /// All writes, sorted.
    by_value: Vec<Version>,
    has_appends: bool,
    has_values: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Version {
    pub value: u64,
    pub has_failed: bool,
    pub commit_ts: Option<u64>,
    pub txn: usize,
}

/// The only write that a read can have returned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    Initial,
    Txn(usize),
}

impl Source {
    pub fn txn(self) -> Option<usize> {
        match self {
            Self::Initial => None,
            Self::Txn(it) => Some(it),
        }
    }
}

impl<'a> Versions<'a> {
    pub fn of(log: &'a TransactionLog, has_real_time: bool) -> Self {
        let mut keys: Vec<OfKey<'a>> = log.keys.keys().map(|_| OfKey::default()).collect();
        for (name, number) in &log.keys {
            keys[*number].name = name;
        }
        for (txn, &Txn { ref writes, has_failed, commit_ts, .. }) in log.all.iter().enumerate() {
            for write in writes.iter().rev() {
                let key = &mut keys[write.state.key];
                let version = Version { value: write.state.value, has_failed, commit_ts, txn };
                if commit_ts.is_some() && key.committed.last().is_none_or(|it| it.txn != txn) {
                    key.committed.push(version);
                }
                key.by_value.push(version);
                key.has_appends |= write.is_append;
                key.has_values |= !write.is_append;
            }
        }
        for key in &mut keys {
            key.committed.sort_by_key(|it| it.commit_ts);
            key.by_value.sort_unstable();
        }
        Self { log, has_real_time, keys }
    }

    /// The writes of a state: those without a commit-ts first, and the failed ones last.
    pub fn writes(&self, state: State) -> &[Version] {
        let all = &self.keys[state.key].by_value;
        let rest = &all[all.partition_point(|it| it.value < state.value)..];
        &rest[..rest.partition_point(|it| it.value == state.value)]
    }

    /// The same without the failed ones.
    pub fn candidates(&self, state: State) -> &[Version] {
        let all = self.writes(state);
        &all[..all.partition_point(|it| !it.has_failed)]
    }

    pub fn source(&self, state: State) -> Option<Source> {
        match (self.writes(state), state.value) {
            ([], ABSENT) => Some(Source::Initial),
            ([only], 1..) if !only.has_failed => Some(Source::Txn(only.txn)),
            _ => None,
        }
    }

    /// Returns true if the list that ends in a state has a transaction's last element.
    pub fn includes(&self, list: State, txn: usize) -> bool {
        let Some(write) = self.log.all[txn].written(list.key) else { return false };
        let before =
            |it: &State| Some(State { value: self.log.predecessors.get(it)?.value, ..*it });
        let length = self.log.predecessors.get(&list).map_or(0, |it| it.position + 1);
        std::iter::successors(Some(list), before).take(length).any(|it| it == write.state)
    }

    /// Returns true if one transaction was acknowledged before another began.
    pub fn precedes(&self, earlier: usize, later: usize) -> bool {
        let all = &self.log.all;
        self.has_real_time
            && all[earlier].acknowledged_ns.is_some_and(|ns| ns < all[later].invoke_ns)
    }

    /// The highest commit-ts that a read must see. Only the last for-update-ts is recorded, but a
    /// lock keeps its key unchanged until the commit.
    pub fn view_ts(&self, reader: usize, read: &Read) -> Option<u64> {
        let txn = &self.log.all[reader];
        if read.is_locking { txn.commit_ts?.checked_sub(1) } else { txn.start_ts }
    }

    /// A transaction's reads, with the keys that its scans did not return and the lists that it
    /// appended to.
    pub fn reads(&self, reader: usize) -> Vec<Read> {
        let mut absent_max = usize::MAX;
        self.reads_within(reader, &mut absent_max)
    }

    /// The same with at most so many keys that were not returned. It subtracts their number.
    pub fn reads_within(&self, reader: usize, absent_max: &mut usize) -> Vec<Read> {
        let (log, txn) = (self.log, &self.log.all[reader]);
        let mut all = txn.reads.clone();
        for scan in &txn.scans {
            let keys = log.keys.range::<Key, _>(&scan.start..);
            let keys = keys.take_while(|it| scan.end.as_ref().is_none_or(|end| it.0 < end));
            let absent = keys.filter(|it| scan.others.binary_search(it.1).is_err());
            for (_, &key) in absent.take(*absent_max) {
                *absent_max -= 1;
                let state = State { key, value: ABSENT };
                all.push(Read { state, is_locking: false, via: Via::Scan });
            }
        }
        // Without timestamps it may be another database, which appends without reading.
        let appends = txn.writes.iter().filter(|it| it.is_append && txn.commit_ts.is_some());
        let mut appended = BTreeSet::new();
        for write in appends.filter(|it| appended.insert(it.state.key)) {
            if let (Some(it), [_]) = (log.predecessors.get(&write.state), self.writes(write.state))
            {
                let state = State { value: it.value, ..write.state };
                let is_locking = txn.mode == Mode::Pessimistic;
                all.push(Read { state, is_locking, via: Via::Append(it.reader) });
            }
        }
        all.retain(|it| {
            let key = &self.keys[it.state.key];
            !(log.has_initial_value
                || log.garbled.contains(&it.state.key)
                || key.has_appends && key.has_values)
        });
        all
    }
}

/// Finds the greatest item whose position is below a bound.
pub(super) struct Greatest<T>(Vec<(u64, T)>);

impl<T: Ord + Copy> Greatest<T> {
    pub fn of(mut positioned: Vec<(u64, T)>) -> Self {
        positioned.sort_unstable();
        for at in 1..positioned.len() {
            positioned[at].1 = positioned[at].1.max(positioned[at - 1].1);
        }
        Self(positioned)
    }

    pub fn below(&self, bound: u64) -> Option<T> {
        Some(self.0[..self.0.partition_point(|it| it.0 < bound)].last()?.1)
    }
}
