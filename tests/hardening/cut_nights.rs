//! A night that a signal cuts short keeps what it had found, and resumes only on the same builds.

use crate::place::{Place, end_by};
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use serde_json::Value;
use std::{
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::Child,
};

const NIGHT: &str = "nightly --config nightly.toml --seed 7";
const FAULTY: &str = "embedded --defect failed-cas-writes";

/// Begins a night of two runs on a target, behind its self-test. With a known issue, a run goes on
/// after its first violation.
fn begin(place: &Place, target: &str, seconds: u32) -> Child {
    let load = "register --stores 3 --concurrency 4 --rate 60 --keys 3 --operations get=1,cas=1";
    let settings = format!(
        "budget = 1200\ntriage = false\ntime = {seconds}\ntargets = ['{target}']\nworkloads = ['{load}']\nnemeses = ['none']\n\
         profiles = ['fast']\nclients = ['direct', 'tikv-client']\n\
         [[known-issues]]\nname = 'ours'\ncrash = 'another bug'"
    );
    fs::write(place.at("nightly.toml"), settings).expect("written");
    let mut first = place.start(NIGHT);
    place
        .await_during(&mut first, "the journal", || text(place, "journal.jsonl").contains("begun"));
    end_by(Signal::SIGKILL, &mut first);
    place.await_that("the end of its processes", || place.all_processes().is_empty());
    let row = r#"{"ended":{"label":"self-test-1","kind":"self-test","command":"","seed":7,"outcome":"valid","reasons":[],"seconds":1.0}}"#;
    let journal = format!("{}{row}\n", text(place, "journal.jsonl"));
    fs::write(place.at("nights/latest/journal.jsonl"), journal).expect("written");
    place.start(NIGHT)
}

fn text(place: &Place, file: &str) -> String {
    fs::read_to_string(place.at("nights/latest").join(file)).unwrap_or_default()
}

fn below(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let own = entries.filter(|it| !it.path().is_symlink()).map(|it| it.path());
    own.flat_map(|it| [below(&it), vec![it]].concat()).collect()
}

/// Waits until a run has recorded enough for the defect to show.
fn await_operations(place: &Place, night: &mut Child) {
    place.await_during(night, "operations", || {
        let runs = fs::read_dir(place.at("nights/latest/runs")).into_iter().flatten().flatten();
        let mut histories =
            runs.filter_map(|it| fs::read_to_string(it.path().join("latest/history.jsonl")).ok());
        histories.any(|it| it.matches("\"f\":\"cas\"").count() > 200)
    });
}

#[track_caller]
fn assert_has_the_failure(night: &Path) {
    let read = |file| fs::read_to_string(night.join(file)).expect(file);
    let summary: Value = read("summary.json").parse().expect("JSON");
    assert!(summary["over"].is_null() && summary["outcome"] == "invalid", "{summary}");
    assert!(night.join(summary["rows"][1]["archive"].as_str().expect("an archive")).is_file());
    assert!(read("junit.xml").contains("<failure") && read("summary.md").contains("(interrupted;"));
    let saved = below(&night.with_file_name("failing-plans"));
    assert_eq!(saved.iter().filter(|it| it.to_string_lossy().ends_with(".plan.json")).count(), 1);
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_cancelled_night_reports_the_failure_of_its_unfinished_run() {
    let place = Place::new();
    let mut night = begin(&place, FAULTY, 300);
    await_operations(&place, &mut night);
    assert_eq!(end_by(Signal::SIGTERM, &mut night), Some(130), "{}", place.said());
    assert_has_the_failure(&fs::canonicalize(place.at("nights/latest")).expect("a night"));
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_next_night_records_the_failure_of_a_killed_one_and_removes_its_data() {
    let place = Place::new();
    let mut night = begin(&place, FAULTY, 300);
    await_operations(&place, &mut night);
    end_by(Signal::SIGKILL, &mut night);
    place.await_that("the end of its processes", || place.all_processes().is_empty());
    let killed = fs::canonicalize(place.at("nights/latest")).expect("a night");
    let has_data = || below(&killed).iter().any(|it| it.ends_with("data"));
    assert!(has_data() && text(&place, "junit.xml").contains("interrupted"));

    let mut next = place.start(&format!("{NIGHT} --fresh"));
    place.await_output(&mut next, "Its summary has 1 failed run");
    end_by(Signal::SIGTERM, &mut next);
    assert_has_the_failure(&killed);
    assert!(!has_data());
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_run_that_a_signal_ends_is_an_error_that_names_it() {
    let place = Place::new();
    let mut night = begin(&place, "embedded", 300);
    await_operations(&place, &mut night);
    let (runner, _) =
        place.all_processes().into_iter().find(|it| it.1.contains("internal-runs")).expect("a run");
    kill(Pid::from_raw(runner), Signal::SIGKILL).expect("it runs");
    place.await_output(&mut night, "ended by signal 9 (SIGKILL)");
    end_by(Signal::SIGTERM, &mut night);
    assert!(
        text(&place, "junit.xml").contains("<error message=\"its process was ended by signal 9")
    );
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_night_resumes_only_on_the_same_build() {
    let place = Place::new();
    place.programs();
    let (wrapper, server) = (place.at("wrapper"), place.at("tikv-server"));
    let build = |number: u32| {
        let script = format!("#!/bin/sh\n# {number}\nexec {} \"$@\"\n", server.display());
        fs::write(&wrapper, script).expect("written");
        fs::set_permissions(&wrapper, fs::Permissions::from_mode(0o755)).expect("executable");
    };
    build(1);
    let mut night = begin(&place, "binaries --tikv-server ./wrapper --pd-server ./pd-server", 4);
    place.await_during(&mut night, "a run", || {
        text(&place, "summary.md").contains("TiKV of binaries")
    });
    end_by(Signal::SIGTERM, &mut night);
    for (number, words) in [(1, "resuming after"), (2, "a build has changed: TiKV of binaries was")]
    {
        build(number);
        let mut night = place.start(NIGHT);
        place.await_output(&mut night, words);
        end_by(Signal::SIGKILL, &mut night);
        place.await_that("the end of its processes", || place.all_processes().is_empty());
    }
}
