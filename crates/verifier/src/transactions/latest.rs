//! Checks that each read at the maximum timestamp is ordered in real time with the scans that found
//! its key absent.
//!
//! In: transactions with [gaps](super::steps), and an order that was walked before. Out: nothing, or
//! the first error. A scan before a write of the key must not have been invoked after a read that
//! follows the write had returned. The same holds with the order and time reversed.

use std::collections::HashSet;

use histories::{Key, Mode};

use super::steps::Gap;
use super::{Transactions, Txn};

/// An event, its transaction, and true for the commit.
type Moment<'a> = (u64, &'a Txn, bool);

impl Transactions {
    pub(super) fn order_gaps_with_latest_reads(&self, order: &[u64]) -> Result<(), String> {
        let mut keys: Vec<&Key> = self.0.values().filter_map(Txn::latest_key).collect();
        if keys.is_empty() {
            return Ok(());
        }
        keys.sort_unstable();
        keys.dedup();
        let mut started = HashSet::new();
        let mut moments: Vec<Moment<'_>> =
            order.iter().map(|event| (*event, &self.0[event], !started.insert(event))).collect();
        let begin = |txn: &Txn| if matches!(txn.mode, Mode::Stale(_)) { 0 } else { txn.invoked };
        let end = |txn: &Txn| txn.returned.unwrap_or(u64::MAX);
        sweep(&keys, &moments, |txn| (begin(txn), end(txn)))?;
        moments.reverse();
        sweep(&keys, &moments, |txn| (u64::MAX - end(txn), u64::MAX - begin(txn)))
    }
}

/// `span` gives the first and the last time of a transaction.
fn sweep(
    keys: &[&Key],
    moments: &[Moment<'_>],
    span: impl Fn(&Txn) -> (u64, u64),
) -> Result<(), String> {
    // For each key the latest beginning of a scan: of all so far, and of those before its last write.
    let mut scanned = Maxima(vec![0; 2 * keys.len()]);
    let mut before_write = vec![0; keys.len()];
    let place = |key: &Key| keys.binary_search(&key).ok();
    for &(event, txn, is_commit) in moments {
        let (begin, end) = span(txn);
        if is_commit {
            for key in txn.writes().filter_map(place) {
                before_write[key] = scanned.get(key);
            }
        } else if let Some(key) = txn.latest_key().and_then(place) {
            if txn.returned.is_some() && end < before_write[key] {
                return Err(format!(
                    "the read of event {event} contradicts the real-time order of a scan of its key"
                ));
            }
        } else {
            for gap in &txn.gaps {
                scanned.raise_gap(keys, gap, begin);
            }
        }
    }
    Ok(())
}

/// A number for each key, as a binary tree whose second half are the keys. A key's number is the
/// greatest on its way to the root.
struct Maxima(Vec<u64>);

impl Maxima {
    fn get(&self, key: usize) -> u64 {
        let leaf = self.0.len() / 2 + key;
        let path = std::iter::successors(Some(leaf), |node| (*node > 1).then_some(node / 2));
        path.map(|node| self.0[node]).fold(0, u64::max)
    }

    fn raise_gap(&mut self, keys: &[&Key], gap: &Gap, number: u64) {
        let mut from = keys.partition_point(|key| **key < gap.start);
        let end = gap.end.as_ref().map_or(keys.len(), |end| keys.partition_point(|key| *key < end));
        for except in gap.except.iter().filter_map(|key| keys.binary_search(&key).ok()) {
            self.raise(from, except, number);
            from = except + 1;
        }
        self.raise(from, end, number);
    }

    fn raise(&mut self, from: usize, end: usize, number: u64) {
        let leaves = self.0.len() / 2;
        let (mut from, mut end) = (leaves + from, leaves + end);
        while from < end {
            if from % 2 == 1 {
                self.0[from] = self.0[from].max(number);
            }
            if end % 2 == 1 {
                self.0[end - 1] = self.0[end - 1].max(number);
            }
            (from, end) = (from.div_ceil(2), end / 2);
        }
    }
}
