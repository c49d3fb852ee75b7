//! Plans of version 1 mean the same after their conversion, and those of version 2 are read whole.
//!
//! `plans-version-1.tar.zst` has `docs/plans` as it was in that version.

use super::{RELEASES, WITH_RECORDS, fixture::Fixture, json_fields::assert_values_kept};
use crate::place::history_lines;
use plan::{Plan, migrate::OldText};
use serde_json::{Map, Value, json};
use std::{collections::BTreeSet, fs, io::Read, path::Path};

/// Asserts that an old plan has this part, and loses nothing when it is converted.
pub fn assert_kept_with(fixture: &Fixture, file: &str, part: &str) {
    assert!(fixture.json(file).pointer(part).is_some(), "{file} lacks {part}");
    assert_nothing_is_lost(&fixture.at(file));
}

/// Asserts that a plan can be written as its release wrote it, and so has lost nothing.
#[track_caller]
pub fn assert_nothing_is_lost(file: &Path) {
    let text = fs::read(file).expect("a file");
    let plan = Plan::read(file).expect("a plan");
    let mut old: Value = serde_json::from_slice(&text).expect("JSON");
    // `record.py` added episodes to one plan, after the field that a release writes last.
    if let Some(Value::Object(raft)) = old.get_mut("raft-faults")
        && let Some(stalls) = raft.shift_remove("stalls")
    {
        raft.insert("stalls".into(), stalls);
    }
    let hash = plan::hash(format!("{old:#}\n").as_bytes());
    let found = OldText::with_hash(&plan, &text, &hash).expect("JSON");
    assert!(found.is_some(), "{}", file.display());
    assert_eq!(Plan::parse(&plan.to_json().expect("JSON")), Ok(plan));
}

/// Returns the name and the JSON of each plan in an archive.
fn plans_in(archive: &str) -> Vec<(String, Value)> {
    let folder = tempfile::tempdir().expect("a folder");
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases").join(archive);
    let mut unpacked = Vec::new();
    let mut decoder = zstd::Decoder::new(fs::File::open(path).expect(archive)).expect(archive);
    decoder.read_to_end(&mut unpacked).expect(archive);
    fs::write(folder.path().join("files.tar"), unpacked).expect("written");
    let mut tar = std::process::Command::new("tar");
    let listing = tar.args(["-xvf", "files.tar", "--no-same-owner"]).current_dir(&folder).output();
    let listing = String::from_utf8(listing.expect("tar runs").stdout).expect("names");
    let plan = |name: &str| {
        let path = folder.path().join(name);
        let json: Value = serde_json::from_slice(&fs::read(path).ok()?).ok()?;
        (json["format"] == "jepsen-tikv plan").then(|| (name.to_owned(), json))
    };
    listing.lines().filter_map(plan).collect()
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// Compares the faults of a converted plan with the old JSON, by the rules of the upgrade step.
#[track_caller]
fn assert_same_faults(name: &str, old: &Value, plan: &Plan) {
    let (churn, others): (Vec<&nemesis::Scheduled>, Vec<_>) =
        plan.faults.iter().partition(|scheduled| scheduled.fault.name == "churn");
    let times = |entry: &Value| json!([entry["begin-ms"], entry["length-ms"], entry["draw"]]);
    assert!(list(&old["named-faults"]).map(times).eq(churn.iter().map(|it| times(&json!(it)))));
    assert_eq!(list(&old["schedule"]).count(), others.len(), "{name}");
    for (entry, new) in list(&old["schedule"]).zip(others) {
        let (fault, what) = (new.fault, &entry["what"]);
        let place = format!("{name}: {entry} became {new:?}");
        assert_eq!(
            json!([new.begin_ms, new.overlaps, new.required, new.draw]),
            json!([entry["begin-ms"], entry["overlaps"], entry["required"], entry["draw"]]),
            "{place}"
        );
        assert_eq!(fault.length_ms, what["length_ms"].as_u64().unwrap_or(0), "{place}");
        let aim = list(&old["aims"]).find(|aim| aim["draw"] == entry["draw"]);
        // One release had hosts and zones, but no `aims`. Another test has its order.
        if aim.is_some() || !matches!(fault.name, "kill-host" | "kill-zone") {
            assert_eq!(aim.map_or(&entry["kind"], |aim| &aim["fault"]), fault.name, "{place}");
        }
        if entry["kind"] == fault.name {
            let victim = match what["whom"].as_str() {
                Some("leader") => Some(nemesis::Who::Leader),
                Some("one") => Some(nemesis::Who::One),
                Some("two") => Some(nemesis::Who::Two),
                Some("two-followers") => Some(nemesis::Who::TwoFollowers),
                Some("all") => Some(nemesis::Who::All),
                _ => None,
            };
            assert!(victim.is_none_or(|victim| victim == fault.victim), "{place}");
        }
        // The old sizes of these were placeholders.
        if fault.action.general_form() == fault.action {
            let sizes: Map<String, Value> = fault.action.parameters();
            for (field, value) in what.as_object().expect("fields") {
                let is_named = ["action", "whom", "shape", "leader", "length_ms"]
                    .contains(&&**field)
                    || what["action"] == "operate";
                assert!(is_named || sizes[&field.replace('_', "-")] == *value, "{place}");
            }
        }
    }
}

#[test]
fn every_plan_of_the_releases_has_the_same_faults() {
    let mut kinds = BTreeSet::new();
    for release in RELEASES {
        for (name, old) in plans_in(&format!("{release}/files.tar.zst")) {
            let name = format!("{release}/{name}");
            let plan = Plan::parse(old.to_string().as_bytes()).expect(&name);
            assert_same_faults(&name, &old, &plan);
            kinds.extend(plan.faults.iter().map(|scheduled| scheduled.fault.name));
            assert_eq!(Plan::parse(&plan.to_json().expect("JSON")), Ok(plan), "{name}");
        }
    }
    assert!(kinds.len() > 30, "{kinds:?}");
}

#[test]
fn every_plan_of_version_2_is_read_whole() {
    for release in WITH_RECORDS {
        let plans = plans_in(&format!("{release}/files.tar.zst"));
        assert!(plans.len() >= 20, "{release}");
        for (name, old) in plans {
            let plan = Plan::parse(old.to_string().as_bytes()).expect(&name);
            // `record.py` gave these the fields of an earlier release, which are converted.
            if !["./plans/topology.out", "./plans/tiup-cluster.out"].contains(&&*name) {
                assert_values_kept(&name, &old, &json!(plan));
            }
        }
    }
}

#[test]
fn the_published_plans_are_their_converted_originals() {
    let originals = plans_in("plans-version-1.tar.zst");
    assert_eq!(originals.len(), 54);
    for (name, old) in originals {
        let mut plan = Plan::parse(old.to_string().as_bytes()).expect(&name);
        assert_same_faults(&name, &old, &plan);
        // A published plan passes only if each of its faults takes effect.
        plan.strict |= !plan.faults.is_empty();
        let published = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/plans").join(&name);
        assert_eq!(Plan::read(&published).expect(&name), plan, "{name}");
    }
}

/// Only the last release has today's simulation. The headers differ in the plan's hash.
#[test]
#[ignore = "long: simulates 20 seconds for each recorded run"]
fn a_simulation_of_an_old_plan_gives_the_recorded_history() {
    for folder in ["valid", "invalid", "transactions"] {
        let fixture = Fixture::of("4468dfc0", folder);
        let recorded = history_lines(&fixture.at("runs/latest"));
        fixture.run("replay runs/latest", fixture.recorded_code("run"));
        fixture.place.follow_newest();
        let replayed = history_lines(&fixture.at("runs/latest"));
        assert_ne!(replayed[0]["plan-hash"], recorded[0]["plan-hash"]);
        assert!(replayed[1..] == recorded[1..], "{folder}");
    }
}
