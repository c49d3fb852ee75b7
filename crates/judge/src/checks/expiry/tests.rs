//! Small histories of one key, with the result that each must have.

use crate::{
    RunVerdict,
    checks::tests::samples::{Run, nemesis, pair},
};
use findings::Status::{self, Failed, NotTested, Passed};
use serde_json::{Value, json};

/// An operation by a client of its own.
fn call(at_s: u64, f: &str, request: Value, response: Value) -> Vec<Value> {
    let key = if ["scan", "batch-get"].contains(&f) { Value::Null } else { "k".into() };
    pair(at_s, &at_s.into(), f, &key, [request, response])
}

fn put(at_s: u64, value: &str, ttl_s: u64) -> Vec<Value> {
    let value = json!({ "put": value, "ttl_s": ttl_s });
    call(at_s, "put", value.clone(), value)
}

fn get(at_s: u64, value: Option<&str>) -> Vec<Value> {
    call(at_s, "get", Value::Null, value.into())
}

fn scan(at_s: u64, key_only: bool, found: Value) -> Vec<Value> {
    let range =
        json!({ "start": "", "end": null, "limit": 9, "reverse": false, "key_only": key_only });
    call(at_s, "scan", range, found)
}

fn ending(kind: &str, at_s: u64, mut events: Vec<Value>) -> Vec<Value> {
    (events[1]["type"], events[1]["time"]) = (kind.into(), (at_s * 1_000_000_000).into());
    events
}

#[track_caller]
fn assert_with(header: Value, expected: Status, events: &[Vec<Value>]) {
    let assessed = Run::new(header, &[]).with(&events.concat()).assess();
    let own = assessed.requests.iter().find(|it| it.name == super::NAME);
    assert_eq!(own.map(|it| it.result), Some(expected), "{events:?}");
    assert_eq!(assessed.result() == RunVerdict::Invalid, expected == Failed, "{events:?}");
}

#[track_caller]
fn assert_is(expected: Status, events: &[Vec<Value>]) {
    assert_with(json!({ "expiry-grace-ms": 2000 }), expected, events);
}

#[test]
fn every_kind_of_read_shows_an_expired_value() {
    let cas = |expected: &str| {
        let response = json!({ "expected": expected, "new": "n", "swapped": expected == "v", "previous": "v" });
        call(9, "cas", json!({ "expected": expected, "new": "n" }), response)
    };
    let batch = |value: Option<&str>| call(9, "batch-get", json!(["k"]), json!([["k", value]]));
    for read in [
        get(9, Some("v")),
        batch(Some("v")),
        scan(9, false, json!([["k", "v"]])),
        scan(9, true, json!(["k"])),
        cas("v"),
        cas("w"),
    ] {
        assert_is(Failed, &[put(0, "v", 0), put(1, "v", 2), read.clone()]);
        assert_is(NotTested, &[put(1, "v", 7), read.clone()]);
        assert_is(NotTested, &[put(1, "v", u64::MAX), read]);
    }
    for read in [get(9, None), batch(None), scan(9, true, json!([]))] {
        assert_is(Passed, &[put(1, "v", 2), read.clone()]);
        assert_is(NotTested, &[put(1, "v", 2), call(2, "delete", Value::Null, Value::Null), read]);
    }
}

#[test]
fn a_ttl_starts_when_its_write_is_known_to_have_landed() {
    let unknown = |at_s| ending("info", 3, put(at_s, "v", 2));
    assert_is(NotTested, &[ending("ok", 50, put(1, "v", 2)), get(51, Some("v"))]);
    assert_is(NotTested, &[put(1, "v", 2), ending("ok", 50, get(2, Some("v")))]);
    assert_is(NotTested, &[unknown(1), get(50, Some("v")), get(52, Some("v"))]);
    assert_is(Failed, &[unknown(1), get(50, Some("v")), get(60, Some("v"))]);
    assert_is(NotTested, &[unknown(1), unknown(2), get(50, Some("v")), get(60, Some("v"))]);
    assert_is(NotTested, &[put(0, "v", 0), unknown(1), get(50, Some("v")), get(60, Some("v"))]);
}

#[test]
fn another_write_explains_only_what_it_could_have_written() {
    let (value, key) = (|| get(50, Some("v")), || scan(50, true, json!(["k"])));
    assert_is(NotTested, &[put(1, "v", 2), put(49, "v", 2), value()]);
    assert_is(NotTested, &[ending("ok", 3, put(1, "v", 0)), put(2, "v", 2), value()]);
    assert_is(Failed, &[put(1, "v", 2), ending("fail", 4, put(3, "v", 0)), value()]);
    assert_is(Failed, &[ending("info", 1, put(0, "w", 0)), put(2, "v", 2), value()]);
    assert_is(Passed, &[ending("info", 1, put(0, "w", 0)), put(2, "v", 2), key()]);
}

#[test]
fn wrong_clocks_explain_only_their_own_size_and_time() {
    let jump = |from_s, to_s, offset_s: i64| {
        let value = json!({ "fault": 0, "wall_offset_ms": offset_s * 1000 });
        [
            nemesis(from_s, "start-clock-jump", value.clone()),
            nemesis(to_s, "stop-clock-jump", value),
        ]
        .concat()
    };
    let skew = json!({ "fault": 0, "wall_offset_ms": 0, "drift_ppm": -900_000 });
    for (expected, fault) in [
        (NotTested, jump(5, 11, 100)),
        (NotTested, jump(40, 60, -100)),
        (NotTested, nemesis(5, "start-clock-skew", skew)),
        (Failed, jump(40, 60, -5)),
        (Failed, jump(1, 5, 100)),
        (Failed, jump(55, 60, -100)),
    ] {
        assert_is(expected, &[put(10, "v", 2), get(50, Some("v")), fault]);
    }
    assert_with(json!({}), NotTested, &[put(1, "v", 2), get(30, Some("v"))]);
    assert_with(json!({}), Failed, &[put(1, "v", 2), get(40, Some("v"))]);
}
