//! The reasons why a run is unknown, and which of them a campaign tolerates.

use findings::{Finding, Kind, Severity};
use serde::{Deserialize, Serialize};

/// The checks that read from the stores after healing.
const FINAL_READS: [&str; 4] = ["key-count", "transactions", "replicas", "expiry"];

/// Why a run is unknown, the most harmless first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Gap {
    /// The cluster was healthy, but the run tested too little.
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
        let lost_server = has_crashed && findings.iter().any(|it| it.kind == Kind::AfterExit);
        let is_unread =
            |it: &Finding| it.kind == Kind::MissingEvidence && FINAL_READS.contains(&&*it.check);
        let lost_reads = has_crashed && findings.iter().any(is_unread);
        let gap = |it: &Finding| match it.kind {
            Kind::Vacuous => Self::TooShort,
            Kind::DoubtfulStall => Self::Starved,
            Kind::AfterExit | Kind::MissingEvidence if lost_server => Self::KnownCrash,
            // A short run can end before PD notices the crash. It does not wait for a region that
            // has lost its majority either.
            Kind::MissingEvidence if lost_reads && (is_unread(it) || it.check == "liveness") => {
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
        assert_eq!(gap(&[Crash, AfterExit, MissingEvidence]).0, Gap::KnownCrash);
        for kinds in [&[Crash, AfterExit, Exit][..], &[Crash, MissingEvidence], &[Stall, AfterExit]]
        {
            assert_eq!(gap(kinds).0, Gap::Unexplained, "{kinds:?}");
        }
    }

    #[test]
    fn final_reads_may_fail_after_a_known_crash_that_pd_has_not_noticed() {
        let [mut crash, mut count] = [Crash, MissingEvidence].map(|it| Finding::new(it, "", ""));
        (crash.known, count.check) = (Some("bug".into()), "key-count".into());
        let both = [crash, count];
        assert_eq!([Gap::of(&both).0, Gap::of(&both[1..]).0], [Gap::KnownCrash, Gap::Unexplained]);
    }

    #[test]
    fn liveness_may_stay_unchecked_if_a_known_crash_also_stopped_the_final_reads() {
        let mut all = [Crash, MissingEvidence, MissingEvidence].map(|it| Finding::new(it, "", ""));
        all[0].known = Some("bug".into());
        (all[1].check, all[2].check) = ("liveness".into(), "key-count".into());
        assert_eq!(Gap::of(&all).0, Gap::KnownCrash);
        assert_eq!([Gap::of(&all[..2]).0, Gap::of(&all[1..]).0], [Gap::Unexplained; 2]);
        all[1].check = "change-feed".into();
        assert_eq!(Gap::of(&all).0, Gap::Unexplained);
    }
}
