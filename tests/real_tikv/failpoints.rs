//! Failpoints on real TiKV: a delay and a crash for each kind of trigger, and the user's own.

use super::{case::Case, execution};
use crate::place::Place;
use nemesis::FaultKind::Failpoint;
use serde_json::Value;

pub const DELAYS: Case = Case {
    name: "failpoint_delays",
    flags: "--workload bank --keys 8 --async-commit",
    faults: &[
        (Failpoint, "point=before-set-lock-in-memory whom=leader delay_ms=50", "delayed by 50 ms"),
        (Failpoint, "point=apply_before_commit_merge delay_ms=300", "delayed by 300 ms"),
        (Failpoint, "point=apply_snap_cleanup_range delay_ms=300", "delayed by 300 ms"),
    ],
};

const CRASHES: Case = Case {
    name: "failpoint_crashes",
    flags: "--workload register",
    faults: &[
        (Failpoint, "point=raft_between_save delay_ms=null", "crashed at raft_between_save"),
        (Failpoint, "point=apply_before_split delay_ms=null", "crashed at apply_before_split"),
        (Failpoint, "point=region_apply_snap_before_write delay_ms=null", "crashed at region_"),
    ],
};

#[test]
#[ignore = "needs real binaries with failpoints in TIKV_SERVER and PD_SERVER"]
fn delays_are_hit() {
    execution::run(&DELAYS);
}

#[test]
#[ignore = "needs real binaries with failpoints in TIKV_SERVER and PD_SERVER"]
fn crashes_are_hit_and_are_no_findings() {
    execution::run(&CRASHES);
}

#[test]
#[ignore = "needs real binaries with failpoints in TIKV_SERVER and PD_SERVER"]
fn own_points_are_set_again_after_their_crash_and_a_misspelt_one_is_not_valid() {
    let place = Place::new();
    let (tikv, pd) = (execution::binary("TIKV_SERVER"), execution::binary("PD_SERVER"));
    let (code, said) = place.run(&format!(
        "test --target binaries --tikv-server {tikv} --pd-server {pd} --stores 3 --keys 20 \
         --rate 60 --time 60 --nemesis none --failpoint raftkv_async_write=300*off->panic \
         --failpoint no_such_point=sleep(1)"
    ));
    assert_eq!(code, Some(2), "{said}");
    let verdict = std::fs::read(place.latest().join("verdict.json")).expect("a verdict");
    let verdict: Value = serde_json::from_slice(&verdict).expect("JSON");
    let (crashing, misspelt) = (&verdict["modes"][0], &verdict["modes"][1]);
    assert!(crashing["times"].as_u64() > Some(0) && crashing["tries"].as_u64() > Some(3), "{said}");
    assert_eq!(misspelt["times"], 0);
    assert_eq!(verdict["reasons"].as_array().map(Vec::len), Some(1), "{said}");
}
