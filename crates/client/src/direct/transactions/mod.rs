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
mod commit;
mod features;
mod gc;
mod heartbeat;
mod locks;
mod pessimistic;
mod pipelined;
mod prewrite;
mod range_delete;
mod ranges;
mod reads;
mod relay;
mod request_log;
mod request_summary;
mod scan;
mod statements;
mod wait_log;

use super::{ChangeFeed, DirectClient};
use crate::{
    Cause, ClientError, OpenTransaction, RawKv, ReplicaReads, Reply, ScriptClient,
    TransactionalOptions,
    transactions::{execute, no_answer, not_applied},
};
pub use abandoning::Abandoning;
use buffer::Buffer;
use calls::{Backoff, Session};
use features::{Features, Pace, SHORT_TTL};
pub use features::{LATE_BY_MAX, TransactionEffect, TransactionFeatures};
use futures::future::BoxFuture;
use histories::{Key, Mode, Operation, Seen, Step};
use proto::{
    keys::{KeyMode, composed},
    kvrpcpb::KeyError,
    pdpb::Timestamp,
};
use reads::Snapshot;
pub use request_log::{RequestLog, called_by};
use std::{
    sync::{
        Arc, OnceLock, Weak,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::{
    task::JoinSet,
    time::{Instant, timeout_at},
};
use transactions::{Options, Script, TransactionOption};
pub use wait_log::WaitLog;

/// The time for which locks outlast their transaction, so that none expires under it.
const LOCKS_OUTLAST: Duration = Duration::from_secs(1);
/// client-go's TTL of prewrites, and of the locks that heartbeats extend.
const DEFAULT_TTL: Duration = Duration::from_secs(3);
const MANAGED_TTL: Duration = Duration::from_secs(20);
/// The deadline of a script, which its caller ends.
const FOREVER: Duration = Duration::from_hours(24 * 365);

/// The direct client's transactions.
#[derive(Debug)]
pub struct DirectTransactions {
    client: DirectClient,
    options: TransactionalOptions,
    abandoning: Arc<Abandoning>,
    features: Arc<Features>,
    decided: locks::DecidedTransactions,
    logger: OnceLock<wait_log::Logger>,
    /// The feed whose record gets the repeated locks. Its end must not wait for this client.
    feed: OnceLock<Weak<ChangeFeed>>,
    /// For background tasks.
    itself: Weak<Self>,
}

/// A transaction that has begun.
#[derive(Debug)]
struct Open {
    session: Session,
    mode: Mode,
    start_ts: u64,
    /// The timestamp as of which pessimistic locks were taken; 0 = there are none.
    for_update_ts: u64,
    began: Instant,
    deadline: Instant,
    /// The key whose commit decides; `None` = nothing was locked yet.
    primary: Option<Key>,
    buffer: Buffer,
    snapshot: Snapshot,
    locking: pessimistic::Locking,
    flushed: pipelined::Flushed,
    pace: Pace,
    heartbeats: Option<(Key, JoinSet<()>)>,
    seen: Vec<Seen>,
    cleanup: commit::Cleanup,
    /// True while the transaction may be committed. Concurrent prewrites share it.
    may_be_committed: AtomicBool,
}

impl DirectTransactions {
    /// Transactions over a client with its own connections and region cache.
    pub fn new(
        client: DirectClient,
        options: TransactionalOptions,
        abandoning: Arc<Abandoning>,
    ) -> Arc<Self> {
        Self::with_features(client, options, abandoning, TransactionFeatures::default())
    }

    /// Like [`Self::new`], with optional behaviour.
    pub fn with_features(
        mut client: DirectClient,
        options: TransactionalOptions,
        abandoning: Arc<Abandoning>,
        features: TransactionFeatures,
    ) -> Arc<Self> {
        // Routes are asked by encoded keys here.
        client.decodes_bounds = false;
        client.options.api_version = options.api_version;
        Arc::new_cyclic(|itself| Self {
            client,
            options,
            abandoning,
            features: Arc::new(Features::new(features)),
            decided: locks::DecidedTransactions::default(),
            logger: OnceLock::new(),
            feed: OnceLock::new(),
            itself: itself.clone(),
        })
    }

    /// Draws the options of a workload's transaction from those that the stores are known to have.
    fn draw_options(&self, steps: &[Step]) -> Options {
        let mut options = self.features.options();
        options.retain(|option| self.client.support().has(*option));
        options.extend(self.options.async_commit.then_some(TransactionOption::AsyncCommit));
        options.extend(self.options.one_phase.then_some(TransactionOption::OnePc));
        // A scan would miss the flushed writes.
        if steps.iter().any(|step| matches!(step, Step::Scan(_))) {
            options.remove(&TransactionOption::Pipelined);
        }
        options
    }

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
            locking: pessimistic::Locking::default(),
            flushed: pipelined::Flushed::default(),
            pace: pace.unwrap_or_else(|| self.features.pace(start_ts)),
            heartbeats: None,
            seen: Vec::new(),
            cleanup: commit::Cleanup::PessimisticLocks,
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

    fn log_relocks(&self, feed: &Arc<ChangeFeed>) {
        self.feed.get_or_init(|| Arc::downgrade(feed));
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

    /// The life of a lock, which counts from the transaction's start. `usual` is client-go's.
    fn lock_ttl_ms(&self, usual: Duration) -> u64 {
        let ttl = match self.pace {
            Pace::Normal => self.deadline - self.began + LOCKS_OUTLAST,
            Pace::KeptAlive | Pace::Stalling => self.began.elapsed() + SHORT_TTL,
            Pace::ClientGo => self.began.elapsed() + usual,
        };
        ttl.as_millis() as u64
    }

    fn set_may_be_committed(&self, may_be: bool) {
        self.may_be_committed.store(may_be, Ordering::Relaxed);
    }
}

/// A time as a difference of timestamps.
fn span(time: Duration) -> u64 {
    composed(&Timestamp { physical: time.as_millis() as i64, ..Default::default() })
}

/// A key as the workload knows it.
fn shown(key: &[u8]) -> String {
    let own = key.strip_prefix(&KeyMode::Transactional.prefix()).unwrap_or(key);
    String::from_utf8_lossy(own).into_owned()
}

/// An error in the words of the store that refused a key.
fn refused(error: &KeyError) -> ClientError {
    let why = if let Some(conflict) = &error.conflict {
        format!("{} was written since the transaction began", shown(&conflict.key))
    } else if let Some(exists) = &error.already_exist {
        format!("{} already exists", shown(&exists.key))
    } else if let Some(deadlock) = &error.deadlock {
        format!("deadlock on {}", shown(&deadlock.lock_key))
    } else if error.retryable.is_empty() && error.abort.is_empty() {
        format!("{error:?}")
    } else {
        format!("{}{}", error.retryable, error.abort)
    };
    ClientError::new(Cause::StoreMessage, why)
}
