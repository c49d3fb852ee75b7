//! What the check demands of older releases, and on a cluster that the tester did not start.

use crate::change_feed::{Checker, REPEATS_OF_A_STALL, Record, Row, RowKind, Support, Writes};
use histories::jsonl::Text;

fn text(it: &str) -> Text {
    Text(it.as_bytes().to_vec())
}

fn resolved(ts: u64) -> Record {
    Record::Resolved { id: 1, ts }
}

fn put(key: &str, old_value: Option<&str>) -> Record {
    let row = Row::new(RowKind::Committed, text(key), 19, 20);
    Record::Row(1, Row { value: Some(text("v")), old_value: old_value.map(text), ..row })
}

/// Checks a subscription to `[b, c)` from 10 on. Key b was written at 20, and the clients settle at 30.
fn outcome(versions: &str, records: &[Record]) -> &'static str {
    let mut writes = Writes::default();
    writes.add_version(text("b").0, 20, Some(text("v").0));
    let stores = Support::of(versions.split_whitespace().map(|it| ("tikv", it)));
    let mut checker = Checker::new(writes).on(&stores);
    let first = [
        Record::Subscribed { id: 1, region: 2, start: text("b"), end: text("c"), checkpoint: 10 },
        Record::Initialized(1),
        Record::Settled(30),
    ];
    first.iter().chain(records).for_each(|it| checker.observe(it.clone()));
    let result = checker.finish();
    let otherwise = if result.incomplete.is_some() { "incomplete" } else { "valid" };
    result.violations.first().map_or(otherwise, |it| it.name)
}

#[test]
fn a_resolved_timestamp_may_fall_up_to_8_2_but_its_highest_value_still_binds() {
    let falls = [put("b", None), resolved(25), resolved(15), resolved(30)];
    for versions in ["8.2.0", "7.5.7 8.5.7", "unknown"] {
        assert_eq!(outcome(versions, &falls), "valid");
    }
    for versions in ["8.3.0", ""] {
        assert_eq!(outcome(versions, &falls), "resolved-ts went back");
    }
    let late = [resolved(25), resolved(15), put("b", None), resolved(30)];
    assert_eq!(outcome("8.2.0", &late), "missed change");
}

#[test]
fn rows_of_the_whole_region_are_ignored_before_7_0() {
    let commit = Record::Row(1, Row::new(RowKind::Commit, text("z"), 21, 22));
    let records = [put("b", None), put("a", None), commit, resolved(30)];
    assert_eq!(outcome("6.5.12", &records), "valid");
    assert_eq!(outcome("6.5.12", &records[1..]), "missed change");
    assert_eq!(outcome("7.0.0", &records), "key out of range");
}

#[test]
fn a_stall_is_not_proven_if_another_application_can_cause_it() {
    let mut records = vec![Record::Attached(10), put("b", None)];
    records.extend((0..=REPEATS_OF_A_STALL).map(|_| resolved(25)));
    assert_eq!(outcome("8.1.2", &records), "incomplete");
    assert_eq!(outcome("8.1.2", &records[1..]), "resolved-ts stops");
    assert_eq!(outcome("8.5.7", &records), "resolved-ts stops");
}

#[test]
fn an_attached_run_is_covered_from_its_own_beginning() {
    let run =
        |began, old| outcome("8.5.7", &[Record::Attached(began), put("b", old), resolved(30)]);
    assert_eq!(run(10, None), "valid");
    assert_eq!(run(10, Some("deleted by the previous run")), "wrong old value");
    assert_eq!(run(5, Some("written at 7")), "incomplete");
}
