//! [`Verdict`]: the result of a run, and the contents of `verdict.json`.
//!
//! Its findings decide, and its measurements explain. `validity`, `reasons`, `warnings`, `vacuous` and
//! `served_percent` follow from the other fields: call [`Verdict::concluded`] after changing those.
//! The fields are stored in the order of their declaration.

mod extent;
mod keys;
mod reports;
pub mod servers;
pub mod service;
mod warnings;

pub use extent::AuxiliaryKeys;
pub use keys::{KeysJudged, KeysListed};
pub use reports::{Audit, Interleavings, LockWaits, PartsJudged};
pub use warnings::Warning;

use crate::{
    coverage::RunCoverage,
    measurements::{
        clock_drift::ExcessiveDrift,
        crashes::ServerCrash,
        ended_processes::EndedByItself,
        endless_calls::EndlessCalls,
        experiment::ExperimentResult,
        fault_effect::FaultJudged,
        foreign_faults::NemesisOperation,
        leaders_under_faults::LeadersUnderFaults,
        recovery::Recovery,
        region_service::RegionService,
        timestamps::TimestampsJudged,
        traffic::{OutcomeCounts, Served},
        transaction_evidence::Evidence,
        transactions::TransactionsSeen,
    },
};
use checker::{HistoryVerdict, Validity};
use evidence::{
    header::TestedVersion,
    records::{
        ending::{EndedEarly, Unhealthy},
        key_counts::KeyCounts,
        observers::ObserverReport,
    },
};
use findings::{Coverage, Failure, Finding, Kind, Requested, RunVerdict, Severity};
use histories::{
    Shard,
    fault::{ModeEffect, ReplicaComparison, ServerActivity},
    import::FilePosition,
    jsonl::Text,
};
use serde::{Deserialize, Serialize};
use servers::Servers;
use std::collections::{BTreeMap, BTreeSet};

/// The name of the check of the clients' operations.
pub const OPERATIONS: &str = "operations";

/// Places of events in an imported history's file, by their index.
pub type Places = BTreeMap<u64, FilePosition>;

/// The version of the format of `verdict.json`. The default is the one that this release writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct FormatVersion(pub u64);

impl Default for FormatVersion {
    fn default() -> Self {
        Self(1)
    }
}

/// What the checks found in a run, and what was measured.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Verdict {
    /// The version of the file's format.
    pub version: FormatVersion,
    /// The [result](Self::result), with every failure as invalid.
    pub validity: Validity,
    /// The findings as sentences, in the words of the release that checked the run.
    pub reasons: Vec<String>,
    /// The warnings, for readers of the file. [`Warning::all`] also has those of earlier releases.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Warning>,
    /// True if the run tested too little, or lacks evidence. A long run does only if all its parts do.
    pub vacuous: bool,
    /// The part of the history's keys that was checked.
    #[serde(default, skip_serializing_if = "Shard::is_whole")]
    pub shard: Shard,
    /// The target, in words.
    pub target: String,
    /// The builds of TiKV and PD, if the target is real.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub versions: Vec<TestedVersion>,
    /// The server crashes that no injected fault excuses, grouped by signature.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub crashes: Vec<ServerCrash>,
    /// The comparison of the workload's data on all replicas after healing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replica_comparison: Option<ReplicaComparison>,
    /// The stress settings and the internal work of real TiKV.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub server_activity: Option<ServerActivity>,
    /// The requested lie and read modes, and how often each took effect.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub modes: Vec<ModeEffect>,
    /// Operations by kind and outcome.
    pub operations: BTreeMap<String, OutcomeCounts>,
    /// The number of imported reads of `nil`, which assert nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unchecked_reads: Option<u64>,
    /// True if the times of an imported history are only the order of its lines.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_times: bool,
    /// The parts of a long run, by their result.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parts: Option<PartsJudged>,
    /// Planned faults by kind, if the history names them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub planned: BTreeMap<String, u64>,
    /// The faults, in the plan's order.
    pub faults: Vec<FaultJudged>,
    /// The stores that led under these faults, and those that never did.
    #[serde(default, skip_serializing_if = "LeadersUnderFaults::is_empty")]
    pub leaders: LeadersUnderFaults,
    /// The keys at which the workload's range was split before the faults.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub split_at: Vec<Text>,
    /// The results of a scenario.
    #[serde(rename = "experiment", default, skip_serializing_if = "Vec::is_empty")]
    pub scenario: Vec<ExperimentResult>,
    /// The recovery of a simulated cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recovery: Option<Recovery>,
    /// The kinds of calls that the client did not complete on a healthy cluster.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub endless_calls: Vec<EndlessCalls>,
    /// The processes that exited although no fault killed them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ended_by_themselves: Vec<EndedByItself>,
    /// The state of a cluster that stayed unhealthy after the faults.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_whole: Option<Unhealthy>,
    /// The clients that were mostly idle. Their routes are old, and show what busy ones miss.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub idle_clients: BTreeSet<u64>,
    /// PD's timestamps, if a client kept asking for them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timestamps: Option<TimestampsJudged>,
    /// The counts of transactions, and the invariant of their workload.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transactions: Option<TransactionsSeen>,
    /// When and why the run ended early.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended_early: Option<EndedEarly>,
    /// The part of the time in which clients were served.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub served: Option<Served>,
    /// The combinations that the run tried, and the situations that it reached.
    #[serde(default, skip_serializing_if = "RunCoverage::is_empty")]
    pub coverage: RunCoverage,
    /// The number of keys at the end.
    pub key_counts: KeyCounts,
    /// The time of the last event, in nanoseconds since the run's start.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended_ns: Option<u64>,
    /// The checked keys, counted by their result.
    pub keys_judged: KeysJudged,
    /// The places of counterexamples' operations in an imported file.
    #[serde(default, skip_serializing_if = "Places::is_empty")]
    pub places: Places,
    /// What the servers' logs say about the findings.
    #[serde(default, skip_serializing_if = "Servers::is_empty")]
    pub servers: Servers,
    /// Timestamps, stores and MVCC records for the first anomalies of transactions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub transaction_evidence: Vec<Evidence>,
    /// Everything that the checks found: new failures first, then by severity.
    pub findings: Vec<Finding>,
    /// The findings that do not count, each with its excuse.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub excused: Vec<Finding>,
    /// One account of each failure, if the history was at hand. See [`Self::explained`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub explanations: Vec<explain::Explanation>,
    /// What each check was obliged to see, and what it covered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<Coverage>,
    /// Everything that the run was asked to test, each with its result.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<Requested>,
    /// The requests that the servers' build ruled out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lacks: Vec<Requested>,
    /// The operations that loaded the keys, by kind.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub load: BTreeMap<String, OutcomeCounts>,
    /// The checked keys that the user did not ask for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auxiliary_keys: Option<AuxiliaryKeys>,
    /// The faults that the user asked for, as the history's header names them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requested_faults: Vec<String>,
    /// `served` in percent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub served_percent: Option<u64>,
    /// The outages of single regions, if there were any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub region_service: Option<RegionService>,
    /// The totals and findings of a search of episodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub interleavings: Option<Interleavings>,
    /// The times to failover and recovery, and the bounds that were exceeded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub liveness: Option<liveness::Liveness>,
    /// What the audit saw after healing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub audit: Option<Audit>,
    /// The warnings about waits for locks, and the hang of a lock manager.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lock_waits: Option<LockWaits>,
    /// What the concurrent clients of read paths did and found.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub read_paths: Option<ObserverReport>,
    /// What the proxy of Raft messages did and found.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub raft_faults: Option<ObserverReport>,
    /// The steps of the episodes of Raft faults around the first anomaly.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub raft_episodes: Vec<Vec<serde_json::Value>>,
    /// What the subscribers of the change feed received, and its violations.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub change_feed: Option<ObserverReport>,
    /// The evidence for those violations. Only their explanations store it.
    #[serde(skip)]
    pub feed_evidence: Vec<explain::FeedEvidence>,
    /// The requests that succeeded without a majority. Only their explanations store them.
    #[serde(skip)]
    pub served_without_majority: Vec<explain::Served>,
    /// The first requests that succeeded while their region may have had no majority.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub uncertain_requests: Vec<String>,
    /// The drift of clocks, if it exceeded what leases tolerate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub excessive_drift: Option<ExcessiveDrift>,
    /// The beginning and end of each time in which the tester did not run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub suspensions_ns: Vec<(u64, u64)>,
    /// What was inferred about an imported file, each with the flag that overrides it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumed: Vec<String>,
    /// What the check of an imported file left out, for the headline.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unchecked: Vec<String>,
    /// The operations of another tool's nemesis, in the order of time. They are not stored.
    #[serde(skip)]
    pub nemesis: Vec<NemesisOperation>,
    /// The checker's results for each key and for the transactions. It can list millions of keys,
    /// so it comes last, and a reader that needs only the other fields can stop here.
    pub checked: HistoryVerdict,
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
        self.warnings = Warning::all(&self);
        self.served_percent = self.served.map(Served::percent);
        self.reasons.clone_from(&self.checked.reasons);
        for finding in &self.findings {
            let checker_has_reason = finding.check == OPERATIONS && finding.part.is_none();
            if finding.severity != Severity::Leak && !checker_has_reason {
                self.reasons.push(finding.reason());
            }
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

    /// The time in which clients worked, in milliseconds. A run that ends at a crash or a hang, or
    /// after its last episode, stays below its planned time without a record of an early end.
    pub fn worked_ms(&self, planned_ms: u64) -> u64 {
        match (self.ended_early, self.served, self.ended_ns) {
            (Some(early), _, _) => early.after_ms,
            (None, Some(served), _) => served.demanded_ms.min(planned_ms),
            (None, None, Some(ended_ns)) => (ended_ns / 1_000_000).min(planned_ms),
            (None, None, None) => planned_ms,
        }
    }

    /// The faults whose effect was observed. Summaries count only these.
    pub fn confirmed_faults(&self) -> impl Iterator<Item = &FaultJudged> {
        self.faults.iter().filter(|fault| fault.seen.confirmed)
    }

    /// The evidence for an anomaly of transactions, if it was collected.
    pub fn evidence_for(&self, anomaly: &checker::Anomalous) -> Option<&Evidence> {
        self.transaction_evidence.iter().find(|evidence| evidence.is_of(anomaly))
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
    use histories::fault::field::EarlyEnd;

    #[test]
    fn clients_worked_for_no_longer_than_the_history_shows() {
        let worked = |verdict: Verdict| verdict.worked_ms(60_000);
        let lasting = |demanded_ms| Verdict {
            served: Some(Served { demanded_ms, served_ms: 0 }),
            ended_ns: Some(90_000_000_000),
            ..Verdict::default()
        };
        assert_eq!(worked(lasting(60_020)), 60_000);
        assert_eq!(worked(lasting(11_000)), 11_000);
        let early = EndedEarly { after_ms: 9_000, of_ms: Some(60_000), why: EarlyEnd::Interrupted };
        assert_eq!(worked(Verdict { ended_early: Some(early), ..lasting(11_000) }), 9_000);
        assert_eq!(worked(Verdict { ended_ns: Some(2_000_000), ..Verdict::default() }), 2);
        assert_eq!(worked(Verdict::default()), 60_000);
    }
}
