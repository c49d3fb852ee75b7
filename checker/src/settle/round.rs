//! One round of settling: all keys, the scans that ended, and the values that no call needs any
//! more.
//!
//! In: a history so far, its keys in the order of their numbers, and a moment before which nothing
//! more will come. Out: the same history with fewer calls. A key first gets the calls that follow
//! for it from scans and deletions of ranges. A scan or deletion that may still concern a key that
//! no event has named yet holds all settling back to its own beginning.

use std::cmp::Reverse;

use rayon::prelude::*;

use crate::call::{ABSENT, Call, IMPOSSIBLE, ValueId};
use crate::history::History;
use crate::key_count::key_counts;
use crate::key_history::KeyHistory;
use crate::{range_calls, settle};

impl History {
    /// Settles as much as possible, at least `calls_min` calls of a key at once, and returns the
    /// number of calls left. Nothing that is invoked before `quiet` may come any more.
    pub(crate) fn settle(&mut self, quiet: u64, calls_min: usize) -> usize {
        let before = self.not_before_open_ranges(quiet);
        self.close_ranges(before);
        let held = self.held();
        self.keys.par_iter_mut().for_each(|key| settle::settle(key, before, calls_min));
        // If nothing was forgotten, every value is still in use.
        if self.held() < held {
            self.forget_values();
        }
        self.held()
    }

    /// The number of calls that are held.
    pub(crate) fn held(&self) -> usize {
        self.keys.iter().map(|key| key.calls.len()).sum()
    }

    /// The latest moment before which every scan and every deletion of a range ended that began
    /// before it.
    fn not_before_open_ranges(&self, quiet: u64) -> u64 {
        let scans = self.scans.iter().map(|scan| scan.call);
        let ranges = self.delete_ranges.iter().map(|deleted| deleted.call);
        let mut calls: Vec<Call> = scans.chain(ranges).filter(|call| !call.is_unknown()).collect();
        calls.sort_unstable_by_key(|call| Reverse(call.finish));
        let mut before = quiet;
        for call in calls {
            if call.finish >= before {
                before = before.min(call.invoke);
            }
        }
        before
    }

    /// Gives the keys the calls that follow from the scans and deletions of ranges that began before
    /// a moment, and counts those scans. Of these, only deletions of unknown outcome are still open.
    fn close_ranges(&mut self, before: u64) {
        self.settled_until = self.settled_until.max(before);
        let scans: Vec<_> = self.scans.extract_if(.., |scan| scan.call.invoke < before).collect();
        let deletes: Vec<_> =
            self.delete_ranges.extract_if(.., |delete| delete.call.invoke < before).collect();
        if scans.is_empty() && deletes.is_empty() {
            return;
        }
        let calls = scans.iter().map(|it| it.call).chain(deletes.iter().map(|it| it.call));
        let ended = calls.filter(|call| !call.is_unknown()).map(|call| call.finish).max();
        self.ranges_until = self.ranges_until.max(ended.map_or(0, |ended| ended + 1));
        self.keys.sort_unstable_by(|a, b| a.key.cmp(&b.key));
        range_calls::distribute(&mut self.keys, &scans, &deletes, self.range_detail);
        self.counted.extend(key_counts(&self.keys, &scans));
        self.keys.sort_unstable_by_key(|key| key.number);
        // A deletion of unknown outcome still concerns keys and writes that come later.
        self.delete_ranges.extend(deletes.into_iter().filter(|delete| delete.call.is_unknown()));
    }

    /// Keeps only the values that a call mentions, and numbers them anew.
    fn forget_values(&mut self) {
        let renamed: Vec<_> = self.keys.par_iter_mut().map(renumber).collect();
        self.values.retain(|key, value| {
            Some(renamed[key as usize][value as usize]).filter(|new| *new != ABSENT)
        });
    }
}

/// Numbers a key's values without gaps. Returns each new number, or `ABSENT` for an unused value.
fn renumber(key: &mut KeyHistory) -> Vec<ValueId> {
    let mut renamed = vec![ABSENT; key.values as usize + 1];
    for value in mentioned(key) {
        renamed[*value as usize] = *value;
    }
    key.values = 0;
    for new in renamed.iter_mut().filter(|it| **it != ABSENT) {
        key.values += 1;
        *new = key.values;
    }
    for value in mentioned(key) {
        *value = renamed[*value as usize];
    }
    renamed
}

/// Iterates over every mention of a value by a call on a key.
fn mentioned(key: &mut KeyHistory) -> impl Iterator<Item = &mut ValueId> {
    let calls = key.calls.iter_mut().chain(&mut key.failed);
    let values = calls.flat_map(|call| [&mut call.expects, &mut call.writes]);
    values.filter(|value| **value != ABSENT && **value < IMPOSSIBLE)
}
