//! The key count: at every scan, `certainly present ≤ count ≤ possibly present`, by name.
//!
//! In: the keys in order, and scans. Out: one [`KeyCount`] per scan. It looks at presence alone and
//! at each scan alone, so it is weaker than linearizability; its result matches a count by hand. A
//! scan costs what it returned and what changed while it ran, however many keys its range has.
//!
//! The bounds over the scan's interval are defined in [`presence`](crate::presence).

mod spans;

use std::cmp::Reverse;
use std::collections::BTreeSet;

use histories::jsonl::Text;

use crate::key_history::KeyHistory;
use crate::presence::{possibly_absent, possibly_present};
use crate::range::{Places, Scan};
use crate::verdict::KeyCount;
use spans::{Spans, Window};

/// The number of its first missing keys that every scan names.
const NAMED_MIN: usize = 16;

/// Counts the keys of every scan.
pub(crate) fn key_counts(keys: &[KeyHistory], scans: &[Scan]) -> Vec<KeyCount> {
    if scans.is_empty() {
        return Vec::new();
    }
    let places = Places::of(keys);
    let window = |scan: &Scan| {
        let bounds = scan.range.bounds(keys);
        let returned = scan.returned_within(&bounds, &places);
        Window { keys: bounds, from: scan.call.invoke, to: scan.call.finish, returned }
    };
    let windows: Vec<Window> = scans.iter().map(window).collect();
    let absent = Spans::of(keys, possibly_absent);
    let present = Spans::of(keys, possibly_present);
    let maybe_absent = absent.count_keys(&windows);
    let maybe_present = present.count_keys(&windows);
    let count = |(at, (scan, window)): (usize, (&Scan, &Window))| {
        let certainly = window.keys.len() - maybe_absent[at];
        // Nothing is known of keys that nobody asks for.
        let returned = || window.returned.iter().copied().filter(|key| !keys[*key].is_excluded);
        let found = returned().filter(|key| !absent.meets(*key, window.from, window.to)).count();
        let unexpected = returned().filter(|key| !present.meets(*key, window.from, window.to));
        KeyCount {
            event: u64::from(scan.call.event),
            invoke_ns: window.from - 1,
            finish_ns: window.to - 1,
            count: scan.returned.len() as u64,
            certainly_present: certainly as u64,
            possibly_present: maybe_present[at] as u64,
            missing: Vec::new(),
            more_missing: (certainly - found) as u64,
            unexpected: unexpected.map(|key| Text(keys[key].key.clone())).collect(),
        }
    };
    let mut counts: Vec<KeyCount> = scans.iter().zip(&windows).enumerate().map(count).collect();
    name_missing(&mut counts, &windows, &absent, keys);
    counts
}

/// Names the first keys that each scan missed, and all that it was the last to miss.
fn name_missing(counts: &mut [KeyCount], windows: &[Window], absent: &Spans, keys: &[KeyHistory]) {
    let mut wrong: Vec<_> =
        counts.iter_mut().zip(windows).filter(|(count, _)| count.more_missing > 0).collect();
    if wrong.is_empty() {
        return;
    }
    wrong.sort_by_key(|(_, window)| Reverse(window.to));
    let mut changes = absent.changes();
    // The keys that were certainly there when the scan returned, and those that no later one names.
    let mut certain: BTreeSet<usize> = (0..keys.len()).collect();
    let mut unnamed = certain.clone();
    for (count, window) in wrong {
        while let Some((_, key)) = changes.pop_if(|(time, _)| *time >= window.to) {
            if absent.meets(key, window.to, window.to) {
                certain.remove(&key);
                unnamed.remove(&key);
            } else {
                certain.insert(key);
                unnamed.insert(key);
            }
        }
        let is_missing = |key: &&usize| {
            window.returned.binary_search(key).is_err()
                && !absent.meets(**key, window.from, window.to)
        };
        let first = certain.range(window.keys.clone()).filter(is_missing).take(NAMED_MIN);
        let last_missed = unnamed.range(window.keys.clone()).filter(is_missing);
        let named: BTreeSet<usize> = first.chain(last_missed).copied().collect();
        count.more_missing -= named.len() as u64;
        for key in named {
            unnamed.remove(&key);
            count.missing.push(Text(keys[key].key.clone()));
        }
    }
}
