//! A busy store with a stale peer, and without one.

use crate::checks::tests::samples::{Run, liveness, nemesis, traffic};
use serde_json::json;

/// store-6 stays busy, and the census finds this peer on a store.
pub fn busy(store: u64, peer: &str) -> Run {
    let wait = json!({ "check": "busy", "waited-ms": 80_000, "stalled-ms": 80_000,
        "missing": "store-6 still reports to PD that it is busy" });
    let timing = &liveness().events[1]["value"]["setup"]["timing"];
    let left = json!({ "flaw": "stray-replica", "region": 7, "store": store, "lasted-ms": 2000,
        "sentence": format!("store-{store} has {peer} of region 7, but PD lists none there") });
    let census = json!({ "part": "census", "seen": { "polled": { "count": 3, "left": [left] } } });
    liveness()
        .with(&traffic())
        .with(&nemesis(390, "liveness", json!({ "wait": wait })))
        .with(&nemesis(391, "audit", json!({ "timers": { "timing": timing } })))
        .with(&nemesis(394, "audit", json!({ "report": census })))
}

#[test]
fn only_a_stale_peer_of_the_busy_store_is_the_cause() {
    for (store, peer, expected) in
        [(6, "peer 9", true), (4, "peer 9", false), (6, "uninitialised peer 9", false)]
    {
        let assessed = busy(store, peer).assess();
        let stall = assessed.of_kind(findings::Kind::Stall).next().expect("a stall");
        assert_eq!(stall.cause.is_some(), expected, "{peer} on store-{store}");
    }
}
