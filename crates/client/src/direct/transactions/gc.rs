//! A round of garbage collection, as TiDB's GC worker does it.
//!
//! Old locks must go first: GC may remove the record that says what became of their transaction.
//! All locks of a region are resolved in one request. Then the safe point goes to PD, where the
//! stores poll it.

use super::{
    Backoff,
    calls::Session,
    client::DirectTransactions,
    errors::refused,
    locks::{Status, is_pessimistic, status_request, unshared},
    ranges::BATCH,
};
use crate::{Cause, ClientError};
use futures::{FutureExt, future::BoxFuture};
use proto::{
    keys::{decoded_bound, encoded},
    kvrpcpb::{CheckTxnStatusRequest, LockInfo, ResolveLockRequest, ScanLockRequest, TxnInfo},
};
use transactions::{Options, TransactionOption};

impl DirectTransactions {
    /// Returns a new timestamp. Waits for PD without a deadline.
    pub fn current_timestamp(&self) -> BoxFuture<'_, u64> {
        self.timestamp().boxed()
    }

    /// Returns the cluster's GC safe point; 0 if nobody has set one.
    pub fn gc_safe_point(&self) -> BoxFuture<'_, Result<u64, ClientError>> {
        self.client.pd.gc_safe_point().boxed()
    }

    /// Resolves all locks in `[start, end)` up to the safe point, and then advances the whole
    /// cluster's safe point. So the range must hold all of its transactional data. Returns PD's
    /// safe point. Waits for stores without a deadline.
    pub fn collect_garbage<'a>(
        &'a self,
        range: (&'a [u8], &'a [u8]),
        safe_point: u64,
    ) -> BoxFuture<'a, Result<u64, ClientError>> {
        async move {
            Session::new(self, Options::new()).resolve_up_to(safe_point, range).await?;
            self.client.pd.update_gc_safe_point(safe_point).await
        }
        .boxed()
    }
}

impl Session {
    /// Ends the locks of a range up to the safe point, as if they had all expired.
    pub(super) async fn resolve_up_to(
        &self,
        safe_point: u64,
        (start, end): (&[u8], &[u8]),
    ) -> Result<(), ClientError> {
        let keyspace = self.client.keyspace();
        let [mut start, end] = [start, end].map(|key| encoded(&[&keyspace, key].concat()));
        let mut backoff = Backoff::default();
        while start < end {
            let Ok(route) = self.client.client.route(&start).await else {
                backoff.wait().await;
                continue;
            };
            let until = route.end().map_or(&end[..], |bound| bound.min(&end)).to_vec();
            let scan = ScanLockRequest {
                context: None,
                max_version: safe_point,
                start_key: decoded_bound(&start),
                end_key: decoded_bound(&until),
                limit: BATCH,
            };
            let Ok(response) = self.call(&route, scan).await else {
                backoff.wait().await;
                continue;
            };
            if let Some(error) = &response.error {
                return Err(refused(error));
            }
            let locks = unshared(response.locks);
            if !locks.is_empty() {
                let txn_infos = self.force_outcomes(&locks).await?;
                let request = ResolveLockRequest { txn_infos, ..Default::default() };
                let Ok(response) = self.call(&route, request).await else { continue };
                if let Some(error) = &response.error {
                    return Err(refused(error));
                }
            }
            if locks.len() < BATCH as usize {
                start = until;
            }
        }
        Ok(())
    }

    /// Decides the transactions of these locks, and removes the pessimistic locks.
    async fn force_outcomes(&self, locks: &[LockInfo]) -> Result<Vec<TxnInfo>, ClientError> {
        let mut outcomes: Vec<TxnInfo> = Vec::new();
        for lock in locks {
            let txn = lock.lock_version;
            if outcomes.iter().any(|it| it.txn == txn) {
                continue;
            }
            let mut status = self.force_status(lock, false).await?;
            if is_pessimistic(lock) {
                self.end_pessimistic_lock(lock, false).await?;
                continue;
            }
            if let Status::Expired(primary) = &status {
                status = match self.recover_async_commit(primary).await? {
                    Some((commit_ts, _)) => Status::Decided(commit_ts),
                    None => self.force_status(lock, true).await?,
                };
            }
            let Status::Decided(status) = status else {
                let why = format!("the store did not roll back the expired transaction {txn}");
                return Err(ClientError::new(Cause::StoreMessage, why));
            };
            outcomes.push(TxnInfo { txn, status });
        }
        Ok(outcomes)
    }

    async fn force_status(&self, lock: &LockInfo, is_sync: bool) -> Result<Status, ClientError> {
        if let Some(commit_ts) = self.decided(lock.lock_version) {
            return Ok(Status::Decided(commit_ts));
        }
        let question = CheckTxnStatusRequest {
            current_ts: u64::MAX,
            rollback_if_not_exist: true,
            force_sync_commit: is_sync,
            ..status_request(lock)
        };
        // client-go's GC does not expect a pessimistic lock whose primary key has changed.
        let is_tolerated = is_pessimistic(lock) && !self.has(TransactionOption::ClientGo);
        match self.ask_status(&question).await {
            Err(error) if error.primary_mismatch.is_some() && is_tolerated => Ok(Status::Abandoned),
            result => result.map_err(|error| refused(&error)),
        }
    }
}
