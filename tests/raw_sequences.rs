//! `test --interleave --workload register` on the embedded cluster.

use crate::place::Place;
use serde_json::{Value, json};
use std::fs;

const SEARCH: &str = "--interleave --workload register --seed 1";

fn read(place: &Place, file: &str) -> Value {
    serde_json::from_slice(&fs::read(place.latest().join(file)).expect(file)).expect("JSON")
}

fn write_plan(place: &Place, flags: &str, steps: &Value) {
    let (_, drawn) = place.run(&format!("plan draw {SEARCH} {flags}"));
    let mut plan: Value = serde_json::from_str(&drawn).expect(&drawn);
    let format = if flags.contains("--api-version 2") { "v2" } else { "v1" };
    plan["kind"]["raw-sequences"]["sequences"] =
        json!([{"setup": {"format": format}, "steps": steps}]);
    fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
}

#[test]
#[ignore = "long: a search on three clusters"]
fn a_correct_cluster_is_valid_under_every_format() {
    let place = Place::new();
    let (code, said) = place.run(&format!("test {SEARCH} --time 10"));
    assert_eq!(code, Some(0), "{said}");
    let totals = &read(&place, "verdict.json")["interleavings"];
    let formats = ["API V1", "API V1 with TTL", "API V2"];
    let episodes = formats.map(|format| format!("episodes that read values under {format}"));
    for event in episodes.iter().map(String::as_str).chain(["restart", "split"]) {
        assert!(totals["events"][event].as_u64() > Some(0), "{event}: {said}");
    }
    assert!(totals["untested"].as_array().expect("a list").contains(&"import".into()), "{said}");
    assert_eq!(place.servers(), Vec::<String>::new());
}

#[test]
#[ignore = "long: a search for each defect"]
fn the_search_finds_the_defects_that_need_only_one_store() {
    for defect in
        ["failed-cas-writes", "key-lost-in-split", "scan-skips-boundary", "delete-resurrects"]
    {
        let (code, said) =
            Place::new().run(&format!("test {SEARCH} --defect {defect} --time 150 --fail-fast"));
        assert_eq!(code, Some(1), "{defect}: {said}");
    }
}

#[test]
fn a_failing_sequence_is_shrunk_checked_again_and_replayed() {
    let place = Place::new();
    let steps = json!([
        {"step": "batch-put", "count": 40, "bytes": 300, "times": 3, "ttl": 3_600},
        {"step": "delete-range", "key": 20, "count": 5, "during": {"step": "scan", "count": 40}},
        {"step": "cas", "key": 7, "bytes": 20, "flags": ["expect-empty"]},
        {"step": "batch-scan", "count": 40, "ranges": 3, "flags": ["reverse"]},
    ]);
    write_plan(&place, "--api-version 2", &steps);
    let (code, said) = place.run("replay plan.json");
    assert_eq!(code, Some(0), "{said}");

    write_plan(&place, "--api-version 2 --defect failed-cas-writes", &steps);
    let (code, said) = place.run("shrink plan.json");
    assert!(code == Some(1) && said.contains("shrunk finding 1: steps 4 → 2"), "{said}");
    place.follow_newest();
    let smallest = json!([{"step": "cas", "bytes": 8, "flags": ["expect-empty"]}, {"step": "get"}]);
    assert_eq!(
        read(&place, "episode-1.json")["kind"]["raw-sequences"]["sequences"][0]["steps"],
        smallest
    );
    let found = read(&place, "verdict.json")["interleavings"]["findings"].take();
    let sentence = "RawGet returned v1 (8 bytes) for k0, but no write of that key had succeeded";
    assert_eq!(found[0]["sentence"], sentence);
    assert!(
        fs::read_to_string(place.latest().join("report.html")).expect("a page").contains(sentence)
    );

    let (code, checked) = place.run("check runs/latest --json");
    let checked: Value = serde_json::from_str(&checked).expect(&checked);
    assert_eq!((code, &checked["interleavings"]["findings"]), (Some(1), &found));
    let history = fs::read_to_string(place.latest().join("history.jsonl")).expect("a history");
    let header = history.split_inclusive('\n').next().expect("a header");
    fs::write(place.0.path().join("cut.jsonl"), header).expect("written");
    let (code, said) = place.run("replay runs/latest");
    assert!(code == Some(1) && said.contains(sentence), "{said}");
    let (code, said) = place.run("check cut.jsonl");
    assert!(code == Some(2) && said.contains("did not end"), "{said}");
}

#[test]
fn a_replay_that_tests_nothing_is_unknown() {
    let place = Place::new();
    let refused = json!([{"step": "put", "ttl": 9}, {"step": "get"}]);
    for (steps, cause) in
        [(refused, "RawPut (refused)"), (json!([{"step": "merge"}]), "neither reads")]
    {
        write_plan(&place, "", &steps);
        let (code, said) = place.run("replay plan.json");
        assert!(code == Some(2) && said.contains(cause), "{said}");
    }
}

#[test]
fn what_raw_sequences_cannot_honour_is_rejected() {
    let place = Place::new();
    for (flags, cause) in [
        ("--nemesis split", "omit --nemesis"),
        ("--operations get=1,put=1", "its own calls"),
        ("--regions 3", "its own regions"),
    ] {
        let (code, said) = place.run(&format!("test {SEARCH} {flags}"));
        assert!(code == Some(64) && said.contains(cause), "{flags}: {said}");
    }
    for (step, cause) in [
        (json!({"step": "import"}), "--target binaries"),
        (json!({"step": "get", "errors": {"pd-refuses": true}}), "only to a client library"),
        (json!({"step": "put", "times": 0}), "steps[0]: times"),
    ] {
        write_plan(&place, "", &json!([step]));
        let (code, said) = place.run("replay plan.json");
        assert!(code == Some(65) && said.contains(cause), "{said}");
    }
}
