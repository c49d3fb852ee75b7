//! [`Audit`]: the audit's report. Its failures are among the verdict's findings instead.
//!
//! The *audit* examines the cluster after the faults are healed. Each of its *parts* (`Part`) tests
//! one thing, such as that the stores run exactly the peers that PD lists. A *discrepancy* is a
//! difference from the expected state. A *round* is one of several runs that share a long-lived
//! cluster, and must be audited.

use crate::{
    Warning,
    report::{CASES_MAX, Report, RunPart, extend_up_to},
};
use evidence::records::audit::{FailedSnapshot, NAME, Part};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What the audit saw after healing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Audit {
    /// How long the audit took.
    pub took_ms: u64,
    /// The parts that passed, each with the number of things that it examined. [`Part::unit`] names
    /// those things.
    pub passed: BTreeMap<Part, u64>,
    /// The discrepancies that TiKV does not guarantee to resolve, each as `name: sentence`. The
    /// verdict's own `warnings` have them in structured form.
    pub warnings: Vec<String>,
    /// One sentence for each part that was not tested, or whose result the run did not wait for.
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

impl Audit {
    /// Returns a warning of the audit.
    pub(crate) fn warning(name: &str, sentence: &str) -> Warning {
        let advice = "TiKV does not guarantee that this ends in time; if it recurs, search the \
                      servers' logs for that region or store";
        Warning::new(NAME, name, sentence, advice)
    }

    /// Adds a warning to this report as text, and returns it for the verdict's `warnings`.
    pub(super) fn warn(&mut self, name: &str, sentence: &str) -> Warning {
        self.warnings.push(format!("{name}: {sentence}"));
        Self::warning(name, sentence)
    }
}

/// A long run (`--rotate-keys`) is checked in pieces (`RunPart`), which are unrelated to the
/// audit's parts. The merged report has the cluster's state after the last piece, and the problems
/// of all.
impl Report for Audit {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        let Self {
            took_ms,
            passed,
            warnings,
            notes,
            has_discrepancy,
            failed_snapshots,
            stale_stores,
        } = next;
        self.took_ms = *took_ms;
        self.passed.clone_from(passed);
        self.notes.clone_from(notes);
        self.stale_stores.clone_from(stale_stores);
        self.has_discrepancy |= has_discrepancy;
        extend_up_to(&mut self.warnings, CASES_MAX, warnings.iter().map(|text| part.label(text)));
        extend_up_to(&mut self.failed_snapshots, CASES_MAX, failed_snapshots.iter().cloned());
    }
}
