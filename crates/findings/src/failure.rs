//! [`Failure`]: the bug that a run showed, in a form that other runs can be compared with.

use crate::{Finding, RunVerdict, Severity, migrate, ranked};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The failure of a run. Lesser failures that accompanied it, and known bugs beside a new one, are
/// not part of it, so they cannot stand in for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Failure {
    pub(crate) severity: Severity,
    /// An identity without a slash stands for all of its kind.
    pub(crate) identities: BTreeSet<String>,
    /// Crashes of which only an earlier release's identity is known.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) earlier_crashes: BTreeSet<String>,
}

impl Failure {
    /// Returns the failure of a run; `None` if it did not fail.
    pub fn of(findings: &[Finding]) -> Option<Self> {
        let first = ranked(findings).into_iter().next().filter(|it| it.severity.is_failure())?;
        let rank = |it: &Finding| (it.is_new_failure(), it.severity);
        let peers = findings.iter().filter(|it| rank(it) == rank(first));
        let identities = peers.map(|it| it.identity.clone()).collect();
        Some(Self { severity: first.severity, identities, earlier_crashes: BTreeSet::new() })
    }

    /// Returns true if the findings of another run show this failure again.
    pub fn recurs_in(&self, findings: &[Finding]) -> bool {
        findings.iter().any(|it| {
            it.severity == self.severity
                && (self.identities.contains(&it.identity)
                    || self.identities.contains(&it.kind.id())
                    || self.earlier_crashes.iter().any(|earlier| migrate::names(earlier, it)))
        })
    }

    /// The verdict of a run that shows nothing else.
    pub fn verdict(&self) -> RunVerdict {
        if self.severity == Severity::WrongData { RunVerdict::Invalid } else { RunVerdict::Stuck }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Kind;

    fn found(kind: Kind, detail: &str) -> Finding {
        Finding::new(kind, "", "").distinguished_by(detail)
    }

    fn recurs(original: &[Finding], again: &Finding) -> bool {
        Failure::of(original).expect("a failure").recurs_in(std::slice::from_ref(again))
    }

    #[test]
    fn another_bug_of_the_same_kind_is_no_reproduction() {
        for kind in [Kind::Crash, Kind::Stall, Kind::Violation, Kind::Episode, Kind::Isolation] {
            let original = [found(kind, "a")];
            assert!(recurs(&original, &found(kind, "a")), "{kind:?}");
            assert!(!recurs(&original, &found(kind, "b")), "{kind:?}");
        }
    }

    #[test]
    fn what_accompanied_a_failure_does_not_stand_in_for_it() {
        let (stale, crash) = (found(Kind::OldValue, "a"), found(Kind::Crash, "a"));
        let both = [crash.clone(), stale.clone()];
        assert!(recurs(&both, &stale) && !recurs(&both, &crash));
        assert_eq!(Failure::of(&both).map(|it| it.verdict()), Some(RunVerdict::Invalid));
        let known = Finding { known: Some("bug".into()), ..stale.clone() };
        let beside_known = [known.clone(), crash.clone()];
        assert!(recurs(&beside_known, &crash) && !recurs(&beside_known, &stale));
        assert_eq!(Failure::of(&beside_known).map(|it| it.verdict()), Some(RunVerdict::Stuck));
        assert!(recurs(&[known], &stale));
    }

    #[test]
    fn a_bare_kind_stands_for_all_its_findings_of_that_severity() {
        let original = [Finding::new(Kind::Episode, "", "")];
        assert!(recurs(&original, &found(Kind::Episode, "a")));
        assert!(!recurs(&original, &found(Kind::Violation, "a")));
        let leak = Finding { severity: Severity::Leak, ..found(Kind::Episode, "a") };
        assert!(!recurs(&original, &leak));
        assert_eq!(Failure::of(&[leak, found(Kind::Vacuous, "a")]), None);
    }
}
