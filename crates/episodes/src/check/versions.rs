//! The committed versions of each key, from the MVCC records at the end of a trace.

use std::collections::BTreeMap;

use plan::episodes::episode::KeyName;

use crate::trace::{Event, Record, Trace};

/// The committed puts and deletes of each key, oldest first, including those that GC removed.
pub(super) struct Versions<'a>(pub(super) BTreeMap<KeyName, Vec<&'a Record>>);

impl<'a> Versions<'a> {
    pub(super) fn of(trace: &'a Trace) -> Self {
        let collected = trace.events.iter().filter_map(|event| match event {
            Event::Collected(before, _) => Some(before),
            _ => None,
        });
        let mut all: BTreeMap<KeyName, Vec<&Record>> = BTreeMap::new();
        for (key, records) in collected.chain([&trace.records]).flatten() {
            let versions = all.entry(*key).or_default();
            versions.extend(records.iter().filter(|record| record.is_version()));
            versions.sort_by_key(|record| record.commit_ts);
            versions.dedup_by_key(|record| record.commit_ts);
        }
        Self(all)
    }

    pub(super) fn of_key(&self, key: KeyName) -> impl DoubleEndedIterator<Item = &'a Record> {
        self.0.get(&key).into_iter().flatten().copied()
    }

    /// The version that a read at this timestamp sees.
    pub(super) fn at(&self, key: KeyName, ts: u64) -> Option<&'a Record> {
        self.of_key(key).rfind(|version| version.commit_ts <= ts)
    }

    pub(super) fn value_at(&self, key: KeyName, ts: u64) -> Option<&'a str> {
        self.at(key, ts)?.value.as_deref()
    }
}
