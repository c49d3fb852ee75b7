//! The fault `failpoint`: a delay or a crash at a named place in one store, and the changes of
//! regions that lead the store through that place.
//!
//! Afterwards the store is made the leader, so that clients read the state that it was left with.

use crate::{
    disturbance::{Disturbance, down::Down},
    fault::failpoint::{Failpoint, Trigger},
    injection::{
        Ended, Injection,
        select::{choose_move, choose_neighbours},
        shared_state::SharedState,
    },
    view::{Region, StoreId},
};
use histories::{FaultEvent, FaultStep, fault::field};
use rand::seq::IndexedRandom;
use std::{collections::BTreeSet, time::Duration};

/// The number of times that a trigger is repeated. A delay shows in the log at the second pass.
const ROUNDS_MAX: u32 = 4;
/// The time in which the workload must reach a point.
const LOAD_HITS_WITHIN: Duration = Duration::from_secs(10);
/// The time in which a hit shows in the log after its trigger.
const LOGGED_WITHIN: Duration = Duration::from_secs(1);
/// The same for a panic, whose backtrace is resolved first.
const PANIC_LOGGED_WITHIN: Duration = Duration::from_secs(5);
/// The time in which another pass runs into a hot point that is set to pause.
const NEXT_PASS_WITHIN_MS: u64 = 200;
/// The time for which a store lags, so that a short Raft log is compacted past it.
const LAG_MS: u64 = 2_000;
/// The number of regions that a store is made to lead afterwards.
const LED_REGIONS_MAX: usize = 3;
/// The time in which PD hears that a restarted store has caught up.
const CATCHES_UP_WITHIN: Duration = Duration::from_secs(15);
/// The time in which PD replaces a removed peer.
const PEER_RETURNS_WITHIN: Duration = Duration::from_secs(20);

impl Injection {
    pub(super) async fn failpoint(
        &mut self,
        point: Failpoint,

        delay_ms: Option<u64>,
        length_ms: u64,
    ) -> Result<(), Ended> {
        let stores = self.begin_disturbance(length_ms).await?;
        let Some(&store) = stores.first() else { return Ok(()) };
        if point.is_hot() {
            self.await_effect(LOAD_HITS_WITHIN).await?;
            self.hold(if delay_ms.is_some() { length_ms } else { NEXT_PASS_WITHIN_MS }).await?;
        } else {
            let within = if delay_ms.is_some() { LOGGED_WITHIN } else { PANIC_LOGGED_WITHIN };
            for round in 0..ROUNDS_MAX {
                // PD rejects a request while a peer is behind, which is what the point causes.
                match self.trigger(point.trigger, store, round).await {
                    Err(Ended::Error(error)) => tracing::debug!(%error, "a trigger failed"),
                    other => other?,
                }
                if self.await_effect(within).await? {
                    break;
                }
            }
        }
        self.end_disturbance().await?;
        if point.trigger == Trigger::Snapshot {
            // A peer that crashed in its first snapshot is still a learner.
            let target = &self.shared.target;
            let is_promoted = || async move {
                let regions = target.regions().await.ok()?;
                regions.iter().all(|region| !region.learners.contains(&store)).then_some(())
            };
            self.shared.until(PEER_RETURNS_WITHIN, is_promoted).await?;
        }
        self.let_lead(store).await
    }

    /// Makes a store the leader of the first few regions in which it votes.
    pub(super) async fn let_lead(&mut self, store: StoreId) -> Result<(), Ended> {
        let regions = self.shared.target.regions().await.unwrap_or_default();
        let follows = |it: &&Region| it.voters.contains(&store) && it.leader != Some(store);
        // PD rejects a transfer until it has heard that the peer has caught up.
        let mut patience = CATCHES_UP_WITHIN;
        for region in regions.iter().filter(follows).take(LED_REGIONS_MAX) {
            self.lead_within(region.id, store, patience).await?;
            patience = Duration::ZERO;
        }
        Ok(())
    }

    async fn trigger(&mut self, trigger: Trigger, store: StoreId, round: u32) -> Result<(), Ended> {
        let region = self.region_on(store).await?;
        match trigger {
            Trigger::Load(_) => Ok(()),
            Trigger::Split => self.split_region(&region).await,
            Trigger::Merge => self.merge_on(store, &region, round).await,
            Trigger::Transfer => {
                self.lead(region.id, store).await?;
                self.hold(NEXT_PASS_WITHIN_MS).await?;
                self.hand_over(store, &region).await
            }
            Trigger::Snapshot => {
                if region.leader == Some(store) {
                    self.hand_over(store, &region).await?;
                }
                // A crash is meant to be repaired from the log, so it cannot rely on a short one.
                let crashes = matches!(
                    self.disturbance,
                    Some((Disturbance::Failpoint { delay_ms: None, .. }, _))
                );
                if round == u32::from(crashes) {
                    self.lag(store).await
                } else {
                    self.recreate_peer(store, &region).await
                }
            }
        }
    }

    /// Draws a region with a leader and with a voter on the store.
    async fn region_on(&mut self, store: StoreId) -> Result<Region, Ended> {
        self.find(|_, regions, random| {
            let fits = |it: &&Region| it.leader.is_some() && it.voters.contains(&store);
            let regions: Vec<&Region> = regions.iter().filter(fits).collect();
            regions.choose(random).map(|region| (*region).clone())
        })
        .await
    }

    async fn hand_over(&mut self, store: StoreId, region: &Region) -> Result<(), Ended> {
        let down = self.shared.down();
        match region.voters.iter().find(|it| **it != store && !down.contains(it)) {
            Some(other) => self.lead(region.id, *other).await,
            None => Ok(()),
        }
    }

    /// Merges two regions of the store. If it has no two neighbours, one is split first. The
    /// store leads only one of them, first the source, so that the other one goes on without it.
    async fn merge_on(&mut self, store: StoreId, region: &Region, round: u32) -> Result<(), Ended> {
        let pair = |shared: &SharedState, regions: &[Region], random: &mut _| {
            let mut regions = regions.to_vec();
            regions.retain(|region| region.voters.contains(&store));
            choose_neighbours(&regions, &others_down(shared, store), true, random)
        };
        if self.find(|shared, regions, random| Some(pair(shared, regions, random))).await?.is_none()
        {
            self.split_region(region).await?;
        }
        let (source, target) = self.find(pair).await?;
        let (led, other) =
            if round.is_multiple_of(2) { (&source, &target) } else { (&target, &source) };
        if led.leader != Some(store) {
            self.lead(led.id, store).await?;
        }
        if other.leader == Some(store) {
            self.hand_over(store, other).await?;
        }
        self.merge_into(&source, &target).await.map(drop)
    }

    /// Pauses the store for a while. With small log limits its peers then need snapshots, which
    /// replace data that they were serving.
    async fn lag(&mut self, store: StoreId) -> Result<(), Ended> {
        let region = self.region_on(store).await?;
        // The failpoint keeps other faults away from the store.
        self.shared.note_paused(&[store]);
        self.taken.push((store, Down::Paused));
        self.hurt(Down::Paused, &region, &[store], LAG_MS).await?;
        self.hold(LAG_MS).await?;
        self.heal(Down::Paused, &[store]).await
    }

    /// Moves the store's peer away and back. Without a spare store it is removed, and PD adds it
    /// again.
    async fn recreate_peer(&mut self, store: StoreId, region: &Region) -> Result<(), Ended> {
        let stores = self.store_ids().await?;
        let spare = |shared: &SharedState, _: &[Region], random: &mut _| {
            others_down(shared, store).is_empty().then_some(choose_move(
                std::slice::from_ref(region),
                &stores,
                &BTreeSet::new(),
                &[].into(),
                random,
            ))
        };
        if let Some((_, _, spare)) = self.find(spare).await? {
            self.move_peer(region, store, spare).await?;
            return self.move_peer(region, spare, store).await;
        }
        // Two voters of which one is lost for ever would never serve again.
        if region.voters.len() < 3 || !region.voters.iter().all(|it| stores.contains(it)) {
            return Err(Ended::Error(format!("region {} has too few voters", region.id)));
        }
        let step = FaultEvent::new(FaultStep::MoveReplica).with(field::REGION, region.id);
        self.begin(step.clone().with(field::FROM, store).with(field::TO, store));
        let removed = self.remove_and_await_peer(store, region).await;
        let mut ended = step;
        if let Ok(true) = removed {
            let effect = format!("the peer of region {} on store-{store} was removed", region.id);
            ended.set(field::CHANGED, effect);
        }
        self.complete(ended);
        removed.map(drop)
    }

    /// Removes a peer, and waits until it is back or the store has crashed at its failpoint.
    /// Returns false if the peer was not removed.
    async fn remove_and_await_peer(&self, store: StoreId, region: &Region) -> Result<bool, Ended> {
        let (target, id) = (&self.shared.target, region.id);
        target.remove_replica(id, store).await?;
        let has_voter = || async move {
            let regions = target.regions().await.ok()?;
            Some(regions.iter().find(|it| it.id == id)?.voters.contains(&store))
        };
        let is_gone = || async move { (has_voter().await == Some(false)).then_some(()) };
        if self.await_operator(&[id], PEER_RETURNS_WITHIN, is_gone).await?.is_none() {
            return Ok(false);
        }
        let crashes =
            matches!(self.disturbance, Some((Disturbance::Failpoint { delay_ms: None, .. }, _)));
        let fault = self.record.fault;
        let is_back = || async move {
            if crashes && target.has_taken_effect(fault).await == Ok(true) {
                return Some(());
            }
            has_voter().await?.then_some(())
        };
        self.shared.until(PEER_RETURNS_WITHIN, is_back).await?;
        Ok(true)
    }
}

/// The stores that other faults have taken.
fn others_down(shared: &SharedState, own: StoreId) -> BTreeSet<StoreId> {
    let mut down = shared.down();
    down.remove(&own);
    down
}
