//! Verdicts in the forms of earlier releases. `tests/releases` reads those that they wrote.

use super::*;
use crate::checks::tests::samples;
use checker::Validity;
use findings::{RunVerdict, Standing, standing};

/// Converts a verdict as a release that had none of these fields would have stored it.
fn without(verdict: &Verdict, absent: &[&str]) -> Verdict {
    let Value::Object(mut fields) = json!(verdict) else { panic!("an object") };
    fields.retain(|name, _| name != "version" && !absent.contains(&name.as_str()));
    unversioned(fields).expect("a verdict")
}

/// A failure of each check, except those that no release with such verdicts had.
fn failures_of_earlier_checks() -> impl Iterator<Item = Verdict> {
    let is_later = |finding: &Finding| ["deleted-keys", "log-backup"].contains(&&*finding.check);
    samples::failing().map(|run| run.assess()).filter(move |it| !it.findings.iter().any(is_later))
}

fn of(validity: Validity, reasons: &[&str]) -> Verdict {
    let reasons = reasons.iter().map(|reason| (*reason).to_owned()).collect();
    without(&Verdict { validity, reasons, ..Verdict::default() }, &["findings"])
}

#[test]
fn each_reason_gives_its_finding_and_is_kept() {
    for (reason, identity, expected) in [
        ("stuck: failover: no leader", "stall/failover", RunVerdict::Stuck),
        ("part 3: stuck: failover: no leader", "stall/failover", RunVerdict::Stuck),
        ("change-feed: missed change: a", "violation/missed change", RunVerdict::Invalid),
        ("part 1: raft-faults: two leaders: a", "violation/two leaders", RunVerdict::Invalid),
        ("wrong data: wrong read: a", "episode/wrong read", RunVerdict::Invalid),
        ("lost progress: GC fails: a", "episode/GC fails", RunVerdict::Stuck),
    ] {
        let verdict = of(Validity::Invalid, &[reason]);
        assert_eq!(verdict.findings.iter().map(Finding::reason).collect::<Vec<_>>(), [reason]);
        assert_eq!((&*verdict.findings[0].identity, verdict.result()), (identity, expected));
    }
}

#[test]
fn the_stored_validity_stands_whatever_the_reasons_say() {
    assert_eq!(of(Validity::Valid, &["stuck: a: b"]).result(), RunVerdict::Valid);
    assert_eq!(of(Validity::Unknown, &["stuck: a: b"]).result(), RunVerdict::Unknown);
    assert_eq!(of(Validity::Invalid, &["vacuous: a"]).result(), RunVerdict::Stuck);
}

#[test]
fn a_known_bug_is_still_known_and_hides_no_gap() {
    let known = "wrong data: foreign-rollback: a";
    assert_eq!(standing(&of(Validity::Invalid, &[known]).findings), Standing::Known);
    let stopped = "the run of episodes stopped early: no response";
    assert_eq!(standing(&of(Validity::Invalid, &[known, stopped]).findings), Standing::Undecided);
}

#[test]
fn the_failure_of_every_check_is_restored_from_its_sentences() {
    for verdict in failures_of_earlier_checks() {
        let restored = without(&verdict, &["findings", "checks", "explanations", "keys-judged"]);
        assert_eq!((restored.result(), restored.failure()), (verdict.result(), verdict.failure()));
        assert_eq!(restored.keys_judged, verdict.keys_judged);
    }
}

#[test]
fn copies_of_violations_are_no_results_of_a_scenario() {
    let violated: Vec<Verdict> =
        failures_of_earlier_checks().filter(|verdict| verdict.has(Kind::Violation)).collect();
    assert!(violated.len() >= 2);
    for mut verdict in violated {
        let said = verdict.of_kind(Kind::Violation).next().expect("a violation").reason();
        verdict.reports.scenario = vec![crate::measurements::experiment::ExperimentResult {
            weight: Weight::Invalid,
            said,
        }];
        assert_eq!(without(&verdict, &[]).reports.scenario, []);
        assert_eq!(without(&verdict, &["findings", "checks"]).reports.scenario, []);
    }
}
