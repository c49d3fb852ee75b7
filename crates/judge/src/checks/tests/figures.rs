//! The figures and names of a verdict, on small histories with one pause from 10 s to 20 s.

use super::samples::{Run, nemesis, pair, pause, put, scan, traffic};
use crate::{RunVerdict, Verdict, merge::parts::Merged};
use findings::Kind;
use serde_json::{Value, json};

const SECOND: u64 = 1_000_000_000;

fn assess(header: Value, events: &[Vec<Value>]) -> Verdict {
    Run::new(header, &[]).with(&events.concat()).assess()
}

fn get(at_s: u64, key: &str, value: Option<&str>) -> Vec<Value> {
    pair(at_s, &0.into(), "get", &key.into(), [Value::Null, value.into()])
}

fn ending(mut pair: Vec<Value>, outcome: &str, at_s: u64) -> Vec<Value> {
    (pair[1]["type"], pair[1]["time"]) = (outcome.into(), (at_s * SECOND + 1).into());
    pair
}

fn work(from_s: u64, to_s: u64) -> Vec<Value> {
    ending(nemesis(from_s, "clients-work", json!({})), "info", to_s)
}

#[test]
fn a_fault_without_service_is_tested_by_attempts_during_it_and_a_success_after_it() {
    let (failed, after) = (ending(put(12, "a"), "fail", 13), put(22, "a"));
    for (operations, ok_during, expected) in [
        (put(12, "a"), 1, RunVerdict::Valid),
        (ending(put(12, "a"), "ok", 20), 0, RunVerdict::Valid),
        ([&failed[..], &after].concat(), 0, RunVerdict::Valid),
        (failed, 0, RunVerdict::Unknown),
        (after, 0, RunVerdict::Unknown),
    ] {
        let election = nemesis(25, "leader-moved", json!({ "fault": 0 }));
        let events = [traffic(), pause(10, 20), election, operations];
        let it = assess(json!({ "nemesis": ["pause-leader"] }), &events);
        let found = (
            it.nemesis.faults[0].seen.end_ns / SECOND,
            it.nemesis.faults[0].ok_during,
            it.result(),
        );
        assert_eq!(found, (20, ok_during, expected), "{:?}", events[3]);
    }
}

#[test]
fn a_write_is_lost_only_if_the_older_state_is_read_after_healing() {
    let write =
        |at_s, f, value: Value| pair(at_s, &0.into(), f, &"k".into(), [value.clone(), value]);
    let deleted = [write(25, "delete", Value::Null), get(30, "k", None)].concat();
    let mut final_scan = scan(20, json!([["k", "v"]]));
    for (event, ns) in final_scan.iter_mut().zip(8..) {
        event["time"] = (20 * SECOND + ns).into();
    }
    for (older, later, expected) in [
        (Some("v"), vec![], "stale read"),
        (Some("v"), get(20, "k", Some("v")), "stale read"),
        (Some("v"), get(30, "k", Some("v")), "lost write"),
        (Some("v"), final_scan.clone(), "stale read"),
        (Some("v"), [work(2, 19), final_scan].concat(), "lost write"),
        (None, vec![], "stale read"),
        (None, get(30, "k", None), "lost write"),
        (None, scan(30, json!([])), "lost write"),
        (None, deleted, "stale read"),
    ] {
        let initial = older.map_or_default(|_| put(1, "k"));
        let reads = [get(13, "k", older), get(14, "k", older)].concat();
        let events = [pause(10, 20), later, initial, write(11, "put", "new".into()), reads];
        assert_eq!(assess(json!({}), &events).findings[0].name, expected, "{:?}", events[1]);
        assert_eq!(assess(json!({}), &events[1..]).findings[0].name, "lost write");
    }
}

#[test]
fn the_load_and_auxiliary_keys_are_counted_apart_also_in_parts() {
    let range = json!({ "key-count": { "start": "k", "end": "l", "one-more": "kz" } });
    let load = [put(1, "k1"), put(2, "k2")].concat();
    let it = assess(range, &[load, work(3, 9), put(4, "a"), get(5, "a", None), put(10, "kz")]);
    let figures = |it: &Verdict| {
        let keys = it.auxiliary_keys.expect("a range");
        let puts = it.after_load()["put"].ok;
        [it.load_total().ok, puts, it.user_keys(), keys.total, keys.not_valid]
    };
    assert_eq!(figures(&it), [2, 2, 2, 2, 1]);
    let mut merged = Merged::default();
    (1..=2).for_each(|part| merged.add_part(part, &it, 10.0, 6_000));
    assert_eq!(figures(&merged.assessment()), [4, 4, 4, 4, 2]);
}

#[test]
fn the_load_and_the_final_reads_alone_are_no_test() {
    for (outcome, expected) in [("ok", RunVerdict::Valid), ("fail", RunVerdict::Unknown)] {
        let load = (0..10).flat_map(|at_s| put(at_s, "a")).collect();
        let during = ending(put(12, "a"), outcome, 12);
        let events = [load, work(10, 20), during, get(30, "a", Some("v"))];
        let it = assess(json!({ "concurrency": 1 }), &events);
        assert_eq!(it.result(), expected);
        assert_eq!(it.workload.served_percent, Some(if outcome == "ok" { 100 } else { 20 }));
    }
}

#[test]
fn an_interrupted_run_is_unknown_unless_it_found_a_violation() {
    let early = nemesis(9, "ended-early", json!({ "after_ms": 1, "why": "interrupted" }));
    let it = assess(json!({}), &[traffic(), early.clone()]);
    assert_eq!(it.findings.iter().map(|it| it.kind).collect::<Vec<_>>(), [Kind::Interrupted]);
    assert_eq!((it.result(), it.has_gap()), (RunVerdict::Unknown, false));
    let valid = it.without_interruption();
    assert_eq!((valid.result(), valid.reasons.len()), (RunVerdict::Valid, 0));
    let violated = assess(json!({}), &[put(1, "a"), get(2, "a", None), early]);
    assert_eq!(violated.result(), RunVerdict::Invalid);

    let mut between_parts = Merged::default();
    between_parts.add_part(1, &valid, 1.0, 1_000);
    between_parts.interrupted(2_000);
    assert_eq!(between_parts.assessment().result(), RunVerdict::Unknown);
}
