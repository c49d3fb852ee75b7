//! Real TiKV responds to all of the audit's requests, and comes to rest.

use super::execution::{kept_on_failure, programs};
use evidence::records::audit::Part;
use plan::Plan;
use std::fs;

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn a_test_gets_the_parts_that_read_and_a_round_gets_all() {
    let test = format!(
        "test --target binaries {} --nemesis none --stores 4 --workload txn-register --keys 10 \
         --api-version 2 --prefix rounds/1/ --regions 4 --concurrency 4 --rate 30 --time 8",
        programs()
    );
    kept_on_failure(|place| {
        let passed = || {
            place
                .judgement()
                .reports
                .audit
                .expect("an audit")
                .passed
                .into_keys()
                .collect::<Vec<_>>()
        };
        let output = place.expect(&test, 0);
        assert_eq!(passed(), [Part::Census, Part::Placement, Part::Watermark], "{output}");

        let stored = fs::read(place.latest().join("plan.json")).expect("a plan");
        let mut plan = Plan::parse(&stored).expect("a plan");
        plan.make_round("rounds/".into());
        fs::write(place.at("round.json"), plan.to_json().expect("JSON")).expect("written");
        let output = place.expect(&format!("replay round.json {}", programs()), 0);
        assert_eq!(passed(), Part::ALL, "{output}");
        assert!(place.judgement().came_to_rest(), "{output}");
    });
}
