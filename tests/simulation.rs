//! Virtual time, tried on the built binary: one seed gives one history on any machine, and fuzzing
//! finds a defect.

use crate::{
    excerpt,
    place::{Place, judgement, tester},
};
use checker::FindingKind;
use insta::assert_snapshot;
use serde_json::json;
use std::{
    path::{Path, PathBuf},
    process::Output,
};

fn jepsen_tikv(dir: &Path, arguments: &[&str], environment: &[(&str, &str)]) -> Output {
    tester()
        .args(arguments)
        .args(["--runs-dir", &dir.display().to_string()])
        .envs(environment.iter().copied())
        .output()
        .expect("the binary runs")
}

fn history(runs_dir: &Path) -> Vec<u8> {
    std::fs::read(runs_dir.join("latest/history.jsonl")).expect("a history")
}

const PLAN: [&str; 12] = [
    "simulate",
    "--workload",
    "register",
    "--nemesis",
    "mix",
    "--time",
    "10",
    "--rate",
    "100",
    "--stores",
    "5",
    "--seed",
];

/// Every fault of network, disks, clocks and PD. Each comes once before any comes again.
const DISTURBANCES: &str = "partition-one,partition-leader,partition-halves,partition-ring,partition-bridge,\
                            partition-one-way,delay-messages,lose-messages,slow-disk,disk-error,clock-skew,\
                            pause-pd,kill-pd,partition-pd,slow-network,hung-disk,disk-full,power-failure";
#[test]
fn a_seed_gives_the_same_history_in_every_process_and_locale() {
    let dir = tempfile::tempdir().expect("a directory");
    let simulate = |name: &str, seed: &str, locale: &str| {
        let runs_dir = dir.path().join(name);
        let arguments: Vec<&str> = PLAN.iter().copied().chain([seed]).collect();
        let output = jepsen_tikv(&runs_dir, &arguments, &[("LANG", locale), ("LC_ALL", locale)]);
        let said = String::from_utf8_lossy(&output.stdout).into_owned();
        assert_eq!(output.status.code(), Some(0), "{said}");
        history(&runs_dir)
    };
    let first = simulate("first", "11", "C");
    assert!(first.len() > 50_000, "{} bytes", first.len());
    assert!(first == simulate("again", "11", "tr_TR.UTF-8"), "the same seed, another history");
    assert!(first != simulate("other", "12", "C"), "another seed, the same history");
}

#[test]
#[ignore = "long: many simulations"]
fn disturbances_are_met_healed_and_repeated_by_the_seed() {
    let dir = tempfile::tempdir().expect("a directory");
    let simulate = |name: &str, locale: &str| {
        let runs_dir = dir.path().join(name);
        let flags = "simulate --workload register --keys 5 --time 62 --rate 60 --stores 6 --seed 5 \
                     --nemesis-interval 1 --pause-ms-min 1000 --pause-ms-max 2500 --nemesis";
        let arguments: Vec<&str> = flags.split_whitespace().chain([DISTURBANCES]).collect();
        let output = jepsen_tikv(&runs_dir, &arguments, &[("LC_ALL", locale)]);
        let said = String::from_utf8_lossy(&output.stdout).into_owned();
        assert_eq!(output.status.code(), Some(0), "{said}");
        (history(&runs_dir), runs_dir.join("latest/verdict.json"))
    };
    let (first, verdict) = simulate("first", "C");
    assert!(first == simulate("again", "tr_TR.UTF-8").0, "the same seed, another history");

    let verdict: serde_json::Value =
        serde_json::from_slice(&std::fs::read(verdict).expect("written")).expect("JSON");
    let faults = verdict["faults"].as_array().expect("faults");
    let mut names: Vec<&str> = faults.iter().filter_map(|it| it["name"].as_str()).collect();
    names.sort_unstable();
    names.dedup();
    assert_eq!(names.len(), 18, "{names:?}");
    for fault in faults {
        assert_eq!(fault["confirmed"], true, "{fault}");
    }
    // The cluster recovered, and its recovery was checked.
    assert_eq!(verdict["recovery"]["stuck"], serde_json::json!([]), "{}", verdict["recovery"]);
    assert_eq!(verdict["recovery"]["missing"], serde_json::Value::Null);
}

/// The faults of PD's leader and disks and of stores' files, with words of their effects.
const OF_PD_AND_FILES: [(&str, &str); 7] = [
    ("pause-pd-leader", " was paused"),
    ("kill-pd-leader", " was down"),
    ("partition-pd-leader", " cut off"),
    ("transfer-pd-leader", " leads PD instead of "),
    ("slow-pd-disk", " times as long"),
    ("hung-pd-disk", " waited"),
    ("flip-bit", " returned a flipped bit"),
];

#[test]
#[ignore = "long: many simulations"]
fn several_pds_and_files_suffer_their_faults_and_keep_their_promises() {
    for (seed, (kind, effect)) in (1..).zip(OF_PD_AND_FILES) {
        let lengths = if kind == "transfer-pd-leader" { "" } else { "--fault-length 3s..5s" };
        let flags = format!(
            "simulate --pd-count 3 --workload register --rate 30 --time 20 --nemesis-interval 1 \
             {lengths} --seed {seed} --nemesis {kind}"
        );
        let verdict = judged(&flags, 0);
        assert!(verdict["faults"].to_string().contains(effect), "{kind}: {}", verdict["faults"]);
    }
    let forgetful = "simulate --pd-count 3 --workload register --rate 30 --time 20 --pause-ms-min 3000 \
                     --seed 1 --nemesis kill-pd-leader --defect timestamps-go-back";
    judged(forgetful, 1);
}

#[test]
fn the_late_messages_of_a_healthy_network_are_no_effect_of_a_fault() {
    let place = Place::new();
    for (lost_per_mille, exit_code) in [(0, 2), (100, 0)] {
        let with = json!({ "lost-per-mille": lost_per_mille, "twice-per-mille": 0,
            "late-per-mille": 500, "late-ms-max": 0 });
        let faults = json!([{ "begin-ms": 1000, "fault": "lose-messages", "length-ms": 3000, "with": with }]);
        let flags = "--nemesis kill-one --time 6 --stores 3 --workload register --rate 50 --seed 1";
        place.plan(flags, &faults);
        place.expect("simulate plan.json", exit_code);
    }
}

#[test]
fn a_plan_is_simulated_again_from_its_run_directory() {
    let dir = tempfile::tempdir().expect("a directory");
    let arguments: Vec<&str> = PLAN.iter().copied().chain(["13"]).collect();
    assert_eq!(jepsen_tikv(dir.path(), &arguments, &[]).status.code(), Some(0));
    let (first, run) = (history(dir.path()), dir.path().join("latest"));
    let run = std::fs::canonicalize(run).expect("a run").display().to_string();
    assert_eq!(jepsen_tikv(dir.path(), &["simulate", &run], &[]).status.code(), Some(0));
    // The history's header names the plan, so the plan is the same.
    assert!(first == history(dir.path()), "the same plan, another history");
}

#[test]
#[ignore = "long: many simulations"]
fn the_chance_of_failing_is_measured_over_the_time_of_a_run() {
    let dir = tempfile::tempdir().expect("a directory");
    let flags = "simulate --defect stale-read --nemesis pause-leader --workload register --keys 3 \
                 --time 10 --rate 100 --stores 3 --idle-clients 2 --seed 4";
    let arguments: Vec<&str> = flags.split_whitespace().collect();
    assert_eq!(jepsen_tikv(dir.path(), &arguments, &[]).status.code(), Some(1));
    let run = std::fs::canonicalize(dir.path().join("latest")).expect("a run");
    let (run, moments) = (run.display().to_string(), ["--branches", "8", "--moments", "6"]);
    let arguments: Vec<&str> = ["when", &run].into_iter().chain(moments).collect();
    let output = jepsen_tikv(dir.path(), &arguments, &[]);
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    assert_eq!(output.status.code(), Some(0), "{said}");
    // This defect leaves nothing to luck here, so perhaps no moment decides.
    assert!(said.contains("the failure probability "), "{said}");
    let chances = std::fs::read(Path::new(&run).join("chances.json")).expect("written");
    let chances: serde_json::Value = serde_json::from_slice(&chances).expect("JSON");
    let moments = chances["moments"].as_array().expect("moments");
    assert!((3..=7).contains(&moments.len()), "{chances}");
    // At its end the run is the run itself.
    assert_eq!(moments.last().map(|it| &it["failed"]), Some(&serde_json::json!(1)), "{chances}");
    let report = std::fs::read_to_string(Path::new(&run).join("report.html")).expect("a report");
    assert!(report.contains("Chance of failing if the run continues with another seed"));
}

#[test]
#[ignore = "long: many simulations"]
fn fuzzing_finds_a_defect_remembers_its_seed_and_tries_it_first_next_time() {
    let dir = tempfile::tempdir().expect("a directory");
    let arguments = |seed: &'static str| {
        [
            "fuzz",
            "--simulate",
            "--runs",
            "20",
            "--time-max",
            "10",
            "--defect",
            "failed-cas-writes",
            "--seed",
            seed,
        ]
    };
    let first = jepsen_tikv(dir.path(), &arguments("1"), &[]);
    let said = String::from_utf8_lossy(&first.stdout).into_owned();
    assert_eq!(first.status.code(), Some(1), "{said}");
    let seeds = |said: &str| {
        let line = said.lines().find(|line| line.starts_with("seeds that failed: "));
        line.expect("the seeds are named").to_owned()
    };
    let again = jepsen_tikv(dir.path(), &arguments("2"), &[]);
    let said_again = String::from_utf8_lossy(&again.stdout).into_owned();
    assert_eq!(again.status.code(), Some(1), "{said_again}");
    assert_snapshot!("regressions_first", excerpt::message(&said_again, "seed 2,"));
    assert_eq!(seeds(&said), seeds(&said_again));

    // The failing run stays, and `check` judges its history again.
    let history = dir.path().join("latest/history.jsonl");
    let check = tester()
        .arg("check")
        .arg(&history)
        .current_dir(dir.path())
        .output()
        .expect("the binary runs");
    assert_eq!(check.status.code(), Some(1));

    // The smallest part of the history is invalid too, and short enough to read.
    let minimal = dir.path().join("minimal.jsonl");
    let on = |arguments: &[&std::ffi::OsStr]| {
        let mut command = tester();
        command.args(arguments).current_dir(dir.path()).output().expect("the binary runs")
    };
    let minimized = on(&["minimize".as_ref(), history.as_os_str()]);
    let said = String::from_utf8_lossy(&minimized.stdout).into_owned();
    assert_eq!(minimized.status.code(), Some(1), "{said}");
    assert_eq!(on(&["check".as_ref(), minimal.as_os_str()]).status.code(), Some(1));
    let lines = std::fs::read_to_string(&minimal).expect("written");
    let lines = lines.lines().filter(|it| !it.contains(r#""process":"nemesis""#)).count();
    assert!(lines <= 13, "a header and at most six operations: {lines} lines");
    // An existing file is not overwritten.
    assert_eq!(on(&["minimize".as_ref(), history.as_os_str()]).status.code(), Some(64));
}

#[test]
fn batches_alone_are_judged_and_show_a_defect() {
    let dir = tempfile::tempdir().expect("a directory");
    let simulate = |more: &[&str]| {
        let flags = "simulate --workload register --operations batch-get=3,batch-put=3,batch-delete=1 --keys 12 \
                     --regions 3 --stores 3 --nemesis kill-all --pause-ms-max 500 --time 12 --rate 100 --seed 2";
        let arguments: Vec<&str> = flags.split_whitespace().chain(more.iter().copied()).collect();
        let code = jepsen_tikv(dir.path(), &arguments, &[]).status.code();
        let verdict = std::fs::read(dir.path().join("latest/verdict.json")).expect("a verdict");
        let verdict: serde_json::Value = serde_json::from_slice(&verdict).expect("JSON");
        (code, verdict["operations"].clone())
    };
    let (code, operations) = simulate(&[]);
    assert_eq!(code, Some(0), "{operations}");
    for name in ["batch-get", "batch-put", "batch-delete"] {
        assert!(operations[name]["ok"].as_u64() > Some(20), "{name}: {operations}");
    }
    assert_eq!(simulate(&["--defect", "delete-resurrects"]).0, Some(1));
}

#[test]
#[ignore = "long: many simulations"]
fn transactions_keep_their_promises_and_a_defect_of_theirs_shows() {
    let workloads = [
        "bank --txn-mode pessimistic",
        "append --async-commit",
        "txn-register --async-commit --1pc --regions 3",
        "counter --txn-mode optimistic",
        "set --regions 3",
        "bank --regions 2 --async-commit --read-staleness 2",
    ];
    for (seed, workload) in (1..).zip(workloads) {
        let faults =
            "abandon-transaction,kill-one,transfer-leader --nemesis-interval 1 --time 12 --rate 60";
        let verdict =
            judged(&format!("simulate --workload {workload} --nemesis {faults} --seed {seed}"), 0);
        let committed = verdict["operations"]["txn"]["ok"].as_u64();
        assert!(committed > Some(200), "{workload}: {}", verdict["operations"]);
    }
    let flags = "simulate --workload bank --nemesis none --time 8 --rate 100 --seed 1";
    let verdict = judged(&format!("{flags} --defect read-skips-lock"), 1);
    assert_eq!(verdict["validity"], "invalid");
    let flags = "simulate --workload txn-register --keys 100 --read-staleness 1 --nemesis partition-one \
                 --pause-ms-min 3000 --stores 3 --time 12 --rate 200 --seed 1";
    let verdict = judged(&format!("{flags} --defect safe-ts-ignored"), 1);
    assert_eq!(verdict["validity"], "invalid");
}

#[test]
fn reads_that_former_leaders_reject_are_repeated_over_current_routes() {
    let flags = "simulate --workload register --replica-read former --nemesis transfer-leader \
                 --nemesis-interval 200ms --stores 3 --regions 3 --keys 20 --concurrency 4 \
                 --rate 30 --time 4 --seed 2";
    let verdict = judged(flags, 0);
    let gets = &verdict["operations"]["get"];
    assert!(gets["fail"].as_u64() > Some(10), "most reads of a region were rejected: {gets}");
}

#[test]
fn every_step_and_feature_of_transactions_is_valid_on_a_correct_cluster() {
    let flags = "simulate --workload table --txn-features all --async-commit --1pc --replica-read any \
                 --nemesis transfer-leader --stores 3 --regions 3 --time 8 --rate 60 --seed 4";
    let verdict = judged(flags, 0);
    let modes = verdict["modes"].as_array().expect("modes");
    let features =
        modes.iter().filter_map(|it| it["name"].as_str()?.strip_prefix("--txn-features "));
    let expected = ["heartbeats", "async-fallback", "stalls", "late-requests"];
    assert_eq!(features.collect::<Vec<_>>(), expected);
}

#[test]
#[ignore = "long: many simulations"]
fn a_leader_that_was_stopped_takes_writes_before_it_hears_that_it_is_deposed() {
    let dir = tempfile::tempdir().expect("a directory");
    let flags = "simulate --nemesis pause-leader --pause-ms-min 2500 --op-timeout 8 --keys 500 --rate 400 --time 20 \
                 --seed 1 --defect lost-on-leader-change";
    let arguments: Vec<&str> = flags.split_whitespace().collect();
    let output = jepsen_tikv(dir.path(), &arguments, &[]);
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    assert_eq!(output.status.code(), Some(1), "{said}");
    let findings = judgement(&dir.path().join("latest")).checked.findings.clone();
    assert!(findings.iter().any(|finding| finding.kind == FindingKind::LostWrite), "{said}");
}

#[test]
fn what_cannot_be_simulated_is_refused_in_one_sentence() {
    let dir = tempfile::tempdir().expect("a directory");
    let absent: PathBuf = dir.path().join("absent.json");
    let absent = absent.display().to_string();
    for (arguments, code) in [
        (vec!["simulate", absent.as_str()], 66),
        (vec!["simulate", "--defect", "none-such"], 64),
        (vec!["fuzz", "--simulate", "--nemesis", "none-such"], 64),
        (vec!["fuzz", "--simulate", "--runs", "0"], 64),
        (vec!["fuzz", "--simulate", "--jobs", "2"], 64),
        (vec!["fuzz", "--simulate", "--probe", "gc"], 64),
        (vec!["simulate", "--workload", "bank", "--replica-read", "former"], 64),
    ] {
        let output = jepsen_tikv(dir.path(), &arguments, &[]);
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        assert_eq!(output.status.code(), Some(code), "{arguments:?}: {said}");
        assert!(!said.contains("panicked"), "{said}");
    }
}

#[test]
#[ignore = "long: many simulations"]
fn a_correct_cluster_is_never_accused_and_always_recovers() {
    let dir = tempfile::tempdir().expect("a directory");
    let arguments =
        ["fuzz", "--simulate", "--runs", "8", "--time-max", "10", "--seed", "3", "--keep-going"];
    let output = jepsen_tikv(dir.path(), &arguments, &[]);
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    assert_eq!(output.status.code(), Some(0), "{said}");
    // Exit code 0 means that no run failed.
    let coverage = std::fs::read(dir.path().join("coverage.json")).expect("written");
    let coverage: serde_json::Value = serde_json::from_slice(&coverage).expect("JSON");
    assert_eq!(coverage["targets"]["simulated"]["runs"], 8, "{said}");
}

/// Returns the verdict.json of a simulation with these flags, which must end with this code.
fn judged(flags: &str, code: i32) -> serde_json::Value {
    let dir = tempfile::tempdir().expect("a directory");
    let arguments: Vec<&str> = flags.split_whitespace().collect();
    let output = jepsen_tikv(dir.path(), &arguments, &[]);
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    assert_eq!(output.status.code(), Some(code), "{flags}: {said}");
    let verdict = std::fs::read(dir.path().join("latest/verdict.json")).expect("written");
    serde_json::from_slice(&verdict).expect("JSON")
}

#[test]
#[ignore = "long: many simulations"]
fn overlaps_alone_find_the_one_store_whose_leadership_is_wrong_whichever_it_is() {
    for (defect, read) in [("stale-read", "read-index"), ("long-lease", "lease")] {
        for store in 1..=3 {
            let verdict = judged(
                &format!(
                    "simulate --nemesis pause-overlap --stores 3 --keys 100 --rate 200 --time 40 --seed 6 \
                     --client direct --read {read} --defect {defect}@{store}"
                ),
                1,
            );
            let leaders = &verdict["leaders"];
            assert_eq!(leaders["led"], serde_json::json!([1, 2, 3]), "{defect}@{store}: {leaders}");
            assert_eq!(leaders["never-led"], serde_json::json!([]), "{defect}@{store}: {leaders}");
        }
    }
}

/// Without its preconditions a defect must not show: a race needs two clients, a deposed leader a
/// fault.
#[test]
#[ignore = "long: many simulations"]
fn with_less_than_its_nature_needs_no_defect_shows() {
    let run = |defect: &str, clients: u32, seed: u32, more: &str| {
        judged(
            &format!(
                "simulate --workload register --nemesis none --keys 2 --rate 200 --time 4 --stores 3 \
                 --client direct --idle-clients 0 --concurrency {clients} --seed {seed} \
                 --defect {defect} {more}"
            ),
            0,
        )
    };
    for seed in 1..=3 {
        run("cas-race", 1, seed, "");
        run("failed-cas-writes", 1, seed, "");
    }
    for defect in [
        "stale-read",
        "follower-read",
        "lost-on-leader-change",
        "ack-before-fsync",
        "apply-twice",
        "vote-twice",
        "delete-resurrects",
        "key-lost-in-split",
        "torn-membership",
        "scan-skips-boundary",
    ] {
        run(defect, 6, 1, "");
    }
    run("long-lease", 6, 1, "--read lease");
}

/// Any peer answers reads from its own copy with the defect follower-read. Without faults that
/// shows only if reads go to followers. A correct follower asks the leader first, under faults as
/// well.
#[test]
#[ignore = "long: many simulations"]
fn replicas_answer_reads_and_a_correct_one_is_never_behind() {
    let dir = tempfile::tempdir().expect("a directory");
    let simulate = |reads: &str, more: &str| {
        let command_line = format!(
            "simulate --workload register --keys 5 --rate 200 --stores 5 --seed 3 --time 15 --replica-read {reads} {more}"
        );
        let arguments: Vec<&str> = command_line.split_whitespace().collect();
        let output = jepsen_tikv(dir.path(), &arguments, &[]);
        output.status.code()
    };
    for reads in ["follower", "any"] {
        let defect = "--nemesis none --defect follower-read";
        assert_eq!(simulate(reads, defect), Some(1), "{reads}: a follower was asked");
        assert_eq!(simulate(reads, "--nemesis none"), Some(0), "{reads}");
        for read in ["read-index", "lease"] {
            let mix = format!("--nemesis mix --read {read}");
            assert_eq!(simulate(reads, &mix), Some(0), "{reads} {read}");
        }
    }
    assert_eq!(simulate("leader", "--nemesis none --defect follower-read"), Some(0));
}

#[test]
fn a_single_replica_that_has_just_moved_survives_a_kill() {
    let test = "simulate --seed 1 --rate 20 --concurrency 4 --workload register --regions 3 \
                --replicas 1 --stores 3 --nemesis kill-all --time 15";
    judged(test, 0);
}

#[test]
fn a_slow_disk_leaves_no_backlog_that_outlasts_its_healing() {
    let slow = "--nemesis slow-disk@follower=1s --fault-length 8s --time 20";
    let simulate = format!("simulate --stores 3 --keys 20 --rate 30 --seed 1 {slow}");
    crate::place::Place::new().expect(&simulate, 0);
}

#[test]
fn one_phase_commits_of_the_load_alone_do_not_test_them() {
    let place = crate::place::Place::new();
    let simulate = "simulate --stores 3 --rate 50 --time 4 --seed 1 --nemesis none --workload bank \
                    --keys 4 --1pc --regions";
    place.expect(&format!("{simulate} 1"), 0);
    let said = place.expect(&format!("{simulate} 4"), 2);
    assert!(said.contains("--1pc was not tested"), "{said}");
}

#[test]
fn boundary_values_are_empty_once_a_key_or_noisy_and_a_correct_cluster_stays_valid() {
    let dir = tempfile::tempdir().expect("a directory");
    let flags = "simulate --workload register --boundary-values --api-version 2 --regions 3 \
                 --nemesis kill-one --time 15 --rate 150 --seed 1";
    let output = jepsen_tikv(dir.path(), &flags.split_whitespace().collect::<Vec<_>>(), &[]);
    assert_eq!(output.status.code(), Some(0), "{output:?}");
    let history = history(dir.path());
    let events = serde_json::Deserializer::from_slice(&history).into_iter::<serde_json::Value>();
    let (mut emptied, mut large) = (std::collections::BTreeSet::new(), 0);
    for put in events.flatten().filter(|it| it["type"] == "invoke" && it["f"] == "put") {
        let value = put["value"].as_str().expect("text");
        assert!(!value.is_empty() || emptied.insert(put["key"].to_string()), "{put}");
        if value.len() > 250 {
            assert_eq!(value.matches('.').count(), 1, "{put}");
            large += 1;
        }
    }
    assert!(large > 0 && !emptied.is_empty(), "{large} large values, empty ones in {emptied:?}");
}

#[test]
fn a_cluster_that_never_fails_over_is_stuck_and_its_plan_keeps_the_defect() {
    let place = crate::place::Place::new();
    let flags = "--nemesis pause-until-failover --stores 3 --keys 20 --rate 20 --time 20 --seed 1";
    let summary = place.expect(&format!("simulate {flags} --defect no-failover"), 3);
    assert!(summary.contains("--defect no-failover"), "{summary}");
    assert!(place.judgement().findings.iter().any(|it| it.identity == "stall/failover"));
    place.expect("replay runs/latest/plan.json", 3);
}
