//! The throughput and latency that the clients saw around a fault, as `verdict.json` stores them.
//!
//! *Service* means those two measures. It is *back* once it is within its bound again, and a
//! *relapse* is a later dip below that level.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use text::words::{counted, seconds};

/// The throughput and latency in one period of a run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Level {
    /// The length of the period.
    pub length_ms: u64,
    /// The successful operations in it.
    pub successes: u64,
    /// The 99th percentile of latency, measured from when each request was due to be sent; 0 if no
    /// request was due.
    pub p99_us: u64,
}

impl Level {
    /// The successes per second.
    pub fn per_s(self) -> f64 {
        self.successes as f64 * 1e3 / self.length_ms.max(1) as f64
    }
}

/// The service met its bound for a whole window of measurement after a fault's start, and then
/// missed it again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Relapses {
    /// The time from the fault's start until the first recovery; 0 if the service held at first.
    pub(crate) first_back_ms: u64,
    /// The number of later dips.
    pub count: u64,
}

impl Relapses {
    /// In words, such as `first back after 3 s, then 2 relapses`.
    pub fn describe(self) -> String {
        match self.first_back_ms {
            0 => format!("held at first, then {}", counted(self.count, "lapse")),
            ms => {
                format!("first back after {}, then {}", seconds(ms), counted(self.count, "relapse"))
            }
        }
    }
}

/// The service around one fault.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct FaultService {
    /// The fault's index in the plan.
    pub fault: u64,
    /// Its name.
    pub name: String,
    /// The service since the previous fault.
    pub before: Level,
    /// The service from its start until it was healed or the next fault began.
    pub during: Level,
    /// The service from then until the next fault.
    pub after: Level,
    /// The time from its start until throughput stayed within its bound; `None` if it did not
    /// before the next fault.
    pub throughput_back_ms: Option<u64>,
    /// The same for p99.
    pub p99_back_ms: Option<u64>,
    /// The first recovery of throughput, if it did not last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub throughput_relapses: Option<Relapses>,
    /// The same for p99.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub p99_relapses: Option<Relapses>,
    /// By store ID, the peak resident memory before, during and after the fault; `None` if unknown.
    pub memory_mib: BTreeMap<u64, [Option<u64>; 3]>,
}
