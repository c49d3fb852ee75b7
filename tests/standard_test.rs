//! The standard test: what `--nemesis pause-two` finds and reports, with no flag chosen for a defect.

use crate::{
    excerpt::unwrapped,
    place::{Place, tested::is_tested},
};

/// Fewer keys only shorten the load.
const MAIN: &str = "simulate --nemesis pause-two --time 300 --keys 1000 --seed 1";

#[test]
#[ignore = "long: simulates for minutes"]
fn in_simulation_it_finds_defects_of_reads_writes_snapshots_and_membership() {
    let place = Place::new();
    for defect in [
        "stale-read",
        "stale-read@5",
        "follower-read",
        "ack-before-commit",
        "lost-on-leader-change",
        "forgetful-snapshot",
        "torn-membership",
        "put-reports-failure-but-applies",
        "commit-without-majority",
        "no-failover",
        "cas-race",
        "stale-cas",
        "failed-cas-writes",
    ] {
        let (code, output) = place.run(&format!("{MAIN} --defect {defect} --fail-fast"));
        let is_stuck = defect == "no-failover";
        assert_eq!(code, Some(if is_stuck { 3 } else { 1 }), "{defect}: {output}");
    }
}

#[test]
#[ignore = "long: simulates for minutes"]
fn in_simulation_a_correct_cluster_serves_most_of_the_time_and_every_store_leads() {
    let place = Place::new();
    let (code, output) = place.run(MAIN);
    assert_eq!(code, Some(0), "{output}");
    let run = place.judgement();
    assert_eq!(run.nemesis.leaders.led.len(), 6, "{output}");
    assert!(run.workload.served.is_some_and(|it| it.percent() >= 67), "{output}");
    for goal in
        ["failover", "majority", "pause-with-learner", "pause-even-voters", "pause-after-removal"]
    {
        let result = run.requests.iter().find(|it| it.name == goal).map(|it| it.result);
        assert_eq!(result, Some(findings::Status::Passed), "{goal}: {output}");
    }
    let confirmed = |name| place.confirmed(name).len();
    assert!(confirmed("transfer-leader") > 200 && confirmed("stall") > 30, "{output}");
    for kind in ["cas", "delete", "scan", "batch-get", "batch-put", "batch-delete"] {
        assert!(run.workload.operations[kind].ok > 100, "{kind}");
    }
    assert!(output.contains(" on 1,000 keys ") && !output.contains("could not show"), "{output}");
}

#[test]
#[ignore = "long: runs a real cluster"]
fn real_processes_count_the_keys_while_two_are_paused_and_again_after_healing() {
    let place = Place::new();
    let (code, output) = place.run_until("test --stores 5 --keys 50 --rate 40 --seed 1", is_tested);
    assert_eq!(code, Some(0), "{output}");
    let counts = "50, then 51 after one more put, with 2 stores paused; the same after healing";
    assert!(unwrapped(&output).contains(counts), "{output}");
}

#[test]
fn with_other_replicas_only_followers_are_paused_and_the_summary_says_what_is_missing() {
    let place = Place::new();
    let (code, output) = place.run("simulate --replicas 4 --keys 20 --rate 50 --time 15 --seed 1");
    assert_eq!(code, Some(0), "{output}");
    let (before, _) = output.split_once("run directory").expect("the start of the run");
    assert!(before.contains("with --replicas, this is not the standard test"), "{output}");
    assert!(place.judgement().nemesis.faults.iter().all(|it| it.seen.name == "pause-two"));
    let missing =
        "could not show service with two stores paused, a paused leader and replica changes";
    assert!(unwrapped(&output).contains(missing), "{output}");
}

#[test]
fn a_small_cluster_or_a_short_time_gets_the_part_that_fits() {
    let place = Place::new();
    for (stores, time_s) in [(1, 15), (2, 15), (3, 10), (6, 2)] {
        let line = format!("simulate --stores {stores} --time {time_s} --keys 20 --seed 1");
        let (code, output) = place.run(&line);
        assert_eq!(code, Some(0), "{line}: {output}");
        assert!(output.contains("could not show service with two stores"), "{line}: {output}");
    }
}

#[test]
fn its_simulation_repeats_exactly() {
    let place = Place::new();
    let [first, second] = [(); 2].map(|()| {
        let (code, output) = place.run("simulate --keys 20 --rate 100 --time 25 --seed 2");
        assert_eq!(code, Some(0), "{output}");
        std::fs::read(place.latest().join("history.jsonl")).expect("a history")
    });
    assert!(first == second, "the histories differ");
}
