//! The state of processes and replicas over time.

use crate::timeline::{
    region::{Members, Role},
    series::Series,
};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Process {
    Running,
    Paused,
    Dead,
}

/// The role and term that a replica believes it has. A destroyed replica has none.
pub(crate) type Belief = Option<(Role, Option<u64>)>;

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct RegionState {
    /// The replicas by store.
    pub replicas: BTreeMap<u64, Series<Belief>>,
    /// The store that won the highest term so far.
    pub winner: Series<u64>,
    pub members: Series<Members>,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct ClusterState {
    pub regions: BTreeMap<u64, RegionState>,
    pub processes: BTreeMap<u64, Series<Process>>,
    /// The region, term and store of each second vote.
    pub double_votes: BTreeSet<[u64; 3]>,
    /// The same for each vote for a candidate whose log was behind the voter's.
    pub unsafe_votes: BTreeSet<[u64; 3]>,
}

impl crate::timeline::Timeline {
    /// The region, store and role of each replica that believed it led.
    pub fn leaders(&self, at_ns: u64) -> impl Iterator<Item = (u64, u64, Role)> {
        self.state.regions.iter().flat_map(move |(&region, state)| {
            state.replicas.keys().filter_map(move |&store| {
                let (role, _) = self.role(store, region, at_ns)?;
                matches!(role, Role::Leader | Role::StaleLeader).then_some((region, store, role))
            })
        })
    }
}

impl ClusterState {
    pub fn process(&self, store: u64, at_ns: u64) -> Process {
        *self.processes.get(&store).and_then(|it| it.at(at_ns)).unwrap_or(&Process::Running)
    }

    pub fn role(&self, store: u64, region: u64, at_ns: u64) -> Belief {
        let region = self.regions.get(&region)?;
        if self.process(store, at_ns) == Process::Dead {
            return None;
        }
        let members = region.members.at(at_ns);
        let is_learner = members.is_some_and(|it| it.learners.contains(&store));
        let (role, term) = match region.replicas.get(&store).and_then(|it| it.at(at_ns)) {
            Some(belief) => (*belief)?,
            None if is_learner || members?.voters.contains(&store) => (Role::Follower, None),
            None => return None,
        };
        let role = match role {
            Role::Leader if region.winner.at(at_ns) != Some(&store) => Role::StaleLeader,
            Role::Follower if is_learner => Role::Learner,
            role => role,
        };
        Some((role, term))
    }
}
