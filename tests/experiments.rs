//! Aimed faults and service bounds, in live runs and in runs that were recorded on real TiKV.

use crate::place::{
    Place,
    tested::{has_confirmed, is_tested},
};
use nemesis::Verb;
use serde_json::{Value, json};
use std::fs;

#[test]
fn combinations_that_cannot_work_are_rejected_with_those_that_can() {
    let place = Place::new();
    for (flags, advice) in [
        ("test --nemesis freeze@pd-leader", "hung-disk"),
        ("test --nemesis kill@store-7", "store-6"),
        ("test --nemesis partition@zone-a", "--zones"),
        ("test --nemesis kill@leader --recovery-max 60s", "140"),
        ("test --nemesis mix --p99-max 1s", "kill@leader"),
        ("test --throughput-min 0.8", "80%"),
        ("test --p99-max 200", "200ms"),
        ("simulate --nemesis loss@pd", "simulation"),
        ("fuzz --nemesis kill@store-99", "store-1"),
    ] {
        let (code, said) = place.run(flags);
        assert!(code == Some(64) && said.contains(advice), "{flags}: {said}");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn aimed_faults_hit_their_victims_and_leave_a_correct_cluster_valid() {
    let place = Place::new();
    let faults = [
        ("kill@zone-a", "pd1 was down", json!([1, 4])),
        ("pause@pd-2", "pd2 was paused", json!([])),
        ("partition@store-2/pd", "held back ", json!([2])),
        ("delay@store-3=400ms", " ms longer on average", json!([3])),
    ];
    let names = faults.each_ref().map(|it| it.0).join(",");
    let test = format!(
        "test --nemesis {names} --stores 4 --zones 3 --pd-count 3 --keys 20 --rate 50 --concurrency 4 \
         --pause-ms-min 2500 --pause-ms-max 3000 --seed 1"
    );
    let (code, said) = place.run_until(&test, |it| {
        is_tested(it) && faults.iter().all(|(name, effect, _)| has_confirmed(it, name, effect))
    });
    assert_eq!(code, Some(0), "{said}");
    for (name, _, stores) in faults {
        let seen = place.faults().into_iter().find(|it| it["name"] == name).expect(name);
        assert_eq!(seen["stores"], stores, "{name}");
    }
    let judged = place.judgement();
    let mut faults = judged.nemesis.faults.iter().map(|it| it.seen.clone());
    let zone = faults.find(|it| it.name == "kill@zone-a").expect("it was confirmed");
    assert_eq!(zone.leaves_majority(), Some(true), "{said}");
    assert!(place.verdict_json()["liveness"]["service"][0]["memory-mib"]["2"].is_array(), "{said}");
    assert_eq!(place.servers(), Vec::<String>::new());
}

#[test]
fn a_simulation_injects_aimed_faults_and_refuses_those_that_do_not_fit() {
    let place = Place::new();
    let simulate =
        "simulate --nemesis kill@follower,kill@pd,kill@store-1 --rate 40 --keys 9 --seed 1";
    let said = place.expect(&format!("{simulate} --time 6"), 64);
    assert!(
        said.contains("kill@store-1 would not be tested") && said.contains("(--time "),
        "{said}"
    );
    let advised = said.split("(--time ").nth(1).and_then(|rest| rest.split(' ').next());
    let said = place.expect(&format!("{simulate} --time {}", advised.expect("advice")), 0);
    assert_eq!(place.verdict_json()["faults"][2]["confirmed"], json!(true), "{said}");
}

#[test]
fn a_failover_after_a_kill_does_not_stand_in_for_one_under_a_hung_disk() {
    let place = Place::new();
    let test = "simulate --seed 1 --rate 20 --concurrency 4 --workload register --failover-max 4s \
                --fault-length 3s --time 30 --nemesis kill@leader";
    place.expect(test, 0);
    place.expect(&format!("{test},hung-disk@leader"), 2);
    assert_eq!(result_of(&place, "--failover-max"), findings::Status::NotTested);
}

/// Each action with a victim, and words of its effect. The rows of a group share a run.
const ACTIONS: [(&str, &[(&str, &str)]); 4] = [
    (
        "--workload register",
        &[
            ("pause@store-1", ""),
            ("kill@store-2", ""),
            ("restart@store-3", "after SIGTERM"),
            ("freeze@store-1", "was frozen"),
            ("cpu-pressure@store-2=10%", "throttled"),
            ("stall@store-1=store-writer", "thread stopped for"),
            ("clock-jump@store-3=-5s", "behind"),
            ("clock-skew@store-1", "wall clock was"),
        ],
    ),
    (
        "--value-bytes 2000",
        &[
            ("partition@store-1", "held back "),
            ("isolate@store-2", "held back "),
            ("delay@store-3=400ms", " ms longer on average"),
            ("loss@store-1=30%", "were lost and retransmitted"),
            ("slow-network@store-2=1KiB", "the busiest link carried "),
        ],
    ),
    (
        "--value-bytes 20000 --workload register",
        &[
            ("slow-disk@store-1=200ms", " ms longer on average"),
            ("hung-disk@store-2", " waited"),
            ("disk-full@store-3", "ENOSPC"),
            ("disk-error@store-1", " failed"),
            ("power-failure@store-2", " unsynced "),
            ("flip-bit@store-3", " returned a flipped bit"),
        ],
    ),
    // A FUSE disk would hold the pages that the store must do without.
    ("--value-bytes 20000", &[("memory-pressure@store-2", "hit the memory limit")]),
];

#[test]
fn every_aimed_action_has_a_row() {
    let rows = ACTIONS.iter().flat_map(|(_, rows)| *rows);
    let listed: Vec<_> = rows.filter_map(|(fault, _)| fault.split('@').next()).collect();
    let missing = Verb::WORDS.iter().map(|(name, ..)| *name).filter(|it| !listed.contains(it));
    // `kubernetes::testbed` has the only target with pods.
    assert_eq!(missing.collect::<Vec<_>>(), ["delete-pod"]);
}

#[test]
#[ignore = "needs root, FUSE and cgroups"]
fn every_aimed_action_has_its_effect_on_its_victim() {
    for (flags, effects) in ACTIONS {
        let place = Place::new();
        let names: Vec<_> = effects.iter().map(|(name, _)| *name).collect();
        let target = place.programs();
        let draw = format!(
            "plan draw {target} --nemesis {} {flags} --stores 3 --keys 20 --rate 30 --concurrency 4 \
             --op-timeout 5 --nemesis-interval 1 --pause-ms-min 2000 --pause-ms-max 2500 --seed 1 \
             --time 600",
            names.join(",")
        );
        let drawn = place.command(&draw).output().expect("it runs");
        let mut plan: Value = serde_json::from_slice(&drawn.stdout).expect("a plan");
        // PD's ids vary from run to run. Without them, a plan counts the stores as they are started.
        plan.as_object_mut().and_then(|fields| fields.remove("store-ids")).expect("the field");
        std::fs::write(place.at("plan.json"), plan.to_string()).expect("written");
        let programs = target.replace("--target binaries ", "");
        place.ends_valid(place.start(&format!("replay plan.json {programs}")), effects);
        for fault in place.judgement().confirmed_faults().map(|it| &it.seen) {
            // The Nth store logs to tikv-N.log, which is also linked under the id that PD gave it.
            let log = |name| {
                place.latest().join(format!("logs/{name}.log")).canonicalize().expect("a log")
            };
            let number = &fault.name.split_once("@store-").expect("a victim").1[..1];
            let hit: Vec<_> = fault.stores.iter().map(|id| log(format!("store-{id}"))).collect();
            assert_eq!(hit, [log(format!("tikv-{number}"))], "{}", fault.name);
        }
    }
}

/// Pauses these victims for longer than a window of the bound, and returns the liveness results.
fn bounded_run(place: &Place, victims: &str, code: i32) -> Value {
    let test = format!(
        "test --nemesis pause@{victims} --throughput-min 30% --stores 3 --keys 20 --rate 40 \
         --concurrency 4 --op-timeout 30 --pause-ms-max 8000 --time 40 --seed 1"
    );
    place.expect(&test, code);
    place.verdict_json()["liveness"].take()
}

#[test]
#[ignore = "long: measures a baseline"]
fn a_live_run_meets_its_service_bound_with_a_majority_and_misses_it_without() {
    let [met, missed] = std::thread::scope(|scope| {
        let runs = [(Place::new(), "follower", 0), (Place::new(), "stores", 3)];
        let runs = runs
            .map(|(place, victims, code)| scope.spawn(move || bounded_run(&place, victims, code)));
        runs.map(|run| run.join().expect("the expected exit code"))
    });
    assert_eq!(met["service"].as_array().map(Vec::len), Some(1), "{met}");
    assert_eq!(missed["violations"][0]["check"], "throughput", "{missed}");
}

fn result_of(place: &Place, bound: &str) -> findings::Status {
    place.judgement().requests.iter().find(|it| it.name == bound).expect(bound).result
}

#[test]
#[ignore = "long: measures a baseline"]
fn a_live_run_with_several_faults_has_a_result_for_each_bound() {
    let place = Place::new();
    let test = "test --nemesis kill@leader,pause@leader --p99-max 2s --throughput-min 30% \
                --recovery-max 10s --failover-max 10s --fault-length 6s --stores 3 --keys 20 \
                --rate 40 --concurrency 4 --time 54 --seed 1";
    place.expect(test, 0);
    for bound in ["--p99-max", "--throughput-min", "--recovery-max", "--failover-max"] {
        assert_eq!(result_of(&place, bound), findings::Status::Passed, "{bound}");
    }
    assert_eq!(place.verdict_json()["liveness"]["service"].as_array().map(Vec::len), Some(2));
}

#[test]
#[ignore = "long: measures a baseline"]
fn a_live_run_ends_before_its_first_fault_if_the_baseline_voids_every_bound() {
    let place = Place::new();
    let test = "test --nemesis kill@leader --p99-max 1ms --nemesis-interval 15 --stores 3 \
                --keys 20 --rate 30 --concurrency 4 --time 90 --seed 1";
    place.expect(test, 2);
    assert_eq!(result_of(&place, "--p99-max"), findings::Status::NotTested);
    assert!(place.judgement().nemesis.faults.is_empty());
}

/// Both runs killed the leader. In one, followers waited 13 s before an election.
#[test]
fn each_bound_passes_on_an_ordinary_cluster_and_fails_on_a_slow_one() {
    const RECORDED: &str =
        r#"{"throughput-min-percent":null,"p99-max-ms":null,"recovery-max-ms":8000}"#;
    for (name, expected) in [("ordinary", 0), ("slow-elections", 3)] {
        let file =
            format!("{}/crates/liveness/recorded/{name}.jsonl.zst", env!("CARGO_MANIFEST_DIR"));
        let bytes = zstd::decode_all(fs::File::open(file).expect(name)).expect("compressed");
        let history = String::from_utf8(bytes).expect("text");
        for (from, to, expected) in [
            (RECORDED, RECORDED, expected),
            (RECORDED, r#"{"throughput-min-percent":50}"#, expected),
            (RECORDED, r#"{"p99-max-ms":3000}"#, expected),
            // The fault had no effect.
            (r#""state":"gone""#, r#""state":"running""#, 2),
        ] {
            assert!(history.contains(from), "{from}");
            let folder = tempfile::tempdir().expect("a directory");
            let file = folder.path().join("history.jsonl");
            fs::write(&file, history.replace(from, to)).expect("written");
            let (code, said) = Place::new().run(&format!("check {}", file.display()));
            assert!(code == Some(expected) && said.contains("kill@leader"), "{name} {to}: {said}");
        }
    }
}
