//! Lines of the nemesis: their names, their types, and what this version does not know.

use super::*;
use crate::event::What;
use crate::jsonl::{Reader, Writer};
use std::collections::BTreeSet;

/// A line of each shape that runs write, real and simulated.
const GOLDEN: &str = include_str!("../../tests/nemesis.jsonl");

/// Copies a field through its type.
type Copy = fn(&FaultEvent, &mut FaultEvent);

macro_rules! copies {
    ($($field:ident)+) => {
        [$((field::$field.name, (|from, to| to.set(field::$field, from.get(field::$field))) as Copy)),+]
    };
}

#[test]
fn every_step_and_field_of_a_run_is_typed_and_written_byte_for_byte() {
    let copies = copies! {
        COMPARISON ACTIVITY
        FAULT PREPARES NAME REGION BOUNDS LEADER VOTERS VOTER_COUNT LEADERS_STAY STORES LENGTH_MS REGIONS
        ERROR FROM TO MOVED CHANGED COUNT_BEFORE COUNT_AFTER INTO WAITED CUTS DELAY_MS_MAX
        LOST_PER_MILLE TWICE_PER_MILLE LATE_PER_MILLE LATE_MS_MAX KIB_PER_S PERCENT MEMBER TIMES
        DRIFT_PPM WALL_DRIFT_PPM WALL_OFFSET_MS TOUCHED TIMESTAMPS WINDOW_NS MEASURED SERVES_WITHIN_MS
        WHOLE_WITHIN_MS SERVES_AFTER_MS
        WHOLE_AFTER_MS STUCK MISSING PAUSED CLIENTS AFTER_MS OF_MS WHY PROCESS STORE STATUS LOG LOG_TAIL
        FAILPOINT OPERATION DIAGNOSIS AGO_MS TRIES ALMOST CLOCK_STOPPED_MS
    };
    let mut reader = Reader::new(GOLDEN.as_bytes()).expect("a header");
    let header = reader.header().clone();
    let mut writer = Writer::new(Vec::new(), &header).expect("memory takes everything");
    let mut steps = BTreeSet::new();
    for event in reader.by_ref() {
        let mut event = event.expect("well-formed");
        let (What::FaultInvoke(line) | What::FaultComplete(line)) = &mut event.what else {
            panic!("a line of a client")
        };
        let mut typed = FaultEvent::new(line.step.clone());
        for name in line.value().as_object().expect("an object").keys() {
            let copy = copies.iter().find(|(known, _)| known == name);
            let (_, copy) = copy.unwrap_or_else(|| panic!("{name} has no type"));
            copy(line, &mut typed);
        }
        *line = typed;
        steps.insert(line.step.clone());
        writer.write(&event).expect("memory takes everything");
    }
    let written = String::from_utf8(writer.finish().expect("memory")).expect("UTF-8");
    for (written, golden) in written.lines().zip(GOLDEN.lines()) {
        assert_eq!(written, golden);
    }
    assert_eq!(written.len(), GOLDEN.len());
    assert_eq!(steps.into_iter().collect::<Vec<_>>(), FaultStep::NAMED, "a step has no line");
}

#[test]
fn every_named_step_is_read_back_and_others_are_carried() {
    for step in FaultStep::NAMED {
        assert_eq!(FaultStep::from(step.name()), *step);
        assert_ne!(step.kind(), StepKind::Unknown, "{step:?}");
    }
    let other = FaultStep::from("start-earthquake");
    assert_eq!((other.name(), other.kind()), ("start-earthquake", StepKind::Unknown));
    assert_eq!(serde_json::to_string(&other).expect("a string"), "\"start-earthquake\"");
}

#[test]
fn a_field_of_another_shape_reads_as_absent_and_is_kept() {
    let value = serde_json::json!({ "fault": "first", "stores": [7, { "id": 2, "pid": null }],
        "magnitude": 8 });
    let line = FaultEvent::read("pause", value.clone());
    assert_eq!(line.get(field::FAULT), None);
    let second = field::StoreSaid { pid: Some(None), ..field::StoreSaid::id(2) };
    assert_eq!(line.stores(), [field::StoreSaid::default(), second]);
    assert_eq!(line.value(), &value);
    assert_eq!(FaultEvent::read("pause", Json::Null).get(field::FAULT), None);
}

#[test]
fn a_store_has_one_id_under_either_name() {
    let line = FaultEvent::read("pause", serde_json::json!({ "stores": [{ "store": 2 }] }));
    assert_eq!(line.stores(), [field::StoreSaid::id(2)]);
}

#[test]
fn fields_are_written_in_the_order_in_which_they_were_set() {
    let line = FaultEvent::new(FaultStep::TransferLeader)
        .with(field::REGION, 2)
        .with(field::FROM, None)
        .with(field::TO, 3)
        .with(field::FAULT, 0);
    let written = serde_json::to_string(line.value()).expect("JSON");
    assert_eq!(written, r#"{"region":2,"from":null,"to":3,"fault":0}"#);
}
