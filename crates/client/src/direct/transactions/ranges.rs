//! Finds and deletes the transactional keys of a range, for clusters that others use too.
//!
//! Keys are deleted by ordinary transactions, and locks are resolved as any reader would resolve
//! them. Old versions stay until the cluster's own GC removes them. Requests are retried forever,
//! so the caller sets a deadline.

use super::{
    Backoff,
    calls::{Call, Session},
    client::DirectTransactions,
    errors::refused,
    locks::{Resolver, unshared},
};
use crate::{ClientError, RawKv, RequestOutcome};
use futures::{FutureExt, future::BoxFuture};
use histories::{Key, Mode, Operation, Step, Transaction};
use proto::{
    keys::{KeyMode, decoded_bound, encoded},
    kvrpcpb::{ApiVersion, ScanLockRequest, ScanLockResponse, ScanRequest, ScanResponse},
};
use std::{sync::Arc, time::Duration};
use transactions::Options;

/// The number of keys or locks in one request.
pub(super) const BATCH: u32 = 256;
const DELETE_TIMEOUT: Duration = Duration::from_secs(10);

impl DirectTransactions {
    /// Some of the first keys in `[start, end)` that have a value or a lock; empty if there is
    /// none. Changes nothing.
    pub fn first_keys<'a>(
        &'a self,
        start: &'a [u8],
        end: &'a [u8],
    ) -> BoxFuture<'a, Result<Vec<Key>, ClientError>> {
        async move {
            let version = self.timestamp().await;
            let request = |start_key, end_key| ScanRequest {
                start_key,
                end_key,
                version,
                limit: BATCH,
                key_only: true,
                ..Default::default()
            };
            #[expect(clippy::result_large_err, reason = "the error is the protocol's")]
            let entries = |response: ScanResponse| {
                let pairs = response.pairs.into_iter().map(|it| it.error.map_or(Ok(it.key), Err));
                response.error.map(Err).into_iter().chain(pairs).collect()
            };
            let mut keys = Vec::new();
            for entry in self.first_page((start, end), request, entries).await {
                let key = entry.or_else(|error| match error.locked {
                    Some(lock) => Ok(lock.key),
                    None => Err(refused(&error)),
                })?;
                keys.push(key.strip_prefix(&*self.keyspace()).unwrap_or(&key).to_vec());
            }
            // A faulty store may return its neighbours' keys, and the caller may delete these.
            keys.retain(|key| (start..end).contains(&key.as_slice()));
            Ok(keys)
        }
        .boxed()
    }

    /// Deletes a batch of the keys in `[start, end)`, after waiting for all locks there to be
    /// resolved. Returns the last deleted key; `None` if neither a key nor a lock is left.
    pub fn delete_batch<'a>(
        self: &'a Arc<Self>,
        start: &'a [u8],
        end: &'a [u8],
    ) -> BoxFuture<'a, Result<Option<Key>, ClientError>> {
        async move {
            self.resolve_range(start, end).await?;
            let keys = self.first_keys(start, end).await?;
            let Some(last) = keys.last().cloned() else { return Ok(None) };
            let steps = keys.into_iter().map(Step::Delete).collect();
            let delete = Transaction { mode: Mode::Optimistic, steps, ..Transaction::default() };
            let delete = Operation::Transaction(Box::new(delete));
            match self.execute(&delete, DELETE_TIMEOUT).await.outcome {
                RequestOutcome::Ok(_) => Ok(Some(last)),
                RequestOutcome::NotApplied(error) | RequestOutcome::Unknown(error) => Err(error),
            }
        }
        .boxed()
    }

    /// Waits until a range has no locks.
    async fn resolve_range(&self, start: &[u8], end: &[u8]) -> Result<(), ClientError> {
        let (session, mut backoff) = (Session::new(self, Options::new()), Backoff::default());
        loop {
            let max_version = self.timestamp().await;
            let request = |start_key, end_key| ScanLockRequest {
                start_key,
                end_key,
                max_version,
                limit: BATCH,
                ..Default::default()
            };
            let locks = |response: ScanLockResponse| {
                let error = response.error.map(|error| Err(refused(&error)));
                error.into_iter().chain(response.locks.into_iter().map(Ok)).collect()
            };
            let locks = self.first_page((start, end), request, locks).await;
            if locks.is_empty() {
                return Ok(());
            }
            let locks = unshared(locks.into_iter().collect::<Result<Vec<_>, _>>()?);
            session.resolve(&locks, Resolver::Writer(0)).await?;
            backoff.wait().await;
        }
    }

    /// Scans the regions of a range in order, and returns the items of the first that has any.
    async fn first_page<C: Call, T>(
        &self,
        (start, end): (&[u8], &[u8]),
        request: impl Fn(Key, Key) -> C,
        items: impl Fn(C::Answer) -> Vec<T>,
    ) -> Vec<T> {
        let [mut start, end] = [start, end].map(|key| encoded(&[&self.keyspace(), key].concat()));
        let (session, mut backoff) = (Session::new(self, Options::new()), Backoff::default());
        while start < end {
            let Ok(route) = self.client.route(&start).await else {
                backoff.wait().await;
                continue;
            };
            let until = route.end().map_or(&end[..], |bound| bound.min(&end)).to_vec();
            let request = request(decoded_bound(&start), decoded_bound(&until));
            match session.call(&route, request).await.ok().map(&items) {
                Some(page) if page.is_empty() => start = until,
                Some(page) => return page,
                None => backoff.wait().await,
            }
        }
        Vec::new()
    }

    /// The bytes that precede every key on the wire.
    pub(super) fn keyspace(&self) -> Key {
        match self.options.api_version {
            ApiVersion::V2 => KeyMode::Transactional.prefix().to_vec(),
            ApiVersion::V1 | ApiVersion::V1ttl => Key::new(),
        }
    }
}
