//! Servers that fail as real TiKV and PD do: with a FATAL record in the log file, nothing on
//! stderr, and sometimes only seconds after the cause. Shell scripts add that to the stand-ins.

use crate::place::{BINARY, Place, STAND_IN};
use serde_json::{Value, json};
use std::{fs, os::unix::fs::PermissionsExt};

const SMALL: &str = "--stores 3 --keys 20 --concurrency 4 --rate 40 --seed 3";

/// Replaces a stand-in by a script, and returns the flags that name the programs. The script has
/// `$data`, `fatal FIELDS`, and `$serve "$@"`, which runs the stand-in for as long as it lives.
fn scripted(place: &Place, program: &str, body: &str) -> String {
    let flags = place.programs().replace("--target binaries ", "");
    let script = format!(
        r#"#!/bin/sh
for flag; do case $flag in --log-file=*) log=${{flag#*=}};; --data-dir=*) data=${{flag#*=}};; esac; done
fatal() {{ echo "[2026/01/02 03:04:05.678 +00:00] [FATAL] $1 [backtrace=$(seq -s _ 3000)]" >> "$log"; }}
serve="{BINARY} internal-exec --parent-pid=$$ --called {program} -- {STAND_IN}"
{body}
"#
    );
    let path = place.0.path().join(program);
    fs::remove_file(&path).expect("the link");
    fs::write(&path, script).expect("written");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("executable");
    flags
}

/// Replays this schedule with these flags.
fn replay(place: &Place, programs: &str, flags: &str, schedule: Value) -> (Option<i32>, String) {
    let (_, drawn) = place.run(&format!("plan draw --target binaries {programs} {flags} {SMALL}"));
    let mut plan: Value = serde_json::from_str(&drawn).expect("a plan");
    plan["faults"] = schedule;
    fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
    place.run(&format!("replay plan.json {programs}"))
}

fn assert_prints(output: &str, parts: &[&str]) {
    let flat = output.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in parts {
        assert!(flat.contains(part), "{part}: {output}");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_pd_that_cannot_restart_is_a_finding_and_the_stores_are_still_tested() {
    let place = Place::new();
    let body = r#"if [ -d "$data/region-meta" ]; then
    fatal '[main.go:288] ["no start"] [error="[PD:leveldb:ErrLevelDBOpen]MANIFEST-'$$'"]'; exit 1
fi
mkdir -p "$data/region-meta"; $serve "$@""#;
    let programs = scripted(&place, "pd-server", body);
    let faults = "--nemesis kill-pd --nemesis-interval 1 --pause-ms-max 500 --time 5";
    let (code, output) = place.run(&format!("test --target binaries {programs} {faults} {SMALL}"));
    assert_eq!(code, Some(3), "{output}");
    let rows =
        ["CRASHED pd1 failed to restart", "main.go:288 · logs/pd1.log", "PD was killed (kill-pd)"];
    assert_prints(&output, &rows);
    let verdict = place.verdict_json();
    assert_eq!(verdict["key-counts"], json!({ "before": 20, "after": 21 }));
    let [crash] = &verdict["crashes"].as_array().expect("crashes")[..] else { panic!("{verdict}") };
    assert_eq!(crash["signature"], "pd main.go: no start: [PD:leveldb:ErrLevelDBOpen]");
    assert_eq!(verdict["checked"]["validity"], "valid");
    assert!(place.latest().join("data/pd1-damaged-1/region-meta").is_dir());

    fs::remove_dir_all(place.latest().join("logs")).expect("removed");
    assert_prints(&place.run("check runs/latest").1, &rows);
    let run = place.latest().canonicalize().expect("a run");
    let (code, output) = place.run(&format!("replay {} --times 1 {programs}", run.display()));
    assert_eq!(code, Some(3), "{output}");
    assert_prints(&output, &["server crash (pd main.go", "1 of 1 like the original run"]);
}

#[test]
#[ignore = "long: runs real clusters"]
fn gc_that_removes_no_version_leaves_a_run_unknown() {
    let place = Place::new();
    let flags = format!("{} --workload bank --gc --nemesis none --time 4", place.programs());
    let (code, output) = place.run(&format!("test {flags} {SMALL}"));
    assert_eq!(code, Some(2), "{output}");
    assert_prints(&output, &["--gc (versions removed) never took effect"]);
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_record_of_a_store_decides_between_crash_divergence_and_machine_trouble() {
    for (message, wanted, headline) in [
        ("to_commit 9 is out of range", 3, "CRASHED store-"),
        ("[region 6] 7 hash at 533 not correct", 1, "INVALID store-"),
        ("Too many open files", 2, "because of a problem with this machine"),
    ] {
        let place = Place::new();
        let body = format!(
            r#"$serve "$@" &
case $data in *tikv-3) ;; *) wait; exit;; esac
until grep -q 'clients and faults' said.txt; do sleep 0.1; done
fatal '[lib.rs:563] ["{message}"] [location=src/peer.rs:75]'; exit 1"#
        );
        let programs = scripted(&place, "tikv-server", &body);
        let line = format!("test --target binaries {programs} --nemesis none --time 4 {SMALL}");
        let code = place.start(&line).wait().expect("it ends").code();
        assert_eq!(code, Some(wanted), "{}", place.said());
        assert_prints(&place.said(), &[headline, message, "src/peer.rs:75"]);
        assert!(!place.said().contains("_2999_"), "the backtrace is not quoted");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_store_with_a_wrong_hash_is_restarted_for_the_comparison_and_stays_one_finding() {
    for (failed_starts, reason) in [(1, "agreed once it had"), (9, "could not be restarted")] {
        let place = Place::new();
        let body = format!(
            r#"case $data in *tikv-3) ;; *) $serve "$@"; exit;; esac
for flag; do case $flag in --config=*) cp "${{flag#*=}}" last.toml;; esac; done
echo >> starts; restarts=$(($(wc -l < starts) - 1))
if [ $restarts -gt {failed_starts} ]; then $serve "$@"; exit; fi
if [ $restarts = 0 ]; then $serve "$@" & fi
until grep -q 'clients and faults' said.txt; do sleep 0.1; done
fatal '[lib.rs:563] ["[region 6] 7 hash at 533 not correct"]'; exit 1"#
        );
        let programs = scripted(&place, "tikv-server", &body);
        let line = format!("test --target binaries {programs} --nemesis none --fail-fast {SMALL}");
        let code = place.start(&line).wait().expect("it ends").code();
        assert_eq!(code, Some(1), "{}", place.said());
        let verdict = place.verdict_json();
        let config = fs::read_to_string(place.at("last.toml")).expect("a configuration");
        assert_prints(&config, &[r#"consistency-check-interval = "0s""#]);
        assert_eq!(verdict["crashes"].as_array().map(Vec::len), Some(1));
        assert_prints(&verdict["replica-comparison"]["not-compared"][0].to_string(), &[reason]);
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn replicas_are_compared_after_a_crash_unless_regions_may_lack_a_majority() {
    for (crashing, is_compared) in [("3", true), ("[23]", false)] {
        let place = Place::new();
        let body = format!(
            r#"case $data in *tikv-{crashing}) ;; *) $serve "$@"; exit;; esac
$serve "$@" &
until grep -q 'clients and faults' said.txt; do sleep 0.1; done
fatal '[lib.rs:563] ["out of range"]'; exit 1"#
        );
        let programs = scripted(&place, "tikv-server", &body);
        let line = format!("test --target binaries {programs} --nemesis none --fail-fast {SMALL}");
        let code = place.start(&line).wait().expect("it ends").code();
        assert_eq!(code, Some(3), "{}", place.said());
        let comparison = place.verdict_json()["replica-comparison"].to_string();
        assert_eq!(
            comparison.contains("too many stores had crashed"),
            !is_compared,
            "{comparison}"
        );
        place.await_that("the end of its processes", || place.all_processes().is_empty());
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_store_that_never_restarts_is_a_finding_even_if_its_record_is_lost() {
    let place = Place::new();
    let body = r#"if [ -e "$data.ran" ]; then echo starting >> "$log"; exit 1; fi
touch "$data.ran"; $serve "$@""#;
    let programs = scripted(&place, "tikv-server", body);
    let schedule = json!([{"begin-ms": 500, "fault": "kill-one", "length-ms": 300, "required": true, "draw": 1}]);
    let (code, output) = replay(&place, &programs, "--nemesis kill-one --time 4", schedule);
    assert_eq!(code, Some(3), "{output}");
    assert_prints(&output, &["failed to restart", "without a FATAL record", "killed (kill-one)"]);
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_store_that_starts_without_pd_may_give_up_but_not_crash_and_is_started_again() {
    for (message, wanted) in [("connection refused", 0), ("the channel is dropped", 3)] {
        let place = Place::new();
        let body = format!(
            r#"if [ -n "$data" ] && grep -q 'killed PD' said.txt && ! grep -q 'restarted PD' said.txt \
    && mkdir crashed; then fatal '[lib.rs:563] ["{message}"]'; exit 1; fi
$serve "$@""#
        );
        let programs = scripted(&place, "tikv-server", &body);
        let flags = format!("--target binaries {programs} --nemesis kill@follower,kill-pd {SMALL}");
        let (_, drawn) = place.run(&format!("plan draw {flags} --time 12"));
        let mut plan: Value = serde_json::from_str(&drawn).expect("a plan");
        plan["faults"] = json!([
            {"begin-ms": 500, "fault": "kill@follower", "length-ms": 2_000},
            {"begin-ms": 1_000, "fault": "kill-pd", "length-ms": 4_000, "overlaps": true},
        ]);
        fs::write(place.at("plan.json"), plan.to_string()).expect("written");
        let code = place.start(&format!("replay plan.json {programs}")).wait().expect("it ends");
        assert_eq!(code.code(), Some(wanted), "{}", place.said());
        assert!(place.at("crashed").exists(), "no store started while PD was down");
        assert_prints(&place.said(), &["restarted store-"]);
        assert_eq!(place.said().contains("failed to restart"), wanted == 3, "{}", place.said());
        assert_eq!(place.verdict_json()["key-counts"], json!({ "before": 20, "after": 21 }));
    }
}

#[test]
#[ignore = "needs FUSE and mount namespaces"]
fn a_store_that_exits_long_after_an_injected_error_is_excused_and_restarted() {
    let place = Place::new();
    let body = r#"$serve "$@"; sleep 5; echo >> late-exits; exit 1"#;
    let programs = scripted(&place, "tikv-server", body);
    let schedule = json!([
        {"begin-ms": 500, "fault": "disk-error", "with": {"operation": "write", "once": true},
         "length-ms": 300, "required": true, "draw": 1},
        {"begin-ms": 9_000, "fault": "disk-full", "length-ms": 2_000, "required": true, "draw": 1},
    ]);
    let (code, output) = replay(
        &place,
        &programs,
        "--nemesis disk-error,disk-full --disk-faults fuse --time 22",
        schedule,
    );
    assert_eq!(code, Some(0), "{output}");
    assert!(place.0.path().join("late-exits").exists(), "{output}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn attempts_that_do_not_start_decide_nothing_and_are_tried_again() {
    let place = Place::new();
    let body = r#"if [ -n "$data" ] && [ -e full ]; then echo 'No space left on device' >&2; exit 1; fi
if [ -n "$data" ] && rm once 2>/dev/null; then exit 1; fi
$serve "$@""#;
    let programs = scripted(&place, "tikv-server", body);
    let flags =
        "--stores 1 --replicas 1 --keys 2 --concurrency 2 --rate 100 --nemesis none --time 2";
    place.plan(&format!("--target binaries {programs} {flags}"), &json!([]));
    fs::write(place.at("once"), "").expect("written");
    let output = place.expect(&format!("replay plan.json --times 1 {programs}"), 0);
    assert_prints(&output, &["1: failed to run", "2: valid", "failed in 0 of 1 run"]);

    fs::write(place.at("full"), "").expect("written");
    for command in ["replay plan.json --times 1", "shrink plan.json --attempts-per-step 1"] {
        let output = place.expect(&format!("{command} {programs}"), 74);
        assert_prints(&output, &["5 attempts in a row had no verdict", "No space left on device"]);
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn shrink_stops_while_no_plan_starts_and_then_skips_only_a_plan_that_cannot() {
    let place = Place::new();
    // A store crashes in every run, but a cluster with fewer replicas does not start.
    let body = r#"[ -n "$data" ] || { $serve "$@"; exit; }
[ ! -e full ] || exit 1
for flag; do case $flag in --config=*) config=${flag#*=};; esac; done
grep -q 'max-replicas = 3' "$(dirname "$config")"/pd*.toml || exit 1
touch "$log.began"
$serve "$@" &
case $data in *tikv-1) ;; *) wait; exit;; esac
until find runs -name history.jsonl -newer "$log.began" -exec cat {} + | grep -q '"type":"ok","f":"get"'; do sleep 0.1; done
fatal '[lib.rs:563] ["oops"] [location=src/peer.rs:75]'; exit 1"#;
    let programs = scripted(&place, "tikv-server", body);
    let flags = "--workload register --stores 3 --keys 1 --concurrency 2 --rate 50 --nemesis none";
    place.expect(&format!("test --target binaries {programs} {flags} --time 2 --fail-fast"), 3);
    let run = place.latest().canonicalize().expect("a run").display().to_string();
    let journal = || fs::read_to_string(format!("{run}-shrink/journal.jsonl")).expect("a journal");
    let shrink = format!("shrink {run} {programs} --attempts-per-step 1 --times 1");

    fs::write(place.at("full"), "").expect("written");
    assert_prints(&place.expect(&shrink, 74), &["had no verdict", "rerun the same command"]);
    assert_eq!(journal().lines().count(), 1, "{}", journal());

    fs::remove_file(place.at("full")).expect("removed");
    let mut tester = place.start(&shrink);
    place.await_output(&mut tester, "skipped, because this plan gets no verdict");
    crate::place::end_by(nix::sys::signal::Signal::SIGINT, &mut tester);
    assert!(journal().contains(r#""attempts":0,"undecided":1"#), "{}", journal());
}
