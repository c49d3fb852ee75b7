//! The records of transactions in the families lock and write, and the reading of them.
//!
//! In: a region's data. Out: locks, and the versions of a key from the newest on. A value of up to
//! 255 bytes is in its lock, and later in its commit; a longer one is in the default family from
//! the beginning.

use super::{
    super::{command::ColumnFamily, data::RegionData},
    keys,
};
use prost::Message as _;
use proto::kvrpcpb::{LockInfo, Op};
use std::ops::Bound::{Excluded, Included, Unbounded};

/// The longest value that is stored in its lock.
pub const SHORT_VALUE_BYTES_MAX: usize = 255;

/// A transaction's lock on a key.
#[derive(Clone, PartialEq, prost::Message)]
pub struct LockRecord {
    /// The lock as clients see it.
    #[prost(message, required, tag = "1")]
    pub info: LockInfo,
    /// The value, if it is short.
    #[prost(bytes = "vec", optional, tag = "2")]
    pub value: Option<Vec<u8>>,
    /// The start timestamps of other transactions that were rolled back under this lock. One of
    /// them may become its commit timestamp.
    #[prost(uint64, repeated, tag = "3")]
    pub rollbacks: Vec<u64>,
}

/// A commit or a rollback of a key.
#[derive(Clone, PartialEq, prost::Message)]
pub struct WriteRecord {
    /// Put, deletion, mere lock, or rollback.
    #[prost(enumeration = "Op", tag = "1")]
    pub kind: i32,
    /// The transaction's start timestamp.
    #[prost(uint64, tag = "2")]
    pub start_ts: u64,
    /// The value, if it is short.
    #[prost(bytes = "vec", optional, tag = "3")]
    pub value: Option<Vec<u8>>,
    /// True if another transaction, whose start timestamp is this commit's timestamp, was rolled
    /// back here.
    #[prost(bool, tag = "4")]
    pub hides_rollback: bool,
}

/// The end of a transaction, as one key tells it.
#[derive(Debug, PartialEq)]
pub enum Ended {
    /// Committed at this timestamp.
    Committed(u64),
    /// Rolled back.
    RolledBack,
    /// Nothing is known. A commit of another transaction may be in the place of a rollback.
    Unknown(Option<WriteRecord>),
}

impl LockRecord {
    /// Returns true if the lock was taken before the key's value was known.
    pub fn is_pessimistic(&self) -> bool {
        self.info.lock_type() == Op::PessimisticLock
    }
}

/// The transactional records of a region.
#[derive(Clone, Copy)]
pub struct Records<'a>(pub &'a RegionData);

impl<'a> Records<'a> {
    /// The lock on an encoded key.
    pub fn lock(self, key: &[u8]) -> Option<LockRecord> {
        let record = self.0.family(ColumnFamily::Lock).get(key)?;
        Some(LockRecord::decode(&record.value[..]).expect("only locks are in this family"))
    }

    /// Every lock.
    pub fn locks(self) -> impl Iterator<Item = LockRecord> + 'a {
        let records = self.0.family(ColumnFamily::Lock).values();
        records.map(|it| LockRecord::decode(&it.value[..]).expect("only locks are in this family"))
    }

    /// The commits and rollbacks of an encoded key up to a timestamp, from the newest on.
    pub fn writes(self, key: &[u8], up_to: u64) -> impl Iterator<Item = (u64, WriteRecord)> + 'a {
        let range = (Included(keys::version(key, up_to)), Included(keys::version(key, 0)));
        self.0.family(ColumnFamily::Write).range::<Vec<u8>, _>(range).map(|(key, record)| {
            let write = WriteRecord::decode(&record.value[..]);
            (keys::timestamp(key), write.expect("only commits and rollbacks are in this family"))
        })
    }

    /// The values that an encoded key has apart from its records, with their start timestamps.
    pub fn long_values(self, key: &[u8]) -> impl Iterator<Item = (u64, Vec<u8>)> + 'a {
        let range = (Included(keys::version(key, u64::MAX)), Included(keys::version(key, 0)));
        let values = self.0.family(ColumnFamily::Default).range::<Vec<u8>, _>(range);
        values.map(|(key, record)| (keys::timestamp(key), record.value.clone()))
    }

    /// The value of an encoded key as of a timestamp.
    pub fn value(self, key: &[u8], ts: u64) -> Option<Vec<u8>> {
        let changes = |kind: Op| matches!(kind, Op::Put | Op::Del);
        let (_, write) = self.writes(key, ts).find(|(_, write)| changes(write.kind()))?;
        (write.kind() == Op::Put).then(|| self.stored(key, write.start_ts, write.value))
    }

    /// The value of a put: the short one that is with its record, or the long one.
    pub fn stored(self, key: &[u8], start_ts: u64, short: Option<Vec<u8>>) -> Vec<u8> {
        short.unwrap_or_else(|| {
            let long = self.0.family(ColumnFamily::Default).get(&keys::version(key, start_ts));
            long.map_or_default(|record| record.value.clone())
        })
    }

    /// The end of a transaction on an encoded key.
    pub fn ended(self, key: &[u8], start_ts: u64) -> Ended {
        // A pessimistic transaction may commit after one that began, and was committed, later.
        for (commit_ts, write) in self.writes(key, u64::MAX) {
            if write.start_ts == start_ts {
                return match write.kind() {
                    Op::Rollback => Ended::RolledBack,
                    _ => Ended::Committed(commit_ts),
                };
            }
            if commit_ts == start_ts {
                let hidden = write.hides_rollback;
                return if hidden { Ended::RolledBack } else { Ended::Unknown(Some(write)) };
            }
            if commit_ts < start_ts {
                break;
            }
        }
        Ended::Unknown(None)
    }

    /// The encoded keys of a range that are locked or have versions. An empty upper bound is none.
    pub fn keys(
        self,
        lower: &[u8],
        upper: &[u8],
        reverse: bool,
    ) -> impl Iterator<Item = Vec<u8>> + 'a {
        let [locks, writes] =
            [ColumnFamily::Lock, ColumnFamily::Write].map(|family| self.0.family(family));
        let (lower, upper) = (lower.to_vec(), upper.to_vec());
        let mut from = Included(lower.clone());
        let mut to = if upper.is_empty() { Unbounded } else { Excluded(upper.clone()) };
        let mut over = !upper.is_empty() && lower >= upper;
        std::iter::from_fn(move || {
            if over {
                return None;
            }
            let ends = [locks, writes].map(|family| {
                let mut range = family.range::<Vec<u8>, _>((from.as_ref(), to.as_ref()));
                let end = if reverse { range.next_back() } else { range.next() };
                end.map(|(key, _)| keys::without_timestamp(key).to_vec())
            });
            let ends = ends.into_iter().flatten();
            let key = if reverse { ends.max() } else { ends.min() }?;
            if reverse {
                over = key <= lower;
                to = Excluded(key.clone());
            } else {
                // The oldest possible version: nothing of the key is behind it.
                let last = keys::version(&key, 0);
                over = !upper.is_empty() && last >= upper;
                from = Excluded(last);
            }
            Some(key)
        })
    }
}
