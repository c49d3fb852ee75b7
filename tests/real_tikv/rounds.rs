//! `fuzz --probe rounds`, whose clusters need settings and calls that the stand-ins lack.

use super::execution::{kept_on_failure, programs};

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn a_search_of_rounds_alone_passes() {
    kept_on_failure(|place| {
        let flags = "--probe rounds --runs 2 --jobs 1 --seed 1";
        let said = place.expect(&format!("fuzz --target binaries {} {flags}", programs()), 0);
        assert!(said.contains("tested   0 of ") && !said.contains(" and 0 rounds"), "{said}");
    });
}
