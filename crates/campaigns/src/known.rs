//! The issues that users declare in the settings of a nightly run. They join the registry of known
//! bugs, and are matched in the same way.

mod confirmation;
mod failure_names;
mod reproducers;

pub(crate) use confirmation::{Confirmations, Unconfirmed};
pub use reproducers::Reproducer;

use checker::{AnomalyKind, FindingKind};
use findings::{
    Finding, Kind, Severity,
    known::{self, KnownBug, Matcher, REGISTRY},
};
use judge::Verdict;
use plan::config::{ClientName, value_name};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Some episodes show their bug only in one run of three, since it depends on timing.
pub(crate) const REPEATS: usize = 10;

/// A known issue.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct KnownIssue {
    /// The name in the night's results.
    pub name: String,
    /// The name of a failure in a summary, or the name, kind, identity or cause of a finding in
    /// `verdict.json`; absent = any of raw keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finding: Option<String>,
    /// A part of the signature or message of a server crash. An issue that has one explains
    /// crashes, and other findings only if it also names their kind.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub crash: Option<String>,
    /// A part of the reason of a violated liveness bound, such as `busy store`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stuck: Option<String>,
    /// The client, as `--client` names it; absent = any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<ClientName>,
    /// A fault that began before it, as `--nemesis` names it; absent = any or none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fault: Option<String>,
    /// Flags of `test` that show it. Every night runs them once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shown_by: Option<String>,
}

/// The beginning of the labels of runs that show a known issue.
pub const LABEL: &str = "known.";
/// The kinds of the findings that an issue with only a client or a fault excuses.
const OF_OPERATIONS: [Kind; 4] =
    [Kind::PhantomValue, Kind::FailedWriteObserved, Kind::OldValue, Kind::LostUpdate];

impl KnownIssue {
    /// Returns the label of its own runs.
    pub(crate) fn label(&self) -> String {
        format!("{LABEL}{}", self.name)
    }

    /// Returns true if it is told by its findings. Otherwise only its own runs show it.
    pub(crate) fn has_marks(&self) -> bool {
        self.finding.is_some()
            || self.crash.is_some()
            || self.stuck.is_some()
            || self.client.is_some()
            || self.fault.is_some()
    }

    fn mark(&self, findings: &mut [Finding], run: &known::Circumstances) {
        let client = self.client.as_ref().map(value_name);
        let has_symptom = self.finding.is_some() || self.crash.is_some() || self.stuck.is_some();
        let mut matcher = Matcher::NOTHING;
        (matcher.crash, matcher.stall) = (self.crash.as_deref(), self.stuck.as_deref());
        (matcher.client, matcher.fault) = (client.as_deref(), self.fault.as_deref());
        if !has_symptom && self.has_marks() {
            matcher.kinds = &OF_OPERATIONS;
        }
        let mut mark = |called: Option<&str>| {
            let mut matcher = matcher;
            matcher.called = called;
            known::mark(findings, &[KnownBug::declared(&self.name, matcher)], run);
        };
        mark(self.finding.as_deref());
        self.finding.iter().flat_map(|it| checker_names(it)).for_each(|it| mark(Some(&it)));
    }
}

/// The names of the findings for one of the checker's own kinds, such as `read-skew`.
fn checker_names(kind: &str) -> impl Iterator<Item = String> {
    let kind = serde_json::Value::from(kind);
    let of_keys = FindingKind::deserialize(&kind).map(|it| it.to_string());
    of_keys.into_iter().chain(AnomalyKind::deserialize(&kind).map(|it| it.to_string()))
}

/// Returns the registered bugs that have a run of their own.
pub fn track_record() -> Vec<KnownIssue> {
    let issue = |bug: &KnownBug<'_>| {
        let shown_by = Some(bug.shown_by?.to_owned());
        Some(KnownIssue { name: bug.name.to_owned(), shown_by, ..KnownIssue::default() })
    };
    REGISTRY.iter().filter_map(issue).collect()
}

/// Returns the findings of a run, each with the registered bug or declared issue that excuses it.
/// `reproducer_of` is the issue that the run was started to show.
pub(crate) fn marked(
    judged: &Verdict,
    client: ClientName,
    declared: &[KnownIssue],
    reproducer_of: Option<&str>,
) -> Vec<Finding> {
    let (mut findings, mut run) = (judged.findings.clone(), judged.circumstances());
    (run.client, run.reproducer_of) = (value_name(&client), reproducer_of.map(str::to_owned));
    for issue in declared {
        issue.mark(&mut findings, &run);
    }
    known::mark(&mut findings, REGISTRY, &run);
    failure_names::mark(&mut findings, judged, declared, &run);
    findings
}

/// Lets an issue without marks excuse one bug in its own run: the wrong data that it showed first,
/// which can be of several kinds. Returns the identities of that, one a line.
pub(crate) fn mark_own(
    findings: &mut [Finding],
    issue: &str,
    before: Option<&str>,
) -> Option<String> {
    let is_candidate = |it: &Finding| {
        it.known.is_none() && (it.severity == Severity::WrongData || it.kind == Kind::EndlessCalls)
    };
    let now: BTreeSet<&str> =
        findings.iter().filter(|it| is_candidate(it)).map(|it| &*it.identity).collect();
    let identities = before.map_or_else(|| Vec::from_iter(now).join("\n"), Into::into);
    for finding in findings.iter_mut().filter(|it| is_candidate(it)) {
        if let Some(identity) = identities.lines().find(|it| *it == finding.identity) {
            finding.excuse_as(issue, &format!("its reproducer first showed {identity}"));
        }
    }
    Some(identities).filter(|it| !it.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A stale read, a lost write, a phantom value, a missing key, a crash and a stall.
    fn findings() -> Vec<Finding> {
        vec![
            Finding::new(Kind::OldValue, FindingKind::StaleRead.to_string(), ""),
            Finding::new(Kind::OldValue, FindingKind::LostWrite.to_string(), ""),
            Finding::new(Kind::PhantomValue, FindingKind::Phantom.to_string(), ""),
            Finding::new(Kind::MissingKey, "missing key", ""),
            Finding::new(Kind::Crash, "", "").distinguished_by("pd: manifest N"),
            Finding::new(Kind::Stall, "busy store", ""),
        ]
    }

    fn excused(findings: &[Finding]) -> Vec<usize> {
        (0..findings.len()).filter(|at| findings[*at].known.is_some()).collect()
    }

    #[test]
    fn a_declared_issue_excuses_only_what_it_names() {
        let mut judged = Verdict::of_nothing("");
        judged.findings = findings();
        for (fields, expected) in [
            ("", &[][..]),
            ("finding = 'stale-read'", &[0]),
            ("finding = 'stale-read'\nclient = 'direct'", &[0]),
            ("finding = 'stale-read'\nclient = 'tikv-client'", &[]),
            ("finding = 'stale-read'\nfault = 'pause-one'", &[]),
            ("client = 'direct'", &[0, 1, 2]),
            ("crash = 'manifest'", &[4]),
            ("crash = 'nil pointer'", &[]),
            ("crash = 'manifest'\nfinding = 'lost-write'", &[1, 4]),
            ("stuck = 'busy store'", &[5]),
            ("finding = 'phantom'", &[2]),
            ("finding = 'missing key'", &[3]),
            ("finding = 'busy store'", &[5]),
            ("finding = ''", &[]),
        ] {
            let issue: KnownIssue = toml::from_str(&format!("name = 'a'\n{fields}")).expect(fields);
            let findings = marked(&judged, ClientName::Direct, &[issue], Some("a"));
            assert_eq!(excused(&findings), expected, "{fields}");
        }
    }

    #[test]
    fn an_issue_can_name_any_anomaly_as_the_verdict_does() {
        let mut judged = Verdict::of_nothing("");
        let found = AnomalyKind::ALL.map(|it| Finding::new(Kind::Isolation, it.to_string(), ""));
        judged.findings = found.into();
        for (at, kind) in AnomalyKind::ALL.into_iter().enumerate() {
            for name in [kind.to_string(), kind.name()] {
                let issue =
                    toml::from_str(&format!("name = 'a'\nfinding = '{name}'")).expect(&name);
                assert_eq!(excused(&marked(&judged, ClientName::Direct, &[issue], None)), [at]);
            }
        }
    }

    #[test]
    fn an_issue_without_marks_stands_for_one_bug_and_keeps_to_it() {
        let mut first = findings();
        let shown = mark_own(&mut first[..3], "a", None).expect("wrong data");
        assert_eq!((shown.lines().count(), excused(&first)), (2, vec![0, 1, 2]));
        let mut again = findings();
        assert_eq!(mark_own(&mut again, "a", Some(&shown)), Some(shown));
        assert_eq!(excused(&again), [0, 1, 2]);
        let mut later = findings().split_off(2);
        assert_eq!(mark_own(&mut later, "a", Some("old-value")).as_deref(), Some("old-value"));
        assert_eq!(excused(&later), [0; 0]);
        assert_eq!(mark_own(&mut findings().split_off(4), "a", None), None);
    }

    #[test]
    fn nightly_runs_repeat_the_registered_reproducers() {
        let issues = track_record();
        assert_eq!(issues.len(), 3);
        assert!(issues.iter().all(|it| it.shown_by.is_some() && !it.has_marks()));
        assert_eq!(issues[0].label(), format!("known.{}", issues[0].name));
    }
}
