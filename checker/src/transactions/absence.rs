//! The deletes that a read of absence may have seen.
//!
//! In: a history with timestamps, and one such read. Out: the deletes that a [part](super::part) of
//! the history needs in order to keep the read. Without timestamps it needs all deletes of the key.

use std::collections::BTreeMap;

use crate::call::ABSENT;

use super::recorded::{Fate, Recorded, Saw};
use super::{
    moment::{self, Moment},
    timestamps::acknowledged::Acknowledged,
    versions::accesses::Accesses,
};

/// The writes of the keys that have deletes.
pub(super) struct Deletes<'a> {
    recorded: &'a Recorded,
    accesses: &'a Accesses,
    keys: BTreeMap<u32, Writes>,
}

#[derive(Default)]
struct Writes {
    /// The commit of each acknowledged write, its transaction, and true if it deletes; sorted.
    known: Vec<(Moment, u32, bool)>,
    /// The delete of unknown outcome that may commit first, and that moment.
    unknown: Option<(Moment, u32)>,
    /// True if an acknowledged write has no timestamp.
    is_incomplete: bool,
}

impl<'a> Deletes<'a> {
    pub(super) fn of(recorded: &'a Recorded, accesses: &'a Accesses, real_time: bool) -> Self {
        let mut keys: BTreeMap<u32, Writes> = BTreeMap::new();
        let mut acknowledged = None;
        for write in accesses.writes.iter().filter(|it| accesses.deleted[it.key as usize]) {
            let (txn, is_delete) = (&recorded.all[write.txn as usize], write.last == ABSENT);
            let writes = keys.entry(write.key).or_default();
            match (txn.fate, txn.commit_ts.and_then(moment::commit)) {
                (Fate::Unknown, _) if is_delete => {
                    let all = acknowledged.get_or_insert_with(|| Acknowledged::of(recorded));
                    let earliest = all.before(txn).filter(|_| real_time).map_or(0, |it| it.0);
                    writes.unknown =
                        writes.unknown.into_iter().chain([(earliest, write.txn)]).min();
                }
                (Fate::Unknown, _) => {}
                (Fate::Committed, Some(commit)) => {
                    writes.known.push((commit, write.txn, is_delete));
                }
                _ => writes.is_incomplete = true,
            }
        }
        for writes in keys.values_mut() {
            writes.known.sort_unstable();
        }
        Self { recorded, accesses, keys }
    }

    /// The transactions whose deletes explain a transaction's reads of an absent key if any do;
    /// `None` if timestamps do not tell. The earliest delete of unknown outcome stands for all
    /// others: it can commit wherever they can.
    pub(super) fn sources(&self, reader: u32, key: u32) -> Option<Vec<u32>> {
        let writes = self.keys.get(&key).filter(|writes| !writes.is_incomplete)?;
        let all = &self.recorded.all;
        let txn = &all[reader as usize];
        let reads = &self.accesses.reads;
        let reads = reads[reads.partition_point(|it| (it.txn, it.key) < (reader, key))..].iter();
        let mut sources = Vec::new();
        for read in reads.take_while(|it| (it.txn, it.key) == (reader, key)) {
            if read.saw != Saw::Value(ABSENT) {
                continue;
            }
            // The first and the last moment at which it may have read.
            let (first, last) = if txn.is_latest {
                let of = |it: &&(Moment, u32, bool)| &all[it.1 as usize];
                let before = writes.known.iter().rfind(|it| of(it).finish < txn.invoke);
                let after = writes.known.iter().find(|it| of(it).invoke > txn.finish);
                (
                    before.map_or(0, |it| it.0),
                    after.map_or(Moment::MAX, |it| it.0.saturating_sub(1)),
                )
            } else if read.at_commit {
                let commit = moment::commit(txn.commit_ts?)?;
                (commit.saturating_sub(1), commit)
            } else {
                let start = moment::start(txn.start_ts?)?;
                (start, start)
            };
            let newest = writes.known.partition_point(|it| it.0 <= first).saturating_sub(1);
            let visible = writes.known[newest..].iter().take_while(|it| it.0 <= last);
            sources.extend(visible.filter(|it| it.2 && it.1 != reader).map(|it| it.1));
            sources.extend(writes.unknown.filter(|it| it.0 < last).map(|it| it.1));
        }
        Some(sources)
    }
}
