//! The result of the liveness checks, as `verdict.json` has it.

use crate::{
    eviction::Eviction,
    observation::Unchecked,
    service_level::{
        limits::{ServiceBounds, ServiceLimit},
        measured::FaultService,
    },
    timing::{Bound, Check, Timing},
    violation::Violation,
};
use serde::{Deserialize, Serialize};

/// What the liveness checks measured and found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Liveness {
    /// The servers' timers.
    pub timing: Timing,
    /// The bound of a failover.
    pub failover_bound: Bound,
    /// The bound of the time without progress until all replicas have caught up.
    pub recovery_bound: Bound,
    /// The times of each fault.
    pub faults: Vec<FaultTimes>,
    /// The number of regions that served a write and a read after healing.
    pub served_regions: u64,
    /// The checks that passed after healing, with the milliseconds that each took.
    pub passed: Vec<(Check, u64)>,
    /// The bounds that were exceeded, the first of each check first.
    pub violations: Vec<Violation>,
    /// Why the run tested no failover, although its faults aimed at leaders.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub no_failover: Option<String>,
    /// True if the run is unknown for that reason.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_vacuous: bool,
    /// One sentence for each required check that has no result, with the cause. The run is then
    /// unknown at best.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gaps: Vec<String>,
    /// The checks that did not apply.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub skipped: Vec<Unchecked>,
    /// The stores that PD began to evict during the run, and still did at its end.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub evictions: Vec<Eviction>,
    /// Throughput, latency and memory around each fault.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub service: Vec<FaultService>,
    /// The user's bounds on them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service_bounds: Option<ServiceBounds>,
    /// The baseline, the deadlines and the missed windows of each of those bounds.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub service_limits: Vec<ServiceLimit>,
}

/// How the cluster dealt with one fault.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct FaultTimes {
    /// The fault's index in the plan.
    pub fault: u64,
    /// Its name.
    pub name: String,
    /// When it began.
    pub begin_ns: u64,
    /// The longest time until another store served a region whose leader it took down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failover_ms: Option<u64>,
    /// The bound that applied to its failover. It is longer than usual if PD lost a member too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failover_bound_ms: Option<u64>,
    /// True if no bound applied to its failover, as for a leader with a hung disk.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unbounded: bool,
    /// The time from its healing until all regions served and PD showed all replicas healthy;
    /// `None` if another fault intervened, or if PD still evicts its store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovery_ms: Option<u64>,
}

/// The median and the worst of some times.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Spread {
    /// The number of times.
    pub count: u64,
    /// Their median.
    pub median_ms: u64,
    /// The longest.
    pub worst_ms: u64,
}

impl Spread {
    /// Returns `None` if there are no times.
    pub fn of(times_ms: impl IntoIterator<Item = u64>) -> Option<Self> {
        let mut all = Vec::from_iter(times_ms);
        all.sort_unstable();
        let worst_ms = *all.last()?;
        Some(Self { count: all.len() as u64, median_ms: all[(all.len() - 1) / 2], worst_ms })
    }
}

impl Liveness {
    /// The times to failover.
    pub fn failover(&self) -> Option<Spread> {
        Spread::of(self.faults.iter().filter_map(|it| it.failover_ms))
    }

    /// The bound that applied to a fault's failover, if any did.
    pub fn failover_bound_ms(&self, fault: &FaultTimes) -> Option<u64> {
        (!fault.is_unbounded).then_some(fault.failover_bound_ms.unwrap_or(self.failover_bound.ms))
    }

    /// The times to full recovery.
    pub fn recovery(&self) -> Option<Spread> {
        Spread::of(self.faults.iter().filter_map(|it| it.recovery_ms))
    }
}
