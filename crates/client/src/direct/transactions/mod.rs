//! Transactions over TiKV's protocol itself: Percolator, as its clients carry it out.
//!
//! In: the steps of a transaction. Out: what its reads saw, its timestamps, and its fate. Every RPC
//! is recorded, and the transport is the direct client's, so transactions run in virtual time, too.
//! A transaction reads as of its start. Its writes stay here until the commit, which locks all keys
//! and then commits the primary one: that decides. With an asynchronous or one-phase commit the
//! locks decide. A stale read asks any replica first, and the leader if that one is not ready, or
//! met a lock. Invariant: a transaction that may have been committed, by us or by somebody who
//! met its locks, is never called *not applied*, and never rolled back.

mod abandoning;
mod calls;
mod commit;
mod locks;
mod ranges;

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
use futures::future::BoxFuture;
use histories::{Key, Mode, Seen, Step, Value};
use locks::Met;
use proto::{
    keys::{KeyMode, composed},
    kvrpcpb::{
        BatchGetRequest, Context, GetRequest, GetResponse, KeyError, KvPair, Mutation, Op,
        PessimisticLockRequest,
    },
    pdpb::Timestamp,
};
use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::time::{Instant, timeout_at};

/// The time for which locks outlast their transaction, so that none expires under it.
const LOCKS_OUTLAST: Duration = Duration::from_secs(1);

/// The direct client's transactions.
#[derive(Debug)]
pub struct DirectTransactions {
    client: DirectClient,
    options: TransactionalOptions,
    abandoning: Arc<Abandoning>,
}

/// The effect of a commit on a key.
#[derive(Debug, Clone)]
enum Change {
    Put(Value),
    Delete,
    /// Nothing, but nobody else may have written the key.
    Lock,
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
    seen: Vec<Seen>,
    /// True from the moment on from which the transaction may be committed.
    may_be_committed: bool,
    log: AttemptLog,
}

impl DirectTransactions {
    /// Transactions over a client with its own connections and region cache.
    pub fn new(
        mut client: DirectClient,
        options: TransactionalOptions,
        abandoning: Arc<Abandoning>,
    ) -> Arc<Self> {
        // Routes are asked by encoded keys here.
        client.decodes_bounds = false;
        client.options.api_version = options.api_version;
        Arc::new(Self { client, options, abandoning })
    }

    /// Reads keys as of a timestamp. Waits for transactions that may yet be committed before it.
    /// Any replica may answer the first question of a stale read.
    async fn read(
        &self,
        keys: BTreeSet<Key>,
        (ts, mut is_stale): (u64, bool),
        log: &AttemptLog,
    ) -> BTreeMap<Key, Value> {
        let mut waiting: Vec<Key> = keys.into_iter().collect();
        let (mut found, mut passed) = (BTreeMap::new(), Vec::new());
        let mut backoff = Backoff::default();
        while !waiting.is_empty() {
            let pending = std::mem::take(&mut waiting);
            let (mut locks, mut is_free) = (Vec::new(), true);
            let context = Context {
                resolved_locks: passed.clone(),
                stale_read: std::mem::take(&mut is_stale),
                ..Default::default()
            };
            for (part, pairs) in self.read_once(&pending, ts, context, log).await {
                let Some(pairs) = pairs else {
                    (is_free, waiting) = (false, [waiting, part].concat());
                    continue;
                };
                if pairs.iter().all(|pair| pair.error.is_none()) {
                    found.extend(pairs.into_iter().map(|pair| (pair.key, pair.value)));
                    continue;
                }
                waiting.extend(part);
                locks.extend(pairs.into_iter().filter_map(|pair| pair.error?.locked));
            }
            is_free &= !locks.is_empty();
            for lock in locks {
                match self.resolve(&lock, ts, log).await {
                    Met::Gone => {}
                    Met::Passable => passed.push(lock.lock_version),
                    Met::Alive => is_free = false,
                }
            }
            if !is_free && !waiting.is_empty() {
                backoff.wait().await;
            }
        }
        found
    }

    /// Reads each region's part of the keys once.
    async fn read_once(
        &self,
        keys: &[Key],
        version: u64,
        context: Context,
        log: &AttemptLog,
    ) -> Vec<(Vec<Key>, Option<Vec<KvPair>>)> {
        let context = Some(context);
        if let [key] = keys {
            let request =
                |_: &[Key]| GetRequest { context: context.clone(), key: key.clone(), version };
            let pairs = |answer: GetResponse| {
                let GetResponse { error, value, not_found, .. } = answer;
                let is_there = error.is_some() || !not_found;
                is_there.then(|| KvPair { error, key: key.clone(), value }).into_iter().collect()
            };
            let answers = self.ask_once(keys, log, request).await;
            return answers.into_iter().map(|(part, it)| (part, it.map(pairs))).collect();
        }
        let request = |part: &[Key]| BatchGetRequest {
            context: context.clone(),
            keys: part.to_vec(),
            version,
        };
        let answers = self.ask_once(keys, log, request).await;
        answers.into_iter().map(|(part, it)| (part, it.map(|it| it.pairs))).collect()
    }
}

impl RawKv for Arc<DirectTransactions> {
    fn replica_reads(&self) -> ReplicaReads {
        self.client.replica_reads()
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
            let Ok(now_ts) = timeout_at(deadline, self.timestamp()).await else {
                let why = "no timestamp within the deadline";
                return Err(not_applied(ClientError::new(Cause::DeadlineBeforeSending, why), log));
            };
            let mut open = Open {
                client: Arc::clone(self),
                mode,
                start_ts: match mode {
                    Mode::Stale(ms) => {
                        let age = Timestamp { physical: ms.into(), ..Default::default() };
                        now_ts.saturating_sub(composed(&age))
                    }
                    Mode::Optimistic | Mode::Pessimistic | Mode::Latest => now_ts,
                },
                for_update_ts: 0,
                began,
                deadline,
                primary: None,
                changes: BTreeMap::new(),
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
                Step::Write(key, value) => self.write(key, Change::Put(value.clone())).await?,
                Step::Delete(key) => self.write(key, Change::Delete).await?,
                Step::Scan(_)
                | Step::Insert(..)
                | Step::AssertAbsent(_)
                | Step::WriteUnlocked(..)
                | Step::Lock(_) => unreachable!("no workload has this step"),
                Step::Append(key, value) => {
                    let list = self.read_locked(key).await?;
                    self.write(key, Change::Put(appended(list, value))).await?;
                }
            }
        }
        Ok(())
    }

    async fn read(&mut self, reads: &[Step]) {
        let is_foreign = |key: &&Key| self.written(key).is_none();
        let foreign = reads.iter().map(Step::key).filter(is_foreign).cloned().collect();
        let as_of = (self.start_ts, matches!(self.mode, Mode::Stale(_)));
        let found = self.client.read(foreign, as_of, &self.log).await;
        for key in reads.iter().map(Step::key) {
            let value = match self.written(key) {
                Some(Change::Put(value)) => Some(value.clone()),
                Some(_) => None,
                None => found.get(key).cloned(),
            };
            self.saw(value);
        }
    }

    /// The transaction's own write to a key.
    fn written(&self, key: &Key) -> Option<&Change> {
        self.changes.get(key).filter(|change| !matches!(change, Change::Lock))
    }

    fn saw(&mut self, value: Option<Value>) {
        self.seen.push(seen(value, self.client.options.lists));
    }

    /// Reads a key so that the transaction fails if somebody else writes it before the commit.
    async fn read_locked(&mut self, key: &Key) -> Result<Option<Value>, ClientError> {
        match self.written(key) {
            Some(Change::Put(value)) => return Ok(Some(value.clone())),
            Some(_) => return Ok(None),
            None => {}
        }
        self.changes.insert(key.clone(), Change::Lock);
        match self.mode {
            Mode::Pessimistic => self.lock(key, true).await,
            Mode::Optimistic | Mode::Stale(_) | Mode::Latest => {
                let keys = BTreeSet::from([key.clone()]);
                Ok(self.client.read(keys, (self.start_ts, false), &self.log).await.remove(key))
            }
        }
    }

    async fn write(&mut self, key: &Key, change: Change) -> Result<(), ClientError> {
        let is_known = self.changes.insert(key.clone(), change).is_some();
        if self.mode == Mode::Pessimistic && !is_known {
            self.lock(key, false).await?;
        }
        Ok(())
    }

    /// Locks a key, and returns its newest value if that is wanted.
    async fn lock(&mut self, key: &Key, return_values: bool) -> Result<Option<Value>, ClientError> {
        let is_first_lock = self.primary.is_none();
        let primary_lock = self.primary.get_or_insert_with(|| key.clone()).clone();
        self.for_update_ts = self.for_update_ts.max(self.start_ts);
        let mut backoff = Backoff::default();
        loop {
            let lock =
                Mutation { op: Op::PessimisticLock.into(), key: key.clone(), ..Default::default() };
            let request = PessimisticLockRequest {
                mutations: vec![lock],
                primary_lock: primary_lock.clone(),
                start_version: self.start_ts,
                lock_ttl: self.lock_ttl_ms(),
                for_update_ts: self.for_update_ts,
                is_first_lock,
                // The store finds out if transactions wait for each other.
                wait_timeout: self.client.options.rpc_timeout.as_millis() as i64 / 2,
                return_values,
                min_commit_ts: self.for_update_ts + 1,
                ..Default::default()
            };
            let answer = self.client.ask(key, &self.log, &request).await;
            let Some(error) = answer.errors.into_iter().next() else {
                let is_there = answer.not_founds.first() == Some(&false);
                return Ok(answer.values.into_iter().next().filter(|_| is_there));
            };
            if let Some(lock) = &error.locked {
                if self.client.resolve(lock, 0, &self.log).await == Met::Alive {
                    backoff.wait().await;
                }
            } else if error.conflict.is_some() {
                // Somebody wrote the key since: its newest value counts.
                self.for_update_ts = self.client.timestamp().await;
            } else {
                return Err(refused(&error));
            }
        }
    }

    /// The life of a lock, which counts from the transaction's start.
    fn lock_ttl_ms(&self) -> u64 {
        (self.deadline - self.began + LOCKS_OUTLAST).as_millis() as u64
    }
}

/// An error in the words of the store that refused a key.
fn refused(error: &KeyError) -> ClientError {
    let key = |key: &[u8]| {
        let own = key.strip_prefix(&KeyMode::Transactional.prefix()).unwrap_or(key);
        String::from_utf8_lossy(own).into_owned()
    };
    let why = if let Some(conflict) = &error.conflict {
        format!("{} was written since the transaction began", key(&conflict.key))
    } else if let Some(deadlock) = &error.deadlock {
        format!("transactions wait for each other: {}", key(&deadlock.lock_key))
    } else if error.retryable.is_empty() && error.abort.is_empty() {
        format!("{error:?}")
    } else {
        format!("{}{}", error.retryable, error.abort)
    };
    ClientError::new(Cause::StoreMessage, why)
}
