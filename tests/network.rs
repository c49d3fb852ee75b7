//! Faults of the network and of PD on real processes, on the built binary. Each has its effect; a
//! correct cluster is valid under all of them, and leaders that do not confirm their leadership are
//! caught. `every_fault.rs` ends the tester in other ways.

use crate::{
    place::{
        Place,
        tested::{LONG_TIME, is_invalid, is_tested},
    },
    transcript::Transcript,
};
use judge::RunVerdict;
use serde_json::{Value, json};
use std::fs;

/// Few keys, which are loaded quickly, and faults long enough to be noticed.
const SMALL: &str = "--keys 20 --rate 40 --concurrency 4 --op-timeout 5 --pause-ms-min 1500 --pause-ms-max 2500 \
                     --nemesis-interval 1 --seed 1";

#[test]
#[ignore = "long: runs real clusters"]
fn a_correct_cluster_is_valid_under_every_partition() {
    let place = Place::new();
    let kinds = "partition-one,partition-leader,partition-halves,partition-ring,\
                 partition-bridge,partition-one-way,partition-pd";
    let test = format!("test --nemesis {kinds} --stores 4 {SMALL} --workload register");
    let expected: Vec<(&str, &str)> = kinds
        .split(',')
        .map(|kind| (kind, if kind == "partition-pd" { " to PD" } else { "held back " }))
        .collect();
    let said = place.valid_under(&test, &expected);
    assert!(said.contains("cut PD off from stores 1–4"), "{said}");
    assert!(said.contains("healed the network: "), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_correct_cluster_is_valid_under_bad_weather_and_without_pd() {
    let place = Place::new();
    let kinds = "delay-messages,lose-messages,slow-network,pause-pd,kill-pd";
    let test = format!("test --nemesis {kinds} --stores 3 {SMALL} --workload register");
    let effects = [
        ("delay-messages", "messages took"),
        ("lose-messages", "were lost and retransmitted"),
        ("slow-network", "KiB/s at most"),
        ("pause-pd", "PD was paused"),
        ("kill-pd", "PD was down"),
    ];
    let said = place.valid_under(&test, &effects);
    assert!(said.contains("restarted PD"), "{said}");
}

const OF_PD_LEADER: [(&str, &str); 4] = [
    ("pause-pd-leader", " was paused"),
    ("kill-pd-leader", " was down"),
    ("partition-pd-leader", "held back "),
    ("transfer-pd-leader", " leads PD instead of "),
];

/// The clients are the crate tikv-client's, which follow the leader by themselves.
#[test]
#[ignore = "long: runs real clusters"]
fn a_correct_cluster_is_valid_while_its_pds_change_their_leader() {
    let place = Place::new();
    let kinds = OF_PD_LEADER.map(|(kind, _)| kind).join(",");
    let test = format!("test --pd-count 3 --nemesis {kinds} --stores 3 {SMALL}");
    place.valid_under(&test, &OF_PD_LEADER);
    let verdict = place.verdict_json();
    assert!(verdict["timestamps"]["given"].as_u64() > Some(50), "{}", verdict["timestamps"]);
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_pd_that_forgets_its_timestamps_is_caught() {
    let place = Place::new();
    let test = "test --nemesis kill-pd --stores 3 --defect timestamps-go-back";
    let said = place.catches(&format!("{test} {SMALL}"));
    let timestamps = place.judgement().reports.timestamps.clone().expect("timestamps");
    assert!(timestamps.broken > 0 && !timestamps.examples.is_empty(), "{said}");
}

/// A leader that is cut off steps down when it has missed its followers for an election timeout.
/// Another leader is elected at about the same time, so most partitions have no time with two
/// leaders. A slow clock makes that time last for seconds.
#[test]
#[ignore = "long: runs real clusters"]
fn leaders_that_do_not_confirm_their_leadership_are_caught_when_cut_off() {
    let place = Place::new();
    let round = |begin_ms: u64| {
        let skew = json!({"begin-ms": begin_ms, "fault": "clock-skew", "victim": "leader",
            "with": {"drift-ppm": -750_000, "wall-offset-ms": 0}, "length-ms": 7_000, "draw": 1});
        let cut = json!({"begin-ms": begin_ms + 200, "fault": "partition-leader",
            "length-ms": 6_500, "overlaps": true, "draw": 1});
        [skew, cut]
    };
    let flags = "--nemesis clock-skew,partition-leader --clock-drift 90 --defect stale-read \
                 --stores 3 --idle-clients 8 --op-timeout 500ms --keys 3 --rate 80 --seed 1";
    let schedule = (1_000..240_000).step_by(10_000).flat_map(round).collect();
    place.plan(&format!("{flags} {LONG_TIME}"), &schedule);
    let (code, said) = place.interrupt_when(place.start("replay plan.json"), is_invalid);
    assert_eq!(code, Some(1), "{said}");
    let judgement = place.judgement();
    assert_eq!(judgement.result(), RunVerdict::Invalid, "{said}");
    assert!(
        judgement.nemesis.faults.iter().any(|fault| fault.seen.name == "partition-leader"),
        "{said}"
    );
}

#[test]
#[ignore = "long: runs real clusters"]
fn real_programs_are_reached_through_the_proxy_by_their_own_flags() {
    let place = Place::new();
    let target = place.programs();
    let kinds = "partition-leader,partition-pd,pause-pd,kill-pd";
    let arguments = format!("test {target} --nemesis {kinds} --stores 3 {LONG_TIME} {SMALL}");
    let tester = place.start(&arguments);
    place.await_that("the stores", || place.servers().len() >= 4);
    for line in place.servers() {
        let value = |flag: &str| {
            let word = line.split(' ').find_map(|word| word.strip_prefix(flag));
            word.map(|word| word.trim_start_matches("http://").to_owned())
        };
        let own = value("--addr=").or_else(|| value("--client-urls=")).expect("an address");
        let called = value("--advertise-addr=").or_else(|| value("--advertise-client-urls="));
        assert_ne!(Some(own), called, "{line}");
    }
    let effects = [
        ("partition-leader", "held back "),
        ("partition-pd", " to PD"),
        ("pause-pd", "PD was paused"),
        ("kill-pd", "PD was down"),
    ];
    place.ends_valid(tester, &effects);
}

#[test]
fn a_network_that_cannot_be_hurt_is_told_before_anything_starts() {
    insta::assert_snapshot!(Transcript::of_usage_errors(&[
        "test --nemesis partition-one --network direct",
        "test --nemesis none --network proxy --target attach --pd 127.0.0.1:1 --allow-faults",
    ]));
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_plan_says_how_processes_reach_each_other() {
    let place = Place::new();
    let plan = |arguments: &str| {
        let (code, said) = place.run_until(
            &format!("{arguments} --keys 5 --stores 3 --rate 50 --concurrency 4"),
            is_tested,
        );
        assert_eq!(code, Some(0), "{said}");
        let plan = fs::read(place.latest().join("plan.json")).expect("a plan");
        let plan: Value = serde_json::from_slice(&plan).expect("JSON");
        (plan["config"]["cluster"]["network"].clone(), said)
    };
    let (network, said) = plan("test --nemesis none --network proxy");
    assert_eq!(network, "proxy");
    assert!(said.contains("--network proxy"), "the command that repeats it: {said}");
    assert_eq!(plan("test --nemesis none").0, Value::Null);
}

#[test]
#[ignore = "long: a large simulation"]
fn a_transactional_client_can_be_partitioned() {
    let place = Place::new();
    let flags =
        "--workload bank --nemesis partition-client --stores 3 --rate 40 --time 20 --seed 1";
    let (code, output) = place.run(&format!("simulate {flags}"));
    assert_eq!(code, Some(0), "{output}");
    assert!(!place.confirmed("partition-client").is_empty(), "{output}");
}
