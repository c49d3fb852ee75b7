//! Finds and deletes the keys under a prefix, through the API that wrote them.

use super::{KeyMode, RPC_TIMEOUT, SharedCluster, claim, retry};
use crate::UnderTestError;
use client::{ClientError, RawKv, RequestOutcome};
use futures::{FutureExt, future::BoxFuture};
use histories::{Answer, Key, Operation};
use std::time::Duration;
use tokio::time::Instant;
use workload::Workload;

/// The time for which keys may reappear, as late writes arrive, before deleting them fails.
const REAPPEAR_TIMEOUT: Duration = Duration::from_mins(1);
/// The number of runs' parts that a search for other keys skips, with a request for each.
const PARTS_MAX: usize = 100;

impl SharedCluster {
    /// The first key under a prefix that has a value or a lock.
    pub(crate) async fn first_key(
        &self,
        mode: KeyMode,
        prefix: &str,
    ) -> Result<Option<Key>, UnderTestError> {
        self.first_key_in(mode, Workload::prefix_range(prefix)).await
    }

    /// Returns true if a key under the prefix is in no run's part.
    pub(crate) async fn has_unclaimed_keys(
        &self,
        mode: KeyMode,
        prefix: &str,
    ) -> Result<bool, UnderTestError> {
        let (mut start, end) = Workload::prefix_range(prefix);
        for _ in 0..PARTS_MAX {
            let Some(key) = self.first_key_in(mode, (start, end.clone())).await? else { break };
            match claim::after_part(prefix, &key) {
                Some(next) if next < end => start = next,
                Some(_) => break,
                None => return Ok(true),
            }
        }
        Ok(false)
    }

    /// Deletes the keys under a prefix, except in the parts that other runs have claimed in it, and
    /// verifies that neither keys nor locks are left.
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
            if prefix.is_empty() {
                return Err(failed(&"that would be every key of the cluster"));
            }
            let mut deadline = None;
            for range in claim::around_parts(prefix) {
                while !self.sweep(mode, range.clone()).await.map_err(|error| failed(&error))? {
                    let now = Instant::now();
                    if now > *deadline.get_or_insert(now + REAPPEAR_TIMEOUT) {
                        return Err(failed(&"another client keeps writing them"));
                    }
                }
            }
            Ok(())
        }
        .boxed()
    }

    async fn first_key_in(
        &self,
        mode: KeyMode,
        (start, end): (Key, Key),
    ) -> Result<Option<Key>, UnderTestError> {
        if mode == KeyMode::Transactional {
            let keys = retry(|| self.transactions.first_keys(&start, &end)).await?;
            return Ok(keys.into_iter().next());
        }
        let range = start.clone()..end.clone();
        let scan =
            Operation::Scan { start, end: Some(end), limit: 1, reverse: false, key_only: true };
        match retry(|| self.execute_raw(&scan)).await? {
            // A faulty store may pass the scan's end.
            Answer::ScannedKeys(keys) => Ok(keys.into_iter().find(|key| range.contains(key))),
            _ => Err(UnderTestError::Unexpected("a scan returned no list of keys".into())),
        }
    }

    /// Deletes from one end of a range to the other. Returns true if it is known to be empty.
    async fn sweep(
        &self,
        mode: KeyMode,
        (mut start, end): (Key, Key),
    ) -> Result<bool, UnderTestError> {
        if mode == KeyMode::Raw {
            let delete = Operation::DeleteRange { start: start.clone(), end: Some(end.clone()) };
            retry(|| self.execute_raw(&delete)).await?;
            return Ok(self.first_key_in(mode, (start, end)).await?.is_none());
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
