//! Made-up runs in which a leader lacks a key: what came later decides the failure's name, and only
//! what came shortly before can be its trigger.

use super::explanations;
use crate::place::Place;
use serde_json::{Value, json};
use std::fs;

const START_MS: u64 = 1_800_000_000_000;

/// Store-1 takes a write at 40 s and lacks it at 45 s. Store-2 leads from 46 s on, and returns
/// `later` at 48 s. Store-1 applies a snapshot at `snapshot_ms`.
fn explained(later: Option<&str>, snapshot_ms: u64) -> Value {
    let place = Place::new();
    fs::create_dir_all(place.at("run/logs")).expect("made");
    let write = |name, text: String| fs::write(place.at("run").join(name), text).expect("written");
    let mut history = vec![json!({"format": "jepsen-tikv history", "version": 1}).to_string()];
    let operations =
        [(40_000_u64, "put", Some("1")), (45_000, "get", None), (48_000, "get", later)];
    for (ms, f, value) in operations {
        let sent = if f == "put" { value } else { None };
        for (ms, kind, value) in [(ms, "invoke", sent), (ms + 5, "ok", value)] {
            let event = json!({"index": history.len() - 1, "time": ms * 1_000_000, "process": 0,
                "type": kind, "f": f, "key": "g", "value": value});
            history.push(event.to_string());
        }
    }
    write("history.jsonl", history.join("\n") + "\n");
    let sample = json!({ "at_ms": START_MS, "run_ns": 0,
        "regions": [{ "id": 7, "leader": 1, "voters": [1, 2] }],
        "bounds": [{ "id": 7, "version": 1, "start": "", "end": "" }] });
    write("cluster-samples.jsonl", format!("{sample}\n"));
    let line = |ms, message| explain::timeline::format_line(START_MS + ms, message, Some(7));
    let elected = line(100, "became leader at term 6");
    write("logs/store-1.log", elected + &line(snapshot_ms, "begin to apply snapshot"));
    write("logs/store-2.log", line(46_000, "became leader at term 7"));
    explanations(&place.expect("-q check run --json", 1)).remove(0)
}

#[test]
fn a_key_is_lost_only_if_no_store_returns_it_again() {
    assert_eq!(explained(None, 1_000)["name"], "lost-keys");
    let failure = explained(Some("1"), 1_000);
    assert_eq!(failure["name"], "stale-read", "{failure}");
    assert_eq!(failure["also"], json!(["1 missed write came back in later reads"]));
}

#[test]
fn an_event_long_before_a_failure_or_after_it_did_not_precede_it() {
    let preceded_by = |snapshot_ms| explained(Some("1"), snapshot_ms)["preceded-by"].clone();
    assert_eq!(
        [1_000, 42_000, 45_500].map(preceded_by),
        [json!([]), json!(["snapshot"]), json!([])]
    );
}

#[test]
fn only_an_event_between_the_write_and_the_wrong_read_is_its_cause() {
    let cause = |snapshot_ms| explained(None, snapshot_ms)["cause"].clone();
    let undecided = || json!({ "undecided": [] });
    assert_eq!(
        [1_000, 42_000, 45_500].map(cause),
        [undecided(), json!({ "decided": "after-snapshot" }), undecided()]
    );
}

#[test]
fn one_read_after_one_event_names_no_component() {
    let failure = explained(Some("1"), 42_000);
    assert!(failure["component"].is_null(), "{failure}");
}
