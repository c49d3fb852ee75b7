//! Transactions over TiKV's protocol itself: Percolator, as its clients carry it out.
//!
//! In: the steps of a transaction. Out: what its reads saw, its timestamps, and its fate. Every RPC
//! is recorded, and the transport is the direct client's, so transactions run in virtual time, too.
//! A transaction reads as of its start. Its writes stay here until the commit, which locks all keys
//! and then commits the primary one: that decides. With an asynchronous or one-phase commit the
//! locks decide. Invariant: a transaction that may have been committed, by us or by somebody who
//! met its locks, is never called *not applied*, and never rolled back.

mod abandoning;
mod calls;
mod commit;
mod features;
mod gc;
mod heartbeat;
mod locks;
mod pessimistic;
mod prewrite;
mod ranges;
mod reads;
mod scan;

use super::DirectClient;
use crate::{
    ApiVersion, Cause, ClientError, OpenTransaction, Operation, RawKv, ReplicaReads, Reply,
    TransactionalOptions,
    attempts::AttemptLog,
    keyspace::prefixed_step,
    transactions::{appended, execute, no_answer, not_applied, seen},
};
pub use abandoning::Abandoning;
use calls::Backoff;
use features::{Features, Pace, SHORT_TTL};
pub use features::{LATE_BY_MAX, TransactionEffect, TransactionFeatures};
use futures::future::BoxFuture;
use histories::{Key, Mode, Seen, Step, Value};
use locks::Met;
use pessimistic::LockFor;
use proto::{
    keys::{KeyMode, composed},
    kvrpcpb::KeyError,
    pdpb::Timestamp,
};
use reads::Snapshot;
use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::{
    task::JoinSet,
    time::{Instant, timeout_at},
};

/// The time for which locks outlast their transaction, so that none expires under it.
const LOCKS_OUTLAST: Duration = Duration::from_secs(1);

/// The direct client's transactions.
#[derive(Debug)]
pub struct DirectTransactions {
    client: DirectClient,
    options: TransactionalOptions,
    abandoning: Arc<Abandoning>,
    features: Arc<Features>,
}

/// The effect of a commit on a key.
#[derive(Debug, Clone)]
enum Change {
    Put(Value),
    Delete,
    /// Nothing, but nobody else may have written the key.
    Lock,
    /// A put, if the key has no value.
    Insert(Value),
    /// Nothing, if the key has no value. It is checked without a lock.
    AssertAbsent,
}

impl Change {
    /// The value that it writes.
    fn value(&self) -> Option<&Value> {
        match self {
            Self::Put(value) | Self::Insert(value) => Some(value),
            Self::Delete | Self::Lock | Self::AssertAbsent => None,
        }
    }
}

/// A transaction that has begun.
#[derive(Debug)]
struct Open {
    client: Arc<DirectTransactions>,
    mode: Mode,
    start_ts: u64,
    /// The timestamp as of which pessimistic locks were taken; 0 = there are none.
    for_update_ts: u64,
    began: Instant,
    deadline: Instant,
    /// The key whose commit decides; `None` = nothing was locked yet.
    primary: Option<Key>,
    changes: BTreeMap<Key, Change>,
    /// The keys that a pessimistic transaction writes without a pessimistic lock.
    unlocked: BTreeSet<Key>,
    locks_fairly: bool,
    /// The `for_update_ts` of each fair lock.
    fair_locks: BTreeMap<Key, u64>,
    pace: Pace,
    heartbeats: Option<JoinSet<()>>,
    seen: Vec<Seen>,
    /// True from the moment on from which the transaction may be committed.
    may_be_committed: bool,
    log: AttemptLog,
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
        Arc::new(Self { client, options, abandoning, features: Arc::new(Features::new(features)) })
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
            let (began, log) = (Instant::now(), AttemptLog::default());
            let deadline = began + timeout;
            let Ok(start_ts) = timeout_at(deadline, self.start_ts(mode)).await else {
                let why = "no timestamp within the deadline";
                return Err(not_applied(ClientError::new(Cause::DeadlineBeforeSending, why), log));
            };
            let mut open = Open {
                client: Arc::clone(self),
                mode,
                start_ts,
                for_update_ts: 0,
                began,
                deadline,
                primary: None,
                changes: BTreeMap::new(),
                unlocked: BTreeSet::new(),
                locks_fairly: mode == Mode::Pessimistic && self.features.locks_fairly(),
                fair_locks: BTreeMap::new(),
                pace: self.features.pace(start_ts),
                heartbeats: None,
                seen: Vec::new(),
                may_be_committed: false,
                log,
            };
            match open.carry_out(steps).await {
                Ok(()) => Ok(Box::new(open) as Box<dyn OpenTransaction>),
                Err(error) => Err(open.give_up(error)),
            }
        })
    }
}

impl Open {
    /// Carries out steps, within the deadline. Nothing of them takes effect yet.
    async fn carry_out(&mut self, steps: &[Step]) -> Result<(), ClientError> {
        let deadline = self.deadline;
        let steps: Cow<'_, [Step]> = match self.client.options.api_version {
            ApiVersion::V2 => Cow::Owned(steps.iter().cloned().map(prefixed_step).collect()),
            ApiVersion::V1 | ApiVersion::V1ttl => Cow::Borrowed(steps),
        };
        timeout_at(deadline, self.steps(&steps)).await.unwrap_or_else(|_| Err(no_answer()))
    }

    async fn steps(&mut self, mut steps: &[Step]) -> Result<(), ClientError> {
        while !steps.is_empty() {
            let reads = steps.iter().take_while(|step| matches!(step, Step::Read(_))).count();
            let (reads, rest) = steps.split_at(reads);
            if !reads.is_empty() {
                self.read(reads).await;
            }
            let Some((step, rest)) = rest.split_first() else { break };
            steps = rest;
            match step {
                // The next round has it.
                Step::Read(_) => {}
                Step::ReadLocked(key) => {
                    let value = self.read_locked(key).await?;
                    self.saw(value);
                }
                Step::Scan(scan) => {
                    let pairs = self.scan(scan).await?;
                    self.seen.push(Seen::Pairs(pairs));
                }
                Step::Write(key, value) => self.write(key, Change::Put(value.clone())).await?,
                Step::WriteUnlocked(key, value) => {
                    if !self.changes.contains_key(key) {
                        self.changes.insert(key.clone(), Change::Lock);
                        self.unlocked.insert(key.clone());
                    }
                    self.write(key, Change::Put(value.clone())).await?;
                }
                Step::Delete(key) => self.write(key, Change::Delete).await?,
                Step::Append(key, value) => {
                    let list = self.read_locked(key).await?;
                    self.write(key, Change::Put(appended(list, value))).await?;
                }
                Step::Insert(key, value) => {
                    self.require_absent(key, Change::Insert(value.clone())).await?;
                }
                Step::AssertAbsent(key) => self.require_absent(key, Change::AssertAbsent).await?,
                Step::Lock(key) if self.written(key).is_some() => {}
                Step::Lock(key) => self.write(key, Change::Lock).await?,
            }
        }
        Ok(())
    }

    async fn read(&mut self, reads: &[Step]) {
        let is_foreign = |key: &&Key| self.written(key).is_none();
        let foreign = reads.iter().map(Step::key).filter(is_foreign).cloned().collect();
        let found = self.client.read(foreign, self.snapshot(), &self.log).await;
        for key in reads.iter().map(Step::key) {
            let value = self.written(key).map_or(found.get(key), Change::value).cloned();
            self.saw(value);
        }
    }

    /// The transaction's own write to a key.
    fn written(&self, key: &Key) -> Option<&Change> {
        let writes = |change: &&Change| !matches!(change, Change::Lock | Change::AssertAbsent);
        self.changes.get(key).filter(writes)
    }

    fn saw(&mut self, value: Option<Value>) {
        self.seen.push(seen(value, self.client.options.lists));
    }

    /// Reads a key so that the transaction fails if somebody else writes it before the commit.
    async fn read_locked(&mut self, key: &Key) -> Result<Option<Value>, ClientError> {
        if let Some(change) = self.written(key) {
            return Ok(change.value().cloned());
        }
        self.buffer(key, Change::Lock)?;
        if self.mode == Mode::Pessimistic {
            return self.lock(key, LockFor::Read).await;
        }
        let keys = BTreeSet::from([key.clone()]);
        Ok(self.client.read(keys, self.snapshot(), &self.log).await.remove(key))
    }

    async fn write(&mut self, key: &Key, change: Change) -> Result<(), ClientError> {
        let is_known = self.buffer(key, change)?;
        if self.mode == Mode::Pessimistic && !is_known {
            self.lock(key, LockFor::Write).await?;
        }
        Ok(())
    }

    /// Keeps a change for the commit. Returns true if it replaces an earlier one.
    fn buffer(&mut self, key: &Key, change: Change) -> Result<bool, ClientError> {
        match self.changes.insert(key.clone(), change) {
            Some(Change::Insert(_) | Change::AssertAbsent) => Err(unsupported_condition()),
            earlier => Ok(earlier.is_some()),
        }
    }

    /// Writes a key, or only checks it, on the condition that it has no value.
    async fn require_absent(&mut self, key: &Key, change: Change) -> Result<(), ClientError> {
        let is_pessimistic = self.mode == Mode::Pessimistic;
        if self.changes.contains_key(key)
            || is_pessimistic && matches!(change, Change::AssertAbsent)
        {
            return Err(unsupported_condition());
        }
        self.changes.insert(key.clone(), change);
        if is_pessimistic {
            self.lock(key, LockFor::Insert).await?;
        }
        Ok(())
    }

    fn snapshot(&self) -> Snapshot {
        let is_stale = matches!(self.mode, Mode::Stale(_));
        Snapshot::new(self.start_ts, is_stale, self.client.client.options.replica_read)
    }

    /// The life of a lock, which counts from the transaction's start.
    fn lock_ttl_ms(&self) -> u64 {
        let ttl = match self.pace {
            Pace::Normal => self.deadline - self.began + LOCKS_OUTLAST,
            Pace::KeptAlive | Pace::Stalling => self.began.elapsed() + SHORT_TTL,
        };
        ttl.as_millis() as u64
    }
}

fn unsupported_condition() -> ClientError {
    let why = "an insert or existence check must be the transaction's only change to its key, \
               and an existence check needs an optimistic transaction";
    ClientError::new(Cause::RefusedByClient, why)
}

/// A time as a difference of timestamps.
fn span(time: Duration) -> u64 {
    composed(&Timestamp { physical: time.as_millis() as i64, ..Default::default() })
}

/// An error in the words of the store that refused a key.
fn refused(error: &KeyError) -> ClientError {
    let key = |key: &[u8]| {
        let own = key.strip_prefix(&KeyMode::Transactional.prefix()).unwrap_or(key);
        String::from_utf8_lossy(own).into_owned()
    };
    let why = if let Some(conflict) = &error.conflict {
        format!("{} was written since the transaction began", key(&conflict.key))
    } else if let Some(exists) = &error.already_exist {
        format!("{} already exists", key(&exists.key))
    } else if let Some(deadlock) = &error.deadlock {
        format!("deadlock on {}", key(&deadlock.lock_key))
    } else if error.retryable.is_empty() && error.abort.is_empty() {
        format!("{error:?}")
    } else {
        format!("{}{}", error.retryable, error.abort)
    };
    ClientError::new(Cause::StoreMessage, why)
}
