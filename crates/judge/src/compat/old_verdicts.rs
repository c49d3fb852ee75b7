//! Restores an assessment from its released form, and the findings of a verdict that lists none.
//!
//! This is the only code that reads the tester's own sentences.

use crate::{
    Assessment, Details, Judgement,
    change_feed::UNREADABLE_FEED,
    check::{missing, vacuous},
    checks::{exits, guarantees, operations},
    experiment::{ExperimentResult, Weight},
    interleavings, internals,
    observers::{self, CHANGE_FEED, RAFT_FAULTS, READ_PATHS},
    progress,
};
use checker::Validity;
use episodes::Severity;
use findings::{
    Finding, Kind,
    known::{REGISTRY, mark, named},
};
use histories::{Header, fault::ReplicaComparison};
use std::collections::BTreeSet;

/// Returns the assessment that was stored in this form. The judgement's validity counts only if no
/// check has recorded a result, as in the verdicts of earlier releases.
pub(crate) fn restored(mut judgement: Judgement, mut details: Details) -> Assessment {
    let Details { findings, explanations, .. } = &mut details;
    crate::crashes::migrate::update_signatures(&mut judgement.crashes, findings, explanations);
    let violations: BTreeSet<String> = details.violations().collect();
    let is_of_scenario = |it: &&ExperimentResult| {
        it.weight != Weight::Invalid
            || !violations.contains(&it.said)
                && of_reason(&it.said, &judgement).kind == Kind::Inconclusive
    };
    let scenario = judgement.experiment.iter().filter(is_of_scenario).cloned().collect();
    let mut stored = Assessment { judgement, details, scenario };
    if stored.details.findings.is_empty() && stored.details.checks.is_empty() {
        stored.details.findings = findings_of(&stored);
    }
    if stored.validity() == stored.judgement.validity { stored } else { stored.concluded() }
}

/// Returns findings that give the judgement's own validity.
pub(super) fn findings_of(stored: &Assessment) -> Vec<Finding> {
    let judgement = &stored.judgement;
    if judgement.validity == Validity::Valid {
        return Vec::new();
    }
    let mut findings = of_fields(stored);
    let mut said: Vec<String> = findings.iter().map(Finding::reason).collect();
    said.extend(judgement.checked.reasons.iter().cloned());
    let others = judgement.reasons.iter().filter(|it| !said.contains(it));
    let mut others: Vec<Finding> = others.map(|it| of_reason(it, judgement)).collect();
    let is_gap = |it: &Finding| matches!(it.kind, Kind::Vacuous | Kind::MissingEvidence);
    if judgement.vacuous
        && !others.iter().any(is_gap)
        && let Some(last) =
            others.iter_mut().rfind(|it| it.kind == Kind::Inconclusive && it.part.is_none())
    {
        *last = missing(&last.sentence);
    }
    let violations = stored.details.liveness.iter().flat_map(|it| &it.violations);
    let of_liveness: BTreeSet<String> = violations.map(liveness::Violation::describe).collect();
    for stall in others.iter_mut().filter(|it| of_liveness.contains(&it.sentence)) {
        stall.check = progress::LIVENESS.into();
    }
    // A verdict on parts repeats their exits among its reasons.
    let is_repeated = |it: &Finding| said.contains(&it.sentence);
    findings.extend(others.into_iter().filter(|it| !is_repeated(it)));
    if judgement.validity == Validity::Unknown {
        findings.retain(|it| !it.severity.is_failure());
        if findings.is_empty() {
            findings.push(Finding::new(Kind::Inconclusive, "undecided", "no reason is recorded"));
        }
    } else if !findings.iter().any(|it| it.severity.is_failure()) {
        findings.push(Finding::new(Kind::NotRecovered, "not recovered", "no reason is recorded"));
    }
    trace_only_crash(&mut findings);
    mark(&mut findings, REGISTRY, &stored.circumstances());
    findings
}

fn of_fields(stored: &Assessment) -> Vec<Finding> {
    let mut findings = operations::findings(stored.checked());
    let has_exit = !stored.ended_by_themselves().is_empty();
    findings
        .extend(exits::findings(stored, if has_exit { Kind::AfterExit } else { Kind::Unhealthy }));
    for mut finding in stored.scenario().iter().filter_map(guarantees::of_result) {
        finding.check = guarantees::SCENARIO_CHECK.into();
        findings.push(finding);
    }
    findings.extend(guarantees::not_recovered(stored));
    findings.extend(guarantees::endless_calls(stored));
    findings.extend(guarantees::timestamps(stored));
    findings.extend(guarantees::invariant(stored));
    findings.extend(stored.replica_comparison().and_then(internals::divergence));
    findings
}

fn of_reason(reason: &str, judgement: &Judgement) -> Finding {
    let numbered = reason.strip_prefix("part ").and_then(|it| it.split_once(": "));
    let numbered = numbered.and_then(|(number, rest)| Some((number.parse().ok()?, rest)));
    let reason = numbered.map_or(reason, |(_, rest)| rest);
    let mut finding = if let Some((_, (name, sentence))) = labelled(reason, &["stuck"]) {
        progress::stall(Kind::Stall, name, sentence.into())
    } else if let Some((check, (name, sentence))) = labelled(
        reason,
        &[
            RAFT_FAULTS,
            CHANGE_FEED,
            READ_PATHS,
            crate::checks::expiry::NAME,
            crate::majority::NAME,
            crate::audit::NAME,
            crate::admin::NAME,
            crate::lock_waits::NAME,
            crate::range_deletes::NAME,
        ],
    ) {
        let mut finding = observers::violation(name, sentence.into());
        finding.check = check.into();
        finding
    } else if let Some((severity, name, sentence)) = episode(reason) {
        let mut finding = Finding::new(Kind::Episode, name, sentence).distinguished_by(name);
        finding.severity = interleavings::severity(severity);
        finding.cause = named(name).map(|bug| bug.name.into());
        finding
    } else if reason.contains(super::FEED_NOT_CHECKED) {
        Finding::new(Kind::MissingEvidence, UNREADABLE_FEED, reason)
    } else if let Some(sentence) = reason.strip_prefix("vacuous: ") {
        vacuous(sentence)
    } else if judgement.vacuous && reason.ends_with("could go undetected") {
        missing(reason)
    } else {
        Finding::new(Kind::Inconclusive, "undecided", reason)
    };
    finding.part = numbered.map(|(number, _)| number);
    finding
}

/// These verdicts do not say which exit belongs to an episode's crash, unless there is only one.
fn trace_only_crash(findings: &mut [Finding]) {
    let is_crash = |it: &&mut Finding| it.severity == findings::Severity::Crash;
    if let [exit, episode] = &mut findings.iter_mut().filter(is_crash).collect::<Vec<_>>()[..]
        && (exit.kind, episode.kind) == (Kind::Crash, Kind::Episode)
    {
        exit.cause.clone_from(&episode.cause);
    }
}

/// The time of an observer's finding without `at-ns`, whose sentence begins with `at 12.3 s, `.
pub(crate) fn time_in_sentence(sentence: &str) -> Option<u64> {
    let seconds: f64 = sentence.strip_prefix("at ")?.split_once(" s, ")?.0.parse().ok()?;
    Some((seconds * 1e9) as u64)
}

/// Reads `client 1 used backup, client 2 used coprocessor` in a report that has no `paths`.
pub(crate) fn clients_of_paths(
    sentence: &str,
) -> impl Iterator<Item = (&str, histories::ClientId)> {
    sentence.split(", ").filter_map(|it| {
        let (client, path) = it.strip_prefix("client ")?.split_once(" used ")?;
        Some((path, client.parse().ok()?))
    })
}

/// Returns true for a run with one replica of each region. Earlier releases recorded a comparison
/// of it, which skipped every region.
pub(crate) fn had_nothing_to_compare(header: &Header, comparison: &ReplicaComparison) -> bool {
    let target = header.fields.get("target").and_then(|it| it.as_str()).unwrap_or_default();
    target.split(", ").any(|it| it == "1 replica")
        && comparison.not_compared.iter().all(|it| it.store.is_none())
}

/// Splits `LABEL: name: sentence`, if it has one of these labels.
pub(super) fn labelled<'a>(
    reason: &'a str,
    labels: &[&str],
) -> Option<(&'a str, (&'a str, &'a str))> {
    let (label, rest) = reason.split_once(": ").filter(|(label, _)| labels.contains(label))?;
    Some((label, rest.split_once(": ")?))
}

/// Splits the reason of a failed episode into its severity, name and sentence.
pub(super) fn episode(reason: &str) -> Option<(Severity, &str, &str)> {
    [Severity::WrongData, Severity::Crash, Severity::LostProgress].into_iter().find_map(
        |severity| {
            labelled(reason, &[severity.name()])
                .map(|(_, (name, sentence))| (severity, name, sentence))
        },
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use findings::{RunVerdict, Standing, standing, verdict};

    fn of(validity: Validity, reasons: &[&str]) -> Vec<Finding> {
        let reasons = reasons.iter().map(|it| (*it).to_owned()).collect();
        let mut judgement = Judgement { validity, reasons, ..Judgement::of_nothing("") };
        judgement.checked.validity = Validity::Valid;
        Assessment::from(judgement).details.findings
    }

    #[test]
    fn each_released_reason_gives_its_finding_and_is_kept() {
        for (reason, identity, expected) in [
            ("stuck: failover: no leader", "stall/failover", RunVerdict::Stuck),
            ("part 3: stuck: failover: no leader", "stall/failover", RunVerdict::Stuck),
            ("change-feed: missed change: a", "violation/missed change", RunVerdict::Invalid),
            ("part 1: raft-faults: two leaders: a", "violation/two leaders", RunVerdict::Invalid),
            ("wrong data: wrong read: a", "episode/wrong read", RunVerdict::Invalid),
            ("lost progress: GC fails: a", "episode/GC fails", RunVerdict::Stuck),
        ] {
            let findings = of(Validity::Invalid, &[reason]);
            assert_eq!(findings.iter().map(Finding::reason).collect::<Vec<_>>(), [reason]);
            assert_eq!((&*findings[0].identity, verdict(&findings)), (identity, expected));
        }
    }

    #[test]
    fn the_stored_validity_stands_whatever_the_reasons_say() {
        assert_eq!(verdict(&of(Validity::Valid, &["stuck: a: b"])), RunVerdict::Valid);
        assert_eq!(verdict(&of(Validity::Unknown, &["stuck: a: b"])), RunVerdict::Unknown);
        assert_eq!(verdict(&of(Validity::Invalid, &["vacuous: a"])), RunVerdict::Stuck);
    }

    #[test]
    fn a_known_bug_is_still_known_and_hides_no_gap() {
        let known = "wrong data: foreign-rollback: a";
        assert_eq!(standing(&of(Validity::Invalid, &[known])), Standing::Known);
        let stopped = "the run of episodes stopped early: no response";
        assert_eq!(standing(&of(Validity::Invalid, &[known, stopped])), Standing::Undecided);
    }
}
