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
//! missed may appear later in the history. If they cover many more keys than they return, only
//! [selected](super::gaps) reads of absence remain.

use std::ops::Range;

use histories::Scan;

use super::gaps;
use crate::call::{ABSENT, ValueId};
use crate::range_calls::RangeDetail;
use crate::transactions::recorded::{Fate, Recorded, Saw, Scanned, What};

/// With [`RangeDetail::Bounded`], the keys that all scans together may cover and still read each:
/// a fixed number, and one for each step and returned pair.
const COVERED_MIN: usize = 1 << 15;
const COVERED_PER_STEP: usize = 4;

/// A read of absence: a scan, and the place of a key in the order of all keys.
pub(crate) type Absence = (u32, u32);

/// An access to one key.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Access {
    Read { saw: Saw, locked: bool, via: Via },
    Write(ValueId),
    Append(ValueId),
    Lock,
}

/// The step that a read comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Via {
    Get,
    Scan,
    Insert,
    Assertion,
    Lock,
}

/// Lowers the transactions of one history.
#[derive(Debug, Default)]
pub(crate) struct Lowering {
    /// All keys in the order of their bytes; none if there are no scans.
    keys: Vec<u32>,
    /// The place of each key in that order.
    places: Vec<u32>,
    /// The places that each scan covered, and those that it reads, ascending, if it does not read all.
    covered: Vec<Range<usize>>,
    selected: Option<Vec<Vec<u32>>>,
}

impl Lowering {
    /// `added` are reads of absence that must not be left out.
    pub(crate) fn of(recorded: &Recorded, added: &[Absence]) -> Self {
        let count = if recorded.scans.is_empty() { 0 } else { recorded.key_count };
        let mut keys: Vec<u32> = (0..count).collect();
        keys.sort_unstable_by_key(|key| recorded.key_bytes(*key));
        let mut places = vec![0; keys.len()];
        for (place, key) in (0..).zip(&keys) {
            places[*key as usize] = place;
        }
        let mut lowering = Self { keys, places, covered: Vec::new(), selected: None };
        lowering.covered =
            recorded.scans.iter().map(|scan| lowering.covered_by(recorded, scan)).collect();
        let pairs: usize = recorded.scans.iter().map(|scan| scan.pairs.len()).sum();
        let covered_max = match recorded.range_detail {
            RangeDetail::Decisive => 0,
            RangeDetail::Bounded => COVERED_MIN + COVERED_PER_STEP * (recorded.acts.len() + pairs),
            RangeDetail::Full => usize::MAX,
        };
        if lowering.covered.iter().map(Range::len).sum::<usize>() > covered_max {
            let mut selected = gaps::select(recorded, &lowering.places, &lowering.covered);
            for (scan, place) in added {
                selected[*scan as usize].push(*place);
            }
            for places in &mut selected {
                places.sort_unstable();
            }
            lowering.selected = Some(selected);
        }
        lowering
    }

    /// Returns true if reads of absence may be left out.
    pub(crate) fn is_abridged(&self) -> bool {
        self.selected.is_some()
    }

    /// The place of a key, in a history that has scans.
    pub(crate) fn place(&self, key: u32) -> u32 {
        self.places[key as usize]
    }

    /// The number of keys below a bound.
    pub(crate) fn below(&self, recorded: &Recorded, bound: &[u8]) -> usize {
        let is_below = |key: &u32| recorded.key_bytes(*key) < bound;
        if bound.is_empty() { 0 } else { self.keys.partition_point(is_below) }
    }

    /// The places that a scan covered.
    pub(crate) fn covered(&self, scan: u32) -> Range<u32> {
        let Range { start, end } = self.covered[scan as usize];
        start as u32..end as u32
    }

    /// Returns true if a scan covered a place, and its read of that place is left out.
    pub(crate) fn omits(&self, recorded: &Recorded, (scan, place): Absence) -> bool {
        if !self.covered(scan).contains(&place) {
            return false;
        }
        let Scanned { request, pairs, .. } = &recorded.scans[scan as usize];
        let returned = pairs.binary_search_by(|(key, _)| {
            let order = self.place(*key).cmp(&place);
            if request.reverse { order.reverse() } else { order }
        });
        let is_selected = |all: &Vec<Vec<u32>>| all[scan as usize].binary_search(&place).is_ok();
        returned.is_err() && !self.selected.as_ref().is_none_or(is_selected)
    }

    /// Replaces `accesses` with those of a transaction, each with its key.
    pub(crate) fn lower(&self, recorded: &Recorded, txn: usize, accesses: &mut Vec<(u32, Access)>) {
        accesses.clear();
        let acts = recorded.acts(txn);
        // The conditions of a transaction of unknown outcome are as unknown as its reads.
        let is_unknown = recorded.all[txn].fate == Fate::Unknown;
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
                    let reads = self.reads(recorded, scan).into_iter();
                    let reads =
                        reads.map(|(key, it)| (key, read(Saw::Value(it), false, Via::Scan)));
                    accesses.extend(reads);
                }
            }
        }
    }

    /// The values that a scan saw, with their keys, in its order; nothing if it is malformed.
    pub(crate) fn reads(&self, recorded: &Recorded, number: u32) -> Vec<(u32, ValueId)> {
        let scan = &recorded.scans[number as usize];
        if scan.malformed.is_some() {
            return Vec::new();
        }
        let mut reads = scan.pairs.clone();
        let absent = |place: usize| (self.keys[place], ABSENT);
        match &self.selected {
            Some(all) => {
                reads.extend(all[number as usize].iter().map(|place| absent(*place as usize)));
            }
            None => reads.extend(self.covered[number as usize].clone().map(absent)),
        }
        // The sort is stable, so a returned pair stays and the absence of its key goes.
        reads.sort_by_key(|(key, _)| self.places[*key as usize]);
        reads.dedup_by_key(|(key, _)| *key);
        if scan.request.reverse {
            reads.reverse();
        }
        reads
    }

    /// The places of the keys that a scan covered; none if it is malformed.
    fn covered_by(&self, recorded: &Recorded, scan: &Scanned) -> Range<usize> {
        if scan.malformed.is_some() {
            return 0..0;
        }
        let Scan { start, end, limit, reverse } = &scan.request;
        let first = self.below(recorded, start);
        let end =
            if end.is_empty() { self.keys.len() } else { self.below(recorded, end).max(first) };
        // A scan that reached its limit says nothing of the keys behind its last pair.
        let last = scan.pairs.last().filter(|_| scan.pairs.len() == *limit as usize);
        match last.map(|(key, _)| self.places[*key as usize] as usize) {
            Some(last) if *reverse => last..end,
            Some(last) => first..last + 1,
            None => first..end,
        }
    }
}
