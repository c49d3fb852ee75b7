//! Pauses stores on both sides of the limit at which a region loses its majority.
//!
//! With just too few stores paused, the pause lasts until the region serves or its bound has
//! passed, so the liveness checks can tell. With just enough, the majority check watches the clients.

use crate::{
    Membership, RegionId, StoreId,
    disturbance::down::Down,
    injection::{Ended, Injection},
};
use futures::future::try_join_all;
use rand::seq::IteratorRandom;
use std::{collections::BTreeSet, time::Duration};

/// The field of a pause that gives how long it would wait for its regions to serve.
pub const PATIENCE_FIELD: &str = "patience_ms";
/// The field of a pause whose victims were chosen to take a region's majority.
pub const TAKES_MAJORITY_FIELD: &str = "takes_majority";

/// The time for which clients write while just too few stores are paused. The liveness checks
/// also need it to see that a failover has ended.
const SERVE_MS: u64 = 400;

impl Injection {
    /// Keeps a leader paused until each region that it led serves again.
    pub(super) async fn pause_until_failover(&mut self) -> Result<(), Ended> {
        let patience_ms = self.shared.options.region_watch()?.patience_ms();
        self.pause_fields.insert(PATIENCE_FIELD.into(), patience_ms.into());
        self.down(Down::Paused).await?;
        let paused = self.taken_as(Down::Paused);
        let led = self.before.iter().filter(|it| it.leader.is_some_and(|id| paused.contains(&id)));
        try_join_all(led.map(|it| self.await_service(it.id))).await?;
        self.hold(SERVE_MS).await
    }

    /// Takes the majority from the leader, once for each half, and then from the followers.
    pub(super) async fn test_majorities(&mut self, held: &Membership) -> Result<(), Ended> {
        for half in held.halves() {
            self.isolate_leader(held, half).await?;
        }
        let half = held.halves().choose(&mut self.random).unwrap_or(&held.voters);
        self.isolate_followers(held, half).await
    }

    /// The leader runs with too few voters, and must neither commit nor renew its lease.
    async fn isolate_leader(
        &mut self,
        held: &Membership,
        half: &BTreeSet<StoreId>,
    ) -> Result<(), Ended> {
        let leader = self.leader_in_all_halves(held).await?;
        let victims = held.just_enough(half, leader, false, &mut self.random);
        let (too_few, last) = victims.split_at(victims.len().saturating_sub(1));
        // A removed replica returns just when its vote would help.
        let removed = self.taken_as(Down::Paused);
        self.serve_without(held.region, too_few).await?;
        self.take_majority(held.region, last, &removed).await?;
        self.resume_all().await
    }

    /// Followers that have missed writes run with too few voters, and must elect no leader. With one
    /// more voter, they must.
    async fn isolate_followers(
        &mut self,
        held: &Membership,
        half: &BTreeSet<StoreId>,
    ) -> Result<(), Ended> {
        let leader = self.leader_in_all_halves(held).await?;
        let victims = held.just_enough(half, leader, true, &mut self.random);
        let lagging = held.dispensable(&victims);
        self.serve_without(held.region, &lagging).await?;
        self.take_majority(held.region, &victims, &lagging).await?;
        self.resume(&victims[victims.len().saturating_sub(1)..]).await?;
        self.await_service(held.region).await?;
        self.hold(SERVE_MS).await?;
        self.compare().await;
        self.resume_all().await
    }

    async fn serve_without(&mut self, region: RegionId, stores: &[StoreId]) -> Result<(), Ended> {
        self.pause_stores(region, stores, SERVE_MS).await?;
        self.await_service(region).await?;
        self.hold(SERVE_MS).await
    }

    async fn take_majority(
        &mut self,
        region: RegionId,
        victims: &[StoreId],
        returning: &[StoreId],
    ) -> Result<(), Ended> {
        self.pause_fields.insert(TAKES_MAJORITY_FIELD.into(), true.into());
        self.pause_stores(region, victims, self.fault.length_ms).await?;
        self.resume(returning).await?;
        self.hold(self.fault.length_ms).await
    }

    /// Returns the leader. If it voted in only one half, sparing it would cost both their majority.
    async fn leader_in_all_halves(&self, held: &Membership) -> Result<StoreId, Ended> {
        let leader = self.await_service(held.region).await?;
        if held.votes_in_all_halves(leader) {
            return Ok(leader);
        }
        self.move_leader(held, |it| held.votes_in_all_halves(it)).await?;
        self.await_service(held.region).await
    }

    /// Tries to transfer the leadership to a voter that fits.
    pub(super) async fn move_leader(
        &self,
        members: &Membership,
        fits: impl Fn(StoreId) -> bool,
    ) -> Result<(), Ended> {
        let Some(to) = members.voters.iter().copied().find(|it| fits(*it)) else { return Ok(()) };
        match self.region_if(members.region, |_| true).await {
            Some(region) => self.prepare_leader(&region, to).await,
            None => Ok(()),
        }
    }

    /// Waits until a region acknowledges a write, and returns the store that did.
    pub(super) async fn await_service(&self, region: RegionId) -> Result<StoreId, Ended> {
        let watch = self.shared.options.region_watch()?;
        let patience = Duration::from_millis(watch.patience_ms());
        self.shared.until(patience, || watch.serving_store(region)).await?.ok_or_else(|| {
            Ended::Error(format!("region {region} did not serve within {} s", patience.as_secs()))
        })
    }

    pub(super) async fn pause_stores(
        &mut self,
        region: RegionId,
        stores: &[StoreId],
        length_ms: u64,
    ) -> Result<(), Ended> {
        // Roles change from one step to the next.
        let region = self.find(|_, all, _| all.iter().find(|it| it.id == region).cloned()).await?;
        let taken = self.take_of(Down::Paused, stores);
        self.hurt(Down::Paused, &region, &taken, length_ms).await
    }

    /// Resumes those of the stores that this fault has paused.
    async fn resume(&mut self, stores: &[StoreId]) -> Result<(), Ended> {
        let mut own = self.taken_as(Down::Paused);
        own.retain(|it| stores.contains(it));
        self.heal(Down::Paused, &own).await
    }

    async fn resume_all(&mut self) -> Result<(), Ended> {
        self.heal(Down::Paused, &self.taken_as(Down::Paused)).await?;
        self.shared.options.hooks.iter().for_each(|it| it.healed(self.record.fault));
        Ok(())
    }
}
