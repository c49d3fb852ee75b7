//! Changes which stores the cluster has.
//!
//! Invariant: an operation leaves at least as many stores as the plan has, so that every other
//! fault stays possible.

use crate::{
    kinds::deployment::StorePlace,
    observe::observed_cluster::ObservedCluster,
    under_test::{UnderTest, failed},
};
use nemesis::{Operation, ProcessState, StoreId, TargetError, polling::poll_until};
use std::{net::SocketAddr, time::Duration};

/// The largest number of stores beyond those of the plan: each needs memory and ports.
const EXTRA_STORES_MAX: usize = 2;
/// The peers per minute that PD may add to a new store. Its default of 15 is meant for large ones.
const PEERS_PER_MINUTE: u32 = 600;
/// The longest wait for PD to report a change. It checks the states of stores every 10 s.
const CHANGES_WITHIN: Duration = Duration::from_secs(90);
const POLL: Duration = Duration::from_millis(250);

impl UnderTest {
    pub(super) async fn check_room_for_store(&self) -> Result<(), TargetError> {
        if self.on_local(|cluster| Ok(cluster.extra_stores())).await? < EXTRA_STORES_MAX {
            return Ok(());
        }
        Err(failed(format_args!("the cluster already has {EXTRA_STORES_MAX} added stores")))
    }

    /// Starts a new store, and waits until PD may give it peers.
    pub(super) async fn add_store(&self, at: Option<SocketAddr>) -> Result<StoreId, TargetError> {
        let pd_runs = self.disturbances.with_pd().await?;
        let add = self.on_local(move |cluster| {
            Ok((cluster.add_store(at)?, cluster.disks(), cluster.small_disks(), cluster.groups()))
        });
        let (store, disks, small_disks, groups) = add.await?;
        drop(pd_runs);
        self.disks.extend(disks);
        self.small_disks.extend(small_disks);
        self.groups.extend(groups);
        if let Some(place) = self.places.lock().get(&store) {
            self.network.note_called(store, &place.address);
        }
        let is_up = || async move {
            self.has_state(store, "Up").await
                && self.pd.set_store_limit(store, PEERS_PER_MINUTE).await.is_ok()
        };
        if !poll_until(CHANGES_WITHIN, POLL, is_up).await {
            tracing::warn!("PD does not report the new store-{store} as up");
        }
        Ok(store)
    }

    /// Describes a new store, if it has a voter.
    pub(super) async fn joined(&self, store: StoreId) -> Option<String> {
        let regions = self.pd.regions().await.ok()?;
        let voters = regions.iter().filter(|it| it.voter_stores().contains(&store)).count();
        let all = regions.len();
        (voters > 0).then(|| format!("store-{store} joined and votes in {voters} of {all} regions"))
    }

    /// Takes a store offline in PD, after adding another if the cluster has none to spare.
    pub(super) async fn begin_decommission(&self, store: StoreId) -> Result<(), TargetError> {
        let leaving = self.operations.count(Operation::Decommission);
        if self.on_local(|cluster| Ok(cluster.extra_stores())).await? < leaving {
            self.add_store(None).await?;
        }
        self.pd.delete_store(store, false).await.map_err(failed)
    }

    /// Terminates a store once it is a tombstone. If that takes too long, the store stays.
    pub(super) async fn complete_decommission(
        &self,
        store: StoreId,
    ) -> Result<Option<String>, TargetError> {
        poll_until(CHANGES_WITHIN, POLL, || async move {
            self.pd.store(store).await.is_ok_and(|it| it.state != "Offline")
        })
        .await;
        // PD rejects this if, and only if, the store has become a tombstone.
        let cancelled = self.pd.cancel_store_deletion(store).await;
        if cancelled.is_ok() || !self.has_state(store, "Tombstone").await {
            return cancelled.map(|()| None).map_err(failed);
        }
        self.stop_store(store).await?;
        self.on_local(move |cluster| cluster.retire_store(store)).await?;
        Ok(Some(format!("store-{store} gave up its replicas and is a tombstone")))
    }

    /// Checks that every region keeps a majority if any one disk is lost.
    pub(super) async fn check_redundancy(&self) -> Result<(), TargetError> {
        let is_running = |place: &StorePlace| {
            place.process.as_ref().is_some_and(|it| it.state() != ProcessState::Gone)
        };
        let all_run = self.places.lock().values().all(is_running);
        let obstacle = match self.missing().await {
            Some(missing) => missing,
            None if !all_run => "a store is down".to_owned(),
            None if self.pd.max_replicas().await.map_err(failed)? < 3 => {
                "regions have fewer than 3 replicas".to_owned()
            }
            None => return Ok(()),
        };
        Err(failed(format_args!("losing a disk is not safe while {obstacle}")))
    }

    /// Deletes a lost store in PD, and starts an empty one.
    pub(super) async fn replace(&self, lost: StoreId) -> Result<StoreId, TargetError> {
        let is_deleted = || async move {
            self.pd.delete_store(lost, true).await.is_ok()
                || self.has_state(lost, "Tombstone").await
        };
        if !poll_until(CHANGES_WITHIN, POLL, is_deleted).await {
            return Err(failed(format_args!("PD did not delete store-{lost}")));
        }
        let address = self.on_local(move |cluster| Ok(cluster.release_address(lost))).await?;
        self.add_store(address).await
    }

    /// Waits until PD has rebuilt the replicas of a lost store, and describes that.
    pub(super) async fn rebuilt(&self, lost: StoreId, new: StoreId) -> Option<String> {
        let is_rebuilt = || async move {
            self.pd.regions().await.is_ok_and(|regions| {
                regions.iter().flat_map(|region| &region.peers).all(|peer| peer.store_id != lost)
            })
        };
        poll_until(CHANGES_WITHIN, POLL, is_rebuilt)
            .await
            .then(|| format!("store-{new} replaced store-{lost}, whose replicas were all rebuilt"))
    }

    async fn has_state(&self, store: StoreId, state: &str) -> bool {
        self.pd.store(store).await.is_ok_and(|it| it.state == state)
    }
}
