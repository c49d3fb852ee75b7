//! The only place where findings become a verdict.

use crate::{Finding, Kind, Severity};
use std::collections::BTreeSet;

/// The verdict on a run, or on many, in one word.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RunVerdict {
    /// Every history was valid, and something was tested.
    Valid,
    /// A guarantee was violated.
    Invalid,
    /// A budget was exceeded, or too little was tested.
    Unknown,
    /// No response was wrong, but a server crashed or the cluster did not serve again.
    Stuck,
}

/// Returns the verdict of a run with these findings. Known bugs count like any others.
pub fn verdict(findings: &[Finding]) -> RunVerdict {
    match findings.iter().map(|it| it.severity).min() {
        Some(Severity::WrongData) => RunVerdict::Invalid,
        Some(Severity::Crash | Severity::Stall) => RunVerdict::Stuck,
        Some(Severity::Undecided) => RunVerdict::Unknown,
        Some(Severity::Leak) | None => RunVerdict::Valid,
    }
}

/// What a run means to a search that tolerates known bugs, the best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Standing {
    /// Nothing failed.
    Valid,
    /// Every check finished, and every failure is a known bug.
    Known,
    /// Nothing new is proven, but a check did not finish.
    Undecided,
    /// There is a failure that no known bug excuses.
    Failed,
}

/// Returns the standing of a run with these findings.
pub fn standing(findings: &[Finding]) -> Standing {
    let has_failure = findings.iter().any(|it| it.severity.is_failure());
    let of = |it: &Finding| match it.severity {
        Severity::Leak => Standing::Valid,
        // Alone, a dead cluster may be the machine's fault. It is not waved through with a bug.
        Severity::Undecided if it.kind == Kind::Unhealthy && has_failure => Standing::Failed,
        Severity::Undecided => Standing::Undecided,
        _ if it.known.is_some() => Standing::Known,
        _ => Standing::Failed,
    };
    findings.iter().map(of).max().unwrap_or(Standing::Valid)
}

/// Returns the findings in the order in which they matter: new failures, then the others, each by
/// severity.
pub fn ranked(findings: &[Finding]) -> Vec<&Finding> {
    let mut ranked: Vec<&Finding> = findings.iter().collect();
    ranked.sort_by_key(|it| (!it.is_new_failure(), it.severity));
    ranked
}

/// Returns the findings that are bugs. A store that crashed in an episode is one bug, although its
/// exit is a finding too.
pub fn bugs(findings: &[Finding]) -> impl Iterator<Item = &Finding> {
    let is_repeated = |exit: &Finding| {
        findings.iter().filter(|it| it.kind == Kind::Episode).any(|it| match &exit.known {
            Some(_) => it.known == exit.known,
            None => it.detail() == exit.detail(),
        })
    };
    let is_bug = move |it: &&Finding| match it.kind {
        Kind::Crash => !is_repeated(it),
        _ => it.severity != Severity::Undecided,
    };
    findings.iter().filter(is_bug)
}

/// Returns the names of the known bugs among the findings. Every count of known bugs is its length.
pub fn known_names(findings: &[Finding]) -> BTreeSet<&str> {
    findings.iter().filter_map(|it| it.known.as_deref()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn new(kind: Kind) -> Finding {
        Finding::new(kind, kind.id(), "")
    }

    fn known(kind: Kind) -> Finding {
        Finding { known: Some("bug".into()), ..new(kind) }
    }

    #[test]
    fn the_worst_finding_gives_the_verdict() {
        let leak = Finding { severity: Severity::Leak, ..new(Kind::Episode) };
        for (findings, expected) in [
            (vec![], RunVerdict::Valid),
            (vec![leak.clone()], RunVerdict::Valid),
            (vec![leak, new(Kind::MissingEvidence)], RunVerdict::Unknown),
            (vec![new(Kind::Exit), new(Kind::Stall)], RunVerdict::Stuck),
            (vec![new(Kind::Vacuous), known(Kind::Crash)], RunVerdict::Stuck),
            (vec![new(Kind::Crash), known(Kind::OldValue)], RunVerdict::Invalid),
        ] {
            assert_eq!(verdict(&findings), expected, "{findings:?}");
        }
    }

    #[test]
    fn a_known_bug_excuses_only_itself() {
        let leak = Finding { severity: Severity::Leak, ..new(Kind::Episode) };
        assert_eq!(standing(&[]), Standing::Valid);
        assert_eq!(standing(std::slice::from_ref(&leak)), Standing::Valid);
        assert_eq!(standing(&[new(Kind::Unhealthy)]), Standing::Undecided);
        for (other, expected) in [
            (leak, Standing::Known),
            (known(Kind::Episode), Standing::Known),
            (new(Kind::AfterExit), Standing::Undecided),
            (new(Kind::MissingEvidence), Standing::Undecided),
            (known(Kind::MissingEvidence), Standing::Undecided),
            (new(Kind::Unhealthy), Standing::Failed),
            (new(Kind::Stall), Standing::Failed),
            (new(Kind::Crash), Standing::Failed),
        ] {
            assert_eq!(standing(&[known(Kind::Crash), other.clone()]), expected, "{other:?}");
        }
    }

    #[test]
    fn the_exit_of_a_store_that_crashed_in_an_episode_is_no_second_bug() {
        let all = [
            known(Kind::Episode).distinguished_by("bug"),
            known(Kind::Crash).distinguished_by("a"),
            new(Kind::Episode).distinguished_by("b"),
            new(Kind::Crash).distinguished_by("b"),
            new(Kind::Crash).distinguished_by("c"),
            Finding { known: Some("another".into()), ..new(Kind::Crash) },
            new(Kind::Vacuous),
        ];
        assert!(bugs(&all).eq([0, 2, 4, 5].map(|at| &all[at])));
    }

    #[test]
    fn new_failures_come_before_worse_known_ones() {
        let all = [new(Kind::Vacuous), known(Kind::OldValue), new(Kind::Stall), new(Kind::Crash)];
        let kinds: Vec<Kind> = ranked(&all).iter().map(|it| it.kind).collect();
        assert_eq!(kinds, [Kind::Crash, Kind::Stall, Kind::OldValue, Kind::Vacuous]);
        assert_eq!(known_names(&all), ["bug"].into());
    }
}
