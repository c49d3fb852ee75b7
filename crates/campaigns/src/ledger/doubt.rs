//! [`Doubt`]: what a run leaves open besides its verdict, and the reasons why a step has no run.

use super::Step;
use findings::Finding;
use judge::Verdict;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Something that a run did not decide.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Doubt {
    /// The audit after a round decided nothing, for this reason.
    UndecidedAudit(String),
    /// Something suspicious that TiKV does not rule out.
    Warning(Warning),
    /// A goal that the build rules out.
    Lack(Warning),
}

/// Why a step did not run.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(tag = "why", content = "detail", rename_all = "kebab-case")]
pub enum Skip {
    /// A saved plan is unreadable, or the settings lack its target.
    Unusable(String),
    /// Too many runs in a row on its target ended with an error.
    GaveUp,
    /// Its shard is missing or did not finish.
    NoShard,
    /// Earlier releases had another name for it if the step was a repetition.
    #[serde(alias = "no-share")]
    NoTime,
    /// The machine or the build cannot test its subject.
    Impossible(String),
}

/// A step that did not run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Skipped {
    pub label: String,
    pub step: Step,
    #[serde(flatten)]
    pub reason: Skip,
}

/// The subject and the sentence of a warning or a lack.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Warning {
    /// The part of the audit that gave it, the kind of a lock wait, the name of a finding, or a goal.
    pub name: String,
    pub sentence: String,
    /// What to do about it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub advice: String,
}

impl Doubt {
    /// Returns what a summary lists about it among the warnings.
    pub fn warning(&self) -> Warning {
        match self {
            Self::Warning(it) | Self::Lack(it) => it.clone(),
            Self::UndecidedAudit(why) => Warning {
                advice: "this round's replicas were not audited; if it recurs, give the job more \
                         time or an idle machine"
                    .into(),
                ..Warning::new("undecided audit", why)
            },
        }
    }

    /// Returns true if the files of its run are worth keeping, although the run is valid.
    pub fn needs_files(&self) -> bool {
        matches!(self, Self::Warning(_) | Self::UndecidedAudit(_))
    }
}

impl Skip {
    pub(crate) fn is_impossible(&self) -> bool {
        matches!(self, Self::Impossible(_))
    }
}

impl Warning {
    pub fn new(name: &str, sentence: &str) -> Self {
        Self { name: name.into(), sentence: sentence.into(), advice: String::new() }
    }

    /// Returns the warnings of a run, one of each name.
    pub(super) fn all(judged: &Verdict) -> Vec<Self> {
        let suspicious = judged.warnings.iter().filter(|warning| warning.is_suspicious()).cloned();
        suspicious
            .map(|it| Self { name: it.name, sentence: it.sentence, advice: it.advice })
            .collect()
    }

    /// Returns the goals that a run's build ruled out.
    pub(super) fn lacks(judged: &Verdict) -> Vec<Self> {
        let lacks = judged.reports.lacks.iter();
        lacks.map(|it| Self::new(&it.name, &format!("not tested: {}", it.detail))).collect()
    }

    /// Returns true for a finding that a search lists as a warning, and not as a bug.
    pub(super) fn is_one(finding: &Finding) -> bool {
        finding.name == episodes::admin::UNPROMISED_LOSS
    }
}

/// Continues a sentence whose subject is one or more steps.
impl fmt::Display for Skip {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unusable(why) => write!(f, "could not be repeated: {why}"),
            Self::GaveUp => f.write_str("did not start after repeated errors on the same target"),
            Self::NoShard => f.write_str("did not start, because a shard is missing or unfinished"),
            Self::NoTime => f.write_str("did not fit in the time limit"),
            Self::Impossible(why) => write!(f, "cannot run: {why}"),
        }
    }
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.name, self.sentence)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn warnings(judged: &Verdict) -> Vec<String> {
        Warning::all(judged).iter().map(ToString::to_string).collect()
    }

    #[test]
    fn the_loss_of_a_concurrent_change_is_a_warning_and_no_bug() {
        let mut loss =
            Finding::new(findings::Kind::Episode, episodes::admin::UNPROMISED_LOSS, "why");
        loss.severity = findings::Severity::Leak;
        let judged = Verdict::of_findings(vec![loss.clone()]);
        assert_eq!(warnings(&judged), ["lost concurrent change: why"]);
        assert_eq!(crate::ledger::tests::record(vec![loss]).findings, []);
    }
}
