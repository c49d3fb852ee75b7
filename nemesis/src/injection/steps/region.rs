//! Faults that ask PD to change a region: its leader, its replicas, or its boundaries by a split.
//! Each waits for PD to report the change, and withdraws the request if it does not in time.

use crate::{
    Who,
    injection::{
        Ended, Injection,
        round::Change,
        select::{choose, choose_move, choose_new_leader},
        shared_state::SharedState,
    },
    view::{Region, RegionId, StoreId},
};
use histories::{FaultEvent, FaultStep, fault::field};
use std::{sync::Arc, time::Duration};

/// The longest time that a leader may take to move on request.
const TRANSFER_PATIENCE: Duration = Duration::from_secs(10);
/// The longest time that the split of a region may take on request.
const SPLIT_PATIENCE: Duration = Duration::from_secs(10);
/// The longest time in which the replicas of all regions may be added or removed.
const REPLICAS_PATIENCE: Duration = Duration::from_mins(1);
/// The longest time that one replica may take to move.
const MOVE_PATIENCE: Duration = Duration::from_secs(10);
/// A transfer that a race has spoilt is given up this soon, to make room for the next one.
const RACED_TRANSFER_PATIENCE: Duration = Duration::from_secs(2);

impl Injection {
    /// Chooses a move of a replica to one of `stores`, or without those a transfer of leadership.
    async fn choose_change(&mut self, stores: Option<&[StoreId]>) -> Result<Change, Ended> {
        let is_raced = self.shared.options.provokes_races;
        let pick = |shared: &SharedState, regions: &[Region], random: &mut _| {
            let (down, turns) = (&shared.down(), &shared.turns());
            match stores {
                _ if is_raced => {
                    shared.round(|it| it.draw_change((regions, stores), down, turns, random))
                }
                Some(stores) => choose_move(regions, stores, down, turns, random),
                None => {
                    let (region, to) = choose_new_leader(regions, down, turns, random)?;
                    region.leader.map(|from| (region, from, to))
                }
            }
        };
        let change = self.find(pick).await?;
        // What happens to the other regions meanwhile is the effect of other changes.
        self.before.retain(|it| !is_raced || it.id == change.0.id);
        Ok(change)
    }

    pub(super) async fn transfer_leader(&mut self) -> Result<(), Ended> {
        let (region, _, to) = self.choose_change(None).await?;
        self.admit_request().await?;
        let step = || FaultEvent::new(FaultStep::TransferLeader);
        let begun = step().with(field::REGION, region.id).with(field::FROM, region.leader);
        self.begin(begun.with(field::TO, to));
        let moved = match self.shared.target.transfer_leader(region.id, to).await {
            // A leader that did not move in time had no effect; the comparison will show that.
            Ok(()) => self.await_leader(region.id, to).await.map(|_| ()),
            Err(error) => Err(error.into()),
        };
        self.compare().await;
        self.complete(step().with(field::REGIONS, self.record.regions.clone()));
        // A store that does not take over has had its turn too, or it would block the others.
        if self.shared.options.rotates_leaders && !self.shared.options.provokes_races {
            self.shared.note_led(to);
        }
        moved
    }

    pub(super) async fn move_replica(&mut self) -> Result<(), Ended> {
        let stores = self.store_ids().await?;
        let (region, from, to) = self.choose_change(Some(&stores)).await?;
        self.move_peer(&region, from, to).await
    }

    pub(super) async fn move_peer(
        &mut self,
        region: &Region,
        from: StoreId,
        to: StoreId,
    ) -> Result<(), Ended> {
        self.admit_request().await?;
        let step = || FaultEvent::new(FaultStep::MoveReplica);
        let begun = step().with(field::REGION, region.id).with(field::FROM, from);
        self.begin(begun.with(field::TO, to));
        let request = self.shared.target.move_replica(region.id, from, to).await;
        let moved = match request {
            Ok(()) => self.await_replica(region.id, from, to).await,
            Err(error) => Err(error.into()),
        };
        self.compare().await;
        let mut ended = step().with(field::REGIONS, self.record.regions.clone());
        if let Ok(true) = moved {
            if let Some(leader) = region.leader {
                self.shared.note_changed(region.id, leader);
            }
            let effect = format!("region {} moved from store-{from} to store-{to}", region.id);
            ended.set(field::CHANGED, effect.clone());
            self.record.effects.push(effect);
        }
        self.complete(ended);
        moved.map(|_| ())
    }

    /// Returns a region as PD reports it now, if it passes a test.
    pub(super) async fn region_if(
        &self,
        id: RegionId,
        test: impl Fn(&Region) -> bool,
    ) -> Option<Region> {
        self.shared.target.regions().await.ok()?.into_iter().find(|it| it.id == id).filter(test)
    }

    /// Waits until the replica has moved. Returns false if it did not move in time.
    async fn await_replica(
        &self,
        region: RegionId,
        from: StoreId,
        to: StoreId,
    ) -> Result<bool, Ended> {
        let there = || {
            self.region_if(region, move |it| it.voters.contains(&to) && !it.voters.contains(&from))
        };
        Ok(self.await_operator(&[region], MOVE_PATIENCE, there).await?.is_some())
    }

    /// Waits until that store leads the region. Returns false if it did not in time.
    pub(crate) async fn await_leader(&self, region: RegionId, to: StoreId) -> Result<bool, Ended> {
        let there = || self.region_if(region, move |it| it.leader == Some(to));
        let is_raced = self.shared.options.provokes_races;
        let patience = if is_raced { RACED_TRANSFER_PATIENCE } else { TRANSFER_PATIENCE };
        Ok(self.await_operator(&[region], patience, there).await?.is_some())
    }

    pub(super) async fn split(&mut self) -> Result<(), Ended> {
        let pick = |shared: &SharedState, regions: &[Region], random: &mut _| {
            choose(Who::Leader, regions, &shared.down(), random)
        };
        let (region, _) = self.find(pick).await?;
        self.split_region(&region).await
    }

    pub(super) async fn split_region(&mut self, region: &Region) -> Result<(), Ended> {
        self.admit_request().await?;
        let step = FaultEvent::new(FaultStep::Split).with(field::REGION, region.id);
        self.begin(step.clone());
        let (done, regions) = match self.shared.target.split(region.id).await {
            Ok(()) => match self.await_split(region.id).await {
                Ok(regions) => (Ok(()), regions),
                Err(ended) => (Err(ended), None),
            },
            Err(error) => (Err(error.into()), None),
        };
        // A region that was not split in time had no effect; the completion event says so.
        let before = self.before.len();
        let after = regions.unwrap_or(before);
        if after > before {
            self.record
                .effects
                .push(format!("region {} was split: {before} regions became {after}", region.id));
        }
        self.compare().await;
        let ended = step.with(field::COUNT_BEFORE, before as u64);
        self.complete(ended.with(field::COUNT_AFTER, after as u64));
        done
    }

    /// Waits until there are more regions than before. Returns their number then.
    pub(crate) async fn await_split(&self, region: RegionId) -> Result<Option<usize>, Ended> {
        let shared = &self.shared;
        let before = self.before.len();
        let more = || async move {
            let regions = shared.target.regions().await.ok()?;
            (regions.len() > before).then_some(regions.len())
        };
        self.await_operator(&[region], SPLIT_PATIENCE, more).await
    }

    /// Waits for the result of a PD operator on these regions, and withdraws it if there is none.
    pub(crate) async fn await_operator<T, A: Future<Output = Option<T>>>(
        &self,
        regions: &[RegionId],
        timeout: Duration,
        poll: impl FnMut() -> A,
    ) -> Result<Option<T>, Ended> {
        let result = self.shared.until(timeout, poll).await;
        if !matches!(result, Ok(Some(_))) {
            for region in regions {
                let withdrawn = self.shared.in_time(self.shared.target.withdraw_request(*region));
                if let Ok(Err(error)) = withdrawn.await {
                    tracing::debug!(region, %error, "the operator was not cancelled");
                }
            }
        }
        Ok(result?)
    }

    pub(super) async fn max_replicas(&mut self, to: u32) -> Result<(), Ended> {
        let shared = Arc::clone(&self.shared);
        self.before = shared.target.regions().await?;
        self.admit_request().await?;
        let from = shared.want_replicas(to).ok_or_else(|| {
            Ended::Error("the number of replicas is not known, so it could not be restored".into())
        })?;
        let step = || FaultEvent::new(FaultStep::MaxReplicas);
        let wanted = u64::from(to);
        self.begin(step().with(field::FROM, u64::from(from)).with(field::TO, wanted));
        let settled = match shared.target.set_max_replicas(to).await {
            Ok(()) => self.await_replicas(to).await,
            Err(error) => {
                // If this was the way back, the final healing must try again.
                if shared.changed_replicas().is_none() {
                    shared.want_replicas(from);
                }
                Err(error.into())
            }
        };
        self.compare().await;
        let ended = step().with(field::TO, wanted);
        self.complete(ended.with(field::REGIONS, self.record.regions.clone()));
        settled
    }

    async fn await_replicas(&self, to: u32) -> Result<(), Ended> {
        let shared = &self.shared;
        let settled = || async move {
            if shared.wanted_replicas() != Some(to) {
                let reason = format!("the replica count was changed again before {to} was reached");
                return Some(Err(Ended::Error(reason)));
            }
            let regions = shared.target.regions().await.ok()?;
            let whole =
                |region: &Region| region.voters.len() == to as usize && region.learners.is_empty();
            regions.iter().all(whole).then_some(Ok(()))
        };
        let late = || {
            let seconds = REPLICAS_PATIENCE.as_secs();
            Err(Ended::Error(format!("not every region had {to} voters after {seconds} s")))
        };
        shared.until(REPLICAS_PATIENCE, settled).await?.unwrap_or_else(late)
    }
}
