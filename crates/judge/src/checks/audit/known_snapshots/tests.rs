//! Failed snapshots and stray peers: with the signs of a known bug, with others, and without any.

use crate::checks::{
    audit::tests::sample,
    tests::samples::{Run, nemesis, traffic},
};
use findings::Kind;
use serde_json::{Value, json};

/// store-4 cannot apply a snapshot of region 7 just after a rotation. `changes` replace fields.
fn failure(at_s: u64, changes: &Value) -> Vec<Value> {
    let mut failed = json!({
        "store": 4, "region": 7, "error": "invalid checksum 1 for snapshot cf file a, expected 2",
        "waiting-peer": 9, "since-rotation-ms": 3
    });
    for (field, value) in changes.as_object().expect("an object") {
        failed[field] = value.clone();
    }
    nemesis(at_s, "audit", json!({ "failed-snapshot": failed }))
}

/// A round whose census finds this flaw in region 7 on store-4.
fn census(flaw: &str) -> Run {
    let left =
        json!({ "flaw": flaw, "region": 7, "store": 4, "sentence": "odd", "lasted-ms": 99_000 });
    let report = json!({ "part": "census", "seen": { "polled": { "count": 3, "left": [left] } } });
    sample().complete.with(&traffic()).with(&nemesis(680, "audit", json!({ "report": report })))
}

pub(crate) fn key_race() -> Run {
    Run::default().with(&traffic()).with(&failure(690, &json!({})))
}

pub(crate) fn kept_peer() -> Run {
    census("stray-replica").with(&failure(690, &json!({})))
}

/// The bug that excuses each finding of a kind. It must have added its evidence.
fn excuses(run: &Run, kind: Kind) -> Vec<Option<String>> {
    let assessed = run.assess();
    let excuse = |finding: &findings::Finding| {
        assert_eq!(finding.evidence.len(), 1 + usize::from(finding.known.is_some()));
        finding.known.clone()
    };
    assessed.of_kind(kind).map(excuse).collect()
}

#[test]
fn only_a_wrong_checksum_just_after_a_rotation_is_the_race() {
    for changes in [
        json!({ "since-rotation-ms": null }),
        json!({ "since-rotation-ms": 1_001 }),
        json!({ "error": "invalid size 1 for snapshot cf file a, expected 2" }),
        json!({ "error": "Corruption: Bad table magic number" }),
    ] {
        let run = key_race().with(&failure(691, &changes));
        let expected = [None, Some("data-key-race".to_owned())];
        assert_eq!(excuses(&run, Kind::Violation), expected, "{changes}");
    }
}

#[test]
fn only_the_peer_that_waits_for_a_failed_snapshot_is_known_to_stay() {
    let known = [Some("failed-snapshot-keeps-peer".to_owned())];
    assert_eq!(excuses(&kept_peer(), Kind::Stall), known);
    assert_eq!(excuses(&census("stray-replica"), Kind::Stall), [None]);
    for (flaw, changes) in [
        ("stray-replica", json!({ "waiting-peer": null })),
        ("stray-replica", json!({ "store": 5 })),
        ("stray-replica", json!({ "region": 8 })),
        ("wrong-replica", json!({})),
    ] {
        let run = census(flaw).with(&failure(690, &changes));
        assert_eq!(excuses(&run, Kind::Stall), [None], "{flaw} {changes}");
    }
}

#[test]
fn a_kept_peer_does_not_excuse_the_failure_of_its_snapshot() {
    let run = census("stray-replica").with(&failure(690, &json!({ "since-rotation-ms": null })));
    assert!(excuses(&run, Kind::Stall)[0].is_some());
    assert_eq!(excuses(&run, Kind::Violation), [None]);
}
