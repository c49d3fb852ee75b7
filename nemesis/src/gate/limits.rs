//! The most that a schedule may do to a cluster, whatever the cluster reports while it runs.
//!
//! [`Limits::of_faults`] derives them from a schedule, so that a user can consent to them, and
//! [`run_with`](crate::run_with) and the [gate](crate::gate) enforce them.

use crate::{
    Fault, NetworkPlace, Scheduled, Server, Verb, Who,
    disturbance::down::Down,
    fault::{MERGE_PATIENCE, SERVES_MS},
    gate::{Harm, Outage},
};
use serde::{Deserialize, Serialize};

/// The time for observing a fault's effect before it is healed.
const OBSERVE_MS: u64 = 2_000;

/// Upper bounds on faults. The default allows none.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Limits {
    /// The longest time from a fault's injection until its healing begins.
    pub fault_ms: u64,
    /// The most stores that are paused or killed at once.
    pub stores_down: u32,
    /// The most stores that are killed at once.
    pub stores_killed: u32,
    /// The most PD members that are paused or killed at once.
    #[serde(default)]
    pub members_down: u32,
    /// The stores that may be down besides, because so many were when the user consented.
    #[serde(default)]
    pub stores_down_before: u32,
    /// The same for PD's members.
    #[serde(default)]
    pub members_down_before: u32,
}

impl Limits {
    /// What a schedule needs on a cluster of this size. `domain` gives the number of stores that
    /// the fault at an index of the schedule hits, if its victim is one store, host or zone.
    pub fn of_faults(
        schedule: &[Scheduled],
        (stores, replicas): (u32, u32),
        domain: &dyn Fn(usize) -> u32,
    ) -> Self {
        let (mut fault_ms, mut stores_down) = (0, 0);
        let (mut voters, mut down) = (replicas, 0_u32);
        for (index, Scheduled { fault, overlaps, .. }) in schedule.iter().enumerate() {
            if let Verb::MaxReplicas { to } = fault.action {
                voters = voters.max(to);
            }
            let own = match stores_taken(fault, stores, voters) {
                1 => domain(index),
                count => count,
            };
            // A fault that does not overlap waits for all earlier ones.
            down = if *overlaps { down.saturating_add(own) } else { own };
            stores_down = stores_down.max(down.min(stores));
            fault_ms = held_ms(fault).map_or(0, |ms| ms + OBSERVE_MS).max(fault_ms);
        }
        let members_down = schedule.iter().any(|it| takes_members(&it.fault)).into();
        Self { fault_ms, stores_down, stores_killed: stores_down, members_down, ..Self::default() }
    }

    /// Also allows the faults that hit several PD members among these servers, such as a zone's.
    /// Faults of PD take turns, so they do not add up.
    #[must_use]
    pub fn with_members(self, schedule: &[Scheduled], servers: &[Server]) -> Self {
        let faults = schedule.iter().map(|it| it.fault).filter(takes_members);
        let groups = faults.flat_map(|it| it.choices(servers, None));
        let most = groups.map(|it| it.0.iter().filter(|it| it.store().is_none()).count()).max();
        Self { members_down: most.map_or(self.members_down, |it| it as u32), ..self }
    }

    /// Also accepts that this many servers are down by themselves.
    #[must_use]
    pub fn despite(self, outages: &[Outage]) -> Self {
        let stores = outages.iter().filter(|it| it.is_of_store()).count() as u32;
        Self {
            stores_down_before: stores,
            members_down_before: outages.len() as u32 - stores,
            ..self
        }
    }

    /// Returns true if faults may go on while these servers are down by themselves.
    pub(crate) fn accepts(self, outages: &[Outage]) -> bool {
        self.union(self.despite(outages)) == self
    }

    /// Returns true if faults may have these servers paused or killed at once.
    pub(crate) fn allows(self, down: impl Iterator<Item = (NetworkPlace, Harm)>) -> bool {
        let mut needed = Self::default();
        for (server, harm) in down {
            if let NetworkPlace::Store(_) = server {
                needed.stores_down += 1;
                needed.stores_killed += u32::from(harm == Harm::Killed);
            } else {
                needed.members_down += 1;
            }
        }
        self.union(needed) == self
    }

    /// The limits that allow what either allows.
    #[must_use]
    pub fn union(self, other: Self) -> Self {
        Self {
            fault_ms: self.fault_ms.max(other.fault_ms),
            stores_down: self.stores_down.max(other.stores_down),
            stores_killed: self.stores_killed.max(other.stores_killed),
            members_down: self.members_down.max(other.members_down),
            stores_down_before: self.stores_down_before.max(other.stores_down_before),
            members_down_before: self.members_down_before.max(other.members_down_before),
        }
    }
}

fn takes_members(fault: &Fault) -> bool {
    Down::by(fault.action).is_some() && fault.impairs_pd()
}

fn stores_taken(fault: &Fault, stores: u32, voters: u32) -> u32 {
    match (fault.action, fault.victim) {
        (action, _) if action.is_choreography() => voters,
        (Verb::MergeLagging | Verb::MergeRollback { .. } | Verb::Failpoint { .. }, _) => 1,
        (action, victim) if Down::by(action).is_none() || victim.is_pd() => 0,
        (_, Who::Two | Who::TwoFollowers) => 2,
        (_, Who::All) => stores,
        _ => 1,
    }
}

/// The time for which an action impairs a server, with its waits for the cluster. `None` for a
/// mere request to PD.
fn held_ms(fault: &Fault) -> Option<u64> {
    Some(match fault.action {
        Verb::PauseOverlap { election_ms, serve_ms: step_ms }
        | Verb::KillFollowers { election_ms, alone_ms: step_ms } => {
            election_ms + step_ms + fault.length_ms
        }
        Verb::MergeLagging => MERGE_PATIENCE.as_millis() as u64,
        Verb::MergeRollback { election_ms } => election_ms + SERVES_MS,
        _ if fault.is_change_at_pd() => return None,
        _ => fault.expected_ms(),
    })
}
