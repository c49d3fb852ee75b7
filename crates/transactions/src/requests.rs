//! The requests of a run's transactions, as the direct client records them.
//!
//! A history's attempts end with their operation, but most locks are removed later, by a background
//! commit or by another client. So the requests have a file of their own. No verdict depends on it.
//!
//! # `requests.jsonl`, version 1
//!
//! A [`Header`], and then one [`Request`] per line, in the order in which they ended. Times are on
//! the history's clock. It has only the latest requests, and only the keys that the run wrote.
//!
//! ```text
//! {"version":1}
//! {"action":"prewrite","start-ts":41,"keys":["bank:3"],"store":1,"region":8,"sent-ns":5,
//!   "ended-ns":9,"caller":{"client":2,"invoke-ns":1},"response":"ok"}
//! ```

use histories::jsonl::Text;
use serde::{Deserialize, Serialize};

/// The version of the file's format.
pub const VERSION: u32 = 1;

/// The first line of the file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Header {
    /// See [`VERSION`].
    pub version: u32,
    /// The time at which the last dropped request ended, if any was dropped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dropped_until_ns: Option<u64>,
}

/// One RPC to a store. A retry is another request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Request {
    /// What it asks for.
    pub action: Action,
    /// The transaction that it is about, or the timestamp of a read.
    pub start_ts: u64,
    /// Its keys, without the prefix of API v2. Empty if it is about a whole region.
    pub keys: Vec<Text>,
    /// The store that it went to.
    pub store: u64,
    /// The region that it went to.
    pub region: u64,
    /// When it was sent.
    pub sent_ns: u64,
    /// When the response arrived, or the client stopped waiting.
    pub ended_ns: u64,
    /// The operation that sent it. The tester's own work, such as GC, has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caller: Option<Caller>,
    /// Its result.
    pub response: Response,
}

/// An operation of the history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Caller {
    /// Its client.
    pub client: u64,
    /// The time of its invocation.
    pub invoke_ns: u64,
}

/// What a request asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Action {
    /// A get or a batch get.
    Read,
    /// An exclusive pessimistic lock.
    Lock,
    /// A pessimistic lock on the keys that have a value.
    LockIfExists,
    /// A pessimistic lock or a prewrite in which some lock is shared.
    SharedLock,
    /// A prewrite, or the flush of a pipelined transaction.
    Prewrite,
    /// A prewrite that also commits, if the store agrees.
    OnePhase,
    /// A commit at this timestamp.
    Commit(u64),
    /// A rollback.
    Rollback,
    /// The release of pessimistic locks.
    PessimisticRollback,
    /// A heartbeat, which extends the primary lock.
    Heartbeat,
    /// A check of the primary lock, which rolls back a transaction that has expired.
    CheckStatus,
    /// A check of an async commit's other locks, which rolls back a key that lacks one.
    CheckSecondaries,
    /// `ResolveLock` with this commit timestamp.
    ResolveCommit(u64),
    /// `ResolveLock` without one.
    ResolveRollback,
}

/// The result of a request. Its words are the tester's own, so they quote no key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Response {
    /// It succeeded.
    Ok,
    /// None arrived, so the store may have executed it at any later time.
    Missing,
    /// A region error of this kind.
    RegionError(String),
    /// It met a lock.
    Locked {
        /// The first of its keys that was locked.
        key: Text,
        /// The start timestamp of the lock's transaction.
        holder: u64,
    },
    /// The transaction's own lock was not there.
    LockNotFound,
    /// The store rejected it for another reason.
    Rejected(String),
    /// The transaction is committed at this timestamp.
    Committed(u64),
    /// The transaction is still running.
    Running,
    /// The transaction has no lock any more, for this reason.
    Ended(String),
}

impl Request {
    /// Returns true if only the transaction itself sends such a request.
    pub fn is_from_owner(&self) -> bool {
        use Action::{Commit, Lock, LockIfExists, OnePhase, Prewrite, Read, Rollback, SharedLock};
        matches!(
            self.action,
            Read | Lock | LockIfExists | SharedLock | Prewrite | OnePhase | Commit(_) | Rollback
        )
    }

    /// Returns true if the store did not pass it on to its transaction layer.
    pub fn was_misrouted(&self) -> bool {
        matches!(&self.response, Response::RegionError(kind) if kind == "NotLeader" || kind == "EpochNotMatch")
    }

    /// Returns true unless it only reads, or its response says that it changed no lock.
    pub fn may_have_written(&self) -> bool {
        let is_refused = matches!(
            self.response,
            Response::Locked { .. } | Response::LockNotFound | Response::Rejected(_)
        );
        self.action != Action::Read && !is_refused && !self.was_misrouted()
    }
}
