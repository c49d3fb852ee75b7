//! Every failure has one explanation, which is right and the same in all outputs.

mod churn;
mod defects;
mod diagnoses;
mod facts;
mod protocol;
mod score;
mod scored_runs;
mod sequels;
mod troubles;

use crate::{excerpt::unwrapped, place::Place};
use serde_json::Value;

const LOST: &str =
    "simulate --defect forgetful-snapshot --fail-fast --keys 200 --time 50 --seed 24";

fn explanations(verdict: &str) -> Vec<Value> {
    let verdict: Value = serde_json::from_str(verdict).expect("a verdict");
    verdict["explanations"].as_array().expect("explanations").clone()
}

fn stored(place: &Place) -> Vec<Value> {
    explanations(&read(place, "verdict.json"))
}

fn read(place: &Place, file: &str) -> String {
    std::fs::read_to_string(place.latest().join(file)).expect(file)
}

fn text(value: &Value) -> &str {
    value.as_str().expect("text")
}

fn step<'a>(explanation: &'a Value, part: &str) -> Option<&'a Value> {
    explanation["example"].as_array()?.iter().find(|it| it["part"] == part)
}

fn trigger(explanation: &Value) -> Option<&Value> {
    explanation["events"].as_array()?.iter().find(|it| it["is-trigger"] == true)
}

/// Asserts that every output of the latest run has the operations and the conclusion of its example.
fn assert_one_example(place: &Place, summary: String) {
    let it = &stored(place)[0];
    let Some(wrong) = step(it, "first-wrong") else { return };
    let outputs = [
        ("summary", summary),
        ("check", place.expect("check runs/latest", 1)),
        ("minimize", place.expect("minimize runs/latest -o minimal.jsonl", 1)),
        ("bug report", read(place, "bug-report.md")),
        ("page", read(place, "report.html")),
    ];
    for (name, output) in outputs.map(|(name, output)| (name, unwrapped(&output))) {
        let steps = it["example"].as_array().expect("steps").iter();
        for part in steps.map(|it| &it["text"]).chain([&it["key"], &it["conclusion"]]) {
            assert!(output.contains(text(part)), "the {name} lacks {part}: {output:.3000}");
        }
    }
    let minimal = std::fs::read_to_string(place.at("minimal.jsonl")).expect("a history");
    let header: Value =
        serde_json::from_str(minimal.lines().next().expect("a line")).expect("JSON");
    let events = header["original-events"].as_array().expect("events");
    let other_side = &it["wrong-transactions"][0]["or"];
    assert!(events.contains(&wrong["operation"]) || events.contains(other_side));
    place.expect("check minimal.jsonl", 1);
}

#[test]
fn lost_keys_are_one_failure_that_leads_to_the_snapshot() {
    let place = Place::new();
    let summary = place.expect(LOST, 1);
    let [it] = &stored(&place)[..] else { panic!("{summary}") };
    assert_eq!((text(&it["name"]), &it["store"]), ("lost-keys", &1.into()), "{summary}");
    assert_eq!(it["preceded-by"][0], "snapshot", "{summary}");
    assert_eq!(it["findings"], serde_json::json!(["missing-key", "old-value"]));
    let log = &trigger(it).expect("a trigger")["log"];
    let line = log["line"].as_u64().expect("a number") as usize;
    let quoted = read(&place, text(&log["file"])).lines().nth(line - 1).map(str::to_owned);
    assert!(quoted.is_some_and(|it| it.contains("apply snapshot")), "{log}");
    let failed = place.judgement().requests.into_iter();
    let failed = failed.filter(|it| it.result == findings::Status::Failed).map(|it| it.name);
    let failed: Vec<String> = failed.collect();
    assert!(failed.contains(&"get".into()) && !failed.contains(&"delete".into()), "{failed:?}");
    assert!(summary.lines().skip_while(|it| !it.starts_with("INVALID")).count() <= 40, "{summary}");
    assert_one_example(&place, summary);
}

#[test]
fn a_cut_or_missing_log_costs_only_its_facts() {
    let place = Place::new();
    place.expect(LOST, 1);
    let (whole, log) = (stored(&place).remove(0), place.latest().join("logs/store-1.log"));
    let assert_gap = || {
        let it = &explanations(&place.expect("check runs/latest --json", 1))[0];
        assert_eq!((&it["name"], &it["sentence"]), (&whole["name"], &whole["sentence"]));
        let summary = place.expect("check runs/latest", 1);
        let row = summary.lines().find(|it| it.starts_with("missing "));
        assert!(row.is_some_and(|it| it.contains("store-1.log")), "{summary}");
    };
    std::fs::write(&log, &read(&place, "logs/store-1.log")[..150]).expect("cut");
    assert_gap();
    std::fs::remove_file(&log).expect("removed");
    assert_gap();
}

#[test]
fn the_one_store_with_a_defect_is_named() {
    for (defect, faults) in [
        ("stale-read", "pause-leader,transfer-leader"),
        ("lost-on-leader-change", "kill-followers --pause-ms-max 1000 --op-timeout 15"),
    ] {
        let place = Place::new();
        let small = "--stores 3 --keys 100 --rate 100 --time 300 --seed 1 --fail-fast";
        let said =
            place.expect(&format!("simulate --defect {defect}@2 --nemesis {faults} {small}"), 1);
        assert_eq!(stored(&place)[0]["store"], 2, "{said}");
    }
}

/// The run is from a build of TiKV in which a new leader's reads do not wait for apply.
#[test]
fn a_stale_read_leads_to_the_stalled_reader_and_not_to_the_former_leader() {
    let place = Place::new();
    let archive = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/explanations/stalled-reader.tar.gz");
    assert!(place.wrapper("tar").args(["-xf", archive]).status().expect("tar").success());
    let it = &explanations(&place.expect("check run --json", 1))[0];
    assert_eq!(it["store"], 13, "{it}");
    assert!(text(&it["conclusion"]).contains("had its apply threads stalled"), "{it}");
    let listing = unwrapped(&place.expect("report run --client nemesis", 0));
    for words in ["stall the apply threads of store-13", "release the apply", "in region 8"] {
        assert!(listing.contains(words), "{listing}");
    }
}

/// The plan is the result of `shrink`. Most of its few correct reads come from the deposed leader.
#[test]
fn a_deposed_leader_is_blamed_even_if_it_also_served_most_correct_reads() {
    let place = Place::new();
    std::fs::write(place.at("plan.json"), include_str!("one-stale-read.json")).expect("written");
    let summary = place.expect("replay plan.json --fail-fast", 1);
    let it = &stored(&place)[0];
    assert!(text(&it["conclusion"]).ends_with("after another store had been elected"), "{summary}");
    assert_eq!(trigger(it).map(|it| &it["store"]), Some(&it["store"]), "{summary}");
}
