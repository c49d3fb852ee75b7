//! The user's bounds on the service, and what a verdict stores of each.

use super::measured::Level;
use crate::timing::Check;
use serde::{Deserialize, Serialize};

/// The user's bounds on the service.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct ServiceBounds {
    /// The least throughput, in percent of the baseline.
    pub throughput_min_percent: Option<u64>,
    /// The bound on p99 latency.
    pub p99_max_ms: Option<u64>,
    /// The time from a fault's start after which they apply.
    pub recovery_max_ms: Option<u64>,
}

/// A bound on throughput or latency, as a chart draws it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ServiceLimit {
    /// [`Check::Throughput`] or [`Check::Latency`].
    pub check: Check,
    /// The service before the first fault.
    pub baseline: Level,
    /// For each fault, the time from which the bound applied under `--recovery-max`.
    pub deadlines_ns: Vec<u64>,
    /// The windows that missed the bound, joined where they overlap.
    pub missed_ns: Vec<(u64, u64)>,
}
