//! Resolves the locks of other transactions.
//!
//! The primary key tells the state of a lock's transaction. If that is over, the lock is ended in
//! the same way. Asking about a transaction whose locks have expired rolls it back. For an async
//! commit all keys decide together (`async_recovery`).

use super::{calls::Session, client::DirectTransactions, errors::refused};
use crate::ClientError;
use futures::{StreamExt, stream};
use histories::Key;
use proto::{
    keys::{KeyMode, physical_ms},
    kvrpcpb::{
        Action, ApiVersion, CheckTxnStatusRequest, CommitRequest, KeyError, LockInfo, Op,
        PessimisticRollbackRequest, ResolveLockRequest, ScanLockRequest,
    },
};
use std::collections::{BTreeMap, BTreeSet};
use transactions::{Options, TransactionOption};

/// The number of decided transactions that a client remembers, as in client-go.
const DECIDED_MAX: usize = 2048;
/// The locks of a transaction with this many keys in a region are resolved for the whole region.
const LARGE_TRANSACTION: u64 = 512;

/// Who met the locks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Resolver {
    /// A read at this timestamp. It passes the locks of decided transactions, and resolves them in
    /// the background.
    Reader(u64),
    /// A request that needs the locks to be gone, with its start timestamp or 0.
    Writer(u64),
}

/// What a request can do about the locks that it met.
#[derive(Debug, Default)]
pub(super) struct Resolution {
    /// True if it must wait for a transaction.
    pub(super) is_blocked: bool,
    /// The transactions that do not commit at or before the reader's timestamp, and those that did.
    pub(super) invisible: Vec<u64>,
    pub(super) visible: Vec<u64>,
}

/// The state of a transaction.
#[derive(Debug)]
pub(super) enum Status {
    /// It committed at this timestamp; 0 = it rolled back.
    Decided(u64),
    /// The pessimistic lock that was met belongs to no running statement.
    Abandoned,
    /// It is running; `is_pushed` if it can no longer commit at or before the caller's timestamp.
    Running { is_pushed: bool },
    /// It is an async commit with this expired primary lock.
    Expired(Box<LockInfo>),
}

impl DirectTransactions {
    /// Ends the locks on these keys whose transactions are over or have expired.
    pub(crate) async fn end_left_locks(&self, keys: impl IntoIterator<Item = Key>) {
        // A read of hundreds of keys fails by one lock, and the caller has little time.
        const AT_ONCE: usize = 32;
        let max_version = self.timestamp().await;
        let end = async |key: Key| {
            let session = Session::new(self, Options::new());
            let end_key = [&key[..], &[0]].concat();
            let start_key = key.clone();
            let scan =
                ScanLockRequest { max_version, start_key, end_key, limit: 1, ..Default::default() };
            let locks = unshared(session.ask(&key, &scan).await.locks);
            let _ = session.resolve(&locks, Resolver::Writer(0)).await;
        };
        stream::iter(self.stored(keys)).for_each_concurrent(AT_ONCE, end).await;
    }

    /// Ends a transaction of another client that certainly does not take effect.
    pub(crate) async fn end_transaction(&self, start_ts: u64, keys: impl IntoIterator<Item = Key>) {
        Session::new(self, Options::new()).roll_back(start_ts, &self.stored(keys)).await;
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
        let (session, keys) = (Session::new(self, Options::new()), self.stored(keys));
        session.ask_all(&keys, &request).await.iter().all(|(_, answer)| answer.error.is_none())
    }

    /// A client's keys as stores take them.
    fn stored(&self, keys: impl IntoIterator<Item = Key>) -> Vec<Key> {
        let stored = |key: Key| match self.options.api_version {
            ApiVersion::V2 => KeyMode::Transactional.prefixed(&key),
            ApiVersion::V1 | ApiVersion::V1ttl => key,
        };
        keys.into_iter().map(stored).collect()
    }
}

impl Session {
    /// Finds out what became of the transactions of locks, and ends the locks of those that are over.
    pub(super) async fn resolve(
        &self,
        locks: &[LockInfo],
        resolver: Resolver,
    ) -> Result<Resolution, ClientError> {
        let (Resolver::Reader(caller_ts) | Resolver::Writer(caller_ts)) = resolver;
        let mut resolution = Resolution::default();
        // The keys to resolve, by start and commit timestamp and by whether all of a region's are.
        let mut ended: BTreeMap<(u64, u64, bool), Vec<Key>> = BTreeMap::new();
        let mut recovered = BTreeSet::new();
        for lock in locks {
            let start_ts = lock.lock_version;
            let mut status = self.status(lock, caller_ts, false).await?;
            if let Status::Expired(primary) = &status {
                // One recovery ends all locks of a transaction. A second would name its keys twice
                // in one request, which client-go never does, and which makes TiKV panic.
                if recovered.contains(&start_ts) {
                    continue;
                }
                if let Some((commit_ts, keys)) = self.recover_async_commit(primary).await? {
                    recovered.insert(start_ts);
                    ended.entry((start_ts, commit_ts, false)).or_default().extend(keys);
                    // client-go takes a recovered rollback as final only once the primary shows it.
                    status = match commit_ts {
                        0 if self.has(TransactionOption::ClientGo) => continue,
                        _ => self.decide(start_ts, commit_ts),
                    };
                } else {
                    status = self.status(lock, caller_ts, true).await?;
                }
            }
            match status {
                Status::Running { is_pushed: true } if resolver == Resolver::Reader(caller_ts) => {
                    resolution.invisible.push(start_ts);
                }
                Status::Running { .. } | Status::Expired(_) => resolution.is_blocked = true,
                Status::Abandoned => self.end_pessimistic_lock(lock, true).await?,
                Status::Decided(_) if is_pessimistic(lock) => {
                    self.end_pessimistic_lock(lock, true).await?;
                }
                Status::Decided(commit_ts) => {
                    match commit_ts {
                        1.. if commit_ts <= caller_ts => resolution.visible.push(start_ts),
                        _ => resolution.invisible.push(start_ts),
                    }
                    let is_whole = lock.txn_size >= LARGE_TRANSACTION
                        || self.uses(TransactionOption::RegionResolve);
                    if is_whole || lock.key != lock.primary_lock {
                        let keys = ended.entry((start_ts, commit_ts, is_whole)).or_default();
                        keys.extend((!keys.contains(&lock.key)).then(|| lock.key.clone()));
                    }
                }
            }
        }
        for (transaction, keys) in ended {
            if resolver == Resolver::Writer(caller_ts) {
                self.end_locks(&keys, transaction).await?;
            } else {
                self.in_background(move |it| async move { it.end_locks(&keys, transaction).await });
            }
        }
        Ok(resolution)
    }

    /// Asks for the state of a lock's transaction. With `is_sync` it counts as a two-phase commit.
    async fn status(
        &self,
        lock: &LockInfo,
        caller_start_ts: u64,
        is_sync: bool,
    ) -> Result<Status, ClientError> {
        if let Some(commit_ts) = self.decided(lock.lock_version) {
            return Ok(Status::Decided(commit_ts));
        }
        // With a TTL of zero, a store asks for the lock to be removed at once.
        let current_ts = if lock.lock_ttl == 0 { u64::MAX } else { self.client.timestamp().await };
        let mut question = CheckTxnStatusRequest {
            caller_start_ts,
            current_ts,
            force_sync_commit: is_sync,
            ..status_request(lock)
        };
        loop {
            let error = match self.ask_status(&question).await {
                Ok(status) => return Ok(status),
                Err(error) => error,
            };
            if error.primary_mismatch.is_some() && is_pessimistic(lock) {
                return Ok(Status::Abandoned);
            }
            if error.txn_not_found.is_none() || question.rollback_if_not_exist {
                return Err(refused(&error));
            }
            // The primary lock may be on its way, until this one expires.
            if !is_expired(lock, current_ts) {
                return Ok(Status::Running { is_pushed: false });
            }
            question.rollback_if_not_exist = true;
        }
    }

    pub(super) async fn ask_status(
        &self,
        question: &CheckTxnStatusRequest,
    ) -> Result<Status, Box<KeyError>> {
        let response = self.ask(&question.primary_key, question).await;
        let action = response.action();
        if let Some(error) = response.error {
            return Err(Box::new(error));
        }
        let is_async = |it: &LockInfo| it.use_async_commit && !question.force_sync_commit;
        Ok(match (response.lock_ttl, response.lock_info.filter(is_async), action) {
            (0, _, Action::TtlExpirePessimisticRollback | Action::LockNotExistDoNothing) => {
                Status::Abandoned
            }
            (0, ..) => self.decide(question.lock_ts, response.commit_version),
            (_, Some(primary), _) if is_expired(&primary, question.current_ts) => {
                Status::Expired(Box::new(primary))
            }
            _ => Status::Running { is_pushed: action == Action::MinCommitTsPushed },
        })
    }

    pub(super) fn decided(&self, start_ts: u64) -> Option<u64> {
        self.client.decided.lock().get(&start_ts).copied()
    }

    fn decide(&self, start_ts: u64, commit_ts: u64) -> Status {
        let mut decided = self.client.decided.lock();
        decided.insert(start_ts, commit_ts);
        if decided.len() > DECIDED_MAX {
            decided.pop_first();
        }
        Status::Decided(commit_ts)
    }

    /// Removes a pessimistic lock. It protects no value, whatever became of its transaction.
    pub(super) async fn end_pessimistic_lock(
        &self,
        lock: &LockInfo,
        may_clear_region: bool,
    ) -> Result<(), ClientError> {
        // client-go counts on the status check to have removed a primary lock.
        if lock.key == lock.primary_lock && self.has(TransactionOption::ClientGo) {
            return Ok(());
        }
        let clears_region = may_clear_region && self.uses(TransactionOption::RegionResolve);
        let request = PessimisticRollbackRequest {
            context: None,
            start_version: lock.lock_version,
            for_update_ts: Some(lock.lock_for_update_ts).filter(|ts| *ts != 0).unwrap_or(u64::MAX),
            keys: if clears_region { Vec::new() } else { vec![lock.key.clone()] },
        };
        self.ask(&lock.key, &request).await.errors.first().map(refused).map_or(Ok(()), Err)
    }

    async fn end_locks(
        &self,
        keys: &[Key],
        (start_version, commit_version, is_whole): (u64, u64, bool),
    ) -> Result<(), ClientError> {
        let request = |part: &[Key]| ResolveLockRequest {
            start_version,
            commit_version,
            keys: if is_whole { Vec::new() } else { part.to_vec() },
            ..Default::default()
        };
        let responses = self.ask_all(keys, &request).await;
        responses.iter().find_map(|(_, it)| it.error.as_ref()).map(refused).map_or(Ok(()), Err)
    }
}

/// The question about a lock's transaction, without the caller's timestamps.
pub(super) fn status_request(lock: &LockInfo) -> CheckTxnStatusRequest {
    CheckTxnStatusRequest {
        primary_key: lock.primary_lock.clone(),
        lock_ts: lock.lock_version,
        resolving_pessimistic_lock: is_pessimistic(lock),
        verify_is_primary: true,
        ..Default::default()
    }
}

/// The locks that errors name.
pub(super) fn locks_in<'a>(errors: impl IntoIterator<Item = &'a KeyError>) -> Vec<LockInfo> {
    unshared(errors.into_iter().filter_map(|error| error.locked.clone()))
}

/// Replaces each shared lock by those of its holders.
pub(super) fn unshared(locks: impl IntoIterator<Item = LockInfo>) -> Vec<LockInfo> {
    let held = |it: LockInfo| {
        if it.shared_lock_infos.is_empty() { vec![it] } else { it.shared_lock_infos }
    };
    locks.into_iter().flat_map(held).collect()
}

pub(super) fn is_pessimistic(lock: &LockInfo) -> bool {
    matches!(lock.lock_type(), Op::PessimisticLock | Op::SharedPessimisticLock)
}

fn is_expired(lock: &LockInfo, current_ts: u64) -> bool {
    physical_ms(lock.lock_version).saturating_add(lock.lock_ttl) < physical_ms(current_ts)
}
