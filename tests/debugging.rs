//! The way from a failure to its cause, by the commands that the tester prints.

mod listing;
mod rounds;
mod triage;

use crate::place::{Place, history_lines, judgement};
use plan::Plan;
use run_directory::{RunDirectory, run_archive};
use serde_json::json;
use std::fs;

const SMALL: &str = "simulate --stores 3 --keys 20 --rate 100 --concurrency 4 --seed 1";
const STALE: &str = "simulate --nemesis pause-one,pause-overlap,transfer-leader --defect stale-read \
                     --stores 3 --keys 50 --rate 100 --seed 7 --time 300 --fail-fast";

/// Returns a place whose latest run failed at once.
fn failed(flags: &str) -> Place {
    let place = Place::new();
    let defect = "--workload register --defect failed-cas-writes --nemesis none --time 6";
    place.expect(&format!("{SMALL} {defect} {flags}"), 1);
    place
}

/// Returns the arguments of a command in the `next` row.
#[track_caller]
fn next(output: &str, command: &str) -> String {
    let row = output.rsplit_once("\nnext ").unwrap_or_else(|| panic!("{output}")).1;
    let row = row.replace("\\\n", "");
    let mut commands = row.lines().filter_map(|it| it.trim().strip_prefix("jepsen-tikv "));
    let found = commands.find(|it| it.starts_with(command)).unwrap_or_else(|| panic!("{output}"));
    found.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Writes `h.jsonl`: stale reads on `k00` to `k11`, and a value that no client wrote on `k12`. Each
/// key has a client of its own, and each event takes a second.
fn two_anomalies() -> Place {
    let mut lines = vec![json!({"format": "jepsen-tikv history", "version": 1}).to_string()];
    for key in 0..13 {
        for (f, value) in [("put", "1"), ("put", "2"), ("get", if key < 12 { "1" } else { "9" })] {
            for (kind, value) in [("invoke", (f == "put").then_some(value)), ("ok", Some(value))] {
                let index = lines.len() - 1;
                let event = json!({"index": index, "time": index * 1_000_000_000, "process": key,
                    "type": kind, "f": f, "key": format!("k{key:02}"), "value": value});
                lines.push(event.to_string());
            }
        }
    }
    let place = Place::new();
    fs::write(place.at("h.jsonl"), lines.join("\n") + "\n").expect("written");
    place
}

#[test]
#[ignore = "long: many simulations"]
fn printed_commands_lead_to_the_operations_the_fault_and_a_small_plan() {
    let place = Place::new();
    let summary = place.expect(STALE, 1);
    let run = place.latest().canonicalize().expect("a run");
    assert!(run.join("bug-report.md").is_file());

    let list = next(&summary, "report");
    let listing = place.expect(&list, 0);
    assert!(listing.contains("resume store-") && listing.contains("WRONG"), "{listing}");
    let key = list.split(' ').skip_while(|it| *it != "--key").nth(1).expect("a key");
    let file = run.join(format!(
        "counterexample-{}.jsonl",
        judge::diagnosis::counterexamples::file_name(key)
    ));
    let why = |said: &str| said.lines().find(|it| it.starts_with("why?")).map(str::to_owned);
    assert_eq!(why(&place.expect("minimize runs/latest", 1)), why(&summary));
    assert_eq!(fs::read(place.at("minimal.jsonl")).ok(), fs::read(file).ok());

    let shrunk = place.expect(&(next(&summary, "shrink") + " --attempts-per-step 2"), 1);
    let replay = next(&shrunk, "replay");
    let plan = Plan::read(&place.at(replay.split(' ').nth(1).expect("a file"))).expect("a plan");
    assert!(plan.faults.len() <= 3, "{shrunk}");
    place.expect(&next(&place.expect(&replay, 1), "report"), 0);
    assert_eq!(place.latest().canonicalize().expect("a run"), run);
}

#[test]
fn fail_fast_stops_a_simulation_and_changes_nothing_before() {
    let [whole, stopped] = ["", "--fail-fast"].map(|it| history_lines(&failed(it).latest()));
    let end = stopped.iter().position(|it| it["f"] == "ended-early").expect("an early end");
    assert_eq!(stopped[..end], whole[..end]);
}

#[test]
fn fail_fast_does_not_change_a_valid_simulation() {
    let [without, with] = ["", "--fail-fast"].map(|flag| {
        let place = Place::new();
        place.expect(&format!("{SMALL} --nemesis transfer-leader --time 5 {flag}"), 0);
        history_lines(&place.latest())
    });
    assert_eq!(without, with);
}

#[test]
fn a_replay_stops_where_its_run_did_and_leaves_latest_alone() {
    let place = failed("--fail-fast");
    let run = place.latest().canonicalize().expect("a run");
    assert!(place.expect("replay runs/latest", 1).contains(" --fail-fast"));
    assert_ne!(place.newest(), run);
    assert_eq!(history_lines(&place.newest()), history_lines(&run));
    place.expect("replay runs/latest --fail-fast=false", 1);
    assert_eq!(judgement(&place.newest()).workload.ended_early, None);
    place.expect(&next(&place.expect("replay runs/latest --times 1", 1), "check"), 1);
    assert_eq!(place.latest().canonicalize().expect("a run"), run);
}

#[test]
fn any_file_of_a_run_names_it() {
    let place = failed("--fail-fast");
    run_archive::write(&RunDirectory::at(place.latest()), "", &place.at("a.zip")).expect("packed");
    let list = next(&place.expect("check runs/latest", 1), "report");
    let files =
        ["history.jsonl", "plan.json", "verdict.json"].map(|it| format!("runs/latest/{it}"));
    let others = ["a.zip", list.split(' ').nth(1).expect("the counterexample")];
    for (number, path) in files.iter().map(String::as_str).chain(others).enumerate() {
        for command in ["check", "replay --runs-dir other", &format!("minimize -o {number}")] {
            next(&place.expect(&format!("{command} {path}"), 1), "shrink");
        }
        let page = place.expect(&format!("-q report {path}"), 0);
        let page = fs::read_to_string(place.at(page.trim())).expect("a page");
        assert!(page.contains("What went wrong"), "{path}");
    }
}

#[test]
fn a_path_of_the_wrong_kind_names_the_command_that_takes_it() {
    let place = two_anomalies();
    // This plan is not that of the history next to it.
    place.plan("--nemesis none", &json!([]));
    for (commands, path, right) in [
        (&["replay", "shrink"][..], "h.jsonl", "check"),
        (&["check", "report", "minimize"], "plan.json", "replay"),
    ] {
        for command in commands {
            let said = place.expect(&format!("{command} {path}"), 65);
            let said = said.split_whitespace().collect::<Vec<_>>().join(" ");
            assert!(said.contains(&format!("`jepsen-tikv {right} {path}`")), "{said}");
        }
    }
}

#[test]
fn shrinking_without_time_runs_nothing_and_says_so() {
    let place = failed("--fail-fast");
    let said = place.expect("shrink runs/latest/history.jsonl --for 0", 1);
    assert!(said.contains("no step fits") && said.contains("was not run"), "{said}");
    assert_eq!(place.newest(), place.latest().canonicalize().expect("a run"));
}

#[test]
fn the_time_limit_aborts_an_attempt() {
    let place = Place::new();
    place.plan("--nemesis none --stores 3 --keys 20 --rate 100 --time 100h", &json!([]));
    let said = place.expect("shrink plan.json --simulate --for 1", 2);
    assert!(said.contains("within the time limit"), "{said}");
}

#[test]
fn every_kind_of_anomaly_gets_a_counterexample() {
    let place = two_anomalies();
    place.expect("check h.jsonl --counterexamples found", 1);
    assert_eq!(fs::read_dir(place.at("found")).expect("a directory").count(), 10);
    place.expect("check found/counterexample-k12.jsonl", 1);
    place.expect("report h.jsonl", 0);
    let page = fs::read_to_string(place.at("h.jsonl.report.html")).expect("a page");
    assert_eq!(page.matches("What went wrong").count(), 2);
}

#[test]
fn any_invalid_key_can_be_minimized() {
    let place = two_anomalies();
    assert!(place.expect("minimize h.jsonl --key k99", 64).contains("k00"));
    assert!(place.expect("minimize h.jsonl --key k11", 1).starts_with("key k11: "));
}

#[test]
fn a_listing_selects_by_key_client_and_time() {
    let place = two_anomalies();
    for (flags, events) in [
        ("--list", 78),
        ("--key k03", 6),
        ("--client 1,2", 12),
        ("--client nemesis", 0),
        ("--during 70..", 8),
        ("--key k00 --during 4..9", 2),
    ] {
        let listing = place.expect(&format!("report h.jsonl {flags}"), 0);
        assert_eq!(listing.matches(" client ").count(), events, "{flags}: {listing}");
    }
    place.expect("report h.jsonl --during 5..4", 64);
}
