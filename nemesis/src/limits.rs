//! The most that a schedule may do to a cluster, whatever the cluster reports while it runs.
//!
//! [`Limits::of`] derives them from a schedule, so that a user can consent to them, and
//! [`run_within`](crate::run_within) enforces them.

use crate::{
    action::{Action, PlannedFault, Whom},
    families::merges,
};
use serde::{Deserialize, Serialize};

/// The time for observing a fault's effect before it is healed.
const OBSERVE_MS: u64 = 2_000;

/// Upper bounds on faults. The default allows none.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Limits {
    /// The longest time from a fault's injection until its healing begins.
    pub fault_ms: u64,
    /// The most stores that are paused or killed at once.
    pub stores_down: u32,
    /// The most stores that are killed at once.
    pub stores_killed: u32,
}

impl Limits {
    /// What a schedule needs on a cluster of this size. `domain` gives the number of stores that
    /// the fault at an index of the schedule hits, where its kind would hit one.
    pub fn of(
        schedule: &[PlannedFault],
        (stores, replicas): (u32, u32),
        domain: &dyn Fn(usize) -> u32,
    ) -> Self {
        let (mut fault_ms, mut stores_down) = (0, 0);
        let (mut voters, mut down) = (replicas, 0_u32);
        for (index, fault) in schedule.iter().enumerate() {
            if let Action::MaxReplicas { to } = fault.what {
                voters = voters.max(to);
            }
            let own = match stores_taken(fault.what, stores, voters) {
                1 => domain(index),
                count => count,
            };
            // A fault that does not overlap waits for all earlier ones.
            down = if fault.overlaps { down.saturating_add(own) } else { own };
            stores_down = stores_down.max(down.min(stores));
            fault_ms = held_ms(fault.what).map_or(0, |ms| ms + OBSERVE_MS).max(fault_ms);
        }
        Self { fault_ms, stores_down, stores_killed: stores_down }
    }

    /// The limits that allow what either allows.
    #[must_use]
    pub fn union(self, other: Self) -> Self {
        Self {
            fault_ms: self.fault_ms.max(other.fault_ms),
            stores_down: self.stores_down.max(other.stores_down),
            stores_killed: self.stores_killed.max(other.stores_killed),
        }
    }
}

fn stores_taken(action: Action, stores: u32, voters: u32) -> u32 {
    match action {
        Action::Pause { whom, .. }
        | Action::Kill { whom, .. }
        | Action::DiskError { whom, .. }
        | Action::PowerFailure { whom, .. } => match whom {
            Whom::Leader | Whom::One => 1,
            Whom::Two | Whom::TwoFollowers => 2,
            Whom::All => stores,
        },
        Action::PauseOverlap { .. }
        | Action::KillFollowers { .. }
        | Action::KillLeaderLast { .. } => voters,
        Action::MergeLagging | Action::MergeRollback { .. } | Action::Failpoint { .. } => 1,
        _ => 0,
    }
}

/// The time for which an action impairs a server, with its waits for the cluster. `None` for a
/// mere request to PD.
fn held_ms(action: Action) -> Option<u64> {
    Some(match action {
        Action::PauseOverlap { election_wait_ms_max, serve_ms: step_ms, length_ms }
        | Action::KillFollowers { election_wait_ms_max, alone_ms: step_ms, length_ms } => {
            election_wait_ms_max + step_ms + length_ms
        }
        Action::MergeLagging => merges::MERGE_PATIENCE.as_millis() as u64,
        Action::MergeRollback { election_wait_ms_max } => election_wait_ms_max + merges::SERVES_MS,
        Action::TransferLeader
        | Action::MoveReplica
        | Action::MaxReplicas { .. }
        | Action::Split
        | Action::Merge
        | Action::TransferPdLeader => return None,
        _ => action.expected_ms(),
    })
}
