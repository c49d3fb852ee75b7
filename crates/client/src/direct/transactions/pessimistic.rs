//! Pessimistic locks, statement by statement, as TiDB takes them through client-go.
//!
//! An ordinary request fails if the key has a version newer than its `for_update_ts`. The statement
//! then gives up its locks and is retried with a newer one. With fair locking the store grants the
//! lock anyway, and a retry keeps the locks that it needs again. The prewrite names the timestamp of
//! each such lock, so that a lost lock which a late request put back is noticed.

use super::{
    Backoff, MANAGED_TTL,
    buffer::Lock,
    calls::{Session, Tries},
    errors::{refused, shown},
    features::Pace,
    locks::{Resolver, locks_in},
    open::{Granted, Locking, Open},
};
use crate::logs::effects::TransactionEffect;
use crate::{Cause, ClientError};
use futures::future::{BoxFuture, join_all};
use histories::{Key, Value};
use proto::kvrpcpb::{
    Assertion, Mutation, Op, PessimisticLockKeyResultType as ResultType, PessimisticLockRequest,
    PessimisticLockResponse, PessimisticLockWakeUpMode, PessimisticRollbackRequest,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Weak,
};
use transactions::{TransactionOption, evidence::WAIT_MS_MAX};

/// A script's statement fails after this many attempts. A workload's has a deadline instead.
const ATTEMPTS_MAX: u32 = 4;
/// The time for which a script's lock request waits in the store, with `lock-waits`.
const SCRIPT_WAIT_MS: i64 = 100;

/// The purpose of a pessimistic lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Write,
    /// The store returns the newest value.
    Read,
    /// The store refuses the lock if the key has a value.
    Insert,
    /// The store locks the key only if it has a value.
    IfExists,
    Share,
}

/// Why an attempt failed.
#[derive(Debug)]
enum Failure {
    /// The request met a newer version, so it locked nothing.
    Conflict(ClientError),
    /// Another transaction holds the lock.
    Busy(ClientError),
    Fatal(ClientError),
}

impl Open {
    /// Locks keys. Returns the values that the stores sent.
    pub(super) async fn lock(
        &mut self,
        keys: &[Key],
        purpose: Purpose,
    ) -> Result<BTreeMap<Key, Option<Value>>, ClientError> {
        let (mut backoff, mut attempts) = (Backoff::default(), 0);
        let is_new = keys.iter().any(|key| self.lock_on(key).is_none());
        if is_new && self.session.uses(TransactionOption::NewLockTs) {
            self.for_update_ts = self.session.client.timestamp().await;
        }
        while is_new
            && purpose != Purpose::Share
            && self.has_short_waits()
            && self.session.client.features.chance(70)
        {
            self.lock_in_vain(keys).await?;
        }
        loop {
            let error = match self.attempt(keys, purpose).await {
                Ok(granted) => {
                    self.finish_statement();
                    let known = |(key, it): (Key, Granted)| {
                        Some((key, if it.exists? { Some(it.value?) } else { None }))
                    };
                    return Ok(granted.into_iter().filter_map(known).collect());
                }
                Err(Failure::Fatal(error)) => return Err(error),
                Err(Failure::Conflict(error)) => error,
                Err(Failure::Busy(error)) => {
                    backoff.wait().await;
                    error
                }
            };
            attempts += 1;
            if self.pace == Pace::ClientGo && attempts == ATTEMPTS_MAX {
                return Err(error);
            }
            self.retry_statement().await;
        }
    }

    /// Locks the keys of several statements in one request, as TiDB does for several rows.
    pub(super) async fn lock_together(
        &mut self,
        mut purposes: BTreeMap<Key, Purpose>,
    ) -> Result<(), ClientError> {
        purposes.retain(|key, _| self.buffer.get(key).is_none_or(|it| it.op().is_none()));
        if purposes.len() < 2 || !self.session.uses(TransactionOption::MixedLocks) {
            return Ok(());
        }
        let reads = purposes.values().any(|it| *it == Purpose::Read);
        let keys: Vec<Key> = purposes.keys().cloned().collect();
        purposes.retain(|_, it| *it == Purpose::Insert);
        self.locking.inserted = purposes.into_keys().collect();
        let mut values =
            self.lock(&keys, if reads { Purpose::Read } else { Purpose::Write }).await?;
        for key in std::mem::take(&mut self.locking.inserted) {
            self.buffer.entry(key.clone()).or_default().must_be_absent = true;
            values.entry(key).or_default();
        }
        self.locking.ahead.extend(values);
        Ok(())
    }

    fn has_short_waits(&self) -> bool {
        self.pace != Pace::ClientGo && self.session.has(TransactionOption::ShortWaits)
    }

    /// Takes locks and releases them at once, as a statement does that fails and is retried.
    async fn lock_in_vain(&mut self, keys: &[Key]) -> Result<(), ClientError> {
        let is_new = |key: &&Key| {
            let Locking { current, previous, .. } = &self.locking;
            self.lock_on(key).is_none()
                && !current.contains_key(*key)
                && !previous.contains_key(*key)
        };
        let keys: BTreeSet<Key> = keys.iter().filter(is_new).cloned().collect();
        let keys = Vec::from_iter(keys);
        let Some(first) = keys.first() else { return Ok(()) };
        let is_fair = self.session.has(TransactionOption::FairLocking) && keys.len() == 1;
        let primary = self.primary.clone();
        self.primary.get_or_insert_with(|| first.clone());
        self.for_update_ts = self.for_update_ts.max(self.start_ts);
        let granted = self.request_locks(&keys, Purpose::Write, is_fair).await;
        self.primary = primary;
        match granted {
            Ok(granted) => {
                let newest = granted.values().map(|it| it.at);
                self.locking.newest_ts = newest.fold(self.locking.newest_ts, u64::max);
            }
            Err(Failure::Fatal(error)) => return Err(error),
            Err(Failure::Conflict(_) | Failure::Busy(_)) => {}
        }
        let up_to = self.for_update_ts.max(self.locking.newest_ts);
        self.session.unlock(&keys, self.start_ts, up_to).await;
        self.for_update_ts = self.session.client.timestamp().await.max(self.locking.newest_ts);
        Ok(())
    }

    /// Locks keys for a statement that is then retried, whether that succeeds or not.
    pub(super) async fn first_attempt(&mut self, keys: &[Key]) -> Result<(), ClientError> {
        self.session.uses(TransactionOption::StatementRetries);
        let together =
            if self.session.has(TransactionOption::FairLocking) { 1 } else { usize::MAX };
        for keys in keys.chunks(together) {
            match self.attempt(keys, Purpose::Write).await {
                Ok(_) => {}
                Err(Failure::Fatal(error)) => return Err(error),
                Err(Failure::Conflict(_) | Failure::Busy(_)) => break,
            }
        }
        self.retry_statement().await;
        Ok(())
    }

    /// Returns true if the primary key can no longer change.
    pub(super) fn has_settled_primary(&self) -> bool {
        self.primary.is_some() && !self.locking.chose_primary
    }

    fn lock_on(&self, key: &Key) -> Option<Lock> {
        self.buffer.get(key)?.lock
    }

    async fn attempt(
        &mut self,
        keys: &[Key],
        purpose: Purpose,
    ) -> Result<BTreeMap<Key, Granted>, Failure> {
        let is_shared = |key: &&Key| self.lock_on(key) == Some(Lock::Shared);
        if let Some(key) = keys.iter().find(is_shared).filter(|_| purpose != Purpose::Share) {
            let why = format!("the shared lock on {} cannot be upgraded", shown(key));
            return Err(Failure::Fatal(ClientError::new(Cause::RefusedByClient, why)));
        }
        let is_fair = self.session.has(TransactionOption::FairLocking)
            && keys.len() == 1
            && purpose != Purpose::Share;
        if !is_fair {
            self.finish_statement();
        }
        let is_new =
            |key: &&Key| self.lock_on(key).is_none() && !self.locking.current.contains_key(*key);
        let keys: BTreeSet<Key> = keys.iter().filter(is_new).cloned().collect();
        let keys: Vec<Key> = keys.into_iter().collect();
        let Some(first) = keys.first() else { return Ok(BTreeMap::new()) };
        let chooses_primary = self.primary.is_none();
        let primary = self.primary.get_or_insert_with(|| first.clone()).clone();
        self.locking.chose_primary |= chooses_primary && is_fair;
        self.for_update_ts = self.for_update_ts.max(self.start_ts);
        let requested = match self.kept_lock(first, purpose) {
            Some(kept) => Ok(BTreeMap::from([(first.clone(), kept)])),
            None => self.request_locks(&keys, purpose, is_fair).await,
        };
        let is_locked = |it: &Granted| purpose != Purpose::IfExists || it.exists == Some(true);
        let has_locks = requested.as_ref().is_ok_and(|granted| granted.values().any(is_locked));
        if has_locks {
            self.keep_alive(&primary);
        } else if chooses_primary {
            (self.primary, self.heartbeats) = (None, None);
        }
        let granted = requested.inspect_err(|failure| {
            if keys.len() > 1 || !matches!(failure, Failure::Conflict(_)) {
                self.unlock(keys.clone());
            }
        })?;
        for (key, lock) in granted.iter().filter(|(_, it)| is_locked(it)) {
            self.locking.newest_ts = self.locking.newest_ts.max(lock.at);
            if is_fair {
                self.locking.current.insert(key.clone(), lock.clone());
            } else {
                let entry = self.buffer.entry(key.clone()).or_default();
                let mode = if purpose == Purpose::Share { Lock::Shared } else { Lock::Exclusive };
                (entry.lock, entry.exists) = (Some(mode), lock.exists);
            }
        }
        if granted.values().any(|lock| lock.has_conflict) {
            self.session.client.features.count(TransactionEffect::LockedWithConflict);
            let why = format!("{} was written since the statement began", shown(first));
            return Err(Failure::Conflict(ClientError::new(Cause::StoreMessage, why)));
        }
        Ok(granted)
    }

    /// Takes the last attempt's lock on a key, and returns it if it needs no new request.
    fn kept_lock(&mut self, key: &Key, purpose: Purpose) -> Option<Granted> {
        let kept = self.locking.previous.remove(key)?;
        let Locking { chose_primary, previous_primary, .. } = &self.locking;
        let has_same_primary = !chose_primary || *previous_primary == self.primary;
        let is_enough = match purpose {
            Purpose::Write | Purpose::Share => true,
            Purpose::Read => kept.value.is_some() || kept.exists == Some(false),
            Purpose::Insert => kept.exists == Some(false),
            Purpose::IfExists => kept.exists == Some(true),
        };
        (has_same_primary && is_enough).then_some(Granted { has_conflict: false, ..kept })
    }

    async fn retry_statement(&mut self) {
        self.unlock_unneeded();
        self.locking.previous = std::mem::take(&mut self.locking.current);
        let chose_primary = std::mem::take(&mut self.locking.chose_primary);
        self.locking.previous_primary = self.primary.take_if(|_| chose_primary);
        self.for_update_ts = self.session.client.timestamp().await.max(self.locking.newest_ts);
    }

    /// Keeps the fair locks of the statement's last attempt until the commit.
    pub(super) fn finish_statement(&mut self) {
        self.unlock_unneeded();
        (self.locking.chose_primary, self.locking.previous_primary) = (false, None);
        for (key, lock) in std::mem::take(&mut self.locking.current) {
            let entry = self.buffer.entry(key).or_default();
            (entry.lock, entry.exists) = (Some(Lock::Exclusive), lock.exists);
            entry.locked_at = Some(lock.at);
        }
        if self.primary.is_none() {
            self.heartbeats = None;
        }
    }

    fn unlock_unneeded(&mut self) {
        let keys = std::mem::take(&mut self.locking.previous).into_keys().collect();
        self.unlock(keys);
    }

    /// Removes pessimistic locks in the background. A later statement may lock the keys again, at a
    /// newer timestamp.
    pub(super) fn unlock(&self, keys: Vec<Key>) {
        let (start_ts, for_update_ts) =
            (self.start_ts, self.for_update_ts.max(self.locking.newest_ts));
        if !keys.is_empty() {
            self.session.in_background(move |session| async move {
                session.unlock(&keys, start_ts, for_update_ts).await;
            });
        }
    }

    async fn request_locks(
        &mut self,
        keys: &[Key],
        purpose: Purpose,
        is_fair: bool,
    ) -> Result<BTreeMap<Key, Granted>, Failure> {
        let session = &self.session;
        let usual = session.client.options.rpc_timeout.as_millis() as i64 / 2;
        let wait_timeout = match self.pace {
            Pace::ClientGo if session.uses(TransactionOption::LockWaits) => SCRIPT_WAIT_MS,
            Pace::ClientGo => -1,
            _ if session.client.logger.get().is_some() => usual.min(WAIT_MS_MAX as i64),
            _ => usual,
        };
        let has_locks = self.buffer.values().any(|entry| entry.lock.is_some())
            || !self.locking.current.is_empty()
            || !self.locking.previous.is_empty();
        let mut request = PessimisticLockRequest {
            primary_lock: self.primary.clone().unwrap_or_default(),
            start_version: self.start_ts,
            for_update_ts: self.for_update_ts,
            is_first_lock: !has_locks && keys.len() == 1,
            wait_timeout,
            return_values: matches!(purpose, Purpose::Read | Purpose::IfExists),
            check_existence: session.has(TransactionOption::Assertions),
            lock_only_if_exists: purpose == Purpose::IfExists,
            min_commit_ts: self.for_update_ts + 1,
            ..Default::default()
        };
        if is_fair && session.uses(TransactionOption::FairLocking) {
            request.set_wake_up_mode(PessimisticLockWakeUpMode::WakeUpModeForceLock);
        }
        match purpose {
            Purpose::IfExists => _ = session.uses(TransactionOption::LockIfExists),
            Purpose::Share => _ = session.uses(TransactionOption::SharedLocks),
            Purpose::Write | Purpose::Read | Purpose::Insert => {}
        }
        self.locking.requested.extend(keys.iter().cloned());
        self.lock_regions(keys, purpose, &request).await
    }

    /// Locks the primary key's region first, and then the others concurrently.
    fn lock_regions<'a>(
        &'a self,
        keys: &'a [Key],
        purpose: Purpose,
        request: &'a PessimisticLockRequest,
    ) -> BoxFuture<'a, Result<BTreeMap<Key, Granted>, Failure>> {
        Box::pin(async move {
            let (first, others) = self.session.primary_first(keys, &request.primary_lock).await;
            let mut granted = BTreeMap::new();
            if let Some(first) = first {
                granted = self.lock_batch(&first, purpose, request).await?;
            }
            let others = others.iter().map(|keys| self.lock_batch(keys, purpose, request));
            for locks in join_all(others).await {
                granted.extend(locks?);
            }
            Ok(granted)
        })
    }

    async fn lock_batch(
        &self,
        keys: &[Key],
        purpose: Purpose,
        common: &PessimisticLockRequest,
    ) -> Result<BTreeMap<Key, Granted>, Failure> {
        let op =
            if purpose == Purpose::Share { Op::SharedPessimisticLock } else { Op::PessimisticLock };
        let is_inserted = |key| purpose == Purpose::Insert || self.locking.inserted.contains(key);
        let mutation = |key| Mutation {
            op: op.into(),
            key: Key::clone(key),
            assertion: if is_inserted(key) { Assertion::NotExist } else { Assertion::None }.into(),
            ..Default::default()
        };
        let features = &self.session.client.features;
        let is_brief = self.has_short_waits() && self.session.uses(TransactionOption::ShortWaits);
        let request = || PessimisticLockRequest {
            wait_timeout: if is_brief {
                features.short_wait().as_millis() as i64
            } else {
                common.wait_timeout
            },
            mutations: keys.iter().map(mutation).collect(),
            lock_ttl: self.lock_ttl_ms(MANAGED_TTL),
            ..common.clone()
        };
        loop {
            let Some(response) = self.session.ask_batch(keys, &mut Tries::default(), request).await
            else {
                return self.lock_regions(keys, purpose, common).await;
            };
            if let Some(error) = response.errors.iter().find(|error| error.locked.is_none()) {
                return Err(match error {
                    _ if error.conflict.is_some() => Failure::Conflict(refused(error)),
                    _ => Failure::Fatal(refused(error)),
                });
            }
            let has_failed =
                response.results.iter().any(|it| it.r#type() == ResultType::LockResultFailed);
            if response.errors.is_empty() && !has_failed {
                let granted = granted(keys, common, response);
                self.record_relocks(&granted);
                return Ok(granted);
            }
            // client-go does not ask about a lock that has just changed hands.
            if is_brief && features.chance(95) {
                continue;
            }
            let locks = locks_in(&response.errors);
            let resolved = self.session.resolve(&locks, Resolver::Writer(0)).await;
            if resolved.map_err(Failure::Fatal)?.is_blocked {
                let why = format!("{} is locked", shown(&locks[0].key));
                return Err(Failure::Busy(ClientError::new(Cause::StoreMessage, why)));
            }
        }
    }

    /// Records the keys that this transaction had locked before, since a store's change feed may
    /// keep the value that they had then.
    fn record_relocks(&self, granted: &BTreeMap<Key, Granted>) {
        let Some(log) = self.session.client.relock_log.get().and_then(Weak::upgrade) else {
            return;
        };
        let mut granted_at = self.locking.granted_at.lock();
        for (key, lock) in granted {
            if let Some(locked_ts) = granted_at.insert(key.clone(), lock.at) {
                log.record_relock(key, self.start_ts, locked_ts);
            }
        }
    }
}

fn granted(
    keys: &[Key],
    request: &PessimisticLockRequest,
    response: PessimisticLockResponse,
) -> BTreeMap<Key, Granted> {
    let plain = Granted { at: request.for_update_ts, ..Granted::default() };
    let PessimisticLockResponse { results, values, not_founds, .. } = response;
    let lock = |index: usize| match results.get(index) {
        Some(result) => {
            let has_conflict = result.r#type() == ResultType::LockResultLockedWithConflict;
            let has_value = has_conflict || request.return_values;
            Granted {
                exists: (has_value || request.check_existence).then_some(result.existence),
                value: (has_value && result.existence).then(|| result.value.clone()),
                at: plain.at.max(result.locked_with_conflict_ts),
                has_conflict,
            }
        }
        None => Granted {
            exists: not_founds.get(index).map(|is_absent| !is_absent),
            value: values.get(index).cloned(),
            ..plain.clone()
        },
    };
    keys.iter().enumerate().map(|(index, key)| (key.clone(), lock(index))).collect()
}

impl Session {
    /// Groups keys by region, with the batch that has the primary key apart.
    pub(super) async fn primary_first(
        &self,
        keys: &[Key],
        primary: &Key,
    ) -> (Option<Vec<Key>>, Vec<Vec<Key>>) {
        let mut batches = self.batches(keys).await;
        let first = batches.iter().position(|batch| batch.contains(primary));
        (first.map(|index| batches.remove(index)), batches)
    }

    /// Removes a transaction's pessimistic locks up to a timestamp.
    pub(super) async fn unlock(&self, keys: &[Key], start_version: u64, for_update_ts: u64) {
        let request = |part: &[Key]| PessimisticRollbackRequest {
            start_version,
            for_update_ts,
            keys: part.to_vec(),
            ..Default::default()
        };
        self.ask_all(keys, &request).await;
    }
}
