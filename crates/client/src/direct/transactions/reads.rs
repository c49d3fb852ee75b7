//! Point reads at a timestamp.
//!
//! A read waits for transactions that may still commit at or before its timestamp. Stale and
//! follower reads ask any replica first, and the leader if that one is not ready or met a lock.

use super::{Backoff, DirectTransactions, Met};
use crate::{ReadFrom, attempts::AttemptLog};
use histories::{Key, Value};
use proto::kvrpcpb::{
    BatchGetRequest, BatchGetResponse, Context, GetRequest, GetResponse, KvPair, LockInfo,
};
use std::collections::{BTreeMap, BTreeSet};

/// The state that a read sees, and the replicas that may serve it.
#[derive(Debug, Clone)]
pub(super) struct Snapshot {
    pub(super) ts: u64,
    is_stale: bool,
    from: ReadFrom,
    /// The start timestamps of transactions that cannot commit at or before `ts` any more.
    passed: Vec<u64>,
}

impl Snapshot {
    pub(super) fn new(ts: u64, is_stale: bool, from: ReadFrom) -> Self {
        Self { ts, is_stale, from, passed: Vec::new() }
    }

    pub(super) fn context(&self, is_first_try: bool) -> Context {
        Context {
            resolved_locks: self.passed.clone(),
            stale_read: is_first_try && self.is_stale,
            replica_read: is_first_try && !self.is_stale && self.from != ReadFrom::Leader,
            ..Default::default()
        }
    }
}

impl DirectTransactions {
    /// Returns the values of those keys that have one.
    pub(super) async fn read(
        &self,
        keys: BTreeSet<Key>,
        mut snapshot: Snapshot,
        log: &AttemptLog,
    ) -> BTreeMap<Key, Value> {
        let mut waiting: Vec<Key> = keys.into_iter().collect();
        let (mut found, mut backoff) = (BTreeMap::new(), Backoff::default());
        let mut is_first_try = true;
        while !waiting.is_empty() {
            let pending = std::mem::take(&mut waiting);
            let (mut locks, mut is_free) = (Vec::new(), true);
            let context = snapshot.context(std::mem::take(&mut is_first_try));
            for (part, pairs) in self.read_once(&pending, snapshot.ts, context, log).await {
                let Some(pairs) = pairs else {
                    (is_free, waiting) = (false, [waiting, part].concat());
                    continue;
                };
                if pairs.iter().all(|pair| pair.error.is_none()) {
                    found.extend(pairs.into_iter().map(|pair| (pair.key, pair.value)));
                    continue;
                }
                waiting.extend(part);
                locks.extend(pairs.into_iter().filter_map(|pair| pair.error?.locked));
            }
            is_free &= !locks.is_empty();
            is_free &= self.pass_locks(&locks, &mut snapshot, log).await;
            if !is_free && !waiting.is_empty() {
                backoff.wait().await;
            }
        }
        found
    }

    /// Resolves the locks that a read met. Returns true if none of them blocks it any more.
    pub(super) async fn pass_locks(
        &self,
        locks: &[LockInfo],
        snapshot: &mut Snapshot,
        log: &AttemptLog,
    ) -> bool {
        let mut is_free = true;
        for lock in locks {
            match self.resolve(lock, snapshot.ts, log).await {
                Met::Gone => {}
                Met::Passable => snapshot.passed.push(lock.lock_version),
                Met::Alive => is_free = false,
            }
        }
        is_free
    }

    /// Reads each region's part of the keys once.
    async fn read_once(
        &self,
        keys: &[Key],
        version: u64,
        context: Context,
        log: &AttemptLog,
    ) -> Vec<(Vec<Key>, Option<Vec<KvPair>>)> {
        let context = Some(context);
        if let [key] = keys {
            let request =
                |_: &[Key]| GetRequest { context: context.clone(), key: key.clone(), version };
            let pairs = |answer: GetResponse| {
                let GetResponse { error, value, not_found, .. } = answer;
                let is_there = error.is_some() || !not_found;
                is_there.then(|| KvPair { error, key: key.clone(), value }).into_iter().collect()
            };
            let answers = self.ask_once(keys, log, request).await;
            return answers.into_iter().map(|(part, it)| (part, it.map(pairs))).collect();
        }
        let request = |part: &[Key]| BatchGetRequest {
            context: context.clone(),
            keys: part.to_vec(),
            version,
        };
        let pairs = |answer: BatchGetResponse| match answer.error {
            // A lock in memory fails the whole request.
            error @ Some(_) => vec![KvPair { error, ..Default::default() }],
            None => answer.pairs,
        };
        let answers = self.ask_once(keys, log, request).await;
        answers.into_iter().map(|(part, it)| (part, it.map(pairs))).collect()
    }
}
