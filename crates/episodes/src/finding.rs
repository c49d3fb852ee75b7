//! What a search leaves in the history: its findings, each with its trace, and its totals.
//!
//! A finding stores no verdict. [`Finding::reports`] checks its trace again, so that `check` agrees
//! with the run, and a later version can correct it.

use crate::{
    check::{self, Culprit, Severity, Symptom, Violation},
    episode::{Episode, Step, is_default},
    known::{self, KnownBug},
    limits,
    sequence::{self, SequenceRow},
    trace::{IN_MEMORY, Trace},
};
use findings::progress::Attempts;
use proto::read_paths::ReadPath;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The episodes that failed in the same way, and the smallest of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Finding {
    /// Findings count from 1. A later record of a finding replaces an earlier one.
    pub(crate) number: u32,
    pub(crate) episodes: u64,
    pub(crate) first_after_ms: u64,
    /// The name of the symptom that it stands for, if its trace has several.
    pub(crate) symptom: Symptom,
    /// The known bug that it stands for, if its trace has that symptom for several causes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) known: Option<String>,
    pub(crate) episode: Episode,
    pub(crate) trace: Trace,
}

/// A finding as the verdict has it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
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
    /// Who broke the rule, if the trace shows it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub culprit: Option<Culprit>,
    /// The name of the known bug that explains it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub known: Option<String>,
    /// The cause of that bug.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// If it is a crash, the server's message as `ExitDiagnosis::quote` gives it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub crash: Option<String>,
    /// The read path that failed, as `--read-paths` names it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub read_path: Option<String>,
    /// The number of episodes that showed it.
    pub episodes: u64,
    /// The time from the start of the search to the first of them.
    pub first_after_ms: u64,
    /// The region of each key.
    pub regions: BTreeMap<String, u8>,
    /// For a raw sequence, the stores' settings and the form of its keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub setup: Option<String>,
    /// The smallest episode, with small timestamps in the order of the real ones.
    pub sequence: Vec<SequenceRow>,
    /// The MVCC records of each key at the end.
    pub records: BTreeMap<String, String>,
    /// What the smallest episode does to the cluster.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub cluster_steps: BTreeSet<ClusterStep>,
    /// Those of `cluster_steps` that ran during the write which a read then missed.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub steps_during_write: BTreeSet<ClusterStep>,
    /// For administration, the episode as the lines of a shell script.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub commands: Vec<String>,
}

/// A step that changes the cluster instead of sending a client's request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ClusterStep {
    /// A store is restarted.
    Restart,
    /// Two regions are merged.
    Merge,
    /// A region is split.
    Split,
    /// A region's leadership is transferred.
    Transfer,
}

impl FindingReport {
    /// Says who broke the rule, or for transactions that the trace does not show it.
    pub fn blame(&self) -> Option<String> {
        match &self.culprit {
            Some(culprit) => Some(culprit.sentence()),
            None => self.setup.is_none().then(|| Culprit::NOT_SHOWN.into()),
        }
    }

    /// The severity in words. The mildest finding of administration is a loss, and no leak.
    pub fn severity_name(&self) -> &'static str {
        if self.symptom == UNPROMISED_LOSS { "not guaranteed" } else { self.severity.name() }
    }
}

/// The work of a search.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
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
    /// The episodes that did not end or could not be checked completely, such as when a store did
    /// not respond or a region change never happened. `episodes` does not include them.
    pub incomplete: u64,
    /// Why the first incomplete episode did not end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trouble: Option<String>,
    /// Those of `episodes` that ended with the crash of a server, which is a finding.
    #[serde(skip_serializing_if = "is_default")]
    pub crashed: u64,
    /// The episodes that the tester gave up or checked only in part, although the cluster
    /// responded. Neither `episodes` nor `incomplete` includes them.
    #[serde(skip_serializing_if = "is_default")]
    pub abandoned: u64,
    /// Why the first of them was abandoned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub abandoned_because: Option<String>,
    /// The failure that ended the run before its time, or kept it from testing most episodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped_by: Option<String>,
    /// The read paths of a search that never took effect.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unused_paths: Vec<String>,
    /// What the target or the plan did not allow.
    pub untested: Vec<String>,
    /// The client under test, unless it is the tester's own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// The outcomes of a search's transactions or raw writes, without the failures that an
    /// injected error explains.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub attempts: Vec<Attempts>,
    /// The library of a client program and its version, each empty if the program gave none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub library: Option<(String, String)>,
}

/// A violation, and the known bug that explains it.
pub(crate) type Explained = (Violation, Option<&'static KnownBug>);

/// The violation that stands for each cause in a trace, the worst first.
pub(crate) fn distinct(episode: &Episode, trace: &Trace) -> Vec<Explained> {
    one_per_cause(known::explain(episode, trace, check::violations(trace)))
}

/// Keeps the worst violation of each known bug. An unexplained one is dropped only if another
/// unexplained one has its symptom, or is worse and shares a key or transaction with it.
fn one_per_cause(all: Vec<Explained>) -> Vec<Explained> {
    let mut distinct: Vec<Explained> = Vec::new();
    for (violation, cause) in all {
        let stands_for_it = |(other, of_other): &Explained| match (of_other, cause) {
            (Some(one), Some(other)) => one.name == other.name,
            // The search may fail to confirm an inferred violation.
            (None, None) if other.is_inferred && !violation.is_inferred => false,
            (None, None)
                if violation.symptom == Symptom::Crash || other.symptom == Symptom::Crash =>
            {
                false
            }
            (None, None) => {
                other.symptom == violation.symptom || other.subject.overlaps(&violation.subject)
            }
            _ => false,
        };
        if !distinct.iter().any(stands_for_it) {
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

    /// The first of [`Self::reports`], or `None` if the trace violates nothing.
    pub fn report(&self) -> Result<Option<FindingReport>, String> {
        Ok(self.causes()?.into_iter().next().map(|it| self.report_of(it)))
    }

    /// Checks the trace, and returns one report for each cause in it: first the one that the
    /// finding stands for, and then the worst first. Fails if the trace is malformed or too large.
    pub fn reports(&self) -> Result<Vec<FindingReport>, String> {
        Ok(self.causes()?.into_iter().map(|it| self.report_of(it)).collect())
    }

    fn causes(&self) -> Result<Vec<Explained>, String> {
        self.episode.check()?;
        limits::check(&self.trace)?;
        let mut violations = check::violations(&self.trace);
        // An inference is no evidence. If the search confirmed it, it has a finding of its own.
        violations.retain(|it| !it.is_inferred || it.symptom == self.symptom);
        let mut found = one_per_cause(known::explain(&self.episode, &self.trace, violations));
        let rank = |(violation, cause): &Explained| {
            (violation.symptom != self.symptom, cause.map(|it| it.name) != self.known.as_deref())
        };
        if let Some(own) = (0..found.len()).min_by_key(|at| rank(&found[*at])) {
            found[..=own].rotate_right(1);
        }
        Ok(found)
    }

    fn read_path(&self, violation: &Violation, known: Option<&KnownBug>) -> Option<ReadPath> {
        if known.is_some_and(|bug| bug.name == "flashback-tears-commit") {
            return Some(ReadPath::Flashback);
        }
        let (_, call) = match violation.symptom {
            Symptom::Crash => self.trace.calls().next_back().filter(|it| it.1.response.is_none()),
            _ => self.trace.calls().find(|(event, _)| Some(*event) == violation.event),
        }?;
        let is_in_memory = call.response.iter().any(|it| it.note.as_deref() == Some(IN_MEMORY));
        if is_in_memory { Some(ReadPath::MemoryEngine) } else { call.request.read_path() }
    }

    fn report_of(&self, (violation, known): Explained) -> FindingReport {
        let (keys, records) =
            (self.episode.keys().map(|key| key.to_string()), self.trace.records.iter());
        let cluster_step = |step: &Step| match step {
            Step::Restart { .. } => Some(ClusterStep::Restart),
            Step::Merge { .. } => Some(ClusterStep::Merge),
            Step::Split { .. } => Some(ClusterStep::Split),
            Step::Transfer { .. } => Some(ClusterStep::Transfer),
            _ => None,
        };
        FindingReport {
            cluster_steps: self.episode.steps.iter().filter_map(cluster_step).collect(),
            steps_during_write: BTreeSet::new(),
            number: self.number,
            severity: violation.symptom.severity(),
            symptom: violation.symptom.name().into(),
            guarantee: violation.symptom.guarantee().into(),
            sequence: sequence::rows(&self.trace, violation.event),
            read_path: self.read_path(&violation, known).map(|it| it.name().into()),
            culprit: check::culprit(&self.trace, &violation).or_else(|| match known {
                Some(bug) => check::by_known_bug(bug.name),
                None => check::by_elimination(&self.trace, &violation),
            }),
            sentence: violation.sentence,
            known: known.map(|bug| bug.name.into()),
            cause: known.map(|bug| bug.cause.into()),
            crash: self.trace.crash.clone().filter(|_| violation.symptom == Symptom::Crash),
            episodes: self.episodes,
            first_after_ms: self.first_after_ms,
            regions: keys.zip(self.episode.regions.iter().copied()).collect(),
            setup: None,
            commands: Vec::new(),
            records: records.map(|(key, it)| (key.to_string(), sequence::records(it))).collect(),
        }
    }
}

/// The name of the one finding that is no bug, because PD does not order concurrent changes.
pub const UNPROMISED_LOSS: &str = "lost concurrent change";
