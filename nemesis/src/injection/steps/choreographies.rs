//! Choreographies: faults of several steps in a fixed order. Each is a step machine that reacts to
//! the cluster's observed state.
//!
//! In: the lengths that the plan gives. Out: calls to the target. All of them share two rules:
//! - **the choice of the leader**: leadership is moved first, so that every store that can lead is
//!   hurt as a leader before one is hurt twice. A store that never leads is never tested as a
//!   leader. A leader that has just changed its region's membership comes first, without a move:
//!   only this leader can have got the change wrong.
//! - **the precondition**: each step makes sense only after the effect of the one before it was
//!   seen (another leader serves, only one leader has certain writes). A choreography whose
//!   precondition is not met heals and begins again, a few times, instead of going on by the clock.

use crate::{
    disturbance::down::Down,
    injection::{Ended, Injection, select::choose_next_leader, shared_state::SharedState},
    view::{Region, StoreId},
};
use futures::future::BoxFuture;
use histories::{FaultEvent, FaultStep, What, fault::field};
use std::time::Duration;

/// The number of tries to meet a choreography's precondition.
const TRIES_MAX: u32 = 3;
/// The pause between two tries: the cluster serves again, and clients have routes.
const BETWEEN_TRIES_MS: u64 = 1_000;
/// The number of writes, for each region of the workload, that show that a new leader serves.
const WRITES_PER_REGION: u64 = 4;
/// A write that is open for longer than this waits for a quorum that does not answer.
const WAITS_AFTER: Duration = Duration::from_millis(200);
/// The time for which an old leader is left alone after it learned that it is deposed.
const AFTER_RESUME_MS: u64 = 200;
/// The longest time until a leader without followers has such a waiting write.
const TAIL_PATIENCE: Duration = Duration::from_secs(3);

/// The ending of one try of a choreography.
pub(crate) enum Try {
    Met,
    /// Its precondition was not met; the reason.
    Missed(&'static str),
}

const NO_OTHER_LEADER: Try = Try::Missed("no other leader acknowledged writes in time");

impl Injection {
    /// Pauses a leader until another one is elected, then pauses the others and resumes the first
    /// alone.
    pub(crate) async fn try_to_overlap(
        &mut self,
        wait_ms_max: u64,
        serve_ms: u64,
        length_ms: u64,
    ) -> Result<Try, Ended> {
        let (region, first) = self.take_next_leader(Down::Paused).await?;
        self.hurt(Down::Paused, &region, &[first], wait_ms_max).await?;
        let patience = Duration::from_millis(wait_ms_max);
        let Some(now) = self.await_other_leader(&region, patience).await? else {
            return Ok(NO_OTHER_LEADER);
        };
        if !self.await_writes(patience).await? {
            return Ok(NO_OTHER_LEADER);
        }
        self.hold(serve_ms).await?;
        let others = self.take_of(Down::Paused, &now.voters);
        self.hurt(Down::Paused, &now, &others, length_ms).await?;
        self.heal(Down::Paused, &[first]).await?;
        self.record.effects.push(format!(
            "store-{first} ran alone with stale state after others had acknowledged writes"
        ));
        self.shared.note_led(first);
        self.hold(length_ms).await?;
        Ok(Try::Met)
    }

    /// Kills a leader's followers, so that nobody gets the writes it takes from then on. Once it
    /// has taken some, it is paused, and the others are started and elect another leader. Then the
    /// first leader is resumed and learns that it is deposed.
    pub(crate) async fn try_to_kill_followers(
        &mut self,
        alone_ms: u64,
        wait_ms_max: u64,
        length_ms: u64,
    ) -> Result<Try, Ended> {
        let (region, leader, followers) = self.take_followers().await?;
        self.hurt(Down::Killed, &region, &followers, alone_ms + wait_ms_max).await?;
        let tail = self.await_tail(alone_ms).await?;
        if tail == 0 {
            return Ok(Try::Missed(
                "no write reached the leader in time while its followers were down",
            ));
        }
        let leaders = self.take_of(Down::Paused, &[leader]);
        self.hurt(Down::Paused, &region, &leaders, wait_ms_max).await?;
        self.heal(Down::Killed, &followers).await?;
        let patience = Duration::from_millis(wait_ms_max);
        if self.await_other_leader(&region, patience).await?.is_none() {
            return Ok(Try::Missed("no other leader was elected in time"));
        }
        self.hold(length_ms).await?;
        self.record.effects.push(format!(
            "store-{leader} had {tail} unreplicated writes, and was resumed after another leader \
             was elected"
        ));
        self.shared.note_led(leader);
        // The old leader's reaction to being deposed belongs to this fault.
        self.heal(Down::Paused, &leaders).await?;
        self.hold(AFTER_RESUME_MS).await?;
        Ok(Try::Met)
    }

    /// Kills a region's followers, and the leader too once writes wait that only its log has. Then
    /// all are started at once, so that any of them may be elected.
    pub(crate) async fn kill_leader_last(
        &mut self,
        alone_ms: u64,
        length_ms: u64,
    ) -> Result<(), Ended> {
        let (region, leader, followers) = self.take_followers().await?;
        self.hurt(Down::Killed, &region, &followers, alone_ms + length_ms).await?;
        let tail = self.await_tail(alone_ms).await?;
        // Another fault of a mix may have taken the leader by now.
        let last = self.take_of(Down::Killed, &[leader]);
        self.hurt(Down::Killed, &region, &last, length_ms).await?;
        self.record.effects.push(format!("store-{leader} had {tail} unreplicated writes"));
        self.shared.note_led(leader);
        self.hold(length_ms).await
    }

    /// Tries a sequence until its precondition is met. After a miss it heals, and lets clients work.
    pub(crate) async fn until_met(
        &mut self,
        one_try: impl Fn(&mut Self) -> BoxFuture<'_, Result<Try, Ended>>,
    ) -> Result<(), Ended> {
        for tries_left in (0..TRIES_MAX).rev() {
            match one_try(self).await? {
                Try::Met => break,
                Try::Missed(reason) if tries_left == 0 => return Err(Ended::Error(reason.into())),
                Try::Missed(_) => {}
            }
            for how in [Down::Killed, Down::Paused] {
                self.heal(how, &self.taken_as(how)).await?;
            }
            self.hold(BETWEEN_TRIES_MS).await?;
        }
        Ok(())
    }

    /// Takes those of the given stores that no other fault has.
    pub(crate) fn take_of(&mut self, how: Down, stores: &[StoreId]) -> Vec<StoreId> {
        let taken = self.shared.take(how, |down| {
            Some(((), stores.iter().copied().filter(|store| !down.contains(store)).collect()))
        });
        let taken = taken.map_or_else(Vec::new, |((), taken)| taken);
        self.taken.extend(taken.iter().map(|store| (*store, how)));
        taken
    }

    async fn take_next_leader(&mut self, how: Down) -> Result<(Region, StoreId), Ended> {
        let chosen = self.move_leadership().await?;
        let pick = |shared: &SharedState, regions: &[Region], _: &mut _| {
            shared.take(how, |down| {
                let (region, leader) = led(regions, &chosen)?;
                (!down.contains(&leader)).then(|| (region, vec![leader]))
            })
        };
        let (region, stores) = self.find(pick).await?;
        self.taken.extend(stores.iter().map(|store| (*store, how)));
        Ok((region, stores[0]))
    }

    /// Takes the followers of the next leader's region to kill them. Returns the region, its leader
    /// and its followers.
    async fn take_followers(&mut self) -> Result<(Region, StoreId, Vec<StoreId>), Ended> {
        let chosen = self.move_leadership().await?;
        let pick = |shared: &SharedState, regions: &[Region], _: &mut _| {
            shared.take(Down::Killed, |down| {
                let (region, leader) =
                    led(regions, &chosen).filter(|(_, it)| !down.contains(it))?;
                let mut followers = region.voters.clone();
                followers.retain(|store| *store != leader && !down.contains(store));
                (!followers.is_empty()).then_some(((region, leader), followers))
            })
        };
        let ((region, leader), followers) = self.find(pick).await?;
        self.taken.extend(followers.iter().map(|store| (*store, Down::Killed)));
        Ok((region, leader, followers))
    }

    /// Moves leadership to a store that was hurt least often as a leader. Returns the region.
    async fn move_leadership(&mut self) -> Result<Chosen, Ended> {
        // Churn gives every store its turn, and a request would replace one of its operators.
        let can_move = !self.is_under_churn();
        let pick = |shared: &SharedState, regions: &[Region], random: &mut _| {
            choose_next_leader(regions, &shared.down(), &shared.leaders_hurt(), can_move, random)
        };
        let (region, to) = self.find(pick).await?;
        self.prepare_leader(&region, to).await?;
        Ok(Chosen { region, may_merge: self.is_under_churn() })
    }

    /// Asks for a transfer of leadership that a fault needs, and waits for it up to a limit.
    pub(super) async fn prepare_leader(&self, region: &Region, to: StoreId) -> Result<(), Ended> {
        if region.leader == Some(to) {
            return Ok(());
        }
        self.admit_request().await?;
        // This transfer only prepares the fault, so its event does not bear the fault's number.
        let mut step = FaultEvent::new(FaultStep::TransferLeader)
            .with(field::PREPARES, self.record.fault as u64)
            .with(field::REGION, region.id)
            .with(field::FROM, region.leader)
            .with(field::TO, to);
        self.shared.observer.record(What::FaultInvoke(step.clone()));
        match self.shared.target.transfer_leader(region.id, to).await {
            Ok(()) => step.set(field::MOVED, self.await_leader(region.id, to).await?),
            Err(error) => step.set(field::ERROR, error.to_string()),
        }
        self.shared.observer.record(What::FaultComplete(step));
        Ok(())
    }

    /// Waits until another store leads the region and returns the region then. Returns `None` if no
    /// other store led in time.
    async fn await_other_leader(
        &self,
        old: &Region,
        patience: Duration,
    ) -> Result<Option<Region>, Ended> {
        let chosen = &Chosen { region: old.clone(), may_merge: self.is_under_churn() };
        let elected = || async move {
            let (region, leader) = led(&self.shared.target.regions().await.ok()?, chosen)?;
            (Some(leader) != old.leader).then_some(region)
        };
        Ok(self.shared.until(patience, elected).await?)
    }

    /// Waits until enough writes were acknowledged to show that every region serves. Returns false
    /// if they were not in time.
    pub(crate) async fn await_writes(&self, patience: Duration) -> Result<bool, Ended> {
        let shared = &self.shared;
        let writes = WRITES_PER_REGION * self.before.len() as u64;
        let enough = shared.observer.acknowledged_writes() + writes;
        let written =
            || async move { (shared.observer.acknowledged_writes() >= enough).then_some(()) };
        Ok(shared.until(patience, written).await?.is_some())
    }

    /// Leaves a leader whose followers are down alone for `alone_ms`, and longer until it has taken
    /// writes. Counts writes that wait for a quorum and writes that it acknowledged all the same.
    /// Returns their number, 0 if there was none in time.
    async fn await_tail(&self, alone_ms: u64) -> Result<u64, Ended> {
        let shared = &self.shared;
        let before = shared.observer.acknowledged_writes();
        self.hold(alone_ms).await?;
        let taken = || async move {
            let acknowledged = shared.observer.acknowledged_writes().saturating_sub(before);
            let taken = acknowledged + shared.observer.waiting_writes(WAITS_AFTER);
            (taken > 0).then_some(taken)
        };
        Ok(shared.until(TAIL_PATIENCE, taken).await?.unwrap_or_default())
    }
}

/// The region of a choreography.
struct Chosen {
    region: Region,
    /// True if it is to be followed into a region that takes it in.
    may_merge: bool,
}

/// Finds the region as it is now, and its leader.
fn led(
    regions: &[Region],
    Chosen { region: old, may_merge }: &Chosen,
) -> Option<(Region, StoreId)> {
    let holds_start = |it: &&Region| {
        it.start_key <= old.start_key && (it.end_key.is_empty() || old.start_key < it.end_key)
    };
    let heir = || regions.iter().find(holds_start).filter(|_| *may_merge);
    let region = regions.iter().find(|it| it.id == old.id).or_else(heir)?;
    Some((region.clone(), region.leader?))
}
