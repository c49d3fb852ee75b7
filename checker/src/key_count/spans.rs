//! Spans of time for each key, and the number of keys in a range that have one during a scan.
//!
//! In: disjoint spans for each key. Out: counts, from one sweep over time. Keys are named by their
//! places in the order of all keys.

use std::ops::Range;

use rayon::prelude::*;

use crate::call::Call;
use crate::key_history::KeyHistory;
use crate::presence::Span;

/// The keys that a scan covered, and its closed interval.
pub(super) struct Window {
    pub(super) keys: Range<usize>,
    pub(super) from: u64,
    pub(super) to: u64,
    /// The covered keys that it returned, ascending.
    pub(super) returned: Vec<usize>,
}

/// The spans of each key, in the order of time.
pub(super) struct Spans(Vec<Vec<Span>>);

/// The beginning of a span.
struct Start {
    time: u64,
    key: usize,
    /// The end of the key's previous span.
    previous: Option<u64>,
}

impl Spans {
    pub(super) fn of(keys: &[KeyHistory], spans: fn(&[Call]) -> Vec<Span>) -> Self {
        Self(keys.par_iter().map(|key| spans(&key.calls)).collect())
    }

    /// Returns true if a key has a span at some moment of a closed interval.
    pub(super) fn meets(&self, key: usize, from: u64, to: u64) -> bool {
        let spans = &self.0[key];
        let first = spans.get(spans.partition_point(|span| span.to < from));
        first.is_some_and(|span| span.from <= to)
    }

    /// For each window, the number of its keys that it [meets](Self::meets).
    pub(super) fn count_keys(&self, windows: &[Window]) -> Vec<usize> {
        let mut starts = Vec::new();
        let mut ends = Vec::new();
        for (key, spans) in self.0.iter().enumerate() {
            let mut previous = None;
            for span in spans {
                starts.push(Start { time: span.from, key, previous });
                ends.push((span.to, key));
                previous = Some(span.to);
            }
        }
        starts.sort_unstable_by_key(|start| start.time);
        ends.sort_unstable_by_key(|(time, _)| *time);
        let mut order: Vec<usize> = (0..windows.len()).collect();
        order.sort_by_key(|at| windows[*at].from);

        let mut counts = vec![0; windows.len()];
        let mut current = PrefixSums(vec![0; self.0.len() + 1]);
        let mut started = 0;
        let mut ends = ends.into_iter().peekable();
        for at in order {
            let Window { keys, from, to, .. } = &windows[at];
            while let Some(start) = starts.get(started).filter(|start| start.time <= *from) {
                current.add(start.key, 1);
                started += 1;
            }
            while let Some((_, key)) = ends.next_if(|(time, _)| time < from) {
                current.add(key, -1);
            }
            let during = starts[started..].iter().take_while(|start| start.time <= *to);
            let further =
                during.filter(|start| keys.contains(&start.key) && start.previous < Some(*from));
            let at_first = current.below(keys.end) - current.below(keys.start);
            counts[at] = at_first as usize + further.count();
        }
        counts
    }

    /// The last moment before each beginning of a span, and each end, with its key; ascending.
    pub(super) fn changes(&self) -> Vec<(u64, usize)> {
        let mut changes = Vec::new();
        for (key, spans) in self.0.iter().enumerate() {
            let times = spans.iter().flat_map(|span| [span.from.saturating_sub(1), span.to]);
            changes.extend(times.map(|time| (time, key)));
        }
        changes.sort_unstable();
        changes
    }
}

/// A number for each key, as a Fenwick tree.
struct PrefixSums(Vec<i32>);

impl PrefixSums {
    fn add(&mut self, key: usize, amount: i32) {
        let mut node = key + 1;
        while let Some(sum) = self.0.get_mut(node) {
            *sum += amount;
            node += 1 << node.trailing_zeros();
        }
    }

    fn below(&self, key: usize) -> i32 {
        let mut sum = 0;
        let mut node = key;
        while node > 0 {
            sum += self.0[node];
            node &= node - 1;
        }
        sum
    }
}
