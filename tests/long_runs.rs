//! Long runs on real processes: parts are judged and deleted, a broken promise ends the whole run,
//! and a long history is split and compressed.

use crate::{
    excerpt,
    place::{Place, cluster::Cluster, judgement, latest_verdict, run_in},
};
use histories::fault::field::EarlyEnd;
use insta::assert_snapshot;
use std::path::Path;

/// Returns the lines of parts.jsonl.
fn parts(dir: &Path) -> Vec<serde_json::Value> {
    let text = std::fs::read_to_string(dir.join("runs/latest/parts.jsonl")).expect("written");
    text.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect()
}

#[test]
#[ignore = "long: runs real clusters"]
fn parts_are_judged_and_dropped_and_a_broken_promise_ends_the_run() {
    let dir = tempfile::tempdir().expect("a directory");
    let common = ["test", "--nemesis", "none", "--stores", "3", "--rotate-keys", "5"];
    let flags =
        ["--time", "10", "--keys", "50", "--client", "direct", "--rate=100", "--concurrency=4"];
    let output = run_in(dir.path(), &[&common[..], &flags].concat());
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    assert_eq!(output.status.code(), Some(0), "{said}");
    let headline = excerpt::message(&said, "VALID ");
    assert_snapshot!("valid_parts", excerpt::without_numbers(&headline));
    let lines = parts(dir.path());
    assert_eq!((lines.len(), &lines[0]["version"]), (3, &1.into()));
    assert!(lines[1..].iter().all(|part| part["validity"] == "valid"), "{lines:?}");
    assert_ne!(lines[1]["seed"], lines[2]["seed"]);
    let left = std::fs::read_dir(dir.path().join("runs/latest/parts")).expect("there").count();
    assert_eq!(left, 0, "valid parts are dropped");
    let all = latest_verdict(dir.path());
    assert_eq!((&all["validity"], &all["parts"]["valid"]), (&"valid".into(), &2.into()));
    let judged = run_in(dir.path(), &["check", "runs/latest"]);
    let note = String::from_utf8_lossy(&judged.stderr).into_owned();
    assert_eq!(judged.status.code(), Some(0), "{note}");
    assert!(note.contains("VALID: 2 parts") && note.contains("kept and rechecked: 0"), "{note}");
    let report = run_in(dir.path(), &["report", "runs/latest"]);
    assert_eq!(report.status.code(), Some(0), "{}", String::from_utf8_lossy(&report.stderr));

    let flags = ["--time", "600", "--workload", "register", "--defect", "failed-cas-writes"];
    let output = run_in(
        dir.path(),
        &[&common[..5], &flags, &["--rotate-keys", "300", "--rate=200"]].concat(),
    );
    let said = [output.stdout, output.stderr].concat();
    let said = String::from_utf8_lossy(&said).into_owned();
    assert_eq!(output.status.code(), Some(1), "{said}");
    let early = judgement(&dir.path().join("runs/latest/parts/000001")).workload.ended_early;
    assert_eq!(early.map(|early| early.why), Some(EarlyEnd::BrokenPromise), "{said}");
    assert_eq!(parts(dir.path()).len(), 2, "no part follows");
    let judged = run_in(dir.path(), &["-q", "check", "runs/latest/parts/000001"]);
    assert_eq!(judged.status.code(), Some(1));
    let all = latest_verdict(dir.path());
    assert_eq!((&all["validity"], &all["parts"]["invalid"]), (&"invalid".into(), &1.into()));
    let judged = run_in(dir.path(), &["-q", "check", "runs/latest"]);
    let said = String::from_utf8_lossy(&judged.stdout).into_owned();
    assert_eq!(judged.status.code(), Some(1), "{said}");
    assert!(said.contains("parts/000001"), "the part that is kept is judged again: {said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_replay_command_of_a_failed_part_names_the_attached_cluster() {
    let place = Place::new();
    let cluster = Cluster::up("--kv 1 --defect failed-cas-writes");
    let pd = &cluster.pd;
    let flags = "--nemesis none --workload register --rate 200 --time 600 --rotate-keys 300";
    let (code, said) = place.run(&format!("test --target attach --pd {pd} {flags}"));
    assert_eq!(code, Some(1), "{said}");
    let words: Vec<_> = said.split_whitespace().filter(|it| *it != "\\").collect();
    assert!(words.join(" ").contains(&format!("parts/000001 --pd {pd}")), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_history_in_segments_is_judged_as_one() {
    let dir = tempfile::tempdir().expect("a directory");
    let flags = ["--time", "3", "--keys", "300", "--value-bytes", "4000", "--history-segment", "1"];
    let common = ["test", "--nemesis", "none", "--stores", "3", "--rate=100", "--fail-fast"];
    let output = run_in(dir.path(), &[&common[..], &flags].concat());
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    assert_eq!(output.status.code(), Some(0), "{said}");
    let run = dir.path().join("runs/latest");
    assert!(run.join("history.jsonl.000001.zst").is_file(), "{said}");
    let last = std::fs::read_to_string(run.join("history.jsonl")).expect("readable");
    assert!(last.lines().next().is_some_and(|header| header.contains("\"follows\":")), "{last}");

    let verdict = || std::fs::read(run.join("verdict.json")).expect("written");
    let first = verdict();
    let judged = run_in(dir.path(), &["-q", "check", "runs/latest"]);
    assert_eq!(judged.status.code(), Some(0));
    assert_eq!(first, verdict(), "the same history, the same verdict");
    let alone = dir.path().join("alone.jsonl");
    std::fs::write(&alone, last).expect("written");
    let refused = run_in(dir.path(), &["check", "alone.jsonl"]);
    let said = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert_eq!(refused.status.code(), Some(66), "{said}");
    assert_snapshot!("segment_alone", excerpt::error(&said));
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_monitor_exits_with_the_result_of_its_own_parts() {
    let (cluster, place) = (Cluster::up("--kv 1"), Place::new());
    let monitor = format!("monitor --target attach --pd {} --concurrency 1 --parts 1", cluster.pd);
    place.expect(&format!("{monitor} --part 12"), 0);
    place.expect(&format!("{monitor} --part 1"), 2);
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_monitor_keeps_the_part_that_broke_a_promise_and_leaves_no_key() {
    let dir = tempfile::tempdir().expect("a directory");
    let run = |line: &str| {
        let output = run_in(dir.path(), &line.split(' ').collect::<Vec<_>>());
        let said = [output.stdout, output.stderr].concat();
        (output.status.code(), String::from_utf8_lossy(&said).into_owned())
    };
    let cluster = Cluster::up("--kv 1 --defect failed-cas-writes");
    let pd = &cluster.pd;
    let monitor = format!("monitor --target attach --pd {pd} --keys 1 --concurrency 16 --parts 1");
    let (code, said) = run(&monitor);
    let (_, count) = run(&format!("count --list --pd {pd}"));
    assert_eq!(code, Some(1), "{said}");
    let part = judgement(&dir.path().join("monitor/findings/000001"));
    assert_eq!(
        part.workload.ended_early.map(|early| early.why),
        Some(EarlyEnd::BrokenPromise),
        "{said}"
    );
    assert!(!count.contains("jepsen-tikv/"), "{count}");
    assert!(dir.path().join("monitor/findings/000001/report.html").is_file(), "{said}");
    let state = std::fs::read(dir.path().join("monitor/monitor.json")).expect("written");
    let state: serde_json::Value = serde_json::from_slice(&state).expect("JSON");
    assert_eq!((&state["parts"], &state["verdicts"]["invalid"]), (&1.into(), &1.into()));
}

#[test]
#[ignore = "long: runs real clusters"]
fn with_json_a_run_in_parts_prints_only_its_whole_verdict() {
    let dir = tempfile::tempdir().expect("a directory");
    let test = "test --nemesis none --stores 3 --rotate-keys 5 --time 10 --keys 50 --client direct \
                --rate 100 --concurrency 4 --json";
    let output = run_in(dir.path(), &Vec::from_iter(test.split_whitespace()));
    assert_eq!(output.status.code(), Some(0), "{}", String::from_utf8_lossy(&output.stderr));
    let verdict: serde_json::Value = serde_json::from_slice(&output.stdout).expect("only JSON");
    assert_eq!(verdict["parts"]["valid"], 2);
}
