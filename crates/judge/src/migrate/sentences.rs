//! Restores the findings of a verdict that lists none, from its measurements and its `reasons`.

use crate::{
    Verdict,
    checks::{
        change_feed::UNREADABLE_FEED,
        check::{missing, vacuous},
        exits,
        guarantees::{client_calls, invariants, recovery, scenario, timestamps},
        interleavings, operations, progress, replicas,
    },
};
use checker::Validity;
use evidence::records::observers::{CHANGE_FEED, RAFT_FAULTS, READ_PATHS};
use findings::{
    Finding, Kind, Severity,
    known::{REGISTRY, mark, named},
};
use std::collections::BTreeSet;

/// The checks whose violations have a reason of the form `CHECK: name: sentence`.
const LABELLED_CHECKS: [&str; 9] = [
    RAFT_FAULTS,
    CHANGE_FEED,
    READ_PATHS,
    crate::checks::expiry::NAME,
    crate::checks::majority::NAME,
    evidence::records::audit::NAME,
    crate::checks::admin::NAME,
    crate::checks::lock_waits::NAME,
    crate::checks::range_deletes::NAME,
];
const FEED_NOT_CHECKED: &str = "change-feed.jsonl was not checked";
const NO_REASON: &str = "no reason is recorded";

/// Returns findings that give the verdict's stored validity.
pub(super) fn findings_of(stored: &Verdict) -> Vec<Finding> {
    if stored.validity == Validity::Valid {
        return Vec::new();
    }
    let mut findings = of_measurements(stored);
    findings.extend(of_other_reasons(stored, &findings));
    if stored.validity == Validity::Unknown {
        findings.retain(|finding| !finding.severity.is_failure());
        if findings.is_empty() {
            findings.push(Finding::new(Kind::Inconclusive, "undecided", NO_REASON));
        }
    } else if !findings.iter().any(|finding| finding.severity.is_failure()) {
        findings.push(Finding::new(Kind::NotRecovered, "not recovered", NO_REASON));
    }
    trace_only_crash(&mut findings);
    mark(&mut findings, REGISTRY, &stored.circumstances());
    findings
}

/// Returns true if a reason says which kind of finding it stands for.
pub(super) fn has_label(reason: &str) -> bool {
    of_reason(reason, false).kind != Kind::Inconclusive
}

fn of_measurements(stored: &Verdict) -> Vec<Finding> {
    let mut findings = operations::findings(&stored.checked);
    let unhealthy = if stored.cluster.exits.is_empty() { Kind::Unhealthy } else { Kind::AfterExit };
    findings.extend(exits::findings(&stored.cluster, unhealthy));
    let reports = &stored.reports;
    for mut finding in reports.scenario.iter().filter_map(scenario::finding) {
        finding.check = scenario::NAME.into();
        findings.push(finding);
    }
    findings.extend(reports.recovery.iter().flat_map(recovery::findings));
    findings.extend(reports.endless_calls.iter().map(client_calls::finding));
    findings.extend(reports.timestamps.as_ref().and_then(timestamps::finding));
    findings.extend(reports.transactions.as_ref().and_then(invariants::violation));
    findings.extend(reports.replica_comparison.as_ref().and_then(replicas::divergence));
    findings
}

/// Returns a finding for each reason that neither the checker nor one of `measured` gives.
fn of_other_reasons(stored: &Verdict, measured: &[Finding]) -> Vec<Finding> {
    let mut given: BTreeSet<String> = measured.iter().map(Finding::reason).collect();
    given.extend(stored.checked.reasons.iter().cloned());
    let reasons = stored.reasons.iter().filter(|reason| !given.contains(*reason));
    let mut findings: Vec<Finding> =
        reasons.map(|reason| of_reason(reason, stored.vacuous)).collect();
    let is_gap = |finding: &Finding| matches!(finding.kind, Kind::Vacuous | Kind::MissingEvidence);
    let is_unlabelled =
        |finding: &&mut Finding| finding.kind == Kind::Inconclusive && finding.part.is_none();
    if stored.vacuous
        && !findings.iter().any(is_gap)
        && let Some(last) = findings.iter_mut().rfind(is_unlabelled)
    {
        *last = missing(&last.sentence);
    }
    for violation in stored.reports.liveness.iter().flat_map(|liveness| &liveness.violations) {
        let sentence = violation.describe();
        for stall in findings.iter_mut().filter(|finding| finding.sentence == sentence) {
            stall.check = progress::LIVENESS.into();
        }
    }
    // A verdict on parts repeats their exits among its reasons.
    findings.retain(|finding| !given.contains(&finding.sentence));
    findings
}

fn of_reason(reason: &str, is_vacuous: bool) -> Finding {
    if let Some((number, rest)) =
        reason.strip_prefix("part ").and_then(|rest| rest.split_once(": "))
        && let Ok(part) = number.parse()
    {
        return Finding { part: Some(part), ..of_reason_in_part(rest, is_vacuous) };
    }
    of_reason_in_part(reason, is_vacuous)
}

fn of_reason_in_part(reason: &str, is_vacuous: bool) -> Finding {
    if let Some(finding) = of_labelled(reason) {
        finding
    } else if reason.contains(FEED_NOT_CHECKED) {
        Finding::new(Kind::MissingEvidence, UNREADABLE_FEED, reason)
    } else if let Some(sentence) = reason.strip_prefix("vacuous: ") {
        vacuous(sentence)
    } else if is_vacuous && reason.ends_with("could go undetected") {
        missing(reason)
    } else {
        Finding::new(Kind::Inconclusive, "undecided", reason)
    }
}

/// Reads `LABEL: name: sentence`, where the label is `stuck`, a check, or an episode's severity.
fn of_labelled(reason: &str) -> Option<Finding> {
    use episodes::Severity::{Crash, LostProgress, WrongData};
    let (label, rest) = reason.split_once(": ")?;
    let (name, sentence) = rest.split_once(": ")?;
    if label == "stuck" {
        return Some(crate::checks::check::stall(Kind::Stall, name, sentence.into()));
    }
    if LABELLED_CHECKS.contains(&label) {
        return Some(Finding {
            check: label.into(),
            ..crate::checks::check::violation(name, sentence.into())
        });
    }
    let severity =
        [WrongData, Crash, LostProgress].into_iter().find(|severity| severity.name() == label)?;
    Some(Finding {
        severity: interleavings::severity(severity),
        cause: named(name).map(|bug| bug.name.into()),
        ..Finding::new(Kind::Episode, name, sentence).distinguished_by(name)
    })
}

/// These verdicts do not say which exit belongs to an episode's crash, unless there is only one.
fn trace_only_crash(findings: &mut [Finding]) {
    let mut crashes: Vec<&mut Finding> =
        findings.iter_mut().filter(|finding| finding.severity == Severity::Crash).collect();
    if let [exit, episode] = &mut crashes[..]
        && exit.kind == Kind::Crash
        && episode.kind == Kind::Episode
    {
        exit.cause.clone_from(&episode.cause);
    }
}
