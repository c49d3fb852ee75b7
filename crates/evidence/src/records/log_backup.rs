//! The checkpoints of a log backup, and what its storage held when they were reported.

use crate::Record;
use histories::jsonl::Text;
use serde::{Deserialize, Serialize};

/// One round of a task's owner: it had the stores flush, asked for their checkpoints, and then
/// read the storage.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct LogFlush {
    /// True if a task has started since the previous record. It has to back up the commits of any
    /// earlier task too, and only later uploads count for it.
    pub new_task: bool,
    /// A timestamp from just before the task was last started or resumed.
    pub resumed_ts: u64,
    /// True if the storage failed or hung at some time since the previous record.
    pub after_outage: bool,
    /// The keys that pipelined transactions locked before the flush, each with its start timestamp.
    pub flushed_locks: Vec<(Text, u64)>,
    /// The checkpoints that the stores reported.
    pub checkpoints: Vec<Checkpoint>,
    /// The stores that have uploaded files since the previous record.
    pub uploaders: Vec<u64>,
    /// The key and timestamp of each commit that those files add to the storage.
    pub commits: Vec<(Text, u64)>,
}

/// A store's promise that the storage has all commits of a region before a timestamp.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checkpoint {
    /// The store.
    pub store: u64,
    /// The region.
    pub region: u64,
    /// The first key of the region's part of the table.
    pub start: Text,
    /// The end of that part, which it excludes.
    pub end: Text,
    /// The timestamp.
    pub ts: u64,
}

impl Checkpoint {
    /// Returns true if the key is in its region.
    pub fn covers(&self, key: &[u8]) -> bool {
        (&self.start.0[..]..&self.end.0[..]).contains(&key)
    }
}

impl Record for LogFlush {
    const NAME: &str = "log-backup";
}
