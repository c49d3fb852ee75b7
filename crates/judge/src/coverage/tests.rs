//! Small runs with known coverage.

use super::*;
use crate::{Judging, check_history};
use explain::timeline::format_line;
use serde_json::{Value, json};

/// Judges a run of these lines: time in milliseconds, process, type, `f`, and the rest.
fn coverage(lines: &[(u64, Value, &str, &str, Value)], samples: &[Value]) -> RunCoverage {
    logged(lines, samples, "")
}

/// Judges such a run with this log of a store.
fn logged(lines: &[(u64, Value, &str, &str, Value)], samples: &[Value], log: &str) -> RunCoverage {
    let run = tempfile::tempdir().expect("a directory");
    std::fs::create_dir(run.path().join("logs")).expect("made");
    std::fs::write(run.path().join("logs/store-2.log"), log).expect("written");
    let mut history =
        vec![json!({ "format": "jepsen-tikv history", "version": 1, "nemesis": ["mix"] })];
    for (index, (ms, process, kind, f, rest)) in lines.iter().enumerate() {
        let mut line = json!({ "index": index, "time": ms * 1_000_000, "process": process,
            "type": kind, "f": f });
        let rest = rest.as_object().expect("fields").clone();
        line.as_object_mut().expect("an object").extend(rest);
        history.push(line);
    }
    for (name, lines) in [("history.jsonl", &history[..]), ("cluster-samples.jsonl", samples)] {
        let lines: Vec<String> = lines.iter().map(|line| format!("{line}\n")).collect();
        std::fs::write(run.path().join(name), lines.concat()).expect("written");
    }
    let judged = check_history(&run.path().join("history.jsonl"), &Judging::default());
    judged.expect("well-formed").nemesis.coverage.clone()
}

fn sample(ms: u64, region: &Value) -> Value {
    let mut seen = json!({ "id": 7, "leader": 1, "voters": [1, 2, 3] });
    seen.as_object_mut().expect("an object").extend(region.as_object().expect("fields").clone());
    json!({ "at_ms": ms, "run_ns": ms * 1_000_000, "stores": [], "regions": [seen],
        "operations": {} })
}

/// A pause of store 1, which leads region 7 with the keys before `m`, and the operations around.
fn pause(at_ms: u64) -> Vec<(u64, Value, &'static str, &'static str, Value)> {
    let stores = json!([{ "id": 1, "role": "leader", "state": "stopped" }]);
    let begun = json!({ "value": { "fault": 0, "name": "pause-leader", "region": 7,
        "bounds": ["", "m"], "stores": stores, "leader": 1, "voters": [1, 2, 3] } });
    let moved = json!([{ "region": 7, "leader_before": 1, "leader_after": 2 }]);
    let healed = json!({ "value": { "fault": 0, "stores": [{ "id": 1 }], "regions": moved } });
    let nemesis = json!("nemesis");
    vec![
        (at_ms - 2, json!(0), "invoke", "put", json!({ "key": "a", "value": "1" })),
        (at_ms - 1, json!(1), "invoke", "get", json!({ "key": "z" })),
        (at_ms, nemesis.clone(), "invoke", "pause", begun),
        (
            at_ms,
            nemesis.clone(),
            "info",
            "pause",
            json!({ "value": { "fault": 0, "stores": stores } }),
        ),
        (at_ms + 1, json!(1), "ok", "get", json!({ "key": "z", "value": null })),
        (at_ms + 2, json!(2), "invoke", "get", json!({ "key": "z" })),
        (
            at_ms + 3,
            json!(2),
            "fail",
            "get",
            json!({ "key": "z", "error": "region error NotLeader" }),
        ),
        (at_ms + 90, json!(0), "info", "put", json!({ "key": "a", "value": "1" })),
        (
            at_ms + 99,
            nemesis.clone(),
            "invoke",
            "resume",
            json!({ "value": { "fault": 0, "stores": [{ "id": 1 }] } }),
        ),
        (at_ms + 99, nemesis, "info", "resume", healed),
    ]
}

/// The only cell, as files have it.
fn cell(coverage: &RunCoverage) -> String {
    let [(cell, 1)] = &coverage.cells.iter().map(|(a, b)| (a, *b)).collect::<Vec<_>>()[..] else {
        panic!("one operation was met: {coverage:?}")
    };
    (*cell).clone().into()
}

#[test]
fn an_operation_is_met_if_it_was_in_flight_in_the_faults_region() {
    let found = coverage(&pause(10), &[sample(0, &json!({ "waits_for_snapshot": false }))]);
    assert_eq!(cell(&found), "pause-leader/leader/idle/put/unknown");
    let reached = |wanted| -> Vec<&str> {
        found.sometimes.iter().filter(|it| *it.1 == wanted).map(|it| it.0.name()).collect()
    };
    let expected = ["write-at-paused-leader", "write-unknown", "old-leader-resumed", "old-route"];
    assert_eq!(reached(true), expected);
    assert_eq!(reached(false).len(), Sometimes::looked_for().count() - expected.len());
}

#[test]
fn a_regions_state_is_as_the_files_say_or_not_known() {
    let of = |region: Value| cell(&coverage(&pause(10), &[sample(0, &region)]));
    for (region, state) in [
        (json!({ "waits_for_snapshot": true }), "snapshot"),
        (json!({ "waits_for_snapshot": false, "learners": [4] }), "members"),
        (json!({}), "not-known"),
        (json!({ "id": 8, "waits_for_snapshot": false }), "not-known"),
    ] {
        assert_eq!(of(region), format!("pause-leader/leader/{state}/put/unknown"));
    }
    // The sample is too old, or there is none; then nobody knows of snapshots either.
    let old = coverage(&pause(5_000), &[sample(0, &json!({ "waits_for_snapshot": false }))]);
    assert_eq!(cell(&old), "pause-leader/leader/not-known/put/unknown");
    assert_eq!(old.sometimes.get(&Sometimes::SnapshotUnderLoad), None);
    let split =
        |kind| (1, json!("nemesis"), kind, "split", json!({ "value": { "for": 3, "region": 7 } }));
    let with = |steps: &[(u64, Value, &'static str, &'static str, Value)]| {
        let idle = sample(0, &json!({ "waits_for_snapshot": false }));
        cell(&coverage(&[steps, &pause(10)].concat(), &[idle]))
    };
    assert_eq!(with(&[split("invoke")]), "pause-leader/leader/splitting/put/unknown");
    let over = with(&[split("invoke"), split("info")]);
    assert_eq!(over, "pause-leader/leader/idle/put/unknown");
    let cut_off = json!({ "value": { "fault": 4, "stores": [{ "id": 1 }], "cuts": [["pd", 1]] } });
    let cut_off = (1, json!("nemesis"), "invoke", "start-partition", cut_off);
    assert_eq!(with(&[cut_off]), "pause-leader/leader/electing/put/unknown");
}

#[test]
fn a_snapshot_counts_if_a_store_logged_it_under_load() {
    let work =
        |ms, kind| vec![(ms, json!("nemesis"), kind, "clients-work", json!({ "value": {} }))];
    let lines = [work(5, "invoke"), pause(10), work(200, "info")].concat();
    // PD calls the paused replica pending.
    let samples = [sample(0, &json!({ "waits_for_snapshot": true }))];
    assert!(!coverage(&lines, &samples).sometimes[&Sometimes::SnapshotUnderLoad]);
    for (at_ms, is_reached) in [(2, false), (150, true), (9_000, false)] {
        let log = format_line(50, "became leader at term 7", Some(7))
            + &format_line(at_ms, "begin to apply snapshot", Some(7));
        let found = logged(&lines, &samples, &log);
        assert_eq!(found.sometimes[&Sometimes::SnapshotUnderLoad], is_reached, "{at_ms}");
        let events = &found.server_events["pause-leader"];
        assert_eq!(
            (events[&ServerEvent::Election], events.contains_key(&ServerEvent::Snapshot)),
            (1, is_reached)
        );
    }
}

#[test]
fn a_fault_without_effect_and_a_history_of_others_have_no_cells() {
    let mut lines = pause(10);
    lines[3].4 = json!({ "value": { "fault": 0, "error": "no such process" } });
    assert!(coverage(&lines, &[]).cells.is_empty());
}

#[test]
fn names_of_other_versions_are_read() {
    let text = "a/b/leader/asleep/get/ok".to_owned();
    let cell = CoverageCell::from(text);
    assert_eq!((&*cell.fault, cell.region), ("a/b", RegionState::NotKnown));
    let sometimes: BTreeMap<Sometimes, bool> =
        serde_json::from_str(r#"{"old-route":true,"moon-is-full":true}"#).expect("reads");
    assert_eq!(sometimes.into_keys().collect::<Vec<_>>(), [Sometimes::OldRoute, Sometimes::Other]);
    assert_eq!(CoverageCell::from(String::new()).victim, VictimRole::NotKnown);
}
