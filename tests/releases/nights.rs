//! The releases' folders of nightly runs: one that failed, and a later one that was interrupted.

use super::{
    WITH_ROUNDS, episodes::assert_same_verdict, fixture::Fixture,
    json_fields::assert_documented_kept, resumable,
};
use serde_json::Value;
use std::path::PathBuf;

/// Returns the files of this name in the finished and in the interrupted nightly run.
fn of_both(fixture: &Fixture, name: &str) -> [PathBuf; 2] {
    let mut files = fixture.files(|it| it == name);
    files.retain(|file| !file.starts_with(fixture.at("nights/failing-plans")));
    files.try_into().expect("two nightly runs")
}

fn list<'a>(summary: &'a Value, field: &str) -> &'a [Value] {
    summary[field].as_array().expect(field)
}

#[test]
fn the_failed_runs_of_old_nights_get_the_same_verdict_and_a_report() {
    for release in WITH_ROUNDS {
        let fixture = Fixture::of(release, "nights");
        for file in of_both(&fixture, "summary.json") {
            let summary = fixture.json(&file);
            let failed = list(&summary, "rows").iter().find(|it| it["outcome"] == "invalid");
            let run = file.with_file_name(failed.and_then(|it| it["run"].as_str()).expect("a run"));
            let old = fixture.text(run.join("verdict.json"));
            assert_same_verdict(&fixture, &run.to_string_lossy(), 1, &old);
            fixture.run(&format!("report {}", run.display()), 0);
        }
    }
}

#[test]
fn the_failing_plan_of_an_old_night_is_scheduled_again() {
    for release in WITH_ROUNDS {
        let fixture = Fixture::of(release, "nights");
        let plan = fixture.files(|name| name.ends_with(".plan.json")).pop().expect("a plan");
        fixture.run(&format!("plan check {}", plan.display()), 0);
        let listing = fixture.run("nightly --config nightly.toml --fresh --dry-run", 0);
        assert!(listing.contains("again."), "{release}: {listing}");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn an_old_interrupted_night_on_the_embedded_cluster_runs_what_is_left() {
    for release in resumable(WITH_ROUNDS) {
        let fixture = Fixture::of(release, "nights");
        let (journal, summary) = ("nights/latest/journal.jsonl", "nights/latest/summary.json");
        let (old_journal, old) = (fixture.text(journal), fixture.json(summary));
        fixture.run("nightly --config nightly.toml --seed 8", fixture.recorded_code("finished"));
        assert!(fixture.text(journal).starts_with(&old_journal), "{release}");
        let new = fixture.json(summary);
        assert!(new["over"].is_string(), "{release}");
        let kinds: Vec<_> = list(&new, "rows").iter().map(|it| &it["kind"]).collect();
        assert_eq!(kinds, ["self-test", "earlier-failure", "matrix", "matrix"]);
        assert_eq!(new["rows"][1]["run"], old["rows"][1]["run"], "it does not run again");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_next_nightly_run_knows_the_failures_and_trend_of_old_ones() {
    for release in WITH_ROUNDS {
        let fixture = Fixture::of(release, "nights");
        let journals = of_both(&fixture, "journal.jsonl").map(|it| (fixture.text(&it), it));
        let [finished, interrupted] = of_both(&fixture, "summary.json").map(|it| fixture.json(it));
        assert!(finished["over"].is_string() && interrupted["over"].is_null(), "{release}");

        fixture.run("nightly --config nightly.toml --fresh", fixture.recorded_code("finished"));
        for (old, file) in journals {
            assert_eq!(fixture.text(file), old, "{release}");
        }
        let new = fixture.json("nights/latest/summary.json");
        // Runs without faults reach a situation only by chance, so the lists may be empty.
        let by_chance = [".rows[].reached[]"];
        assert_documented_kept(release, &finished.to_string(), &new.to_string(), &by_chance);
        let trend: Vec<_> = list(&new, "trend").iter().map(|it| &it["began"]).collect();
        assert_eq!(trend, [&finished["began"], &interrupted["began"], &new["began"]]);
        let identity = &finished["findings"][0]["identity"];
        let finding = list(&new, "findings").iter().find(|it| it["identity"] == *identity);
        assert_eq!(finding.expect("the same bug")["last-seen"], interrupted["began"]);
        let retry = list(&new, "rows").iter().find(|it| it["kind"] == "earlier-failure");
        assert_eq!(retry.expect("a retry")["outcome"], "invalid");
    }
}
