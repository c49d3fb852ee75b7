//! The `membership` events of a history, which this crate's README.md specifies.

use histories::What;
use nemesis::{Membership, RegionId, StoreId};
use serde::{Deserialize, Serialize};

/// The name of the events.
pub const STEP: &str = "membership";

/// One piece of evidence for the majority check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case")]
pub enum Record {
    /// It precedes all others.
    Setup {
        /// True if the cluster uses API version 2.
        api_v2: bool,
        /// The longest lease of any store, if all have shown theirs.
        lease_ms: Option<u64>,
    },
    /// PD has reported new epochs. The regions may already have later ones.
    Reported(Vec<Membership>),
    /// A region had no later epoch than this at that time.
    Confirmed {
        /// The region.
        region: RegionId,
        /// The epoch's version.
        version: u64,
        /// The epoch's `conf-ver`.
        conf_ver: u64,
        /// The time.
        at_ns: u64,
    },
    /// These stores did not respond to a request that was sent at that time.
    Silent {
        /// The stores.
        stores: Vec<StoreId>,
        /// When the request was sent.
        at_ns: u64,
    },
}

impl Record {
    /// Its pair of events.
    pub fn events(&self) -> [What; 2] {
        super::events(STEP, self)
    }
}
