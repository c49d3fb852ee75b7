//! The releases' aimed faults, zones, service bounds, read paths, pods, end records and findings.

use super::{WITH_EXPERIMENTS, episodes::assert_same_verdict, fixture::Fixture};
use serde_json::{Value, json};
use std::fs;

#[test]
fn old_plans_keep_their_aims_zones_read_paths_and_pods() {
    for release in WITH_EXPERIMENTS {
        for (folder, file, part) in [
            ("experiment", "runs/latest/plan.json", "/zones"),
            ("plans", "aims.out", "/aims/1"),
            ("plans", "read-paths.out", "/read-paths/0"),
            ("plans", "drift.out", "/clock-drift-percent"),
            ("plans", "hosts.out", "/config/target/topology/file"),
            ("plans", "kubernetes.out", "/config/target/topology/kubernetes/image"),
        ] {
            super::plans::assert_kept_with(&Fixture::of(release, folder), file, part);
        }
    }
}

#[test]
fn an_old_experiment_gets_the_same_verdict_and_a_report() {
    for release in WITH_EXPERIMENTS {
        let fixture = Fixture::of(release, "experiment");
        let old = fixture.text("runs/latest/verdict.json");
        assert_same_verdict(&fixture, "runs/latest", fixture.recorded_code("run"), &old);
        fixture.run("report runs/latest", 0);
    }
}

#[test]
fn an_old_history_is_unknown_without_its_end_record() {
    for release in WITH_EXPERIMENTS {
        let (fixture, file) = (Fixture::of(release, "valid"), "runs/latest/history.jsonl");
        let history = fixture.text(file);
        let lines = history.split_inclusive('\n').filter(|it| !it.contains("\"run-ended\""));
        fs::write(fixture.at(file), lines.collect::<String>()).expect("written");
        fixture.run("check runs/latest", 2);
    }
}

/// Shrink journals and known issues recognise a failure by them.
#[test]
fn old_findings_keep_their_identities() {
    let identities = |verdict: &Value| -> Vec<Value> {
        let findings = verdict["findings"].as_array().expect("findings").iter();
        findings.map(|it| json!([it["check"], it["kind"], it["identity"]])).collect()
    };
    for release in WITH_EXPERIMENTS {
        for folder in ["invalid", "interleavings"] {
            let fixture = Fixture::of(release, folder);
            let old = identities(&fixture.json("runs/latest/verdict.json"));
            let new = fixture.run("check runs/latest --json", 1);
            let new = identities(&serde_json::from_str(&new).expect("JSON"));
            assert!(!old.is_empty() && old.iter().all(|it| new.contains(it)), "{old:?}\n{new:?}");
        }
    }
}
