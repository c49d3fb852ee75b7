//! The first phase of a commit: locks every key, unless another transaction wrote one meanwhile.
//!
//! With async commit or 1PC this phase decides. A refusal then proves that the transaction failed
//! only if no other copy of the request can have succeeded, or can still.

use super::{
    Backoff, DEFAULT_TTL,
    buffer::Entry,
    calls::Tries,
    errors::refused,
    features::Pace,
    locks::{Resolver, locks_in},
    open::{Cleanup, Open},
    span,
};
use crate::logs::effects::TransactionEffect;
use crate::{Cause, ClientError};
use futures::future::{BoxFuture, try_join_all};
use histories::{Key, Mode};
use parking_lot::Mutex;
use proto::{
    keys::physical_ms,
    kvrpcpb::{
        AssertionLevel, KeyError, LockInfo, Op, PrewriteRequest, PrewriteResponse,
        prewrite_request::ForUpdateTsConstraint, write_conflict::Reason,
    },
};
use std::time::Duration;
use transactions::TransactionOption;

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

/// What the concurrent prewrites of a transaction share.
#[derive(Debug, Default)]
struct Progress {
    /// The common fields of the next request, which change as the commit falls back.
    request: PrewriteRequest,
    one_pc_commit_ts: u64,
    /// True once one of several batches has failed.
    is_cancelled: bool,
    /// True if the first requests were for an async or one-phase commit.
    began_deciding: bool,
}

/// Why a batch failed.
struct Refusal {
    error: ClientError,
    /// True if no copy of the request can have locked all its keys.
    is_final: bool,
    /// True if the error says nothing about the records of the keys.
    is_general: bool,
}

impl Open {
    pub(super) async fn prewrite_all(&mut self, primary: &Key) -> Result<Locked, ClientError> {
        let request = self.common_prewrite(primary).await;
        let locks_decide = request.use_async_commit || request.try_one_pc;
        self.set_may_be_committed(locks_decide && !self.session.has(TransactionOption::ClientGo));
        self.cleanup = Cleanup::AllLocks;
        let keys = self.keys(|entry| entry.op().is_some());
        let progress =
            Mutex::new(Progress { request, began_deciding: locks_decide, ..Progress::default() });
        let result = self.prewrite_regions(&keys, Tries::default(), &progress).await;
        let Progress { request, one_pc_commit_ts, .. } = std::mem::take(&mut *progress.lock());
        if request.try_one_pc {
            self.cleanup = Cleanup::PessimisticLocks;
        }
        result?;
        // These options count only now, since a commit may have fallen back to two phases.
        let used = request.try_one_pc.then_some(TransactionOption::OnePc);
        for option in used
            .into_iter()
            .chain(request.use_async_commit.then_some(TransactionOption::AsyncCommit))
        {
            self.session.client.features.count(TransactionEffect::Used(option));
        }
        Ok(match request {
            _ if request.try_one_pc => Locked::Done(one_pc_commit_ts),
            _ if request.use_async_commit => Locked::Decided(request.min_commit_ts),
            _ => Locked::Ordinary,
        })
    }

    /// Prewrites the regions of these keys concurrently. The first failure cancels the others,
    /// whose requests may still arrive.
    fn prewrite_regions<'a>(
        &'a self,
        keys: &'a [Key],
        tries: Tries,
        progress: &'a Mutex<Progress>,
    ) -> BoxFuture<'a, Result<(), ClientError>> {
        Box::pin(async move {
            let batches = self.session.batches(keys).await;
            let are_several = batches.len() > 1;
            progress.lock().request.try_one_pc &= !are_several;
            let batches = batches.iter().map(|keys| self.prewrite_batch(keys, tries, progress));
            let result = try_join_all(batches).await.map(drop);
            progress.lock().is_cancelled |= result.is_err() && are_several;
            result
        })
    }

    async fn prewrite_batch(
        &self,
        keys: &[Key],
        mut tries: Tries,
        progress: &Mutex<Progress>,
    ) -> Result<(), ClientError> {
        let is_client_go = self.session.has(TransactionOption::ClientGo);
        // client-go keeps the failures of a request with its batch, and a split makes new batches.
        tries.is_undetermined = false;
        let request = self.prewrite(&progress.lock().request, keys, tries.has_failed);
        let mut backoff = Backoff::default();
        let result = loop {
            let response = self.session.ask_batch(keys, &mut tries, || request.clone()).await;
            let Some(response) = response else {
                // client-go falls back to two phases, and may then report a wrong timestamp.
                let is_doubtful =
                    if is_client_go { tries.is_undetermined } else { tries.has_failed };
                if request.try_one_pc && is_doubtful {
                    self.set_may_be_committed(true);
                    let why = "the region was split during a one-phase commit";
                    return Err(ClientError::new(Cause::Undetermined, why));
                }
                break self.prewrite_regions(keys, tries, progress).await;
            };
            if response.errors.is_empty() {
                self.note_prewritten(&response, &mut progress.lock());
                return Ok(());
            }
            // A lock of a newer transaction does not show that an earlier copy failed.
            let may_yield = is_client_go || !tries.has_failed;
            match self.pass_refusal(&response.errors, may_yield).await {
                Ok(true) => {}
                Ok(false) => backoff.wait().await,
                Err(Refusal { error, is_final, is_general }) => {
                    if !is_client_go && (is_final || !tries.has_failed) {
                        self.set_may_be_committed(false);
                    } else if is_general && tries.has_failed && progress.lock().began_deciding {
                        self.set_may_be_committed(true);
                    }
                    break Err(error);
                }
            }
        };
        let Progress { request, is_cancelled, .. } = &*progress.lock();
        let locks_decide = request.use_async_commit || request.try_one_pc;
        if is_client_go && result.is_err() && locks_decide && tries.is_undetermined && !is_cancelled
        {
            self.set_may_be_committed(true);
        }
        result
    }

    fn note_prewritten(&self, response: &PrewriteResponse, progress: &mut Progress) {
        let request = &mut progress.request;
        if request.try_one_pc && response.one_pc_commit_ts != 0 {
            progress.one_pc_commit_ts = response.one_pc_commit_ts;
        } else if request.try_one_pc || request.use_async_commit && response.min_commit_ts == 0 {
            self.session.client.features.count(TransactionEffect::Fallback);
            (request.try_one_pc, request.use_async_commit) = (false, false);
        } else if request.use_async_commit {
            request.min_commit_ts = request.min_commit_ts.max(response.min_commit_ts);
        }
    }

    /// Resolves the locks that refused a prewrite. Returns true if they are gone.
    async fn pass_refusal(&self, errors: &[KeyError], may_yield: bool) -> Result<bool, Refusal> {
        if let Some(error) = errors.iter().find(|error| error.locked.is_none()) {
            // A newer version stays, so no copy is granted that lock. But a key that is only
            // checked has no record by which the store would recognise its own earlier commit.
            let conflicting = error.conflict.as_ref().and_then(|it| self.buffer.get(&it.key));
            let is_final = conflicting.is_some_and(Entry::is_committed);
            let reason = error.conflict.as_ref().map(proto::kvrpcpb::WriteConflict::reason);
            let lacks_lock = error.abort.contains("PessimisticLockNotFound");
            if reason == Some(Reason::SelfRolledBack) || lacks_lock {
                self.session.client.features.count(TransactionEffect::RolledBackByOther);
            }
            let is_general = !error.abort.is_empty() && !lacks_lock;
            return Err(Refusal { error: refused(error), is_final, is_general });
        }
        let passed = self.pass_locks(&locks_in(errors), may_yield).await;
        passed.map_err(|error| Refusal { error, is_final: false, is_general: true })
    }

    /// Resolves the locks that a prewrite or flush met. Returns true if they are gone.
    pub(super) async fn pass_locks(
        &self,
        locks: &[LockInfo],
        may_yield: bool,
    ) -> Result<bool, ClientError> {
        // Two optimistic transactions that each locked one region would wait for each other.
        let is_newer = |lock: &LockInfo| lock.lock_version > self.start_ts;
        if may_yield && self.for_update_ts == 0 && locks.iter().any(is_newer) {
            let why = "a newer transaction has locked one of its keys";
            return Err(ClientError::new(Cause::StoreMessage, why));
        }
        Ok(!self.session.resolve(locks, Resolver::Writer(self.start_ts)).await?.is_blocked)
    }

    /// Returns the fields that the requests to all regions share.
    async fn common_prewrite(&self, primary: &Key) -> PrewriteRequest {
        let session = &self.session;
        let has = |op| self.buffer.values().any(|entry| entry.op() == Some(op));
        let mut locked = self.keys(Entry::is_committed);
        // Like client-go's large transactions, those with short heartbeats take two phases.
        let may_be_quick = self.pace != Pace::KeptAlive && !has(Op::SharedLock);
        // Locks alone cannot show that an existence check passed, but client-go relies on them.
        let is_client_go = session.has(TransactionOption::ClientGo);
        let may_be_async = is_client_go || !has(Op::CheckNotExists);
        let may_be_quick = may_be_quick && (is_client_go || !locked.is_empty());
        locked.retain(|key| key != primary);
        let mut request = PrewriteRequest {
            primary_lock: primary.clone(),
            start_version: self.start_ts,
            lock_ttl: self.lock_ttl_ms(DEFAULT_TTL),
            for_update_ts: self.for_update_ts,
            min_commit_ts: self.start_ts.max(self.for_update_ts) + 1,
            use_async_commit: may_be_quick
                && may_be_async
                && session.has(TransactionOption::AsyncCommit),
            try_one_pc: may_be_quick && session.has(TransactionOption::OnePc),
            secondaries: locked,
            ..Default::default()
        };
        if session.uses(TransactionOption::Assertions) {
            request.set_assertion_level(AssertionLevel::Strict);
        }
        if !request.use_async_commit && !request.try_one_pc {
            return request;
        }
        let window = session.client.features.short_commit_window().unwrap_or(COMMIT_WINDOW);
        request.max_commit_ts = self.start_ts + span(self.began.elapsed() + window);
        if !session.uses(TransactionOption::Causal) {
            // A transaction that was acknowledged before must have a smaller timestamp.
            request.min_commit_ts = request.min_commit_ts.max(session.client.timestamp().await + 1);
        }
        if request.use_async_commit && self.mode == Mode::Pessimistic {
            // The locks must not expire while a repeated prewrite can still be part of an async
            // commit (pingcap/tidb#33641).
            let last_alive = self.start_ts + span(Duration::from_millis(request.lock_ttl - 1));
            if self.pace == Pace::ClientGo {
                let needed = physical_ms(request.max_commit_ts) - physical_ms(self.start_ts) + 1;
                request.lock_ttl = request.lock_ttl.max(needed);
            } else {
                request.max_commit_ts = request.max_commit_ts.min(last_alive);
            }
        }
        request
    }

    /// Returns the request that locks a region's part of the keys.
    fn prewrite(&self, common: &PrewriteRequest, part: &[Key], is_split: bool) -> PrewriteRequest {
        let mut request = common.clone();
        // After a split the size is unknown, so that resolvers clear the whole region.
        request.txn_size = if is_split { u64::MAX } else { part.len() as u64 };
        if !request.use_async_commit || !part.contains(&common.primary_lock) {
            request.secondaries.clear();
        }
        let asserts = self.session.has(TransactionOption::Assertions);
        for (index, key) in (0..).zip(part) {
            let entry = &self.buffer[key];
            request.mutations.push(entry.mutation(key, asserts));
            if self.for_update_ts != 0 {
                request.push_pessimistic_actions(entry.pessimistic_action());
            }
            if let Some(expected_for_update_ts) = entry.locked_at {
                let constraint = ForUpdateTsConstraint { index, expected_for_update_ts };
                request.for_update_ts_constraints.push(constraint);
            }
        }
        request
    }
}
