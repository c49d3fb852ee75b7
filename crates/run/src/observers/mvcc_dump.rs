//! Saves the MVCC records of a run's own keys while the cluster is still up.
//!
//! In: the keys that transactions wrote. Out: `mvcc.jsonl`, as [`evidence::records::mvcc`] specifies it. The
//! verdict is not known yet, so all keys are tried, within limits of time and size. A key that
//! cannot be read is left out; nothing here fails a run.

use crate::recording::WAIT_AFTER_FAILURE;
use client::{
    DirectClient,
    direct::mvcc::{MvccResponse, is_unsupported},
};
use evidence::records::mvcc::{ColumnFamily, KeyRecords, MvccRecord, Ts, shortened};
use futures::{StreamExt, stream};
use histories::{Key, jsonl::Text};
use std::{cmp::Reverse, collections::BTreeMap, path::Path, time::Duration};
use tokio::time::{sleep, timeout};

/// The time for all keys.
pub const WITHIN: Duration = Duration::from_secs(10);
/// The time for one request.
const RESPONSE_WITHIN: Duration = Duration::from_secs(3);
/// The number of requests for one key: a cached route may be out of date.
const TRIES_MAX: u32 = 3;
/// The number of keys requested at once.
const CONCURRENCY: usize = 8;
/// The largest file.
const FILE_BYTES_MAX: usize = 32 << 20;
/// The most records of one key; the newest are kept.
const RECORDS_MAX: usize = 50_000;

/// Writes the file, unless no key could be read.
pub async fn save(client: &DirectClient, keys: Vec<Key>, path: &Path, within: Duration) {
    let mut file = Vec::new();
    let mut responses =
        stream::iter(keys).map(|key| read(client, key)).buffer_unordered(CONCURRENCY);
    let collect = async {
        while let Some(records) = responses.next().await {
            let Some(line) = records.and_then(|it| serde_json::to_vec(&it).ok()) else { continue };
            if file.len() + line.len() >= FILE_BYTES_MAX {
                break;
            }
            file.extend(line);
            file.push(b'\n');
        }
    };
    // What arrived before the deadline is kept.
    let _ = timeout(within, collect).await;
    if !file.is_empty()
        && let Err(error) = run_directory::write_whole(path, &file)
    {
        tracing::warn!("the MVCC records were not saved: {error}");
    }
}

async fn read(client: &DirectClient, key: Key) -> Option<KeyRecords> {
    for _ in 0..TRIES_MAX {
        match client.mvcc(&key, RESPONSE_WITHIN).await {
            Ok(response) => return Some(records(key, &response)),
            Err(error) if is_unsupported(&error) => break,
            Err(_) => sleep(WAIT_AFTER_FAILURE).await,
        }
    }
    None
}

/// Merges the three column families into one list, each long value with its lock or write record.
fn records(key: Key, MvccResponse { region, store, info }: &MvccResponse) -> KeyRecords {
    let mut long: BTreeMap<u64, Text> =
        info.values.iter().map(|it| (it.start_ts, shortened(&it.value))).collect();
    let mut record = |cf, kind: &str, start_ts, short_value: &[u8]| {
        let (value, note) = match (kind, short_value) {
            ("Put", []) => match long.remove(&start_ts) {
                Some(value) => (Some(value), Some("value in default CF")),
                None => (None, Some("value missing from default CF")),
            },
            ("Put", value) => (Some(shortened(value)), None),
            ("Rollback", b"p") => (None, Some("protected")),
            _ => (None, None),
        };
        let notes = note.into_iter().map(str::to_owned).collect();
        MvccRecord { cf, kind: kind.into(), start_ts: Ts(start_ts), commit_ts: None, value, notes }
    };
    let mut records = Vec::new();
    if let Some(lock) = &info.lock {
        let kind = lock.r#type().as_str_name();
        let mut it = record(ColumnFamily::Lock, kind, lock.start_ts, &lock.short_value);
        it.notes.push(format!("primary {}", Text(lock.primary.clone())));
        records.push(it);
    }
    for write in &info.writes {
        let kind = write.r#type().as_str_name();
        let mut it = record(ColumnFamily::Write, kind, write.start_ts, &write.short_value);
        it.commit_ts = Some(Ts(write.commit_ts));
        it.notes.extend(write.has_overlapped_rollback.then(|| "overlapped rollback".to_owned()));
        it.notes.extend(write.has_gc_fence.then(|| format!("GC fence {}", write.gc_fence)));
        records.push(it);
    }
    records.extend(long.into_iter().map(|(start_ts, value)| MvccRecord {
        cf: ColumnFamily::Default,
        kind: String::new(),
        start_ts: Ts(start_ts),
        commit_ts: None,
        value: Some(value),
        notes: vec!["no lock or write record".to_owned()],
    }));
    records.sort_by_key(|it| {
        (it.cf != ColumnFamily::Lock, Reverse(it.commit_ts.unwrap_or(it.start_ts)))
    });
    let truncated = records.len() > RECORDS_MAX;
    records.truncate(RECORDS_MAX);
    KeyRecords { key: Text(key), region: *region, store: *store, records, truncated }
}

#[cfg(test)]
mod tests {
    use super::*;
    use client::direct::mvcc::{MvccInfo, MvccLock, MvccValue, MvccWrite, Op};
    use serde_json::json;

    #[test]
    fn long_values_join_their_records_and_the_others_stand_alone() {
        let write = |op: Op, start_ts, short_value: &str| MvccWrite {
            r#type: op.into(),
            start_ts,
            commit_ts: start_ts + 1,
            short_value: short_value.into(),
            ..MvccWrite::default()
        };
        let value = |start_ts, value: &str| MvccValue { start_ts, value: value.into() };
        let info = MvccInfo {
            lock: Some(MvccLock { start_ts: 5, primary: "p".into(), ..MvccLock::default() }),
            writes: vec![
                write(Op::Put, 40, ""),
                write(Op::Put, 20, ""),
                write(Op::Put, 10, "1-1."),
            ],
            values: vec![value(40, "1-4...."), value(30, "1-3"), value(5, "1-0")],
        };
        let saved = records(b"k".to_vec(), &MvccResponse { region: 8, store: 1, info });
        let expected = json!({"key": "k", "region": 8, "store": 1, "records": [
            {"cf": "lock", "type": "Put", "start-ts": "5", "value": "1-0",
             "notes": ["value in default CF", "primary p"]},
            {"cf": "write", "type": "Put", "start-ts": "40", "commit-ts": "41", "value": "1-4",
             "notes": ["value in default CF"]},
            {"cf": "default", "start-ts": "30", "value": "1-3", "notes": ["no lock or write record"]},
            {"cf": "write", "type": "Put", "start-ts": "20", "commit-ts": "21",
             "notes": ["value missing from default CF"]},
            {"cf": "write", "type": "Put", "start-ts": "10", "commit-ts": "11", "value": "1-1"},
        ]});
        assert_eq!(json!(saved), expected);
    }
}
