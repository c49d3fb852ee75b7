//! PD or every store is gone for the whole time of the clients. The verdict is unknown, never
//! valid, and comes soon.

use super::tester::{PROGRAM, Tester, jepsen_tikv, judged, words};
use crate::place::judgement;
use judge::Judgement;
use serde_json::Value;
use std::process::Command;

const UNKNOWN: i32 = 2;

/// Starts a run without faults, and kills the processes with this word in their command line once
/// the keys are loaded.
fn without(word: &str, processes: &[&str]) -> (Judgement, String) {
    let dir = tempfile::tempdir().expect("a directory");
    let arguments = words("test --nemesis none --time 8 --keys 50 --stores 3 --seed 3");
    let mut tester = Tester::start(dir.path(), Command::new(PROGRAM).args(arguments));
    tester.await_output("clients and faults");
    assert_eq!(tester.kill_processes(word), processes.len());
    let ended = tester.end();
    assert_eq!(ended.code, Some(UNKNOWN), "{}", ended.said);
    let verdict = std::fs::read(dir.path().join("runs/latest/verdict.json")).expect("a verdict");
    let verdict: Value = serde_json::from_slice(&verdict).expect("JSON");
    let exits = verdict["ended-by-themselves"].as_array().expect("exits");
    assert!(exits.iter().all(|it| it["diagnosis"]["kind"] == "machine"), "{exits:?}");
    let mut exited: Vec<&str> = exits.iter().filter_map(|it| it["process"].as_str()).collect();
    exited.sort_unstable();
    assert_eq!(exited, processes);
    judged(&dir.path().join("runs/latest"), UNKNOWN);
    (judgement(&dir.path().join("runs/latest")).judgement, ended.said)
}

/// Asserts that a run had too few successful operations.
#[track_caller]
fn assert_too_few_succeeded(judgement: &Judgement) {
    let is_reason = |reason: &String| reason.starts_with("vacuous: only ");
    assert!(
        judgement.vacuous && judgement.reasons.iter().any(is_reason),
        "{:?}",
        judgement.reasons
    );
}

#[test]
#[ignore = "long: runs real clusters"]
fn without_pd_a_run_is_unknown_and_says_that_pd_ended() {
    let (judgement, said) = without("internal-pd", &["pd1"]);
    assert!(said.contains("why?     pd1 exited unexpectedly"), "{said}");
    assert!(judgement.vacuous && judgement.key_counts.after.is_none(), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn without_stores_a_run_is_unknown_and_says_which_ended() {
    let (judgement, _) = without("internal-store", &["store-1", "store-2", "store-3"]);
    assert_too_few_succeeded(&judgement);
}

#[test]
#[ignore = "long: a large simulation"]
fn in_virtual_time_they_come_back_and_that_is_no_more_valid() {
    for nemesis in ["kill-all", "kill-pd"] {
        let dir = tempfile::tempdir().expect("a directory");
        let line = format!(
            "simulate --workload register --nemesis {nemesis} --nemesis-interval 0 --pause-ms-min 60000 \
             --pause-ms-max 60000 --time 20 --keys 50 --stores 3 --seed 3"
        );
        let ended = jepsen_tikv(dir.path(), &words(&line));
        assert_eq!(ended.code, Some(UNKNOWN), "{nemesis}: {}", ended.said);
        assert_too_few_succeeded(&judgement(&dir.path().join("runs/latest")));
        judged(&dir.path().join("runs/latest"), UNKNOWN);
    }
}
