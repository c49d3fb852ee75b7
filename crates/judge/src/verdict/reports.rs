//! The fields of a verdict that one check or a merge fills in. Failures are among the findings instead.

use episodes::{FindingReport, Totals};
use evidence::records::audit::{FailedSnapshot, Part};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use transactions::evidence::Hang;

/// What the audit saw after healing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Audit {
    /// The length of the audit.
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

/// What interleavings tested and found.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Interleavings {
    /// The work done; all zero if the run did not end.
    #[serde(flatten)]
    pub totals: Totals,
    /// The findings: those of unknown cause first, and then the worst first.
    pub findings: Vec<FindingReport>,
}

/// What the check adds to a verdict besides its findings.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct LockWaits {
    /// What TiKV should not do, where the evidence does not rule a correct store out.
    pub warnings: Vec<String>,
    /// The hang that ended the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hang: Option<Hang>,
}

impl LockWaits {
    /// The name of its check.
    pub(crate) const CHECK: &str = "lock-waits";
}

/// The number of parts by verdict.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct PartsJudged {
    /// Parts that are valid by themselves.
    pub valid: u64,
    /// Parts that could not be decided.
    pub unknown: u64,
    /// Parts that broke a promise; no part follows such a one.
    pub invalid: u64,
}

impl PartsJudged {
    /// The number of all parts.
    pub fn total(self) -> u64 {
        self.valid + self.unknown + self.invalid
    }
}
