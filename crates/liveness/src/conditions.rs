//! [`Conditions`]: the state of the machine during an observation.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The evidence that a machine was or was not starved during some time.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Conditions {
    /// The longest delay of the tester's own timer.
    pub stall_ms: u64,
    /// The share of the time in which a task waited for a CPU.
    pub cpu_percent: u64,
    /// The share of the time in which all tasks waited for I/O or memory.
    pub io_percent: u64,
    /// For each store, the beginning and end of each run of slow or failed control
    /// requests, which involve no region.
    pub slow_controls: BTreeMap<u64, Vec<(u64, u64)>>,
}
