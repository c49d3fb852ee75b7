//! A round of garbage collection, as TiDB's GC worker does it.
//!
//! Old locks must go first: GC may remove the record that says what became of their transaction.
//! Then the safe point goes to PD, where the stores poll it.

use super::DirectTransactions;
use crate::ClientError;
use futures::{FutureExt, future::BoxFuture};

impl DirectTransactions {
    /// Returns a new timestamp. Waits for PD without a deadline.
    pub fn current_timestamp(&self) -> BoxFuture<'_, u64> {
        self.timestamp().boxed()
    }

    /// Resolves all locks in `[start, end)` up to the safe point, and then advances the whole
    /// cluster's safe point. So the range must hold all of its transactional data. Returns PD's
    /// safe point. Waits for stores without a deadline.
    pub fn collect_garbage<'a>(
        &'a self,
        (start, end): (&'a [u8], &'a [u8]),
        safe_point: u64,
    ) -> BoxFuture<'a, Result<u64, ClientError>> {
        async move {
            self.resolve_range(start, end, Some(safe_point)).await?;
            self.client.pd.update_gc_safe_point(safe_point).await
        }
        .boxed()
    }
}
