//! Merges of regions, undisturbed and at their two weak moments: while a peer lags, and when the
//! target changes before it can take its neighbour in.
//!
//! In: the workload's regions. Out: requests to PD, and for the last two faults also calls to
//! stores. A workload of one region gets a second one first. A merge counts as done when PD knows
//! the source no more and the target covers its range.

use super::choreographies::Try;
use crate::{
    Who,
    disturbance::down::Down,
    fault::{MERGE_PATIENCE, SERVES_MS},
    injection::{
        Ended, Injection,
        select::{choose, choose_neighbours},
        shared_state::SharedState,
    },
    view::{Region, RegionId, StoreId},
};
use histories::{FaultEvent, FaultStep, What, fault::field};
use std::time::Duration;

/// The time between two requests for a leader transfer that PD rejects.
const ASK_AGAIN_MS: u64 = 500;
/// The longest time for which PD may refuse a merge.
const AGREES_WITHIN: Duration = Duration::from_secs(5);
/// The longest wait for writes that a store misses.
const WRITES_PATIENCE: Duration = Duration::from_secs(3);
/// The time after which a source has prepared its merge, or never will.
const PREPARES_WITHIN_MS: u64 = 200;

impl Injection {
    /// Asks PD to merge two neighbours, and waits for it.
    pub(crate) async fn merge(&mut self) -> Result<(), Ended> {
        let (source, target) = self.neighbours(false).await?;
        self.merge_into(&source, &target).await.map(|_| ())
    }

    /// Kills a follower's store, merges two regions without it, starts it again, and lets it lead
    /// the result: it knows the source's last writes only from the merge.
    pub(crate) async fn try_to_merge_lagging(&mut self) -> Result<Try, Ended> {
        let (source, target) = self.neighbours_with_two_leaders().await?;
        let follows = |store: &&StoreId| {
            target.voters.contains(store)
                && source.leader != Some(**store)
                && target.leader != Some(**store)
        };
        let Some(lagging) = source.voters.iter().find(follows).copied() else {
            return Ok(Try::Missed("no store is a follower in both regions"));
        };
        let taken = self.take_of(Down::Killed, &[lagging]);
        let patience_ms = WRITES_PATIENCE.as_millis() as u64;
        self.hurt(Down::Killed, &source, &taken, patience_ms).await?;
        // A few are enough, and the source must not be prepared while a peer lacks many.
        if !self.await_writes(WRITES_PATIENCE).await? {
            return Ok(Try::Missed("no writes arrived while a store was down"));
        }
        let merged = is_met(self.merge_into(&source, &target).await)?;
        self.heal(Down::Killed, &taken).await?;
        if !merged {
            return Ok(Try::Missed("the regions were not merged while a store was down"));
        }
        self.lead(target.id, lagging).await?;
        Ok(Try::Met)
    }

    /// Stops the leader of a target, begins the merge, and has the target split before it can take
    /// the source in. So the source has to go on alone.
    pub(crate) async fn try_to_roll_back(
        &mut self,
        election_wait_ms_max: u64,
    ) -> Result<Try, Ended> {
        let (source, target) = self.neighbours_with_two_leaders().await?;
        if target.leader == source.leader {
            return Ok(Try::Missed("one store leads both regions"));
        }
        let leaders = self.take_of(Down::Paused, target.leader.as_slice());
        self.hurt(Down::Paused, &target, &leaders, election_wait_ms_max).await?;
        self.admit_request().await?;
        let step = merge_step(&source, &target);
        self.begin(step.clone());
        let contest = self.shared.in_time(self.contest(&source, &target, election_wait_ms_max));
        let seen = is_met(contest.await.unwrap_or(Ok(false)))?;
        let mut ended = step;
        if seen {
            let effect = format!(
                "the merge of region {} into region {} was rolled back",
                source.id, target.id
            );
            ended.set(field::CHANGED, effect.clone());
            self.record.effects.push(effect);
        }
        self.complete(ended);
        // Clients find both regions while the old leader is still away.
        self.hold(SERVES_MS).await?;
        self.heal(Down::Paused, &leaders).await?;
        Ok(if seen { Try::Met } else { Try::Missed("no merge was rolled back") })
    }

    /// Begins a merge whose target has no leader, and asks for that target's split. Returns true if
    /// the source was seen to go on alone.
    async fn contest(
        &self,
        source: &Region,
        target: &Region,
        patience_ms: u64,
    ) -> Result<bool, Ended> {
        let cluster = &self.shared.target;
        self.ask_to_merge(source, target).await?;
        self.hold(PREPARES_WITHIN_MS).await?;
        // PD keeps the target as it is until the merge is over, so it has to forget about it.
        cluster.cancel_operator(source.id).await?;
        cluster.withdraw_request(target.id).await?;
        cluster.split(target.id).await?;
        let shared = &self.shared;
        let decided = || async move {
            let regions = shared.target.regions().await.ok()?;
            match regions.iter().find(|region| region.id == source.id) {
                None => Some(false),
                // The preparation and its end each raise the version.
                Some(now) => (now.version >= source.version + 2).then_some(true),
            }
        };
        let patience = Duration::from_millis(patience_ms);
        Ok(self.await_operator(&[target.id], patience, decided).await?.unwrap_or_default())
    }

    /// Merges a region into another. Returns false if it was not done in time.
    pub(super) async fn merge_into(
        &mut self,
        source: &Region,
        target: &Region,
    ) -> Result<bool, Ended> {
        self.admit_request().await?;
        let step = merge_step(source, target);
        self.begin(step.clone());
        let merged = match self.ask_to_merge(source, target).await {
            Ok(()) => self.await_merge(source, target.id).await,
            Err(ended) => Err(ended),
        };
        self.compare().await;
        let mut ended = step;
        if let Ok(true) = merged {
            let effect = format!("region {} was merged into region {}", source.id, target.id);
            ended.set(field::CHANGED, effect.clone());
            self.record.effects.push(effect);
        }
        self.complete(ended);
        merged
    }

    /// Asks PD until it agrees: it refuses while a peer of either region has yet to get its first
    /// entries, as right after a split.
    async fn ask_to_merge(&self, source: &Region, target: &Region) -> Result<(), Ended> {
        let shared = &self.shared;
        let (source, target) = (source.id, target.id);
        let agreed = || async move { shared.target.merge(source, target).await.ok() };
        if shared.until(AGREES_WITHIN, agreed).await?.is_some() {
            return Ok(());
        }
        // The last refusal says why.
        Ok(shared.in_time(shared.target.merge(source, target)).await??)
    }

    async fn await_merge(&self, source: &Region, target: RegionId) -> Result<bool, Ended> {
        let shared = &self.shared;
        let covers = |region: &Region| {
            region.id == target
                && region.start_key <= source.start_key
                && (region.end_key.is_empty()
                    || !source.end_key.is_empty() && source.end_key <= region.end_key)
        };
        let done = || async move {
            let regions = shared.target.regions().await.ok()?;
            let gone = regions.iter().all(|region| region.id != source.id);
            (gone && regions.iter().any(covers)).then_some(())
        };
        Ok(self.await_operator(&[source.id, target], MERGE_PATIENCE, done).await?.is_some())
    }

    /// Draws two neighbours on the same stores. If one store leads both, the younger gets another
    /// leader.
    ///
    /// Both parts of a region that was just split have the same leader. PD soon moves one of them
    /// to balance the stores, but leaves a region alone that it was asked to split or to move. A
    /// leader that is elected while a store is down does not know how far that store has got: PD
    /// then refuses a merge, as the leader does.
    async fn neighbours_with_two_leaders(&mut self) -> Result<(Region, Region), Ended> {
        let (mut source, mut target) = self.neighbours(true).await?;
        let leader = source.leader;
        if leader == target.leader {
            // PD numbers regions in the order of their making.
            let younger = if source.id > target.id { &mut source } else { &mut target };
            let other = younger.voters.iter().copied().find(|store| leader != Some(*store));
            if let Some(other) = other {
                self.lead(younger.id, other).await?;
                younger.leader = Some(other);
            }
        }
        Ok((source, target))
    }

    /// Draws two neighbours: the source and the target of a merge. If there are none (on the same
    /// stores, if that matters), a region is split first: both parts of it are.
    async fn neighbours(&mut self, same_stores: bool) -> Result<(Region, Region), Ended> {
        let pair = |shared: &SharedState, regions: &[Region], random: &mut _| {
            choose_neighbours(regions, &shared.down(), same_stores, random)
        };
        let pair_or_sole = |shared: &SharedState, regions: &[Region], random: &mut _| {
            let sole = choose(Who::Leader, regions, &shared.down(), random);
            pair(shared, regions, random).map(Ok).or_else(|| sole.map(|(region, _)| Err(region.id)))
        };
        let region = match self.find(pair_or_sole).await? {
            Ok(pair) => return Ok(pair),
            Err(region) => region,
        };
        self.admit_request().await?;
        let before = self.before.len();
        let mut step = FaultEvent::new(FaultStep::Split)
            .with(field::PREPARES, self.record.fault as u64)
            .with(field::REGION, region)
            .with(field::COUNT_BEFORE, before as u64);
        self.shared.observer.record(What::FaultInvoke(step.clone()));
        let regions = match self.shared.target.split(region).await {
            Ok(()) => self.await_split(region).await?,
            Err(error) => return Err(error.into()),
        };
        step.set(field::COUNT_AFTER, regions.unwrap_or(before) as u64);
        self.shared.observer.record(What::FaultComplete(step));
        if regions.is_none() {
            return Err(Ended::Error("no two regions can merge, and none was split".into()));
        }
        self.find(pair).await
    }

    /// Moves a region's leader, as a part of a fault that needs it there.
    pub(super) async fn lead(&mut self, region: RegionId, to: StoreId) -> Result<(), Ended> {
        self.lead_within(region, to, Duration::ZERO).await
    }

    /// Like [`Self::lead`], but asks again for this long while PD rejects the transfer.
    pub(super) async fn lead_within(
        &mut self,
        region: RegionId,
        to: StoreId,
        patience: Duration,
    ) -> Result<(), Ended> {
        self.admit_request().await?;
        let mut step = FaultEvent::new(FaultStep::TransferLeader)
            .with(field::PREPARES, self.record.fault as u64)
            .with(field::REGION, region)
            .with(field::TO, to);
        self.shared.observer.record(What::FaultInvoke(step.clone()));
        let deadline = tokio::time::Instant::now() + patience;
        let mut accepted = self.shared.target.transfer_leader(region, to).await;
        while accepted.is_err()
            && tokio::time::Instant::now() < deadline
            && self.hold(ASK_AGAIN_MS).await.is_ok()
        {
            accepted = self.shared.target.transfer_leader(region, to).await;
        }
        match accepted {
            Ok(()) => step.set(field::MOVED, self.await_leader(region, to).await?),
            Err(error) => step.set(field::ERROR, error.to_string()),
        }
        self.shared.observer.record(What::FaultComplete(step));
        Ok(())
    }
}

/// Returns false if a step failed, which another try may mend.
fn is_met(step: Result<bool, Ended>) -> Result<bool, Ended> {
    match step {
        Err(Ended::Error(error)) => {
            tracing::debug!(%error, "the merge did not happen");
            Ok(false)
        }
        step => step,
    }
}

fn merge_step(source: &Region, target: &Region) -> FaultEvent {
    FaultEvent::new(FaultStep::Merge).with(field::REGION, source.id).with(field::INTO, target.id)
}
