//! One command on its way through a leader: what it reads, and the changes that it wants.
//!
//! In: the region's data, which no other command changes at these keys meanwhile. Out: mutations
//! for the log, and locks that hold from now until these are applied. A command that fails changes
//! nothing.

use super::{
    super::command::{ColumnFamily, Mutation},
    keys,
    records::{Ended, LockRecord, Records, SHORT_VALUE_BYTES_MAX, WriteRecord},
};
use cluster_settings::defects::Defects;
use prost::Message as _;
use proto::kvrpcpb::Op;

/// A command under way.
pub struct Evaluation<'a> {
    /// The region's data.
    pub records: Records<'a>,
    /// The store's defects.
    pub defects: &'a Defects,
    /// The largest timestamp at which this store may have been read.
    pub max_ts: &'a mut u64,
    /// The changes so far.
    pub mutations: Vec<Mutation>,
    /// Locks that readers must respect before they are applied, by encoded key.
    pub memory_locks: Vec<(Vec<u8>, LockRecord)>,
}

impl Evaluation<'_> {
    /// Notes a timestamp at which something was read: nothing is committed at or before it from now
    /// on. The largest timestamp is no moment, but asks for the newest value.
    pub fn raise_max_ts(&mut self, ts: u64) {
        if ts != u64::MAX {
            *self.max_ts = (*self.max_ts).max(ts);
        }
    }

    /// Writes a lock.
    pub fn put_lock(&mut self, key: &[u8], lock: &LockRecord) {
        self.put(ColumnFamily::Lock, key.to_vec(), lock.encode_to_vec());
    }

    /// Removes a lock.
    pub fn unlock(&mut self, key: &[u8]) {
        self.delete(ColumnFamily::Lock, key.to_vec());
    }

    /// Writes a commit or a rollback.
    pub fn put_write(&mut self, key: &[u8], ts: u64, write: &WriteRecord) {
        self.put(ColumnFamily::Write, keys::version(key, ts), write.encode_to_vec());
    }

    /// Stores a value. Returns it if it is short, for the record of its key.
    pub fn put_value(&mut self, key: &[u8], start_ts: u64, value: &[u8]) -> Option<Vec<u8>> {
        if value.len() <= SHORT_VALUE_BYTES_MAX {
            return Some(value.to_vec());
        }
        self.put(ColumnFamily::Default, keys::version(key, start_ts), value.to_vec());
        None
    }

    /// Turns a lock into a commit.
    pub fn commit_lock(&mut self, key: &[u8], lock: LockRecord, commit_ts: u64) {
        let write = WriteRecord {
            kind: lock.info.lock_type,
            start_ts: lock.info.lock_version,
            value: lock.value,
            hides_rollback: lock.rollbacks.contains(&commit_ts),
        };
        self.put_write(key, commit_ts, &write);
        self.unlock(key);
    }

    /// Removes a lock with its value, and notes that the transaction is rolled back.
    pub fn roll_back_lock(&mut self, key: &[u8], lock: &LockRecord) {
        let start_ts = lock.info.lock_version;
        if lock.info.lock_type() == Op::Put && lock.value.is_none() {
            self.delete(ColumnFamily::Default, keys::version(key, start_ts));
        }
        if let Ended::Unknown(other) = self.records.ended(key, start_ts) {
            self.note_rollback(key, start_ts, other);
        }
        self.unlock(key);
    }

    /// Notes that a transaction without a lock on this key is rolled back, so that a late prewrite
    /// fails. `locked` is the lock of another transaction.
    pub fn roll_back_missing(
        &mut self,
        key: &[u8],
        start_ts: u64,
        locked: Option<LockRecord>,
        other: Option<WriteRecord>,
    ) {
        // An asynchronous commit may get this very timestamp, and would replace the rollback.
        if let Some(mut lock) = locked
            && other.is_none()
            && lock.info.use_async_commit
            && lock.info.min_commit_ts <= start_ts
        {
            lock.rollbacks.push(start_ts);
            self.put_lock(key, &lock);
        }
        self.note_rollback(key, start_ts, other);
    }

    fn note_rollback(&mut self, key: &[u8], start_ts: u64, other: Option<WriteRecord>) {
        let write = match other {
            Some(write) => WriteRecord { hides_rollback: true, ..write },
            None => WriteRecord { kind: Op::Rollback.into(), start_ts, ..Default::default() },
        };
        self.put_write(key, start_ts, &write);
    }

    fn put(&mut self, family: ColumnFamily, key: Vec<u8>, value: Vec<u8>) {
        let (family, value) = (family.into(), Some(value));
        self.mutations.push(Mutation { key, value, expires_unix_s: 0, family });
    }

    /// Deletes a key of a family.
    pub fn delete(&mut self, family: ColumnFamily, key: Vec<u8>) {
        self.mutations.push(Mutation { key, family: family.into(), ..Mutation::default() });
    }
}

/// Returns true if a lock has outlived its time at `current_ts`.
pub fn is_expired(lock: &LockRecord, current_ts: u64) -> bool {
    let ends_ms = keys::physical_ms(lock.info.lock_version).saturating_add(lock.info.lock_ttl);
    ends_ms < keys::physical_ms(current_ts)
}
