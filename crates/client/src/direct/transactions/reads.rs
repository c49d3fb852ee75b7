//! Point reads at a timestamp.
//!
//! A read waits for transactions that may still commit at or before its timestamp. Stale and
//! follower reads ask any replica first, and the leader if that one is not ready or met a lock.

use super::{
    Backoff,
    calls::Session,
    errors::refused,
    locks::{Resolver, locks_in},
};
use crate::{ClientError, ReadFrom};
use histories::{Key, Value};
use proto::kvrpcpb::{
    BatchGetRequest, BatchGetResponse, Context, GetRequest, GetResponse, IsolationLevel, KeyError,
    KvPair,
};
use std::collections::{BTreeMap, BTreeSet};
use transactions::TransactionOption;

/// The state that a read sees, and the replicas that may serve it.
#[derive(Debug, Clone)]
pub(super) struct Snapshot {
    pub(super) ts: u64,
    is_stale: bool,
    is_from_replicas: bool,
    /// The start timestamps of transactions that cannot commit at or before `ts` any more, and of
    /// those that did.
    invisible: Vec<u64>,
    visible: Vec<u64>,
}

impl Snapshot {
    pub(super) fn new(ts: u64, is_stale: bool, session: &Session) -> Self {
        let is_from_replicas = session.client.client.options.replica_read != ReadFrom::Leader
            || session.uses(TransactionOption::FollowerReads);
        // A pipelined transaction would wait for its own locks.
        let own = session.has(TransactionOption::Pipelined).then_some(ts);
        Self { ts, is_stale, is_from_replicas, invisible: Vec::from_iter(own), visible: Vec::new() }
    }

    pub(super) fn at(&self, ts: u64) -> Self {
        Self { ts, invisible: Vec::new(), visible: Vec::new(), ..*self }
    }

    pub(super) fn context(&self, is_first_try: bool) -> Context {
        Context {
            resolved_locks: self.invisible.clone(),
            committed_locks: self.visible.clone(),
            stale_read: is_first_try && self.is_stale,
            replica_read: is_first_try && !self.is_stale && self.is_from_replicas,
            ..Default::default()
        }
    }
}

impl Session {
    /// Returns the values of those keys that have one.
    pub(super) async fn read(
        &self,
        keys: &[Key],
        snapshot: &mut Snapshot,
    ) -> Result<BTreeMap<Key, Value>, ClientError> {
        let mut waiting: BTreeSet<Key> = keys.iter().cloned().collect();
        let (mut found, mut backoff) = (BTreeMap::new(), Backoff::default());
        let (mut is_first_try, mut first_lock) = (true, None);
        while !waiting.is_empty() {
            let keys = Vec::from_iter(std::mem::take(&mut waiting));
            let mut context = snapshot.context(is_first_try);
            let checks_ts = std::mem::take(&mut is_first_try)
                && !snapshot.is_stale
                // A follower does not make this check on the leader's in-memory locks.
                && !snapshot.is_from_replicas
                && self.uses(TransactionOption::CheckTsReads);
            if checks_ts {
                context.set_isolation_level(IsolationLevel::RcCheckTs);
            }
            let mut errors: Vec<KeyError> = Vec::new();
            for (part, pairs) in self.read_once(&keys, snapshot.ts, context).await {
                if pairs.iter().all(|pair| pair.error.is_none()) {
                    found.extend(pairs.into_iter().map(|pair| (pair.key, pair.value)));
                } else {
                    waiting.extend(part);
                    errors.extend(pairs.into_iter().filter_map(|pair| pair.error));
                }
            }
            // TiDB retries a read that failed its check, without the check.
            errors.retain(|error| !(checks_ts && error.conflict.is_some()));
            if let Some(error) = errors.iter().find(|error| error.locked.is_none()) {
                return Err(refused(error));
            }
            let locks = locks_in(&errors);
            let Some(lock) = locks.first() else { continue };
            // A lock that came after a read at the maximum timestamp began cannot precede it.
            if snapshot.ts == u64::MAX
                && *first_lock.get_or_insert(lock.lock_version) != lock.lock_version
            {
                snapshot.invisible.push(lock.lock_version);
                continue;
            }
            let resolution = self.resolve(&locks, Resolver::Reader(snapshot.ts)).await?;
            let is_new =
                |ts: &u64| !snapshot.invisible.contains(ts) && !snapshot.visible.contains(ts);
            let has_learned = resolution.invisible.iter().chain(&resolution.visible).any(is_new);
            snapshot.invisible.extend(resolution.invisible);
            snapshot.visible.extend(resolution.visible);
            if resolution.is_blocked || !has_learned {
                backoff.wait().await;
            }
        }
        Ok(found)
    }

    async fn read_once(
        &self,
        keys: &[Key],
        version: u64,
        context: Context,
    ) -> Vec<(Vec<Key>, Vec<KvPair>)> {
        let (context, need_commit_ts) =
            (Some(context), self.uses(TransactionOption::CommitTsReads));
        if let [key] = keys {
            let request = GetRequest { context, key: key.clone(), version, need_commit_ts };
            let GetResponse { error, value, not_found, commit_ts, .. } =
                self.ask(key, &request).await;
            let is_there = error.is_some() || !not_found;
            let pair = is_there.then(|| KvPair { error, key: key.clone(), value, commit_ts });
            return vec![(keys.to_vec(), Vec::from_iter(pair))];
        }
        let request = |part: &[Key]| BatchGetRequest {
            context: context.clone(),
            keys: part.to_vec(),
            version,
            need_commit_ts,
        };
        let pairs = |response: BatchGetResponse| match response.error {
            // A lock in memory fails the whole request.
            error @ Some(_) => vec![KvPair { error, ..Default::default() }],
            None => response.pairs,
        };
        let responses = self.ask_all(keys, &request).await;
        responses.into_iter().map(|(part, it)| (part, pairs(it))).collect()
    }
}
