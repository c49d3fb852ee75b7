//! Reads the raw keys of a store that crashed in TiKV's consistency check, before it catches up.
//!
//! Later writes or a snapshot would replace its wrong data, so the other stores are paused while it
//! restarts. Its copy then lags, and only the history can tell which of its differences are wrong.
//! Transactional keys cannot be read without a leader.

use super::{replica_comparison::VALUE_BYTES_MAX, replica_scans::scans};
use crate::stage::Stage;
use histories::{
    Key,
    fault::{ReplicaComparison, ReplicaDifference, ReplicaEntry},
    jsonl::Text,
};
use nemesis::{Cluster as _, StoreId, TargetError};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    time::Duration,
};
use targets::under_test::UnderTest;
use tokio::time::timeout;

/// The time for reading a copy, and for comparing it.
const READ_WITHIN: Duration = Duration::from_secs(10);
/// This bounds the memory for a copy.
const PAGES_MAX: usize = 64;

/// A store's keys as they were before it caught up.
pub(super) struct CrashedCopy {
    store: StoreId,
    /// The ranges that it could read.
    ranges: Vec<Range<Key>>,
    entries: BTreeMap<Key, ReplicaEntry>,
}

impl CrashedCopy {
    /// Restarts the stores, and reads the copy of the first.
    pub async fn restart_and_read(
        stage: &Stage<'_, UnderTest>,
        crashed: Vec<StoreId>,
        keys: Range<Key>,
    ) -> Result<Self, TargetError> {
        let cluster = &stage.cluster;
        let mut copy = Self { store: crashed[0], ranges: Vec::new(), entries: BTreeMap::new() };
        let lost: Vec<_> = cluster.lost_processes().iter().filter_map(|it| it.store).collect();
        let mut others = cluster.store_ids().await;
        others.retain(|store| !lost.contains(store));
        let is_isolated = cluster.pause(others.clone()).await.is_ok();
        let restarted = cluster.restart_diverged(crashed).await;
        if is_isolated && restarted.is_ok() {
            let _ = timeout(READ_WITHIN, copy.read(stage, keys)).await;
        }
        cluster.resume(others).await?;
        restarted.map(|()| copy)
    }

    async fn read(&mut self, stage: &Stage<'_, UnderTest>, keys: Range<Key>) {
        let client = stage.direct_library();
        let scan = scans(stage, keys.end.clone());
        let mut start = keys.start;
        while start < keys.end && self.ranges.len() < PAGES_MAX {
            let page = client.scan_store_locally(scan(start.clone()), self.store).await;
            let Ok(mut page) = page else { return };
            if let Some(Ok(entries)) = page.pages.remove(&self.store) {
                self.entries.extend(entries);
                self.ranges.push(start..page.until.clone());
            }
            start = page.until;
        }
    }

    /// Returns the first keys on which it differs from what their leaders have now.
    pub async fn differences(&self, stage: &Stage<'_, UnderTest>) -> Vec<ReplicaDifference> {
        let client = stage.direct_library();
        let mut all = Vec::new();
        let compare = async {
            for range in &self.ranges {
                let scan = scans(stage, range.end.clone());
                let mut start = range.start.clone();
                while start < range.end {
                    let page = client.scan_replicas_locally(scan(start.clone())).await;
                    let Ok(page) = page else { break };
                    if let Some(Ok(current)) = page.pages.get(&page.leader) {
                        let entries = self.differing(start..page.until.clone(), current);
                        all.extend(entries.into_iter().map(|(key, entry)| ReplicaDifference {
                            region: page.region,
                            key: Text(key),
                            leader: page.leader,
                            replicas: vec![(self.store, entry)],
                            at_ns: None,
                        }));
                    }
                    start = page.until;
                }
            }
        };
        let _ = timeout(READ_WITHIN, compare).await;
        all.truncate(ReplicaComparison::BEFORE_CATCHING_UP_MAX);
        all
    }

    /// Its entries in a range that are not the current ones.
    fn differing(
        &self,
        range: Range<Key>,
        current: &BTreeMap<Key, ReplicaEntry>,
    ) -> Vec<(Key, ReplicaEntry)> {
        let own = self.entries.range(range).map(|(key, _)| key);
        let keys: BTreeSet<&Key> = own.chain(current.keys()).collect();
        let differing = keys.into_iter().filter(|key| self.entries.get(*key) != current.get(*key));
        let with_entry = |key: &Key| {
            let mut entry = self.entries.get(key).cloned().unwrap_or(ReplicaEntry::Absent);
            if let ReplicaEntry::Value(value) = &mut entry {
                value.0.truncate(VALUE_BYTES_MAX);
            }
            (key.clone(), entry)
        };
        differing.map(with_entry).collect()
    }
}
