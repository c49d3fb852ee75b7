//! What the liveness checks ask of the servers: their timers, and PD's list of what is unfinished.

use super::{UnderTest, failed};
use crate::observe::{schedulers, status_pages};
use liveness::{Eviction, Timing};
use nemesis::{StoreId, TargetError};
use std::{collections::BTreeMap, sync::atomic::Ordering};

const SAFE_POINT: &str = "tikv_gcworker_autogc_safe_point ";
/// How soon PD counts a lost store as down. Stores' heartbeats must come more often.
const STORE_DOWN_AFTER: &str = "15s";
const STORE_DOWN_TIME: &str = "max-store-down-time";

impl UnderTest {
    /// The stores that PD keeps leaders off, as far as it shows them.
    pub async fn evictions(&self) -> Vec<Eviction> {
        schedulers::evictions(&schedulers::read(&self.pd).await.unwrap_or_default())
    }

    /// Reads the timers from the configuration of the running servers.
    pub async fn timing(&self) -> Timing {
        let mut timing = status_pages::timing(&self.pd, self.security()).await;
        if self.is_embedded() {
            // An embedded PD needs no report from a leader.
            timing.peer_down_ms = 0;
            timing.pd_election_ms = timing.pd_election_ms.max(Some(timing.election_min_ms));
        }
        timing
    }

    /// The longest lease of any store, if all show theirs.
    pub async fn lease_ms(&self) -> Option<u64> {
        status_pages::lease_ms(&self.pd, self.security(), false).await
    }

    /// The same for stores whose lease someone may have shortened since they started.
    pub async fn longest_possible_lease_ms(&self) -> Option<u64> {
        status_pages::lease_ms(&self.pd, self.security(), true).await
    }

    /// The longest time until a removed peer asks PD about itself, if all stores show theirs.
    pub async fn stale_peer_ms(&self) -> Option<u64> {
        status_pages::stale_peer_ms(&self.pd, self.security()).await
    }

    /// Stops PD from keeping leaders off a slow store, which it does for half an hour. Stores that
    /// share a busy machine are often taken for slow. An attached cluster stays as it is.
    pub async fn let_slow_stores_lead(&self) {
        if self.attachment.is_none()
            && let Err(error) = self.pd.remove_scheduler("evict-slow-store-scheduler").await
        {
            tracing::debug!(%error, "PD may still evict leaders from slow stores");
        }
    }

    /// Stops PD from undoing the tester's transfers and moves. The user's own limits stay, and so
    /// does an attached cluster.
    pub async fn stop_balancing(&self, given: &[plan::config::ServerSetting]) {
        for limit in client::PdHttp::BALANCING_LIMITS {
            if self.attachment.is_none()
                && given.iter().all(|it| it.key().strip_prefix("schedule.") != Some(limit))
                && let Err(error) = self.pd.set_setting(limit, &0.into()).await
            {
                tracing::debug!(%error, "PD may still balance the stores");
            }
        }
    }

    /// The GC safe point of each store that shows it.
    pub async fn safe_points(&self) -> BTreeMap<StoreId, f64> {
        self.gauge(SAFE_POINT).await
    }

    async fn gauge(&self, name: &str) -> BTreeMap<StoreId, f64> {
        let read = |(store, page): (StoreId, String)| {
            Some((store, page.lines().find_map(|it| it.strip_prefix(name))?.parse().ok()?))
        };
        let pages = status_pages::read(&self.pd, self.security(), "metrics").await;
        pages.into_iter().filter_map(read).collect()
    }

    /// Each store's resident memory in MiB. That of an attached store costs a page of metrics, and
    /// is read only if `may_ask`.
    pub async fn memory_mib(&self, may_ask: bool) -> BTreeMap<StoreId, u64> {
        if self.attachment.is_none() {
            let resident = |(store, place): (&StoreId, &super::StorePlace)| {
                let process = procfs::process::Process::new(place.process.as_ref()?.pid as i32);
                Some((*store, (process.ok()?.statm().ok()?.resident * procfs::page_size()) >> 20))
            };
            return self.places.lock().iter().filter_map(resident).collect();
        }
        if !may_ask {
            return BTreeMap::new();
        }
        let bytes = self.gauge("process_resident_memory_bytes ").await.into_iter();
        bytes.map(|(store, bytes)| (store, bytes as u64 >> 20)).collect()
    }

    /// Decides whether operators that do not finish in time are left to PD.
    pub fn keep_operators(&self, keeps: bool) {
        self.keeps_operators.store(keeps, Ordering::Relaxed);
    }

    /// Has PD give stores up soon. Returns the earlier setting for [`Self::restore_down_time`].
    pub async fn shorten_down_time(&self) -> Result<serde_json::Value, TargetError> {
        let settings = self.pd.settings().await.map_err(failed)?;
        self.pd.set_setting(STORE_DOWN_TIME, &STORE_DOWN_AFTER.into()).await.map_err(failed)?;
        Ok(settings["schedule"][STORE_DOWN_TIME].clone())
    }

    /// Puts PD's earlier setting back.
    pub async fn restore_down_time(&self, earlier: &serde_json::Value) -> Result<(), TargetError> {
        self.pd.set_setting(STORE_DOWN_TIME, earlier).await.map_err(failed)
    }

    /// Kills a store that was started here and deletes its data. PD is not told.
    pub async fn lose_store(&self, store: StoreId) -> Result<(), TargetError> {
        self.on_local(move |cluster| cluster.retire_store(store)).await
    }
}
