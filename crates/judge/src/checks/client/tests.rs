//! Reports and totals of clients that work, fail, or cannot be judged.

use crate::{
    RunVerdict::{self, Stuck, Unknown, Valid},
    Verdict,
    checks::tests::samples::{Run, nemesis, pause, traffic},
};
use findings::{
    Gap,
    Status::{Failed, NotTested, Passed},
};
use serde_json::{Value, json};

fn reported(report: &Value) -> Verdict {
    Run::new(json!({}), &[&traffic(), &nemesis(9, "client-recovery", report.clone())]).assess()
}

/// The verdict, and its gap if it is unknown.
fn standing(verdict: &Verdict) -> (RunVerdict, Option<Gap>) {
    (verdict.result(), (verdict.result() == Unknown).then(|| Gap::of(&verdict.findings).0))
}

fn attempts(mut counts: Value) -> Value {
    counts["request"] = "batch-put".into();
    counts["scope"] = "across".into();
    counts["error"] = "no route".into();
    json!([counts])
}

#[test]
fn only_a_client_that_served_and_never_exited_passes() {
    let failing =
        json!({ "failing": 1, "instances": 4, "request": "put", "error": "", "waited-s": 60 });
    for (recovery, exits, expected) in [
        (json!("served"), json!([]), (Valid, Passed)),
        (json!("served"), json!([{ "count": 2 }]), (Stuck, Failed)),
        (json!("served"), json!([{ "killed": true }]), (Unknown, NotTested)),
        (json!("cluster-down"), json!([]), (Unknown, NotTested)),
        (json!("cluster-down"), json!([{ "count": 1 }]), (Stuck, Failed)),
        (json!("never-served"), json!([]), (Unknown, NotTested)),
        (json!({ "failing": failing }), json!([{ "killed": true }]), (Stuck, Failed)),
    ] {
        let report = json!({ "client": "c", "recovery": recovery, "exits": exits });
        let verdict = reported(&report);
        let own = verdict.requests.iter().find(|request| request.name == super::NAME);
        assert_eq!((verdict.result(), own.expect("a result").result), expected, "{report}");
    }
}

#[test]
fn runs_and_searches_have_one_rule_and_only_few_attempts_are_too_short() {
    let unexplained = (Unknown, Some(Gap::Unexplained));
    for (counts, of_tested, of_own) in [
        (json!({ "ok": 7, "failed": 2 }), (Valid, None), (Valid, None)),
        (json!({ "ok": 3, "failed": 8 }), (Stuck, None), unexplained),
        (json!({ "unserved": 5 }), unexplained, unexplained),
        (
            json!({ "failed": 5, "doubt": "a starved machine" }),
            (Unknown, Some(Gap::Starved)),
            (Unknown, Some(Gap::Starved)),
        ),
        (json!({ "failed": 2 }), (Unknown, Some(Gap::TooShort)), (Unknown, Some(Gap::TooShort))),
    ] {
        let attempts = attempts(counts);
        for (client, recovery, expected) in
            [(Some("c"), "served", of_tested), (None, "own-client", of_own)]
        {
            let report = json!({ "client": "c", "recovery": recovery, "requests": attempts });
            let totals = json!({ "episodes": 9, "client": client, "attempts": attempts });
            let events = [&traffic()[..], &nemesis(9, "episodes-run", totals)];
            let search = Run::new(json!({ "interleave": true }), &events).assess();
            for verdict in [reported(&report), search] {
                assert_eq!(standing(&verdict), expected, "{report}");
                let findings = json!(verdict.findings).to_string();
                assert_eq!(findings.contains("no route"), expected.0 != Valid, "{findings}");
            }
        }
    }
}

#[test]
fn a_client_that_never_succeeds_is_named_and_its_run_is_not_too_short() {
    let requests = attempts(json!({ "failed": 5 }));
    let report = json!({ "client": "c", "recovery": "never-served", "requests": requests });
    let verdict =
        Run::new(json!({ "concurrency": 4 }), &[&nemesis(9, "client-recovery", report)]).assess();
    let sentences: Vec<_> = verdict.findings.iter().map(|finding| &finding.sentence).collect();
    assert_eq!(sentences, ["c always fails batch-put across regions"]);
    let batches = verdict.requests.iter().find(|request| request.name == "batch-put");
    assert_eq!(batches.map(|request| request.result), Some(Failed));
}

#[test]
fn a_crash_explains_the_requests_that_it_failed() {
    let requests = attempts(json!({ "failed": 5 }));
    let exits = json!([{ "count": 5 }]);
    let report =
        json!({ "client": "c", "recovery": "served", "requests": requests, "exits": exits });
    assert_eq!(reported(&report).failure_titles(), ["client crash"]);
}

#[test]
fn a_missed_failover_is_stuck_unless_the_machine_was_starved() {
    let timing = liveness::Timing::read(&[], &Value::Null);
    let setup = json!({ "setup": { "timing": timing, "failover-max-ms": 5_000 } });
    for (until_s, doubt, expected) in [
        (14, None, None),
        (30, None, Some(findings::Kind::Stall)),
        (30, Some("a starved machine"), Some(findings::Kind::DoubtfulStall)),
    ] {
        let sent_ns: Vec<u64> = (11..until_s).map(|at_s| at_s * 1_000_000_000).collect();
        let streak = json!({ "sent-ns": sent_ns, "timeout-ms": 2_000, "doubt": doubt });
        let report = json!({ "client": "c", "recovery": "served", "streaks": [streak] });
        let verdict = Run::new(json!({}), &[&nemesis(0, "liveness", setup.clone()), &traffic()])
            .with(&pause(10, 40))
            .with(&nemesis(50, "client-recovery", report))
            .assess();
        let own = verdict.findings.iter().find(|finding| finding.check == super::NAME);
        assert_eq!(own.map(|finding| finding.kind), expected, "{until_s}");
    }
}
