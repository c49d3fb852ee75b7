//! A fault as a value: an action with its size, a victim and a length.
//!
//! Everything that the program knows about a fault follows from these. Its name is only a label,
//! so `pause-leader` and `pause@leader` are scheduled, limited, injected and checked alike.

pub(crate) mod capability;
mod choices;
pub(crate) mod deck;
mod entry;
pub(crate) mod failpoint;
pub(crate) mod forms;
pub(crate) mod operation;
mod pool;
pub(crate) mod size;
pub(crate) mod spec;
mod syntax;
mod table;
#[cfg(test)]
mod tests;
pub(crate) mod traits;
pub(crate) mod verb;
pub(crate) mod victims;

pub use pool::Pool;
use std::time::Duration;
pub use verb::Verb;
pub use victims::{Server, Who};

use crate::{Capability, ChangeState, Confirmation, Family, FaultSpec, Operation, VotersLost};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// No profile elects a new leader in less time.
pub(crate) const ELECTION_MS_MIN: u64 = 900;
/// The longest time that a merge may take: PD may have to move the source's replicas first.
pub(crate) const MERGE_PATIENCE: Duration = Duration::from_secs(20);
/// The time for which the regions serve after a merge was rolled back, before the fault is healed.
pub(crate) const SERVES_MS: u64 = 1_000;

/// One fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fault {
    /// The name by which the user asked for it.
    pub name: &'static str,
    /// What happens, and how strongly.
    pub action: Verb,
    /// To whom it happens.
    pub victim: Who,
    /// The other end, if the victim is a link.
    pub peer: Option<Who>,
    /// The time until it is healed. It means nothing for a change that PD makes at its own pace.
    pub length_ms: u64,
}

/// A fault at its place in a schedule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(into = "entry::Entry", try_from = "entry::Entry")]
pub struct Scheduled {
    /// Its start, since the start of the load.
    pub begin_ms: u64,
    /// The fault.
    pub fault: Fault,
    /// True if it may begin while earlier faults are active.
    pub overlaps: bool,
    /// True if the faults after it make sense only if it succeeds.
    pub required: bool,
    /// The seed for choosing its region and stores.
    pub draw: u32,
}

impl Scheduled {
    /// A fault that waits for the earlier ones, and that later ones do not need.
    pub fn new(begin_ms: u64, fault: Fault, draw: u32) -> Self {
        Self { begin_ms, fault, overlaps: false, required: false, draw }
    }
}

impl Fault {
    pub(crate) fn new(name: &'static str, action: Verb, victim: Who) -> Self {
        Self { name, action, victim, peer: None, length_ms: 0 }
    }

    /// Returns what a name stands for, without the length and sizes that a schedule draws.
    pub fn named(name: &str) -> Option<Self> {
        FaultSpec::named(name).map(|it| it.fault)
    }

    /// Returns the definition of its name.
    ///
    /// # Panics
    ///
    /// If the name was replaced by one that `--nemesis` does not take.
    pub fn spec(&self) -> FaultSpec {
        FaultSpec::named(self.name).expect("a fault has a name of --nemesis")
    }

    /// Returns true if it is a special form of a plain fault, its [basis](FaultSpec::basis). A history
    /// then gives its `scope`.
    pub fn has_aim(&self) -> bool {
        self.name.contains('@')
            || self.victim.is_domain()
            || self.action != self.action.general_form()
    }

    /// Its name in a history. The stalls that are not among the `requested` names share one.
    pub fn recorded_name(&self, requested: &[String]) -> &'static str {
        match self.name {
            "kill-host" | "kill-zone" => "kill-one",
            "delete-pod" => "delete-pod@store",
            name if self.is_stall() && requested.iter().all(|own| own.trim() != name) => "stall",
            name => name,
        }
    }

    /// Returns true if it has this action and this victim.
    pub fn is(&self, action: Verb, victim: Who) -> bool {
        (self.action, self.victim, self.peer) == (action, victim, None)
    }

    /// The victim, and the other end of a link.
    pub fn ends(&self) -> impl Iterator<Item = Who> + use<> {
        self.peer.into_iter().chain([self.victim])
    }

    pub(crate) fn traits(&self) -> traits::Traits {
        self.action.traits(self.victim.is_pd())
    }

    /// The part of the system that it is injected into.
    pub fn family(&self) -> Family {
        self.traits().family
    }

    /// Returns true if the target must have this capability.
    pub fn requires(&self, capability: Capability) -> bool {
        self.traits().requires.contains(&capability)
    }

    /// The observation without which it does not count.
    pub fn confirmed_by(&self) -> Confirmation {
        self.traits().confirmed_by
    }

    /// The voters of a region that are unavailable at once. A host or zone is taken to have one.
    pub fn voters_lost(&self) -> VotersLost {
        let of_one = self.traits().voters_lost;
        match (self.action, self.victim) {
            _ if self.victim.is_pd() || self.peer.is_some() => VotersLost::None,
            // An operation takes one store after the other.
            _ if of_one != VotersLost::One || self.family() == Family::Operation => of_one,
            (Verb::PowerFailure, Who::All) => VotersLost::AllAndPd,
            (_, Who::All) => VotersLost::All,
            (_, Who::Two | Who::TwoFollowers) => VotersLost::Two,
            _ => of_one,
        }
    }

    /// Returns true if it can impair a member of PD or its links.
    pub fn impairs_pd(&self) -> bool {
        self.action.works_on_pd() && self.ends().any(|it| it.is_pd() || it.is_domain())
    }

    /// Returns true if it may disturb the order of timestamps.
    pub fn risks_timestamps(&self) -> bool {
        self.impairs_pd()
            || matches!(
                self.action,
                Verb::TransferPdLeader | Verb::ClockJump { .. } | Verb::PowerFailure
            )
    }

    /// Returns true if its purpose is a failover, so that it must outlast an election.
    pub fn deposes_leader(&self) -> bool {
        matches!(self.action.general_form(), Verb::Pause | Verb::Kill | Verb::Partition(None))
            && self.ends().eq([Who::Leader])
    }

    /// Returns true if it lasts until a region serves or its bound has passed.
    pub fn awaits_service(&self) -> bool {
        matches!(self.action, Verb::PauseUntilFailover | Verb::PauseInChange(_))
    }

    /// Returns true if it lasts for most of a run, so that later faults do not wait for it.
    pub fn is_background(&self) -> bool {
        self.action == Verb::Churn
    }

    /// Returns true if `mix` has it without its name being given.
    pub(crate) fn is_mixed(&self) -> bool {
        match self.action {
            // Not every machine allows stalls, few runs have a log backup, and no lease is safe
            // against the pause of a virtual machine.
            Verb::Stall(_) | Verb::LogBackup(_) | Verb::PauseVm => false,
            // Overlapping faults can keep a region from serving.
            _ => !self.awaits_service() && !self.is_background(),
        }
    }

    /// Returns true if it changes or follows particular regions, so that churn must rest.
    pub(crate) fn needs_steady_regions(&self) -> bool {
        match self.action {
            Verb::Churn => false,
            Verb::PauseUntilFailover
            | Verb::Failpoint { .. }
            | Verb::Operate(Operation::Add | Operation::Replace) => true,
            _ => self.family() == Family::Region,
        }
    }

    /// The expected length. The time spent waiting for the cluster is a guess.
    pub fn expected_ms(&self) -> u64 {
        const CLUSTER_REACTS_MS: u64 = 1_000;
        match self.action {
            Verb::KillLeaderLast { alone_ms } => alone_ms + self.length_ms,
            Verb::PauseOverlap { election_ms, serve_ms: step_ms }
            | Verb::KillFollowers { election_ms, alone_ms: step_ms } => {
                election_ms / 4 + step_ms + self.length_ms
            }
            Verb::PauseInChange(state) => {
                let outages = if state == ChangeState::Joint { 3 } else { 2 };
                2 * CLUSTER_REACTS_MS + outages * (self.length_ms + 3 * CLUSTER_REACTS_MS / 2)
            }
            Verb::MergeLagging => 3 * CLUSTER_REACTS_MS,
            Verb::MergeRollback { election_ms } => CLUSTER_REACTS_MS + election_ms / 4,
            _ if self.is_change_at_pd() => CLUSTER_REACTS_MS,
            _ => self.length_ms,
        }
    }

    /// Returns true if PD performs it at its own pace, so that it has no length.
    pub fn is_change_at_pd(&self) -> bool {
        matches!(self.confirmed_by(), Confirmation::ChangeAtPd | Confirmation::Merge)
    }

    /// The fault with another length, if it has one.
    #[must_use]
    pub fn lasting(self, length_ms: u64) -> Self {
        if self.is_change_at_pd() { self } else { Self { length_ms, ..self } }
    }

    /// The fault with no step longer than this. Its waits for the cluster stay as they are.
    #[must_use]
    pub fn no_longer_than(mut self, most_ms: u64) -> Self {
        if let Verb::PauseOverlap { serve_ms: step_ms, .. }
        | Verb::KillFollowers { alone_ms: step_ms, .. }
        | Verb::KillLeaderLast { alone_ms: step_ms } = &mut self.action
        {
            *step_ms = most_ms.min(*step_ms);
        }
        self.lasting(most_ms.min(self.length_ms))
    }

    /// The stall of a pool of the leader, of a follower, or else of any voter.
    pub fn stall(victim: Who, pool: Pool, length_ms: u64) -> Self {
        let victim = match victim {
            Who::Leader => "leader",
            Who::Follower => "follower",
            _ => "store",
        };
        let name = format!("stall@{victim}={}", pool.name());
        Self::named(&name).expect("a valid name").lasting(length_ms)
    }

    /// Returns true if it stops a thread pool.
    pub fn is_stall(&self) -> bool {
        matches!(self.action, Verb::Stall(_))
    }
}
