//! One subscription: assembles its rows into versions, by the rules of TiCDC's client.

use crate::change_feed::{
    record::{Row, RowKind},
    result::Subject,
};
use histories::{Key, jsonl::Text};
use std::{
    collections::{BTreeSet, HashMap},
    fmt,
};

#[derive(Debug, Default)]
pub(crate) struct Subscription {
    pub id: u64,
    pub region: u64,
    pub range: std::ops::Range<Key>,
    pub checkpoint: u64,
    /// The number of records that it has received.
    pub records: u64,
    pub is_initialized: bool,
    /// The highest resolved timestamp, or the checkpoint.
    pub resolved: u64,
    /// The last resolved timestamp as it was sent, and its repeats since the clients settled.
    pub last_sent: u64,
    pub repeats: u32,
    /// The versions above `resolved` that it has delivered, by commit timestamp and key.
    pub delivered: BTreeSet<(u64, Key)>,
    /// The newest raw version of each key that came before the end of the initial scan.
    pub scanned: HashMap<Key, u64>,
    prewrites: HashMap<(Text, u64), Prewrite>,
    /// The commits that came before their prewrite, during the initial scan.
    early: Vec<Row>,
}

#[derive(Debug)]
struct Prewrite {
    row: Row,
    /// The highest resolved timestamp that its lock allows.
    holds_at: u64,
}

impl Subscription {
    pub fn new(id: u64, region: u64, range: std::ops::Range<Key>, checkpoint: u64) -> Self {
        Self { id, region, range, checkpoint, resolved: checkpoint, ..Self::default() }
    }

    /// The subject of a violation that its last record shows.
    pub fn subject(&self) -> Subject {
        Subject { subscription: Some(self.id), record: Some(self.records), ..Subject::default() }
    }

    /// Returns the version that a row completes. The error is a commit without a prewrite.
    pub(crate) fn assemble(&mut self, row: Row) -> Result<Option<Row>, Row> {
        let transaction = (row.key.clone(), row.start_ts);
        // A resolved timestamp that has already passed the lock does not fall.
        let holds_at = row.start_ts.max(self.resolved);
        match row.kind {
            RowKind::Committed => return Ok(Some(row)),
            // Older stores repeat a prewrite without its value.
            RowKind::Prewrite if row.value.as_ref().is_some_and(|it| it.0.is_empty()) => {
                self.prewrites.entry(transaction).or_insert(Prewrite { row, holds_at });
            }
            RowKind::Prewrite => _ = self.prewrites.insert(transaction, Prewrite { row, holds_at }),
            RowKind::Rollback => _ = self.prewrites.remove(&transaction),
            // The initial scan may still send the prewrite, or one that this commit has replaced.
            RowKind::Commit if !self.is_initialized => self.early.push(row),
            RowKind::Commit => match self.prewrites.remove(&transaction) {
                Some(prewrite) => {
                    return Ok(Some(Row { commit_ts: row.commit_ts, ..prewrite.row }));
                }
                None => return Err(row),
            },
        }
        Ok(None)
    }

    /// Ends the initial scan, and returns the versions of its early commits.
    pub(crate) fn initialize(&mut self) -> Vec<Row> {
        self.is_initialized = true;
        let early = std::mem::take(&mut self.early);
        early.into_iter().filter_map(|commit| self.assemble(commit).ok().flatten()).collect()
    }

    /// The prewrites that have neither committed nor been rolled back, oldest first.
    pub(crate) fn open_prewrites(&self) -> Vec<(u64, &Text)> {
        let mut open: Vec<_> =
            self.prewrites.keys().map(|(key, start_ts)| (*start_ts, key)).collect();
        open.sort_unstable();
        open
    }

    /// The open prewrites whose lock the resolved timestamp has reached, and not passed.
    pub(crate) fn holding_prewrites(&self) -> impl Iterator<Item = &Row> {
        let holding = self.prewrites.values().filter(|prewrite| prewrite.holds_at == self.resolved);
        holding.map(|prewrite| &prewrite.row)
    }
}

impl fmt::Display for Subscription {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "subscription {} (region {})", self.id, self.region)
    }
}
