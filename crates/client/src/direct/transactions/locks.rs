//! Locks of other transactions that are in the way.
//!
//! In: a lock, and who met it. Out: what can be done about it. The primary key tells the state of
//! the transaction. If that is over, its lock is ended in the same way. A transaction whose time is
//! over is rolled back by the question. Of an asynchronous commit all keys decide together.

use super::{DirectTransactions, refused};
use crate::{ApiVersion, attempts::AttemptLog};
use futures::{StreamExt, stream};
use histories::Key;
use proto::{
    keys::{KeyMode, physical_ms},
    kvrpcpb::{
        Action, BatchRollbackRequest, CheckSecondaryLocksRequest, CheckTxnStatusRequest,
        CommitRequest, LockInfo, Op, PessimisticRollbackRequest, ResolveLockRequest,
        ScanLockRequest,
    },
};

/// The fate of a lock that was met.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Met {
    /// It is gone.
    Gone,
    /// It stays, but can no longer be committed at or before the reader's timestamp.
    Passable,
    /// It stays.
    Alive,
}

impl DirectTransactions {
    /// Ends the locks on these keys whose transactions are over, or whose time is.
    pub(crate) async fn end_left_locks(&self, keys: impl IntoIterator<Item = Key>) {
        // A read of hundreds of keys fails by one lock, and whoever looks has little time.
        const AT_ONCE: usize = 32;
        let max_version = self.timestamp().await;
        let end = async |key: Key| {
            let log = AttemptLog::default();
            let end_key = [&key[..], &[0]].concat();
            let start_key = key.clone();
            let scan =
                ScanLockRequest { max_version, start_key, end_key, limit: 1, ..Default::default() };
            for lock in self.ask(&key, &log, &scan).await.locks {
                self.resolve(&lock, 0, &log).await;
            }
        };
        stream::iter(self.stored(keys)).for_each_concurrent(AT_ONCE, end).await;
    }

    /// Ends a transaction of another client that certainly does not take effect.
    pub(crate) async fn end_transaction(&self, start_ts: u64, keys: impl IntoIterator<Item = Key>) {
        self.roll_back(start_ts, self.stored(keys)).await;
    }

    /// Commits the prewritten keys of another client's transaction. Returns true if all of them are
    /// committed now, by this request or before.
    pub(crate) async fn commit_again(
        &self,
        (start_version, commit_version): (u64, u64),
        keys: impl IntoIterator<Item = Key>,
    ) -> bool {
        let request = |part: &[Key]| CommitRequest {
            start_version,
            commit_version,
            keys: part.to_vec(),
            ..Default::default()
        };
        let answers = self.ask_all(self.stored(keys), &AttemptLog::default(), request).await;
        answers.iter().all(|(_, answer)| answer.error.is_none())
    }

    /// Rolls a transaction back on these keys, so that none is locked, now or later.
    pub(super) async fn roll_back(&self, start_version: u64, keys: Vec<Key>) {
        let request = |part: &[Key]| BatchRollbackRequest {
            start_version,
            keys: part.to_vec(),
            ..Default::default()
        };
        self.ask_all(keys, &AttemptLog::default(), request).await;
    }

    /// A client's keys as stores take them.
    fn stored(&self, keys: impl IntoIterator<Item = Key>) -> Vec<Key> {
        let stored = |key: Key| match self.options.api_version {
            ApiVersion::V2 => KeyMode::Transactional.prefixed(&key),
            ApiVersion::V1 | ApiVersion::V1ttl => key,
        };
        keys.into_iter().map(stored).collect()
    }

    /// Finds out what became of a lock's transaction, and ends the lock if that is over.
    /// `reader_ts` is the timestamp of a read that met it; 0 = a writer did.
    pub(super) async fn resolve(&self, lock: &LockInfo, reader_ts: u64, log: &AttemptLog) -> Met {
        // With a TTL of zero, a store asks for the lock to be removed at once.
        self.resolve_lock(lock, reader_ts, lock.lock_ttl == 0, log).await
    }

    /// Like [`Self::resolve`]. With `force`, every lock counts as expired.
    pub(super) async fn resolve_lock(
        &self,
        lock: &LockInfo,
        reader_ts: u64,
        force: bool,
        log: &AttemptLog,
    ) -> Met {
        let (mut rollback_if_not_exist, mut force_sync_commit) = (false, false);
        loop {
            let current_ts = if force { u64::MAX } else { self.timestamp().await };
            let question = CheckTxnStatusRequest {
                primary_key: lock.primary_lock.clone(),
                lock_ts: lock.lock_version,
                caller_start_ts: reader_ts,
                current_ts,
                rollback_if_not_exist,
                force_sync_commit,
                resolving_pessimistic_lock: lock.lock_type() == Op::PessimisticLock,
                ..Default::default()
            };
            let status = self.ask(&lock.primary_lock, log, &question).await;
            if let Some(error) = &status.error {
                // The primary lock may be on its way, until the time of this one is over.
                let is_missing = error.txn_not_found.is_some() && !rollback_if_not_exist;
                if !is_missing || !is_expired(lock, current_ts) {
                    return Met::Alive;
                }
                rollback_if_not_exist = true;
                continue;
            }
            if status.lock_ttl == 0 {
                return self.end_lock(lock, status.commit_version, log).await;
            }
            let primary = status.lock_info.as_ref().filter(|primary| primary.use_async_commit);
            if let Some(primary) = primary.filter(|it| is_expired(it, current_ts))
                && !force_sync_commit
            {
                if self.end_async_commit(primary, log).await {
                    return Met::Gone;
                }
                force_sync_commit = true;
                continue;
            }
            let is_pushed = status.action() == Action::MinCommitTsPushed;
            return if is_pushed { Met::Passable } else { Met::Alive };
        }
    }

    /// Ends one lock of a transaction that is over; it was rolled back if `commit_version` is 0.
    async fn end_lock(&self, lock: &LockInfo, commit_version: u64, log: &AttemptLog) -> Met {
        let (key, start_version) = (&lock.key, lock.lock_version);
        if lock.lock_type() == Op::PessimisticLock {
            // It protects no value, so it is removed whatever became of its transaction.
            let request = PessimisticRollbackRequest {
                start_version,
                for_update_ts: lock.lock_for_update_ts,
                keys: vec![key.clone()],
                ..Default::default()
            };
            self.ask(key, log, &request).await;
            return Met::Gone;
        }
        self.resolve_keys(vec![key.clone()], (start_version, commit_version), log).await
    }

    async fn resolve_keys(
        &self,
        keys: Vec<Key>,
        (start_version, commit_version): (u64, u64),
        log: &AttemptLog,
    ) -> Met {
        let request = |part: &[Key]| ResolveLockRequest {
            start_version,
            commit_version,
            keys: part.to_vec(),
            ..Default::default()
        };
        let responses = self.ask_all(keys, log, request).await;
        let Some(error) = responses.into_iter().find_map(|(_, response)| response.error) else {
            return Met::Gone;
        };
        // The lock may stay forever, so the history gets the store's reason.
        let why = format!("the lock of {start_version} was not resolved: {}", refused(&error));
        log.end(&log.begin(None, None), Some(why));
        Met::Alive
    }

    /// Ends an asynchronous commit whose client is gone: it is committed if every key is locked.
    /// Returns false if some lock is an ordinary one, so that the primary key alone decides.
    async fn end_async_commit(&self, primary: &LockInfo, log: &AttemptLog) -> bool {
        let start_version = primary.lock_version;
        let question = |part: &[Key]| CheckSecondaryLocksRequest {
            start_version,
            keys: part.to_vec(),
            ..Default::default()
        };
        let answers = self.ask_all(primary.secondaries.clone(), log, question).await;
        let is_ordinary = |lock: &LockInfo| !lock.use_async_commit;
        if answers.iter().any(|(_, answer)| answer.locks.iter().any(is_ordinary)) {
            return false;
        }
        // A key without its lock is committed already, or was never locked and never will be.
        let missing = answers.iter().filter(|(part, answer)| answer.locks.len() < part.len());
        let decided = missing.map(|(_, answer)| answer.commit_ts).max();
        let locks = answers.iter().flat_map(|(_, answer)| &answer.locks);
        let latest = locks.map(|lock| lock.min_commit_ts).chain([primary.min_commit_ts]).max();
        let commit_version = decided.or(latest).unwrap_or_default();
        let mut keys = primary.secondaries.clone();
        keys.push(primary.key.clone());
        self.resolve_keys(keys, (start_version, commit_version), log).await;
        true
    }
}

/// Returns true if the time of a lock is over.
fn is_expired(lock: &LockInfo, current_ts: u64) -> bool {
    physical_ms(lock.lock_version).saturating_add(lock.lock_ttl) < physical_ms(current_ts)
}
