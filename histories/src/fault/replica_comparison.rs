//! The result of reading the workload's data from every replica after healing.
//!
//! A run on real TiKV writes it as one `replica-comparison` observation.

use crate::jsonl::Text;
use serde::{Deserialize, Serialize};

/// The result of a comparison of replicas.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct ReplicaComparison {
    /// The number of regions of which at least two replicas were compared.
    pub regions: u64,
    /// The number of replicas that were compared in full.
    pub replicas: u64,
    /// The number of keys that were compared.
    pub keys: u64,
    /// The number of keys on which replicas differ.
    pub differing_keys: u64,
    /// The first of those keys.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub differences: Vec<ReplicaDifference>,
    /// If no key differs: the keys that a store with a wrong checksum changed when it caught up,
    /// each with only that store's earlier entry. Most of them merely lagged.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub before_catching_up: Vec<ReplicaDifference>,
    /// The first replicas or ranges that could not be compared.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub not_compared: Vec<NotCompared>,
}

/// A key on which the replicas of a region differ.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaDifference {
    /// The region.
    pub region: u64,
    /// The key.
    pub key: Text,
    /// The store of the region's leader.
    pub leader: u64,
    /// Each store that responded, and its response. Long values are cut.
    pub replicas: Vec<(u64, ReplicaEntry)>,
    /// When the comparison began, if clients were still working.
    #[serde(rename = "at-ns", skip_serializing_if = "Option::is_none", default)]
    pub at_ns: Option<u64>,
}

/// The state of a key on one replica.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ReplicaEntry {
    /// The key has no value.
    Absent,
    /// The key has this value.
    Value(Text),
    /// The transaction with this start timestamp has locked the key.
    Locked(u64),
}

/// A part of the data that could not be compared.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotCompared {
    /// The region; absent for the rest of the key range.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub region: Option<u64>,
    /// The store; absent for all replicas of the region.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub store: Option<u64>,
    /// The cause.
    pub reason: String,
}

impl ReplicaComparison {
    /// The number of differences kept, and of parts that were not compared.
    pub const LISTED_MAX: usize = 20;
    /// The number of keys kept from before a store caught up.
    pub const BEFORE_CATCHING_UP_MAX: usize = 1000;

    /// Adds the result for other keys.
    pub fn add(&mut self, other: Self) {
        self.regions = self.regions.saturating_add(other.regions);
        self.replicas = self.replicas.saturating_add(other.replicas);
        self.keys = self.keys.saturating_add(other.keys);
        self.differing_keys = self.differing_keys.saturating_add(other.differing_keys);
        self.differences.extend(other.differences);
        self.differences.truncate(Self::LISTED_MAX);
        self.not_compared.extend(other.not_compared);
        self.not_compared.truncate(Self::LISTED_MAX);
    }
}

impl From<ReplicaComparison> for serde_json::Value {
    fn from(comparison: ReplicaComparison) -> Self {
        serde_json::json!(comparison)
    }
}
