//! The end of a pause that a store's monotonic clock does not notice, as in a virtual machine.

use crate::under_test::{UnderTest, failed};
use nemesis::{Cluster, SeenProcess, StoreId, TargetError, polling::poll_until_blocking};
use std::{sync::Arc, time::Duration};
use tokio::task::spawn_blocking;

/// TiKV reads the clock at every Raft tick, and for every read under a lease.
const READ_WITHIN: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(5);

impl UnderTest {
    /// Resumes the stores, whatever happens to their clocks. Returns true if all have then read a
    /// clock that missed this time.
    pub(super) async fn resume_without_pause(
        &self,
        stores: Vec<StoreId>,
        missed: Duration,
    ) -> Result<(Vec<SeenProcess>, bool), TargetError> {
        let clocks = self.clocks.clone().unwrap_or_default();
        let subtract = {
            let (clocks, stores) = (Arc::clone(&clocks), stores.clone());
            move || stores.iter().try_for_each(|store| clocks.subtract_pause(*store, missed))
        };
        let subtracted = spawn_blocking(subtract).await.map_err(failed)?;
        let seen = self.resume(stores.clone()).await?;
        if let Err(reason) = subtracted {
            tracing::warn!(reason, "a clock did not stand still during its pause");
            return Ok((seen, false));
        }
        let have_read = move || stores.iter().all(|store| clocks.has_missed_pause(*store));
        let have_read = spawn_blocking(|| poll_until_blocking(READ_WITHIN, POLL, have_read));
        Ok((seen, have_read.await.map_err(failed)?))
    }
}
