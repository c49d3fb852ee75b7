//! The part of the system whose owner should look at a failure.

use serde::{Deserialize, Serialize};
use std::fmt;

/// A part of TiKV, or a neighbour of it, that has an owner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Component {
    /// Locks, commits and MVCC reads.
    Transactions,
    /// The execution of raw requests.
    RawRequests,
    /// Reads that a leader serves without asking its followers.
    LeaseReads,
    /// Reads that a follower serves.
    ReplicaReads,
    /// Elections, replication and changes of membership.
    Raft,
    /// What a store restores when it starts.
    Recovery,
    /// Building, sending and applying Raft snapshots.
    Snapshots,
    /// Splits and merges of regions.
    SplitsAndMerges,
    /// Change feeds and resolved timestamps.
    ChangeFeed,
    /// The placement driver.
    Pd,
    /// The client library.
    Client,
}

impl fmt::Display for Component {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Transactions => "transactions",
            Self::RawRequests => "raw requests",
            Self::LeaseReads => "lease reads",
            Self::ReplicaReads => "replica reads",
            Self::Raft => "Raft",
            Self::Recovery => "recovery",
            Self::Snapshots => "snapshots",
            Self::SplitsAndMerges => "splits and merges",
            Self::ChangeFeed => "the change feed",
            Self::Pd => "PD",
            Self::Client => "the client",
        })
    }
}
