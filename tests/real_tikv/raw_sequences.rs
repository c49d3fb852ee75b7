//! The steps of raw sequences that the embedded cluster lacks.

use super::execution::{kept_on_failure, programs};
use serde_json::{Value, json};

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn data_survives_files_and_a_setting_that_the_store_refuses() {
    kept_on_failure(|place| {
        let published = include_str!("../../docs/plans/key-ttl-panic.json");
        let mut plan: Value = serde_json::from_str(published).expect("JSON");
        plan["kind"]["raw-sequences"]["sequences"][0]["steps"] = json!([
            {"step": "import", "count": 4, "bytes": 8},
            {"step": "backup", "count": 4},
            {"step": "put", "bytes": 8},
            {"step": "flush"},
            {"step": "restore"},
            {"step": "compact"},
            {"step": "restart", "setup": {"format": "v1-ttl"}},
            {"step": "scan", "count": 4},
        ]);
        std::fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
        let (code, said) = place.run(&format!("replay plan.json {}", programs()));
        assert_eq!(code, Some(0), "{said}");
        let totals = place.judgement().reports.interleavings.expect("totals").totals;
        assert_eq!(totals.untested, ["restart (refused)"], "{said}");
    });
}

/// With a twentieth of its keys, the read ends before the compaction even on a debug build.
#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn a_quick_read_is_held_until_gc_has_passed_it() {
    kept_on_failure(|place| {
        let published = include_str!("../../docs/plans/gc-during-read.json");
        let mut plan: Value = serde_json::from_str(published).expect("JSON");
        plan["kind"]["raw-sequences"]["sequences"][0]["steps"][1]["during"]["during"]["times"] =
            json!(1);
        std::fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
        let (code, said) = place.run(&format!("replay plan.json {}", programs()));
        assert!(code == Some(1) && said.contains("1. gc-during-read"), "{said}");
    });
}
