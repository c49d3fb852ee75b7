//! Prewrite: the first phase of a commit, which checks every key and locks it. With one-phase
//! commit it is also the last.
//!
//! In: mutations. Out: locks, or commits; or the reasons against them. For an asynchronous or
//! one-phase commit the store itself chooses the timestamp, greater than any at which the keys may
//! have been read.

use super::{
    errors::{self, KeyRefusal},
    evaluation::Evaluation,
    keys,
    records::{Ended, LockRecord, WriteRecord},
};
use cluster_settings::defects::Defect;
use proto::kvrpcpb::{
    LockInfo, Mutation, Op, PrewriteRequest, PrewriteResponse, prewrite_request::PessimisticAction,
    write_conflict::Reason,
};

/// The result of checking a key.
enum Checked {
    /// It may be locked; the lock has everything but the value and a commit timestamp.
    Free(LockRecord),
    /// An earlier attempt has locked it. Of an ordinary commit the timestamp is 0.
    Prewritten { min_commit_ts: u64 },
    /// Only its absence was asked for.
    NothingToWrite,
}

impl Evaluation<'_> {
    /// Carries out a prewrite.
    pub fn prewrite(&mut self, request: &PrewriteRequest) -> PrewriteResponse {
        let (mut checked, mut errors) = (Vec::new(), Vec::new());
        for (place, mutation) in request.mutations.iter().enumerate() {
            let key = keys::encoded(&mutation.key);
            let action = request.pessimistic_actions.get(place).copied().unwrap_or_default();
            let action = PessimisticAction::try_from(action).unwrap_or_default();
            match self.check(request, mutation, &key, action) {
                Ok(result) => checked.push((key, mutation, result)),
                // All locks are told at once, so that the client resolves them together.
                Err(error) if error.locked.is_some() => errors.push(*error),
                Err(error) => {
                    return match self.records.ended(&key, request.start_version) {
                        // An earlier attempt, whose answer was lost, has committed already.
                        Ended::Committed(commit_ts) => answer(request, commit_ts),
                        _ => PrewriteResponse { errors: vec![*error], ..Default::default() },
                    };
                }
            }
        }
        if errors.is_empty() {
            self.write(request, checked)
        } else {
            PrewriteResponse { errors, ..Default::default() }
        }
    }

    fn check(
        &mut self,
        request: &PrewriteRequest,
        mutation: &Mutation,
        key: &[u8],
        action: PessimisticAction,
    ) -> Result<Checked, KeyRefusal> {
        let start_ts = request.start_version;
        let must_be_new = matches!(mutation.op(), Op::Insert | Op::CheckNotExists);
        if must_be_new {
            // It is a read of the present, which must not be overtaken.
            self.raise_max_ts(start_ts);
        }
        let mut lock = LockRecord {
            info: LockInfo {
                primary_lock: request.primary_lock.clone(),
                lock_version: start_ts,
                key: mutation.key.clone(),
                lock_ttl: request.lock_ttl,
                txn_size: request.txn_size,
                lock_type: match mutation.op() {
                    Op::Insert => Op::Put,
                    other => other,
                }
                .into(),
                lock_for_update_ts: request.for_update_ts,
                min_commit_ts: request.min_commit_ts,
                ..Default::default()
            },
            ..Default::default()
        };
        let lost = |why: &str| {
            let key = &mutation.key;
            errors::abort(format!(
                "PessimisticLockNotFound: start_ts {start_ts}, {key:02X?}, {why}"
            ))
        };
        match self.records.lock(key) {
            Some(other) if other.info.lock_version != start_ts => {
                return Err(match action {
                    PessimisticAction::DoPessimisticCheck => lost("another transaction has it"),
                    _ => errors::locked(other),
                });
            }
            Some(own) if own.is_pessimistic() => {
                if request.for_update_ts == 0 {
                    return Err(errors::abort("LockTypeNotMatch".to_owned()));
                }
                // Others may have pushed it forward.
                lock.info.lock_ttl = lock.info.lock_ttl.max(own.info.lock_ttl);
                lock.info.min_commit_ts = lock.info.min_commit_ts.max(own.info.min_commit_ts);
            }
            Some(own) => {
                let is_quick = own.info.use_async_commit;
                let min_commit_ts = if is_quick { own.info.min_commit_ts } else { 0 };
                return Ok(Checked::Prewritten { min_commit_ts });
            }
            None if action == PessimisticAction::DoPessimisticCheck => {
                // A lock that was lost is as good as held if nobody has written since.
                let newest = self.records.writes(key, u64::MAX).next();
                if newest.is_some_and(|(commit_ts, _)| commit_ts >= start_ts) {
                    return Err(lost("and the key has a newer version"));
                }
            }
            None => {}
        }
        // Keys under a pessimistic lock were checked when that was taken.
        let is_unchecked = match action {
            _ if request.for_update_ts == 0 => !request.skip_constraint_check,
            PessimisticAction::DoPessimisticCheck => false,
            // TiKV skips the check unless the request is a retry, or its cache knows that the
            // transaction is committed. Without that cache, any request may be a late one.
            PessimisticAction::DoConstraintCheck | PessimisticAction::SkipPessimisticCheck => true,
        };
        if is_unchecked {
            self.check_versions(request, mutation, key, action, must_be_new)?;
        }
        let writes = mutation.op() != Op::CheckNotExists;
        Ok(if writes { Checked::Free(lock) } else { Checked::NothingToWrite })
    }

    /// Refuses a key that was written since the transaction began, or locked its data.
    fn check_versions(
        &self,
        request: &PrewriteRequest,
        mutation: &Mutation,
        key: &[u8],
        action: PessimisticAction,
        must_be_new: bool,
    ) -> Result<(), KeyRefusal> {
        let start_ts = request.start_version;
        let conflict = |commit_ts: u64, write: &WriteRecord, reason: Reason| {
            let transaction = (start_ts, request.primary_lock.as_slice());
            Err(errors::conflict(transaction, mutation.key.clone(), (commit_ts, write), reason))
        };
        for (commit_ts, write) in self.records.writes(key, u64::MAX) {
            let is_rollback = write.kind() == Op::Rollback;
            if commit_ts == start_ts && (is_rollback || write.hides_rollback) {
                return conflict(commit_ts, &write, Reason::SelfRolledBack);
            }
            if request.for_update_ts == 0 {
                if commit_ts > start_ts && !self.defects.has(Defect::ConflictUnchecked) {
                    return conflict(commit_ts, &write, Reason::Optimistic);
                }
            } else if action == PessimisticAction::DoConstraintCheck && commit_ts > start_ts {
                return conflict(commit_ts, &write, Reason::LazyUniquenessCheck);
            } else if commit_ts > request.for_update_ts {
                if is_rollback {
                    continue;
                }
                let text = format!("PessimisticLockNotFound: start_ts {start_ts}");
                return Err(errors::abort(text));
            }
            if must_be_new && self.records.value(key, commit_ts).is_some() {
                return Err(errors::already_exists(mutation.key.clone()));
            }
            return Ok(());
        }
        Ok(())
    }

    /// Locks the checked keys, or commits them at once.
    fn write(
        &mut self,
        request: &PrewriteRequest,
        checked: Vec<(Vec<u8>, &Mutation, Checked)>,
    ) -> PrewriteResponse {
        // A repetition gets the timestamp of its locks, at which a reader may already commit them.
        let is_repeated = checked.iter().any(|it| matches!(it.2, Checked::Prewritten { .. }))
            && !checked.iter().any(|it| matches!(it.2, Checked::Free(_)));
        let ignores_reads = is_repeated || self.defects.has(Defect::CommitInThePast);
        let read_until = if ignores_reads { 0 } else { *self.max_ts };
        let mut commit_ts = read_until.max(request.start_version).max(request.for_update_ts) + 1;
        let mut is_quick = request.use_async_commit || request.try_one_pc;
        for (_, _, result) in &checked {
            commit_ts = commit_ts.max(match result {
                Checked::Free(lock) => lock.info.min_commit_ts,
                Checked::Prewritten { min_commit_ts } => *min_commit_ts,
                Checked::NothingToWrite => 0,
            });
            is_quick &= match result {
                Checked::Prewritten { min_commit_ts } => *min_commit_ts != 0 && !request.try_one_pc,
                _ => true,
            };
        }
        is_quick &= request.max_commit_ts == 0 || commit_ts <= request.max_commit_ts;
        for (key, mutation, result) in checked {
            let Checked::Free(mut lock) = result else { continue };
            if lock.info.lock_type() == Op::Put {
                lock.value = self.put_value(&key, request.start_version, &mutation.value);
            }
            if !is_quick {
                let is_secondary = mutation.key != request.primary_lock;
                if is_secondary && self.defects.has(Defect::SecondaryCommitsEarly) {
                    self.commit_lock(&key, lock, commit_ts);
                } else {
                    self.put_lock(&key, &lock);
                }
                continue;
            }
            lock.info.min_commit_ts = commit_ts;
            lock.info.use_async_commit = !request.try_one_pc;
            if !request.try_one_pc && mutation.key == request.primary_lock {
                lock.info.secondaries.clone_from(&request.secondaries);
            }
            self.memory_locks.push((key.clone(), lock.clone()));
            if request.try_one_pc {
                self.commit_lock(&key, lock, commit_ts);
            } else {
                self.put_lock(&key, &lock);
            }
        }
        answer(request, if is_quick { commit_ts } else { 0 })
    }
}

/// The answer to a prewrite that succeeded; the timestamp is 0 if it is still to be chosen.
fn answer(request: &PrewriteRequest, commit_ts: u64) -> PrewriteResponse {
    let [one_pc_commit_ts, min_commit_ts] = match (request.try_one_pc, request.use_async_commit) {
        (true, _) => [commit_ts, 0],
        (false, true) => [0, commit_ts],
        (false, false) => [0, 0],
    };
    PrewriteResponse { one_pc_commit_ts, min_commit_ts, ..Default::default() }
}
