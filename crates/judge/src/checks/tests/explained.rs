//! Every kind of failure has an explanation.

use super::{
    complete,
    samples::{self, Run, nemesis, pair, traffic},
};
use crate::Verdict;
use findings::Kind;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Serde's error lists the variants, so a new one cannot be forgotten here.
fn kinds_of_failure() -> BTreeSet<Kind> {
    let error = serde_json::from_value::<Kind>(json!("?")).expect_err("no kind").to_string();
    let names = error.split('`').skip(3).step_by(2);
    let all = names.map(|it| serde_json::from_value::<Kind>(json!(it)).expect(it));
    all.filter(|it| it.severity().is_failure()).collect()
}

/// One client's calls, such as `put k=a`, `get k=a`, `cas k=a>b`, `scan k=a` or `w k=a`. A `!` at the
/// end makes one fail.
fn calls(all: &[&str]) -> Run {
    let call = |(at_s, text): (u64, &&str)| {
        let words: Vec<&str> = text.split([' ', '=', '>', '!']).collect();
        let of = |values| pair(at_s, &0.into(), words[0], &words[1].into(), values);
        let mut events = match words[0] {
            "put" => of([words[2].into(), words[2].into()]),
            "get" => of([Value::Null, words[2].into()]),
            "cas" => {
                let (expected, new) = (words[2], words[3]);
                let done = json!({ "expected": expected, "new": new, "swapped": true, "previous": expected });
                of([json!({ "expected": expected, "new": new }), done])
            }
            "scan" if words[2].is_empty() => samples::scan(at_s, json!([])),
            "scan" => samples::scan(at_s, json!([[words[1], words[2]]])),
            step => samples::transaction(at_s, step, words[2]),
        };
        if text.ends_with('!') {
            events[1]["type"] = "fail".into();
        }
        events
    };
    Run::default().with(&(2..).zip(all).flat_map(call).collect::<Vec<_>>())
}

fn failed_runs() -> Vec<Verdict> {
    let samples = samples::all().iter().filter(|it| !it.violation.is_empty());
    let mut runs: Vec<Run> = samples.map(|it| complete(it).with(&it.violation)).collect();
    let histories: [&[&str]; 8] = [
        &["put k=a", "get k=x"],
        &["put k=a!", "get k=a"],
        &["put k=a", "cas k=a>b", "cas k=a>c"],
        &["put k=a", "scan k="],
        &["put k=a", "scan k2=b"],
        &["get k=a", "put k=a"],
        &["put k=a", "scan z=outside"],
        &["w a=1", "w a=2", "r a=1"],
    ];
    runs.extend(histories.map(calls));
    let mut counter = calls(&["w a=1", "r a=none"]);
    counter
        .header
        .extend([("transactions".into(), json!({})), ("workload".into(), "counter".into())]);
    // Four concurrent writes, and reads that see five changes.
    let reads = ["get k=a", "get k=b", "get k=a", "get k=b", "get k=a"];
    let mut unordered =
        calls(&[&["put k=a", "put k=a", "put k=b", "put k=b"], &reads[..]].concat());
    for (at, event) in unordered.events.iter_mut().take(8).enumerate() {
        let time_s = if at % 2 == 0 { 1 } else { 20 };
        (event["process"], event["time"]) =
            ((at / 2 + 1).into(), (time_s * 1_000_000_000_u64).into());
    }
    runs.extend([counter, unordered.with(&[])]);
    let hanging = crate::measurements::endless_calls::tests::judged("tikv-client-stock", 3, &[]);
    runs.iter()
        .map(Run::assess)
        .chain([hanging, crate::measurements::experiment::tests::failed()])
        .collect()
}

#[test]
fn every_kind_of_failure_has_a_name_a_beginning_and_a_conclusion() {
    let mut explained = BTreeSet::new();
    for run in failed_runs() {
        let all = run.explained();
        for finding in run.findings.iter().filter(|it| it.severity.is_failure()) {
            let it = all.iter().find(|it| it.findings.contains(&finding.identity));
            let it = it.unwrap_or_else(|| panic!("{finding:?} is not among {all:?}"));
            assert!(!it.plain_name.is_empty() && !it.conclusion.is_empty(), "{it:?}");
            let has_time = finding.at_ns.is_some() && finding.kind != Kind::Episode;
            assert!(it.since_ns.is_some() || !has_time, "{it:?}");
            assert!(it.since_ns <= it.at_ns || it.at_ns.is_none(), "{it:?}");
            explained.insert(finding.kind);
        }
    }
    assert_eq!(explained, kinds_of_failure(), "add a run with the new kind to `failed_runs`");
}

/// The explanation of a run whose three replicas have these copies of the key at its end.
fn diverged(history: &[&str], copies: [&str; 3]) -> explain::Explanation {
    let entry = |it: &str| if it.is_empty() { json!("absent") } else { json!({ "value": it }) };
    let replicas: Vec<Value> =
        (1..).zip(copies).map(|(store, it)| json!([store, entry(it)])).collect();
    let comparison = json!({ "regions": 1, "replicas": 3, "keys": 1, "differing-keys": 1,
        "differences": [{ "region": 7, "key": "k", "leader": 1, "replicas": replicas }] });
    let compared = nemesis(30, "replica-comparison", json!({ "comparison": comparison }));
    calls(history).with(&traffic()).with(&compared).assess().explained()[0].clone()
}

#[test]
fn the_only_replica_that_kept_a_write_is_not_blamed() {
    let it = diverged(&["put k=a"], ["a", "", ""]);
    assert_eq!((it.store, &it.suspects[..]), (None, &[2, 3][..]), "{it:?}");
    assert_eq!(diverged(&["put k=a", "put k=b"], ["b", "b", "a"]).store, Some(3));
    let it = diverged(&[], ["a", "a", ""]);
    assert_eq!((it.store, &it.suspects[..]), (None, &[1, 2, 3][..]), "{it:?}");
}
