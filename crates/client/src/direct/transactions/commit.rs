//! The commit of a transaction, in two phases or fewer, and its rollback.
//!
//! In: a transaction's changes. Out: its commit timestamp, or the reason that there is none.
//! Locks come first. Then the commit of the primary key decides; with an asynchronous or one-phase
//! commit the last lock did, at a timestamp that the stores chose. The rest needs nobody to wait.

use super::{
    Change, Open, abandoning::Stop, features::TransactionEffect, prewrite::Locked, refused,
};
use crate::{
    Answer, Cause, ClientError, OpenTransaction, Reply, RequestOutcome,
    attempts::AttemptLog,
    transactions::{no_answer, not_applied},
};
use futures::future::BoxFuture;
use histories::{Committed, Key, Mode, Seen, Step};
use proto::kvrpcpb::CommitRequest;
use std::{sync::Arc, time::Duration};
use tokio::time::{timeout, timeout_at};

/// The time for what nobody waits for. Locks that are left then expire.
const AFTERWARDS_WITHIN: Duration = Duration::from_secs(10);

impl OpenTransaction for Open {
    fn seen(&self) -> &[Seen] {
        &self.seen
    }

    fn commit(mut self: Box<Self>, writes: Vec<Step>) -> BoxFuture<'static, Reply> {
        Box::pin(async move {
            if let Err(error) = self.carry_out(&writes).await {
                return self.give_up(error);
            }
            let deadline = self.deadline;
            let ended = timeout_at(deadline, self.end()).await;
            match ended.unwrap_or_else(|_| Err(no_answer())) {
                Ok(commit_ts) => self.committed(commit_ts),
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
            start_ts: Some(self.start_ts).filter(|_| self.mode != Mode::Latest),
            for_update_ts: Some(self.for_update_ts).filter(|ts| *ts != 0),
            commit_ts,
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
            let keys = self.locked_keys();
            afterwards(async move { client.roll_back(start_ts, keys).await });
        }
        not_applied(error, self.log)
    }

    /// The keys that the commit locks.
    pub(super) fn locked_keys(&self) -> Vec<Key> {
        let locked = self.changes.iter().filter(|(_, it)| !matches!(it, Change::AssertAbsent));
        locked.map(|(key, _)| key.clone()).collect()
    }

    /// Commits. Returns the timestamp, unless the transaction only checks keys.
    async fn end(&mut self) -> Result<Option<u64>, ClientError> {
        let mut keys = self.locked_keys();
        let Some(first) = keys.first().or(self.changes.keys().next()) else { return Ok(None) };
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
        let stop = self.client.abandoning.stop_next();
        if stop == Some(Stop::BeforePrimary) {
            return Err(self.abandoned());
        }
        let commit_ts = if let Some(commit_ts) = decided {
            commit_ts
        } else {
            keys.retain(|key| *key != primary);
            self.keep_alive(&primary);
            self.outlast_ttl().await;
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
        Ok(Some(commit_ts))
    }

    /// The outcome for a client that stops now, as a fault wants: nobody hears of it again.
    fn abandoned(&mut self) -> ClientError {
        self.may_be_committed = true;
        ClientError::new(Cause::Undetermined, "the client stopped in the middle of its commit")
    }

    /// The second phase, as far as it decides.
    async fn commit_primary(&mut self, primary: &Key) -> Result<u64, ClientError> {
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
                self.may_be_committed = false;
                self.client.features.count(TransactionEffect::RolledBackByOther);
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
