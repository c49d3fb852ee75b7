//! Pipelined transactions, which write their locks in flushes before they commit.
//!
//! Each flush has a higher generation, and replaces the transaction's earlier lock on a key. Flushed
//! writes are read back from the stores. Only the primary key is committed by name: the other locks
//! are resolved region by region.

use super::{
    Backoff, MANAGED_TTL,
    buffer::{Change, Entry},
    calls::{Session, Tries},
    errors::refused,
    features::Pace,
    locks::{Resolver, locks_in},
    open::Open,
};
use crate::{Cause, ClientError, direct::unary};
use futures::future::{BoxFuture, try_join_all};
use histories::Key;
use proto::kvrpcpb::{
    AssertionLevel, BroadcastTxnStatusRequest, BroadcastTxnStatusResponse, BufferBatchGetRequest,
    FlushRequest, ResolveLockRequest, TxnStatus,
};
use std::{collections::BTreeMap, time::Duration};
use tokio::time::{sleep, timeout};
use transactions::TransactionOption;

/// The time for which stores must still know the status of a transaction whose locks are gone.
const GRACE_PERIOD: Duration = Duration::from_secs(5);

impl Open {
    pub(super) fn is_pipelined(&self) -> bool {
        self.session.has(TransactionOption::Pipelined)
    }

    /// Moves the buffer to the stores.
    pub(super) async fn flush(&mut self) -> Result<(), ClientError> {
        let keys = self.keys(|entry| entry.op().is_some());
        if keys.is_empty() {
            return Ok(());
        }
        let locked = self.keys(Entry::is_committed);
        let Some(primary) = self.primary.clone().or(locked.first().cloned()) else {
            let why = "a pipelined transaction must write before it checks a key";
            return Err(ClientError::new(Cause::RefusedByClient, why));
        };
        self.session.uses(TransactionOption::Pipelined);
        self.primary = Some(primary.clone());
        for (key, entry) in &mut self.buffer {
            // An assertion is about the committed state, and only the first flush checks that.
            entry.exists.take_if(|_| self.flushed.has(key));
        }
        self.flushed.keys.extend(locked);
        self.flushed.generation += 1;
        self.flush_regions(&keys).await?;
        self.buffer.clear();
        self.keep_alive(&primary);
        Ok(())
    }

    fn flush_regions<'a>(&'a self, keys: &'a [Key]) -> BoxFuture<'a, Result<(), ClientError>> {
        Box::pin(async move {
            let batches = self.session.batches(keys).await;
            try_join_all(batches.iter().map(|keys| self.flush_batch(keys))).await.map(drop)
        })
    }

    async fn flush_batch(&self, keys: &[Key]) -> Result<(), ClientError> {
        let asserts = self.session.has(TransactionOption::Assertions);
        let level = if asserts { AssertionLevel::Strict } else { AssertionLevel::Off };
        let request = FlushRequest {
            context: None,
            mutations: keys.iter().map(|key| self.buffer[key].mutation(key, asserts)).collect(),
            primary_key: self.primary.clone().unwrap_or_default(),
            start_ts: self.start_ts,
            min_commit_ts: self.start_ts + 1,
            generation: self.flushed.generation,
            lock_ttl: match self.pace {
                Pace::ClientGo => MANAGED_TTL.as_millis() as u64,
                _ => self.lock_ttl_ms(MANAGED_TTL),
            },
            assertion_level: level.into(),
        };
        let (mut tries, mut backoff) = (Tries::default(), Backoff::default());
        loop {
            let response = self.session.ask_batch(keys, &mut tries, || request.clone()).await;
            let Some(response) = response else { return self.flush_regions(keys).await };
            if let Some(error) = response.errors.iter().find(|error| error.locked.is_none()) {
                return Err(refused(error));
            }
            if response.errors.is_empty() {
                return Ok(());
            }
            if !self.pass_locks(&locks_in(&response.errors), true).await? {
                backoff.wait().await;
            }
        }
    }

    /// Returns the flushed writes among these keys.
    pub(super) async fn read_flushed(
        &self,
        keys: &[Key],
    ) -> Result<BTreeMap<Key, Change>, ClientError> {
        let mut changes = BTreeMap::new();
        if !self.is_pipelined() {
            return Ok(changes);
        }
        let version = self.start_ts;
        let request =
            |part: &[Key]| BufferBatchGetRequest { context: None, keys: part.to_vec(), version };
        let mut backoff = Backoff::default();
        let responses = loop {
            let responses = self.session.ask_all(keys, &request).await;
            let errors = responses.iter().flat_map(|(_, response)| {
                response
                    .error
                    .iter()
                    .chain(response.pairs.iter().filter_map(|it| it.error.as_ref()))
            });
            let errors: Vec<_> = errors.collect();
            match errors.iter().find(|error| error.locked.is_none()) {
                Some(error) => return Err(refused(error)),
                None if errors.is_empty() => break responses,
                // A prewrite of another transaction holds a key in memory.
                None => self.session.resolve(&locks_in(errors), Resolver::Reader(version)).await?,
            };
            backoff.wait().await;
        };
        for (_, response) in responses {
            for pair in response.pairs {
                let is_delete = pair.value.is_empty();
                changes.insert(
                    pair.key,
                    if is_delete { Change::Delete } else { Change::Put(pair.value) },
                );
            }
        }
        Ok(changes)
    }

    pub(super) async fn commit_flushed(&mut self) -> Result<Option<u64>, ClientError> {
        self.flush().await?;
        let Some(primary) = self.primary.clone() else { return Ok(None) };
        let commit_ts = self.commit_primary(&primary, &mut vec![primary.clone()]).await?;
        self.resolve_flushed(commit_ts);
        Ok(Some(commit_ts))
    }

    /// Commits the flushed locks in the background, or with 0 rolls them back.
    pub(super) fn resolve_flushed(&self, commit_ts: u64) {
        let Some(primary) = self.primary.clone() else { return };
        let keys: Vec<Key> = self.flushed.keys.iter().cloned().collect();
        let start_ts = self.start_ts;
        let status =
            TxnStatus { start_ts, commit_ts, rolled_back: commit_ts == 0, ..Default::default() };
        let first = primary.clone();
        self.session
            .in_background(move |session| async move { session.broadcast(&first, status).await });
        self.session.in_background(move |session| async move {
            let request = |_: &[Key]| ResolveLockRequest {
                start_version: start_ts,
                commit_version: commit_ts,
                ..Default::default()
            };
            // client-go resolves the range up to the last key, which is empty for a single one.
            if keys.len() > 1 || commit_ts == 0 {
                session.ask_all(&keys, &request).await;
            }
            sleep(GRACE_PERIOD).await;
            session.broadcast(&primary, TxnStatus { is_completed: true, ..status }).await;
        });
    }
}

impl Session {
    /// Tells the stores of a key's region the status of a transaction, once and without checking.
    pub(super) async fn broadcast(&self, key: &Key, status: TxnStatus) {
        const PATH: &str = "/tikvpb.Tikv/BroadcastTxnStatus";
        let batches = self.by_region(std::slice::from_ref(key)).await;
        for peer in batches.iter().flat_map(|(route, _)| &route.region.peers) {
            let Ok(store) = self.client.client.store(peer.store_id).await else { continue };
            let request = BroadcastTxnStatusRequest { context: None, txn_status: vec![status] };
            let sending = unary::call::<_, BroadcastTxnStatusResponse>(store, PATH, request);
            let sending: BoxFuture<'_, _> = Box::pin(sending);
            let _ = timeout(self.client.options.rpc_timeout, sending).await;
        }
    }
}
