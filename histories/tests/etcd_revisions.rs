//! etcd's revisions and conditions: which responses are impossible, and which are left unchecked.

use std::collections::BTreeMap;

use histories::{ReadOptions, source};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

fn put(key: &str) -> Value {
    json!({"Type": "put-operation", "Put": {"Key": key, "Value": {"Value": "v"}}})
}

fn delete(key: &str) -> Value {
    json!({"Type": "delete-operation", "Delete": {"Key": key}})
}

/// A transaction of one operation, which deletes a key if it is a delete.
fn txn(operation: &Value, revision: i64) -> Value {
    json!({
        "Input": {"Type": "txn", "Txn": {"OperationsOnSuccess": [operation]}},
        "Output": {"Txn": {"Results": [{"Deleted": 1}]}, "Revision": revision},
    })
}

/// A put of a key if its `ModRevision` is the expected one.
fn compare(key: &str, expected: i64, has_passed: bool, revision: i64) -> Value {
    let mut record = txn(&put(key), revision);
    record["Input"]["Txn"]["Conditions"] = json!([{"Key": key, "ExpectedRevision": expected}]);
    record["Output"]["Txn"]["Failure"] = json!(!has_passed);
    record
}

fn get(key: &str, modified: i64, revision: i64) -> Value {
    let pair = json!({"Key": key, "Value": {"Value": "v"}, "ModRevision": modified});
    let pairs = Vec::from_iter((modified > 0).then_some(pair));
    json!({
        "Input": {"Type": "range", "Range": {"Start": key}},
        "Output": {"Range": {"KVs": pairs}, "Revision": revision},
    })
}

fn lost(mut record: Value) -> Value {
    record["Output"] = json!({"Error": "timeout"});
    record
}

fn with(mut record: Value, path: &[&str], value: Value) -> Value {
    *path.iter().fold(&mut record, |it, name| &mut it[*name]) = value;
    record
}

/// The impossible responses and the parts left out. Records without times are serial.
fn checked(records: &[Value]) -> (Vec<String>, String) {
    let line = |(at, record): (u64, &Value)| {
        let mut all = json!({"ClientId": at, "Call": 10 * at, "Return": 10 * at + 5});
        all.as_object_mut().expect("a map").extend(record.as_object().expect("a map").clone());
        all.to_string() + "\n"
    };
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(file.path(), (1..).zip(records).map(line).collect::<String>()).expect("written");
    let source = source::stream(file.path(), ReadOptions::default()).expect("a report");
    let sentences = source.impossible_responses().iter().map(|it| it.sentence.clone()).collect();
    let left_out = source.header.fields.get("left-out").and_then(Value::as_str).unwrap_or_default();
    let left_out = left_out.to_owned();
    source.visit(|_| Ok::<(), histories::ReadError>(())).expect("well-formed");
    (sentences, left_out)
}

#[test]
fn responses_that_contradict_acknowledged_writes_are_impossible() {
    let overlapping = |record| with(record, &["Call"], json!(0));
    for (third, words) in [
        (get("a", 2, 2), "line 2 had already returned revision 3"),
        (txn(&put("c"), 3), "the write on line 3 has revision 3, but the response on line 2"),
        (overlapping(txn(&put("c"), 3)), "so has the write on line 2"),
        (compare("b", 2, true, 4), "passed its condition that b has ModRevision 2"),
        (compare("b", 2, true, 9), "line 2 had put that key at revision 3"),
        (compare("a", 0, true, 4), "passed its condition that a is absent"),
        (compare("c", 2, true, 4), "no acknowledged write had put that key"),
        (compare("a", 7, true, 6), "it saw revision 5"),
        (compare("a", 2, false, 3), "failed its condition"),
        (get("b", 2, 3), "returned b with ModRevision 2"),
    ] {
        let (sentences, _) = checked(&[txn(&put("a"), 2), txn(&put("b"), 3), third]);
        assert!(matches!(&sentences[..], [only] if only.contains(words)), "{words}: {sentences:?}");
    }
}

#[test]
fn what_the_revisions_do_not_decide_is_left_out() {
    let by_version = json!([{"Key": "a", "ExpectedRevision": 0, "ExpectedVersion": 1}]);
    let condition = "1 transaction's condition";
    for (rest, left_out) in [
        (vec![compare("a", 2, true, 3), compare("a", 2, false, 3)], ""),
        (vec![txn(&delete("a"), 3), compare("a", 0, true, 4)], ""),
        (vec![with(get("a", 0, 1), &["Call"], json!(15))], ""),
        (vec![lost(txn(&delete("a"), 3)), compare("a", 0, true, 4)], condition),
        (vec![lost(txn(&put("a"), 3)), compare("a", 3, true, 4)], condition),
        (vec![lost(txn(&put("a"), 3)), compare("a", 2, false, 3)], condition),
        (vec![compare("a", 9, true, 0)], condition),
        (vec![with(txn(&put("a"), 3), &["Input", "Txn", "Conditions"], by_version)], condition),
        (
            vec![with(get("a", 0, 1), &["Input", "Range", "Serializable"], json!(true))],
            "1 read of an old revision",
        ),
    ] {
        let records = [vec![txn(&put("a"), 2)], rest].concat();
        assert_eq!(checked(&records), (Vec::new(), left_out.to_owned()), "{records:?}");
    }
}

/// The records of a correct etcd. Each request has a kind, a key, how far its expected revision is
/// off, and how much longer it is open.
fn correct(requests: &[(u8, &str, i64, u64)]) -> Vec<Value> {
    let (mut revision, mut keys) = (1, BTreeMap::new());
    let record = |(at, &(kind, key, off, slack)): (u64, &(u8, &str, i64, u64))| {
        let modified = keys.get(key).copied().unwrap_or(0);
        let (deletes, puts) = (kind == 1 && modified > 0, kind == 2 || kind == 3 && off == 0);
        revision += i64::from(deletes || puts);
        if deletes || puts {
            keys.insert(key.to_owned(), if puts { revision } else { 0 });
        }
        let record = match kind {
            0 => get(key, modified, revision),
            1 => {
                let results = json!([{"Deleted": u8::from(deletes)}]);
                with(txn(&delete(key), revision), &["Output", "Txn", "Results"], results)
            }
            2 => txn(&put(key), revision),
            _ => compare(key, (modified + off).abs(), (modified + off).abs() == modified, revision),
        };
        let record = with(record, &["Call"], json!(10 * at - slack));
        with(record, &["Return"], json!(10 * at + slack))
    };
    (10..).zip(requests).map(record).collect()
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 200, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default()
    })]

    #[test]
    fn a_correct_etcd_gives_no_impossible_response_whichever_are_lost(
        requests in prop::collection::vec(
            (0..4_u8, prop::sample::select(&["a", "b"][..]), prop::sample::select(&[0, 0, 1, -1][..]), 0..40_u64),
            1..30,
        ),
        losses in prop::collection::vec(prop::bool::weighted(0.2), 30),
    ) {
        let records = correct(&requests);
        prop_assert_eq!(checked(&records), (Vec::new(), String::new()));
        let lose = |(record, is_lost)| if is_lost { lost(record) } else { record };
        let records: Vec<Value> = records.into_iter().zip(losses).map(lose).collect();
        prop_assert_eq!(checked(&records).0, Vec::<String>::new());
    }
}
