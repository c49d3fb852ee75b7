//! A correct trace, and one alteration of it for each guarantee.

use super::violation::Symptom;
use super::{Party, by_elimination, culprit, violations};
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

/// The worst symptom of a trace, and who caused it.
fn blamed(trace: Value) -> (Symptom, Option<Party>) {
    let trace: Trace = serde_json::from_value(trace).expect("a trace");
    let worst = violations(&trace).remove(0);
    (worst.symptom, culprit(&trace, &worst).map(|culprit| culprit.party))
}

fn call(client: u8, method: &str, key: &str, fate: &Value, response: &Value) -> Value {
    let request = json!({"method": method, "keys": [{"key": key}], "ts": {"start_ts": 1}});
    json!({"call": {"client": client, "request": request, "fate": fate, "response": response}})
}

#[test]
fn a_commit_that_got_an_error_may_be_unknown_but_not_failed() {
    let mut trace = correct();
    trace["events"][1]["call"]["fate"] = json!({"fails-late": "stale-command"});
    let retry = call(0, "Commit", "a", &json!({"fails": "abort"}), &Value::Null);
    trace["events"].as_array_mut().expect("events").insert(2, retry);
    trace["clients"][0]["end"] = json!({"unknown": "abort"});
    assert_eq!(symptoms(trace.clone()), []);
    trace["clients"][0]["end"] = json!({"failed": "abort"});
    assert_eq!(blamed(trace.clone()), (Symptom::FailedCommit, Some(Party::Client)));

    let no_lock = json!({"errors": [{"name": "TxnLockNotFound", "ts": {}}]});
    trace["events"][2] = call(0, "Commit", "a", &json!("delivered"), &no_lock);
    assert_eq!(blamed(trace), (Symptom::FailedCommit, None));
}

#[test]
fn a_client_may_repeat_a_one_phase_commit_but_not_commit_it_in_two() {
    let one_phase = |fate: &str, commit_ts: u64| {
        let mut call = correct()["events"][0].clone();
        call["call"]["request"]["flags"] = json!(["1pc"]);
        call["call"]["fate"] = fate.into();
        call["call"]["response"] = json!({"ts": {"commit_ts": commit_ts}});
        call
    };
    let is_blamed = |second: Value| {
        let mut trace = correct();
        trace["records"] = json!({"a": [put(1, 2, "x")], "b": [put(1, 2, "y")]});
        trace["events"] = json!([one_phase("response-lost", 2), second, {"ended": 0}]);
        blamed(trace).1 == Some(Party::Client)
    };
    assert!(is_blamed(correct()["events"][1].clone()));
    assert!(!is_blamed(one_phase("delivered", 3)));
}

#[test]
fn a_resolver_is_at_fault_only_for_a_rollback_that_no_response_justifies() {
    let delivered = json!("delivered");
    for (fate, response, expected) in [
        (json!({"fails": "abort"}), Value::Null, Some(Party::Client)),
        (delivered.clone(), json!({"note": "rolled back"}), None),
    ] {
        let mut trace = correct();
        trace["records"] = json!({});
        trace["events"] = json!([
            trace["events"][0],
            {"ended": 0},
            call(1, "CheckTxnStatus", "a", &delivered, &json!({"note": "LockNotExistDoNothing"})),
            call(1, "CheckTxnStatus", "a", &delivered, &json!({})),
            call(1, "CheckSecondaryLocks", "b", &fate, &response),
            call(1, "ResolveLock", "a", &delivered, &json!({})),
        ]);
        trace["events"][0]["call"]["request"]["flags"] = json!(["async"]);
        assert_eq!(blamed(trace), (Symptom::LostCommit, expected));
    }
}

#[test]
fn a_resolver_is_at_fault_for_a_commit_against_its_latest_inquiry() {
    let delivered = json!("delivered");
    let check = |method, key, response| call(1, method, key, &delivered, &response);
    let rolled_back = check("CheckSecondaryLocks", "b", json!({"note": "rolled back"}));
    let committed = check("CheckTxnStatus", "a", json!({"ts": {"commit_ts": 2}}));
    let mut commit = check("ResolveLock", "a", json!({}));
    commit["call"]["request"]["ts"]["commit_ts"] = 2.into();
    for (events, expected) in [
        (json!([rolled_back, commit]), Some(Party::Client)),
        (json!([rolled_back, committed, commit]), None),
    ] {
        let mut trace = correct();
        trace["clients"][0]["end"] = json!("died");
        trace["records"] = json!({"a": [put(1, 2, "x")]});
        trace["events"] = events;
        assert_eq!(blamed(trace), (Symptom::TornCommit, expected));
    }
}

#[test]
fn a_resolver_is_at_fault_if_it_never_asks_to_roll_back_a_missing_primary() {
    let missing = json!({"errors": [{"name": "TxnNotFound", "ts": {}}]});
    for (flags, expected) in
        [(json!([]), Some(Party::Client)), (json!(["rollback_if_not_exist"]), None)]
    {
        let mut check = call(1, "CheckTxnStatus", "a", &json!("delivered"), &missing);
        check["call"]["request"]["ts"] = json!({"start_ts": 7});
        check["call"]["request"]["flags"] = flags;
        let mut trace = correct();
        trace["records"]["b"] =
            json!([{"op": "Put", "start_ts": 7, "commit_ts": 0}, put(1, 3, "y")]);
        trace["events"].as_array_mut().expect("events").push(check);
        assert_eq!(blamed(trace), (Symptom::UnresolvableLock, expected));
    }
}

#[test]
fn a_server_is_at_fault_for_a_response_that_the_records_contradict() {
    let mut trace = correct();
    trace["records"]["a"] = json!([]);
    assert_eq!(blamed(trace), (Symptom::TornCommit, Some(Party::Server)));
    let mut trace = correct();
    trace["events"][3]["call"]["response"]["reads"][0]["value"] = "w".into();
    assert_eq!(blamed(trace.clone()), (Symptom::WrongRead, Some(Party::Server)));
    trace["events"][3]["call"]["request"]["flags"] = json!(["resolved_locks"]);
    assert_eq!(blamed(trace), (Symptom::WrongRead, None));
}

#[test]
fn a_server_may_accept_the_commit_of_a_key_that_a_resolver_has_committed() {
    let mut trace = correct();
    trace["records"]["a"] = json!([put(1, 2, "x")]);
    assert_eq!(blamed(trace.clone()), (Symptom::TornCommit, Some(Party::Server)));
    let mut resolve = call(1, "ResolveLock", "a", &json!("delivered"), &json!({}));
    resolve["call"]["request"]["ts"]["commit_ts"] = 2.into();
    trace["events"].as_array_mut().expect("events").insert(1, resolve);
    assert_eq!(blamed(trace), (Symptom::TornCommit, None));
}

#[test]
fn gc_may_fail_after_an_injected_error_but_not_ignore_it() {
    let with = |fate: Value, end: Value| {
        let mut trace = correct();
        trace["clients"][1] =
            json!({"name": "T2", "kind": "gc", "start_ts": 4, "writes": {}, "end": end});
        trace["events"][4] = call(1, "ScanLock", "a", &fate, &Value::Null);
        trace
    };
    let (abort, failed) = (json!({"fails": "abort"}), json!({"failed": "abort"}));
    assert_eq!(symptoms(with(abort.clone(), failed.clone())), []);
    assert_eq!(blamed(with(json!("lost"), failed)), (Symptom::GcFails, None));
    assert_eq!(
        blamed(with(abort, json!({"committed": 0}))),
        (Symptom::GcFails, Some(Party::Client))
    );
}

#[test]
fn gc_makes_up_for_a_failed_resolution_by_scanning_the_same_keys_again() {
    let then_scans = |key: Option<&str>| {
        let mut trace = correct();
        let end = json!({"committed": 0});
        let gc = json!({"name": "GC", "kind": "gc", "start_ts": 9, "writes": {}, "end": end});
        let clients = trace["clients"].as_array_mut().expect("clients");
        let index = clients.len();
        clients.push(gc);
        let scan = |key: &str| {
            let request = json!({"method": "ScanLock", "keys": [{"key": key}], "ts": {"ts": 9}});
            json!({"call": {"client": index, "request": request, "response": {}}})
        };
        let resolve =
            json!({"method": "ResolveLock", "keys": [], "ts": {}, "transactions": [[8, 0]]});
        let fate = json!({"refused": "disk-full"});
        let refused = json!({"client": index, "request": resolve, "fate": fate, "response": null});
        let events = trace["events"].as_array_mut().expect("events");
        events.extend([scan("a"), json!({"call": refused})]);
        events.extend(key.map(scan));
        symptoms(trace)
    };
    assert_eq!(then_scans(Some("a")), []);
    assert_eq!(then_scans(Some("b")), [Symptom::GcFails]);
    assert_eq!(then_scans(None), [Symptom::GcFails]);
}

#[test]
fn a_client_is_at_fault_if_it_crashes_or_hangs() {
    let mut trace = correct();
    trace["clients"][1]["crash"] = "exit status: 2".into();
    assert_eq!(blamed(trace), (Symptom::ClientCrash, Some(Party::Client)));
    let mut trace = correct();
    trace["clients"][1]["end"] = "unfinished".into();
    assert_eq!(blamed(trace.clone()), (Symptom::StuckClient, None));
    trace["clients"][1]["is_silent"] = true.into();
    assert_eq!(blamed(trace), (Symptom::StuckClient, Some(Party::Client)));
}

#[test]
fn a_timeout_is_expected_only_under_a_short_deadline() {
    let mut trace = correct();
    trace["events"][3]["call"]["response"] = json!({"errors": [{"name": "Timeout", "ts": {}}]});
    assert_eq!(symptoms(trace.clone()), [Symptom::UnexpectedError]);
    trace["events"][3]["call"]["request"]["flags"] = json!(["deadline"]);
    assert_eq!(symptoms(trace), []);
}

#[test]
fn a_client_is_at_fault_for_a_second_timestamp_after_a_one_phase_commit() {
    let mut trace = correct();
    let mut first = trace["events"][0].clone();
    first["call"]["request"]["flags"] = json!(["1pc"]);
    first["call"]["fate"] = "response-lost".into();
    first["call"]["response"] = json!({"ts": {"commit_ts": 2}});
    trace["records"] = json!({"a": [put(1, 2, "x")], "b": [put(1, 2, "y")]});
    assert_eq!(blamed(trace.clone()), (Symptom::LostCommit, Some(Party::Server)));
    trace["events"].as_array_mut().expect("events").insert(0, first);
    assert_eq!(blamed(trace), (Symptom::LostCommit, Some(Party::Client)));
}

#[test]
fn only_a_justified_model_leaves_the_server_as_the_culprit() {
    let party = |trace: &Value| {
        let trace: Trace = serde_json::from_value(trace.clone()).expect("a trace");
        by_elimination(&trace, &violations(&trace)[0]).map(|culprit| culprit.party)
    };
    let mut trace = correct();
    trace["records"]["b"] = json!([put(1, 3, "y"), put(0, 2, "w")]);
    assert_eq!(party(&trace), Some(Party::Server));
    let mut of_program = trace.clone();
    of_program["library"] = "client-go".into();
    assert_eq!(party(&of_program), None);
    trace["events"][4] = call(1, "ResolveLock", "a", &json!("delivered"), &json!({}));
    assert_eq!(party(&trace), None);
}
