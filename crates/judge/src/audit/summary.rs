//! [`Audit`]: the field `audit` of `verdict.json`. Failures are among the findings instead.

use super::record::{FailedSnapshot, Part};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Audit {
    pub took_ms: u64,
    /// The parts that passed, each with its count of [`Part::unit`].
    pub passed: BTreeMap<Part, u64>,
    /// The discrepancies whose end TiKV does not guarantee.
    pub warnings: Vec<String>,
    /// The parts that were not tested, or not awaited.
    pub notes: Vec<String>,
    /// True if a round's audit ended with a discrepancy.
    pub has_discrepancy: bool,
    /// The snapshots that stores could not apply, whatever the cause.
    #[serde(skip)]
    pub failed_snapshots: Vec<FailedSnapshot>,
    /// The stores that run an initialised peer which PD does not list.
    #[serde(skip)]
    pub stale_stores: Vec<u64>,
}
