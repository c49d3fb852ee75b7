//! Answers of the clients on a healthy cluster, over region bounds, limits and splits.

use super::fake::FakeCluster;
use super::{PATIENCE, both, bytes, direct, get, not_applied, ok, put};
use client::{Cause, RawKv};
use histories::{Answer, Operation};

#[tokio::test]
async fn every_operation_is_answered_over_three_regions() {
    for (_cluster, client) in both(false).await {
        let client = client.as_ref();
        let value = |text: &str| Some(text.as_bytes().to_vec());
        assert_eq!(ok(client, get("a")).await, Answer::Got(None));
        assert_eq!(ok(client, put("a", "1")).await, Answer::Done);
        assert_eq!(ok(client, get("a")).await, Answer::Got(value("1")));
        let pairs = vec![("h".into(), "2".into()), ("z".into(), "3".into())];
        assert_eq!(ok(client, Operation::BatchPut { pairs }).await, Answer::Done);
        let keys = bytes(&["z", "b", "a", "h"]);
        assert_eq!(
            ok(client, Operation::BatchGet { keys: keys.clone() }).await,
            Answer::GotBatch(
                keys.into_iter().zip([value("3"), None, value("1"), value("2")]).collect()
            )
        );
        let scan = |reverse, key_only| Operation::Scan {
            start: vec![],
            end: None,
            limit: 10,
            reverse,
            key_only,
        };
        assert_eq!(
            ok(client, scan(false, true)).await,
            Answer::ScannedKeys(bytes(&["a", "h", "z"]))
        );
        assert_eq!(
            ok(client, scan(true, false)).await,
            Answer::Scanned(
                bytes(&["z", "h", "a"]).into_iter().zip(bytes(&["3", "2", "1"])).collect()
            )
        );
        assert_eq!(ok(client, Operation::Delete { key: "h".into() }).await, Answer::Done);
        let keys = bytes(&["a", "z"]);
        assert_eq!(ok(client, Operation::BatchDelete { keys }).await, Answer::Done);
        assert_eq!(ok(client, scan(false, true)).await, Answer::ScannedKeys(vec![]));
        ok(client, put("b", "4")).await;
        ok(client, put("i", "5")).await;
        ok(client, put("q", "6")).await;
        let range = Operation::DeleteRange { start: "c".into(), end: Some("q".into()) };
        assert_eq!(ok(client, range).await, Answer::Done);
        assert_eq!(ok(client, scan(false, true)).await, Answer::ScannedKeys(bytes(&["b", "q"])));
    }
}

#[tokio::test]
async fn cas_says_what_was_there_and_delete_range_is_refused_beside_it() {
    for (cluster, client) in both(true).await {
        let client = client.as_ref();
        let cas = |expected: Option<&str>, new: &str| Operation::Cas {
            key: "k".into(),
            expected: expected.map(|text| text.as_bytes().to_vec()),
            new: new.into(),
        };
        let answer = |swapped, previous: Option<&str>| Answer::Cas {
            swapped,
            previous: previous.map(|text| text.as_bytes().to_vec()),
        };
        assert_eq!(ok(client, cas(None, "1")).await, answer(true, None));
        assert_eq!(ok(client, cas(None, "2")).await, answer(false, Some("1")));
        assert_eq!(ok(client, cas(Some("1"), "2")).await, answer(true, Some("1")));
        ok(client, Operation::BatchDelete { keys: bytes(&["k"]) }).await;
        assert_eq!(ok(client, get("k")).await, Answer::Got(None));
        ok(client, put("k", "3")).await;
        let range = Operation::DeleteRange { start: vec![], end: None };
        let reply = client.execute(&range, PATIENCE).await;
        assert_eq!(not_applied(&reply), Cause::RefusedByClient);
        assert_eq!(cluster.state().data.len(), 1);
    }
}

#[tokio::test]
async fn scans_keep_bounds_limits_and_order_over_region_bounds() {
    let cluster = FakeCluster::start().await;
    let client = direct(&cluster, false);
    let letters: Vec<Vec<u8>> = (b'a'..=b'z').map(|letter| vec![letter]).collect();
    cluster.state().data.extend(letters.iter().map(|key| (key.clone(), key.clone())));
    for (start, end) in [
        ("", None),
        ("c", Some("x")),
        ("g", Some("p")),
        ("f", Some("g")),
        ("p", None),
        ("m", Some("b")),
    ] {
        for limit in [0, 1, 5, 9, 10_000] {
            for reverse in [false, true] {
                let (start, end) =
                    (start.as_bytes().to_vec(), end.map(|end| end.as_bytes().to_vec()));
                let mut expected: Vec<Vec<u8>> = letters
                    .iter()
                    .filter(|key| **key >= start && end.as_ref().is_none_or(|end| *key < end))
                    .cloned()
                    .collect();
                if reverse {
                    expected.reverse();
                }
                expected.truncate(limit as usize);
                let scan = Operation::Scan { start, end, limit, reverse, key_only: true };
                assert_eq!(
                    ok(&client, scan.clone()).await,
                    Answer::ScannedKeys(expected),
                    "{scan:?}"
                );
            }
        }
    }
}

#[tokio::test]
async fn a_scan_longer_than_a_page_misses_and_repeats_nothing() {
    let cluster = FakeCluster::start().await;
    let client = direct(&cluster, false);
    let keys: Vec<Vec<u8>> = (0..2500).map(|n| format!("k{n:05}").into_bytes()).collect();
    cluster.state().data.extend(keys.iter().map(|key| (key.clone(), vec![1])));
    for reverse in [false, true] {
        let scan =
            Operation::Scan { start: vec![], end: None, limit: 10_240, reverse, key_only: true };
        let mut expected = keys.clone();
        if reverse {
            expected.reverse();
        }
        assert_eq!(ok(&client, scan).await, Answer::ScannedKeys(expected));
    }
}

#[tokio::test]
async fn a_scan_goes_on_after_a_leader_moved_and_a_region_split() {
    let cluster = FakeCluster::start().await;
    let client = direct(&cluster, false);
    let scan =
        || Operation::Scan { start: vec![], end: None, limit: 100, reverse: false, key_only: true };
    cluster.state().data.extend(bytes(&["a", "h", "l", "z"]).into_iter().map(|key| (key, vec![1])));
    let all = Answer::ScannedKeys(bytes(&["a", "h", "l", "z"]));
    assert_eq!(ok(&client, scan()).await, all);
    cluster.state().leaders.insert(3, 1);
    cluster.set_regions(&[(1, "", "g", 1), (4, "g", "k", 2), (2, "k", "p", 2), (3, "p", "", 1)]);
    cluster.state().leaders.insert(4, 2);
    assert_eq!(ok(&client, scan()).await, all);
}

#[tokio::test]
async fn varied_requests_differ_only_on_the_wire() {
    for (varies, on_the_wire) in [(false, (6, 0)), (true, (7, 2))] {
        let cluster = FakeCluster::start().await;
        let client = direct(&cluster, false);
        if varies {
            client.vary_requests();
        }
        let pairs = vec![(b"a".to_vec(), Vec::new()), (b"b".to_vec(), b"1".to_vec())];
        for _ in 0..3 {
            ok(&client, Operation::BatchPut { pairs: pairs.clone() }).await;
            assert_eq!(ok(&client, get("b")).await, Answer::Got(Some("1".into())));
        }
        for reverse in [false, true].repeat(3) {
            let end = Some("c".into());
            let scan =
                Operation::Scan { start: "a".into(), end, limit: 1, reverse, key_only: false };
            let first = pairs[usize::from(reverse)].clone();
            assert_eq!(ok(&client, scan).await, Answer::Scanned(vec![first]));
        }
        let state = cluster.state();
        assert_eq!((state.batched_pairs, state.batch_scans), on_the_wire);
    }
}
