//! Deletes a range of transactional keys with all their versions and locks, as client-go's
//! `DeleteRange` does.
//!
//! That is outside of any transaction, so the keys are written for this purpose and used by nobody
//! else. Requests are retried forever, so the caller sets a deadline.

use super::{
    Backoff, DEFAULT_TTL,
    calls::{Call, Session, Tries},
    client::DirectTransactions,
    errors::refused,
    reads::Snapshot,
};
use futures::{FutureExt, future::BoxFuture};
use histories::{Key, Value, jsonl::Text};
use proto::{
    keys::{decoded_bound, encoded},
    kvrpcpb::{CommitRequest, DeleteRangeRequest, GetRequest, Mutation, PrewriteRequest},
};
use std::ops::Range;
use transactions::{
    Options, TransactionOption,
    evidence::{DeletedRange, Found, KeyAfterwards, is_undetermined},
};

/// The range is from the second key to the last, which it excludes.
const KEYS: usize = 5;
/// Values of over 255 bytes are stored apart from their commit records.
const VALUE_BYTES: [usize; 2] = [8, 300];

impl DirectTransactions {
    /// Writes a few keys with this prefix, locks some, deletes the inner ones as a range, and reads
    /// all. Returns `None` if a write failed, or may yet arrive. It leaves no lock.
    pub fn delete_own_range<'a>(&'a self, prefix: &'a [u8]) -> BoxFuture<'a, Option<DeletedRange>> {
        async move {
            let mut options = Options::new();
            options.extend(self.features.chance(50).then_some(TransactionOption::FollowerReads));
            let session = Session::new(self, options);
            let key = |index: usize| [&self.keyspace(), prefix, &[b'a' + index as u8]].concat();
            let keys: Vec<Key> = (0..KEYS).map(key).collect();
            let value = || vec![b'v'; VALUE_BYTES[usize::from(self.features.chance(50))]];
            let rows: Vec<_> = keys.iter().map(|key| mutation(key, value())).collect();
            let mut locks: Vec<_> =
                keys[1..KEYS - 1].iter().map(|it| mutation(it, value())).collect();
            locks.retain(|_| self.features.chance(40));

            let first_ts = self.timestamp().await;
            if !(session.lock_all(first_ts, &rows).await
                && session.commit_all(first_ts, &keys).await)
            {
                session.end_all(first_ts, &keys).await;
                return None;
            }
            let second_ts = self.timestamp().await;
            let mut deleted = None;
            if session.lock_all(second_ts, &locks).await {
                let range = keys[1].clone()..keys[KEYS - 1].clone();
                let error = session.delete_range(range.clone()).await.err();
                let mut afterwards = Vec::new();
                for Mutation { key, value, .. } in rows {
                    let (was_locked, found) =
                        (locks.iter().any(|it| it.key == key), session.find(&key).await);
                    let (key, written) = (Text(key), Text(value));
                    afterwards.push(KeyAfterwards { key, written, was_locked, found });
                }
                let (start, end) = (Text(range.start), Text(range.end));
                deleted = Some(DeletedRange { start, end, error, keys: afterwards });
            }
            // A store's safe-ts waits for a deleted lock until its key gets another record.
            let locked: Vec<Key> = locks.into_iter().map(|it| it.key).collect();
            session.roll_back(second_ts, &locked).await;
            deleted
        }
        .boxed()
    }
}

fn mutation(key: &Key, value: Value) -> Mutation {
    Mutation { key: key.clone(), value, ..Default::default() }
}

impl Session {
    /// Returns the response, unless another copy of the request may still be on its way.
    async fn ask_surely<C: Call + Clone>(&self, key: &Key, request: C) -> Option<C::Answer> {
        let mut tries = Tries::default();
        let response =
            self.ask_batch(std::slice::from_ref(key), &mut tries, || request.clone()).await;
        response.filter(|_| !tries.has_timed_out)
    }

    async fn lock_all(&self, start_version: u64, mutations: &[Mutation]) -> bool {
        for it in mutations {
            let request = PrewriteRequest {
                mutations: vec![it.clone()],
                primary_lock: mutations[0].key.clone(),
                start_version,
                lock_ttl: DEFAULT_TTL.as_millis() as u64,
                ..Default::default()
            };
            if self.ask_surely(&it.key, request).await.is_none_or(|it| !it.errors.is_empty()) {
                return false;
            }
        }
        true
    }

    /// Commits the first key, and then the others. A late commit changes nothing.
    async fn commit_all(&self, start_version: u64, keys: &[Key]) -> bool {
        let commit_version = self.client.timestamp().await;
        for key in keys {
            let keys = vec![key.clone()];
            let request =
                CommitRequest { start_version, commit_version, keys, ..Default::default() };
            if self.ask(key, &request).await.error.is_some() {
                return false;
            }
        }
        true
    }

    /// Rolls a transaction back, unless its first key is committed.
    async fn end_all(&self, start_ts: u64, keys: &[Key]) {
        if self.roll_back(start_ts, &keys[..1]).await {
            self.roll_back(start_ts, &keys[1..]).await;
        }
    }

    /// The error is in the words of the store that refused.
    async fn delete_range(&self, Range { mut start, end }: Range<Key>) -> Result<(), String> {
        let mut backoff = Backoff::default();
        while start < end {
            let Ok(route) = self.client.client.route(&encoded(&start)).await else {
                backoff.wait().await;
                continue;
            };
            let until = route.end().map_or(end.clone(), |it| decoded_bound(it).min(end.clone()));
            let request = DeleteRangeRequest {
                context: None,
                start_key: start.clone(),
                end_key: until.clone(),
            };
            match self.call(&route, request).await {
                Ok(response) if response.error.is_empty() => start = until,
                Ok(response) if !is_undetermined(&response.error) => return Err(response.error),
                Ok(_) | Err(_) => backoff.wait().await,
            }
        }
        Ok(())
    }

    /// Reads a key without resolving its lock.
    async fn find(&self, key: &Key) -> Found {
        let version = self.client.timestamp().await;
        let context = Some(Snapshot::new(version, false, self).context(true));
        let request = GetRequest { context, key: key.clone(), version, need_commit_ts: false };
        let response = self.ask(key, &request).await;
        match response.error {
            Some(error) if error.locked.is_some() => Found::Lock,
            Some(error) => Found::Error(refused(&error).message),
            None if response.not_found => Found::Nothing,
            None => Found::Value(Text(response.value)),
        }
    }
}
