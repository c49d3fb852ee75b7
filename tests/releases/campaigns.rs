//! What the releases stored about many runs: nightly runs, regressions, shrinking, shards, coverage.

use super::{
    AFTER_FIRST, RELEASES,
    fixture::{Fixture, documents},
    json_fields::{assert_documented_kept, assert_fields_kept},
    resumable,
};
use std::fs;

#[test]
fn an_interrupted_nightly_run_resumes_with_its_results() {
    for release in resumable(&RELEASES) {
        let fixture = Fixture::of(release, "nightly");
        let (journal, summary) = ("nights/latest/journal.jsonl", "nights/latest/summary.json");
        let (old_journal, old_summary) = (fixture.text(journal), fixture.text(summary));
        // Without its last line, it was interrupted after the last run.
        let (interrupted, _) = old_journal.trim_end().rsplit_once('\n').expect("several lines");
        fs::write(fixture.at(journal), format!("{interrupted}\n")).expect("written");
        fs::remove_file(fixture.at(summary)).expect("removed");
        fixture.run("nightly --config nightly.toml --seed 7", fixture.recorded_code("nightly"));
        let new_journal = fixture.text(journal);
        assert!(new_journal.starts_with(interrupted), "{release}");
        assert_eq!(new_journal.lines().count(), old_journal.lines().count(), "nothing runs again");
        assert_documented_kept(release, &old_summary, &fixture.text(summary), &[]);
    }
}

#[test]
fn the_failing_plans_of_a_nightly_run_are_accepted() {
    let mut checked = 0;
    for release in RELEASES {
        let fixture = Fixture::of(release, "nightly");
        for plan in fixture.files(|name| name.ends_with(".plan.json")) {
            fixture.run(&format!("plan check {}", plan.display()), 0);
            checked += 1;
        }
    }
    assert!(checked > 0);
}

#[test]
#[ignore = "long: fuzzes until a plan fails"]
fn old_regressions_are_read_and_kept() {
    for release in RELEASES {
        let fixture = Fixture::of(release, "fuzz");
        let old = fixture.text("runs/fuzz-regressions.jsonl");
        let fuzz = "fuzz --simulate --defect stale-read --time-max 10 --seed 1";
        fixture.run(fuzz, fixture.recorded_code("fuzz"));
        let new = fixture.text("runs/fuzz-regressions.jsonl");
        assert!(new.starts_with(&old), "{release}: {new}");
        let newest = documents(&new).pop().expect("a regression").to_string();
        assert_documented_kept(release, old.lines().last().expect("a regression"), &newest, &[]);
    }
}

#[test]
fn shrinking_continues_an_old_journal() {
    for release in RELEASES {
        let fixture = Fixture::of(release, "shrink");
        let journal = fixture.files(|name| name == "journal.jsonl").pop().expect("a journal");
        let old = fixture.text(&journal);
        let folder = journal.parent().expect("a folder").to_string_lossy();
        let run = folder.strip_suffix("-shrink").expect("it is named after the run");
        let shrink = format!("shrink {run} --attempts-per-step 2");
        fixture.run(&shrink, fixture.recorded_code("shrink"));
        assert!(fixture.text(&journal).starts_with(&old), "{release}");
        let steps = documents(&fixture.text(&journal));
        let first = &steps[1]["in-words"];
        let added = &steps[documents(&old).len()..];
        let tries = added.iter().filter(|step| step["in-words"] == *first).count();
        assert_eq!(tries, 0, "{release}: a recorded step is not run again");
    }
}

#[test]
fn old_shards_merge_into_the_same_result() {
    for release in AFTER_FIRST {
        let fixture = Fixture::of(release, "shards");
        fixture.run("nightly merge 1 2 --out again", fixture.recorded_code("merge"));
        for file in ["seeds.json", "coverage.json"] {
            let [old, new] = ["merged", "again"].map(|it| fixture.text(format!("{it}/{file}")));
            // The manual does not show the records of a shard.
            assert_documented_kept(file, &old, &new, &[".records[]"]);
        }
    }
}

#[test]
fn old_coverage_is_shown_and_added_to() {
    for release in AFTER_FIRST {
        let fixture = Fixture::of(release, "valid");
        let old = fixture.text("runs/coverage.json");
        fixture.run("coverage", 0);
        fixture.run("simulate --stores 3 --keys 4 --rate 120 --nemesis none --time 2 --seed 1", 0);
        let new = fixture.text("runs/coverage.json");
        assert_ne!(new, old);
        // The counters of the old run's faults are fields, so they would be lost with it.
        assert_fields_kept(release, &old, &new);
    }
}

#[test]
fn the_report_shows_old_chances_of_failing() {
    for release in AFTER_FIRST {
        let fixture = Fixture::of(release, "invalid");
        let report = || {
            fixture.run("report runs/latest", 0);
            fixture.text("runs/latest/report.html")
        };
        let with_chances = report();
        fs::remove_file(fixture.at("runs/latest/chances.json")).expect("removed");
        assert!(with_chances.len() > report().len(), "{release}");
    }
}
