//! The words of the built binary at the end of a run, to a person and to a program.

use crate::{
    excerpt,
    place::{latest_verdict, tester},
};
use insta::assert_snapshot;
use std::{path::Path, process::Output};

/// Simulates a short run with more flags.
fn simulate(dir: &Path, more: &[&str]) -> Output {
    let flags = "simulate --nemesis pause-leader --nemesis-interval 2 --stores 3 --keys 50 --rate 100 \
                 --time 12 --seed 1";
    tester()
        .args(flags.split_whitespace())
        .args(more)
        .env("NO_COLOR", "1")
        .current_dir(dir)
        .output()
        .expect("the binary runs")
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8(bytes.to_vec()).expect("UTF-8")
}

#[test]
fn an_ending_fits_a_screen_and_is_all_that_is_said_if_nothing_else_is_wanted() {
    let dir = tempfile::tempdir().expect("a directory");
    let output = simulate(dir.path(), &["-q"]);
    let said = text(&output.stdout);
    assert_eq!(output.status.code(), Some(0), "{said}");
    assert_eq!(text(&output.stderr), "");
    assert!(said.starts_with("VALID    "), "{said}");
    assert!(said.lines().count() <= 10, "{said}");
    assert!(said.lines().all(|line| line.chars().count() <= 100), "{said}");
    for row in ["target", "faults", "clients", "keys", "report", "repeat"] {
        assert!(said.lines().any(|line| line.starts_with(row)), "{row}: {said}");
    }
    let all = latest_verdict(dir.path());
    let keys = |all: &serde_json::Value| all["keys-judged"]["total"].as_u64().expect("a number");
    assert_eq!(all["auxiliary-keys"]["total"], keys(&all) - 50);
    assert_eq!(all["load"]["put"]["ok"], 50);
    let served = format!("served for {} % of 12 s", all["served-percent"]);
    for words in [" on 50 keys ", "not TiKV", &served] {
        assert!(said.contains(words), "{words}: {said}");
    }
    assert_eq!(all["checked"]["keys"].as_array().map(Vec::len), Some(0), "plainly valid");

    let output = simulate(dir.path(), &["-q", "--defect", "ack-before-commit", "--per-key"]);
    let said = text(&output.stdout);
    let word = if output.status.code() == Some(0) { "VALID    " } else { "INVALID  " };
    assert!(said.starts_with(word), "{said}");
    let all = latest_verdict(dir.path());
    let listed = all["checked"]["keys"].as_array().map(|keys| keys.len() as u64);
    assert_eq!(listed, Some(keys(&all)));
}

#[test]
fn a_program_gets_the_head_of_the_verdict_and_nothing_else() {
    let dir = tempfile::tempdir().expect("a directory");
    let output = simulate(dir.path(), &["--json"]);
    let mut head: serde_json::Value = serde_json::from_slice(&output.stdout).expect("only JSON");
    assert_eq!(head["validity"], "valid");
    assert!(head["checked"]["keys"].is_null(), "{head}");
    let mut all = latest_verdict(dir.path());
    for judged in [&mut head, &mut all] {
        judged["checked"].as_object_mut().expect("an object").remove("keys");
    }
    assert_eq!(head, all, "the same as verdict.json");
}

#[test]
fn everything_is_said_on_demand() {
    let dir = tempfile::tempdir().expect("a directory");
    let said = text(&simulate(dir.path(), &["--details"]).stdout);
    let (details, ending) = said.split_once("\nVALID    ").expect("an ending");
    assert!(said.lines().all(|line| line.chars().count() <= 100), "{said}");
    let details = &details.replace("\n  ", " ");
    let rows =
        [excerpt::messages(details, &["fault 0", "VALID"]), excerpt::message(ending, "faults ")];
    assert_snapshot!("details", excerpt::without_numbers(&rows.join("\n")));
    let output = simulate(dir.path(), &["--details", "--json"]);
    assert_eq!(output.status.code(), Some(64), "one or the other");
}

#[test]
fn a_run_whose_faults_stop_all_service_is_valid_and_charted_without_its_load() {
    let place = crate::place::Place::new();
    place.expect(
        "simulate --nemesis kill-all --stores 3 --keys 500 --rate 20 --time 10 --seed 1",
        0,
    );
    assert_eq!(place.judgement().confirmed_faults().map(|it| it.ok_during).max(), Some(0));
    let run = run_directory::RunDirectory::at(place.latest());
    let charts = report::html::panels_of(&run).expect("a history");
    assert!(charts["start"].as_f64() > Some(0.0), "{}", charts["start"]);
    let list = |it: &serde_json::Value| it.as_array().expect("a list").clone();
    let latency = list(&charts["panels"]).into_iter().find(|it| it["id"] == "latency");
    let series = list(&latency.expect("a panel")["series"]);
    let points: usize = series.iter().map(|it| list(&it["values"]).len()).sum();
    assert!((1..500).contains(&points), "{points}");
}

#[test]
fn the_outage_of_a_region_shows_while_others_serve() {
    let place = crate::place::Place::new();
    let flags = "--time 30 --keys 100 --rate 100 --seed 4123";
    let said = place.expect(&format!("-q simulate {flags}"), 0);
    let said = said.split_whitespace().collect::<Vec<_>>().join(" ");
    for words in [" s in region ", "served for 100 % of 30 s (", "% in the worst region)"] {
        assert!(said.contains(words), "{words}: {said}");
    }
}
