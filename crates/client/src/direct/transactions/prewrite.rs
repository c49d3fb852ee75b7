//! The first phase of a commit: locks every key, unless another transaction wrote one meanwhile.
//!
//! With async commit or 1PC this phase decides. A refusal then proves that the transaction failed
//! only if no other copy of the request can have succeeded, or can still.

use super::{
    Backoff, Change, Met, Open,
    features::{Pace, TransactionEffect},
    refused, span,
};
use crate::{Cause, ClientError};
use histories::{Key, Mode};
use proto::kvrpcpb::{
    Context, KeyError, Mutation, Op, PrewriteRequest,
    prewrite_request::{ForUpdateTsConstraint, PessimisticAction},
    write_conflict::Reason,
};
use std::{collections::BTreeSet, time::Duration};

/// The time by which stores may advance the commit timestamp; client-go's default.
const COMMIT_WINDOW: Duration = Duration::from_secs(2);

/// The result of the first phase.
pub(super) enum Locked {
    /// Every key is locked, and the commit is still to come.
    Ordinary,
    /// The transaction is committed at this timestamp, and its locks are still there.
    Decided(u64),
    /// The transaction is committed at this timestamp, without locks.
    Done(u64),
}

impl Open {
    pub(super) async fn prewrite_all(&mut self, primary: &Key) -> Result<Locked, ClientError> {
        let mut common = self.common_prewrite(primary).await;
        let locks_decide = common.use_async_commit || common.try_one_pc;
        self.may_be_committed = locks_decide;
        let mut waiting: Vec<Key> = self.changes.keys().cloned().collect();
        let (mut is_async, mut commit_ts) = (common.use_async_commit, 0);
        // The keys of requests that had no response.
        let mut unanswered = BTreeSet::new();
        // True if one of those requests may have committed in one phase.
        let mut may_be_done = false;
        let mut backoff = Backoff::default();
        while !waiting.is_empty() {
            let request = |part: &[Key]| self.prewrite(&common, part, !unanswered.is_empty());
            let pending = std::mem::take(&mut waiting);
            let responses = self.client.ask_once(&pending, &self.log, request).await;
            common.try_one_pc &= responses.len() == 1;
            if may_be_done && !common.try_one_pc {
                let why = "the region was split during a one-phase commit";
                return Err(ClientError::new(Cause::Undetermined, why));
            }
            let (mut locks, mut is_free) = (Vec::new(), true);
            for (part, response) in responses {
                let Some(response) = response else {
                    may_be_done |= common.try_one_pc;
                    is_free = false;
                    unanswered.extend(part.iter().cloned());
                    waiting.extend(part);
                    continue;
                };
                if let Some(error) = response.errors.iter().find(|error| error.locked.is_none()) {
                    let is_repeated = part.iter().any(|key| unanswered.contains(key));
                    return Err(self.prewrite_refused(error, is_repeated));
                }
                if self.yields(&response.errors) && part.iter().all(|it| !unanswered.contains(it)) {
                    // These keys are not locked, and no request for them is in flight.
                    self.may_be_committed = false;
                    let why = "a newer transaction has locked one of its keys";
                    return Err(ClientError::new(Cause::StoreMessage, why));
                }
                if !response.errors.is_empty() {
                    waiting.extend(part);
                    locks.extend(response.errors.into_iter().filter_map(|error| error.locked));
                    continue;
                }
                if common.try_one_pc && response.one_pc_commit_ts != 0 {
                    return Ok(Locked::Done(response.one_pc_commit_ts));
                }
                let falls_back = common.try_one_pc || is_async && response.min_commit_ts == 0;
                if falls_back {
                    self.client.features.count(TransactionEffect::Fallback);
                    is_async = false;
                }
                commit_ts = commit_ts.max(response.min_commit_ts);
            }
            for lock in locks {
                is_free &= self.client.resolve(&lock, 0, &self.log).await != Met::Alive;
            }
            if !is_free {
                backoff.wait().await;
            }
        }
        Ok(if is_async { Locked::Decided(commit_ts) } else { Locked::Ordinary })
    }

    /// Returns true if an optimistic transaction met the lock of a newer one. It then fails, as in
    /// client-go: two that each locked one region would otherwise wait for each other.
    fn yields(&self, errors: &[KeyError]) -> bool {
        let mut locks = errors.iter().filter_map(|error| error.locked.as_ref());
        self.for_update_ts == 0 && locks.any(|lock| lock.lock_version > self.start_ts)
    }

    /// Notes what a refused prewrite proves. `is_repeated` is true if an earlier request for one of
    /// its keys had no response.
    fn prewrite_refused(&mut self, error: &KeyError, is_repeated: bool) -> ClientError {
        // A newer version stays, so no copy is granted that lock. But a key that is only checked
        // has no record by which the store would recognise its own earlier commit.
        let is_final = error.conflict.as_ref().is_some_and(|conflict| {
            !matches!(self.changes.get(&conflict.key), Some(Change::AssertAbsent))
        });
        self.may_be_committed &= is_repeated && !is_final;
        let is_rolled_back =
            error.conflict.as_ref().is_some_and(|it| it.reason() == Reason::SelfRolledBack);
        if is_rolled_back || error.abort.contains("PessimisticLockNotFound") {
            self.client.features.count(TransactionEffect::RolledBackByOther);
        }
        refused(error)
    }

    /// Returns the fields that the requests to all regions share.
    async fn common_prewrite(&self, primary: &Key) -> PrewriteRequest {
        let (options, locked) = (&self.client.options, self.locked_keys());
        // Like client-go's large transactions, those with heartbeats take two phases.
        let may_be_quick = self.pace != Pace::KeptAlive && !locked.is_empty();
        // Locks alone cannot show that an existence check passed.
        let all_are_locked = locked.len() == self.changes.len();
        let mut request = PrewriteRequest {
            primary_lock: primary.clone(),
            start_version: self.start_ts,
            lock_ttl: self.lock_ttl_ms(),
            txn_size: self.changes.len() as u64,
            for_update_ts: self.for_update_ts,
            min_commit_ts: self.start_ts.max(self.for_update_ts) + 1,
            use_async_commit: options.async_commit && may_be_quick && all_are_locked,
            try_one_pc: options.one_phase && may_be_quick,
            ..Default::default()
        };
        if request.use_async_commit {
            request.secondaries = locked.into_iter().filter(|key| key != primary).collect();
        }
        if request.use_async_commit || request.try_one_pc {
            // The stores know of their own reads only. Whatever was acknowledged before this commit
            // must have a smaller timestamp.
            request.min_commit_ts = request.min_commit_ts.max(self.client.timestamp().await + 1);
            // The locks of a pessimistic transaction must not expire while a repeated prewrite
            // can still be part of an async commit (pingcap/tidb#33641).
            let is_bounded = request.use_async_commit && self.mode == Mode::Pessimistic;
            let window = self.client.features.short_commit_window().unwrap_or(COMMIT_WINDOW);
            request.max_commit_ts = request.min_commit_ts - 1 + span(window);
            if is_bounded {
                let last_alive = self.start_ts + span(Duration::from_millis(request.lock_ttl - 1));
                request.max_commit_ts = request.max_commit_ts.min(last_alive);
            }
        }
        request
    }

    /// Returns the request that locks a region's part of the keys.
    fn prewrite(&self, common: &PrewriteRequest, part: &[Key], is_retry: bool) -> PrewriteRequest {
        let mut request = common.clone();
        request.context = Some(Context { is_retry_request: is_retry, ..Default::default() });
        request.try_one_pc &= part.len() == self.changes.len();
        if !part.contains(&common.primary_lock) {
            request.secondaries.clear();
        }
        for (index, key) in (0..).zip(part) {
            let change = &self.changes[key];
            let op = match change {
                Change::Put(_) => Op::Put,
                Change::Insert(_) => Op::Insert,
                Change::Delete => Op::Del,
                Change::Lock => Op::Lock,
                Change::AssertAbsent => Op::CheckNotExists,
            };
            let value = change.value().cloned().unwrap_or_default();
            let mutation =
                Mutation { op: op.into(), key: key.clone(), value, ..Default::default() };
            request.mutations.push(mutation);
            if self.for_update_ts != 0 {
                request.push_pessimistic_actions(if self.unlocked.contains(key) {
                    PessimisticAction::SkipPessimisticCheck
                } else {
                    PessimisticAction::DoPessimisticCheck
                });
            }
            if let Some(&expected_for_update_ts) = self.fair_locks.get(key) {
                let constraint = ForUpdateTsConstraint { index, expected_for_update_ts };
                request.for_update_ts_constraints.push(constraint);
            }
        }
        request
    }
}
