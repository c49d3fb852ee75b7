//! Campaigns of many seeds on the built binary: guided search, shards and their merge, clusters
//! that are used again, and the servers' part in coverage.

use crate::{excerpt, place::Place};
use insta::assert_snapshot;
use serde_json::Value;
use std::{fs, path::Path};

/// The flags of a small simulated run.
const SMALL: &str = "--stores 4 --keys 20 --rate 60 --concurrency 6 --time 8 --seed 7";

fn json(place: &Place, path: impl AsRef<Path>) -> Value {
    let text = fs::read(place.0.path().join(path)).expect("the file is there");
    serde_json::from_slice(&text).expect("JSON")
}

#[test]
#[ignore = "long: many simulations"]
fn shards_of_seeds_say_together_what_one_machine_says() {
    let simulate = format!("simulate {SMALL} --nemesis pause-leader --runs 4");
    for command in ["fuzz --simulate --seed 7 --runs 4 --time-max 8", &simulate] {
        let place = Place::new();
        for (shard, folder) in [("1/1", "whole"), ("1/2", "a"), ("2/2", "b")] {
            place.expect(&format!("{command} --shard {shard} --runs-dir {folder}"), 0);
        }
        // The second merge counts nothing again.
        for _ in 0..2 {
            place.expect("nightly merge b a --out both", 0);
        }
        let seeds = json(&place, "both/seeds.json");
        let count = |field: &str| seeds[field].as_u64().expect("a number");
        assert_eq!(count("valid") + count("unknown"), 4, "{seeds}");
        assert_eq!(json(&place, "both/coverage.json"), json(&place, "whole/coverage.json"));
        assert!(!place.0.path().join("a/latest").is_symlink(), "it would lead nowhere");
        assert_snapshot!(
            "missing_shard",
            excerpt::message(&place.expect("nightly merge a", 2), "2/2")
        );
        fs::create_dir_all(place.0.path().join("damaged")).expect("a directory");
        fs::write(place.0.path().join("damaged/journal.jsonl"), "no journal\n").expect("written");
        place.expect("nightly merge damaged", 65);
        place.expect("nightly merge a b damaged", 65);
        assert_snapshot!("shard_twice", excerpt::error(&place.expect("nightly merge a a", 64)));
        place.run(&format!("{command} --read lease --shard 2/2 --runs-dir b"));
        assert_snapshot!(
            "shards_of_two_commands",
            excerpt::error(&place.expect("nightly merge a b", 64))
        );
    }
}

#[test]
fn a_failure_in_one_shard_fails_the_merge_and_names_its_run() {
    let place = Place::new();
    let defective = "--workload register --nemesis none --defect failed-cas-writes";
    place.expect(&format!("simulate {SMALL} {defective} --runs 2 --shard 2/2 --runs-dir b"), 1);
    fs::rename(place.0.path().join("b"), place.0.path().join("sent")).expect("moved");
    place.expect("nightly merge sent", 1);
    let failed = &json(&place, "nights/seeds.json")["failed"][0];
    assert_eq!(failed["seed"], 8);
    place.expect(&format!("check {}", failed["run"].as_str().expect("a path")), 1);
}

#[test]
#[ignore = "long: many simulations"]
fn a_guided_search_finds_a_lost_lock_by_a_plan_that_a_correct_cluster_passes() {
    let place = Place::new();
    place.expect("fuzz --simulate --guided --seed 1 --runs 16 --defect lock-lost-in-split", 1);
    let mut plan = json(&place, "runs/latest/plan.json");
    plan["config"]["cluster"]["defects"] = Value::Array(Vec::new());
    fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
    place.expect("replay plan.json", 0);
}

#[test]
#[ignore = "long: many simulations"]
fn coverage_has_the_events_that_stores_logged_and_the_end_of_a_lease() {
    let place = Place::new();
    let coverage = |flags: &str| {
        place.run(&format!("simulate {SMALL} --nemesis-interval 1 {flags}"));
        json(&place, "runs/latest/verdict.json")["coverage"].take()
    };
    for (fault, event, situation) in [
        ("move-replica", "snapshot", "snapshot-under-load"),
        ("move-replica", "members", "members-under-load"),
        ("split", "split", "split-under-load"),
        ("merge", "merge", "merge-under-load"),
        ("pause-overlap", "election", "old-leader-alone"),
    ] {
        let found = coverage(&format!("--nemesis {fault}"));
        assert!(found["server-events"][fault][event].as_u64() > Some(0), "{found}");
        assert_eq!(found["sometimes"][situation], true, "{fault}");
    }
    // Named once, this fault would stand for the standard test.
    let paused = coverage("--nemesis pause-two,pause-two");
    assert!(paused["lease"].is_null(), "each read asks the followers: {paused}");
    let lease = &coverage("--nemesis pause-two,pause-two --read lease")["lease"];
    assert!(lease["held-ms"].as_u64().is_some_and(|ms| ms <= 900), "{lease}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_cluster_is_used_again_with_fresh_keys_unless_a_run_failed_on_it() {
    let profile = "stores = [3, 3]\nreplicas = [3, 3]\nregions = [1, 1]\nkeys = [3, 3]\n\
        rate = [60, 60]\nclients = [4, 4]\nidle-clients = [0, 0]\ntime-ms = [5000, 5000]\n\
        interval-ms = [500, 500]\nworkloads = ['ycsb-a']\nfaults = ['transfer-leader']";
    // For each run but the last: its verdict, and true if the next run had the same processes.
    let successions = |flags: &str| -> Vec<(Value, bool)> {
        let place = Place::new();
        fs::write(place.0.path().join("small.toml"), profile).expect("written");
        let fixed = "--fuzz-profile small.toml --read read-index --api-version 1 --seed 1 --runs 4";
        place.run(&format!("fuzz {fixed} --keep-runs --keep-going {flags}"));
        assert_eq!(place.servers(), [""; 0]);
        let runs = fs::read_dir(place.0.path().join("runs/fuzz")).expect("runs").flatten();
        let mut runs: Vec<_> = runs.map(|entry| entry.path()).collect();
        runs.sort();
        let succession = |pair: &[std::path::PathBuf]| {
            let both = |name| [0, 1].map(|run| json(&place, pair[run].join(name)));
            let prefixes = both("plan.json").map(|it| it["config"]["workload"]["prefix"].clone());
            assert_ne!(prefixes[0], prefixes[1]);
            let [one, next] = both("cluster.json");
            (both("verdict.json")[0]["validity"].clone(), one == next)
        };
        runs.windows(2).map(succession).collect()
    };
    let correct = successions("");
    assert!(correct.contains(&("valid".into(), true)), "{correct:?}");
    let defective = successions("--defect put-reports-failure-but-applies");
    assert!(defective.contains(&("invalid".into(), false)), "{defective:?}");
    assert!(!defective.contains(&("invalid".into(), true)), "{defective:?}");
}

#[test]
fn unknown_runs_are_kept_and_a_merge_does_not_pass_over_them() {
    let place = Place::new();
    fs::write(place.at("idle.toml"), "rate = 1\nkeys = 1\nclients = 16\ntime-ms = 1000")
        .expect("written");
    for shard in [1, 2] {
        let flags = format!("--nemesis none --runs 2 --seed 1 --shard {shard}/2");
        place.expect(&format!("fuzz --simulate --fuzz-profile idle.toml {flags}"), 2);
    }
    assert!(place.expect("nightly merge runs", 2).contains("2 unknown (2 too short)"));
    let kept = &json(&place, "nights/seeds.json")["gaps"]["unknown-runs"][0]["run"];
    place.expect(&format!("check {}", kept.as_str().expect("a path")), 2);
    let mut shard = json(&place, "runs/seeds-1-of-2.json");
    for (valid, gap, code) in [(1, "too-short", 2), (40, "starved", 0), (40, "unexplained", 2)] {
        shard["valid"] = valid.into();
        shard["gaps"]["unknown-runs"][0]["gap"] = gap.into();
        fs::write(place.at("runs/seeds-1-of-2.json"), shard.to_string()).expect("written");
        place.expect("nightly merge runs", code);
    }
}

#[test]
fn a_search_passes_only_if_it_tested_what_was_named() {
    let place = Place::new();
    let profile = "stores = 3\nrate = 60\nkeys = 9\nclients = 4\ntime-ms = '4s'\ninterval-ms = 500\nworkloads = ['ycsb-a']\n";
    let fuzz = "fuzz --simulate --fuzz-profile small.toml --runs 1 --seed 1 --nemesis";
    for (more, flags, code, words) in [
        ("", "transfer-leader", 0, "1 valid"),
        ("", "transfer-leader,move-replica", 2, "no run tested the fault move-replica"),
        ("operations = ['get', 'cas']", "none", 2, "unknown: no run tested the operation cas"),
        ("replica-reads = ['leader']", "none", 0, "1 valid"),
        ("replica-reads = ['any', 'leader']", "none", 2, "no run tested the read mode"),
        ("", "none --fixed cached-weak-read", 2, "no run tested the fix of cached-weak-read"),
        ("", "none --fixed nothing", 64, "not a known bug"),
        ("", "kill@store-9", 64, "jepsen-tikv: --nemesis: "),
    ] {
        fs::write(place.at("small.toml"), format!("{profile}{more}")).expect("written");
        let output = place.expect(&format!("{fuzz} {flags}"), code);
        assert!(output.contains(words), "{output}");
    }
}

#[test]
fn each_source_of_a_nightly_target_is_applied_or_rejected() {
    let place = Place::new();
    let matrix =
        "workloads = ['register']\nnemeses = ['none']\nprofiles = ['fast']\nclients = ['direct']";
    let both = "targets = ['embedded --defect cas-race', 'embedded']";
    for (targets, flags, variable, code, words) in [
        (both, "--prefix a/", None, 0, "embedded-defect-cas-race-prefix-a"),
        (both, "", Some(("JEPSEN_TIKV_PREFIX", "a/")), 0, "embedded-defect-cas-race-prefix-a"),
        (both, "--tikv-server /bin/true", None, 64, "--tikv-server"),
        (both, "", Some(("JEPSEN_TIKV_TARGET", "embedded")), 64, "unset the variable"),
        ("", "", Some(("JEPSEN_TIKV_TARGET", "attach")), 64, "needs a PD endpoint"),
        ("", "", Some(("JEPSEN_TIKV_TIKV_SERVER", "/bin/true")), 64, "--tikv-server"),
        ("triage = false", "--baseline embedded", None, 64, "only triage uses the baseline"),
        ("", "--baseline no/such/build", None, 0, "the baseline \"no/such/build\" is left out"),
        ("", "--baseline v8.5.7", None, 0, "the baseline is not checked"),
        ("baseline = 'binaries --stress'", "", None, 64, "remove --stress"),
    ] {
        fs::write(place.at("nightly.toml"), format!("{matrix}\n{targets}")).expect("written");
        let mut command =
            place.command(&format!("nightly --config nightly.toml --dry-run {flags}"));
        let output = command.envs(variable).output().expect("it runs");
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert!(output.status.code() == Some(code) && text.contains(words), "{words}: {text}");
    }
}

#[test]
fn a_dry_run_lists_the_axes_that_vary_and_writes_nothing() {
    let place = Place::new();
    let settings = "workloads = ['register']\nnemeses = ['none', 'split']\nprofiles = ['fast']\nclients = ['direct']\nfixed = ['merged-gets']";
    fs::write(place.at("nightly.toml"), settings).expect("written");
    let output = place.expect("nightly --config nightly.toml --target embedded --dry-run", 0);
    for words in ["a matrix of 2 plans", " s  split\n", "the fix of merged-gets cannot be tested"] {
        assert!(output.contains(words), "{output}");
    }
    assert!(!output.contains("without a run for"), "{output}");
    let short = "nightly --config nightly.toml --target embedded --dry-run --time-limit 35";
    assert!(place.expect(short, 0).contains("without a run for the nemesis"));
    fs::write(place.at("nightly.toml"), format!("{settings}\njobs = 2")).expect("written");
    assert!(!place.expect(short, 0).contains("without a run for"));
    assert!(place.expect(&format!("{short} --jobs 1"), 0).contains("without a run for"));
    fs::write(place.at("nightly.toml"), "targets = ['embedded --defcet a']").expect("written");
    let output = place.expect("nightly --config nightly.toml --dry-run", 64);
    assert!(output.contains("unexpected argument '--defcet'"), "{output}");
    assert!(!place.at("nights").exists());
}
