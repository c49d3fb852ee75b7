//! The MVCC records of a run's keys, which a transactional run on real TiKV saves at its end.
//!
//! # `mvcc.jsonl`, version 1
//!
//! One [`KeyRecords`] per line, in no particular order. The file is bounded, so keys may be absent.
//! No verdict depends on it. Timestamps are strings, because many JSON readers round numbers above
//! 2^53.
//!
//! ```text
//! {"key":"bank:3","region":8,"store":1,"records":[
//!   {"cf":"write","type":"Put","start-ts":"41","commit-ts":"43","value":"129 18-51"}]}
//! ```

use histories::{Key, jsonl::Text};
use run_directory::{RunDirectory, plain_file};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    io::BufReader,
    num::ParseIntError,
};

/// The number of bytes kept of a value's end, where a list has its newest elements.
const VALUE_BYTES_MAX: usize = 48;

/// A TiKV timestamp, written as a string of digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Ts(pub u64);

/// What a region's leader held for one key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct KeyRecords {
    /// The key, without the prefix of API v2.
    pub key: Text,
    /// The key's region.
    pub region: u64,
    /// The store that responded.
    pub store: u64,
    /// The lock if there is one, then the other records, newest first.
    pub records: Vec<MvccRecord>,
    /// True if older records were left out.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub truncated: bool,
}

/// A lock, a write record, or a value that belongs to neither.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct MvccRecord {
    /// The column family.
    pub cf: ColumnFamily,
    /// TiKV's name of the type, such as `Put`, `Del`, `Lock` or `Rollback`; empty for a value.
    #[serde(rename = "type", skip_serializing_if = "String::is_empty", default)]
    pub kind: String,
    /// The start timestamp of its transaction.
    pub start_ts: Ts,
    /// The commit timestamp of a write record.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub commit_ts: Option<Ts>,
    /// The value, inline or from the default column family, as [`shortened`] leaves it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub value: Option<Text>,
    /// Further fields in words, such as a GC fence or a lock's primary key.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub notes: Vec<String>,
}

/// One of the column families in which TiKV keeps transactional data.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ColumnFamily {
    /// Locks.
    Lock,
    /// Commit and rollback records.
    Write,
    /// Long values.
    Default,
}

/// A value without its padding, cut to its end if it is still long.
pub fn shortened(value: &[u8]) -> Text {
    let value = &value[..value.iter().rposition(|byte| *byte != b'.').map_or(0, |last| last + 1)];
    match value.len().checked_sub(VALUE_BYTES_MAX) {
        None | Some(0) => Text(value.to_vec()),
        Some(cut) => Text(["…".as_bytes(), &value[cut..]].concat()),
    }
}

/// Reads the records of these keys. A missing file and malformed lines are skipped.
pub fn read(run: &RunDirectory, keys: &BTreeSet<&Key>) -> BTreeMap<Key, KeyRecords> {
    let mut found = BTreeMap::new();
    let Ok(file) = plain_file::open(&run.mvcc()) else { return found };
    plain_file::each_line(BufReader::new(file), |line| {
        if let Ok(records) = serde_json::from_slice::<KeyRecords>(line)
            && keys.contains(&records.key.0)
        {
            found.insert(records.key.0.clone(), records);
        }
    });
    found
}

impl fmt::Display for Ts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl From<Ts> for String {
    fn from(ts: Ts) -> Self {
        ts.to_string()
    }
}

impl TryFrom<String> for Ts {
    type Error = ParseIntError;

    fn try_from(digits: String) -> Result<Self, Self::Error> {
        digits.parse().map(Self)
    }
}
