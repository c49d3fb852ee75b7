//! The commit of a transaction, in two phases or fewer, and its rollback.
//!
//! In: a transaction's changes. Out: its commit timestamp, or the reason that there is none.
//! Locks come first. Then the commit of the primary key decides; with an asynchronous or one-phase
//! commit the last lock did, at a timestamp that the stores chose. The rest runs in the background.

use super::{
    abandoning::Stop,
    buffer::Entry,
    calls::{Session, Tries},
    errors::refused,
    open::{Cleanup, Open},
    prewrite::Locked,
};
use crate::logs::effects::TransactionEffect;
use crate::transaction_steps::{no_answer, not_applied};
use crate::{Cause, ClientError, OpenTransaction, Reply, RequestOutcome};
use futures::future::BoxFuture;
use histories::{Answer, Committed, Key, Mode, Seen, Step};
use proto::kvrpcpb::{BatchRollbackRequest, CommitRequest, CommitRole};
use std::sync::atomic::Ordering;
use tokio::time::timeout_at;
use transactions::TransactionOption;

impl OpenTransaction for Open {
    fn seen(&self) -> &[Seen] {
        &self.seen
    }

    fn commit(mut self: Box<Self>, writes: Vec<Step>) -> BoxFuture<'static, Reply> {
        Box::pin(async move {
            if let Err(error) = self.execute_steps(&writes).await {
                return self.give_up(error);
            }
            let deadline = self.deadline;
            let ended = timeout_at(deadline, self.end()).await;
            match ended.unwrap_or_else(|_| Err(no_answer())) {
                Ok(commit_ts) => self.committed(commit_ts),
                Err(error) if self.may_be_committed.load(Ordering::Relaxed) => {
                    let outcome = RequestOutcome::Unknown(error);
                    Reply { outcome, attempts: self.session.log.finish() }
                }
                Err(error) => self.give_up(error),
            }
        })
    }
}

impl Open {
    fn committed(self, commit_ts: Option<u64>) -> Reply {
        let committed = Committed {
            start_ts: (self.mode != Mode::Latest).then_some(self.start_ts),
            for_update_ts: Some(self.for_update_ts).filter(|ts| *ts != 0),
            commit_ts,
            seen: self.seen,
        };
        let outcome = RequestOutcome::Ok(Answer::Committed(Box::new(committed)));
        Reply { outcome, attempts: self.session.log.finish() }
    }

    /// Ends a transaction that is certainly not committed, and removes its locks.
    pub(super) fn give_up(mut self, error: ClientError) -> Reply {
        if self.is_pipelined() {
            self.resolve_flushed(0);
        } else if self.cleanup == Cleanup::AllLocks {
            let (keys, start_ts) = (self.keys(|entry| entry.op().is_some()), self.start_ts);
            let primary = self.primary.clone().unwrap_or_default();
            self.session.in_background(move |session| async move {
                let (first, others) = session.primary_first(&keys, &primary).await;
                // If the primary key is committed after all, the others must not be rolled back.
                if session.roll_back(start_ts, &first.unwrap_or_default()).await {
                    session.roll_back(start_ts, &others.concat()).await;
                }
            });
        } else {
            let keys = std::mem::take(&mut self.locking.requested);
            self.unlock(keys.into_iter().collect());
        }
        not_applied(error, self.session.log)
    }

    pub(super) fn keys(&self, is_wanted: impl Fn(&Entry) -> bool) -> Vec<Key> {
        self.buffer.iter().filter(|(_, it)| is_wanted(it)).map(|(key, _)| key.clone()).collect()
    }

    /// Commits. Returns the timestamp, unless the transaction only checks keys.
    async fn end(&mut self) -> Result<Option<u64>, ClientError> {
        if self.is_pipelined() {
            return self.commit_flushed().await;
        }
        self.finish_statement();
        let mut keys = self.keys(Entry::is_committed);
        let all = self.keys(|entry| entry.op().is_some());
        let Some(first) = keys.first().or(all.first()) else { return Ok(None) };
        let primary = self.primary.get_or_insert_with(|| first.clone()).clone();
        let locked = self.prewrite_all(&primary).await?;
        if keys.is_empty() {
            return Ok(None);
        }
        let decided = match locked {
            Locked::Done(commit_ts) => return Ok(Some(commit_ts)),
            Locked::Decided(commit_ts) => Some(commit_ts),
            Locked::Ordinary => None,
        };
        let stop = self.session.client.abandoning.stop_next();
        if stop == Some(Stop::BeforePrimary) {
            return Err(self.abandoned());
        }
        let commit_ts = if let Some(commit_ts) = decided {
            commit_ts
        } else {
            self.outlast_ttl(&primary).await;
            self.commit_primary(&primary, &mut keys).await?
        };
        if stop.is_some() {
            return Err(self.abandoned());
        }
        let common = CommitRequest {
            use_async_commit: decided.is_some(),
            ..self.commit_request(&primary, commit_ts)
        };
        self.session.in_background(move |session| async move {
            session.ask_all(&keys, &|part| with_keys(&common, part)).await;
        });
        Ok(Some(commit_ts))
    }

    /// The outcome for a client that stops now, as a fault wants.
    fn abandoned(&self) -> ClientError {
        self.set_may_be_committed(true);
        ClientError::new(Cause::Undetermined, "the client stopped in the middle of its commit")
    }

    /// Commits the primary key, which decides, and removes its region's keys from `keys`.
    pub(super) async fn commit_primary(
        &self,
        primary: &Key,
        keys: &mut Vec<Key>,
    ) -> Result<u64, ClientError> {
        let mut commit_ts = self.session.client.timestamp().await;
        let mut tries = Tries::default();
        loop {
            let (batch, others) = self.session.primary_first(keys, primary).await;
            let batch = batch.unwrap_or_default();
            let request = with_keys(&self.commit_request(primary, commit_ts), &batch);
            self.set_may_be_committed(true);
            let response = self.session.ask_batch(&batch, &mut tries, || request.clone()).await;
            let Some(response) = response else { continue };
            let Some(error) = response.error else {
                *keys = others.concat();
                return Ok(commit_ts);
            };
            // Readers were promised that it comes later.
            if error.commit_ts_expired.as_ref().is_some_and(|it| it.key == *primary) {
                commit_ts = self.session.client.timestamp().await;
                continue;
            }
            // A store finds no lock only if neither it nor the commit is there, so the transaction
            // was rolled back. client-go takes every error for that, although a general failure
            // says nothing about an earlier copy.
            let is_final = error.abort.is_empty() || !tries.has_failed;
            if !error.retryable.is_empty()
                || is_final && self.session.has(TransactionOption::ClientGo)
            {
                self.set_may_be_committed(false);
                self.session.client.features.count(TransactionEffect::RolledBackByOther);
            }
            return Err(refused(&error));
        }
    }

    fn commit_request(&self, primary: &Key, commit_version: u64) -> CommitRequest {
        let (start_version, primary_key) = (self.start_ts, primary.clone());
        CommitRequest { start_version, commit_version, primary_key, ..Default::default() }
    }
}

fn with_keys(common: &CommitRequest, keys: &[Key]) -> CommitRequest {
    let is_primary = keys.contains(&common.primary_key);
    let role = if is_primary { CommitRole::Primary } else { CommitRole::Secondary };
    CommitRequest { keys: keys.to_vec(), commit_role: role.into(), ..common.clone() }
}

impl Session {
    /// Rolls a transaction back on these keys, so that none is locked, now or later. Returns false
    /// if a store refused.
    pub(super) async fn roll_back(&self, start_version: u64, keys: &[Key]) -> bool {
        let request = |part: &[Key]| BatchRollbackRequest {
            start_version,
            keys: part.to_vec(),
            ..Default::default()
        };
        self.ask_all(keys, &request).await.iter().all(|(_, response)| response.error.is_none())
    }
}
