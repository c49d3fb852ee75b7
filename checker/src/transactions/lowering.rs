//! Lowers the steps of a transaction to reads, writes and locks of single keys.
//!
//! In: recorded steps. Out: [`Access`]es, the only form that the checks know.
//!
//! | step | accesses |
//! |---|---|
//! | scan | a read of each key of the history in the covered range; of absence if it was not returned |
//! | insert | a locking read of absence, then a write |
//! | assert-absent | a read of absence, before the transaction's own writes |
//! | unlocked write | a write |
//!
//! Scans are lowered when they are checked, not when they are recorded, because the key that a scan
//! missed may appear later in the history.

use std::ops::RangeBounds;

use histories::{Key, Scan, Value};

use crate::call::{ABSENT, ValueId};

use super::recorded::{Fate, Recorded, Saw, What};

/// An access to one key.
#[derive(Debug, Clone, Copy)]
pub(super) enum Access {
    Read { saw: Saw, locked: bool, via: Via },
    Write(ValueId),
    Append(ValueId),
    Lock,
}

/// The step that a read comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Via {
    Get,
    Scan,
    Insert,
    Assertion,
    Lock,
}

/// A scan of a committed transaction.
#[derive(Debug, Clone)]
pub(super) struct Scanned {
    pub(super) request: Scan,
    /// The keys and values, in the order returned.
    pub(super) pairs: Vec<(u32, ValueId)>,
    /// The first pair that is wrong in every state of the store, and why.
    pub(super) malformed: Option<(usize, &'static str)>,
}

/// Finds the first pair of a response that is wrong in every state of the store.
pub(super) fn malformed(scan: &Scan, pairs: &[(Key, Value)]) -> Option<(usize, &'static str)> {
    (0..pairs.len()).find_map(|at| {
        let key = &pairs[at].0;
        let previous = at.checked_sub(1).map(|previous| &pairs[previous].0);
        let why = if !RangeBounds::<Key>::contains(&scan.bounds(), key) {
            "outside its range"
        } else if previous == Some(key) {
            "twice"
        } else if previous.is_some_and(|previous| (previous < key) == scan.reverse) {
            "out of order"
        } else if scan.limit > 0 && at >= scan.limit as usize {
            "beyond its limit"
        } else {
            return None;
        };
        Some((at, why))
    })
}

/// Lowers the transactions of one history.
pub(super) struct Lowering<'a> {
    recorded: &'a Recorded,
    /// All keys in the order of their bytes; none if there are no scans.
    keys: Vec<u32>,
}

impl<'a> Lowering<'a> {
    pub(super) fn of(recorded: &'a Recorded) -> Self {
        let count = if recorded.scans.is_empty() { 0 } else { recorded.key_count };
        let mut keys: Vec<u32> = (0..count).collect();
        keys.sort_unstable_by_key(|key| recorded.key_bytes(*key));
        Self { recorded, keys }
    }

    /// Replaces `accesses` with those of a transaction, each with its key.
    pub(super) fn lower(&self, txn: usize, accesses: &mut Vec<(u32, Access)>) {
        accesses.clear();
        let acts = self.recorded.acts(txn);
        // The conditions of a transaction of unknown outcome are as unknown as its reads.
        let is_unknown = self.recorded.all[txn].fate == Fate::Unknown;
        let absent = if is_unknown { Saw::Unsaid } else { Saw::Value(ABSENT) };
        let read = |saw, locked, via| Access::Read { saw, locked, via };
        let asserted = acts.iter().filter(|act| act.what == What::AssertAbsent);
        accesses.extend(asserted.map(|act| (act.key, read(absent, false, Via::Assertion))));
        for act in acts {
            let mut push = |access| accesses.push((act.key, access));
            match act.what {
                What::Read { saw, locked } => push(read(saw, locked, Via::Get)),
                What::Write(value) | What::WriteUnlocked(value) => push(Access::Write(value)),
                What::Append(value) => push(Access::Append(value)),
                What::Insert(value) => {
                    push(read(absent, true, Via::Insert));
                    push(Access::Write(value));
                }
                What::Lock => push(Access::Lock),
                What::AssertAbsent => {}
                What::Scan(scan) => {
                    let reads = self.reads(&self.recorded.scans[scan as usize]).into_iter();
                    let reads =
                        reads.map(|(key, it)| (key, read(Saw::Value(it), false, Via::Scan)));
                    accesses.extend(reads);
                }
            }
        }
    }

    /// The value that a scan saw of each key that it covered; nothing if it is malformed.
    pub(super) fn reads(&self, scan: &Scanned) -> Vec<(u32, ValueId)> {
        if scan.malformed.is_some() {
            return Vec::new();
        }
        let Scan { start, end, limit, reverse } = &scan.request;
        let below =
            |bound: &[u8]| self.keys.partition_point(|it| self.recorded.key_bytes(*it) < bound);
        let first = below(start);
        let end = if end.is_empty() { self.keys.len() } else { below(end).max(first) };
        let mut pairs = scan.pairs.iter().peekable();
        let is_full = *limit > 0 && scan.pairs.len() == *limit as usize;
        let mut reads = Vec::new();
        for at in 0..end - first {
            // A scan that reached its limit says nothing of the keys behind its last pair.
            if is_full && pairs.peek().is_none() {
                break;
            }
            let key = self.keys[if *reverse { end - 1 - at } else { first + at }];
            reads.push(pairs.next_if(|pair| pair.0 == key).copied().unwrap_or((key, ABSENT)));
        }
        reads
    }
}
