//! The state of a transaction between its beginning and its end. The statements and the phases of
//! the commit advance it.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::atomic::{AtomicBool, Ordering},
    time::Duration,
};

use histories::{Key, Mode, Seen, Value};
use parking_lot::Mutex;
use tokio::{task::JoinSet, time::Instant};

use super::{
    buffer::Buffer,
    calls::Session,
    features::{Pace, SHORT_TTL},
    reads::Snapshot,
};

/// The time for which locks outlast their transaction, so that none expires under it.
const LOCKS_OUTLAST: Duration = Duration::from_secs(1);

/// A transaction that has begun.
#[derive(Debug)]
pub(super) struct Open {
    pub(super) session: Session,
    pub(super) mode: Mode,
    pub(super) start_ts: u64,
    /// The timestamp as of which pessimistic locks were taken; 0 = there are none.
    pub(super) for_update_ts: u64,
    pub(super) began: Instant,
    pub(super) deadline: Instant,
    /// The key whose commit decides; `None` = nothing was locked yet.
    pub(super) primary: Option<Key>,
    pub(super) buffer: Buffer,
    pub(super) snapshot: Snapshot,
    pub(super) locking: Locking,
    pub(super) flushed: Flushed,
    pub(super) pace: Pace,
    pub(super) heartbeats: Option<(Key, JoinSet<()>)>,
    pub(super) seen: Vec<Seen>,
    pub(super) cleanup: Cleanup,
    /// True while the transaction may be committed. Concurrent prewrites share it.
    pub(super) may_be_committed: AtomicBool,
}

impl Open {
    /// The life of a lock, which counts from the transaction's start. `usual` is client-go's.
    pub(super) fn lock_ttl_ms(&self, usual: Duration) -> u64 {
        let ttl = match self.pace {
            Pace::Normal => self.deadline - self.began + LOCKS_OUTLAST,
            Pace::KeptAlive | Pace::Stalling => self.began.elapsed() + SHORT_TTL,
            Pace::ClientGo => self.began.elapsed() + usual,
        };
        ttl.as_millis() as u64
    }

    pub(super) fn set_may_be_committed(&self, may_be: bool) {
        self.may_be_committed.store(may_be, Ordering::Relaxed);
    }
}

/// The locks that a failed transaction must remove.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cleanup {
    PessimisticLocks,
    /// Prewrites were sent, which may still arrive.
    AllLocks,
}

/// The locks of the current statement.
#[derive(Debug, Default)]
pub(super) struct Locking {
    /// The fair locks of this attempt, and those of the last one that were not needed again yet.
    pub(super) current: BTreeMap<Key, Granted>,
    pub(super) previous: BTreeMap<Key, Granted>,
    /// True if this attempt chose the primary key; and the key that the last attempt chose.
    pub(super) chose_primary: bool,
    pub(super) previous_primary: Option<Key>,
    /// The newest timestamp at which a store granted a lock.
    pub(super) newest_ts: u64,
    /// Every key for which a lock was requested.
    pub(super) requested: BTreeSet<Key>,
    /// The keys of this statement that must have no value, whatever the purpose of the others is.
    pub(super) inserted: BTreeSet<Key>,
    /// The values of the keys that were locked ahead of their statements.
    pub(super) ahead: BTreeMap<Key, Option<Value>>,
    /// With a change feed, the timestamp of the last lock that was granted on each key.
    pub(super) granted_at: Mutex<BTreeMap<Key, u64>>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Granted {
    pub(super) exists: Option<bool>,
    /// The value, if the store returned it.
    pub(super) value: Option<Value>,
    pub(super) at: u64,
    pub(super) has_conflict: bool,
}

/// What a transaction has flushed.
#[derive(Debug, Default)]
pub(super) struct Flushed {
    pub(super) keys: BTreeSet<Key>,
    pub(super) generation: u64,
}

impl Flushed {
    pub(super) fn has(&self, key: &Key) -> bool {
        self.keys.contains(key)
    }
}
