//! The stored form of a header.

use crate::{Header, Promise, Record, records::observers::RaftFaultsReport};
use episodes::admin::Trace;
use plan::kind;
use serde_json::{Value, json};

fn read(fields: &Value) -> Header {
    Header::read(&histories::Header { fields: fields.as_object().expect("an object").clone() })
}

fn stored(header: &Header) -> String {
    Value::Object(header.to_stored().fields).to_string()
}

#[test]
fn fields_are_stored_in_a_fixed_order() {
    let range = json!({ "start": "k", "end": "l", "one-more": "kz" });
    let round = json!({
        "target": "a", "client": "direct", "atomic": "on", "workload": "register", "concurrency": 4,
        "op-timeout-ms": 9, "nemesis": [], "keys": 2, "seed": 1, "plan-hash": "b",
        "tool-version": "c", "planned": {}, "tool-commit": "d", "key-count": range,
        "change-feed": true, "raft-faults": true, "read-paths": true, "liveness": true,
        "replica-comparison": true, "tolerated-drift-ppm": 5, "split-at": ["m"], "scenario": {},
        "lock-waits": true, "range-deletes": true, "follower-reads": true, "audit": true,
        "admin": true, "records-end": true, "client-recovery": true, "timestamps": true,
        "recovery": true, "a-new-record": true, "modes": 1, "expiry-grace-ms": 2000,
        "paused-count": range, "requests": [], "sent-directly": [], "switched-off": [],
        "versions": [],
    });
    let search = json!({
        "workload-admin": true, "admin": true, "split-at": [], "audit": true, "records-end": true,
    });
    for fields in [round, search] {
        assert_eq!(stored(&read(&fields)), fields.to_string());
    }
    assert_eq!(stored(&Header::default()), "{}");
}

#[test]
fn a_field_of_another_shape_is_present_but_has_no_value() {
    let header = read(&json!({
        "client": "mine", "concurrency": null, "liveness": false, "requests": 7,
        "planned": { "kill-one": 2, "other": "many" }, "split-at": ["a", 1],
        "versions": [{ "component": "tikv", "version": "8" }, 3],
    }));
    assert_eq!((header.client.get(), header.client.as_str()), (None, Some("mine")));
    assert!(header.concurrency.is_present() && header.concurrency.get().is_none());
    assert!(!header.keys.is_present());
    assert!(header.promises(Promise::LIVENESS) && !header.promises(Promise::RECOVERY));
    assert!(header.goals().is_err());
    assert_eq!(header.planned.counts(), [("kill-one".to_owned(), 2)].into());
    assert_eq!(header.split_at.items().len(), 1);
    assert_eq!(header.tested_versions().len(), 1);
}

#[test]
fn a_kind_promises_the_evidence_that_its_check_looks_for() {
    for (kind, promises) in [
        (&kind::INTERLEAVINGS, &[Promise::EPISODES][..]),
        (&kind::RAW_SEQUENCES, &[Promise::EPISODES, Promise::RAW_SEQUENCES]),
        (&kind::ADMIN, &[Promise::ADMIN_SEARCH, Trace::PROMISE]),
        (&kind::RAFT_FAULTS, &[RaftFaultsReport::PROMISE]),
    ] {
        let mut header = Header::default();
        header.promise_kind(kind);
        let names: Vec<&str> = promises.iter().map(|promise| promise.name()).collect();
        assert_eq!(Vec::from_iter(header.to_stored().fields.keys()), names);
    }
}
