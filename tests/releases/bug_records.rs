//! The releases' records of an open, a fixed, a known and a declared bug.

use super::{
    WITH_RECORDS,
    fixture::{Fixture, documents},
    json_fields::assert_values_kept,
};
use serde_json::{Value, json};
use std::fs;

const SUMMARY: &str = "nights/latest/summary.json";

fn bugs(summary: &Value) -> &[Value] {
    summary["bugs"].as_array().expect("bugs")
}

/// Adds a night without runs to the folder, which reads and saves its records.
fn merge_quiet_night(fixture: &Fixture) {
    let mut header = documents(&fixture.text("nights/latest/journal.jsonl")).swap_remove(0);
    header["began"] = json!("2099-01-01T00:00:00Z");
    let over = json!({"over": header["began"]});
    fs::create_dir(fixture.at("shard")).expect("created");
    fs::write(fixture.at("shard/journal.jsonl"), format!("{header}\n{over}\n")).expect("written");
    fixture.run("nightly merge shard --out nights", 2);
}

#[test]
fn the_next_nightly_run_keeps_every_record_whole() {
    for release in WITH_RECORDS {
        let fixture = Fixture::of(release, "bug-records");
        let old = fixture.json(SUMMARY);
        let file = |bug: &Value| {
            format!("nights/failing-plans/bugs/{}.json", bug["key"].as_str().expect("a key"))
        };
        let records: Vec<Value> = bugs(&old).iter().map(|bug| fixture.json(file(bug))).collect();
        let plans = fixture.files(|name| name.ends_with(".plan.json"));
        let kinds = bugs(&old).iter().map(|bug| json!([bug["state"], bug["known"]]));
        let expected =
            json!([["new", false], ["fixed", false], ["not-seen", true], ["not-seen", true]]);
        assert_eq!(kinds.collect::<Value>(), expected, "{release}");

        merge_quiet_night(&fixture);

        let new = fixture.json(SUMMARY);
        assert_eq!(new["notes"], json!([]), "{release}");
        assert_eq!(fixture.files(|name| name.ends_with(".plan.json")), plans);
        for (bug, record) in bugs(&old).iter().zip(&records) {
            assert_values_kept(&file(bug), record, &fixture.json(file(bug)));
            let listed = bugs(&new).iter().find(|own| own["key"] == bug["key"]).expect("its key");
            let state = if bug["state"] == "fixed" { "fixed" } else { "not-seen" };
            assert_eq!(listed["state"], state);
            for field in ["first", "last", "runs", "evidence", "triage", "rate", "fixed"] {
                assert_values_kept(field, &bug[field], &listed[field]);
            }
        }
    }
}
