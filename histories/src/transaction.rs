//! A transaction as one operation: the steps that a client asked for ([`Transaction`]), and the
//! answer to them ([`Committed`]).
//!
//! Pure data. The JSON shapes of both are in the header of [`crate::jsonl`]. A key holds one value
//! (reads and writes) or a list of them (reads and appends), never both.

use std::ops::Bound;

use serde::{Deserialize, Serialize};

use crate::operation::{Key, Value};

/// The request of a client: steps that take effect together, or not at all.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Transaction {
    /// The way in which conflicts are avoided.
    pub mode: Mode,
    /// The isolation that was asked for.
    pub isolation: Isolation,
    /// The steps, in the order of the client.
    pub steps: Vec<Step>,
}

/// The way in which conflicting writes are kept apart.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mode {
    /// A commit fails if another transaction wrote one of its keys since this one started.
    #[default]
    Optimistic,
    /// Written keys are locked at once, in their newest state, which may be newer than the start.
    Pessimistic,
    /// Nothing is written, and the reads see the state of the past: that of at most so many
    /// milliseconds before the transaction began. TiKV calls it a stale read.
    Stale(u32),
    /// One [`Step::Read`] at the maximum timestamp, which takes no timestamp from PD. It is
    /// linearizable with the other operations on its key, but not ordered with those on other keys.
    Latest,
}

/// The isolation of a transaction.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Isolation {
    /// All reads see the state at one moment, the start. TiKV has no other one for writers.
    #[default]
    Snapshot,
}

/// One step of a transaction.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Step {
    /// Reads a key as it was at the start, with the transaction's own writes.
    Read(Key),
    /// Reads a key and locks it. A pessimistic transaction sees its newest state.
    ReadLocked(Key),
    /// Writes a value.
    Write(Key, Value),
    /// Removes a value.
    Delete(Key),
    /// Appends a value to a list.
    Append(Key, Value),
    /// Reads a range of keys as it was at the start, with the transaction's own writes.
    Scan(Box<Scan>),
    /// Writes a value. The transaction commits only if the key had none: at the start if it is
    /// optimistic, in the newest state if it is pessimistic.
    Insert(Key, Value),
    /// An optimistic transaction commits only if the key had no value at the start. It neither
    /// locks nor writes the key. TiKV calls it `CheckNotExists`.
    AssertAbsent(Key),
    /// Writes a value without a pessimistic lock, as TiDB writes non-unique index entries. The
    /// client orders the writers of such a key by the lock on another key.
    WriteUnlocked(Key, Value),
    /// Locks a key without reading or writing it.
    Lock(Key),
}

/// The arguments of a range read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Scan {
    /// The lower bound, inclusive (also of a reverse scan).
    pub start: Key,
    /// The upper bound, exclusive (also of a reverse scan); empty for no bound.
    pub end: Key,
    /// The largest number of pairs in the response; 0 for no limit.
    pub limit: u32,
    /// True if the scan goes from the upper bound downwards.
    pub reverse: bool,
}

/// The answer to a committed transaction.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Committed {
    /// The timestamp of its snapshot, if it is known.
    pub start_ts: Option<u64>,
    /// The timestamp of its writes; none if it wrote nothing, or if it is unknown.
    pub commit_ts: Option<u64>,
    /// The timestamp of a pessimistic transaction's last lock request, if it was recorded.
    pub for_update_ts: Option<u64>,
    /// The answer to each read, in the order of the reads.
    pub seen: Vec<Seen>,
}

/// The state that a read saw.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Seen {
    /// A value, or absence. An absent list is an empty one.
    Value(Option<Value>),
    /// A list.
    List(Vec<Value>),
    /// The pairs of a scan, in the order returned.
    Pairs(Vec<(Key, Value)>),
}

impl Step {
    /// The key; of a scan, the lower bound.
    pub fn key(&self) -> &Key {
        match self {
            Self::Read(key)
            | Self::ReadLocked(key)
            | Self::Write(key, _)
            | Self::Delete(key)
            | Self::Append(key, _)
            | Self::Insert(key, _)
            | Self::AssertAbsent(key)
            | Self::WriteUnlocked(key, _)
            | Self::Lock(key) => key,
            Self::Scan(scan) => &scan.start,
        }
    }

    /// Returns true if the step reads, and so has an entry in [`Committed::seen`].
    pub fn is_read(&self) -> bool {
        matches!(self, Self::Read(_) | Self::ReadLocked(_) | Self::Scan(_))
    }

    /// Returns true if the step changes its key. A lock or an assertion neither reads nor writes.
    pub fn is_write(&self) -> bool {
        self.value().is_some() || matches!(self, Self::Delete(_))
    }

    /// The value that the step writes or appends.
    pub fn value(&self) -> Option<&Value> {
        match self {
            Self::Write(_, value)
            | Self::Append(_, value)
            | Self::Insert(_, value)
            | Self::WriteUnlocked(_, value) => Some(value),
            Self::Read(_)
            | Self::ReadLocked(_)
            | Self::Delete(_)
            | Self::Scan(_)
            | Self::AssertAbsent(_)
            | Self::Lock(_) => None,
        }
    }

    /// The step's name in a history file.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Read(_) => "r",
            Self::ReadLocked(_) => "r-locked",
            Self::Write(..) => "w",
            Self::Delete(_) => "delete",
            Self::Append(..) => "append",
            Self::Scan(_) => "scan",
            Self::Insert(..) => "insert",
            Self::AssertAbsent(_) => "assert-absent",
            Self::WriteUnlocked(..) => "w-unlocked",
            Self::Lock(_) => "lock",
        }
    }
}

impl Scan {
    /// The range of keys. It is inverted, and so empty, if the end lies before the start.
    pub fn bounds(&self) -> (Bound<&Key>, Bound<&Key>) {
        let end = if self.end.is_empty() { Bound::Unbounded } else { Bound::Excluded(&self.end) };
        (Bound::Included(&self.start), end)
    }
}

impl Transaction {
    /// Each step with what it saw, if it is a read and the transaction committed.
    pub fn steps_seen<'a>(
        &'a self,
        committed: Option<&'a Committed>,
    ) -> impl Iterator<Item = (&'a Step, Option<&'a Seen>)> {
        let mut seen = committed.into_iter().flat_map(|committed| &committed.seen);
        self.steps.iter().map(move |step| (step, if step.is_read() { seen.next() } else { None }))
    }
}
