//! `change-feed.jsonl`, version 1: [`HEADER`], then one [`Record`] a line, the last of which is `"end"`.

use histories::jsonl::Text;
use serde::{Deserialize, Serialize};
use std::io::{BufRead, Read};

/// The first line.
pub const HEADER: &str = r#"{"format":"jepsen-tikv change feed","version":1}"#;
/// A row has two values, each in hex at worst.
const LINE_BYTES_MAX: u64 = 64 << 20;

/// Something that a subscriber did or received. `id` numbers the subscriptions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[expect(missing_docs, reason = "the variants describe their fields")]
pub enum Record {
    /// A subscription to the changes of `[start, end)` after the checkpoint, within one region.
    Subscribed { id: u64, region: u64, start: Text, end: Text, checkpoint: u64 },
    /// A row of a subscription.
    Row(u64, Row),
    /// The end of a subscription's initial scan.
    Initialized(u64),
    /// A resolved timestamp: all commits up to it have been sent.
    Resolved { id: u64, ts: u64 },
    /// The subscription ended, by an error or because the subscriber left.
    Ended { id: u64, why: String },
    /// No client works any more, and no lock up to this timestamp is left.
    Settled(u64),
    /// The record is complete.
    End,
    /// The cluster may have other users. The run's keys had no values at this timestamp, and
    /// versions up to it are those of earlier runs.
    Attached(u64),
    /// A transaction got another pessimistic lock on a key that it had locked at `locked_ts`.
    #[serde(rename_all = "kebab-case")]
    Relocked { key: Text, start_ts: u64, locked_ts: u64 },
}

/// A change of one key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Row {
    /// Its type.
    pub kind: RowKind,
    /// The key, without the prefix of a keyspace.
    pub key: Text,
    /// The transaction's start timestamp.
    pub start_ts: u64,
    /// The commit timestamp; 0 for a prewrite and a rollback.
    pub commit_ts: u64,
    /// The new value; absent for a delete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<Text>,
    /// The value that it replaces, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub old_value: Option<Text>,
}

/// The type of a row, as `cdcpb.Event.LogType` names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RowKind {
    /// A lock, with the value and the old value.
    Prewrite,
    /// The commit of a prewrite.
    Commit,
    /// The rollback of a prewrite.
    Rollback,
    /// A whole version.
    Committed,
}

impl Row {
    /// A row without values.
    pub fn new(kind: RowKind, key: Text, start_ts: u64, commit_ts: u64) -> Self {
        Self { kind, key, start_ts, commit_ts, value: None, old_value: None }
    }
}

/// Passes each record of a file on. The error says why the file is malformed or incomplete.
pub fn read(file: impl BufRead, take: impl FnMut(Record)) -> Result<(), String> {
    read_if(file, |_| true, take)
}

/// The same, but only the wanted lines are parsed.
pub(crate) fn read_if(
    mut file: impl BufRead,
    is_wanted: fn(&[u8]) -> bool,
    mut take: impl FnMut(Record),
) -> Result<(), String> {
    let (mut line, mut has_ended) = (Vec::new(), false);
    for number in 1_u64.. {
        line.clear();
        let length = (&mut file).take(LINE_BYTES_MAX + 1).read_until(b'\n', &mut line);
        if length.map_err(|error| error.to_string())? == 0 {
            break;
        }
        if number == 1 {
            if line.trim_ascii() != HEADER.as_bytes() {
                return Err("it is not a change feed of version 1".into());
            }
            continue;
        }
        if line.len() as u64 > LINE_BYTES_MAX {
            let mib = LINE_BYTES_MAX >> 20;
            return Err(format!("line {number} is longer than the limit of {mib} MiB"));
        }
        if line.trim_ascii().is_empty() || !is_wanted(&line) {
            continue;
        }
        if has_ended {
            return Err(format!("line {number} follows its end"));
        }
        let record = serde_json::from_slice(&line).map_err(|error| {
            if error.is_eof() {
                "it is truncated".into()
            } else {
                format!("line {number} is malformed")
            }
        })?;
        has_ended = record == Record::End;
        take(record);
    }
    if has_ended { Ok(()) } else { Err("it is truncated".into()) }
}
