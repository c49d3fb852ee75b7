//! Transactions over the crate tikv-client.
//!
//! In: the steps of a transaction. Out: what its reads saw, its timestamps, and its fate, which
//! [`fate()`] decides. The crate sends requests again by itself; each of them may come twice
//! without harm, unlike raw writes. Version 0.4.0 of the crate has these surprises:
//!
//! - It calls the outcome undetermined only if a connection broke.
//! - A rollback after a commit of unknown outcome may remove the locks of keys whose transaction is
//!   committed: then a part of it is lost. So only transactions that certainly failed are rolled
//!   back; the locks of others expire.
//! - A pessimistic read with a lock does not see the transaction's own writes: those are read
//!   without
//!   one.
//! - It never ends a lock whose primary key was never locked: it looks for that answer in another
//!   kind of error than the one it gets (`transaction/lock.rs`). Nor does it end those of an
//!   asynchronous commit. The direct client does both for it, where it may.
//! - It checks its own cache by assertions, which may end in a panic if a server contradicts
//!   itself.

#![expect(clippy::disallowed_types, reason = "tikv-client is not simulated")]
#![expect(clippy::result_large_err, reason = "the error is tikv-client's")]

mod fate;

use crate::attempts::AttemptLog;
use crate::direct::DirectTransactions;
use crate::request::execute;
use crate::shared_client::SharedClient;
use crate::tikv::{crate_config, line};
use crate::transaction_steps::{TransactionalOptions, appended, no_answer, not_applied, seen};
use crate::{Cause, ClientError, OpenTransaction, RawKv, Reply, RequestOutcome, Security};
use fate::{CommitCause, Protocol, fate};
use futures::FutureExt;
use futures::future::BoxFuture;
use histories::{Answer, Committed, Key, Mode, Operation, Seen, Step, Value};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;
use tikv_client::{CheckLevel, TimestampExt, TransactionClient, TransactionOptions};
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout, timeout_at};

/// The time that a rollback may take. Nobody waits for it.
const ROLLBACK_WITHIN: Duration = Duration::from_secs(5);
/// The time that ending the locks in a transaction's way may take. Nobody waits for it.
const REMOVAL_WITHIN: Duration = Duration::from_secs(5);
/// The time for which the crate's pessimistic locks last.
const LOCKS_LAST: Duration = Duration::from_secs(20);

/// The crate tikv-client as a client of transactions.
pub struct TransactionalClient {
    pd_endpoints: Vec<String>,
    security: Option<Security>,
    options: Arc<TransactionalOptions>,
    shared: Arc<SharedClient<TransactionClient>>,
    lock_remover: Option<Arc<LockRemover>>,
}

/// Ends locks that the crate leaves, one transaction's keys at a time.
struct LockRemover {
    direct: Arc<DirectTransactions>,
    at_work: Semaphore,
}

/// A transaction that has begun.
struct Open {
    client: Arc<TransactionClient>,
    shared: Arc<SharedClient<TransactionClient>>,
    options: Arc<TransactionalOptions>,
    pub(crate) mode: Mode,
    transaction: tikv_client::Transaction,
    seen: Vec<Seen>,
    /// The keys that it wrote.
    written: BTreeSet<Key>,
    /// The keys that it met: true if it may have locked one. Empty if nobody ends left locks.
    met: BTreeMap<Key, bool>,
    lock_remover: Option<Arc<LockRemover>>,
    deadline: Instant,
    pub(crate) log: AttemptLog,
}

impl TransactionalClient {
    /// A client with its own connections and region cache. PD is given by `host:port` of its
    /// members; `security` has the certificates of a cluster with TLS. `direct` ends the locks that
    /// the crate leaves for ever.
    pub fn new(
        pd_endpoints: Vec<String>,
        security: Option<Security>,
        options: TransactionalOptions,
        direct: Option<Arc<DirectTransactions>>,
    ) -> Self {
        let remover = |direct| Arc::new(LockRemover { direct, at_work: Semaphore::new(1) });
        Self {
            pd_endpoints,
            security,
            options: Arc::new(options),
            shared: Arc::default(),
            lock_remover: direct.map(remover),
        }
    }

    async fn connect(&self) -> Result<TransactionClient, tikv_client::Error> {
        let TransactionalOptions { rpc_timeout, api_version, .. } = *self.options;
        let config = crate_config(rpc_timeout, self.security.as_ref(), api_version);
        TransactionClient::new_with_config(self.pd_endpoints.clone(), config).await
    }

    async fn open(&self, mode: Mode, deadline: Instant) -> Result<Open, ClientError> {
        let late = |what: &str| {
            ClientError::new(Cause::DeadlineBeforeSending, format!("no {what} within the deadline"))
        };
        let client = timeout_at(deadline, self.shared.get(self.connect())).await;
        let client = client.map_err(|_| late("connection"))?.map_err(|error| {
            ClientError::new(Cause::NoRoute, format!("connecting: {}", line(&error)))
        })?;
        let options = match mode {
            Mode::Pessimistic => TransactionOptions::new_pessimistic(),
            // The crate has no stale reads; the present is no older than they allow.
            Mode::Optimistic | Mode::Stale(_) | Mode::Latest => {
                TransactionOptions::new_optimistic()
            }
        };
        let options = if self.options.async_commit { options.use_async_commit() } else { options };
        let options = if self.options.one_phase { options.try_one_pc() } else { options };
        // Those that are dropped are rolled back here, or their outcome is unknown.
        let options = options.drop_check(CheckLevel::None);
        let begun = timeout_at(deadline, client.begin_with_options(options)).await;
        let transaction = match begun {
            Ok(Ok(transaction)) => transaction,
            Ok(Err(error)) => {
                let error = error_of(&error);
                self.shared.ended(&client, Some(error.cause));
                return Err(error);
            }
            Err(_) => {
                self.shared.ended(&client, Some(Cause::Deadline));
                return Err(late("timestamp"));
            }
        };
        Ok(Open {
            client,
            shared: Arc::clone(&self.shared),
            options: Arc::clone(&self.options),
            mode,
            transaction,
            seen: Vec::new(),
            written: BTreeSet::new(),
            met: BTreeMap::new(),
            lock_remover: self.lock_remover.clone(),
            deadline,
            log: AttemptLog::default(),
        })
    }
}

impl RawKv for TransactionalClient {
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
            let deadline = Instant::now() + timeout;
            let opened = self.open(mode, deadline).await;
            let mut open = opened.map_err(|error| not_applied(error, AttemptLog::default()))?;
            match open.carry_out(steps).await {
                Ok(()) => Ok(Box::new(open) as Box<dyn OpenTransaction>),
                Err(error) => Err(open.give_up(error)),
            }
        })
    }
}

impl OpenTransaction for Open {
    fn seen(&self) -> &[Seen] {
        &self.seen
    }

    fn commit(mut self: Box<Self>, writes: Vec<Step>) -> BoxFuture<'static, Reply> {
        Box::pin(async move {
            if let Err(error) = self.carry_out(&writes).await {
                return self.give_up(error);
            }
            let attempt = self.log.begin(None, None);
            let committing = AssertUnwindSafe(self.transaction.commit()).catch_unwind();
            let (cause, error) = match timeout_at(self.deadline, committing).await {
                // A commit at the time zero is none: the store wanted a second phase, which the
                // crate left out.
                Ok(Ok(Ok(commit))) if commit.as_ref().is_none_or(|ts| ts.version() > 0) => {
                    let commit_ts = commit.as_ref().map_or(0, TimestampExt::version);
                    if !self.is_committed(commit_ts).await {
                        let why = "tikv-client acknowledged a commit that a store does not have";
                        self.log.end(&attempt, Some(why.to_owned()));
                        self.shared.ended(&self.client, Some(Cause::Undetermined));
                        let error = ClientError::new(Cause::Undetermined, why);
                        let attempts = self.log.finish();
                        return Reply { outcome: RequestOutcome::Unknown(error), attempts };
                    }
                    self.log.end(&attempt, None);
                    self.shared.ended(&self.client, None);
                    let committed = Committed {
                        start_ts: Some(self.transaction.start_timestamp().version()),
                        commit_ts: commit.map(|ts| ts.version()),
                        for_update_ts: None,
                        seen: self.seen,
                    };
                    let outcome = RequestOutcome::Ok(Answer::Committed(Box::new(committed)));
                    return Reply { outcome, attempts: self.log.finish() };
                }
                Ok(Ok(Ok(_))) => {
                    let why = "the store left the commit to a second phase, which never came";
                    (CommitCause::Undetermined, ClientError::new(Cause::Undetermined, why))
                }
                Ok(Ok(Err(error))) => (CommitCause::of(&error), error_of(&error)),
                Ok(Err(_)) => (CommitCause::NoAnswer, panicked()),
                Err(_) => (CommitCause::NoAnswer, no_answer()),
            };
            self.log.end(&attempt, Some(error.message.clone()));
            self.shared.ended(&self.client, Some(error.cause));
            self.end_locks_in_the_way(cause);
            let protocol = if self.options.async_commit || self.options.one_phase {
                Protocol::LocksDecide
            } else {
                Protocol::TwoPhases
            };
            let outcome = fate(protocol, cause).outcome(error);
            let attempts = std::mem::take(&mut self.log).finish();
            if matches!(outcome, RequestOutcome::NotApplied(_)) {
                self.roll_back();
            }
            Reply { outcome, attempts }
        })
    }
}

impl Open {
    /// Carries out steps, within the deadline. Nothing of them takes effect yet.
    async fn carry_out(&mut self, steps: &[Step]) -> Result<(), ClientError> {
        if steps.is_empty() {
            return Ok(());
        }
        let attempt = self.log.begin(None, None);
        let deadline = self.deadline;
        if self.lock_remover.is_some() {
            for step in steps {
                let may_lock = !matches!(step, Step::Read(_));
                *self.met.entry(step.key().clone()).or_default() |= may_lock;
            }
        }
        let steps = AssertUnwindSafe(self.steps(steps)).catch_unwind();
        let (cause, error) = match timeout_at(deadline, steps).await {
            Ok(Ok(Ok(()))) => {
                self.log.end(&attempt, None);
                return Ok(());
            }
            Ok(Ok(Err(error))) => (CommitCause::of(&error), error_of(&error)),
            Ok(Err(_)) => (CommitCause::NoAnswer, panicked()),
            Err(_) => (CommitCause::NoAnswer, no_answer()),
        };
        self.log.end(&attempt, Some(error.message.clone()));
        self.end_locks_in_the_way(cause);
        Err(error)
    }

    /// Returns true if a commit that the crate acknowledged took place. When a region cannot be
    /// found, as right after a split, the crate sends it no commit, and says that all is well
    /// (docs/track-record.md). So it is sent once more, which changes nothing otherwise.
    async fn is_committed(&self, commit_ts: u64) -> bool {
        let has_second_phase = !self.options.async_commit && !self.options.one_phase;
        let Some(LockRemover { direct, .. }) = self.lock_remover.as_deref() else { return true };
        let locked = self.met.iter().filter(|(_, may_be_locked)| **may_be_locked);
        let locked: Vec<Key> = locked.map(|(key, _)| key.clone()).collect();
        if commit_ts == 0 || locked.is_empty() || !has_second_phase {
            return true;
        }
        let times = (self.transaction.start_timestamp().version(), commit_ts);
        timeout_at(self.deadline, direct.commit_again(times, locked)).await.unwrap_or(false)
    }

    /// Ends left locks on the keys that it met, in the background, if they may be the cause of its
    /// failure.
    fn end_locks_in_the_way(&self, cause: CommitCause) {
        use CommitCause as C;
        let may_be_locks = matches!(cause, C::LockRefused | C::LockedByOthers | C::NoAnswer);
        let Some(remover) = self.lock_remover.clone().filter(|_| may_be_locks) else { return };
        let met: Vec<Key> = self.met.keys().cloned().collect();
        tokio::spawn(async move {
            // A caller that comes while another one is at work meets the same locks again soon.
            if let Ok(_alone) = remover.at_work.try_acquire() {
                let _ = timeout(REMOVAL_WITHIN, remover.direct.end_left_locks(met)).await;
            }
        });
    }

    pub(crate) async fn steps(&mut self, mut steps: &[Step]) -> Result<(), tikv_client::Error> {
        while let Some(step) = steps.first() {
            let plain = steps.iter().take_while(|step| matches!(step, Step::Read(_))).count();
            if plain > 1 {
                let (reads, rest) = steps.split_at(plain);
                self.read_many(reads).await?;
                steps = rest;
                continue;
            }
            steps = &steps[1..];
            let key = step.key().clone();
            match step {
                Step::Read(_) => {
                    let value = self.transaction.get(key).await?;
                    self.saw(value);
                }
                Step::ReadLocked(_) => {
                    let value = self.read_locked(key).await?;
                    self.saw(value);
                }
                Step::Write(_, value) => {
                    self.transaction.put(key.clone(), value.clone()).await?;
                    self.written.insert(key);
                }
                Step::Delete(_) => {
                    self.transaction.delete(key.clone()).await?;
                    self.written.insert(key);
                }
                Step::Scan(_)
                | Step::Insert(..)
                | Step::AssertAbsent(_)
                | Step::WriteUnlocked(..)
                | Step::Lock(_) => {
                    let message =
                        format!("only the direct client supports the step {}", step.name());
                    return Err(tikv_client::Error::InternalError { message });
                }
                Step::Append(_, value) => {
                    let list = self.read_locked(key.clone()).await?;
                    self.transaction.put(key.clone(), appended(list, value)).await?;
                    self.written.insert(key);
                }
            }
        }
        Ok(())
    }

    /// Reads a key so that nobody else can write it before the commit.
    async fn read_locked(&mut self, key: Key) -> Result<Option<Value>, tikv_client::Error> {
        if self.written.contains(&key) {
            return self.transaction.get(key).await;
        }
        self.transaction.get_for_update(key).await
    }

    async fn read_many(&mut self, reads: &[Step]) -> Result<(), tikv_client::Error> {
        let keys: BTreeSet<Key> = reads.iter().map(|read| read.key().clone()).collect();
        let found = self.transaction.batch_get(keys).await?;
        let found: HashMap<Key, Value> = found.map(|pair| (pair.0.into(), pair.1)).collect();
        for read in reads {
            self.saw(found.get(read.key()).cloned());
        }
        Ok(())
    }

    fn saw(&mut self, value: Option<Value>) {
        self.seen.push(seen(value, self.options.lists));
    }

    /// Ends a transaction that was not committed.
    fn give_up(mut self, error: ClientError) -> Reply {
        self.shared.ended(&self.client, Some(error.cause));
        let log = std::mem::take(&mut self.log);
        if self.mode == Mode::Pessimistic {
            self.roll_back();
        }
        not_applied(error, log)
    }

    /// Removes the locks of a transaction that certainly does not take effect, so that they are in
    /// nobody's way. The crate gives up soon while a store is away, and its pessimistic locks stay
    /// for 20 seconds then.
    fn roll_back(self) {
        let Self { mut transaction, met, lock_remover, .. } = self;
        tokio::spawn(async move {
            let Some(LockRemover { direct, .. }) = lock_remover.as_deref() else {
                let rolled_back = AssertUnwindSafe(transaction.rollback()).catch_unwind();
                let _ = timeout(ROLLBACK_WITHIN, rolled_back).await;
                return;
            };
            let start_ts = transaction.start_timestamp().version();
            let locked = met.into_iter().filter(|(_, may_be_locked)| *may_be_locked);
            let ended = direct.end_transaction(start_ts, locked.map(|(key, _)| key));
            let _ = timeout(LOCKS_LAST, ended).await;
        });
    }
}

fn error_of(error: &tikv_client::Error) -> ClientError {
    ClientError::new(Cause::of_tikv_client(error), line(error))
}

fn panicked() -> ClientError {
    ClientError::new(Cause::Other, "tikv-client panicked")
}
