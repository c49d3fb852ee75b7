//! A partitioned leader with a slow clock serves stale reads, but only beyond the tolerated drift.

use crate::{place::Place, real_tikv::execution::binary};

const PLAN: &str = include_str!("../../../docs/plans/lease-drift.json");
const NOTE: &str = "exceeded TiKV's assumption";

fn replay(plan: &str) -> (Place, Option<i32>, String) {
    let (place, tikv, pd) = (Place::new(), binary("TIKV_SERVER"), binary("PD_SERVER"));
    std::fs::write(place.0.path().join("plan.json"), plan).expect("written");
    let (code, output) =
        place.run(&format!("replay plan.json --tikv-server {tikv} --pd-server {pd}"));
    println!("{output}");
    assert!(place.confirmed("clock-skew").concat().contains("'s clock ended"));
    assert!(!place.confirmed("partition-leader").is_empty());
    (place, code, output)
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn excessive_drift_causes_a_stale_read() {
    let (place, code, output) = replay(PLAN);
    assert_eq!(code, Some(1));
    assert!(judge::failure_names(&place.judgement().findings).contains("stale read"));
    assert!(output.contains(NOTE));
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn tolerated_drift_causes_none() {
    let (_, code, output) = replay(&PLAN.replace("-900000", "-50000"));
    assert_eq!(code, Some(0));
    assert!(!output.contains(NOTE));
}
