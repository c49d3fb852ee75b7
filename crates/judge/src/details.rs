//! [`Details`]: the findings of a run's checks, what they covered, and their reports.

use crate::{
    Assessment, AuxiliaryKeys, checks::operations, interleavings::Interleavings, key_kind::KeyKind,
    observers::ObserverReport, traffic::OutcomeCounts,
};
use findings::{Coverage, Finding, Kind, Requested, RunVerdict, Severity};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The results of the checks. A new field of `verdict.json` goes here.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Details {
    /// Everything that the checks found: new failures first, then by severity.
    #[serde(default)]
    pub findings: Vec<Finding>,
    /// The findings that do not count, each with its excuse.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub excused: Vec<Finding>,
    /// One account of each failure. Read it through `Assessment::explanations`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub explanations: Vec<explain::Explanation>,
    /// What each check was obliged to see, and what it covered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<Coverage>,
    /// Everything that the run was asked to test, each with its result.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<Requested>,
    /// Those of them that the servers' build ruled out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lacks: Vec<Requested>,
    /// Those of the run's operations that loaded the keys, by kind.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub load: BTreeMap<String, OutcomeCounts>,
    /// Those of the checked keys that the user did not ask for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub auxiliary_keys: Option<AuxiliaryKeys>,
    /// The faults that the user asked for, as the history's header names them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requested_faults: Vec<String>,
    /// The share of the workload's time in which clients were served.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub served_percent: Option<u64>,
    /// The outages of single regions, if there were any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region_service: Option<crate::region_service::RegionService>,
    /// The findings of scheduled interleavings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interleavings: Option<Interleavings>,
    /// The times to failover and recovery, and the bounds that were exceeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub liveness: Option<liveness::Liveness>,
    /// What the audit saw after healing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub audit: Option<crate::audit::Audit>,
    /// The warnings about waits for locks, and the hang of a lock manager.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lock_waits: Option<crate::lock_waits::LockWaits>,
    /// What the concurrent clients of read paths did and found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub read_paths: Option<ObserverReport>,
    /// What the proxy of Raft messages did and found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub raft_faults: Option<ObserverReport>,
    /// The steps of the episodes of Raft faults around the first anomaly.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub raft_episodes: Vec<Vec<serde_json::Value>>,
    /// What the subscribers of the change feed received, and its violations.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change_feed: Option<ObserverReport>,
    /// The evidence for those violations, which their explanations store.
    #[serde(skip)]
    pub(crate) feed_evidence: Vec<explain::FeedEvidence>,
    /// The same for the requests that succeeded without a majority.
    #[serde(skip)]
    pub(crate) served: Vec<explain::Served>,
    /// The drift of clocks, if it exceeded what leases tolerate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub excessive_drift: Option<crate::clock_drift::ExcessiveDrift>,
    /// The beginning and end of each time in which the tester did not run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub suspensions_ns: Vec<(u64, u64)>,
    /// What was inferred about an imported file, each with the flag that overrides it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumed: Vec<String>,
    /// What the check of an imported file left out, for the headline.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unchecked: Vec<String>,
    /// The operations of another tool's nemesis, in the order of time. Not part of the file.
    #[serde(skip)]
    pub nemesis: Vec<crate::foreign_faults::NemesisOperation>,
}

impl Details {
    /// The verdict in one word.
    pub fn verdict(&self) -> RunVerdict {
        findings::verdict(&self.findings)
    }

    /// The findings of one kind.
    pub fn of_kind(&self, kind: Kind) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(move |it| it.kind == kind)
    }

    /// The severity of the worst finding.
    pub fn severity(&self) -> Option<Severity> {
        self.findings.iter().map(|it| it.severity).min()
    }

    /// The distinct reasons of the wrong data that observers and episodes found.
    pub fn violations(&self) -> impl Iterator<Item = String> {
        let mut seen = BTreeSet::new();
        let wrong = self.findings.iter().filter(|it| it.severity == Severity::WrongData);
        let named = wrong.filter(|it| matches!(it.kind, Kind::Violation | Kind::Episode));
        named.map(Finding::reason).filter(move |it| seen.insert(it.clone()))
    }

    pub(crate) fn is_vacuous(&self) -> bool {
        self.findings.iter().any(|it| matches!(it.kind, Kind::Vacuous | Kind::MissingEvidence))
    }

    /// The reasons of the findings for which the checker has none of its own.
    pub(crate) fn reasons(&self) -> impl Iterator<Item = String> {
        let all = self.findings.iter().filter(|it| it.severity != Severity::Leak);
        all.filter(|it| it.check != operations::NAME || it.part.is_some()).map(Finding::reason)
    }
}

/// Returns the names of the failures among some findings, such as `stale read`.
pub fn failure_names(findings: &[Finding]) -> BTreeSet<String> {
    let name = |it: &Finding| match it.kind {
        Kind::Stall => format!("stuck ({})", it.name),
        Kind::Episode => it.known.as_ref().unwrap_or(&it.name).clone(),
        _ => it.name.clone(),
    };
    findings.iter().filter(|it| it.severity.is_failure()).map(name).collect()
}

impl Assessment {
    /// The failures in a few words, such as `stale read on a register key`.
    pub fn failures_in_short(&self) -> String {
        let keys = operations::wrong(self.checked()).filter_map(|(key, _)| key);
        in_short(self.findings(), keys.map(KeyKind::of))
    }
}

pub(crate) fn in_short(findings: &[Finding], keys: impl Iterator<Item = KeyKind>) -> String {
    let names = Vec::from_iter(failure_names(findings)).join(", ");
    let keys = Vec::from_iter(keys.map(KeyKind::describe).collect::<BTreeSet<_>>());
    if keys.is_empty() { names } else { format!("{names} on {}", keys.join(" and ")) }
}
