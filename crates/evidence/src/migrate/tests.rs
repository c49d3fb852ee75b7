//! Earlier forms of headers and records. `tests/releases` reads the files that releases wrote.

use crate::{
    Header, Record,
    records::{
        audit::{AuditRecord, FailedSnapshot},
        observers::RaftFaultsReport,
        searches::SearchEnded,
    },
};
use histories::{Event, FaultEvent, Process, What};
use serde_json::{Value, json};

fn header(fields: &Value) -> Header {
    Header::read(&histories::Header { fields: fields.as_object().expect("an object").clone() })
}

fn read<R: Record>(value: Value) -> R {
    let event = Event {
        index: 0,
        time_ns: 0,
        process: Process::Nemesis,
        what: What::FaultComplete(FaultEvent::read(R::NAME, value)),
        error: None,
        attempts: Vec::new(),
    };
    crate::read(event.borrowed()).expect("well formed").expect("a record")
}

#[test]
fn planned_faults_become_goals_that_the_header_does_not_promise() {
    let header = header(&json!({ "nemesis": ["split"], "planned": { "merge": 1, "split": 2 } }));
    let goals = header.goals().expect("goals");
    let required: Vec<_> = goals.iter().map(|goal| (goal.name.as_str(), goal.required)).collect();
    assert_eq!(required, [("merge", false), ("split", true)]);
    assert!(!header.requests.is_present());
}

#[test]
fn the_description_of_the_target_gives_the_facts_of_the_cluster() {
    let attached = header(&json!({ "target": "attached cluster of 3 stores, 1 replica" })).cluster;
    assert!(attached.is_attached && attached.is_unreplicated);
    let own = header(&json!({ "target": "embedded cluster of 11 stores, 11 replicas" })).cluster;
    assert!(!own.is_attached && !own.is_unreplicated);
}

#[test]
fn damage_becomes_a_failed_snapshot() {
    let failed = FailedSnapshot {
        store: 3,
        region: 8,
        error: "bad: sum".into(),
        ..FailedSnapshot::default()
    };
    let record: AuditRecord = read(json!({ "damage": failed.to_string() }));
    assert_eq!(record, AuditRecord::FailedSnapshot(failed));
}

#[test]
fn a_finding_without_a_time_gets_that_of_its_sentence() {
    let RaftFaultsReport(report) = read(json!({ "findings": [
        { "kind": "stall", "name": "a", "sentence": "at 1.5 s, no leader" },
        { "kind": "stall", "name": "a", "sentence": "at 1.5 s, no leader", "at-ns": 7 },
        { "kind": "stall", "name": "a", "sentence": "no leader" },
    ] }));
    let times: Vec<_> = report.findings.iter().map(|finding| finding.at_ns).collect();
    assert_eq!(times, [Some(1_500_000_000), Some(7), None]);
}

#[test]
fn only_an_episode_without_its_region_change_was_not_checked() {
    for (reason, is_unchecked) in [("PD did not change the region in 5 s", true), ("busy", false)] {
        let ended: SearchEnded = read(json!({ "episodes": 3, "abandoned-because": reason }));
        assert_eq!(ended.totals.episodes, 3);
        assert_eq!(ended.unchecked_because.is_some(), is_unchecked);
    }
}
