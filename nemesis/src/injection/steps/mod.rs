//! The steps of each action. Stores that are still down when an action returns are healed by
//! [`Injection`], whatever the action returned.

mod choreographies;
mod churn;
mod failpoints;
mod held_changes;
mod majorities;
mod merges;
mod operations;
mod pd;
mod process;
mod region;

pub use majorities::{PATIENCE_FIELD, TAKES_MAJORITY_FIELD};

use crate::{
    Verb,
    disturbance::down::Down,
    injection::{Ended, Injection},
};
use futures::FutureExt;

impl Injection {
    /// Injects the fault and holds it for its length.
    pub(crate) async fn act(&mut self) -> Result<(), Ended> {
        // Any long wait comes before the choice of victims, whose roles change meanwhile.
        self.admit_request().await?;
        let _rest = self.steady_regions().await?;
        let (action, length_ms) = (self.fault.action, self.fault.length_ms);
        match action {
            Verb::Churn => self.churn().boxed().await,
            Verb::PauseUntilFailover => self.pause_until_failover().boxed().await,
            Verb::PauseInChange(state) => self.pause_in_change(state).boxed().await,
            _ if let Some(how) = Down::by(action) => self.down(how).await,
            Verb::PauseOverlap { election_ms, serve_ms } => {
                self.until_met(|it| it.try_to_overlap(election_ms, serve_ms, length_ms).boxed())
                    .await
            }
            Verb::KillLeaderLast { alone_ms } => self.kill_leader_last(alone_ms, length_ms).await,
            Verb::KillFollowers { alone_ms, election_ms } => {
                self.until_met(|it| {
                    it.try_to_kill_followers(alone_ms, election_ms, length_ms).boxed()
                })
                .await
            }
            Verb::Failpoint { point, delay_ms } => self.failpoint(point, delay_ms, length_ms).await,
            Verb::TransferLeader => self.transfer_leader().await,
            Verb::MoveReplica => self.move_replica().await,
            Verb::MaxReplicas { to } => self.max_replicas(to).await,
            Verb::Split => self.split().await,
            Verb::Merge => self.merge().await,
            Verb::MergeLagging => self.until_met(|it| it.try_to_merge_lagging().boxed()).await,
            Verb::MergeRollback { election_ms } => {
                self.until_met(|it| it.try_to_roll_back(election_ms).boxed()).await
            }
            Verb::TransferPdLeader => self.transfer_pd_leader().await,
            Verb::Operate(operation) => self.operate(operation, length_ms).await,
            _ => {
                self.begin_disturbance(length_ms).await?;
                self.hold(length_ms).await
            }
        }
    }
}
