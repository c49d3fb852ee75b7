//! The releases' stalls and races, suspensions, explanations, and records of many runs.

use super::{
    WITH_EXPLANATIONS,
    episodes::assert_same_verdict,
    fixture::Fixture,
    json_fields::{assert_documented_kept, assert_fields_kept},
};
use serde_json::{Value, json};

const PLAN: &str = "runs/latest/plan.json";
const VERDICT: &str = "runs/latest/verdict.json";

/// Returns these fields of each entry of a list. There must be an entry, and each must have them.
#[track_caller]
fn columns(list: &Value, fields: &[&str]) -> Vec<Value> {
    let entries = list.as_array().filter(|it| !it.is_empty()).expect("entries");
    let row = |entry: &Value| fields.iter().map(|it| entry.get(it).expect(it).clone()).collect();
    entries.iter().map(row).collect()
}

#[test]
fn old_plans_keep_their_stalls_and_races() {
    for release in WITH_EXPLANATIONS {
        for (folder, file, part) in [
            ("standard", PLAN, "/standard-test/races"),
            ("stalls", PLAN, "/aims/0"),
            ("raft", PLAN, "/raft-faults/stalls"),
            ("plans", "stall-step.out", "/raft-faults/episodes/0/0/stall"),
        ] {
            super::plans::assert_kept_with(&Fixture::of(release, folder), file, part);
        }
    }
}

#[test]
fn old_histories_keep_their_stalls_and_suspensions() {
    for release in WITH_EXPLANATIONS {
        let fixture = Fixture::of(release, "stalls");
        let old = fixture.json(VERDICT);
        let new = assert_same_verdict(&fixture, "runs/latest", 0, &old.to_string());
        assert!(old["suspensions-ns"][0].is_array(), "{release}");
        assert_eq!(new["suspensions-ns"], old["suspensions-ns"]);
        let fields = ["name", "confirmed", "stores"];
        assert_eq!(columns(&new["faults"], &fields), columns(&old["faults"], &fields));
        let listing = fixture.run("report runs/latest --list", 0);
        assert!(listing.contains("stall the store-writer threads"), "{listing}");
    }
}

#[test]
fn old_explanations_are_read_and_explain_the_same_findings() {
    for release in WITH_EXPLANATIONS {
        for folder in ["invalid", "interleavings", "sequences"] {
            let fixture = Fixture::of(release, folder);
            let old = fixture.json(VERDICT)["explanations"].take();
            let read = json!(fixture.place.judgement().explanations);
            assert_fields_kept(folder, &old.to_string(), &read.to_string());
            let new = assert_same_verdict(&fixture, "runs/latest", 1, &fixture.text(VERDICT));
            let fields = ["name", "severity", "findings"];
            assert_eq!(columns(&new["explanations"], &fields), columns(&old, &fields));
        }
    }
}

#[test]
fn old_records_of_failed_and_unknown_runs_merge_into_the_same_result() {
    for release in WITH_EXPLANATIONS {
        for folder in ["failed-records", "unknown-records"] {
            let fixture = Fixture::of(release, folder);
            fixture.run("nightly merge 1 2 --out again", fixture.recorded_code("merge"));
            let [old, new] = ["merged", "again"].map(|it| fixture.json(format!("{it}/seeds.json")));
            assert_documented_kept(folder, &old.to_string(), &new.to_string(), &[".records[]"]);
            let fields = ["seed", "runs", "outcome"];
            assert_eq!(columns(&new["records"], &fields), columns(&old["records"], &fields));
            let titles = |file: &Value, field: &str| -> Vec<Value> {
                let records = file["records"].as_array().into_iter().flatten();
                let bugs = records.filter_map(|record| record[field].as_array()).flatten();
                bugs.map(|bug| bug["title"].clone()).collect()
            };
            assert_eq!(new["gaps"], old["gaps"]);
            assert_eq!(titles(&new, "findings"), titles(&old, "bugs"));
        }
    }
}
