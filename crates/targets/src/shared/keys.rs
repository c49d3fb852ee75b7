//! Finds and deletes the keys under a prefix, through the API that wrote them.

use super::{KeyMode, RPC_TIMEOUT, SharedCluster, retry};
use crate::UnderTestError;
use client::{ClientError, RawKv, RequestOutcome};
use futures::{FutureExt, future::BoxFuture};
use histories::{Answer, Key, Operation};
use std::time::Duration;
use tokio::time::Instant;
use workload::Workload;

/// The time for which keys may reappear, as late writes arrive, before deleting them fails.
const REAPPEAR_TIMEOUT: Duration = Duration::from_mins(1);

impl SharedCluster {
    /// The first key under a prefix that has a value or a lock.
    pub(crate) async fn first_key(
        &self,
        mode: KeyMode,
        prefix: &str,
    ) -> Result<Option<Key>, UnderTestError> {
        let (start, end) = Workload::prefix_range(prefix);
        if mode == KeyMode::Transactional {
            let keys = retry(|| self.transactions.first_keys(&start, &end)).await?;
            return Ok(keys.into_iter().next());
        }
        let scan =
            Operation::Scan { start, end: Some(end), limit: 1, reverse: false, key_only: true };
        match retry(|| self.execute_raw(&scan)).await? {
            Answer::ScannedKeys(keys) => Ok(keys.into_iter().next()),
            other => Err(UnderTestError::Unexpected(format!("a scan returned {other:?}"))),
        }
    }

    /// Deletes the keys under a prefix, and verifies that neither keys nor locks are left.
    pub fn delete_keys<'a>(
        &'a self,
        mode: KeyMode,
        prefix: &'a str,
    ) -> BoxFuture<'a, Result<(), UnderTestError>> {
        async move {
            let failed = |cause: &dyn std::fmt::Display| {
                UnderTestError::NotUndone(format!(
                    "the keys under {prefix:?} could not be deleted: {cause}"
                ))
            };
            let mut deadline = None;
            while !self.sweep(mode, prefix).await.map_err(|error| failed(&error))? {
                let now = Instant::now();
                if now > *deadline.get_or_insert(now + REAPPEAR_TIMEOUT) {
                    return Err(failed(&"another client keeps writing them"));
                }
            }
            Ok(())
        }
        .boxed()
    }

    /// Deletes from one end of the prefix to the other. Returns true if it is known to be empty.
    async fn sweep(&self, mode: KeyMode, prefix: &str) -> Result<bool, UnderTestError> {
        let (mut start, end) = Workload::prefix_range(prefix);
        if mode == KeyMode::Raw {
            let delete = Operation::DeleteRange { start, end: Some(end) };
            retry(|| self.execute_raw(&delete)).await?;
            return Ok(self.first_key(mode, prefix).await?.is_none());
        }
        let mut was_empty = true;
        while let Some(last) = retry(|| self.transactions.delete_batch(&start, &end)).await? {
            (start, was_empty) = ([&last[..], &[0]].concat(), false);
        }
        Ok(was_empty)
    }

    async fn execute_raw(&self, operation: &Operation) -> Result<Answer, ClientError> {
        match self.raw.execute(operation, RPC_TIMEOUT * 2).await.outcome {
            RequestOutcome::Ok(answer) => Ok(answer),
            RequestOutcome::NotApplied(error) | RequestOutcome::Unknown(error) => Err(error),
        }
    }
}
