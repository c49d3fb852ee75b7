//! The status of a transaction (alive, committed or rolled back), for clients that met its locks.
//!
//! In: the primary key, or the secondary ones of an asynchronous commit. Out: the answer, which
//! holds from then on: a transaction that has no lock where it should is rolled back by the
//! question, and so is one whose time is over.

use super::{
    super::command::ColumnFamily,
    errors,
    evaluation::{Evaluation, is_expired},
    keys,
    records::{Ended, LockRecord},
};
use cluster_settings::defects::Defect;
use proto::kvrpcpb::{
    Action, CheckSecondaryLocksRequest, CheckSecondaryLocksResponse, CheckTxnStatusRequest,
    CheckTxnStatusResponse, TxnHeartBeatRequest, TxnHeartBeatResponse,
};

impl Evaluation<'_> {
    /// Answers by the primary key.
    pub fn check_status(&mut self, request: &CheckTxnStatusRequest) -> CheckTxnStatusResponse {
        let start_ts = request.lock_ts;
        for ts in [start_ts, request.current_ts, request.caller_start_ts] {
            self.raise_max_ts(ts);
        }
        let key = keys::encoded(&request.primary_key);
        let lock = self.records.lock(&key);
        if let Some(lock) = lock.as_ref().filter(|lock| lock.info.lock_version == start_ts) {
            return self.check_lock(request, &key, lock.clone());
        }
        let mut response = CheckTxnStatusResponse::default();
        match self.records.ended(&key, start_ts) {
            Ended::Committed(commit_ts) if self.defects.has(Defect::CommittedRolledBack) => {
                self.delete(ColumnFamily::Write, keys::version(&key, commit_ts));
            }
            Ended::Committed(commit_ts) => response.commit_version = commit_ts,
            Ended::RolledBack => {}
            Ended::Unknown(_) if !request.rollback_if_not_exist => {
                let primary_key = request.primary_key.clone();
                response.error = Some(*errors::not_found(start_ts, primary_key));
            }
            Ended::Unknown(_) if request.resolving_pessimistic_lock => {
                response.set_action(Action::LockNotExistDoNothing);
            }
            Ended::Unknown(other) => {
                self.roll_back_missing(&key, start_ts, lock, other);
                response.set_action(Action::LockNotExistRollback);
            }
        }
        response
    }

    fn check_lock(
        &mut self,
        request: &CheckTxnStatusRequest,
        key: &[u8],
        mut lock: LockRecord,
    ) -> CheckTxnStatusResponse {
        let mut response = CheckTxnStatusResponse::default();
        if request.verify_is_primary && lock.info.primary_lock != request.primary_key {
            response.error = Some(*errors::not_primary(lock));
            return response;
        }
        // All keys together decide about an asynchronous commit, so this one is not rolled back.
        let is_alone = !lock.info.use_async_commit || request.force_sync_commit;
        if is_alone && is_expired(&lock, request.current_ts) {
            if request.resolving_pessimistic_lock && lock.is_pessimistic() {
                self.unlock(key);
                response.set_action(Action::TtlExpirePessimisticRollback);
            } else {
                self.roll_back_lock(key, &lock);
                response.set_action(Action::TtlExpireRollback);
            }
            return response;
        }
        let reader_ts = request.caller_start_ts;
        if is_alone {
            // The reader may then pass the lock, since it cannot be committed in its past.
            let least = &mut lock.info.min_commit_ts;
            if *least != 0 && reader_ts != u64::MAX && reader_ts >= *least {
                *least = (reader_ts + 1).max(request.current_ts);
                self.put_lock(key, &lock);
            }
            let is_pushed = reader_ts != 0 && lock.info.min_commit_ts > reader_ts;
            if is_pushed || reader_ts == u64::MAX {
                response.set_action(Action::MinCommitTsPushed);
            }
        }
        response.lock_ttl = lock.info.lock_ttl;
        response.lock_info = Some(lock.info);
        response
    }

    /// Answers by the secondary keys of an asynchronous commit.
    pub fn check_secondaries(
        &mut self,
        request: &CheckSecondaryLocksRequest,
    ) -> CheckSecondaryLocksResponse {
        let start_ts = request.start_version;
        self.raise_max_ts(start_ts);
        let mut locks = Vec::new();
        for key in &request.keys {
            let key = keys::encoded(key);
            let lock = self.records.lock(&key);
            let own = lock.as_ref().filter(|lock| lock.info.lock_version == start_ts);
            if let Some(own) = own.filter(|own| !own.is_pessimistic()) {
                locks.push(own.info.clone());
                continue;
            }
            match self.records.ended(&key, start_ts) {
                Ended::Committed(commit_ts) => {
                    return CheckSecondaryLocksResponse { commit_ts, ..Default::default() };
                }
                Ended::RolledBack => {}
                Ended::Unknown(_) if own.is_some() => {
                    let own = own.cloned().unwrap_or_default();
                    self.roll_back_lock(&key, &own);
                }
                Ended::Unknown(other) => self.roll_back_missing(&key, start_ts, lock, other),
            }
            return CheckSecondaryLocksResponse::default();
        }
        CheckSecondaryLocksResponse { locks, ..Default::default() }
    }

    /// Prolongs the life of a transaction.
    pub fn heart_beat(&mut self, request: &TxnHeartBeatRequest) -> TxnHeartBeatResponse {
        let (start_ts, key) = (request.start_version, keys::encoded(&request.primary_lock));
        let own = |lock: &LockRecord| lock.info.lock_version == start_ts;
        let Some(mut lock) = self.records.lock(&key).filter(own) else {
            let error = errors::not_found(start_ts, request.primary_lock.clone());
            return TxnHeartBeatResponse { error: Some(*error), ..Default::default() };
        };
        if lock.info.lock_ttl < request.advise_lock_ttl {
            lock.info.lock_ttl = request.advise_lock_ttl;
            self.put_lock(&key, &lock);
        }
        TxnHeartBeatResponse { lock_ttl: lock.info.lock_ttl, ..Default::default() }
    }
}
