//! A correct trace, and one alteration of it for each guarantee.

use super::{Symptom, violations};
use crate::trace::Trace;
use serde_json::{Value, json};

/// T1 commits a and b at 3. T2 reads a at 4, and fails to insert b.
fn correct() -> Value {
    let call = |client: u8, method: &str, keys: Value, ts: Value, response: Value| {
        let request = json!({"method": method, "keys": keys, "primary": "a", "ts": ts});
        json!({"call": {"client": client, "request": request, "response": response}})
    };
    let puts =
        json!([{"key": "a", "op": "Put", "value": "x"}, {"key": "b", "op": "Put", "value": "y"}]);
    let read = json!({"reads": [{"key": "a", "exists": true, "value": "x", "commit_ts": 0}]});
    let exists = json!({"errors": [{"name": "AlreadyExist", "key": "b", "ts": {}}]});
    json!({
        "clients": [
            {"name": "T1", "kind": "optimistic", "start_ts": 1, "writes": {"a": "x", "b": "y"},
             "end": {"committed": 3}},
            {"name": "T2", "kind": "optimistic", "start_ts": 4, "writes": {"b": "z"},
             "end": {"failed": "exists"}},
        ],
        "events": [
            call(0, "Prewrite", puts, json!({"start_ts": 1}), json!({})),
            call(0, "Commit", json!([{"key": "a"}]), json!({"start_ts": 1, "commit_ts": 3}), json!({})),
            {"ended": 0},
            call(1, "Get", json!([{"key": "a"}]), json!({"ts": 4}), read),
            call(1, "Prewrite", json!([{"key": "b", "op": "Insert"}]), json!({"start_ts": 4}), exists),
            {"ended": 1},
        ],
        "records": {"a": [put(1, 3, "x")], "b": [put(1, 3, "y")]},
        "tracked": {},
        "ended_ts": 9,
    })
}

fn put(start_ts: u64, commit_ts: u64, value: &str) -> Value {
    json!({"op": "Put", "start_ts": start_ts, "commit_ts": commit_ts, "value": value})
}

fn symptoms(trace: Value) -> Vec<Symptom> {
    let trace: Trace = serde_json::from_value(trace).expect("a trace");
    violations(&trace).into_iter().map(|violation| violation.symptom).collect()
}

#[test]
fn each_alteration_of_a_correct_trace_has_its_symptom() {
    use Symptom::*;
    assert_eq!(symptoms(correct()), []);
    let (x, y) = (put(1, 3, "x"), put(1, 3, "y"));
    let lock = json!({"op": "Put", "start_ts": 7, "commit_ts": 0});
    let orphan = json!({"start_ts": 7, "commit_ts": 0});
    let unexpected = json!({"errors": [{"name": "Abort", "ts": {}}]});
    let alterations = [
        ("/records/b", json!([put(1, 2, "y")]), TornCommit),
        ("/records/b", json!([put(1, 3, "w")]), TornCommit),
        ("/records", json!({}), LostCommit),
        ("/clients/0/end", json!({"committed": 2}), LostCommit),
        ("/records/b", json!([put(4, 5, "z"), y]), FailedCommit),
        ("/events/3/call/response/reads/0/value", json!("w"), WrongRead),
        ("/events/3/call/request/ts/ts", json!(2), WrongRead),
        ("/events/4/call/request/ts/start_ts", json!(2), FalseRejection),
        ("/records/b", json!([y, put(0, 2, "w")]), BrokenLock),
        ("/events/2", json!({"safe-ts": [{"a": 4}, {"a": []}]}), SafeTsTooNew),
        ("/events/2", json!({"collected": [{"a": [x]}, {"a": []}]}), ChangedByGc),
        ("/records/b", json!([lock, y]), UnresolvableLock),
        ("/clients/1/end", json!("unfinished"), StuckClient),
        ("/events/1/call/response", unexpected, UnexpectedError),
        ("/tracked", json!({"a": 4}), SafeTsStops),
        ("/records/b", json!([y, orphan]), OrphanValue),
        ("/tracked", json!({"a": 9}), TrackedLock),
    ];
    for (place, value, expected) in alterations {
        let mut trace = correct();
        *trace.pointer_mut(place).expect(place) = value;
        assert_eq!(symptoms(trace).first(), Some(&expected), "{place}");
    }
}

#[test]
fn a_response_that_its_client_never_got_is_not_checked() {
    let mut trace = correct();
    trace["events"][1]["call"]["response"] = json!({"errors": [{"name": "Abort", "ts": {}}]});
    trace["events"][1]["call"]["is_late"] = true.into();
    assert_eq!(symptoms(trace), []);
}

#[test]
fn a_lock_of_a_resolver_that_was_stopped_after_its_end_is_no_violation() {
    let mut trace = correct();
    let lock = json!({"op": "PessimisticLock", "start_ts": 4, "commit_ts": 0});
    trace["records"]["b"] = json!([lock, put(1, 3, "y")]);
    assert_eq!(symptoms(trace.clone()), [Symptom::UnresolvableLock]);
    let request =
        json!({"method": "PessimisticRollback", "keys": [{"key": "b"}], "ts": {"start_ts": 4}});
    let rollback = json!({"call": {"client": 1, "request": request, "fate": "client-dies"}});
    trace["events"].as_array_mut().expect("events").push(rollback);
    assert_eq!(symptoms(trace), []);
}

#[test]
fn one_violation_hides_no_other_of_its_transaction_or_event() {
    use Symptom::*;
    let both = json!({"a": [put(1, 3, "x")], "b": [put(1, 3, "y")]});
    for (place, value, expected) in [
        ("/records", json!({"a": [put(1, 3, "v")], "b": [put(1, 3, "w")]}), TornCommit),
        ("/records", json!({}), LostCommit),
        ("/events/2", json!({"safe-ts": [{"a": 4, "b": 4}, {}]}), SafeTsTooNew),
        ("/events/2", json!({"collected": [both, {}]}), ChangedByGc),
    ] {
        let mut trace = correct();
        *trace.pointer_mut(place).expect(place) = value;
        assert_eq!(symptoms(trace).iter().filter(|it| **it == expected).count(), 2, "{expected:?}");
    }
}

#[test]
fn safe_ts_is_inferred_only_for_the_locks_that_existed() {
    let lock = json!({"op": "Put", "start_ts": 1, "commit_ts": 0});
    for (then, expected) in [(json!([]), &[][..]), (json!([lock]), &[Symptom::SafeTsTooNew])] {
        let mut trace = correct();
        trace["events"][2] = json!({"untracked": [{"a": 4}, {"a": then}]});
        assert_eq!(symptoms(trace), expected);
    }
}

#[test]
fn the_records_are_checked_only_if_the_episode_ended() {
    let mut trace = correct();
    trace["records"]["b"] = json!([]);
    trace["crash"] = "panic".into();
    assert_eq!(symptoms(trace.clone()), [Symptom::Crash]);
    trace["has_ended_before_crash"] = true.into();
    assert_eq!(symptoms(trace.clone())[0], Symptom::TornCommit);
    trace["crash"] = Value::Null;
    trace["trouble"] = "no response".into();
    assert_eq!(symptoms(trace), []);
}
