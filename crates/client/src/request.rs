//! The trait [`RawKv`], that of open transactions, and their replies.
//!
//! Pure data. Requests and answers are those of a history, so that they are recorded as they are.
//! Batches are not atomic, and a scan over several regions is not one snapshot. A CAS is atomic
//! only against writes in atomic mode.

use crate::{Cause, RpcAttempt, Supervisor, direct::TransactionEffect};
use futures::future::BoxFuture;
use histories::{Answer, Mode, Operation, Seen, Step};
use std::{sync::Arc, time::Duration};
use transactions::Options;

/// A key-value client of TiKV's raw API, or of its transactional one ([`RawKv::begin`]).
pub trait RawKv: Send + Sync {
    /// Executes one operation. It ends within `timeout`, whatever the cluster does.
    fn execute<'a>(&'a self, operation: &'a Operation, timeout: Duration) -> BoxFuture<'a, Reply>;

    /// Makes ready what so many clients at a time need. The error is a sentence for the user.
    fn prepare(&self, _clients: usize) -> BoxFuture<'_, Result<(), String>> {
        Box::pin(std::future::ready(Ok(())))
    }

    /// Returns true if the prepared client has a raw operation, as `--operations` names it, or the
    /// argument `reverse` or `key_only` of scans.
    fn supports(&self, _name: &str) -> bool {
        true
    }

    /// Moves each part that has its own connections and caches, such as a process, into a client
    /// of its own. Empty if there are no such parts.
    fn take_instances(&self) -> Vec<Arc<dyn RawKv>> {
        Vec::new()
    }

    /// The supervisor of its processes, if the client is a program.
    fn supervisor(&self) -> Option<&Supervisor> {
        None
    }

    /// The follower reads and stale reads so far.
    fn replica_reads(&self) -> ReplicaReads {
        ReplicaReads::default()
    }

    /// The number of times so far that a feature of transactions had this effect.
    fn transaction_effects(&self, _effect: TransactionEffect) -> u64 {
        0
    }

    /// Lets each later transaction use a random subset of these options.
    fn use_options(&self, _options: &Options) {}

    /// Records its later requests for locks in this log. Only the direct client does.
    fn log_waits(&self, _log: &Arc<crate::direct::WaitLog>) {}

    /// Records the later requests of its transactions in this log. Only the direct client does.
    fn log_requests(&self, _log: &Arc<crate::direct::RequestLog>) {}

    /// Adds a record to this feed whenever a transaction locks a key again. Only the direct client does.
    fn log_relocks(&self, _feed: &Arc<crate::direct::ChangeFeed>) {}

    /// Sends some later raw operations in another form that must have the same result: scans as
    /// `RawBatchScan`, and batches with a repeated key. Only the direct client does.
    fn vary_requests(&self) {}

    /// Begins a transaction and carries out its first steps, which cannot take effect before the
    /// commit. The whole transaction ends within `timeout`. Clients of the raw API refuse it.
    fn begin<'a>(
        &'a self,
        _mode: Mode,
        _steps: &'a [Step],
        _timeout: Duration,
    ) -> BoxFuture<'a, Result<Box<dyn OpenTransaction>, Reply>> {
        let outcome = RequestOutcome::NotApplied(ClientError::no_transactions());
        Box::pin(std::future::ready(Err(Reply { outcome, attempts: Vec::new() })))
    }
}

/// Counts of read requests that any replica was allowed to serve.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ReplicaReads {
    /// Requests sent to a follower, or stale reads sent to a region's only replica.
    pub sent: u64,
    /// Those of them that the replica served.
    pub served: u64,
}

/// A transaction that has begun. Nothing of it takes effect unless it is committed.
pub trait OpenTransaction: Send {
    /// The answers to its reads so far.
    fn seen(&self) -> &[Seen];

    /// Carries out further writes, and commits.
    fn commit(self: Box<Self>, writes: Vec<Step>) -> BoxFuture<'static, Reply>;
}

/// The outcome of a request, and the attempts made for it.
#[derive(Debug, Clone)]
pub struct Reply {
    /// The outcome.
    pub outcome: RequestOutcome,
    /// Every RPC to a store, where the client sees them; otherwise one for the whole call.
    pub attempts: Vec<RpcAttempt>,
}

/// The outcome of a request.
#[derive(Debug, Clone)]
pub enum RequestOutcome {
    /// It took effect and was answered.
    Ok(Answer),
    /// It certainly took no effect.
    NotApplied(ClientError),
    /// It may have taken effect, or may yet.
    Unknown(ClientError),
}

/// The reason why a request failed.
#[derive(Debug, Clone, thiserror::Error)]
#[error("{message}")]
pub struct ClientError {
    /// The class of the error, which decides the fate of the request.
    pub cause: Cause,
    /// One line for people.
    pub message: String,
}

impl ClientError {
    pub(crate) fn new(cause: Cause, message: impl Into<String>) -> Self {
        Self { cause, message: message.into() }
    }

    /// The refusal of a transaction by a client of TiKV's raw API.
    pub(crate) fn no_transactions() -> Self {
        Self::new(Cause::RefusedByClient, "the raw API has no transactions")
    }
}

/// Returns true if an operation may need more than one RPC.
pub(crate) fn may_span_regions(operation: &Operation) -> bool {
    match operation {
        Operation::Get { .. }
        | Operation::Put { .. }
        | Operation::Delete { .. }
        | Operation::Cas { .. } => false,
        Operation::BatchGet { keys } | Operation::BatchDelete { keys } => keys.len() > 1,
        Operation::BatchPut { pairs } => pairs.len() > 1,
        Operation::Scan { .. } | Operation::DeleteRange { .. } | Operation::Transaction(_) => true,
    }
}
