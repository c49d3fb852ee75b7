//! What a run records for the liveness checks. Each is a pair of nemesis events in the history.

use crate::{
    conditions::Conditions,
    eviction::Eviction,
    service_level::{limits::ServiceBounds, sample::Sample},
    timing::{Bound, Check, Timing},
};
use histories::{FaultEvent, What, jsonl::Text};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// The fault that PD must repair.
pub(crate) const LOSE_STORE: &str = nemesis::Deck::LOSE_STORE;

const CONTROL_MS_MAX: u64 = 1_000;
/// The flag of the user's bound for a failover, and the name of its result.
pub const FAILOVER_MAX: &str = "--failover-max";

/// An observation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(clippy::large_enum_variant, reason = "observations are rare")]
pub enum Observation {
    /// The checks begin.
    Setup(Setup),
    /// A region served no probe for a while.
    Outage(Box<Outage>),
    /// PD showed a missing or lagging replica for a while.
    Degraded(Degraded),
    /// The run waited for progress.
    Wait(Wait),
    /// This many regions served a write and a read after healing.
    Served(u64),
    /// A check has no result, because the tester could not look.
    Unchecked(Unchecked),
    /// A required check turned out not to apply.
    Skipped(Unchecked),
    /// PD began to evict a store during the run, and still does.
    Evicted(Eviction),
    /// What the clients got done in about a second.
    Service(Box<Sample>),
}

/// What the bounds follow from.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Setup {
    /// The servers' timers.
    pub timing: Timing,
    /// The user's own bound for a failover.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failover_max_ms: Option<u64>,
    /// True if the tester chose the lengths of faults.
    #[serde(default)]
    pub chose_lengths: bool,
    /// The checks that must have a result at the end of the run. [`Check::Service`] stands for
    /// [`Observation::Served`], and each other one for a [`Wait`]. Without a list, they are inferred.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub required: Option<Vec<Check>>,
    /// The number of PD's members, if the run keeps asking each for timestamps.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pd_members: Option<u32>,
    /// The user's bounds on the service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service_bounds: Option<ServiceBounds>,
}

/// A check that could not be made.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Unchecked {
    /// The check.
    pub check: Check,
    /// What prevented it.
    pub cause: String,
}

/// The time from a probe that a region did not serve promptly to the next one that it served.
/// Meanwhile every replica was asked again and again.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Outage {
    /// The region.
    pub region: u64,
    /// Its start and end keys. An empty end is no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub range: Option<[Text; 2]>,
    /// When the first probe was sent.
    pub begin_ns: u64,
    /// When a probe succeeded, or the run gave up.
    pub end_ns: u64,
    /// The store that led the region before.
    pub leader_before: Option<u64>,
    /// The store that served the probe; `None` if the run gave up.
    pub leader_after: Option<u64>,
    /// Every store that PD or a replica named as the leader meanwhile.
    pub leaders: BTreeSet<u64>,
    /// The stores of the voters, in each configuration that was seen.
    pub voters: BTreeSet<BTreeSet<u64>>,
    /// The stores whose replicas needed a snapshot, according to PD.
    pub pending: BTreeSet<u64>,
    /// True if the region was merging, and so depended on its neighbour.
    pub is_merging: bool,
    /// Each store's last response.
    pub responses: BTreeMap<u64, String>,
    /// What PD said about the region.
    pub pd: String,
    /// The state of the machine meanwhile.
    pub conditions: Conditions,
}

/// A time in which PD showed the cluster as unhealthy.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Degraded {
    /// When that was first seen.
    pub begin_ns: u64,
    /// When the cluster was seen healthy again.
    pub end_ns: u64,
}

/// A wait for something that must happen by itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Wait {
    /// What was awaited.
    pub check: Check,
    /// The length of the wait.
    pub waited_ms: u64,
    /// What was still missing at its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missing: Option<String>,
    /// The time since the last sign of progress.
    #[serde(default)]
    pub stalled_ms: u64,
    /// The state of the machine during that time.
    #[serde(default)]
    pub conditions: Conditions,
}

impl Observation {
    /// The name of the events.
    pub const NAME: &str = "liveness";

    /// The events for the history.
    pub fn events(&self) -> [What; 2] {
        let event = |value| FaultEvent::read(Self::NAME, value);
        [What::FaultInvoke(event(json!({}))), What::FaultComplete(event(json!(self)))]
    }

    /// Reads the completion of such an event. Returns `None` for other events.
    pub fn read(event: &FaultEvent) -> Option<Result<Self, serde_json::Error>> {
        (event.step.name() == Self::NAME).then(|| Self::deserialize(event.value()))
    }
}

impl Setup {
    /// A setup without the user's own bound.
    pub fn new(timing: Timing) -> Self {
        Self {
            timing,
            failover_max_ms: None,
            chose_lengths: false,
            required: None,
            pd_members: None,
            service_bounds: None,
        }
    }

    pub(crate) fn own_failover_bound(&self) -> Option<Bound> {
        self.failover_max_ms.map(|ms| Bound { ms, derivation: FAILOVER_MAX.into() })
    }
}

impl Bound {
    /// Its length and its derivation.
    pub fn describe(&self, check: Check) -> String {
        if check.is_of_service() {
            return self.derivation.clone();
        }
        let joint = if self.derivation == FAILOVER_MAX { ", from" } else { " =" };
        format!("{}{joint} {}", text::words::seconds(self.ms), self.derivation)
    }
}

impl Unchecked {
    /// A check and what prevented it.
    pub fn new(check: Check, cause: String) -> Self {
        Self { check, cause }
    }
}

impl Wait {
    /// A wait that ended at once.
    pub fn new(check: Check) -> Self {
        let conditions = Conditions::default();
        Self { check, waited_ms: 0, missing: None, stalled_ms: 0, conditions }
    }
}

impl Conditions {
    /// A control request is slow if it takes longer than this.
    pub const CONTROL_MS_MAX: u64 = CONTROL_MS_MAX;

    /// Says what the tester's machine lacked, if it was starved.
    pub fn starvation(&self) -> Option<String> {
        crate::starvation::starved(self)
    }
}
