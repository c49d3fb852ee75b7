//! Restarts stores that exit from an injected error only after their fault was healed.
//!
//! Real TiKV can take many seconds to exit after a failed write. Healing finds it still running,
//! and without this it would stay down for the rest of the run.

use crate::under_test::UnderTest;
use futures::{FutureExt, future::BoxFuture};
use nemesis::TargetError;
use std::{convert::Infallible, time::Duration};

/// The time between two looks at the stores.
const LOOK_EVERY: Duration = Duration::from_millis(250);

impl UnderTest {
    /// Restarts such stores until the future is dropped.
    pub fn restart_late_exits(&self) -> BoxFuture<'_, Infallible> {
        async move {
            loop {
                tokio::time::sleep(LOOK_EVERY).await;
                let Some(local) = &self.own.cluster.local else { continue };
                let is_due = local.try_lock().is_some_and(|mut it| !it.late_exits().is_empty());
                if is_due && let Err(error) = self.restart_due().await {
                    tracing::warn!(%error, "a store was not restarted after its fault");
                }
            }
        }
        .boxed()
    }

    async fn restart_due(&self) -> Result<(), TargetError> {
        let _pd_runs = self.disturbances.with_pd().await?;
        // Another fault may have taken a store meanwhile.
        self.on_local(|it| it.late_exits().into_iter().try_for_each(|store| it.restart(store)))
            .await
    }
}
