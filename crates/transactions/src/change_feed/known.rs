//! Tells the known bugs of the feed from other violations, by their mechanisms.
//!
//! - `feed-stale-old-value`: a store caches a key's value when a transaction locks it. If the
//!   transaction locks the key again while the region has no subscriber, the first value stays.
//! - `feed-overlapped-rollback`: the rollback of a transaction that started at the timestamp of a
//!   commit of the key writes no record, so the feed keeps that lock.

use crate::change_feed::subscription::Subscription;
use histories::{Key, jsonl::Text};
use std::{
    collections::{BTreeSet, HashMap},
    ops::Range,
};

/// The known bug behind a violation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cause {
    /// Its name in the registry.
    pub bug: &'static str,
    /// What the record shows of its mechanism.
    pub evidence: String,
}

/// The values that stores may have cached for transactions that locked a key more than once.
#[derive(Debug, Default)]
pub(crate) struct LockCache {
    /// The earlier locks whose value is not known yet: key, timestamp and start timestamp.
    locks: BTreeSet<(Key, u64, u64)>,
    /// By key and start timestamp.
    values: HashMap<(Key, u64), Vec<CachedValue>>,
}

#[derive(Debug)]
struct CachedValue {
    locked_ts: u64,
    value: Option<Text>,
}

impl LockCache {
    pub(crate) fn add_lock(&mut self, key: Key, locked_ts: u64, start_ts: u64) {
        self.locks.insert((key, locked_ts, start_ts));
    }

    /// Gives a value to the locks that were taken while it was the key's newest.
    pub(crate) fn add_value(&mut self, key: &Key, newest: Range<u64>, value: Option<&Text>) {
        if self.locks.is_empty() || newest.is_empty() {
            return;
        }
        let taken = (key.clone(), newest.start, 0)..(key.clone(), newest.end, 0);
        for (key, locked_ts, start_ts) in self.locks.extract_if(taken, |_| true) {
            let cached = CachedValue { locked_ts, value: value.cloned() };
            self.values.entry((key, start_ts)).or_default().push(cached);
        }
    }

    /// Drops the values of the transactions that started before a timestamp.
    pub fn forget(&mut self, horizon: u64) {
        self.values.retain(|(_, start_ts), _| *start_ts >= horizon);
    }

    /// Returns the cause if a transaction's wrong old value is that of one of its earlier locks.
    /// The caller must rule out that the region had a subscriber at the time of its last lock.
    pub fn explain(&self, key: &Key, start_ts: u64, old_value: Option<&Text>) -> Option<Cause> {
        let all = self.values.get(&(key.clone(), start_ts))?;
        let cached = all.iter().find(|cached| cached.value.as_ref() == old_value)?;
        let evidence = format!(
            "transaction {start_ts} locked {} at {}, when it had that value, and again after it was \
             overwritten; no subscription received both writes outside its initial scan",
            Text(key.clone()),
            cached.locked_ts
        );
        Some(Cause { bug: "feed-stale-old-value", evidence })
    }
}

/// Returns the cause if a stalled subscription waits for a lock whose rollback wrote no record.
pub(crate) fn overlapped_rollback(
    stalled: &Subscription,
    has_version: impl Fn(&Key, u64) -> bool,
) -> Option<Cause> {
    let overlapped =
        stalled.holding_prewrites().filter(|row| has_version(&row.key.0, row.start_ts));
    let row = overlapped.min_by_key(|row| (row.start_ts, &row.key))?;
    let evidence = format!(
        "the prewrite of {} by transaction {} holds the resolved timestamp, and that key has a \
         commit at the same timestamp",
        row.key, row.start_ts
    );
    Some(Cause { bug: "feed-overlapped-rollback", evidence })
}
