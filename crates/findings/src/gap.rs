//! The reasons why a run is unknown, and which of them a campaign tolerates.
//!
//! It excuses nothing itself: each finding is classified by the excuses that it has.

use crate::{Finding, Kind, Severity, excuse::Ground};
use serde::{Deserialize, Serialize};

/// Why a run is unknown, the most harmless first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Gap {
    /// The cluster was healthy, but the run made too few attempts. Never attempts that all failed.
    TooShort,
    /// A bound was exceeded, and the machine may be the cause.
    Starved,
    /// A known bug crashed a server, so the checks after healing could not finish.
    KnownCrash,
    /// Anything else: a hang, an unhealthy cluster, a killed store, or a check that did not finish.
    Unexplained,
}

impl Gap {
    /// Returns the worst gap among the findings of an unknown run, with its reason.
    pub fn of(findings: &[Finding]) -> (Self, String) {
        let has_crashed = findings.iter().any(|it| it.kind == Kind::Crash && it.known.is_some());
        let gap = |it: &Finding| match it.kind {
            Kind::Vacuous => Self::TooShort,
            // What the tester did see of an interrupted stall speaks for a failure.
            Kind::DoubtfulStall if !it.is_excused_by(Ground::Suspension) => Self::Starved,
            Kind::AfterExit if has_crashed => Self::KnownCrash,
            Kind::MissingEvidence if has_crashed && it.is_excused_by(Ground::Exit) => {
                Self::KnownCrash
            }
            _ => Self::Unexplained,
        };
        let undecided = findings.iter().filter(|it| it.severity == Severity::Undecided);
        match undecided.rev().max_by_key(|it| gap(it)) {
            Some(it) if it.kind == Kind::Vacuous => (gap(it), it.sentence.clone()),
            Some(it) => (gap(it), it.reason()),
            None => (Self::Unexplained, "the run has no verdict".into()),
        }
    }

    /// Returns true if a search can pass with such a run.
    pub fn is_tolerated(self) -> bool {
        self != Self::Unexplained
    }

    /// Its name in summaries.
    pub fn name(self) -> &'static str {
        match self {
            Self::TooShort => "too short",
            Self::Starved => "starved",
            Self::KnownCrash => "ended by a known crash",
            Self::Unexplained => "unexplained",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Kind::*;

    /// Every failure among these is known.
    fn gap(kinds: &[Kind]) -> (Gap, String) {
        let finding = |kind: &Kind| {
            let mut it = Finding::new(*kind, "", kind.id());
            it.known = it.severity.is_failure().then(|| "bug".into());
            it
        };
        Gap::of(&kinds.iter().map(finding).collect::<Vec<_>>())
    }

    #[test]
    fn the_worst_gap_of_a_run_counts() {
        for kind in [Inconclusive, MissingEvidence, Exit, AfterExit, Unhealthy, Interrupted] {
            let found = gap(&[Vacuous, kind, DoubtfulStall]);
            assert_eq!(found, (Gap::Unexplained, kind.id()));
        }
        assert_eq!(gap(&[]).0, Gap::Unexplained);
    }

    #[test]
    fn a_known_crash_explains_only_the_loss_of_its_server() {
        assert_eq!(gap(&[Crash, AfterExit]).0, Gap::KnownCrash);
        for kinds in [
            &[Crash, AfterExit, Exit][..],
            &[Crash, AfterExit, MissingEvidence],
            &[Stall, AfterExit],
        ] {
            assert_eq!(gap(kinds).0, Gap::Unexplained, "{kinds:?}");
        }
    }

    #[test]
    fn final_reads_may_fail_after_a_known_crash_that_pd_has_not_noticed() {
        let [mut crash, mut count] = [Crash, MissingEvidence].map(|it| Finding::new(it, "", ""));
        crash.known = Some("bug".into());
        Ground::Exit.explains("store-1 exited").apply(&mut count);
        let both = [crash, count];
        assert_eq!([Gap::of(&both).0, Gap::of(&both[1..]).0], [Gap::KnownCrash, Gap::Unexplained]);
    }
}
