//! [`Excuse`]: why one finding counts for less, and what that does to it.
//!
//! An excuse is stored in the finding that it covers, so it cannot reach another.

use crate::{Finding, Kind, Severity};
use serde::{Deserialize, Serialize};

/// The reason why a finding counts for less.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Excuse {
    /// The kind of its evidence.
    pub ground: Ground,
    /// What becomes of the finding.
    pub effect: Effect,
    /// What the run shows in support of it.
    pub evidence: String,
}

/// The kind of evidence that an excuse rests on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Ground {
    /// A registered bug or a declared issue.
    KnownBug,
    /// A server had exited, or was stopped from outside.
    Exit,
    /// The tester did not run.
    Suspension,
    /// The conditions of a bound were not met, for example on a starved machine.
    Conditions,
    /// The cluster was unhealthy, so the steps after healing were skipped.
    Unhealthy,
    /// The run was ended before its planned time.
    EarlyEnd,
    /// Another finding gives the reason for it.
    OtherFinding,
}

/// What becomes of an excused finding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Effect {
    /// It counts for its run, but a search may tolerate it.
    Explained,
    /// It makes the run unknown instead of stuck.
    Doubted,
    /// It does not count.
    Dismissed,
}

impl Ground {
    /// Every ground.
    pub const ALL: [Self; 7] = [
        Self::KnownBug,
        Self::Exit,
        Self::Suspension,
        Self::Conditions,
        Self::Unhealthy,
        Self::EarlyEnd,
        Self::OtherFinding,
    ];

    /// An excuse with which the finding still counts for its run.
    pub fn explains(self, evidence: impl Into<String>) -> Excuse {
        Excuse { ground: self, effect: Effect::Explained, evidence: evidence.into() }
    }

    /// An excuse that leaves the finding undecided.
    pub fn doubts(self, evidence: impl Into<String>) -> Excuse {
        Excuse { effect: Effect::Doubted, ..self.explains(evidence) }
    }

    /// An excuse with which the finding does not count.
    pub fn dismisses(self, evidence: impl Into<String>) -> Excuse {
        Excuse { effect: Effect::Dismissed, ..self.explains(evidence) }
    }
}

impl Excuse {
    /// Applies it, and keeps it in the finding. Only a known bug excuses wrong data or a crash.
    pub fn apply(self, finding: &mut Finding) {
        if finding.severity < Severity::Stall && self.ground != Ground::KnownBug {
            return;
        }
        let kind = match (self.effect, finding.kind) {
            (Effect::Doubted, kind) if kind != Kind::Episode => Kind::DoubtfulStall,
            (Effect::Explained, Kind::Unhealthy) => Kind::AfterExit,
            (_, kind) => kind,
        };
        finding.identity = finding.identity.replacen(&finding.kind.id(), &kind.id(), 1);
        finding.kind = kind;
        if self.effect == Effect::Doubted {
            finding.severity = Severity::Undecided;
            finding.sentence = format!("{}, but {}", finding.sentence, self.evidence);
        }
        finding.excuses.push(self);
    }
}

impl Finding {
    /// Returns true if it has an excuse on this ground.
    pub fn is_excused_by(&self, ground: Ground) -> bool {
        self.excuses.iter().any(|it| it.ground == ground)
    }

    /// Returns true if an excuse takes it out of the verdict.
    pub fn is_dismissed(&self) -> bool {
        self.excuses.iter().any(|it| it.effect == Effect::Dismissed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_known_bug_excuses_wrong_data_or_a_crash() {
        for ground in Ground::ALL.into_iter().filter(|it| *it != Ground::KnownBug) {
            for kind in [Kind::OldValue, Kind::Violation, Kind::Crash] {
                let mut finding = Finding::new(kind, "", "");
                ground.doubts("a reason").apply(&mut finding);
                ground.dismisses("a reason").apply(&mut finding);
                assert_eq!(finding, Finding::new(kind, "", ""));
            }
        }
    }
}
