use crate::{
    RunVerdict::{Invalid, Stuck, Unknown, Valid},
    checks::tests::samples::{Run, exit, nemesis, traffic, transaction},
};
use findings::{Kind, Status, Topic};
use serde_json::{Value, json};

fn reporting(at_s: u64, observer: &str, report: Value) -> Run {
    Run::new(json!({ observer: true }), &[&nemesis(at_s, observer, report)])
}

#[test]
fn an_exit_erases_a_stall_without_a_time_only_if_its_sentence_shows_the_order() {
    for (sentence, exit_s, expected) in [
        ("", 900, Some(Kind::Stall)),
        ("", 400, Some(Kind::DoubtfulStall)),
        ("at 60.5 s, no leader", 400, Some(Kind::Stall)),
        ("at 60.5 s, no leader", 50, None),
    ] {
        let stall = json!({ "kind": "stall", "name": "no leader", "sentence": sentence });
        let run = reporting(
            500,
            "raft-faults",
            json!({ "counts": { "messages": 1 }, "findings": [stall] }),
        );
        let assessed = run.with(&traffic()).with(&exit(exit_s, "machine", "")).assess();
        let own = assessed.findings.iter().find(|it| it.check == "raft-faults");
        assert_eq!(own.map(|it| it.kind), expected, "{sentence} {exit_s}");
    }
}

#[test]
fn a_read_path_must_serve_after_healing() {
    let failed =
        |doubt: Option<&str>| json!({ "failed": { "tried-ms": 1, "error": "", "doubt": doubt } });
    for (reads, end, read, expected) in [
        (2, json!("served"), "v", (Valid, Status::Passed)),
        (2, json!("served"), "ghost", (Invalid, Status::Failed)),
        (0, json!("served"), "v", (Unknown, Status::NotTested)),
        (2, json!("not-read"), "v", (Unknown, Status::NotTested)),
        (2, failed(None), "v", (Stuck, Status::Failed)),
        (2, failed(Some("starved")), "v", (Unknown, Status::NotTested)),
    ] {
        let read = transaction(2, "r", read);
        let path = json!({ "client": read[0]["process"], "end": end });
        let report = json!({ "counts": { "backup": reads }, "paths": { "backup": path } });
        let it =
            reporting(9, "read-paths", report).with(&transaction(1, "w", "v")).with(&read).assess();
        let own = it.requests.iter().find(|it| it.topic == Topic::ReadPath).unwrap();
        assert_eq!((it.result(), own.result), expected, "{end}");
    }
}

#[test]
fn a_call_that_the_build_lacks_is_untested_although_its_path_passes() {
    let path = json!({ "end": "served", "lacking": ["GetRangeProperties"] });
    let report = json!({ "counts": { "diagnostics": 1 }, "paths": { "diagnostics": path } });
    let run = reporting(9, "read-paths", report).with(&traffic()).assess();
    let own = run.requests.iter().filter(|it| it.topic == Topic::ReadPath);
    let own: Vec<_> = own.map(|it| (&*it.name, it.result)).collect();
    assert_eq!(own, [("diagnostics", Status::Passed), ("GetRangeProperties", Status::NotTested)]);
    assert_eq!(run.result(), Valid);
}

#[test]
fn a_path_that_fell_silent_in_a_run_of_an_earlier_release_is_unknown() {
    for (healed_s, expected) in [(10, Unknown), (590, Valid), (601, Valid)] {
        let served = transaction(1, "w", "v");
        let sentence = format!("client {} used backup", served[0]["process"]);
        let context = json!({ "kind": "context", "name": "read paths", "sentence": sentence });
        let run = reporting(
            600,
            "read-paths",
            json!({ "counts": { "backup": 1 }, "findings": [context] }),
        );
        assert_eq!(
            run.with(&served).with(&nemesis(healed_s, "start", json!({}))).assess().result(),
            expected
        );
    }
}

#[test]
fn evidence_counts_even_if_the_header_does_not_promise_it() {
    let wrong = json!({ "findings": [{ "kind": "violation", "name": "", "sentence": "" }] });
    for (step, value, expected) in [
        ("replica-comparison", json!({ "comparison": { "regions": "many" } }), Unknown),
        ("timestamps", json!({ "timestamps": [[1]] }), Unknown),
        ("liveness", json!({ "served": 1 }), Unknown),
        ("raft-faults", wrong.clone(), Invalid),
        ("read-paths", wrong, Invalid),
    ] {
        let run = Run::default().with(&traffic()).with(&nemesis(9, step, value));
        assert_eq!(run.assess().result(), expected, "{step}");
    }
}
