//! Known bugs in whole histories, alone and together with violations that they cannot cause.

use crate::checks::tests::samples::{self, Run, nemesis};
use findings::{Kind, RunVerdict, Status};
use plan::config::Config;
use serde_json::{Value, json};

/// A transaction of one step between two times. Without timestamps, its outcome is unknown.
pub(super) fn transaction(
    (from, to): (u64, u64),
    step: [&str; 3],
    timestamps: &[u64],
) -> [Value; 2] {
    let of =
        |step: Value| json!({ "mode": "optimistic", "isolation": "snapshot", "steps": [step] });
    let invoked = of(json!([step[0], step[1], (step[0] == "w").then_some(step[2])]));
    let mut done = of(json!(step));
    for (name, ts) in ["start_ts", "commit_ts"].into_iter().zip(timestamps) {
        done[name] = json!(ts);
    }
    let event = |time: u64, kind: &str, value: Value| json!({ "time": time, "process": from, "type": kind, "f": "txn", "key": null, "value": value });
    [
        event(from, "invoke", invoked),
        event(to, if timestamps.is_empty() { "info" } else { "ok" }, done),
    ]
}

/// More gets miss a concurrent commit than the checker shows.
pub(crate) fn merged_gets() -> Run {
    let mut run = Run::default()
        .with(&transaction((1, 2), ["w", "a", "1"], &[10, 11]))
        .with(&transaction((3, 90), ["w", "a", "2"], &[20, 21]))
        .with(&nemesis(9, "mode-effect", json!({ "name": "--transport batch", "times": 1 })));
    for reader in 4..34 {
        run = run.with(&transaction((reader, reader + 40), ["r", "a", "1"], &[20 + reader]));
    }
    let header = json!({
        "concurrency": 64, "transactions": { "one-pc": true },
        "versions": [{ "component": "tikv", "version": "8.5.7" }]
    });
    run.header = header.as_object().expect("an object").clone();
    run
}

fn is_known(run: &Run) -> bool {
    let assessed = run.assess();
    assert!(assessed.has(Kind::Isolation));
    assessed.of_kind(Kind::Isolation).all(|it| it.known.is_some())
}

#[test]
fn fail_fast_stops_at_a_known_bug_only_to_repeat_it() {
    let stops =
        |repeats| crate::pipeline::prefix::tests::stop(&merged_gets(), 0, repeats).is_some();
    assert_eq!([false, true].map(stops), [false, true]);
}

#[test]
fn merged_gets_excuse_only_gets_that_miss_a_concurrent_commit() {
    assert!(is_known(&merged_gets()));
    let write = |timestamps: &[u64]| transaction((100, 120), ["w", "a", "3"], timestamps);
    let read = |times, value, ts| transaction(times, ["r", "a", value], &[ts]);
    let other = |timestamps: &[u64]| transaction((101, 121), ["w", "a", "4"], timestamps);
    let (early, late) = ((101, 105), (110, 115));
    for (case, added, expected) in [
        (
            "two missed commits",
            vec![write(&[100, 101]), other(&[102, 103]), read(late, "2", 104)],
            true,
        ),
        (
            "unknown outcome",
            vec![write(&[]), read((102, 112), "3", 102), read(late, "2", 104)],
            true,
        ),
        ("future read", vec![write(&[100, 105]), read(late, "3", 102)], false),
        ("acknowledged", vec![write(&[100, 101]), read((130, 131), "2", 102)], false),
        (
            "already read",
            vec![write(&[100, 101]), read(early, "3", 102), read(late, "2", 103)],
            false,
        ),
        ("written after the get", vec![read((95, 96), "2", 102), write(&[100, 101])], false),
        ("commit before start", vec![write(&[100, 99])], false),
        ("write conflict", vec![write(&[100, 102]), other(&[101, 103])], false),
        ("old start", vec![transaction(late, ["w", "b", "1"], &[15, 100])], false),
    ] {
        let run = merged_gets().with(&added.concat());
        assert_eq!(is_known(&run), expected, "{case}");
        assert_eq!(
            crate::pipeline::prefix::tests::stop(&run, 0, false).is_none(),
            expected,
            "{case}"
        );
    }
}

#[test]
fn a_get_is_concurrent_by_its_times_wherever_it_was_recorded() {
    let mut run = merged_gets();
    run.events.extend(transaction((80, 95), ["r", "a", "1"], &[60]));
    assert!(is_known(&run));
}

#[test]
fn merged_gets_lose_an_update_only_through_a_get_that_should_have_seen_it() {
    let update = |times, mode: &str, value, timestamps: &[u64]| {
        let mut events = transaction(times, ["w", "a", value], timestamps);
        for (event, seen) in events.iter_mut().zip([None, Some("2")]) {
            event["value"]["mode"] = mode.into();
            event["value"]["steps"] = json!([["r-locked", "a", seen], ["w", "a", value]]);
        }
        events
    };
    for (mode, start_ts, expected) in
        [("optimistic", 103, true), ("optimistic", 101, false), ("pessimistic", 103, false)]
    {
        let run = merged_gets()
            .with(&update((100, 120), "optimistic", "3", &[100, 102]))
            .with(&update((101, 121), mode, "4", &[start_ts, 104]));
        assert_eq!(is_known(&run), expected, "{mode} {start_ts}");
    }
}

#[test]
fn a_workaround_counts_if_every_store_has_it() {
    let (off, on) = ("server.enable-request-batch=false", "server.enable-request-batch=true");
    for (settings, expected) in [
        (json!([]), true),
        (json!([off]), false),
        (json!([off, on]), true),
        (json!([format!("1:{off}")]), true),
        (json!([format!("2:{on}"), off]), true),
        (json!(["pessimistic-txn.in-memory=false"]), true),
    ] {
        let target = json!({ "kind": "binaries", "tikv-server": "a", "pd-server": "b", "settings": settings });
        let target = serde_json::from_value(target).expect("a target");
        let mut run = merged_gets();
        let off = evidence::known_bugs::switched_off(&Config { target, ..Config::default() });
        run.header.insert("switched-off".into(), off.into());
        assert_eq!(is_known(&run), expected, "{settings}");
    }
}

fn searched(totals: Value) -> Run {
    let write = samples::transaction(1, "w", "1");
    samples::episodes(totals).with(&write).with(&samples::transaction(2, "r", "1"))
}

#[test]
fn no_recorded_bug_excuses_a_phantom_in_its_replay_or_itself_once_it_is_declared_fixed() {
    for bug in episodes::KNOWN_BUGS {
        let run = searched(json!({ "episodes": 1 })).with(&samples::episode(bug.name));
        assert!(findings::known_names(&run.assess().findings).contains(bug.name));
        let fixed = run.assess().without(&[bug.name.into()], findings::known::Withdrawal::Declared);
        assert!(findings::known_names(&fixed.findings).is_empty(), "{}", bug.name);
        assert!(!is_known(&run.with(&samples::transaction(3, "r", "ghost"))), "{}", bug.name);
    }
}

#[test]
fn a_bug_of_a_library_is_new_in_a_version_with_its_fix() {
    for (version, expected) in [
        ("v2.0.8-0.20260803075849-c3b50791b9fb", true),
        ("", true),
        ("v2.0.8-0.20261217194019-390a48ea0000", false),
    ] {
        let run = searched(json!({ "episodes": 1, "library": ["client-go", version] }));
        let assessed = run.with(&samples::episode("client-go-commit-abort")).assess();
        let known = findings::known_names(&assessed.findings);
        assert_eq!(known.contains("client-go-commit-abort"), expected, "{version}");
    }
}

#[test]
fn a_search_is_unknown_if_a_region_change_or_a_read_path_never_took_effect() {
    let dropped = "PD did not change the region of a as asked";
    for (mut totals, expected) in [
        (json!({ "abandoned": 1, "abandoned-because": "to avoid a crash" }), None),
        (json!({ "abandoned": 1, "abandoned-because": dropped }), Some(Kind::MissingEvidence)),
        (json!({ "incomplete": 1, "trouble": dropped }), Some(Kind::MissingEvidence)),
        (json!({ "unused-paths": ["backup"] }), Some(Kind::Vacuous)),
    ] {
        totals["episodes"] = 100.into();
        let assessed = searched(totals).assess();
        assert_eq!(assessed.findings.first().map(|it| it.kind), expected);
        assert_eq!(assessed.result() == RunVerdict::Valid, expected.is_none());
    }
}

#[test]
fn a_bug_fails_its_own_read_path() {
    let events = json!({ "coprocessor reads": 2, "backups restored": 3 });
    let run = searched(json!({ "episodes": 9, "events": events }));
    let assessed = run.with(&samples::episode("cached-weak-read")).assess();
    let result = |name| assessed.requests.iter().find(|it| it.name == name).map(|it| it.result);
    assert_eq!(["coprocessor", "backup"].map(result), [Status::Failed, Status::Passed].map(Some));
}
