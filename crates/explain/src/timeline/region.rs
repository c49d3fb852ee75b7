//! A region's range, its members, and the role of a replica.

use histories::jsonl::Text;
use serde::{Deserialize, Serialize};

/// The keys of a region, encoded as PD has them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionBounds {
    /// The region.
    pub id: u64,
    /// The version of its epoch, which grows with each split and merge; 0 if it is unknown.
    pub version: u64,
    /// Its first key.
    pub start: Text,
    /// The key after its last one; empty if it has no end.
    pub end: Text,
}

impl RegionBounds {
    pub(crate) fn contains(&self, key: &[u8]) -> bool {
        &self.start.0[..] <= key && (self.end.0.is_empty() || key < &self.end.0[..])
    }
}

/// The stores of a region's peers, in order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Members {
    pub voters: Vec<u64>,
    pub learners: Vec<u64>,
}

/// The role of a replica.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// The winner of the latest election.
    Leader,
    /// A leader that has not stepped down, although another store has won a later term.
    StaleLeader,
    /// A voter that follows.
    Follower,
    /// A candidate or pre-candidate.
    Candidate,
    /// A replica without a vote.
    Learner,
}
