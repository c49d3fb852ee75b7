//! [`Verdict`]: the result of a run, and the contents of `verdict.json`.
//!
//! A verdict has *findings*, the problems that decide the result, and *reports*, the measurements
//! that explain it. `validity`, `reasons`, `vacuous` and some `warnings` are derived from those, so
//! call [`Verdict::concluded`] after changing them.
//!
//! A *long run* (`--rotate-keys`) is checked in consecutive *parts*, whose verdicts are merged. The
//! `=>` after each field says how it is stored; see `json_fields`.

mod annexes;
mod extent;
mod keys;
mod questions;
pub mod servers;
mod warnings;

pub use annexes::{AnomalyEvidence, ImportNotes, PartsJudged, Places};
pub use extent::AuxiliaryKeys;
pub use keys::{KeysJudged, KeysListed};

use crate::{
    Warning,
    checks::{Reports, operations::OPERATIONS},
    json_fields::{Inline, IsEmpty, Optional, Required, json_fields},
    measurements::{fault_effect::FaultJudged, transaction_evidence::Evidence},
    run_reports::{ClusterReport, NemesisReport, Setup, WorkloadReport},
};
use checker::{HistoryVerdict, Validity};
use findings::{Coverage, Failure, Finding, Kind, Requested, RunVerdict, Severity};
use histories::Shard;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeSet;

/// The version of the format of `verdict.json`. The default is the one that this release writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct FormatVersion(pub u64);

impl Default for FormatVersion {
    fn default() -> Self {
        Self(1)
    }
}

json_fields! {
    /// What the checks found in a run, and what was measured.
    #[derive(Debug, Clone, Default)]
    pub struct Verdict {
        /// The version of the file's format.
        pub version: FormatVersion => Required("version"),
        /// The [result](Self::result) in Jepsen's three values, in which a stuck run is also
        /// invalid.
        pub validity: Validity => Required("validity"),
        /// The findings as sentences, in the words of the release that checked the run.
        pub reasons: Vec<String> => Required("reasons"),
        /// Suspicious observations and limitations that do not change the result.
        pub warnings: Vec<Warning> => Optional("warnings"),
        /// True if the run tested too little, or lacks evidence. A long run does only if all its
        /// parts do.
        pub vacuous: bool => Required("vacuous"),
        /// The share of the history's keys that was checked. The default is all of them.
        pub shard: Shard => Optional("shard"),
        /// The parts of a long run, by their result.
        pub parts: Option<PartsJudged> => Optional("parts"),

        /// The target, and the planned faults.
        pub setup: Setup => Inline,
        /// What the clients did.
        pub workload: WorkloadReport => Inline,
        /// What the nemesis did.
        pub nemesis: NemesisReport => Inline,
        /// What the cluster did.
        pub cluster: ClusterReport => Inline,

        /// Everything that the checks found: new failures first, then by severity.
        pub findings: Vec<Finding> => Required("findings"),
        /// The findings that do not count, each with its excuse: evidence of another cause, such as
        /// a server's exit.
        pub excused: Vec<Finding> => Optional("excused"),
        /// For each check, the evidence that the run had to record for it, and how much it checked.
        pub checks: Vec<Coverage> => Optional("checks"),
        /// The goals: everything that the run was asked to test, each with its result. These are
        /// the user's requests, not RPCs.
        pub requests: Vec<Requested> => Optional("requests"),
        /// The checks' own reports.
        pub reports: Reports => Inline,

        /// One account of each failure, if the history was at hand. See [`Self::explained`].
        pub explanations: Vec<explain::Explanation> => Optional("explanations"),
        /// The logs and records around wrong data.
        pub evidence: AnomalyEvidence => Inline,
        /// The limits of checking another tool's history.
        pub import: ImportNotes => Inline,

        /// The checked keys, counted by their result.
        pub keys_judged: KeysJudged => Required("keys-judged"),
        /// The checked keys that the user did not ask for, such as those of the final key count.
        pub auxiliary_keys: Option<AuxiliaryKeys> => Optional("auxiliary-keys"),
        /// The checker's results for each key and for the transactions. It can list millions of
        /// keys, so it comes last, and a reader that needs only the other fields can stop here.
        pub checked: HistoryVerdict => Required("checked"),
    }
}

impl Serialize for Verdict {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        crate::json_fields::serialize(self, serializer)
    }
}

impl<'de> Deserialize<'de> for Verdict {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        crate::json_fields::deserialize(deserializer)
    }
}

impl IsEmpty for Shard {
    fn is_empty(&self) -> bool {
        self.is_whole()
    }
}

impl Verdict {
    /// The verdict of a run with these findings and no measurements.
    pub fn of_findings(findings: Vec<Finding>) -> Self {
        Self { findings, ..Self::default() }.concluded()
    }

    /// The verdict of something that was not checked.
    pub fn of_nothing(why: &str) -> Self {
        Self::of_findings(vec![Finding::new(Kind::Inconclusive, "undecided", why)])
    }

    /// Ranks the findings, and sets the fields that follow from others.
    #[must_use]
    pub fn concluded(mut self) -> Self {
        self.findings = findings::ranked(&self.findings).into_iter().cloned().collect();
        self.validity = validity_of(self.result());
        self.vacuous = self.has_gap();
        self.derive_warnings();
        self.reasons.clone_from(&self.checked.reasons);
        for finding in &self.findings {
            // A leak does not affect the result, so it is no reason.
            let is_leak = finding.severity == Severity::Leak;
            // `checked.reasons` has the consistency checker's findings, except those of a part.
            let is_already_listed = finding.check == OPERATIONS && finding.part.is_none();
            if is_leak || is_already_listed {
                continue;
            }
            self.reasons.push(finding.reason());
        }
        self
    }

    /// Concludes a stored verdict again if its `validity` contradicts its findings.
    pub(crate) fn reconciled(self) -> Self {
        if self.validity == validity_of(self.result()) { self } else { self.concluded() }
    }

    /// Stores the checker's results, and counts their keys.
    pub(crate) fn set_checked(&mut self, checked: HistoryVerdict) {
        self.keys_judged = KeysJudged::of(&checked);
        self.checked = checked;
    }

    /// The result in one word.
    pub fn result(&self) -> RunVerdict {
        findings::verdict(&self.findings)
    }

    /// The failure that other runs are compared with; `None` if this one did not fail.
    pub fn failure(&self) -> Option<Failure> {
        Failure::of(&self.findings)
    }

    /// The severity of the worst finding.
    pub fn severity(&self) -> Option<Severity> {
        self.findings.iter().map(|finding| finding.severity).min()
    }

    /// The findings of one kind.
    pub fn of_kind(&self, kind: Kind) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(move |finding| finding.kind == kind)
    }

    /// Returns true if there is a finding of this kind.
    pub fn has(&self, kind: Kind) -> bool {
        self.of_kind(kind).next().is_some()
    }

    /// Returns true if a check tested too little, or lacks evidence.
    pub fn has_gap(&self) -> bool {
        self.has(Kind::Vacuous) || self.has(Kind::MissingEvidence)
    }

    /// Returns true if the cluster stayed unhealthy after the faults.
    pub fn is_unhealthy(&self) -> bool {
        self.has(Kind::Unhealthy) || self.has(Kind::AfterExit)
    }

    /// Returns how long the clients worked, in milliseconds.
    ///
    /// `ended_early` alone is not enough: a run that ends at a crash or a hang, or after its last
    /// generated test case, is shorter than planned but has no such record.
    pub fn worked_ms(&self, planned_ms: u64) -> u64 {
        let WorkloadReport { ended_early, served, ended_ns, .. } = self.workload;
        match (ended_early, served, ended_ns) {
            (Some(early), _, _) => early.after_ms,
            (None, Some(served), _) => served.demanded_ms.min(planned_ms),
            (None, None, Some(ended_ns)) => (ended_ns / 1_000_000).min(planned_ms),
            (None, None, None) => planned_ms,
        }
    }

    /// The faults whose effect was observed. Summaries count only these.
    pub fn confirmed_faults(&self) -> impl Iterator<Item = &FaultJudged> {
        self.nemesis.confirmed()
    }

    /// The evidence for an anomaly of transactions, if it was collected.
    pub fn evidence_for(&self, anomaly: &checker::Anomalous) -> Option<&Evidence> {
        self.evidence.transactions.iter().find(|evidence| evidence.is_of(anomaly))
    }
}

fn validity_of(result: RunVerdict) -> Validity {
    match result {
        RunVerdict::Valid => Validity::Valid,
        RunVerdict::Unknown => Validity::Unknown,
        RunVerdict::Invalid | RunVerdict::Stuck => Validity::Invalid,
    }
}

/// Returns the names of the failures among some findings, such as `stale read`.
pub fn failure_names(findings: &[Finding]) -> BTreeSet<String> {
    let name = |finding: &Finding| match finding.kind {
        Kind::Stall => format!("stuck ({})", finding.name),
        Kind::Episode => finding.known.as_ref().unwrap_or(&finding.name).clone(),
        _ => finding.name.clone(),
    };
    findings.iter().filter(|finding| finding.severity.is_failure()).map(name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::measurements::traffic::Served;
    use evidence::records::ending::EndedEarly;
    use histories::fault::field::EarlyEnd;

    #[test]
    fn clients_worked_for_no_longer_than_the_history_shows() {
        let worked = |workload| Verdict { workload, ..Verdict::default() }.worked_ms(60_000);
        let lasting = |demanded_ms| WorkloadReport {
            served: Some(Served { demanded_ms, served_ms: 0 }),
            ended_ns: Some(90_000_000_000),
            ..WorkloadReport::default()
        };
        assert_eq!(worked(lasting(60_020)), 60_000);
        assert_eq!(worked(lasting(11_000)), 11_000);
        let early = EndedEarly { after_ms: 9_000, of_ms: Some(60_000), why: EarlyEnd::Interrupted };
        assert_eq!(worked(WorkloadReport { ended_early: Some(early), ..lasting(11_000) }), 9_000);
        assert_eq!(
            worked(WorkloadReport { ended_ns: Some(2_000_000), ..WorkloadReport::default() }),
            2
        );
        assert_eq!(worked(WorkloadReport::default()), 60_000);
    }
}
