//! Rewrites scans, inserts and assertions as the reads and writes that they stand for.
//!
//! In: transactions as they were recorded. Out: the same with reads, writes, deletes, appends and
//! locks of single keys only.

use std::collections::{BTreeMap, BTreeSet};

use histories::{Key, Scan, Seen, Step, Value};

use super::Transactions;

impl Transactions {
    /// Rewrites all steps. A scan reads every key of the history in the range that it covered.
    pub fn simplified(mut self) -> Self {
        let mut keys = BTreeSet::new();
        for (step, seen) in self.0.values().flat_map(|txn| &txn.steps) {
            match seen {
                Some(Seen::Pairs(pairs)) => keys.extend(pairs.iter().map(|(key, _)| key.clone())),
                _ if keys.contains(step.key()) => {}
                _ => drop(keys.insert(step.key().clone())),
            }
        }
        for txn in self.0.values_mut() {
            let absent = txn.returned.map(|_| Seen::Value(None));
            for (step, seen) in std::mem::take(&mut txn.steps) {
                match (step, seen) {
                    (Step::Scan(scan), Some(Seen::Pairs(pairs))) => {
                        match reads(&scan, &pairs, &keys) {
                            Some(reads) => txn.steps.extend(reads),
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
}

/// The reads of a scan; `None` if not even a store of exactly its pairs would have returned them.
fn reads(
    scan: &Scan,
    pairs: &[(Key, Value)],
    keys: &BTreeSet<Key>,
) -> Option<Vec<(Step, Option<Seen>)>> {
    let store: BTreeMap<&Key, &Value> = pairs.iter().map(|(key, value)| (key, value)).collect();
    let from_start = keys.range::<Key, _>(&scan.start..);
    let mut range: Vec<&Key> =
        from_start.take_while(|key| scan.end.is_empty() || **key < scan.end).collect();
    if scan.reverse {
        range.reverse();
    }
    let (mut reads, mut returned) = (Vec::new(), Vec::new());
    for key in range {
        if scan.limit > 0 && returned.len() == scan.limit as usize {
            break;
        }
        let value = store.get(key).map(|value| (*value).clone());
        returned.extend(value.clone().map(|value| (key.clone(), value)));
        reads.push((Step::Read(key.clone()), Some(Seen::Value(value))));
    }
    (returned == pairs).then_some(reads)
}
