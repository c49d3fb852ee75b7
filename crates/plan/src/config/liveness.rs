//! The settings of the liveness checks.

use super::is_default;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The liveness checks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct LivenessConfig {
    /// Whether they run. By default they do, except in a simulation and with `--failpoint`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checks: Option<bool>,
    /// The longest failover, instead of the bound that the servers' timers give.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failover_max_ms: Option<u64>,
    /// The least throughput under a fault, in percent of that before the first one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub throughput_min_percent: Option<u64>,
    /// The bound on the 99th percentile of latency under a fault.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub p99_max_ms: Option<u64>,
    /// The time from a fault's start after which those two bounds apply.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recovery_max_ms: Option<u64>,
    /// The number of further regions that no client uses, and that may hibernate.
    #[serde(skip_serializing_if = "is_default")]
    pub idle_regions: u32,
    /// True if operators that do not finish in time are left to PD instead of cancelled.
    #[serde(skip_serializing_if = "is_default")]
    pub keep_operators: bool,
}

impl LivenessConfig {
    /// Returns true if throughput, latency or recovery has a bound.
    pub fn has_service_bounds(&self) -> bool {
        self.throughput_min_percent.or(self.p99_max_ms).or(self.recovery_max_ms).is_some()
    }
}
