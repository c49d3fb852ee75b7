//! A lying proxy between clients and cluster, on the built binary: every lie is caught, noted, and
//! unknown to the judge, and an answer that is lost accuses nobody.

use crate::{
    excerpt::unwrapped,
    place::{
        Place,
        cluster::Cluster,
        tested::{is_invalid, is_tested},
    },
};
use judge::Verdict;
use std::fs;

const SMALL: &str = "--nemesis none --stores 3 --keys 10 --concurrency 8 --rate 80 --seed 1";

/// The lies that break a promise.
const LIES: [&str; 5] =
    ["forget-write", "deny-write", "stale-read", "repeat-write", "swap-answers"];

/// Returns the lies told so far.
fn lie_log(place: &Place) -> String {
    fs::read_to_string(place.latest().join("lies.jsonl")).unwrap_or_default()
}

/// Runs a small test behind a proxy until `holds`, and asserts its exit code.
fn run(place: &Place, lie: &str, more: &str, holds: impl Fn(&Verdict) -> bool, expected: i32) {
    let (code, said) = place.run_until(&format!("test {SMALL} --lie {lie} {more}"), holds);
    assert_eq!(code, Some(expected), "{lie} {more}: {said}");
    let history = fs::read_to_string(place.latest().join("history.jsonl"));
    assert!(!history.unwrap_or_default().contains("response dropped"), "{said}");
    assert!(unwrapped(&said).contains(&format!("behind a proxy that injects {lie}")), "{said}");
    assert_eq!(place.servers(), Vec::<String>::new());
}

fn assert_caught(lie: &str, more: &str) {
    let place = Place::new();
    run(&place, lie, more, is_invalid, 1);
    assert!(!lie_log(&place).is_empty(), "{lie}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn every_lie_is_caught_with_either_client() {
    for client in ["direct", "tikv-client"] {
        for lie in LIES {
            assert_caught(lie, &format!("--client {client}"));
        }
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn lost_answers_accuse_nobody_who_says_that_he_does_not_know() {
    let place = Place::new();
    let has_unknown =
        |it: &Verdict| it.workload.operations.values().map(|counts| counts.info).sum::<u64>() >= 5;
    let flags = "--client direct --workload register";
    run(&place, "lose-answer", flags, |it| is_tested(it) && has_unknown(it), 0);
    assert!(lie_log(&place).contains("response dropped"));
}

#[test]
#[ignore = "long: runs real clusters"]
fn late_answers_accuse_nobody() {
    let place = Place::new();
    let delayed = || lie_log(&place).matches("response delayed").count();
    run(&place, "delay-answer", "--client direct", |it| is_tested(it) && delayed() >= 5, 0);
}

/// The crate as shipped sends a write again whose answer was lost.
#[test]
#[ignore = "long: runs real clusters"]
fn lost_answers_show_that_the_stock_crate_repeats_writes() {
    let more = "--client tikv-client-stock --workload register --operations get=3,cas=5,put=2";
    assert_caught("lose-answer", more);
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_self_test_shows_on_an_attached_cluster_that_it_can_fail() {
    let cluster = Cluster::up("--kv 3");
    let self_test = format!("self-test --target attach --pd {} --seed 1", cluster.pd);
    let said = Place::new().expect(&self_test, 0);
    for lie in LIES {
        assert!(said.contains(&format!("{lie}: caught")), "{said}");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn stale_reads_are_told_between_batch_writes_at_a_low_rate() {
    assert_caught("stale-read", "--workload register");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_run_whose_lie_or_read_mode_never_took_effect_is_unknown() {
    // Flags cannot ask for these, but an edited plan can.
    let edited = |flags: &str, field: &str, value: serde_json::Value| {
        let place = Place::new();
        let drawn = place.expect(&format!("plan draw {SMALL} --time 4 {flags}"), 0);
        let mut plan: serde_json::Value = serde_json::from_str(&drawn).expect("a plan");
        *plan.pointer_mut(field).expect(field) = value;
        fs::write(place.at("plan.json"), plan.to_string()).expect("written");
        place
    };
    let lie = "--lie stale-read --workload register --operations get=1,put=1";
    let place = edited(lie, "/config/workload/operations", serde_json::json!({"get": 1, "cas": 1}));
    let said = place.expect("replay plan.json", 2);
    assert!(said.contains("--lie stale-read") && lie_log(&place).is_empty(), "{said}");
    for (replicas, expected) in [(1, 2), (3, 0)] {
        edited("--replica-read any", "/config/cluster/replicas", replicas.into())
            .expect("simulate plan.json", expected);
    }
}

#[test]
#[ignore = "long: simulates clusters"]
fn historical_reads_that_no_follower_served_leave_a_run_unknown() {
    for (age, expected) in [("1ms", 2), ("1s", 0)] {
        let flags = format!("--workload bank --read-staleness {age}");
        let (code, output) = Place::new().run(&format!("simulate {SMALL} --time 8 {flags}"));
        assert_eq!(code, Some(expected), "{output}");
        assert!(output.contains("--read-staleness"), "{output}");
    }
}

#[test]
#[ignore = "long: starts a cluster"]
fn the_proxy_serves_clients_of_api_v2() {
    Place::new().catches("test --lie stale-read --api-version 2 --nemesis none --workload register --stores 3 --rate 100");
}
