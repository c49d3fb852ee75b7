//! The findings that the user's known issues excuse in a nightly run.

use crate::{
    known::{KnownIssue, mark_own, marked},
    ledger::{Role, Step},
    nightly::{
        records::bugs::{Bug, Bugs},
        settings::NightSettings,
    },
};
use findings::{BugId, Finding, Leeway};
use judge::Verdict;
use plan::Plan;
use run_directory::{
    plain_file::{self, SMALL_BYTES_MAX},
    write_whole,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

/// Beside the nights: the identities, one a line, that each `shown-by` of an issue without marks shows.
const IDENTITIES: &str = "known-issues.json";

/// The issues of a nightly run.
#[derive(Debug)]
pub struct Issues {
    declared: Vec<KnownIssue>,
    identities: PathBuf,
    /// The identities under which the bugs of each issue show.
    of_bugs: BTreeMap<String, BTreeSet<BugId>>,
}

impl Issues {
    /// The issues of these settings, for the nights in a folder.
    pub fn of(settings: &NightSettings, nights: &Path) -> Self {
        Self {
            declared: settings.known_issues.clone(),
            identities: nights.join(IDENTITIES),
            of_bugs: BTreeMap::new(),
        }
    }

    /// Lets each issue excuse its bug in that bug's triage and reproducer. Shrinking may have removed
    /// the fault or the client that the issue names.
    #[must_use]
    pub fn with_bugs(mut self, bugs: &Bugs) -> Self {
        for Bug { shown, symptoms, .. } in bugs.0.values() {
            if let Some(own) = &shown.found.covers {
                let all = self.of_bugs.entry(shown.found.identity.to_string()).or_default();
                all.extend(symptoms.keys().chain([own]).cloned());
            }
        }
        self
    }

    /// Returns the findings of a step, each with the issue that excuses it.
    pub fn marked(&self, step: &Step, plan: &Plan, judged: &Verdict) -> Vec<Finding> {
        let own = step.reproduces();
        let declared = self.declared.iter().find(|issue| Some(&*issue.name) == own);
        let mut findings = marked(judged, plan.config.workload.client, &self.declared, own);
        if let Some(issue) = declared.filter(|issue| !issue.has_marks()) {
            self.mark_own(&mut findings, issue);
        }
        if let Some(issue) = declared
            && matches!(step.role, Role::Triage { .. } | Role::EarlierFailure { .. })
        {
            self.mark_repeated(&mut findings, &issue.name);
        }
        findings
    }

    fn mark_repeated(&self, findings: &mut [Finding], issue: &str) {
        let Some(identities) = self.of_bugs.get(issue) else { return };
        for finding in findings.iter_mut().filter(|finding| finding.is_new_failure()) {
            let later = BugId::undeclared(finding);
            if identities.iter().any(|own| own.matches(&later, &[Leeway::AnyAnomaly])) {
                finding.excuse_as(issue, "this plan repeats its bug");
            }
        }
    }

    fn mark_own(&self, findings: &mut [Finding], issue: &KnownIssue) {
        let mut all: BTreeMap<String, String> =
            plain_file::json(&self.identities, SMALL_BYTES_MAX).unwrap_or_default();
        let key = format!("{}: {}", issue.name, issue.shown_by.as_deref().unwrap_or_default());
        let shown = mark_own(findings, &issue.name, all.get(&key).map(String::as_str));
        if let Some(identity) = shown
            && all.insert(key, identity).is_none()
            && let Ok(json) = serde_json::to_vec_pretty(&all)
        {
            text::complain(write_whole(&self.identities, &json));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{
            RunOutcome, StepReason,
            tests::{record, record_with_fixes},
        },
        nightly::records::summary::tests::row,
    };
    use findings::Kind;

    #[test]
    fn a_run_is_known_only_if_it_ended_and_showed_the_same_bug_as_before() {
        let issue = KnownIssue { name: "a".into(), ..KnownIssue::default() };
        let settings = NightSettings { known_issues: vec![issue], ..NightSettings::default() };
        let nights = tempfile::tempdir().expect("a directory");
        let plan = Plan::draw(plan::config::Config::default()).expect("a plan");
        let outcome = |label, kinds: &[Kind]| {
            let mut judged = Verdict::of_nothing("");
            judged.findings = kinds.iter().map(|kind| Finding::new(*kind, "", "")).collect();
            let mut row = row(label, StepReason::KnownIssue, RunOutcome::Invalid, Some(1));
            let issues = Issues::of(&settings, nights.path());
            row.add_verdict(record(issues.marked(&row.step, &plan, &judged)), &plan);
            row.outcome
        };
        for (label, kinds, expected) in [
            ("known.a", &[Kind::OldValue][..], RunOutcome::Known),
            ("known.a", &[Kind::OldValue, Kind::MissingEvidence], RunOutcome::Unknown),
            ("known.a", &[Kind::OldValue, Kind::Unhealthy], RunOutcome::Invalid),
            ("known.a", &[Kind::OldValue, Kind::Crash], RunOutcome::Invalid),
            ("known.a", &[Kind::OldValue, Kind::PhantomValue], RunOutcome::Invalid),
            ("known.a", &[Kind::PhantomValue], RunOutcome::Invalid),
            ("another", &[Kind::OldValue], RunOutcome::Invalid),
            ("known.cas-beside-plain-puts", &[Kind::LostUpdate], RunOutcome::Known),
            ("known.cas-beside-plain-puts", &[Kind::PhantomValue], RunOutcome::Invalid),
        ] {
            assert_eq!(outcome(label, kinds), expected, "{label} {kinds:?}");
        }
    }

    #[test]
    fn a_bug_that_was_declared_fixed_fails_any_run_even_if_it_is_a_leak() {
        let plan = Plan::draw(plan::config::Config::default()).expect("a plan");
        for bug in findings::known::REGISTRY {
            let outcome = |fixed: &str| {
                let (mut judged, mut finding) =
                    (Verdict::of_nothing(""), Finding::new(Kind::Episode, "", ""));
                (finding.severity, finding.known) = (bug.severity, Some(bug.name.into()));
                judged.findings = vec![finding];
                let own =
                    if bug.severity.is_failure() { RunOutcome::Invalid } else { RunOutcome::Valid };
                let mut row = row("a", StepReason::Matrix, own, None);
                let issues = Issues::of(&NightSettings::default(), Path::new(""));
                let findings = issues.marked(&row.step, &plan, &judged);
                row.add_verdict(record_with_fixes(findings, &[fixed]), &plan);
                row.outcome
            };
            assert_eq!(outcome(bug.name), RunOutcome::Invalid, "{}", bug.name);
            assert!(outcome("another") <= RunOutcome::Known, "{}", bug.name);
        }
    }

    #[test]
    fn an_issue_excuses_its_own_bug_in_a_plan_that_has_lost_its_fault() {
        let text = "[[known-issues]]\nname = 'ours'\nfinding = 'old-value'\nfault = 'pause-one'";
        let mut bug = Bug::default();
        bug.shown.found.identity = "ours".into();
        bug.shown.found.covers = Some(BugId::of(&Finding::new(Kind::OldValue, "", "")));
        let issues = Issues::of(&NightSettings::parse(text).expect("settings"), Path::new(""))
            .with_bugs(&Bugs([("key".into(), bug)].into()));
        let plan = Plan::draw(plan::config::Config::default()).expect("a plan");
        let issue = || Some("ours".to_owned());
        for (role, kind, is_excused) in [
            (Role::Triage { issue: issue(), key: None }, Kind::OldValue, true),
            (Role::EarlierFailure { issue: issue() }, Kind::OldValue, true),
            (Role::EarlierFailure { issue: issue() }, Kind::PhantomValue, false),
            (Role::EarlierFailure { issue: None }, Kind::OldValue, false),
            (Role::StandardTest, Kind::OldValue, false),
        ] {
            let mut judged = Verdict::of_nothing("");
            judged.findings = vec![Finding::new(kind, "", "")];
            let step = Step::from(role);
            let findings = issues.marked(&step, &plan, &judged);
            assert_eq!(findings[0].known.is_some(), is_excused, "{step:?} {kind:?}");
        }
    }
}
