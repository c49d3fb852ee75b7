//! [`Failure`]: the bug that a run showed, in a form that other runs can be compared with.

use crate::{BugId, Finding, Leeway, RunVerdict, Severity, migrate::EarlierCrashes, ranked};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The failure of a run. Lesser failures that accompanied it, and known bugs beside a new one, are
/// not part of it, so they cannot stand in for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Failure {
    pub(crate) severity: Severity,
    /// The symptoms of the findings that were equally bad. Any of them is the failure.
    pub(crate) identities: BTreeSet<BugId>,
    #[serde(default, skip_serializing_if = "EarlierCrashes::is_empty")]
    pub(crate) earlier_crashes: EarlierCrashes,
}

impl Failure {
    /// Returns the failure of a run; `None` if it did not fail.
    pub fn of(findings: &[Finding]) -> Option<Self> {
        let first = ranked(findings).into_iter().next()?;
        if !first.severity.is_failure() {
            return None;
        }
        let rank = |finding: &Finding| (finding.is_new_failure(), finding.severity);
        let peers = findings.iter().filter(|finding| rank(finding) == rank(first));
        Some(Self {
            severity: first.severity,
            identities: peers.map(BugId::symptom).collect(),
            earlier_crashes: EarlierCrashes::default(),
        })
    }

    /// Returns true if the findings of another run show this failure again.
    pub fn recurs_in(&self, findings: &[Finding]) -> bool {
        findings.iter().any(|finding| self.recurs_as(finding, &[]))
    }

    /// Returns true if a finding is this failure again, with some more leeway than a bare kind has.
    pub fn recurs_as(&self, finding: &Finding, leeway: &[Leeway]) -> bool {
        let later = BugId::symptom(finding);
        let leeway = [&[Leeway::AnyDetail], leeway].concat();
        finding.severity == self.severity
            && (self.identities.iter().any(|own| own.matches(&later, &leeway))
                || self.earlier_crashes.include(finding))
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
        assert_eq!(Failure::of(&both).map(|failure| failure.verdict()), Some(RunVerdict::Invalid));
        let known = Finding { known: Some("bug".into()), ..stale.clone() };
        let beside_known = [known.clone(), crash.clone()];
        assert!(recurs(&beside_known, &crash) && !recurs(&beside_known, &stale));
        assert_eq!(
            Failure::of(&beside_known).map(|failure| failure.verdict()),
            Some(RunVerdict::Stuck)
        );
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
