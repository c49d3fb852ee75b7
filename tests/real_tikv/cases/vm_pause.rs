//! The pause of a virtual machine causes a stale read, unless the stores have no leases.

use crate::{place::Place, real_tikv::execution::binary};
use serde_json::{Value, json};

const PLAN: &str = include_str!("../../../docs/plans/lease-after-vm-pause.json");

fn replay(settings: &[&str]) -> (Place, Option<i32>) {
    let (place, tikv, pd) = (Place::new(), binary("TIKV_SERVER"), binary("PD_SERVER"));
    let mut plan: Value = serde_json::from_str(PLAN).expect("a plan");
    plan["config"]["target"]["settings"] = json!(settings);
    std::fs::write(place.at("plan.json"), plan.to_string()).expect("written");
    let (code, output) =
        place.run(&format!("replay plan.json --tikv-server {tikv} --pd-server {pd}"));
    println!("{output}");
    assert!(place.confirmed("pause-vm").concat().contains("its clock stood still"));
    (place, code)
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn every_finding_is_the_known_bug() {
    let (place, code) = replay(&[]);
    assert_eq!(code, Some(1));
    for finding in place.judgement().findings {
        assert_eq!(finding.known.as_deref(), Some("lease-after-vm-pause"), "{finding:?}");
    }
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn stores_without_leases_serve_no_stale_read() {
    assert_eq!(replay(&["raftstore.raft-store-max-leader-lease=0s"]).1, Some(0));
}
