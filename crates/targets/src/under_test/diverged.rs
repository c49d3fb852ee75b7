//! Switches TiKV's consistency check off, and restarts the stores that it ended to read their data.
//!
//! Leaders propose the checks through the Raft log, and a follower cannot opt out. So the check is
//! switched off on every store first. A restarted store may still panic at a check that it has yet
//! to apply, but it persists its progress at each one, so its next start gets further.

use super::UnderTest;
use crate::{UnderTestError, kinds::deployment::EndedProcess, observe::status_pages};
use histories::fault::ExitKind;
use nemesis::{StoreId, TargetError};
use std::collections::BTreeSet;

const CHECK_OFF: &str = r#"{"raftstore.consistency-check-interval":"0s"}"#;

impl UnderTest {
    /// Switches the check off for the rest of the cluster's life. All stores must be running.
    pub async fn end_consistency_checks(&self) -> Result<(), UnderTestError> {
        status_pages::configure_for_good(&self.pd, CHECK_OFF).await.map_err(|error| {
            UnderTestError::Process(format!("cannot switch TiKV's consistency check off: {error}"))
        })
    }

    /// The stores that are down because their copy had a wrong hash.
    pub fn diverged_stores(&self) -> BTreeSet<StoreId> {
        let has_diverged = |it: &EndedProcess| {
            it.exit.as_ref().is_some_and(|it| it.diagnosis.kind == ExitKind::Divergence)
        };
        self.lost_processes().into_iter().filter(has_diverged).filter_map(|it| it.store).collect()
    }

    /// Starts such stores, after [`Self::stop_consistency_checks`]. Their further exits are not reported.
    pub async fn restart_diverged(&self, stores: Vec<StoreId>) -> Result<(), TargetError> {
        self.on_local(move |it| it.start_for_inspection(&stores)).await
    }

    /// Kills them again, so that no later run takes the cluster for healthy.
    pub async fn kill_diverged(&self, stores: Vec<StoreId>) -> Result<(), TargetError> {
        self.on_local(move |it| it.kill(&stores, &[])).await
    }

    /// Switches the check off on the stores that run.
    pub async fn stop_consistency_checks(&self) {
        if self.own.cluster.local.is_some() {
            status_pages::configure(&self.pd, self.security.as_ref(), CHECK_OFF).await;
        }
    }
}
