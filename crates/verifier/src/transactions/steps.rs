//! Rewrites scans, inserts and assertions as the reads and writes that they stand for.
//!
//! In: transactions as they were recorded. Out: the same with reads, writes, deletes, appends and
//! locks of single keys only, and with the ranges in which their scans found no further keys.

use std::collections::{BTreeMap, BTreeSet};

use histories::{Key, Scan, Seen, Step, Value};

use super::Transactions;

/// The range that a scan covered. Its snapshot has no key there but those that the transaction read
/// or wrote.
#[derive(Debug, Clone)]
pub(super) struct Gap {
    pub(super) start: Key,
    pub(super) end: Option<Key>,
    pub(super) except: BTreeSet<Key>,
}

impl Transactions {
    /// Rewrites all steps. A scan of a transaction that `is_expanded` reads every key of the history
    /// in the range that it covered. Any other reads only the keys that a [`Gap`] cannot stand for:
    /// those that its transaction names, and those that another transaction found in the same
    /// snapshot.
    pub fn simplified(mut self, is_expanded: impl Fn(u64) -> bool) -> Self {
        let mut keys = BTreeSet::new();
        for (step, seen) in self.0.values().flat_map(|txn| &txn.steps) {
            match seen {
                Some(Seen::Pairs(pairs)) => keys.extend(pairs.iter().map(|(key, _)| key.clone())),
                _ if keys.contains(step.key()) => {}
                _ => drop(keys.insert(step.key().clone())),
            }
        }
        let shared = self.found_in_shared_snapshots();
        let none = BTreeSet::new();
        for (event, txn) in &mut self.0 {
            let others = if is_expanded(*event) { &keys } else { &none };
            let found = txn.start_ts.and_then(|start| shared.get(&start)).unwrap_or(&none);
            let own: BTreeSet<Key> = txn.steps.iter().map(|(step, _)| step.key().clone()).collect();
            let absent = txn.returned.map(|_| Seen::Value(None));
            for (step, seen) in std::mem::take(&mut txn.steps) {
                match (step, seen) {
                    (Step::Scan(scan), Some(Seen::Pairs(pairs))) => {
                        match gap(&scan, &pairs, [&own, others, found]) {
                            Some(gap) => {
                                txn.steps.extend(reads(&gap.except, &pairs));
                                txn.gaps.push(gap);
                            }
                            None => txn.is_impossible = true,
                        }
                    }
                    (Step::Scan(_), _) => {}
                    (Step::Insert(key, value), _) => txn.steps.extend([
                        (Step::ReadLocked(key.clone()), absent.clone()),
                        (Step::Write(key, value), None),
                    ]),
                    // It is about the snapshot, whatever the transaction wrote before.
                    (Step::AssertAbsent(key), _) => {
                        txn.steps.insert(0, (Step::Read(key), absent.clone()));
                    }
                    (Step::WriteUnlocked(key, value), _) => {
                        txn.steps.push((Step::Write(key, value), None));
                    }
                    other => txn.steps.push(other),
                }
            }
        }
        self
    }

    /// For each start timestamp of several transactions, the keys in which they found a value.
    fn found_in_shared_snapshots(&self) -> BTreeMap<u64, BTreeSet<Key>> {
        let mut starts: Vec<u64> = self.0.values().filter_map(|txn| txn.start_ts).collect();
        starts.sort_unstable();
        let repeated = starts.windows(2).filter(|two| two[0] == two[1]);
        let mut shared: BTreeMap<_, _> = repeated.map(|two| (two[0], BTreeSet::new())).collect();
        for txn in self.0.values() {
            let Some(found) = txn.start_ts.and_then(|start| shared.get_mut(&start)) else {
                continue;
            };
            for (step, seen) in &txn.steps {
                match seen {
                    Some(Seen::Pairs(pairs)) => {
                        found.extend(pairs.iter().map(|(key, _)| key.clone()));
                    }
                    Some(Seen::Value(Some(_))) => drop(found.insert(step.key().clone())),
                    _ => {}
                }
            }
        }
        shared
    }
}

/// The range that a scan covered, except its pairs and these keys; `None` if not even a store of
/// exactly its pairs would have returned them.
fn gap(scan: &Scan, pairs: &[(Key, Value)], keys: [&BTreeSet<Key>; 3]) -> Option<Gap> {
    let mut start = scan.start.clone();
    let mut end = Some(scan.end.clone()).filter(|end| !end.is_empty());
    let is_within = |key: &Key| start <= *key && end.as_ref().is_none_or(|end| key < end);
    let is_possible = pairs.iter().all(|(key, _)| is_within(key))
        && pairs.is_sorted_by(|a, b| if scan.reverse { a.0 > b.0 } else { a.0 < b.0 })
        && (scan.limit == 0 || pairs.len() <= scan.limit as usize);
    match pairs.last().filter(|_| pairs.len() == scan.limit as usize) {
        Some((last, _)) if scan.reverse => start.clone_from(last),
        Some((last, _)) => end = Some(last.clone()),
        None => {}
    }
    let mut except: BTreeSet<Key> = pairs.iter().map(|(key, _)| key.clone()).collect();
    for keys in keys {
        let later = keys.range::<Key, _>(&start..);
        except.extend(later.take_while(|key| end.as_ref().is_none_or(|end| *key < end)).cloned());
    }
    is_possible.then_some(Gap { start, end, except })
}

/// What a scan that returned these pairs saw of some keys.
fn reads(keys: &BTreeSet<Key>, pairs: &[(Key, Value)]) -> Vec<(Step, Option<Seen>)> {
    let store: BTreeMap<&Key, &Value> = pairs.iter().map(|(key, value)| (key, value)).collect();
    let seen = |key: &Key| Seen::Value(store.get(key).map(|value| (*value).clone()));
    keys.iter().map(|key| (Step::Read(key.clone()), Some(seen(key)))).collect()
}
