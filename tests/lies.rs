//! A lying proxy between clients and cluster, on the built binary: every lie is caught, noted, and
//! unknown to the judge, and an answer that is lost accuses nobody.

use crate::place::Place;
use std::fs;

const SMALL: &str = "--nemesis none --stores 3 --keys 10 --concurrency 8 --time 8";

/// The lies that break a promise.
const LIES: [&str; 5] =
    ["forget-write", "deny-write", "stale-read", "repeat-write", "swap-answers"];

/// Returns a text without its line breaks and columns.
fn flat(said: &str) -> String {
    said.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Runs a small test behind a proxy. Returns the exit code, the output, and the lies told.
fn run(lie: &str, seed: u64, more: &str) -> (Option<i32>, String, String) {
    run_in(&Place::new(), lie, seed, more)
}

/// Like [`run`], in a given place.
fn run_in(place: &Place, lie: &str, seed: u64, more: &str) -> (Option<i32>, String, String) {
    let (code, said) = place.run(&format!("test {SMALL} --seed {seed} --lie {lie} {more}"));
    let lie_log = fs::read_to_string(place.latest().join("lies.jsonl")).expect("the lies");
    let history = fs::read_to_string(place.latest().join("history.jsonl"));
    assert!(!history.unwrap_or_default().contains("response dropped"), "{said}");
    assert!(flat(&said).contains(&format!("behind a proxy that injects {lie}")), "{said}");
    assert_eq!(place.servers(), Vec::<String>::new());
    (code, said, lie_log)
}

#[test]
#[ignore = "long: runs real clusters"]
fn every_lie_is_caught_with_either_client() {
    for client in ["direct", "tikv-client"] {
        for lie in LIES {
            // On a busy machine there are few lies, and later writes may cover all of them.
            let attempt = |seed| run(lie, seed, &format!("--client {client}"));
            let caught = (1..3).map(attempt).find(|(code, ..)| *code != Some(0));
            let (code, said, lie_log) = caught.unwrap_or_else(|| attempt(3));
            assert_eq!(code, Some(1), "{lie}, {client}: {said}");
            assert!(lie_log.lines().count() > 1, "{lie}: {lie_log}");
        }
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn lost_answers_accuse_nobody_who_says_that_he_does_not_know() {
    let place = Place::new();
    let (code, said, lie_log) =
        run_in(&place, "lose-answer", 1, "--client direct --workload register");
    assert_eq!(code, Some(0), "{said}");
    assert!(lie_log.contains("response dropped"), "{lie_log}");
    assert!(place.judgement().operations.values().any(|counts| counts.info > 0), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn late_answers_accuse_nobody() {
    let (code, said, lie_log) = run("delay-answer", 1, "--client direct");
    assert_eq!(code, Some(0), "{said}");
    assert!(lie_log.contains("response delayed"), "{lie_log}");
}

/// The crate as shipped sends a write again whose answer was lost.
#[test]
#[ignore = "long: runs real clusters"]
fn lost_answers_show_that_the_stock_crate_repeats_writes() {
    let caught = (2..8).any(|seed| {
        let more = "--client tikv-client-stock --workload register --operations get=3,cas=5,put=2";
        run("lose-answer", seed, more).0 == Some(1)
    });
    assert!(caught, "none of six runs");
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_self_test_shows_on_an_attached_cluster_that_it_can_fail() {
    let place = Place::new();
    let (code, up) = place.run("cluster up --kv 3 -d --without-monitor --port-offset 21000");
    assert_eq!(code, Some(0), "{up}");
    let line = up.lines().find(|line| line.starts_with("PD client endpoints:"));
    let pd = line.and_then(|line| line.split(['[', ']']).nth(1));
    let pd = pd.unwrap_or_else(|| panic!("no address: {up}"));
    let (code, said) = place.run(&format!("self-test --target attach --pd {pd} --seed 1"));
    let (down, _) = place.run("cluster down");
    assert_eq!((code, down), (Some(0), Some(0)), "{said}");
    for lie in LIES {
        assert!(said.contains(&format!("{lie}: caught")), "{said}");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn stale_reads_are_told_between_batch_writes_at_a_low_rate() {
    let (code, output, _) = run("stale-read", 1, "--workload register --rate 150");
    assert_eq!(code, Some(1), "{output}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_run_whose_lie_or_read_mode_never_took_effect_is_unknown() {
    let (code, output, lies) = run("stale-read", 1, "--workload register --operations get=1,cas=1");
    assert_eq!((code, lies.as_str()), (Some(2), ""), "{output}");
    for (replicas, expected) in [(1, 2), (3, 0)] {
        let line = format!("simulate {SMALL} --seed 1 --replica-read any --replicas {replicas}");
        let (code, output) = Place::new().run(&line);
        assert_eq!(code, Some(expected), "{output}");
    }
}
