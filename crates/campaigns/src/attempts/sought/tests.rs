use super::*;
use evidence::records::ending::EndedEarly;
use histories::fault::field::EarlyEnd;
use plan::config::Config;
use run_directory::RunDirectory;
use std::time::Duration;

pub fn found(kind: Kind, check: &str, detail: &str) -> Finding {
    let mut it = Finding::new(kind, "", "").distinguished_by(detail);
    it.check = check.into();
    it
}

pub fn run_with(findings: &[Finding]) -> Verdict {
    let mut run = Verdict::of_nothing("a reason");
    run.findings = findings.to_vec();
    run
}

fn attempt(findings: &[Finding]) -> Attempt {
    let run = RunDirectory::at("run".into());
    Attempt { run, judged: Ok(run_with(findings)), troubles: Vec::new() }
}

fn known(finding: &Finding, bug: &str) -> Finding {
    let mut it = finding.clone();
    it.known = Some(bug.into());
    it
}

fn aimed(findings: &[Finding]) -> plan::Execution {
    let mut plan = Plan::draw(Config::default()).expect("a plan");
    Sought::of(&run_with(findings)).expect("a failure").aim(&mut plan);
    plan.execution
}

/// A failure for tests in which it does not matter.
pub fn any() -> Sought {
    let failure = Failure::of(&[Finding::new(Kind::OldValue, "", "")]).expect("a failure");
    Sought { failure, focus: Focus::default() }
}

#[test]
fn a_known_bug_neither_stands_in_for_a_new_one_nor_clears_it() {
    let stale = found(Kind::OldValue, judge::OPERATIONS, "a");
    let sought = Sought::of(&run_with(std::slice::from_ref(&stale))).expect("a failure");
    let answer = |findings: &[Finding]| sought.answer(&attempt(findings));
    assert_eq!(answer(std::slice::from_ref(&stale)), Validity::Invalid);
    assert_eq!(answer(&[]), Validity::Valid);
    assert_eq!(answer(&[known(&found(Kind::Stall, "", "b"), "other")]), Validity::Valid);
    for other in [known(&stale, "bug"), found(Kind::Crash, "", "b"), found(Kind::Vacuous, "", "")] {
        assert_eq!(answer(&[other]), Validity::Unknown);
    }
}

#[test]
fn on_real_tikv_any_new_anomaly_of_transactions_counts() {
    let [lost, skew] = ["lost-update", "missed-commit"].map(|it| found(Kind::Isolation, "", it));
    let mut run = run_with(&[lost]);
    assert!(!Sought::of(&run).expect("a failure").is(&skew));
    let version = serde_json::json!([{"component": "tikv", "version": "8.5.7", "commit": ""}]);
    run.setup.versions = serde_json::from_value(version).expect("a version");
    let sought = Sought::of(&run).expect("a failure");
    assert!(sought.is(&skew) && !sought.is(&known(&skew, "bug")));
    assert!(!sought.is(&found(Kind::OldValue, "", "a")));
}

#[test]
fn only_a_signature_or_a_registered_name_proves_the_same_cause() {
    let (stale, crash) = (found(Kind::OldValue, "", "a"), found(Kind::Crash, "", "at a.rs:1"));
    let has_cause = |first: &Finding, again: &Finding| {
        Sought::of(&run_with(std::slice::from_ref(first))).expect("a failure").has_cause_of(again)
    };
    assert!(has_cause(&crash, &crash) && !has_cause(&crash, &found(Kind::Crash, "", "b")));
    assert!(!has_cause(&stale, &stale));
    let episode = found(Kind::Episode, "", "wrong read");
    assert!(has_cause(&known(&stale, "bug"), &known(&episode, "bug")));
    assert!(!has_cause(&known(&stale, "bug"), &known(&stale, "other")));
}

#[test]
fn no_check_is_skipped_that_could_show_the_failure() {
    assert!(aimed(&[found(Kind::OldValue, judge::OPERATIONS, "a")]).is_brief);
    for (kind, check) in [
        (Kind::ReplicaDivergence, ""),
        (Kind::Violation, evidence::records::audit::NAME),
        (Kind::Stall, ""),
        (Kind::Crash, ""),
    ] {
        assert!(!aimed(&[found(kind, check, "a")]).is_brief, "{kind:?}");
    }
}

#[test]
fn a_run_goes_on_past_a_lesser_failure_that_came_first() {
    let diverged = found(Kind::ReplicaDivergence, "", "a").at(Some(9));
    let stall = |at_ns| found(Kind::Stall, "", "a").at(Some(at_ns));
    assert!(!aimed(&[diverged.clone(), stall(1)]).fail_fast);
    assert!(aimed(&[diverged.clone(), stall(10)]).fail_fast);
    assert!(aimed(&[diverged, known(&stall(1), "bug")]).fail_fast);
}

#[test]
fn a_crash_beside_wrong_data_is_sought_by_itself() {
    let all = [found(Kind::OldValue, judge::OPERATIONS, "a"), found(Kind::Crash, "", "b")];
    let is_each = |identity: &str| {
        Sought::named(&run_with(&all), &identity.into())
            .map(|it| all.each_ref().map(|own| it.is(own)))
    };
    assert_eq!(is_each("crash/b"), Some([false, true]));
    assert_eq!(is_each("old-value/a"), Some([true, false]));
    assert_eq!(is_each("another"), None);
}

#[test]
fn a_failure_with_another_cause_neither_repeats_a_named_one_nor_clears_it() {
    use explain::{Cause, Explanation, Mechanism};
    let run = |cause| {
        let mut run = run_with(&[found(Kind::OldValue, judge::OPERATIONS, "a")]);
        let findings = ["old-value/a".into()].into();
        run.explanations = vec![Explanation { findings, cause, ..Explanation::default() }];
        run
    };
    let split = Cause::Decided(Mechanism::WriteDuringSplit);
    let sought = Sought::named(&run(Some(split.clone())), &"old-value/a".into()).expect("sought");
    let answer = |cause| sought.answer(&Attempt { judged: Ok(run(Some(cause))), ..attempt(&[]) });
    assert_eq!(
        [split, Cause::UNKNOWN, Cause::Decided(Mechanism::AfterSnapshot)].map(answer),
        [Validity::Invalid, Validity::Invalid, Validity::Unknown]
    );
}

#[test]
fn a_small_run_is_a_pass_only_if_its_clients_were_served_and_its_faults_took_effect() {
    let stale = found(Kind::OldValue, judge::OPERATIONS, "a");
    let sought = Sought::of(&run_with(&[stale])).expect("a failure");
    for (check, successes, expected) in [
        ("traffic", 106, Validity::Valid),
        ("modes", 106, Validity::Valid),
        ("faults", 106, Validity::Unknown),
        ("traffic", 3, Validity::Unknown),
    ] {
        let mut small = attempt(&[found(Kind::Vacuous, check, "")]);
        let run = small.judged.as_mut().expect("a verdict");
        run.workload.operations.entry("txn".into()).or_default().ok = successes;
        assert_eq!(sought.answer(&small), expected, "{check}, {successes}");
    }
}

#[test]
fn only_an_early_end_at_the_crash_of_another_known_bug_prevents_a_failure() {
    let stale = found(Kind::OldValue, judge::OPERATIONS, "a");
    let crash = found(Kind::Crash, "", "b");
    let known_crash = known(&crash, "bug");
    let ended_early = Some(EndedEarly::now(Duration::ZERO, Some(9), EarlyEnd::BrokenPromise));
    for (first, findings, ended_early, is_prevented) in [
        (&stale, vec![known_crash.clone()], ended_early, true),
        (&stale, vec![known_crash.clone()], None, false),
        (&stale, vec![known_crash.clone(), stale.clone()], ended_early, false),
        (&stale, vec![crash], ended_early, false),
        (&stale, Vec::new(), ended_early, false),
        (&known_crash, vec![known_crash.clone()], ended_early, false),
    ] {
        let sought = Sought::of(&run_with(std::slice::from_ref(first))).expect("a failure");
        let mut later = attempt(&findings);
        later.judged.as_mut().expect("a verdict").workload.ended_early = ended_early;
        assert_eq!(sought.was_prevented_by_known_crash(&later), is_prevented, "{findings:?}");
    }
}
