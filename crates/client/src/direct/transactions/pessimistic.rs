//! Pessimistic locks.
//!
//! An ordinary request fails if the key has a version newer than its `for_update_ts`, and is
//! repeated with a newer one. With fair locking the store grants the lock anyway. The prewrite then
//! names the timestamp of that lock, so that a lost lock which a late request put back is noticed.

use super::{Backoff, Met, Open, features::TransactionEffect, refused};
use crate::ClientError;
use histories::{Key, Value};
use proto::kvrpcpb::{
    Assertion, Mutation, Op, PessimisticLockKeyResult, PessimisticLockKeyResultType as ResultType,
    PessimisticLockRequest, PessimisticLockWakeUpMode,
};

/// The purpose of a pessimistic lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LockFor {
    Write,
    /// The store returns the newest value.
    Read,
    /// The store refuses the lock if the key has a value.
    Insert,
}

impl Open {
    /// Locks a key. Returns its newest value if the lock is for a read.
    pub(super) async fn lock(
        &mut self,
        key: &Key,
        purpose: LockFor,
    ) -> Result<Option<Value>, ClientError> {
        let is_first_lock = self.primary.is_none();
        let primary = self.primary.get_or_insert_with(|| key.clone()).clone();
        self.for_update_ts = self.for_update_ts.max(self.start_ts);
        let mut backoff = Backoff::default();
        let value = loop {
            let request = PessimisticLockRequest {
                primary_lock: primary.clone(),
                is_first_lock,
                ..self.lock_request(key, purpose)
            };
            let mut response = self.client.ask(key, &self.log, &request).await;
            let result = response.results.pop();
            let error = response.errors.into_iter().next();
            match (result, error) {
                (Some(result), _) if result.r#type() != ResultType::LockResultFailed => {
                    break self.locked_fairly(key, result).await;
                }
                // A store without fair locking answers in this way, too.
                (None, None) => {
                    let exists = response.not_founds.first() == Some(&false);
                    break response.values.into_iter().next().filter(|_| exists);
                }
                (Some(_), None) => backoff.wait().await,
                (_, Some(error)) => {
                    if let Some(lock) = &error.locked {
                        if self.client.resolve(lock, 0, &self.log).await == Met::Alive {
                            backoff.wait().await;
                        }
                    } else if error.conflict.is_some() {
                        self.for_update_ts = self.client.timestamp().await;
                    } else {
                        return Err(refused(&error));
                    }
                }
            }
        };
        self.keep_alive(&primary);
        Ok(value)
    }

    fn lock_request(&self, key: &Key, purpose: LockFor) -> PessimisticLockRequest {
        let mut mutation = Mutation { key: key.clone(), ..Default::default() };
        mutation.set_op(Op::PessimisticLock);
        if purpose == LockFor::Insert {
            mutation.set_assertion(Assertion::NotExist);
        }
        let mut request = PessimisticLockRequest {
            mutations: vec![mutation],
            start_version: self.start_ts,
            lock_ttl: self.lock_ttl_ms(),
            for_update_ts: self.for_update_ts,
            // The store detects deadlocks.
            wait_timeout: self.client.options.rpc_timeout.as_millis() as i64 / 2,
            return_values: purpose == LockFor::Read,
            min_commit_ts: self.for_update_ts + 1,
            ..Default::default()
        };
        if self.locks_fairly {
            request.set_wake_up_mode(PessimisticLockWakeUpMode::WakeUpModeForceLock);
        }
        request
    }

    /// Notes the timestamp of a fair lock, and returns the key's value.
    async fn locked_fairly(
        &mut self,
        key: &Key,
        result: PessimisticLockKeyResult,
    ) -> Option<Value> {
        let locked_ts = self.for_update_ts.max(result.locked_with_conflict_ts);
        self.fair_locks.insert(key.clone(), locked_ts);
        if result.r#type() == ResultType::LockResultLockedWithConflict {
            self.client.features.count(TransactionEffect::LockedWithConflict);
            // TiDB retries the statement with a new timestamp, and keeps the lock.
            self.for_update_ts = self.client.timestamp().await.max(locked_ts);
        }
        result.existence.then_some(result.value)
    }
}
