//! Each kind of evidence, when it is there, missing or accompanied by a failure.

use crate::{
    RunVerdict, Verdict,
    checks::tests::samples::{Run, exit, nemesis, scan, traffic},
    merge::parts::Merged,
};
use evidence::header::Ask;
use findings::{
    Gap,
    Status::{self, Failed, NotTested, Passed},
    Topic,
};
use plan::options::Evidence;
use serde_json::{Value, json};

fn fault(index: u64, name: &str, state: &str) -> Vec<Value> {
    let value = |it| json!({ "fault": index, "name": name, "stores": [{ "id": 1, "state": it }] });
    let at_s = 10 + index * 10;
    [nemesis(at_s, "pause", value(state)), nemesis(at_s + 5, "resume", value("running"))].concat()
}

fn operations(f: &str, end: &str, count: u64) -> Vec<Value> {
    let event = |number: u64, kind| {
        let value = if f == "put" { json!("v") } else { Value::Null };
        json!({ "time": 3_000_000_000_u64, "process": 1, "type": kind, "f": f, "key": format!("{f}{number}"), "value": value })
    };
    (0..count).flat_map(|it| [event(it, "invoke"), event(it, end)]).collect()
}

fn assess(asks: &[Ask], events: &[Value]) -> Verdict {
    let mut asks = asks.to_vec();
    asks.push(Ask::new(Topic::Setting, "--client direct", Evidence::Traffic));
    Run::new(json!({ "requests": asks }), &[&traffic()]).with(events).assess()
}

fn status(run: &Verdict, name: &str) -> Status {
    run.requests.iter().find(|it| it.name == name).expect(name).result
}

fn named(name: &str) -> Ask {
    Ask::new(Topic::Fault, name, Evidence::Fault(name.into())).required_if(true)
}

#[test]
fn a_required_request_passes_only_with_its_evidence() {
    let counted = |f, value: fn(u64) -> Value| [1, 0].map(|it| nemesis(9, f, value(it)));
    let setting = |shown_by| Ask::new(Topic::Setting, "--x", shown_by);
    let faults = ["stopped", "running"].map(|it| fault(0, "pause-one", it));
    let cases = [
        (named("pause-one"), faults.clone()),
        (Ask::new(Topic::Fault, "kill-host", Evidence::Faults(vec![0])), faults),
        (
            Ask::new(Topic::Operation, "delete", Evidence::Operation),
            ["ok", "fail"].map(|it| operations("delete", it, 1)),
        ),
        (
            setting(Evidence::Option("x".into())),
            counted("txn-options-used", |it| json!({ "x": it })),
        ),
        (
            setting(Evidence::Mode("--x".into())),
            counted("mode-effect", |it| json!({ "name": "--x (y)", "times": it })),
        ),
        (
            setting(Evidence::Activity("x".into())),
            counted("server-activity", |it| json!({ "activity": { "counts": { "x": it } } })),
        ),
    ];
    for (ask, [effective, futile]) in cases {
        let result = |required, events: &[Value]| {
            let run = assess(&[ask.clone().required_if(required)], events);
            (status(&run, &ask.name), run.result())
        };
        assert_eq!(result(true, &effective), (Passed, RunVerdict::Valid), "{ask:?}");
        assert_eq!(result(true, &futile), (NotTested, RunVerdict::Unknown), "{ask:?}");
        assert_eq!(result(true, &[]), (NotTested, RunVerdict::Unknown), "{ask:?}");
        assert_eq!(result(false, &[]), (NotTested, RunVerdict::Valid), "{ask:?}");
    }
}

#[test]
fn a_failure_counts_against_the_fault_before_it() {
    let faults = (0..).zip(["a", "b", "c"]).flat_map(|(at, name)| fault(at, name, "stopped"));
    let events: Vec<Value> = faults.chain(exit(27, "crash", "boom")).collect();
    let run = assess(&["a", "b", "c"].map(named), &events);
    let results = ["a", "b", "c", "--client direct"].map(|it| status(&run, it));
    assert_eq!(results, [Passed, Failed, Passed, Failed]);
}

#[test]
fn an_unnamed_operation_that_always_fails_is_not_hidden_by_the_load() {
    let verdict = |failures| {
        let work = nemesis(2, "clients-work", json!({}));
        let sent = [operations("get", "ok", 20), operations("put", "fail", failures)].concat();
        let run = Run::new(json!({ "concurrency": 1 }), &[&traffic(), &work[..1], &sent]).assess();
        assert_eq!([status(&run, "get"), status(&run, "put")], [Passed, NotTested]);
        (run.result() != RunVerdict::Valid).then(|| Gap::of(&run.findings).0)
    };
    assert_eq!([2, 20, 30].map(verdict), [None, Some(Gap::TooShort), Some(Gap::Unexplained)]);
}

#[test]
fn a_mode_that_was_tried_often_and_never_worked_is_not_too_short() {
    for (tries, staleness_ms, expected) in
        [(3, 0, Gap::TooShort), (300, 0, Gap::Unexplained), (300, 10, Gap::TooShort)]
    {
        let mode = json!({ "name": "--replica-read", "times": 0, "tries": tries });
        let header = json!({ "transactions": { "read-staleness-ms": staleness_ms } });
        let mut run = Run::new(header, &[&traffic(), &nemesis(9, "mode-effect", mode)]).assess();
        run.findings.retain(|finding| finding.check == "modes");
        assert_eq!(Gap::of(&run.findings).0, expected);
    }
}

#[test]
fn an_earlier_releases_header_requires_the_faults_that_it_names() {
    for (names, expected) in [(["a", "b"], true), (["a", "mix"], false)] {
        let header = json!({ "nemesis": names, "planned": { "a": 1, "b": 1 } });
        let run = Run::new(header, &[&traffic(), &fault(0, "a", "stopped")]).assess();
        assert_eq!([status(&run, "a"), status(&run, "b")], [Passed, NotTested]);
        assert_eq!(run.findings.iter().any(|it| it.detail() == Some("b")), expected);
    }
}

#[test]
fn an_unreadable_list_is_missing_evidence() {
    let run = Run::new(json!({ "requests": [{ "name": "a" }] }), &[&traffic()]).assess();
    assert!(run.has(findings::Kind::MissingEvidence));
}

#[test]
fn a_long_run_needs_each_request_in_one_of_its_parts() {
    let verdict = |names: [&str; 2]| {
        let mut merged = Merged::default();
        merged.require(["a", "b"].map(named).into());
        for (number, name) in (1..).zip(names) {
            let asks = ["a", "b"].map(|it| named(it).required_if(false));
            merged.add_part(number, &assess(&asks, &fault(0, name, "stopped")), 1.0, 1_000);
        }
        merged.assessment().result()
    };
    assert_eq!([["a", "b"], ["a", "a"]].map(verdict), [RunVerdict::Valid, RunVerdict::Unknown]);
}

#[test]
fn a_response_that_breaks_the_protocol_costs_the_verdict() {
    for (malformed, verdict) in [(None, RunVerdict::Valid), (Some("oops"), RunVerdict::Unknown)] {
        let report = json!({ "client": "a", "recovery": "served", "malformed": malformed });
        assert_eq!(assess(&[], &nemesis(9, "client-recovery", report)).result(), verdict);
    }
}

#[test]
fn an_unused_option_is_blamed_on_the_release_only_if_that_lacks_it() {
    for (version, why) in [("7.1.0", "it needs TiKV 8.1.0"), ("8.5.7", "it never took effect")] {
        let ask = Ask::new(
            Topic::Setting,
            "--txn-options pipelined",
            Evidence::Option("pipelined".into()),
        );
        let versions = json!([{ "component": "tikv", "version": version }]);
        let header = json!({ "requests": [ask.required_if(true)], "versions": versions });
        let used = nemesis(9, "txn-options-used", json!({ "pipelined": 0 }));
        let run = Run::new(header, &[&traffic(), &used]).assess();
        assert_eq!((run.result(), &*run.requests[0].detail), (RunVerdict::Unknown, why));
        assert_eq!(run.needs_newer_release(), version == "7.1.0");
    }
}

#[test]
fn what_a_build_lacks_is_untested_and_decides_only_if_it_was_required() {
    for (mut asks, verdict) in
        [(vec![], RunVerdict::Valid), (vec![named("churn")], RunVerdict::Unknown)]
    {
        Ask::note_lack(&mut asks, Topic::Fault, "churn", "PD lacks it".into());
        let run = assess(&asks, &[]);
        assert_eq!((run.result(), status(&run, "churn")), (verdict, NotTested));
        let reasons: Vec<_> = run.reports.lacks.iter().map(|it| &it.detail).collect();
        assert_eq!(reasons, ["PD lacks it"]);
    }
}

#[test]
fn operations_that_the_direct_client_sent_are_untested_for_the_named_client() {
    let client = Ask::new(Topic::Setting, "--client tikv-client", Evidence::Traffic);
    let header = json!({
        "requests": [client], "client": "tikv-client", "concurrency": 0,
        "sent-directly": ["scan", "batch-put"],
    });
    let scans = scan(2, json!([]));
    let both = Run::new(header.clone(), &[&traffic(), &scans]).assess();
    let results =
        ["scan", "scan of tikv-client", "--client tikv-client"].map(|it| status(&both, it));
    assert_eq!((both.result(), results), (RunVerdict::Valid, [Passed, NotTested, Passed]));
    assert!(both.requests.iter().all(|it| !it.name.contains("batch-put")));
    let only_scans = Run::new(header, &[&scans]).assess();
    assert_eq!(status(&only_scans, "--client tikv-client"), NotTested);
}
