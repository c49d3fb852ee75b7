//! Transactions over TiKV's protocol itself, request for request as client-go's `txnkv` sends them.
//!
//! In: the steps of a transaction. Out: what its reads saw, its timestamps, and its outcome. Every
//! RPC is recorded, and the transport is the direct client's, so transactions also run in virtual
//! time and behind the gate of a scheduler. A transaction reads as of its start. Its writes stay in
//! its `buffer` until the commit, which locks all keys and then commits the primary one: that
//! decides. With an asynchronous or one-phase commit the locks decide.
//!
//! Invariant: a transaction that may have been committed, by us or by a client that met its locks,
//! is never called *not applied*, and never rolled back. client-go does not always keep this, so
//! neither does a transaction with the option `client-go`.

mod abandoning;
mod async_recovery;
mod buffer;
mod calls;
mod client;
mod commit;
mod errors;
mod features;
mod gc;
mod heartbeat;
mod locks;
mod open;
mod pessimistic;
mod pipelined;
mod prewrite;
mod range_delete;
mod ranges;
mod reads;
mod relay;
mod request_summary;
mod scan;
mod statements;
mod wait_log;

use crate::logs::effects::TransactionEffect;
use crate::logs::relocks::RelockLog;
use crate::logs::requests::RequestLog;
use crate::logs::waits::WaitLog;
use crate::request::execute;
use crate::transaction_steps::{no_answer, not_applied};
use crate::{Cause, ClientError, OpenTransaction, RawKv, ReplicaReads, Reply, ScriptClient};
pub use abandoning::Abandoning;
use buffer::Buffer;
use calls::{Backoff, Session};
pub use client::DirectTransactions;
use features::Pace;
pub use features::{LATE_BY_MAX, TransactionFeatures};
use futures::future::BoxFuture;
use histories::{Key, Mode, Operation, Step};
use open::{Cleanup, Flushed, Locking, Open};
use proto::{keys::composed, pdpb::Timestamp};
use reads::Snapshot;
use std::{
    sync::{Arc, atomic::AtomicBool},
    time::Duration,
};
use tokio::time::{Instant, timeout_at};
use transactions::{Options, Script, TransactionOption};

/// client-go's TTL of prewrites, and of the locks that heartbeats extend.
const DEFAULT_TTL: Duration = Duration::from_secs(3);
const MANAGED_TTL: Duration = Duration::from_secs(20);
/// The deadline of a script, which its caller ends.
const FOREVER: Duration = Duration::from_hours(24 * 365);

impl DirectTransactions {
    /// Takes a start timestamp. The pace is drawn unless it is given.
    async fn open(
        &self,
        (mode, mut options): (Mode, Options),
        pace: Option<Pace>,
        timeout: Duration,
    ) -> Result<Open, Reply> {
        if mode != Mode::Optimistic {
            options.remove(&TransactionOption::Pipelined);
        }
        let (began, session) = (Instant::now(), Session::new(self, options));
        let deadline = began + timeout;
        let Ok(start_ts) = timeout_at(deadline, self.start_ts(mode)).await else {
            let why = "no timestamp within the deadline";
            let error = ClientError::new(Cause::DeadlineBeforeSending, why);
            return Err(not_applied(error, session.log));
        };
        Ok(Open {
            snapshot: Snapshot::new(start_ts, matches!(mode, Mode::Stale(_)), &session),
            session,
            mode,
            start_ts,
            for_update_ts: 0,
            began,
            deadline,
            primary: None,
            buffer: Buffer::default(),
            locking: Locking::default(),
            flushed: Flushed::default(),
            pace: pace.unwrap_or_else(|| self.features.pace(start_ts)),
            heartbeats: None,
            seen: Vec::new(),
            cleanup: Cleanup::PessimisticLocks,
            may_be_committed: AtomicBool::new(false),
        })
    }

    async fn start_ts(&self, mode: Mode) -> u64 {
        match mode {
            Mode::Optimistic | Mode::Pessimistic => self.timestamp().await,
            Mode::Stale(ms) => {
                self.timestamp().await.saturating_sub(span(Duration::from_millis(ms.into())))
            }
            Mode::Latest => u64::MAX,
        }
    }
}

impl RawKv for Arc<DirectTransactions> {
    fn replica_reads(&self) -> ReplicaReads {
        self.client.replica_reads()
    }

    fn transaction_effects(&self, effect: TransactionEffect) -> u64 {
        self.features.counted(effect)
    }

    fn use_options(&self, options: &Options) {
        self.features.allow(options);
    }

    fn log_waits(&self, log: &Arc<WaitLog>) {
        self.logger.get_or_init(|| wait_log::Logger::new(log));
    }

    fn log_requests(&self, log: &Arc<RequestLog>) {
        self.client.log_requests(log);
    }

    fn log_relocks(&self, log: Arc<dyn RelockLog>) {
        self.relock_log.get_or_init(|| Arc::downgrade(&log));
    }

    fn execute<'a>(&'a self, request: &'a Operation, timeout: Duration) -> BoxFuture<'a, Reply> {
        Box::pin(execute(self, request, timeout))
    }

    fn begin<'a>(
        &'a self,
        mode: Mode,
        steps: &'a [Step],
        timeout: Duration,
    ) -> BoxFuture<'a, Result<Box<dyn OpenTransaction>, Reply>> {
        Box::pin(async move {
            let mut open = self.open((mode, self.draw_options(steps)), None, timeout).await?;
            match open.execute_steps(steps).await {
                Ok(()) => Ok(Box::new(open) as Box<dyn OpenTransaction>),
                Err(error) => Err(open.give_up(error)),
            }
        })
    }
}

impl ScriptClient for Arc<DirectTransactions> {
    fn run<'a>(&'a self, script: &'a Script) -> BoxFuture<'a, Reply> {
        Box::pin(async move {
            let kind = (script.mode, script.options.clone());
            let mut open = match self.open(kind, Some(Pace::ClientGo), FOREVER).await {
                Ok(open) => open,
                Err(reply) => return reply,
            };
            match open.execute(script.statements.clone()).await {
                Ok(()) if script.rolls_back => {
                    open.give_up(ClientError::new(Cause::RefusedByClient, "rolled back"))
                }
                Ok(()) => Box::new(open).commit(Vec::new()).await,
                Err(error) => open.give_up(error),
            }
        })
    }

    fn resolve_for_gc<'a>(
        &'a self,
        ranges: &'a [(Key, Key)],
        options: &'a Options,
    ) -> BoxFuture<'a, Result<(), ClientError>> {
        Box::pin(async move {
            let (session, safe_point) =
                (Session::new(self, options.clone()), self.timestamp().await);
            for (start, end) in ranges {
                session.resolve_up_to(safe_point, (start, end)).await?;
            }
            Ok(())
        })
    }
}

impl Open {
    /// Executes a workload's steps within the deadline. None of them takes effect yet.
    async fn execute_steps(&mut self, steps: &[Step]) -> Result<(), ClientError> {
        let (deadline, statements) = (self.deadline, self.drawn_statements(steps));
        timeout_at(deadline, self.execute(statements)).await.unwrap_or_else(|_| Err(no_answer()))
    }
}

/// A time as a difference of timestamps.
fn span(time: Duration) -> u64 {
    composed(&Timestamp { physical: time.as_millis() as i64, ..Default::default() })
}
