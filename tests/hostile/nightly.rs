//! Journals and settings of nightly runs with hostile names and numbers.

use super::{assert_ended_well, run, users_place};
use serde_json::{Value, json};
use std::{fs, path::Path};

/// A released journal: a self-test, a valid run and, in line [`FAILED`], an invalid one.
const JOURNAL: &str = include_str!("../../fuzz/seeds/journal/nightly.jsonl");
const FAILED: usize = 6;

fn lines() -> Vec<Value> {
    JOURNAL.lines().map(|line| line.parse().expect("JSON")).collect()
}

fn text(lines: &[Value]) -> String {
    lines.iter().flat_map(|line| [line.to_string(), "\n".into()]).collect()
}

fn write(path: &Path, contents: impl AsRef<[u8]>) {
    fs::create_dir_all(path.parent().expect("a folder")).expect("made");
    fs::write(path, contents).expect("written");
}

/// Merges one shard with this journal, and asserts that its invalid run counts and keeps its files.
fn merge(journal: &[u8], what: &str) {
    let place = users_place();
    write(&place.at("shard/journal.jsonl"), journal);
    let failed = &lines()[FAILED]["ended"];
    let path = |field: &str| place.at("shard").join(failed[field].as_str().expect("a path"));
    write(&path("run").join("plan.json"), "{}");
    write(&path("archive"), "zip");
    let output = run(place.path(), &["nightly", "merge", "shard", "--out", "a/nights"]);
    assert_ended_well(&output, what);
    assert_eq!(output.status.code(), Some(1), "{what}: {output:?}");
    for (folder, entries) in [
        ("a", 1),
        ("a/nights/failing-plans", 2),
        ("a/nights/failing-plans/bugs", 1),
        ("a/nights/latest/failing", 1),
    ] {
        assert_eq!(
            fs::read_dir(place.at(folder)).expect(folder).count(),
            entries,
            "{what}: {folder}"
        );
    }
    assert!(place.at("a/nights/latest/junit.xml").is_file(), "{what}");
}

#[test]
fn no_label_or_number_keeps_an_invalid_run_out_of_a_merge() {
    for (field, value) in [
        ("/label", json!("x".repeat(70_000))),
        ("/label", json!("../../up")),
        ("/label", json!("tikv/tikv#20000\0")),
        ("/seconds", json!(1e300)),
        ("/seconds", json!(-1e300)),
        ("/new", json!(u64::MAX)),
        ("/measured/faults", json!(u64::MAX)),
        ("/measured/under-test-s", json!(1e308)),
    ] {
        let mut lines = lines();
        *lines[FAILED]["ended"].pointer_mut(field).expect(field) = value;
        merge(text(&lines).as_bytes(), field);
    }
}

#[test]
fn a_shard_that_is_cut_inside_a_character_keeps_its_earlier_runs() {
    let journal = text(&lines()[..=FAILED]) + "{\"begun\":\"→";
    merge(&journal.as_bytes()[..journal.len() - 2], "a cut");
}

#[test]
#[ignore = "long: a run on the embedded cluster for each name"]
fn any_name_of_a_known_issue_works_and_stays_in_the_output_directory() {
    let place = users_place();
    let names = ["a", "a/../../../../mine", "tikv/tikv#20000", &"x".repeat(260)];
    let flags = "--workload register --nemesis none --stores 3 --concurrency 4 --rate 50 --time 3 \
                 --defect failed-cas-writes --prefix 'p;q&r/'";
    // The journal spares the self-test and the matrix.
    let mut lines = lines();
    lines.pop();
    let settings = &mut lines[0]["settings"];
    // The limit must leave time for all known issues.
    settings["budget"] = json!("3000");
    settings["known-issues"] = names.map(|name| json!({ "name": name, "shown-by": flags })).into();
    let settings = toml::to_string(settings).expect("TOML");
    write(&place.at("nightly.toml"), format!("triage = false\n{settings}"));
    write(&place.at("nights/1/journal.jsonl"), text(&lines));
    write(&place.at("mine/file"), "mine");

    let output = run(place.path(), &["nightly", "--config", "nightly.toml", "--seed", "7"]);
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    assert!(place.at("mine/file").is_file());
    assert_eq!(fs::read_dir(place.at("nights/1/runs")).expect("runs").count(), names.len());
    let summary = fs::read_to_string(place.at("nights/1/summary.json")).expect("a summary");
    let summary: Value = summary.parse().expect("JSON");
    for (issue, name) in names.iter().enumerate() {
        let issue = &summary["known-issues"][issue];
        assert_eq!(issue["name"], *name);
        assert!(
            issue["command"].as_str().expect("text").contains(" --prefix 'p;q&r/' "),
            "{issue}"
        );
    }
}
