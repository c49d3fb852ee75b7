//! What single replicas returned while the clients worked.

use crate::Record;
use histories::{fault::ReplicaDifference, jsonl::Text};
use serde::{Deserialize, Serialize};

/// Comparisons of the workload's keys, each at one timestamp. A run records its first differences
/// at once, and its counts at the end.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct ReplicaWatch {
    /// How often a replica was compared with another.
    pub replicas: u64,
    /// The keys on which replicas differed.
    pub differences: Vec<ReplicaDifference>,
}

impl Record for ReplicaWatch {
    const NAME: &str = "replica-watch";
}

/// Reads of keys that were written once, and then deleted for good.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct DeletedKeys {
    /// How often a replica was asked for such a key.
    pub reads: u64,
    /// The values that replicas returned.
    pub returned: Vec<ReturnedKey>,
}

/// A value that a replica returned after its delete was acknowledged.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ReturnedKey {
    /// The key.
    pub key: Text,
    /// The store of the replica.
    pub store: u64,
    /// Its region.
    pub region: u64,
    /// The stores whose replicas returned nothing at the same timestamp.
    pub absent_on: Vec<u64>,
    /// The commit timestamp of the delete.
    pub deleted_ts: u64,
    /// The GC safe point after the read.
    pub safe_point: u64,
}

impl ReturnedKey {
    /// Returns true if GC was free to remove the delete.
    pub fn is_collectable(&self) -> bool {
        self.deleted_ts <= self.safe_point
    }
}

impl Record for DeletedKeys {
    const NAME: &str = "deleted-keys";
}
