//! The commit of a transaction, in two phases or fewer, and its rollback.
//!
//! In: a transaction's changes. Out: its commit timestamp, or the reason that there is none.
//! Locks come first. Then the commit of the primary key decides; with an asynchronous or one-phase
//! commit the last lock did, at a timestamp that the stores chose. The rest needs nobody to wait.

use super::{Backoff, Change, Met, Open, abandoning::Stop, refused};
use crate::{
    Answer, Cause, ClientError, OpenTransaction, Reply, RequestOutcome,
    attempts::AttemptLog,
    transactions::{no_answer, not_applied},
};
use futures::future::BoxFuture;
use histories::{Committed, Key, Mode, Seen, Step};
use proto::kvrpcpb::{
    CommitRequest, Context, Mutation, Op, PrewriteRequest, prewrite_request::PessimisticAction,
};
use std::{sync::Arc, time::Duration};
use tokio::time::{timeout, timeout_at};

/// The time for what nobody waits for. Locks that are left then expire.
const AFTERWARDS_WITHIN: Duration = Duration::from_secs(10);

/// The result of the first phase.
enum Locked {
    /// Every key is locked, and the commit is still to come.
    Ordinary,
    /// The transaction is committed at this timestamp, and its locks are still there.
    Decided(u64),
    /// The transaction is committed at this timestamp, without locks.
    Done(u64),
}

impl OpenTransaction for Open {
    fn seen(&self) -> &[Seen] {
        &self.seen
    }

    fn commit(mut self: Box<Self>, writes: Vec<Step>) -> BoxFuture<'static, Reply> {
        Box::pin(async move {
            if let Err(error) = self.carry_out(&writes).await {
                return self.give_up(error);
            }
            if self.changes.is_empty() {
                return self.committed(None);
            }
            let deadline = self.deadline;
            let ended = timeout_at(deadline, self.end()).await;
            match ended.unwrap_or_else(|_| Err(no_answer())) {
                Ok(commit_ts) => self.committed(Some(commit_ts)),
                Err(error) if self.may_be_committed => {
                    let outcome = RequestOutcome::Unknown(error);
                    Reply { outcome, attempts: self.log.finish() }
                }
                Err(error) => self.give_up(error),
            }
        })
    }
}

impl Open {
    fn committed(self, commit_ts: Option<u64>) -> Reply {
        let committed = Committed {
            start_ts: Some(self.start_ts),
            commit_ts,
            for_update_ts: None,
            seen: self.seen,
        };
        let outcome = RequestOutcome::Ok(Answer::Committed(Box::new(committed)));
        Reply { outcome, attempts: self.log.finish() }
    }

    /// Ends a transaction that is certainly not committed, and removes its locks, so that they are
    /// in nobody's way.
    pub(super) fn give_up(self, error: ClientError) -> Reply {
        if self.primary.is_some() {
            let (start_ts, client) = (self.start_ts, Arc::clone(&self.client));
            let keys = self.changes.into_keys().collect();
            afterwards(async move { client.roll_back(start_ts, keys).await });
        }
        not_applied(error, self.log)
    }

    /// Commits, and returns the timestamp.
    async fn end(&mut self) -> Result<u64, ClientError> {
        let mut keys: Vec<Key> = self.changes.keys().cloned().collect();
        let primary = self.primary.get_or_insert_with(|| keys[0].clone()).clone();
        let locked = self.lock_all(&keys, &primary).await?;
        let decided = match locked {
            Locked::Done(commit_ts) => return Ok(commit_ts),
            Locked::Decided(commit_ts) => Some(commit_ts),
            Locked::Ordinary => None,
        };
        let stop = self.client.abandoning.stop_next();
        if stop == Some(Stop::BeforePrimary) {
            return Err(self.abandoned());
        }
        let commit_ts = if let Some(commit_ts) = decided {
            commit_ts
        } else {
            keys.retain(|key| *key != primary);
            self.commit_primary(&primary).await?
        };
        if stop.is_some() {
            return Err(self.abandoned());
        }
        let (start_version, client) = (self.start_ts, Arc::clone(&self.client));
        afterwards(async move {
            let request = |part: &[Key]| commit_of(part, start_version, commit_ts);
            client.ask_all(keys, &AttemptLog::default(), request).await;
        });
        Ok(commit_ts)
    }

    /// The outcome for a client that stops now, as a fault wants: nobody hears of it again.
    fn abandoned(&mut self) -> ClientError {
        self.may_be_committed = true;
        ClientError::new(Cause::Undetermined, "the client stopped in the middle of its commit")
    }

    /// The first phase: locks every key, unless somebody else wrote one since the start.
    async fn lock_all(&mut self, keys: &[Key], primary: &Key) -> Result<Locked, ClientError> {
        let options = self.client.options.clone();
        let mut min_commit_ts = self.start_ts.max(self.for_update_ts) + 1;
        if options.async_commit || options.one_phase {
            // The stores know of their own reads only. Whatever was acknowledged before this commit
            // must have a smaller timestamp.
            min_commit_ts = min_commit_ts.max(self.client.timestamp().await + 1);
            self.may_be_committed = true;
        }
        let (mut waiting, mut is_retry, mut backoff) = (keys.to_vec(), false, Backoff::default());
        let (mut is_quick, mut commit_ts) = (options.async_commit, 0);
        // True if nobody answered whether all was committed in one phase.
        let mut may_be_done = false;
        while !waiting.is_empty() {
            let request = |part: &[Key]| {
                let one_phase = options.one_phase && part.len() == keys.len();
                self.prewrite(part, (keys, primary), min_commit_ts, (is_retry, one_phase))
            };
            let pending = std::mem::take(&mut waiting);
            let (mut locks, mut is_unanswered) = (Vec::new(), false);
            for (part, answer) in self.client.ask_once(&pending, &self.log, request).await {
                let is_whole = part.len() == keys.len();
                if may_be_done && !is_whole {
                    let why = "the region was split while it committed in one phase";
                    return Err(ClientError::new(Cause::Undetermined, why));
                }
                let Some(answer) = answer else {
                    may_be_done |= options.one_phase && is_whole;
                    (is_unanswered, waiting) = (true, [waiting, part].concat());
                    continue;
                };
                if let Some(error) = answer.errors.iter().find(|error| error.locked.is_none()) {
                    // The newer version stays, so this lock is never granted, whatever else is on
                    // its way.
                    self.may_be_committed &= error.conflict.is_none();
                    return Err(refused(error));
                }
                if !answer.errors.is_empty() {
                    waiting.extend(part);
                    locks.extend(answer.errors.into_iter().filter_map(|error| error.locked));
                    continue;
                }
                if options.one_phase && is_whole {
                    return Ok(match answer.one_pc_commit_ts {
                        0 => Locked::Ordinary,
                        commit_ts => Locked::Done(commit_ts),
                    });
                }
                is_quick &= answer.min_commit_ts != 0;
                commit_ts = commit_ts.max(answer.min_commit_ts);
            }
            is_retry |= is_unanswered;
            let mut is_free = !is_unanswered;
            for lock in locks {
                is_free &= self.client.resolve(&lock, 0, &self.log).await != Met::Alive;
            }
            if !is_free {
                backoff.wait().await;
            }
        }
        Ok(if is_quick { Locked::Decided(commit_ts) } else { Locked::Ordinary })
    }

    /// The request that locks a region's part of the keys.
    fn prewrite(
        &self,
        part: &[Key],
        (keys, primary): (&[Key], &Key),
        min_commit_ts: u64,
        (is_retry_request, try_one_pc): (bool, bool),
    ) -> PrewriteRequest {
        let mutation = |key: &Key| {
            let (op, value) = match self.changes.get(key) {
                Some(Change::Put(value)) => (Op::Put, value.clone()),
                Some(Change::Delete) => (Op::Del, Vec::new()),
                Some(Change::Lock) | None => (Op::Lock, Vec::new()),
            };
            Mutation { op: op.into(), key: key.clone(), value, ..Default::default() }
        };
        let use_async_commit = self.client.options.async_commit;
        let others = keys.iter().filter(|key| *key != primary);
        let names_others = use_async_commit && part.contains(primary);
        let checked = PessimisticAction::DoPessimisticCheck.into();
        PrewriteRequest {
            context: Some(Context { is_retry_request, ..Default::default() }),
            mutations: part.iter().map(mutation).collect(),
            primary_lock: primary.clone(),
            start_version: self.start_ts,
            lock_ttl: self.lock_ttl_ms(),
            pessimistic_actions: match self.mode {
                Mode::Pessimistic => vec![checked; part.len()],
                Mode::Optimistic | Mode::Stale(_) | Mode::Latest => Vec::new(),
            },
            txn_size: keys.len() as u64,
            for_update_ts: self.for_update_ts,
            min_commit_ts,
            use_async_commit,
            secondaries: if names_others { others.cloned().collect() } else { Vec::new() },
            try_one_pc,
            ..Default::default()
        }
    }

    /// The second phase, as far as it decides.
    async fn commit_primary(&mut self, primary: &Key) -> Result<u64, ClientError> {
        // With these, others may have decided by the locks.
        let locks_may_decide = self.may_be_committed;
        loop {
            let commit_ts = self.client.timestamp().await;
            let request = commit_of(std::slice::from_ref(primary), self.start_ts, commit_ts);
            self.may_be_committed = true;
            let Some(error) = self.client.ask(primary, &self.log, &request).await.error else {
                return Ok(commit_ts);
            };
            // Readers were promised that it comes later.
            if error.commit_ts_expired.is_some() {
                continue;
            }
            // A store finds no lock only if neither it nor the commit is there: somebody rolled the
            // transaction back.
            if !error.retryable.is_empty() {
                self.may_be_committed = locks_may_decide;
            }
            return Err(refused(&error));
        }
    }
}

fn commit_of(keys: &[Key], start_version: u64, commit_version: u64) -> CommitRequest {
    CommitRequest { start_version, commit_version, keys: keys.to_vec(), ..Default::default() }
}

/// Carries out what nobody waits for.
fn afterwards(task: impl Future<Output = ()> + Send + 'static) {
    tokio::spawn(timeout(AFTERWARDS_WITHIN, task));
}
