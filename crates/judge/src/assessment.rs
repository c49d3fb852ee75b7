//! [`Assessment`]: all of `verdict.json`.
//!
//! A field added to [`Judgement`] would break programs that name all its fields, so later results
//! are here. The findings decide: the judgement's validity and reasons are derived from them.

use crate::{
    AuxiliaryKeys, JudgeError, Judgement, KeysListed,
    checks::operations,
    compat,
    experiment::{ExperimentResult, Weight},
    interleavings::Interleavings,
    judgement::read_bounded,
    observers::ObserverReport,
    traffic::{OutcomeCounts, Served},
};
use checker::Validity;
use findings::{Coverage, Failure, Finding, Kind, RunVerdict, Severity};
use run_directory::{RunDirectory, plain_file, write_whole};
use serde::{Deserialize, Serialize};
use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    fs::File,
    io::Seek,
    ops::Deref,
    path::Path,
};

/// A judgement and the details that it has no field for.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct Assessment {
    /// The verdict.
    #[serde(flatten)]
    pub judgement: Judgement,
    /// The details.
    #[serde(flatten)]
    pub details: Details,
}

/// The further fields of `verdict.json`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub struct Details {
    /// Everything that the checks found: new failures first, then by severity.
    #[serde(default)]
    pub findings: Vec<Finding>,
    /// What each check was obliged to see, and what it covered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<Coverage>,
    /// Those of the judgement's operations that loaded the keys, by kind.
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
    /// The findings of scheduled interleavings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interleavings: Option<Interleavings>,
    /// The times to failover and recovery, and the bounds that were exceeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub liveness: Option<liveness::Liveness>,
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
    /// The drift of clocks, if it exceeded what leases tolerate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub excessive_drift: Option<crate::clock_drift::ExcessiveDrift>,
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
    /// Returns these details with the findings of their judgement. A verdict of an earlier release
    /// has no list of findings, so they are recovered from its other fields.
    pub fn of(&self, judgement: &Judgement) -> Cow<'_, Self> {
        if validity(findings::verdict(&self.findings)) == judgement.validity {
            return Cow::Borrowed(self);
        }
        Cow::Owned(Self { findings: compat::findings_of(judgement), ..self.clone() })
    }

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

    /// The failures in a few words, such as `stale read on a register key`.
    pub fn failures_in_short(&self) -> String {
        let names = Vec::from_iter(failure_names(&self.findings)).join(", ");
        let keys: BTreeSet<&str> = self.findings.iter().filter_map(operations::key_kind).collect();
        if keys.is_empty() {
            names
        } else {
            format!("{names} on {}", Vec::from_iter(keys).join(" and "))
        }
    }

    /// Returns true if the run tested too little, or lacks evidence.
    pub(crate) fn is_vacuous(&self) -> bool {
        self.findings.iter().any(|it| matches!(it.kind, Kind::Vacuous | Kind::MissingEvidence))
    }
}

fn validity(verdict: RunVerdict) -> Validity {
    match verdict {
        RunVerdict::Valid => Validity::Valid,
        RunVerdict::Unknown => Validity::Unknown,
        RunVerdict::Invalid | RunVerdict::Stuck => Validity::Invalid,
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

/// Returns true if a finding has a line of its own among the reasons.
fn has_reason(finding: &Finding) -> bool {
    let is_of_checker = finding.check == operations::NAME && finding.part.is_none();
    finding.severity != Severity::Leak && !is_of_checker
}

impl Assessment {
    /// Derives a judgement's validity and reasons from the findings. Nothing else sets them.
    pub(crate) fn concluded(mut judgement: Judgement, mut details: Details) -> Self {
        details.findings = findings::ranked(&details.findings).into_iter().cloned().collect();
        judgement.validity = validity(details.verdict());
        judgement.vacuous = details.is_vacuous();
        details.served_percent = judgement.served.map(Served::percent);
        let others = details.findings.iter().filter(|it| has_reason(it));
        let of_checker = judgement.checked.reasons.iter().cloned();
        judgement.reasons = of_checker.chain(others.clone().map(Finding::reason)).collect();
        // Released readers tell wrong data from a stall by the judgement's own fields.
        let has_no_field = |it: &&Finding| {
            it.severity == Severity::WrongData && matches!(it.kind, Kind::Violation | Kind::Episode)
        };
        for said in others.filter(has_no_field).map(Finding::reason) {
            if judgement.experiment.iter().all(|it| it.said != said) {
                judgement.experiment.push(ExperimentResult { weight: Weight::Invalid, said });
            }
        }
        Self { judgement, details }
    }

    /// The assessment of a run that is meant to go on until it is interrupted.
    #[must_use]
    pub fn without_interruption(mut self) -> Self {
        self.details.findings.retain(|it| it.kind != Kind::Interrupted);
        Self::concluded(self.judgement, self.details)
    }

    /// Reads a run's verdict, if it can be read and has no numbers that no run can have.
    pub fn read(run: &RunDirectory) -> Option<Self> {
        Self::read_from(plain_file::open(&run.verdict()).ok()?).ok()
    }

    pub(crate) fn read_from(mut file: File) -> serde_json::Result<Self> {
        let (judgement, details): (Judgement, Details) = if file.rewind().is_ok() {
            let judgement = read_bounded(&file)?;
            file.rewind().map_err(serde_json::Error::io)?;
            (judgement, read_bounded(&file).unwrap_or_default())
        } else {
            // A pipe can be read only once.
            let all: serde_json::Value = read_bounded(file)?;
            (Judgement::deserialize(&all)?, Details::deserialize(&all).unwrap_or_default())
        };
        Ok(Self { details: details.of(&judgement).into_owned(), judgement })
    }

    /// The verdict in one word.
    pub fn verdict(&self) -> RunVerdict {
        self.details.verdict()
    }

    /// Everything that the checks found.
    pub fn findings(&self) -> &[Finding] {
        &self.details.findings
    }

    /// The failure that other runs are compared with; `None` if this one did not fail.
    pub fn failure(&self) -> Option<Failure> {
        Failure::of(self.findings())
    }

    /// The text of verdict.json, or of its head.
    pub fn json(&mut self, listed: KeysListed) -> Result<String, JudgeError> {
        let details = serde_json::to_value(&self.details)?;
        let details = details.as_object().cloned().unwrap_or_default();
        let mut all: serde_json::Map<_, _> = serde_json::from_str(&self.judgement.json(listed)?)?;
        // Readers that need only the head stop at `checked`.
        let checked = all.shift_remove_entry("checked");
        all.extend(details.into_iter().chain(checked));
        Ok(serde_json::to_string_pretty(&all)?)
    }

    /// Writes verdict.json.
    pub fn write(&mut self, path: &Path, listed: KeysListed) -> Result<(), JudgeError> {
        Ok(write_whole(path, self.json(listed)?.as_bytes())?)
    }
}

impl From<Judgement> for Assessment {
    fn from(judgement: Judgement) -> Self {
        Self { details: Details::default().of(&judgement).into_owned(), judgement }
    }
}

impl Deref for Assessment {
    type Target = Judgement;

    fn deref(&self) -> &Judgement {
        &self.judgement
    }
}
