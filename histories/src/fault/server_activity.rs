//! The internal work of real TiKV during a run, by its own metrics.
//!
//! A run writes it as one `server-activity` observation.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The internal work of the stores.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct ServerActivity {
    /// The groups of settings that `--stress` drew.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub stress: Vec<String>,
    /// The number of each event, summed over all stores. These are lower bounds: a killed store
    /// loses its last counts. An event that no store reports is left out.
    pub counts: BTreeMap<String, u64>,
}

impl ServerActivity {
    /// The name of the count of consistency checks that a replica passed.
    pub const CONSISTENCY_CHECKS: &str = "consistency-checks";
    /// The name of the count of versions that garbage collection removed.
    pub const GC_VERSIONS: &str = "gc-versions";

    /// Adds the counts of a later part of the same run.
    pub fn add(&mut self, other: Self) {
        self.stress = other.stress;
        for (event, count) in other.counts {
            let sum = self.counts.entry(event).or_default();
            *sum = sum.saturating_add(count);
        }
    }
}

impl From<ServerActivity> for serde_json::Value {
    fn from(activity: ServerActivity) -> Self {
        serde_json::json!(activity)
    }
}
