//! [`Violation`]: a bound that was exceeded.

use crate::timing::{Bound, Check};
use serde::{Deserialize, Serialize};
use text::words::seconds;

/// A bound that was exceeded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Violation {
    /// The promise.
    pub check: Check,
    /// The region, if it is about one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region: Option<u64>,
    /// The stores that were voters of that region at some time of its outage.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub voters: Vec<u64>,
    /// When the time without progress began.
    pub begin_ns: u64,
    /// Its length.
    pub length_ms: u64,
    /// The beginning and end of the region's whole outage, of which a bound may cover only a part.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outage_ns: Option<[u64; 2]>,
    /// What did not happen.
    pub sentence: String,
    /// The bound.
    pub bound: Bound,
    /// The faults that were active.
    pub faults: Vec<String>,
    /// What PD and the stores reported.
    pub reports: Vec<String>,
    /// Why it proves nothing, if the machine was starved. The run is then unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub doubt: Option<String>,
}

impl Violation {
    /// The time by which its bound was exceeded.
    pub fn exceeded_ns(&self) -> u64 {
        // The service can miss its bound at any time up to its recovery.
        let ms = if self.check.is_of_service() { self.length_ms } else { self.bound.ms };
        self.begin_ns.saturating_add(ms.saturating_mul(1_000_000))
    }

    /// The violation in one sentence, with its bound.
    pub fn describe(&self) -> String {
        if self.check.is_of_service() {
            return self.sentence.clone();
        }
        format!("{} (bound {})", self.sentence, seconds(self.bound.ms))
    }
}
