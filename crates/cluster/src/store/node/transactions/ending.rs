//! The ends of a transaction's locks: commit, rollback, and the resolution of locks whose
//! transaction's end somebody else found out.
//!
//! In: keys with the transaction's timestamps. Out: commits and rollbacks. Each is idempotent, and
//! a transaction that has ended one way on a key never ends the other way there.

use super::{
    errors::{self, KeyRefusal},
    evaluation::{Evaluation, is_expired},
    keys,
    records::Ended,
};
use cluster_settings::defects::Defect;
use proto::kvrpcpb::{CommitRequest, ResolveLockRequest};

impl Evaluation<'_> {
    /// Commits the locks of some keys.
    pub fn commit(&mut self, request: &CommitRequest) -> Result<(), KeyRefusal> {
        let (start_ts, commit_ts) = (request.start_version, request.commit_version);
        request.keys.iter().try_for_each(|key| self.commit_key(key, start_ts, commit_ts))
    }

    fn commit_key(
        &mut self,
        user_key: &[u8],
        start_ts: u64,
        commit_ts: u64,
    ) -> Result<(), KeyRefusal> {
        if commit_ts <= start_ts {
            let text = format!("InvalidTxnTso: start_ts {start_ts}, commit_ts {commit_ts}");
            return Err(errors::abort(text));
        }
        let key = keys::encoded(user_key);
        match self.records.lock(&key).filter(|lock| lock.info.lock_version == start_ts) {
            Some(lock) if commit_ts < lock.info.min_commit_ts => {
                let (times, least) = ((start_ts, commit_ts), lock.info.min_commit_ts);
                Err(errors::commit_ts_expired(times, user_key.to_vec(), least))
            }
            // Its transaction was committed without this key.
            Some(lock) if lock.is_pessimistic() => {
                self.unlock(&key);
                Ok(())
            }
            Some(lock) => {
                self.commit_lock(&key, lock, commit_ts);
                Ok(())
            }
            None => match self.records.ended(&key, start_ts) {
                Ended::Committed(_) => Ok(()),
                Ended::RolledBack | Ended::Unknown(_) => {
                    let text = format!("TxnLockNotFound: start_ts {start_ts}, {user_key:02X?}");
                    Err(errors::retryable(text))
                }
            },
        }
    }

    /// Rolls a transaction back on some keys. With a timestamp, a lock that has not expired then
    /// stays.
    pub fn roll_back(
        &mut self,
        user_keys: &[Vec<u8>],
        start_ts: u64,
        current_ts: u64,
    ) -> Result<(), KeyRefusal> {
        for user_key in user_keys {
            let key = keys::encoded(user_key);
            let lock = self.records.lock(&key);
            if let Some(lock) = lock.as_ref().filter(|lock| lock.info.lock_version == start_ts) {
                if current_ts != 0 && !is_expired(lock, current_ts) {
                    return Err(errors::locked(lock.clone()));
                }
                self.roll_back_lock(&key, lock);
                continue;
            }
            match self.records.ended(&key, start_ts) {
                Ended::Committed(commit_ts) => {
                    let text = format!("Committed: start_ts {start_ts}, commit_ts {commit_ts}");
                    return Err(errors::abort(text));
                }
                Ended::RolledBack => {}
                Ended::Unknown(other) => self.roll_back_missing(&key, start_ts, lock, other),
            }
        }
        Ok(())
    }

    /// Commits or rolls back the locks of transactions whose end is known.
    pub fn resolve(&mut self, request: &ResolveLockRequest) -> Result<(), KeyRefusal> {
        for key in &request.keys {
            let (start_ts, commit_ts) = if request.txn_infos.is_empty() {
                (request.start_version, request.commit_version)
            } else {
                let lock = self.records.lock(&keys::encoded(key));
                let locked_by = lock.map_or(0, |lock| lock.info.lock_version);
                let known = request.txn_infos.iter().find(|known| known.txn == locked_by);
                let Some(known) = known else { continue };
                (known.txn, known.status)
            };
            if commit_ts == 0 && self.defects.has(Defect::RollbackCommits) {
                let lock = self.records.lock(&keys::encoded(key));
                let least = lock.map_or(0, |lock| lock.info.min_commit_ts);
                // It may have been rolled back already, which is right too.
                let _ = self.commit_key(key, start_ts, least.max(start_ts + 1));
            } else if commit_ts == 0 {
                self.roll_back(std::slice::from_ref(key), start_ts, 0)?;
            } else {
                self.commit_key(key, start_ts, commit_ts)?;
            }
        }
        Ok(())
    }
}
