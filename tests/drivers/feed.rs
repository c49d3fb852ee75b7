//! Subscribers of the change feed receive rows that were recorded on real TiKV.
//!
//! Those rows belong to the recorded history, so that replaces the run's own before the check.

use super::front::{Call, Front, Messages, once};
use crate::place::Place;
use futures::{StreamExt, stream};
use prost::Message;
use proto::{
    cdcpb::{self, ChangeDataEvent, ChangeDataRequest, Entries, Event, LogType, ResolvedTs},
    keys::encoded,
};
use serde_json::Value;
use std::fs;
use transactions::change_feed::{Record, Row, RowKind};

const FEED: &[u8] = include_bytes!("../../crates/transactions/recorded/change-feed.jsonl");
const HISTORY: &[u8] = include_bytes!("../../crates/transactions/recorded/history.jsonl");
/// The recorded subscriptions to all keys. Each continued the one before.
const OF_ALL_KEYS: [u64; 3] = [1, 4, 8];
/// Later than the recording, and than PD's clock.
const RESOLVED_TS: u64 = u64::MAX / 2;

fn rows(feed: &[u8], is_wanted: impl Fn(u64) -> bool) -> Vec<Row> {
    let mut rows = Vec::new();
    let take = |record| match record {
        Record::Row(id, row) if is_wanted(id) => rows.push(row),
        _ => {}
    };
    transactions::change_feed::read(feed, take).expect("a whole feed");
    rows
}

fn recorded_rows() -> Vec<Row> {
    rows(FEED, |id| OF_ALL_KEYS.contains(&id))
}

fn on_the_wire(row: Row) -> cdcpb::Row {
    let kind = match row.kind {
        RowKind::Prewrite => LogType::Prewrite,
        RowKind::Commit => LogType::Commit,
        RowKind::Rollback => LogType::Rollback,
        RowKind::Committed => LogType::Committed,
    };
    cdcpb::Row {
        start_ts: row.start_ts,
        commit_ts: row.commit_ts,
        r#type: kind.into(),
        op_type: if row.value.is_some() { 1 } else { 2 },
        key: row.key.0,
        value: row.value.map_or_default(|it| it.0),
        old_value: row.old_value.map_or_default(|it| it.0),
    }
}

/// Sends a subscription its rows in one message, so that it cannot leave with a part of them.
fn deliver(rows: &[Row], call: Call) -> Messages {
    let request = ChangeDataRequest::decode(call.request).expect("a request");
    let is_behind = rows.iter().any(|it| it.commit_ts > request.checkpoint_ts);
    let range = request.start_key..request.end_key;
    let rows = rows.iter().filter(|it| is_behind && range.contains(&encoded(&it.key.0)));
    let initialized = cdcpb::Row { r#type: LogType::Initialized.into(), ..Default::default() };
    let entries = [initialized].into_iter().chain(rows.cloned().map(on_the_wire)).collect();
    let event = ChangeDataEvent {
        events: vec![Event { entries: Some(Entries { entries }), error: None }],
        resolved_ts: Some(ResolvedTs { regions: vec![request.region_id], ts: RESOLVED_TS }),
    };
    once(Ok(event.encode_to_vec())).chain(stream::pending()).boxed()
}

/// Runs with a feed of these rows, checks that against the recorded history, and asserts the exit
/// code. Returns the findings.
fn check(place: &Place, rows: Vec<Row>, flags: &str, code: i32) -> Value {
    let front = Front::new(place, &["EventFeed"], move |call| deliver(&rows, call));
    let (_, of_run) = place.run(&format!(
        "test {} --change-feed --workload txn-register --keys 4 --nemesis none --concurrency 2 \
         --rate 20 --time 1 --seed 1 {flags}",
        front.target()
    ));
    fs::write(place.latest().join("history.jsonl"), HISTORY).expect(&of_run);
    let (found, said) = place.run("check runs/latest --json");
    assert_eq!(found, Some(code), "{of_run}{said}");
    serde_json::from_str::<Value>(&said).expect("a verdict")["findings"].take()
}

#[test]
fn every_row_is_stored_and_the_feed_is_valid() {
    let place = Place::new();
    check(&place, recorded_rows(), "", 0);
    let stored = fs::read(place.latest().join("change-feed.jsonl")).expect("a feed");
    let stored = rows(&stored, |_| true);
    assert_eq!(recorded_rows().into_iter().find(|it| !stored.contains(it)), None);
}

#[test]
fn a_transaction_that_is_left_out_is_a_missed_change() {
    let mut recorded = recorded_rows();
    let first = recorded[0].start_ts;
    recorded.retain(|it| it.start_ts != first);
    let findings = check(&Place::new(), recorded, "", 1);
    assert_eq!(findings[0]["name"], "missed change", "{findings}");
}

#[test]
fn a_feed_of_other_keys_is_unknown() {
    let findings = check(&Place::new(), recorded_rows(), "--prefix other/", 2);
    assert_eq!(
        findings[0]["sentence"],
        "no subscription followed 4 of the 4 written keys to the end, such as txn-register:00000"
    );
}
