//! What a read asks for and what it returns, on any path.

use super::{ReadOption, servers::Route};
use crate::{
    kvrpcpb::{Context, IsolationLevel},
    metapb::Peer,
};
use std::collections::{BTreeMap, BTreeSet};

/// What to read.
#[derive(Debug, Clone, Default)]
pub struct Query {
    /// The timestamp of the snapshot.
    pub ts: u64,
    /// For an incremental backup, the timestamp of the full one; otherwise 0.
    pub since: u64,
    /// The options.
    pub options: BTreeSet<ReadOption>,
    /// The start timestamps of transactions that cannot commit at or before `ts`.
    pub resolved_locks: Vec<u64>,
    /// The start timestamps of transactions that committed at or before `ts`.
    pub committed_locks: Vec<u64>,
}

/// What a read returned.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Seen {
    /// The named keys that exist, by their handles, each with its column if that was read.
    pub rows: BTreeMap<i64, Option<Vec<u8>>>,
    /// The timestamp of the snapshot. A log backup ends at its checkpoint.
    pub ts: u64,
    /// If some rows came from TiDB's cache, the timestamp of the read that put them there.
    pub cached_at: Option<u64>,
    /// True if the in-memory engine held the table at this timestamp.
    pub is_in_memory: bool,
    /// In a concurrent restore, the GC fence of each row that the copy has, but hides.
    pub gc_fences: BTreeMap<i64, u64>,
}

impl Query {
    /// A plain read at a timestamp.
    pub fn at(ts: u64) -> Self {
        Self { ts, ..Self::default() }
    }

    pub(crate) fn has(&self, option: ReadOption) -> bool {
        self.options.contains(&option)
    }

    pub(crate) fn peer(&self, route: &Route) -> Peer {
        let follower = route.region.peers.iter().find(|it| it.id != route.leader.id);
        *follower.filter(|_| self.has(ReadOption::Follower)).unwrap_or(&route.leader)
    }

    pub(crate) fn context(&self, route: &Route) -> Context {
        let isolation = match () {
            () if self.has(ReadOption::ReadCommitted) => IsolationLevel::Rc,
            () if self.has(ReadOption::CheckTs) => IsolationLevel::RcCheckTs,
            () => IsolationLevel::Si,
        };
        Context {
            peer: Some(self.peer(route)),
            replica_read: self.peer(route) != route.leader,
            isolation_level: isolation.into(),
            resolved_locks: self.resolved_locks.clone(),
            committed_locks: self.committed_locks.clone(),
            ..route.context()
        }
    }
}
