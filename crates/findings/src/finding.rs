//! [`Finding`] and [`Coverage`]: what a check returns, and what `verdict.json` stores of it.

use crate::{Kind, Severity, excuse::Excuse};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// One thing that a check found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Finding {
    /// The check that found it.
    pub check: String,
    /// What it is about.
    pub kind: Kind,
    /// Its effect on the verdict.
    pub severity: Severity,
    /// A fixed term, such as `stale read` or `failover`.
    pub name: String,
    /// Equal for findings of the same bug, across runs and builds: the kind, and after a slash
    /// whatever tells bugs of that kind apart.
    pub identity: String,
    /// Where it was seen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<Subject>,
    /// What happened, for people.
    pub sentence: String,
    /// The messages, steps or reports that show it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub evidence: Vec<String>,
    /// When it became a fact, in nanoseconds since the run's start. For a stall this is when its
    /// bound was exceeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_ns: Option<u64>,
    /// The registered bug whose cause its evidence shows, even on a version that has the fix.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// The known bug that excuses it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub known: Option<String>,
    /// Why it counts for less, with the evidence.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub excuses: Vec<Excuse>,
    /// The part of a long run that it belongs to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub part: Option<u64>,
}

/// The place of a finding.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Subject {
    /// A key, as summaries print it.
    Key(String),
    /// A region's id.
    Region(u64),
    /// A process's name.
    Process(String),
    /// The number of the file `episode-N.json`.
    Episode(u32),
}

/// What one check was obliged to see, and what it did see.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Coverage {
    /// The check.
    pub check: String,
    /// The evidence that the plan obliged the run to record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub obliged: Option<String>,
    /// The things that it checked, by kind.
    pub covered: BTreeMap<String, u64>,
}

impl Finding {
    /// A finding whose identity is its kind.
    pub fn new(kind: Kind, name: impl Into<String>, sentence: impl Into<String>) -> Self {
        Self {
            check: String::new(),
            kind,
            severity: kind.severity(),
            name: name.into(),
            identity: kind.id(),
            subject: None,
            sentence: sentence.into(),
            evidence: Vec::new(),
            at_ns: None,
            cause: None,
            known: None,
            excuses: Vec::new(),
            part: None,
        }
    }

    /// Tells it apart from other bugs of its kind.
    #[must_use]
    pub fn distinguished_by(self, detail: &str) -> Self {
        Self { identity: format!("{}/{detail}", self.kind.id()), ..self }
    }

    /// What tells it apart from other bugs of its kind, such as the signature of a crash.
    pub fn detail(&self) -> Option<&str> {
        self.identity.split_once('/').map(|(_, detail)| detail)
    }

    /// Returns the name of the known bug or issue that it shows, excused or not.
    pub fn bug_name(&self) -> Option<&str> {
        self.known.as_deref().or(self.cause.as_deref())
    }

    /// Sets its subject.
    #[must_use]
    pub fn about(self, subject: Option<Subject>) -> Self {
        Self { subject, ..self }
    }

    /// Sets its time.
    #[must_use]
    pub fn at(self, at_ns: Option<u64>) -> Self {
        Self { at_ns, ..self }
    }

    /// Sets its evidence.
    #[must_use]
    pub fn shown_by(self, evidence: Vec<String>) -> Self {
        Self { evidence, ..self }
    }

    /// Returns true if it is a failure of the system under test that no known bug excuses.
    pub fn is_new_failure(&self) -> bool {
        self.severity.is_failure() && self.known.is_none()
    }

    /// Its line among the `reasons` of a verdict.
    pub fn reason(&self) -> String {
        let Self { check, name, sentence, .. } = self;
        let reason = match self.kind {
            Kind::Violation => format!("{check}: {name}: {sentence}"),
            Kind::Stall => format!("stuck: {name}: {sentence}"),
            Kind::DoubtfulStall => format!("{name}: {sentence}"),
            Kind::Vacuous => format!("vacuous: {sentence}"),
            Kind::Episode => {
                let name = self.known.as_ref().unwrap_or(name);
                format!("{}: {name}: {sentence}", self.severity.name())
            }
            _ => sentence.clone(),
        };
        match self.part {
            Some(part) => format!("part {part}: {reason}"),
            None => reason,
        }
    }
}

impl Coverage {
    /// The coverage of a check.
    pub fn new(check: &str, obliged: Option<&str>, covered: BTreeMap<String, u64>) -> Self {
        Self { check: check.to_owned(), obliged: obliged.map(str::to_owned), covered }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reasons_keep_their_released_wording() {
        let reason = |kind| Finding { check: "c".into(), ..Finding::new(kind, "n", "s") }.reason();
        assert_eq!(reason(Kind::Violation), "c: n: s");
        assert_eq!(reason(Kind::Stall), "stuck: n: s");
        assert_eq!(reason(Kind::DoubtfulStall), "n: s");
        assert_eq!(reason(Kind::Vacuous), "vacuous: s");
        assert_eq!(reason(Kind::Episode), "wrong data: n: s");
        assert_eq!(reason(Kind::Crash), "s");
        let mut known = Finding::new(Kind::Episode, "n", "s");
        (known.known, known.part, known.severity) = (Some("bug".into()), Some(2), Severity::Stall);
        assert_eq!(known.reason(), "part 2: lost progress: bug: s");
    }

    #[test]
    fn a_finding_has_a_stable_form_in_files() {
        let finding = Finding::new(Kind::OldValue, "stale read", "a sentence")
            .distinguished_by("detail")
            .about(Some(Subject::Key("a".into())))
            .at(Some(5))
            .shown_by(vec!["a step".into()]);
        let json = serde_json::json!({
            "check": "", "kind": "old-value", "severity": "wrong-data", "name": "stale read",
            "identity": "old-value/detail", "subject": { "key": "a" }, "sentence": "a sentence",
            "evidence": ["a step"], "at-ns": 5
        });
        assert_eq!(serde_json::to_value(&finding).expect("JSON"), json);
        assert_eq!(serde_json::from_value::<Finding>(json).expect("a finding"), finding);
    }
}
