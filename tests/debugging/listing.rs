//! The evidence that `report --list` adds to a history.

use super::{STALE, two_anomalies};
use crate::place::Place;
use std::fs;

/// Returns the lines that contain a text, with single spaces.
fn lines_with(listing: &str, text: &str) -> Vec<String> {
    let lines = listing.lines().map(|it| it.split_whitespace().collect::<Vec<_>>().join(" "));
    lines.filter(|it| it.contains(text)).collect()
}

#[test]
fn a_key_is_selected_by_its_name_or_by_a_unique_part() {
    let place = two_anomalies();
    let history = fs::read_to_string(place.at("h.jsonl")).expect("a history");
    fs::write(place.at("h.jsonl"), history.replace("k00", "k031")).expect("written");
    for (part, marks) in [
        ("k03", &["23.000000 client 3 ok get k03 → 1 WRONG expected 2"][..]),
        ("31", &["5.000000 client 0 ok get k031 → 1 WRONG expected 2"]),
        ("03", &[]),
        ("absent", &[]),
    ] {
        let listing = place.expect(&format!("report h.jsonl --key {part}"), 0);
        assert_eq!(lines_with(&listing, "WRONG"), marks, "{listing}");
    }
    assert_eq!(lines_with(&place.expect("report h.jsonl --key 03", 0), "k0"), ["k03", "k031"]);
}

#[test]
fn a_pipe_and_a_malformed_history_are_listed_without_marks() {
    let place = two_anomalies();
    let file = fs::File::open(place.at("h.jsonl")).expect("a history");
    let piped = place.command("report - --list").stdin(file).output().expect("it runs");
    assert_eq!(piped.status.code(), Some(0));
    let piped = String::from_utf8([piped.stdout, piped.stderr].concat()).expect("text");
    let history = fs::read_to_string(place.at("h.jsonl")).expect("a history");
    fs::write(place.at("h.jsonl"), history + "{}\n").expect("written");
    for listing in [piped, place.expect("report h.jsonl --list", 65)] {
        assert_eq!(listing.matches(" client ").count(), 78, "{listing}");
        assert!(listing.contains("wrong responses are not marked"), "{listing}");
    }
}

#[test]
fn the_example_of_the_summary_is_listed_with_its_store_and_the_cluster() {
    let place = Place::new();
    place.expect(STALE, 1);
    let verdict = place.verdict_json();
    let explanation = &verdict["explanations"][0];
    let steps = explanation["example"].as_array().expect("an example");
    let wrong = steps.iter().find(|it| it["part"] == "first-wrong").expect("a wrong response");
    let (key, store) = (explanation["key"].as_str().expect("a key"), &wrong["server"]["store"]);
    let at_s = wrong["finish-ns"].as_f64().expect("a time") / 1e9;

    let listing = place.expect(&format!("report --key {key} --during {:.3}..", at_s - 0.1), 0);
    for text in [
        format!("state store-{store} has been paused since"),
        "leads region".to_owned(),
        format!("store-{store} deposed WRONG expected"),
        format!("logs/store-{store}.log:"),
    ] {
        assert!(!lines_with(&listing, &text).is_empty(), "{text}: {listing}");
    }

    let listing = place.expect(&format!("report --key {key} --store store-{store}"), 0);
    for rows in [lines_with(&listing, " get "), lines_with(&listing, " event ")] {
        let is_own = |it: &String| it.contains(&format!("store-{store}"));
        assert!(!rows.is_empty() && rows.iter().all(is_own), "{listing}");
    }

    fs::remove_file(place.latest().join(format!("logs/store-{store}.log"))).expect("a log");
    let output = place.command("report --list").output().expect("it runs");
    let notes = String::from_utf8_lossy(&output.stderr);
    assert!(notes.contains(&format!("store-{store}")) && notes.contains("inferred"), "{notes}");
}

#[test]
fn scans_and_transactions_are_marked_and_correct_responses_are_not() {
    for (flags, code, mark) in [
        ("--defect scan-skips-boundary --regions 3", 1, " = nothing, expected "),
        ("--defect conflict-unchecked --workload counter", 1, "WRONG two conflicting"),
        ("--regions 3", 0, "WRONG"),
    ] {
        let place = Place::new();
        let small = "--stores 3 --keys 6 --concurrency 6 --rate 400 --seed 1 --time 3";
        place.expect(&format!("simulate --nemesis none {small} {flags}"), code);
        let listing = place.expect("report --list", 0);
        assert_eq!(lines_with(&listing, mark).is_empty(), code == 0, "{flags}: {listing}");
        let rows = listing.lines().skip(1).filter(|it| it.starts_with(' '));
        let times: Vec<f64> = rows.map(|it| it[..11].trim().parse().expect(it)).collect();
        assert!(times.len() > 100 && times.is_sorted(), "{flags}: {listing}");
    }
}
