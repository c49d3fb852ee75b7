//! The transactional requests that wait in a leader, and what it remembers of earlier ones.

use proto::kvrpcpb::LockInfo;

use super::{latches::Latches, snapshots::MemoryLocks};
use crate::store::node::requests::StoreRequest;

/// The transactional state of a leader. It is in memory only: a new leader begins without.
#[derive(Debug, Default)]
pub struct Transactions {
    pub(crate) latches: Latches,
    pub(crate) memory_locks: MemoryLocks,
    /// Requests for pessimistic locks that others hold.
    pub(crate) waits: Vec<LockWait>,
    /// The number of the question to PD whose answer makes this store's largest read timestamp good
    /// for this region; `None` if it is.
    pub(crate) awaits_timestamp: Option<u64>,
    /// True if commands may have become ready to run.
    pub(crate) has_news: bool,
}

/// A request that waits.
#[derive(Debug)]
pub struct LockWait {
    pub(crate) id: u64,
    pub(crate) request: StoreRequest,
    pub(crate) waiter_ts: u64,
    pub(crate) lock: LockInfo,
    pub(crate) until_ms: u64,
}
