//! Pessimistic locks, which a transaction takes before it writes.
//!
//! In: keys, and the timestamp (`for_update_ts`) as of which the transaction believes to know them.
//! Out: locks, and the newest values on request. A key that has a newer version is refused: the
//! client asks for a new timestamp and tries again, without losing its transaction.

use super::{
    errors::{self, KeyRefusal},
    evaluation::Evaluation,
    keys,
    records::LockRecord,
};
use proto::kvrpcpb::{
    Assertion, LockInfo, Op, PessimisticLockRequest, PessimisticLockResponse,
    PessimisticRollbackRequest, write_conflict::Reason,
};

impl Evaluation<'_> {
    /// Locks keys, all or none.
    pub fn lock_keys(
        &mut self,
        request: &PessimisticLockRequest,
    ) -> Result<PessimisticLockResponse, KeyRefusal> {
        let mut response = PessimisticLockResponse::default();
        for mutation in &request.mutations {
            let must_be_new = mutation.assertion() == Assertion::NotExist;
            let value = self.lock_key(request, &mutation.key, must_be_new)?;
            if request.return_values || request.check_existence {
                response.not_founds.push(value.is_none());
            }
            if request.return_values {
                response.values.push(value.unwrap_or_default());
            }
        }
        Ok(response)
    }

    fn lock_key(
        &mut self,
        request: &PessimisticLockRequest,
        user_key: &[u8],
        must_be_new: bool,
    ) -> Result<Option<Vec<u8>>, KeyRefusal> {
        let (start_ts, for_update_ts) = (request.start_version, request.for_update_ts);
        let key = keys::encoded(user_key);
        // These read the key, and may leave no lock that keeps a commit from overtaking the read.
        if must_be_new || request.lock_only_if_exists {
            self.raise_max_ts(for_update_ts);
        }
        let mut lock = LockRecord {
            info: LockInfo {
                primary_lock: request.primary_lock.clone(),
                lock_version: start_ts,
                key: user_key.to_vec(),
                lock_ttl: request.lock_ttl,
                lock_type: Op::PessimisticLock.into(),
                lock_for_update_ts: for_update_ts,
                min_commit_ts: match request.min_commit_ts {
                    0 => 0,
                    least => least.max(for_update_ts + 1),
                },
                ..Default::default()
            },
            ..Default::default()
        };
        match self.records.lock(&key) {
            Some(other) if other.info.lock_version != start_ts => {
                return Err(errors::locked(other));
            }
            Some(own) if !own.is_pessimistic() => {
                return Err(errors::abort("LockTypeNotMatch".to_owned()));
            }
            Some(own) => {
                if for_update_ts > own.info.lock_for_update_ts {
                    lock.info.lock_ttl = lock.info.lock_ttl.max(own.info.lock_ttl);
                    lock.info.min_commit_ts = lock.info.min_commit_ts.max(own.info.min_commit_ts);
                    self.put_lock(&key, &lock);
                }
                return Ok(self.records.value(&key, for_update_ts));
            }
            None => {}
        }
        if let Some((commit_ts, write)) = self.records.writes(&key, u64::MAX).next()
            && commit_ts > for_update_ts
        {
            let transaction = (start_ts, request.primary_lock.as_slice());
            let (key, newer) = (user_key.to_vec(), (commit_ts, &write));
            return Err(errors::conflict(transaction, key, newer, Reason::PessimisticRetry));
        }
        let at_start = self.records.writes(&key, start_ts).next();
        if at_start.is_some_and(|(commit_ts, write)| {
            commit_ts == start_ts && (write.kind() == Op::Rollback || write.hides_rollback)
        }) {
            return Err(errors::abort(format!("PessimisticLockRolledBack: start_ts {start_ts}")));
        }
        let value = self.records.value(&key, for_update_ts);
        if must_be_new && value.is_some() {
            return Err(errors::already_exists(user_key.to_vec()));
        }
        if value.is_some() || !request.lock_only_if_exists {
            self.put_lock(&key, &lock);
        }
        Ok(value)
    }

    /// Removes pessimistic locks. No rollback is noted: the transaction may go on.
    pub fn unlock_keys(&mut self, request: &PessimisticRollbackRequest) {
        for key in &request.keys {
            let key = keys::encoded(key);
            let ours = |lock: &LockRecord| {
                lock.is_pessimistic()
                    && lock.info.lock_version == request.start_version
                    && lock.info.lock_for_update_ts <= request.for_update_ts
            };
            if self.records.lock(&key).is_some_and(|lock| ours(&lock)) {
                self.unlock(&key);
            }
        }
    }
}
