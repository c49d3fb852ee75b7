//! Transactional reads: the newest values that were committed at or before a timestamp.
//!
//! In: a request with its timestamp, the region's data, and the locks that are not applied yet.
//! Out: values, and the locks that might still be committed before the timestamp: of their keys
//! nothing is said until the client has resolved them.

use super::{
    errors::{self, KeyRefusal},
    keys,
    records::{LockRecord, Records},
};
use proto::kvrpcpb::{
    BatchGetRequest, BatchGetResponse, Context, GetRequest, GetResponse, IsolationLevel, KvPair,
    Op, ScanLockRequest, ScanLockResponse, ScanRequest, ScanResponse,
};
use std::collections::BTreeMap;

/// The locks of commands whose changes are on their way into the log, by encoded key.
pub type MemoryLocks = BTreeMap<Vec<u8>, (u64, LockRecord)>;

/// A reader.
pub struct SnapshotReader<'a> {
    /// The region's data.
    pub records: Records<'a>,
    /// Locks that are not applied yet.
    pub memory_locks: &'a MemoryLocks,
    /// The request's context.
    pub context: &'a Context,
    /// True if locks are ignored: the defect read-skips-lock.
    pub skips_locks: bool,
}

impl SnapshotReader<'_> {
    /// Reads one key.
    pub fn get(&self, request: &GetRequest) -> GetResponse {
        let key = keys::encoded(&request.key);
        let in_memory = self.check_memory([key.as_slice()], request.version);
        match in_memory.and_then(|()| self.value(&key, request.version)) {
            Ok(value) => GetResponse {
                not_found: value.is_none(),
                value: value.unwrap_or_default(),
                ..Default::default()
            },
            Err(error) => GetResponse { error: Some(*error), ..Default::default() },
        }
    }

    /// Reads several keys.
    pub fn batch_get(&self, request: &BatchGetRequest) -> BatchGetResponse {
        let keys: Vec<_> = request.keys.iter().map(|key| keys::encoded(key)).collect();
        if let Err(error) = self.check_memory(keys.iter().map(Vec::as_slice), request.version) {
            let (pairs, error) = (vec![refused(error.clone())], Some(*error));
            return BatchGetResponse { pairs, error, ..Default::default() };
        }
        let pairs = keys.iter().filter_map(|key| self.pair(key, request.version, false));
        BatchGetResponse { pairs: pairs.collect(), ..Default::default() }
    }

    /// Reads a range within these bounds of the region.
    pub fn scan(&self, request: &ScanRequest, bounds: (&[u8], &[u8])) -> ScanResponse {
        let (from, to) = (bound(&request.start_key), bound(&request.end_key));
        let (lower, upper) = if request.reverse { (to, from) } else { (from, to) };
        let (lower, upper) = clipped((lower, upper), bounds);
        let locked = self.memory_locks.keys().map(Vec::as_slice);
        let locked = locked.filter(|key| *lower <= **key && (upper.is_empty() || **key < *upper));
        if let Err(error) = self.check_memory(locked, request.version) {
            let (pairs, error) = (vec![refused(error.clone())], Some(*error));
            return ScanResponse { pairs, error, ..Default::default() };
        }
        let keys = self.records.keys(&lower, &upper, request.reverse);
        let pairs = keys.filter_map(|key| self.pair(&key, request.version, request.key_only));
        ScanResponse { pairs: pairs.take(request.limit as usize).collect(), ..Default::default() }
    }

    /// Lists the locks of transactions that began at or before a timestamp.
    pub fn scan_locks(
        &self,
        request: &ScanLockRequest,
        bounds: (&[u8], &[u8]),
    ) -> ScanLockResponse {
        let old = |lock: &LockRecord| lock.info.lock_version <= request.max_version;
        // The client would miss them, since they may not be applied when it asks the next region.
        if let Some((_, lock)) = self.memory_locks.values().find(|(_, lock)| old(lock)) {
            let error = Some(*errors::locked(lock.clone()));
            return ScanLockResponse { error, ..Default::default() };
        }
        let range = (bound(&request.start_key), bound(&request.end_key));
        let (lower, upper) = clipped(range, bounds);
        let keys = self.records.keys(&lower, &upper, false);
        let locks = keys.filter_map(|key| self.records.lock(&key)).filter(old);
        let limit = if request.limit == 0 { usize::MAX } else { request.limit as usize };
        let locks = locks.map(|lock| lock.info).take(limit).collect();
        ScanLockResponse { locks, ..Default::default() }
    }

    /// Refuses a read of keys that a command is about to lock.
    fn check_memory<'k>(
        &self,
        keys: impl IntoIterator<Item = &'k [u8]>,
        ts: u64,
    ) -> Result<(), KeyRefusal> {
        let mut locks = keys.into_iter().filter_map(|key| self.memory_locks.get(key));
        match locks.find(|(_, lock)| self.is_in_the_way(lock, ts)) {
            Some((_, lock)) => Err(errors::locked(lock.clone())),
            None => Ok(()),
        }
    }

    fn pair(&self, key: &[u8], ts: u64, key_only: bool) -> Option<KvPair> {
        match self.value(key, ts) {
            Ok(value) => value.map(|value| KvPair {
                key: keys::decoded(key),
                value: if key_only { Vec::new() } else { value },
                error: None,
                ..KvPair::default()
            }),
            Err(error) => Some(refused(error)),
        }
    }

    fn value(&self, key: &[u8], ts: u64) -> Result<Option<Vec<u8>>, KeyRefusal> {
        if let Some(lock) = self.records.lock(key).filter(|lock| self.is_in_the_way(lock, ts)) {
            // The client knows that it was committed before the timestamp.
            if !self.context.committed_locks.contains(&lock.info.lock_version) {
                return Err(errors::locked(lock));
            }
            let start_ts = lock.info.lock_version;
            let puts = lock.info.lock_type() == Op::Put;
            return Ok(puts.then(|| self.records.stored(key, start_ts, lock.value)));
        }
        Ok(self.records.value(key, ts))
    }

    /// Returns true if the lock's transaction may still be committed at or before the timestamp.
    fn is_in_the_way(&self, lock: &LockRecord, ts: u64) -> bool {
        let info = &lock.info;
        // A client that reads the newest value of a primary key may read the one before it: the
        // transaction has not been committed yet.
        let is_primary = ts == u64::MAX && info.key == info.primary_lock && !info.use_async_commit;
        matches!(info.lock_type(), Op::Put | Op::Del)
            && info.lock_version <= ts
            && info.min_commit_ts <= ts
            && !is_primary
            && !self.context.resolved_locks.contains(&info.lock_version)
            && self.context.isolation_level() == IsolationLevel::Si
            && !self.skips_locks
    }
}

fn refused(error: KeyRefusal) -> KvPair {
    KvPair { error: Some(*error), ..Default::default() }
}

/// The encoded bound of a range; an empty one stays empty.
fn bound(key: &[u8]) -> Vec<u8> {
    if key.is_empty() { Vec::new() } else { keys::encoded(key) }
}

/// The part of a range that lies in a region.
fn clipped((lower, upper): (Vec<u8>, Vec<u8>), (start, end): (&[u8], &[u8])) -> (Vec<u8>, Vec<u8>) {
    let upper = match (upper.is_empty(), end.is_empty()) {
        (true, _) => end.to_vec(),
        (_, true) => upper,
        _ => upper.min(end.to_vec()),
    };
    (lower.max(start.to_vec()), upper)
}
