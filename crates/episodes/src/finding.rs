//! What a search leaves in the history: its findings, each with its trace, and its totals.
//!
//! A finding stores no verdict. [`Finding::report`] checks its trace again, so that `check` agrees
//! with the run, and a later version can correct it.

use crate::{
    check::{self, Severity, Violation},
    episode::Episode,
    known::{self, KnownBug},
    sequence::{self, SequenceRow},
    trace::Trace,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The episodes that failed in the same way, and the smallest of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Finding {
    /// Findings count from 1. A later record of a finding replaces an earlier one.
    pub(crate) number: u32,
    pub(crate) episodes: u64,
    pub(crate) first_after_ms: u64,
    /// The name of the symptom that it stands for, if its trace has several.
    pub(crate) symptom: check::Symptom,
    pub(crate) episode: Episode,
    pub(crate) trace: Trace,
}

/// A finding as the verdict has it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub struct FindingReport {
    /// Its number, which names its plan in the run directory.
    pub number: u32,
    /// How bad it is.
    pub severity: Severity,
    /// A few words, such as "torn commit".
    pub symptom: String,
    /// The guarantee that is violated.
    pub guarantee: String,
    /// What happened.
    pub sentence: String,
    /// The name of the known bug that explains it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub known: Option<String>,
    /// The cause of that bug.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// The number of episodes that showed it.
    pub episodes: u64,
    /// The time from the start of the search to the first of them.
    pub first_after_ms: u64,
    /// The region of each key.
    pub regions: BTreeMap<String, u8>,
    /// The smallest episode, with small timestamps in the order of the real ones.
    pub sequence: Vec<SequenceRow>,
    /// The MVCC records of each key at the end.
    pub records: BTreeMap<String, String>,
}

/// The work of a search.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
#[non_exhaustive]
pub struct Totals {
    /// The episodes that were checked, including those of shrinking.
    pub episodes: u64,
    /// The time that they took.
    pub elapsed_ms: u64,
    /// Their requests to stores.
    pub requests: u64,
    /// The distinct combinations of key state, request and response.
    pub situations: u64,
    /// The faults and cluster events that took effect, by kind.
    pub events: BTreeMap<String, u64>,
    /// The episodes that could not be completed, and the first reason.
    pub incomplete: u64,
    /// Why the first incomplete episode did not end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trouble: Option<String>,
    /// The failure that ended the run before its time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped_by: Option<String>,
    /// What the target or the plan did not allow.
    pub untested: Vec<String>,
}

/// The violation that stands for each cause in a trace: one for each known bug, and the worst of
/// those that no known bug explains.
pub(crate) fn distinct(trace: &Trace) -> Vec<(Violation, Option<&'static KnownBug>)> {
    let mut distinct: Vec<(Violation, Option<&KnownBug>)> = Vec::new();
    for violation in check::violations(trace) {
        let cause = known::cause(trace, &violation);
        if distinct.iter().all(|(_, it)| it.map(|it| it.name) != cause.map(|it| it.name)) {
            distinct.push((violation, cause));
        }
    }
    distinct
}

impl Finding {
    /// Its number in the run.
    pub fn number(&self) -> u32 {
        self.number
    }

    /// The smallest episode that shows it.
    pub fn episode(&self) -> &Episode {
        &self.episode
    }

    /// Checks the trace. Returns `None` if it violates nothing, and an error if it is malformed.
    pub fn report(&self) -> Result<Option<FindingReport>, String> {
        self.episode.check()?;
        if !self.trace.is_well_formed() {
            return Err("its trace refers to a client or event that it lacks".into());
        }
        let mut found = distinct(&self.trace);
        found.sort_by_key(|(violation, _)| violation.symptom != self.symptom);
        let Some((violation, known)) = found.into_iter().next() else { return Ok(None) };
        let (keys, records) =
            (self.episode.keys().map(|key| key.to_string()), self.trace.records.iter());
        Ok(Some(FindingReport {
            number: self.number,
            severity: violation.symptom.severity(),
            symptom: violation.symptom.name().into(),
            guarantee: violation.symptom.guarantee().into(),
            sequence: sequence::rows(&self.trace, violation.event),
            sentence: violation.sentence,
            known: known.map(|bug| bug.name.into()),
            cause: known.map(|bug| bug.cause.into()),
            episodes: self.episodes,
            first_after_ms: self.first_after_ms,
            regions: keys.zip(self.episode.regions.iter().copied()).collect(),
            records: records.map(|(key, it)| (key.to_string(), sequence::records(it))).collect(),
        }))
    }
}
