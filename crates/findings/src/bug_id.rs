//! [`BugId`]: the identity of a bug, and the one rule that recognises it in another run.
//!
//! A *finding* is one problem that a check reports. `nightly` uses the identity to group findings
//! into bugs. `replay`, `shrink`, `bisect` and the comparison with a baseline build use it, through
//! [`crate::Failure`], to decide whether a run shows the same bug again. All compare by
//! [`BugId::matches`], and differ only in the [`Leeway`] that they allow.

use crate::{Finding, Kind};
use serde::{Deserialize, Serialize, de::value};
use std::fmt;

/// Equal for the same bug across runs and builds.
///
/// It is the name of a known bug, or a symptom: a [`Kind`], and after a slash whatever tells bugs of
/// that kind apart, such as the signature of a crash. Files have it as this text, and the keys of
/// stored bugs are hashes of the text, so it is never normalised.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub struct BugId {
    text: String,
    /// The kind that the text begins with; `None` for the name of a known bug.
    kind: Option<Kind>,
    /// The byte offset of the *detail*, which is the text after the first slash.
    detail_at: Option<usize>,
}

/// A difference between two identities that does not make them two bugs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Leeway {
    /// The earlier identity is only a kind, and stands for all symptoms of that kind.
    AnyDetail,
    /// Both are anomalies of transactions. One bug gives several of those, and a run on real TiKV ends
    /// at whichever comes first.
    AnyAnomaly,
    /// Both have the same crash signature. A crash during an episode (a short, generated test case)
    /// has the kind `Episode` instead of `Crash`, but is the same bug.
    CrashInEpisode,
}

impl BugId {
    /// Returns the identity of a finding's bug: the name that it is known by, or else its symptom.
    pub fn of(finding: &Finding) -> Self {
        finding.bug_name().unwrap_or(&finding.identity).into()
    }

    /// Like `of`, but ignores the known issues that the user declared. It returns the name of a bug
    /// in the built-in registry, or else the symptom.
    pub fn undeclared(finding: &Finding) -> Self {
        finding.cause.as_deref().unwrap_or(&finding.identity).into()
    }

    /// Returns the symptom of a finding, even if its bug has a name.
    pub fn symptom(finding: &Finding) -> Self {
        finding.identity.as_str().into()
    }

    /// Returns true if a later failure counts as this bug.
    pub fn matches(&self, later: &Self, leeway: &[Leeway]) -> bool {
        let covers_difference = |leeway: &Leeway| match leeway {
            Leeway::AnyDetail => {
                let is_bare_kind = self.kind.is_some() && self.detail().is_none();
                is_bare_kind && self.kind == later.kind
            }
            Leeway::AnyAnomaly => self.has_kind(Kind::Isolation) && later.has_kind(Kind::Isolation),
            Leeway::CrashInEpisode => {
                self.signature().is_some() && self.signature() == later.signature()
            }
        };
        self == later || leeway.iter().any(covers_difference)
    }

    /// Returns true if it is a symptom of this kind.
    pub fn has_kind(&self, kind: Kind) -> bool {
        self.kind == Some(kind)
    }

    /// Returns its detail, if that can be the signature of a crash.
    pub fn signature(&self) -> Option<&str> {
        match self.kind {
            Some(Kind::Crash | Kind::Episode) => self.detail(),
            _ => None,
        }
    }

    /// Returns it as files have it.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    fn detail(&self) -> Option<&str> {
        Some(&self.text[self.detail_at?..])
    }
}

impl From<String> for BugId {
    fn from(text: String) -> Self {
        let slash_at = text.find('/');
        let kind_name = &text[..slash_at.unwrap_or(text.len())];
        let kind = Kind::deserialize(value::StrDeserializer::<value::Error>::new(kind_name)).ok();
        Self { text, kind, detail_at: slash_at.map(|at| at + 1) }
    }
}

impl From<&str> for BugId {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

impl From<BugId> for String {
    fn from(id: BugId) -> Self {
        id.text
    }
}

impl fmt::Display for BugId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::{
        Leeway::{AnyAnomaly, AnyDetail, CrashInEpisode},
        *,
    };

    #[test]
    fn each_leeway_allows_one_difference() {
        for (earlier, later, allowed_by) in [
            ("old-value", "old-value/a", Some(AnyDetail)),
            ("isolation/lost-update", "isolation/write-skew", Some(AnyAnomaly)),
            ("crash/tikv a/b.rs: c", "episode/tikv a/b.rs: c", Some(CrashInEpisode)),
            ("episode/a", "crash/a", Some(CrashInEpisode)),
            ("old-value/a", "old-value", None),
            ("old-value/a", "stall/a", None),
            ("crash/a", "crash/b", None),
            ("crash", "episode", None),
            ("tikv", "tikv/tikv#20000", None),
        ] {
            let id = BugId::from(earlier);
            assert!(id.matches(&earlier.into(), &[]) && !id.matches(&later.into(), &[]));
            for leeway in [AnyDetail, AnyAnomaly, CrashInEpisode] {
                let matches = id.matches(&later.into(), &[leeway]);
                assert_eq!(matches, allowed_by == Some(leeway), "{earlier}, {later}: {leeway:?}");
            }
        }
    }

    #[test]
    fn files_have_its_text_in_the_order_of_texts() {
        let texts = ["", "crash/a/b", "old-value", "our bug/é", "stall/"];
        let ids: Vec<BugId> = serde_json::from_value(serde_json::json!(texts)).expect("identities");
        assert!(ids.is_sorted());
        assert_eq!(serde_json::json!(ids), serde_json::json!(texts));
    }

    #[test]
    fn a_declared_name_comes_before_a_registered_cause_and_that_before_the_symptom() {
        let ids = |finding: &Finding| {
            [BugId::of, BugId::undeclared, BugId::symptom].map(|id| id(finding).to_string())
        };
        let mut finding = Finding::new(Kind::ReplicaDivergence, "", "");
        assert!(BugId::of(&finding).has_kind(Kind::ReplicaDivergence));
        finding.cause = Some("registered".into());
        assert_eq!(ids(&finding), ["registered", "registered", "replica-divergence"]);
        finding.known = Some("ours".into());
        assert_eq!(ids(&finding), ["ours", "registered", "replica-divergence"]);
    }
}
