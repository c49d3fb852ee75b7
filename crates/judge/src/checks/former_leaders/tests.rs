//! Store 1 leads, and is paused from second 10 to second 20.

use crate::checks::tests::samples::{Run, pair, pause};
use serde_json::{Value, json};

const SECOND: u64 = 1_000_000_000;

/// A request of a client of its own to one store, from one second to another.
fn request(f: &str, store: u64, [from_s, to_s]: [u64; 2]) -> Vec<Value> {
    let value = if f == "put" { json!(format!("{from_s}")) } else { Value::Null };
    let key = format!("{f}{from_s}").into();
    let mut events = pair(from_s, &from_s.into(), f, &key, [value.clone(), value]);
    let (begin, end) = (from_s * SECOND, to_s * SECOND + 1);
    events[1]["time"] = end.into();
    events[1]["attempts"] = json!([{ "store": store, "region": 9, "begin": begin, "end": end }]);
    events
}

fn met(requests: &[Vec<Value>]) -> Value {
    let run = Run::default().with(&request("put", 1, [5, 5])).with(&pause(10, 20));
    let checks = run.with(&requests.concat()).assess().checks;
    json!(checks.iter().find(|it| it.check == super::NAME).map(|it| &it.covered))
}

#[test]
fn a_request_counts_if_it_waits_for_a_leader_whose_successor_has_taken_a_write() {
    let successor = request("put", 2, [13, 13]);
    let waiting =
        [request("get", 1, [14, 21]), request("get", 1, [15, 21]), request("put", 1, [16, 21])];
    assert_eq!(met(&[&[successor][..], &waiting].concat()), json!({ "get": 2, "put": 1 }));
    assert_eq!(met(&waiting), Value::Null);
}

#[test]
fn a_request_does_not_count_if_it_is_early_or_late_or_given_up_or_for_another_store() {
    for (store, seconds) in [(1, [12, 21]), (1, [21, 22]), (1, [14, 19]), (3, [14, 21])] {
        let requests = [request("put", 2, [13, 13]), request("get", store, seconds)];
        assert_eq!(met(&requests), Value::Null, "{store} {seconds:?}");
    }
}

#[test]
fn a_store_that_had_been_replaced_before_its_pause_is_no_former_leader() {
    let moved = [request("put", 2, [7, 7]), request("put", 3, [13, 13])];
    assert_eq!(met(&[&moved[..], &[request("get", 1, [14, 21])]].concat()), Value::Null);
}
