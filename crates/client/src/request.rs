//! The trait [`RawKv`], and that of open transactions.
//!
//! Requests and answers are those of a history, so that they are recorded as they are.
//! Batches are not atomic, and a scan over several regions is not one snapshot. A CAS is atomic
//! only against writes in atomic mode.

use crate::{
    Supervisor,
    attempts::AttemptLog,
    cause::Cause,
    logs::{effects::TransactionEffect, relocks::RelockLog, requests::RequestLog, waits::WaitLog},
    reply::{ClientError, Reply, RequestOutcome},
    transaction_steps::not_applied,
};
use futures::future::BoxFuture;
use histories::{Mode, Operation, Seen, Step};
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
    fn log_waits(&self, _log: &Arc<WaitLog>) {}

    /// Records the later requests of its transactions in this log. Only the direct client does.
    fn log_requests(&self, _log: &Arc<RequestLog>) {}

    /// Adds a record to this log whenever a transaction locks a key again. Only the direct client does.
    fn log_relocks(&self, _log: Arc<dyn RelockLog>) {}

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

/// Executes a transaction whose steps are all known.
pub(crate) async fn execute(client: &dyn RawKv, request: &Operation, timeout: Duration) -> Reply {
    let Operation::Transaction(requested) = request else {
        let why = "a transactional client does not support raw operations";
        let error = ClientError::new(Cause::RefusedByClient, why);
        return not_applied(error, AttemptLog::default());
    };
    match client.begin(requested.mode, &requested.steps, timeout).await {
        Ok(open) => open.commit(Vec::new()).await,
        Err(reply) => reply,
    }
}
