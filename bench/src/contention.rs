//! Correct histories with the records of lock waits and range deletes, for `scaling`.

use std::io::{self, Write};
use std::path::Path;

use serde_json::{Value, json};

use crate::scaling::History;

const MILLISECOND: u64 = 1_000_000;
/// A record has the requests of a quarter of a second.
const REQUESTS_PER_RECORD: u64 = 50;
const RECORD_MS: u64 = 250;

/// In each record, one transaction holds the hot key, one deadlocks with it, and the others time out.
pub fn write_waits(directory: &Path, requests: u64) -> io::Result<()> {
    let mut history = History::create(directory, "lock-waits")?;
    history.pair(0, "put", Some("k"), &json!("v"))?;
    let records = requests.div_ceil(REQUESTS_PER_RECORD);
    for record in 0..records {
        let (end_ms, holder) = (1_000 + record * RECORD_MS, 1 + record * REQUESTS_PER_RECORD);
        let sent = |start_ts: u64, key: &str, since_ms: u64| {
            json!({
                "library": 1, "store": 1, "start-ts": start_ts, "keys": [key],
                "sent-ns": (end_ms - since_ms) * MILLISECOND, "ended-ns": end_ms * MILLISECOND,
            })
        };
        let wait = |request: Value, end| json!({"request": request, "timeout-ms": 500, "end": end});
        let cycle = json!([
            {"waiter": holder, "holder": holder + 1, "key": "other"},
            {"waiter": holder + 1, "holder": holder, "key": "hot"},
        ]);
        let mut waits = vec![
            wait(sent(holder, "hot", 1), json!("granted")),
            wait(sent(holder, "other", 2), json!("granted")),
            wait(sent(holder + 1, "hot", 1), json!({"deadlock": cycle})),
        ];
        let expired = json!({"locked": {"key": "hot", "holder": holder}});
        let others = 3..REQUESTS_PER_RECORD;
        waits.extend(others.map(|it| wait(sent(holder + it, "hot", 500), expired.clone())));
        let releases = json!([{"request": sent(holder, "hot", 0)}]);
        let value = json!({"waits": waits, "releases": releases, "is-last": record + 1 == records});
        history.pair(end_ms * MILLISECOND, "lock-waits", None, &value)?;
    }
    history.pair((1_000 + records * RECORD_MS) * MILLISECOND, "get", Some("k"), &json!("v"))?;
    history.file.flush()
}

pub fn write_range_deletes(directory: &Path, ranges: u64) -> io::Result<()> {
    let mut history = History::create(directory, "range-deletes")?;
    history.pair(0, "put", Some("k"), &json!("v"))?;
    for range in 0..ranges {
        let name = |last| format!("{range}/{last}");
        let key = |last, found: Value| json!({"key": name(last), "written": "v", "was-locked": true, "found": found});
        let keys = [key("a", json!({"value": "v"})), key("b", json!("nothing"))];
        let value = json!({"start": name("b"), "end": name("c"), "keys": keys});
        history.pair(0, "range-deletes", None, &value)?;
    }
    history.pair(0, "get", Some("k"), &json!("v"))?;
    history.file.flush()
}
