//! A cluster with fewer stores than PD wants replicas, such as tidb-operator's starter cluster.

use super::{SMALL, servers::Servers};
use crate::place::Place;

#[test]
#[ignore = "long: runs real clusters"]
fn a_cluster_of_one_store_is_tested_and_keeps_its_setting() {
    let (servers, place) = (Servers::stand_ins_with(1), Place::new());
    let attach = format!("--target attach --pd {} --allow-faults", servers.pd);
    place.expect(&format!("target-check {attach}"), 0);
    let test = format!("test {attach} {SMALL} --workload register --time 3 --nemesis");
    let said = place.expect(&format!("{test} none"), 0);
    assert!(said.contains("1 store, 1 replica"), "{said}");
    place.expect(&format!("{test} replicas"), 64);
    assert_eq!(servers.runtime.block_on(servers.http().max_replicas()).expect("a setting"), 3);
}
