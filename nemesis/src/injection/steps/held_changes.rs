//! Holds a region in the middle of a replica change, while `majorities` pauses its stores.
//!
//! PD's checkers would finish or undo the change at once, so they are suspended meanwhile. Afterwards
//! they restore the number of replicas.

use crate::{
    ChangeState, Membership, Region, StoreId,
    disturbance::down::Down,
    injection::{
        Ended, Injection, options::RegionReport, select::choose_move, shared_state::SharedState,
    },
};
use histories::{FaultEvent, FaultStep, fault::field};
use std::time::Duration;

/// The longest wait for one step of a change, which may need a snapshot.
const STEP_PATIENCE: Duration = Duration::from_secs(15);
/// A leader may drop the request for a joint configuration, which is sent only once in each try.
const JOINT_PATIENCE: Duration = Duration::from_secs(2);
const JOINT_TRIES: u32 = 3;

/// A replica's move.
struct Move {
    region: Region,
    from: StoreId,
    to: StoreId,
}

impl Injection {
    pub(super) async fn pause_in_change(&mut self, state: ChangeState) -> Result<(), Ended> {
        let stores = self.store_ids().await?;
        let pick = |shared: &SharedState, regions: &[Region], random: &mut _| {
            let is_at_rest = |it: &&Region| it.learners.is_empty() && it.voters.len() > 2;
            let regions: Vec<_> = regions.iter().filter(is_at_rest).cloned().collect();
            choose_move(&regions, &stores, &shared.down(), &shared.turns(), random)
        };
        let (region, from, to) = self.find(pick).await?;
        let change = Move { region, from, to };
        let tested = async {
            self.shared.suspend_repairs().await?;
            let held = self.reach(state, &change).await?;
            self.test_majorities(&held).await
        };
        let tested = tested.await;
        self.shared.resume_repairs().await?;
        tested?;
        // The checks after healing notice a region that PD never restores.
        let is_restored =
            |it: &RegionReport| it.members.stores().len() == change.region.voters.len();
        self.await_members(&change, STEP_PATIENCE, is_restored).await.map(drop)
    }

    /// Takes the region to a state, and records that as a step.
    async fn reach(&mut self, state: ChangeState, change: &Move) -> Result<Membership, Ended> {
        let (mut ended, region) = (FaultEvent::new(FaultStep::MoveReplica), change.region.id);
        let mut begun = ended.clone().with(field::REGION, region).with(field::TO, change.to);
        if !matches!(state, ChangeState::Learner | ChangeState::EvenVoters) {
            begun.set(field::FROM, change.from);
        }
        self.begin(begun);
        let reached = match state {
            ChangeState::Learner => self.add_replica(change, false).await,
            ChangeState::EvenVoters if change.region.voters.len().is_multiple_of(2) => {
                self.await_members(change, STEP_PATIENCE, |_| true).await
            }
            ChangeState::EvenVoters => self.add_replica(change, true).await,
            ChangeState::Joint => self.enter_joint(change).await,
            ChangeState::Demoted => self.demote(change).await,
            ChangeState::Removed => self.remove_unnoticed(change).await,
        };
        let late = || Ended::Error(format!("region {region} did not reach the state in time"));
        let reached = reached.and_then(|it| it.ok_or_else(late));
        match &reached {
            Ok(held) => {
                ended.set(field::CHANGED, format!("region {region} has {}", held.describe()));
            }
            Err(Ended::Error(error)) => ended.set(field::ERROR, error.clone()),
            Err(Ended::CutShort) => {}
        }
        self.complete(ended);
        reached
    }

    async fn add_replica(&self, change: &Move, votes: bool) -> Result<Option<Membership>, Ended> {
        self.shared.target.change_steps()?.add_replica(change.region.id, change.to, votes).await?;
        let has_caught_up = |it: &RegionReport| {
            let stores = if votes { &it.members.voters } else { &it.members.learners };
            stores.contains(&change.to) && !it.has_lagging_replica
        };
        self.await_members(change, STEP_PATIENCE, has_caught_up).await
    }

    /// PD sends an operator's first step at once, and the next when the leader reports success. So
    /// an operator that is cancelled while the leader is paused takes exactly one step.
    async fn enter_joint(&mut self, change: &Move) -> Result<Option<Membership>, Ended> {
        let Some(before) = self.add_replica(change, false).await? else { return Ok(None) };
        for _ in 0..JOINT_TRIES {
            let leader = self.await_service(before.region).await?;
            if leader == change.from {
                self.move_leader(&before, |it| it != leader).await?;
                continue;
            }
            self.pause_stores(before.region, &[leader], 0).await?;
            self.request_swap(change).await?;
            self.shared.target.cancel_operator(before.region).await?;
            self.heal(Down::Paused, &self.taken_as(Down::Paused)).await?;
            let is_joint = |it: &RegionReport| !it.members.outgoing.is_empty();
            if let Some(joint) = self.await_members(change, JOINT_PATIENCE, is_joint).await? {
                return Ok(Some(joint));
            }
        }
        Ok(None)
    }

    async fn demote(&self, change: &Move) -> Result<Option<Membership>, Ended> {
        self.request_swap(change).await?;
        self.await_members(change, STEP_PATIENCE, |it| it.members.learners.contains(&change.from))
            .await
    }

    /// Asks PD for all steps of a move but the last, which removes the demoted replica.
    async fn request_swap(&self, change: &Move) -> Result<(), Ended> {
        let Move { region, from, to } = change;
        let voters = region.voters.iter().map(|it| if it == from { *to } else { *it }).collect();
        Ok(self.shared.target.change_steps()?.set_roles(region.id, voters, *from).await?)
    }

    /// Moves a replica away from a paused store, which stays paused.
    async fn remove_unnoticed(&mut self, change: &Move) -> Result<Option<Membership>, Ended> {
        let Move { region, from, to } = change;
        self.pause_stores(region.id, &[*from], 0).await?;
        self.shared.target.move_replica(region.id, *from, *to).await?;
        self.await_members(change, STEP_PATIENCE, |it| !it.members.stores().contains(from)).await
    }

    async fn await_members(
        &self,
        change: &Move,
        patience: Duration,
        is_wanted: impl Fn(&RegionReport) -> bool,
    ) -> Result<Option<Membership>, Ended> {
        let (watch, region) = (self.shared.options.region_watch()?, change.region.id);
        let look = || async { watch.report(region).await.filter(&is_wanted).map(|it| it.members) };
        self.await_operator(&[region], patience, look).await
    }
}
