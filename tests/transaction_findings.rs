//! The evidence for transaction anomalies, from a run to its verdict, summary and report.

use crate::place::Place;
use serde_json::Value;
use std::fs;

#[test]
fn a_lost_update_shows_its_cycle_timestamps_and_stores() {
    let place = Place::new();
    let (code, said) = place.run(
        "simulate --workload bank --txn-mode optimistic --defect conflict-unchecked --nemesis none \
         --stores 3 --time 1 --rate 100 --keys 3 --seed 2",
    );
    assert_eq!(code, Some(1), "{said}");
    let read = |name| fs::read_to_string(place.latest().join(name)).expect(name);
    let verdict: Value = serde_json::from_str(&read("verdict.json")).expect("JSON");
    let page = read("report.html");
    let details = place.expect("check runs/latest --details", 1);
    let cycle = &verdict["checked"]["transactions"]["anomalies"][0]["cycle"];
    assert!(cycle[0]["kind"] == "rw" && cycle[1]["kind"] == "ww", "{cycle}");
    assert!(page.contains("Dependency cycle"));
    for txn in verdict["transaction-evidence"][0]["transactions"].as_array().expect("evidence") {
        assert!(txn["served-by"][0]["store"].is_u64(), "{txn}");
        for ts in ["start-ts", "commit-ts"].map(|name| txn[name].as_str().expect(name)) {
            assert!(details.contains(ts) && page.contains(ts), "{ts}: {details}");
        }
    }
    for label in ["example", "why?", "cycle", "rule"] {
        assert!(said.lines().any(|line| line.starts_with(label)), "{label}: {said}");
    }
}
