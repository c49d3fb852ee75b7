//! What the releases recorded on real TiKV: a nightly run with a round, and a run of administration.

use super::{
    WITH_ROUNDS, episodes::assert_same_verdict, fixture::Fixture,
    json_fields::assert_documented_kept,
};
use serde_json::Value;
use std::{fs, path::PathBuf};

/// Returns the run directory of the last round. Only rounds have kept their histories.
fn round_of(fixture: &Fixture) -> PathBuf {
    let history = fixture.files(|it| it == "history.jsonl").pop().expect("a round");
    history.parent().expect("a run").to_owned()
}

fn columns(list: &Value, fields: &[&str]) -> Vec<Value> {
    let entries = list.as_array().filter(|it| !it.is_empty()).expect("entries");
    entries.iter().map(|entry| fields.iter().map(|it| entry[it].clone()).collect()).collect()
}

#[test]
fn an_old_round_gets_the_same_verdict_faults_and_audit() {
    for release in WITH_ROUNDS {
        let fixture = Fixture::of(release, "round");
        let run = round_of(&fixture);
        let old = fixture.json(run.join("verdict.json"));
        let new = assert_same_verdict(&fixture, &run.to_string_lossy(), 0, &old.to_string());
        assert_eq!(new["operations"], old["operations"]);
        assert!(old["audit"]["passed"]["census"].as_u64() > Some(0), "{release}");
        assert_eq!(new["audit"]["passed"], old["audit"]["passed"]);
        let fields = ["name", "confirmed", "stores"];
        assert_eq!(columns(&new["faults"], &fields), columns(&old["faults"], &fields));
        fixture.run(&format!("report {}", run.display()), 0);
    }
}

#[test]
fn old_administration_shows_the_same_known_bugs() {
    for release in WITH_ROUNDS {
        let fixture = Fixture::of(release, "admin");
        let (old, code) = (fixture.json("runs/latest/verdict.json"), fixture.recorded_code("run"));
        let new = assert_same_verdict(&fixture, "runs/latest", code, &old.to_string());
        let [old, new] = [old, new]
            .map(|it| columns(&it["interleavings"]["findings"], &["known", "symptom", "sentence"]));
        assert!(old.iter().all(|it| it[0].is_string()), "{old:?}");
        assert_eq!(new, old);
        fixture.run("report runs/latest", 0);
    }
}

#[test]
fn old_plans_keep_their_round_churn_and_administration() {
    for release in WITH_ROUNDS {
        let [round, admin] = ["round", "admin"].map(|it| Fixture::of(release, it));
        for (fixture, file, part) in [
            (&round, round_of(&round).join("plan.json"), "/round/prefix"),
            (&round, round_of(&round).join("plan.json"), "/named-faults/0"),
            (&admin, admin.at("runs/latest/plan.json"), "/interleave"),
            (&admin, admin.at("runs/latest/episode-1.json"), "/interleave/admin/0/0/changes"),
        ] {
            let old = fixture.json(&file);
            assert!(old.pointer(part).is_some(), "{part}");
            super::plans::assert_nothing_is_lost(&file);
        }
    }
}

/// A merge reads the journal as a whole, and judges it again without running anything.
#[test]
fn the_journal_of_an_old_search_gives_the_same_summary() {
    for release in WITH_ROUNDS {
        let fixture = Fixture::of(release, "round");
        fixture.place.programs();
        let journal = fixture.at("nights/latest/journal.jsonl");
        let here = fixture.at("").display().to_string();
        let text = fixture.text(&journal).replace("/tmp/jepsen-tikv-release/bin/", &here);
        fs::write(journal, text).expect("written");
        fixture.run("nightly merge nights --out merged", fixture.recorded_code("nightly"));
        let [old, new] =
            ["nights", "merged"].map(|it| fixture.json(format!("{it}/latest/summary.json")));
        let fields = ["kind", "outcome", "seed", "measured"];
        // A merge lists the rows in the order of the plan, and not of their runs.
        let rows = |summary: &Value| {
            let mut rows = columns(&summary["rows"], &fields);
            rows.sort_by_key(Value::to_string);
            rows
        };
        assert_eq!(rows(&new), rows(&old));
        assert_eq!(new["outcome"], old["outcome"]);
        assert_documented_kept(release, &old["trend"].to_string(), &new["trend"].to_string(), &[]);
    }
}
