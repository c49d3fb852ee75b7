//! The known bugs of the change feed in whole runs: with their mechanism, near it, and without it.

use super::tests::transaction;
use crate::checks::tests::samples::Run;
use serde_json::{Value, json};
use transactions::change_feed::{HEADER, REPEATS_OF_A_STALL};

fn subscription(id: u64, checkpoint: u64) -> Vec<Value> {
    let subscribed =
        json!({ "id": id, "region": 2, "start": "f", "end": "g", "checkpoint": checkpoint });
    vec![json!({ "subscribed": subscribed }), json!({ "initialized": id })]
}

fn row(id: u64, kind: &str, [start_ts, commit_ts]: [u64; 2], values: [Option<&str>; 2]) -> Value {
    let row = json!({
        "kind": kind, "key": "f", "start-ts": start_ts, "commit-ts": commit_ts,
        "old-value": values[0], "value": values[1]
    });
    json!({ "row": [id, row] })
}

fn resolved(id: u64, ts: u64) -> Value {
    json!({ "resolved": { "id": id, "ts": ts } })
}

fn relocked(key: &str, start_ts: u64, locked_ts: u64) -> Value {
    json!({ "relocked": { "key": key, "start-ts": start_ts, "locked-ts": locked_ts } })
}

/// The key `f` gets 0 at 6, 1 at 11 and 2 at 21, and subscription 1 receives all that. The
/// transaction 15 then writes 3 at 31, with these records.
fn run(records: &[Value]) -> Run {
    let mut last = transaction((5, 9), ["w", "f", "3"], &[15, 31]);
    for event in &mut last {
        event["value"]["mode"] = "pessimistic".into();
    }
    let mut run = Run::new(json!({ "change-feed": true }), &[])
        .with(&transaction((1, 2), ["w", "f", "0"], &[5, 6]))
        .with(&transaction((3, 4), ["w", "f", "1"], &[10, 11]))
        .with(&transaction((6, 7), ["w", "f", "2"], &[20, 21]))
        .with(&last);
    let mut all = subscription(1, 0);
    all.extend([
        row(1, "committed", [5, 6], [None, Some("0")]),
        row(1, "committed", [10, 11], [Some("0"), Some("1")]),
        row(1, "committed", [20, 21], [Some("1"), Some("2")]),
        resolved(1, 22),
    ]);
    let lines = all.iter().chain(records).map(Value::to_string);
    run.feed =
        [HEADER.to_owned()].into_iter().chain(lines).chain([json!("end").to_string()]).collect();
    run
}

/// Subscription 1 ends, and subscription 2 receives the last write with this old value.
fn resubscribed(locks: &[Value], old_value: &str, later: &[Value]) -> Vec<Value> {
    let mut records = vec![json!({ "ended": { "id": 1, "why": "left" } })];
    records.extend_from_slice(locks);
    records.extend(subscription(2, 22));
    records.push(row(2, "committed", [15, 31], [Some(old_value), Some("3")]));
    records.extend_from_slice(later);
    records.extend([json!({ "settled": 50 }), resolved(2, 50)]);
    records
}

pub(crate) fn stale_old_value() -> Run {
    run(&resubscribed(&[relocked("f", 15, 15)], "1", &[]))
}

/// After the last write, a prewrite of this transaction stays open, and the feed stays at `ts`.
fn stall(start_ts: u64, ts: u64) -> Vec<Value> {
    let mut records = vec![
        row(1, "committed", [15, 31], [Some("2"), Some("3")]),
        row(1, "prewrite", [start_ts, 0], [Some("3"), Some("x")]),
        json!({ "settled": 50 }),
    ];
    records.extend((0..=REPEATS_OF_A_STALL).map(|_| resolved(1, ts)));
    records
}

pub(crate) fn overlapped_rollback() -> Run {
    run(&stall(31, 31))
}

/// The name of the run's only failure, and the bug that excuses it.
fn failure(run: &Run) -> (String, Option<String>) {
    let assessed = run.assess();
    let all: Vec<_> = assessed.findings.iter().filter(|it| it.severity.is_failure()).collect();
    let [found] = all[..] else { panic!("{all:#?}") };
    assert_eq!(found.evidence.is_empty(), found.known.is_none());
    (found.name.clone(), found.known.clone())
}

#[test]
fn a_wrong_old_value_is_known_only_if_an_earlier_lock_cached_it() {
    let known = Some("feed-stale-old-value".to_owned());
    assert_eq!(failure(&stale_old_value()), ("wrong old value".into(), known));
    let lock = [relocked("f", 15, 15)];
    let stayed = vec![
        relocked("f", 15, 15),
        row(1, "committed", [15, 31], [Some("1"), Some("3")]),
        json!({ "settled": 50 }),
        resolved(1, 50),
    ];
    for (case, records) in [
        ("one lock", resubscribed(&[], "1", &[])),
        ("another key", resubscribed(&[relocked("f2", 15, 15)], "1", &[])),
        ("another transaction", resubscribed(&[relocked("f", 14, 15)], "1", &[])),
        ("both locks follow the other write", resubscribed(&[relocked("f", 15, 21)], "1", &[])),
        ("a value from before the lock", resubscribed(&lock, "0", &[])),
        ("a value that nobody wrote", resubscribed(&lock, "ghost", &[])),
        ("the region kept its subscriber", stayed),
    ] {
        assert_eq!(failure(&run(&records)), ("wrong old value".into(), None), "{case}");
    }
}

#[test]
fn a_stale_old_value_does_not_hide_a_later_wrong_one() {
    let later = [row(2, "committed", [40, 41], [Some("2"), Some("4")])];
    let run = run(&resubscribed(&[relocked("f", 15, 15)], "1", &later)).with(&transaction(
        (10, 11),
        ["w", "f", "4"],
        &[40, 41],
    ));
    assert_eq!(failure(&run), ("wrong old value".into(), None));
}

#[test]
fn a_stall_is_known_only_at_a_lock_that_overlaps_a_commit() {
    for (case, start_ts, ts, is_known) in [
        ("it started at the commit", 31, 31, true),
        ("the feed had already passed that commit", 21, 22, true),
        ("it started later", 32, 32, false),
        ("the feed has passed its lock", 31, 35, false),
        ("the feed has not reached its lock", 31, 25, false),
    ] {
        let known = is_known.then(|| "feed-overlapped-rollback".to_owned());
        assert_eq!(
            failure(&run(&stall(start_ts, ts))),
            ("resolved-ts stops".into(), known),
            "{case}"
        );
    }
}
