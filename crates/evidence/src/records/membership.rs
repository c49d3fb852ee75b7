//! The evidence of the majority check: each region's voters over time, and which stores were silent.

use crate::Record;
use histories::FaultEvent;
use nemesis::{Membership, RegionId, StoreId};
use serde::{Deserialize, Serialize};

/// One piece of evidence for the majority check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case")]
pub enum MembershipRecord {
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

impl Record for MembershipRecord {
    const NAME: &str = "membership";

    /// Jepsen has a nemesis of this name. The importer keeps the value of its steps as text.
    fn is_step(step: &FaultEvent) -> bool {
        step.step.name() == Self::NAME && step.value().is_object()
    }
}

/// Returns true if a region's key range lies within that of another.
pub fn is_part(part: &Membership, whole: &Membership) -> bool {
    let end = &part.end.0;
    let last = &whole.end.0;
    whole.start.0 <= part.start.0 && (last.is_empty() || !end.is_empty() && end <= last)
}
