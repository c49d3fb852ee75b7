//! The `membership` events of a history, which this crate's README.md specifies.

use histories::{FaultEvent, What};
use nemesis::{Membership, RegionId, StoreId};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The name of the events.
pub const STEP: &str = "membership";

/// One piece of evidence for the majority check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case")]
pub enum Record {
    /// It precedes all others. The lease is the longest of any store, if all have shown theirs.
    Setup { api_v2: bool, lease_ms: Option<u64> },
    /// PD has reported new epochs. The regions may already have later ones.
    Reported(Vec<Membership>),
    /// A region had no later epoch than this at that time.
    Confirmed { region: RegionId, version: u64, conf_ver: u64, at_ns: u64 },
    /// These stores did not respond to a request that was sent at that time.
    Silent { stores: Vec<StoreId>, at_ns: u64 },
}

impl Record {
    /// Its pair of events.
    pub fn events(&self) -> [What; 2] {
        [
            What::FaultInvoke(FaultEvent::read(STEP, json!({}))),
            What::FaultComplete(FaultEvent::read(STEP, json!(self))),
        ]
    }
}
