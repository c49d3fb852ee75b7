//! The main job from end to end, on real processes: start a cluster, inject faults under load,
//! check the history, and write the report.
//!
//! The runs are light, so that an unoptimised build on a busy machine keeps up with them.

use crate::place::Place;
use serde_json::{Value, json};

const LIGHT: &str = "--workload register --stores 3 --keys 5 --concurrency 4 --idle-clients 0 \
                     --rate 60 --op-timeout 5 --seed 1";

/// Runs a command that must exit with this code, and returns the JSON that it prints.
#[track_caller]
fn verdict(place: &Place, line: &str, code: i32) -> Value {
    let output = place.command(&format!("{line} --json")).output().expect("it runs");
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert_eq!(output.status.code(), Some(code), "{line}: {stderr}{stdout}");
    assert_eq!(place.servers(), Vec::<String>::new(), "{line}");
    serde_json::from_str(&stdout).expect("JSON")
}

#[test]
fn a_correct_cluster_is_valid_under_pauses_and_kills() {
    let place = Place::new();
    let faults = "--nemesis pause-leader,kill-one --nemesis-interval 1 --pause-ms-max 2000";
    place.valid_under(&format!("test {LIGHT} {faults}"), &[("pause-leader", ""), ("kill-one", "")]);
    assert!(place.latest().join("report.html").is_file());
    let operations = json!(place.judgement().workload.operations);
    // The harness ended the run with a signal, which is its only finding.
    assert_eq!(verdict(&place, "check runs/latest", 2)["operations"], operations);
}

#[test]
fn a_defect_is_detected_and_its_counterexample_is_invalid_by_itself() {
    let place = Place::new();
    let defect = "--nemesis none --defect failed-cas-writes --operations get=1,cas=1";
    let run = verdict(&place, &format!("test {LIGHT} {defect} --time 120 --fail-fast"), 1);
    assert_eq!(run["validity"], "invalid");
    assert!(place.latest().join("report.html").is_file());
    let files = std::fs::read_dir(place.latest()).expect("a run").flatten();
    let mut names = files.map(|file| file.file_name().to_string_lossy().into_owned());
    let name = names.find(|name| name.starts_with("counterexample-")).expect("a counterexample");
    assert_eq!(verdict(&place, &format!("check runs/latest/{name}"), 1)["validity"], "invalid");
}
