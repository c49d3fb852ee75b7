//! Processes with network namespaces of their own, on the built binary: faults are seen to act and
//! to be healed, and nothing is left.

use crate::{needs, place::Place, transcript::Transcript};
use histories::cluster_sample::Sample;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
};

/// Few keys, which are loaded quickly, and faults long enough for another leader.
const SMALL: &str = "--network namespaces --stores 3 --workload register --keys 20 --rate 30 --concurrency 4 \
                     --op-timeout 5 --nemesis-interval 1 --seed 1";

/// A place on a machine that can have such a network.
fn place() -> Place {
    needs::support_for("--network namespaces --nemesis none");
    Place::new()
}

/// Returns true if the leader of a region moved in the latest run, as PD saw it.
fn has_moved_a_leader(place: &Place) -> bool {
    let samples = fs::read_to_string(place.latest().join("cluster-samples.jsonl")).expect("read");
    let samples = samples.lines().filter_map(|line| serde_json::from_str::<Sample>(line).ok());
    let mut leaders: BTreeMap<u64, BTreeSet<u64>> = BTreeMap::new();
    for region in samples.flat_map(|sample| sample.regions) {
        leaders.entry(region.id).or_default().extend(region.leader);
    }
    leaders.values().any(|leaders| leaders.len() > 1)
}

#[test]
#[ignore = "needs root, iproute2 and nftables"]
fn an_embedded_leader_that_is_cut_off_is_replaced_and_comes_back() {
    let place = place();
    let arguments = "test --nemesis partition-leader,partition-one-way,lose-messages,slow-network";
    // A slow network drops nothing of a load that it can carry.
    let lengths = "--pause-ms-min 4000 --pause-ms-max 5000 --value-bytes 10000";
    let effects = [
        ("partition-leader", "dropped "),
        ("partition-one-way", "dropped "),
        ("lose-messages", "were lost and retransmitted"),
        ("slow-network", "KiB/s at most"),
    ];
    let said = place.valid_under(&format!("{arguments} {lengths} {SMALL}"), &effects);
    assert!(has_moved_a_leader(&place), "{said}");
}

#[test]
#[ignore = "needs root, iproute2 and nftables"]
fn real_programs_are_cut_off_and_killed_and_come_back_at_their_addresses() {
    let place = place();
    let arguments =
        format!("test {} --nemesis partition-leader,partition-pd,kill-one", place.programs());
    let lengths = "--pause-ms-min 4000 --pause-ms-max 5000";
    let effects = [("partition-leader", "dropped "), ("partition-pd", " to PD"), ("kill-one", "")];
    let said = place.valid_under(&format!("{arguments} {lengths} {SMALL}"), &effects);
    assert!(has_moved_a_leader(&place), "{said}");
}

/// The tester's interface goes with the namespace of its other end, which nothing but the tester
/// holds.
#[test]
#[ignore = "needs root, iproute2 and nftables"]
fn nothing_is_left_after_kill_9_of_the_tester() {
    let place = place();
    let lengths = "--time 600 --pause-ms-min 300000 --pause-ms-max 300000";
    let mut tester = place.start(&format!("test --nemesis partition-leader {lengths} {SMALL}"));
    place.await_that("a fault", || place.said().contains("cut "));
    let servers = place.servers();
    let subnet =
        servers.iter().find_map(|line| line.split("--addr=198.19.").nth(1)?.split('.').next());
    let subnet = subnet.unwrap_or_else(|| panic!("{servers:?}"));
    // Another run may take the name at once, but not the number.
    let file = format!("/sys/class/net/jepsen-tikv-{subnet}/ifindex");
    let number = fs::read_to_string(&file).expect("the interface");
    kill(Pid::from_raw(tester.id().cast_signed()), Signal::SIGKILL).expect("it runs");
    tester.wait().expect("it can be waited for");
    place.await_that("the end of all processes", || place.servers().is_empty());
    let is_gone = || fs::read_to_string(&file).ok().as_ref() != Some(&number);
    place.await_that("the end of the interface", is_gone);
}

#[test]
#[ignore = "needs root, iproute2 and nftables"]
fn faults_and_targets_without_namespaces_are_refused() {
    needs::support_for("--network namespaces --nemesis none");
    insta::assert_snapshot!(Transcript::of_usage_errors(&[
        "test --network namespaces --nemesis delay-messages",
        "test --network namespaces --nemesis none --target attach --pd 127.0.0.1:1 --allow-faults",
    ]));
}
