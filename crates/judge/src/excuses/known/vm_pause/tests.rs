//! Store 1 is paused from 2 s to 5 s, and its lease lasts 0.9 s. Store 2 takes over.

use crate::{
    checks::tests::samples::{Run, nemesis},
    excuses::known::tests::transaction,
};
use findings::Severity;
use serde_json::{Value, json};

const MS: u64 = 1_000_000;

/// A put or a get of the key `k`.
fn call(f: &str, value: &str, [from_ms, to_ms]: [u64; 2], store: Option<u64>) -> Vec<Value> {
    let (begin, end) = (from_ms * MS, to_ms * MS);
    let event = |time: u64, kind: &str, value: Option<&str>| json!({ "time": time, "process": from_ms, "type": kind, "f": f, "key": "k", "value": value });
    let mut done = event(end, "ok", Some(value));
    done["attempts"] = json!([{ "store": store, "region": 1, "begin": begin, "end": end }]);
    vec![event(begin, "invoke", (f == "put").then_some(value)), done]
}

fn pause(name: &str, clock_stopped_ms: Option<u64>, lease_ms: Option<u64>) -> Run {
    let stores = |state| json!([{ "id": 1, "state": state }]);
    let paused = json!({ "fault": 3, "name": name, "stores": stores("stopped") });
    let resumed =
        json!({ "fault": 3, "stores": stores("running"), "clock_stopped_ms": clock_stopped_ms });
    let setup = json!({ "setup": { "api-v2": false, "lease-ms": lease_ms } });
    Run::default()
        .with(&nemesis(0, "membership", setup))
        .with(&nemesis(2, "pause", paused))
        .with(&nemesis(5, "resume", resumed))
}

fn vm_pause() -> Run {
    pause("pause-vm", Some(3_000), Some(900))
}

/// The value `b` is the last before the pause, and `c` is the successor's.
fn with_writes(run: Run) -> Run {
    run.with(&call("put", "a", [100, 200], Some(1)))
        .with(&call("put", "b", [300, 400], Some(1)))
        .with(&call("put", "c", [4_000, 4_100], Some(2)))
}

pub(crate) fn stale_read() -> Run {
    with_writes(vm_pause()).with(&call("get", "b", [4_800, 5_010], Some(1)))
}

fn is_known(run: &Run) -> bool {
    let mut findings = run.assess().findings;
    findings.retain(|finding| finding.severity == Severity::WrongData);
    assert!(!findings.is_empty(), "the history is valid");
    findings.iter().all(|finding| finding.known.as_deref() == Some(super::BUG))
}

#[test]
fn only_the_resumed_stores_old_state_within_its_lease_is_explained() {
    for (case, value, times, store, expected) in [
        ("it waited for the resume", "b", [4_800, 5_010], Some(1), true),
        ("late in the lease", "b", [5_890, 5_950], Some(1), true),
        ("a client that names no store", "b", [4_800, 5_010], None, true),
        ("after the lease", "b", [5_910, 5_950], Some(1), false),
        ("after the lease, by times alone", "b", [5_910, 5_950], None, false),
        ("before the resume, by times alone", "b", [4_800, 4_900], None, false),
        ("the successor", "b", [4_800, 5_010], Some(2), false),
        ("older than the pause", "a", [4_800, 5_010], Some(1), false),
        ("never written", "ghost", [4_800, 5_010], Some(1), false),
    ] {
        let run = with_writes(vm_pause()).with(&call("get", value, times, store));
        assert_eq!(is_known(&run), expected, "{case}");
    }
    assert!(!is_known(&stale_read().with(&call("get", "b", [9_000, 9_010], Some(2)))));
}

#[test]
fn nothing_is_explained_without_a_stopped_clock_and_a_known_lease() {
    for (name, clock_stopped_ms, lease_ms) in [
        ("pause-leader", None, Some(900)),
        ("pause-vm", None, Some(900)),
        ("pause-vm", Some(3_000), None),
    ] {
        let run = with_writes(pause(name, clock_stopped_ms, lease_ms));
        let run = run.with(&call("get", "b", [4_800, 5_010], Some(1)));
        assert!(!is_known(&run), "{name} {clock_stopped_ms:?} {lease_ms:?}");
    }
}

#[test]
fn a_transaction_may_miss_only_the_commits_since_the_pause() {
    let at = |from_ms: u64, to_ms: u64| (from_ms * MS, to_ms * MS);
    let written = vm_pause()
        .with(&transaction(at(100, 200), ["w", "k", "a"], &[10, 11]))
        .with(&transaction(at(300, 400), ["w", "k", "b"], &[20, 21]))
        .with(&transaction(at(4_000, 4_100), ["w", "k", "c"], &[30, 31]));
    for (value, times, expected) in [
        ("b", at(4_800, 5_010), true),
        ("a", at(4_800, 5_010), false),
        ("b", at(7_000, 7_010), false),
    ] {
        let run = written.clone().with(&transaction(times, ["r", "k", value], &[40]));
        assert_eq!(is_known(&run), expected, "{value} at {times:?}");
    }
}

#[test]
fn fail_fast_stops_at_it_only_to_repeat_it() {
    let stops = |repeats| crate::pipeline::prefix::tests::stop(&stale_read(), 0, repeats).is_some();
    assert_eq!([false, true].map(stops), [false, true]);
}
