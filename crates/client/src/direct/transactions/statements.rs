//! Executes statements: reads go to the snapshot, writes to the buffer, locks to the stores.

use super::{
    buffer::{Change, Entry, Lock},
    errors::shown,
    open::Open,
    pessimistic::Purpose,
};
use crate::{
    Cause, ClientError,
    keyspace::prefixed_step,
    transaction_steps::{appended, seen},
};
use histories::{Key, Mode, Seen, Step, Value};
use proto::{keys::KeyMode, kvrpcpb::ApiVersion};
use transactions::{Statement, TransactionOption};

impl Open {
    /// Turns a workload's steps into statements, as the transaction's options allow.
    pub(super) fn drawn_statements(&self, steps: &[Step]) -> Vec<Statement> {
        let features = &self.session.client.features;
        transactions::statements(steps, (self.mode, &self.session.options), || features.chance(50))
    }

    pub(super) async fn execute(&mut self, statements: Vec<Statement>) -> Result<(), ClientError> {
        let statements: Vec<Statement> = match self.session.client.options.api_version {
            ApiVersion::V2 => statements.into_iter().map(prefixed).collect(),
            ApiVersion::V1 | ApiVersion::V1ttl => statements,
        };
        let mut rest = &statements[..];
        while let Some(statement) = rest.first() {
            let reads: Vec<&Key> = rest.iter().map_while(read_key).collect();
            if !reads.is_empty() {
                for value in self.read(&reads).await? {
                    self.saw(value);
                }
                rest = &rest[reads.len()..];
                continue;
            }
            if self.mode == Mode::Pessimistic && self.session.has(TransactionOption::MixedLocks) {
                // The first use of a key decides.
                let uses: Vec<_> = rest.iter().map_while(locked_key).collect();
                self.lock_together(uses.into_iter().rev().collect()).await?;
            }
            let mut writes: Vec<Key> = rest.iter().map_while(written_key).cloned().collect();
            writes.retain(|key| self.written(key).is_none());
            let is_batch = writes.len() > 1 && self.mode == Mode::Pessimistic;
            if is_batch && self.session.uses(TransactionOption::BatchLocks) {
                self.lock(&writes, Purpose::Write).await?;
            }
            self.statement(statement).await?;
            rest = &rest[1..];
        }
        Ok(())
    }

    async fn statement(&mut self, statement: &Statement) -> Result<(), ClientError> {
        let is_pessimistic = self.mode == Mode::Pessimistic;
        match statement {
            Statement::Step(step) => self.step(step).await?,
            Statement::SharedLock(key) if is_pessimistic && self.has_settled_primary() => {
                self.lock_one(key, Purpose::Share).await?;
            }
            Statement::SharedLock(key) => self.lock_one(key, Purpose::Write).await?,
            Statement::LockIfExists(key) if is_pessimistic => {
                self.lock_one(key, Purpose::IfExists).await?;
            }
            Statement::Attempt(keys) if is_pessimistic => self.first_attempt(keys).await?,
            Statement::Flush if self.is_pipelined() => self.flush().await?,
            // They do not apply to this kind of transaction.
            _ => {}
        }
        Ok(())
    }

    async fn step(&mut self, step: &Step) -> Result<(), ClientError> {
        match step {
            Step::Read(_) => unreachable!("reads are executed in batches"),
            Step::ReadLocked(key) => {
                let value = self.read_locked(key).await?;
                self.saw(value);
            }
            Step::Scan(scan) => {
                let pairs = self.scan(scan).await?;
                self.seen.push(Seen::Pairs(pairs));
            }
            Step::Write(key, value) => self.write(key, Change::Put(value.clone())).await?,
            Step::WriteUnlocked(key, value) => self.change(key, Change::Put(value.clone())),
            Step::Delete(key) => self.write(key, Change::Delete).await?,
            Step::Append(key, value) => {
                let list = self.read_locked(key).await?;
                self.write(key, Change::Put(appended(list, value))).await?;
            }
            Step::Insert(key, value) => {
                self.require_absent(key).await?;
                self.change(key, Change::Put(value.clone()));
            }
            Step::AssertAbsent(_) if self.mode == Mode::Pessimistic => {
                let why = "an existence check needs an optimistic transaction";
                return Err(ClientError::new(Cause::RefusedByClient, why));
            }
            Step::AssertAbsent(key) => self.require_absent(key).await?,
            Step::Lock(key) => self.lock_one(key, Purpose::Write).await?,
        }
        Ok(())
    }

    /// Reads keys from the transaction's own writes, or else from its snapshot.
    async fn read(&mut self, keys: &[&Key]) -> Result<Vec<Option<Value>>, ClientError> {
        let is_foreign = |key: &&Key| self.written(key).is_none();
        let mut foreign: Vec<Key> = keys.iter().copied().filter(is_foreign).cloned().collect();
        let flushed = self.read_flushed(&foreign).await?;
        foreign.retain(|key| !flushed.contains_key(key));
        let found = self.session.read(&foreign, &mut self.snapshot).await?;
        if self.mode == Mode::Optimistic {
            for key in foreign {
                let exists = found.contains_key(&key);
                self.buffer.entry(key).or_default().exists = Some(exists);
            }
        }
        let value = |key: &&Key| match self.written(key).or(flushed.get(*key)) {
            Some(change) => change.value().cloned(),
            None => found.get(*key).cloned(),
        };
        Ok(keys.iter().map(value).collect())
    }

    /// The transaction's own buffered write to a key.
    fn written(&self, key: &Key) -> Option<&Change> {
        self.buffer.get(key)?.change.as_ref()
    }

    fn saw(&mut self, value: Option<Value>) {
        self.seen.push(seen(value, self.session.client.options.lists));
    }

    /// Reads a key so that the transaction fails if another one writes it before the commit.
    async fn read_locked(&mut self, key: &Key) -> Result<Option<Value>, ClientError> {
        if let Some(change) = self.written(key) {
            return Ok(change.value().cloned());
        }
        if self.mode != Mode::Pessimistic {
            let value = self.read(&[key]).await?.remove(0);
            self.lock_one(key, Purpose::Write).await?;
            return Ok(value);
        }
        if let Some(value) = self.locking.ahead.get(key) {
            return Ok(value.clone());
        }
        let keys = std::slice::from_ref(key);
        if let Some(value) = self.lock(keys, Purpose::Read).await?.remove(key) {
            return Ok(value);
        }
        // The key was locked earlier, without its value.
        let mut latest = self.snapshot.at(self.for_update_ts);
        Ok(self.session.read(keys, &mut latest).await?.remove(key))
    }

    async fn write(&mut self, key: &Key, change: Change) -> Result<(), ClientError> {
        if matches!(change, Change::Delete) {
            self.reject_unchecked(key)?;
        }
        if self.mode == Mode::Pessimistic {
            self.lock_one(key, Purpose::Write).await?;
        }
        self.change(key, change);
        Ok(())
    }

    fn change(&mut self, key: &Key, change: Change) {
        let entry = self.buffer.entry(key.clone()).or_default();
        // The lock of an insert has checked the key already.
        entry.must_be_absent &= matches!(change, Change::Put(_));
        entry.change = Some(change);
    }

    async fn lock_one(&mut self, key: &Key, purpose: Purpose) -> Result<(), ClientError> {
        if self.written(key).is_some() {
            return Ok(());
        }
        if self.mode == Mode::Pessimistic {
            self.lock(std::slice::from_ref(key), purpose).await?;
        } else if !self.flushed.has(key) || self.session.has(TransactionOption::ClientGo) {
            // client-go forgets which keys it has flushed, and flushes the lock over the write.
            self.reject_unchecked(key)?;
            self.buffer.entry(key.clone()).or_default().lock = Some(Lock::Exclusive);
        }
        Ok(())
    }

    /// A prewrite cannot check that a key is absent and also delete or merely lock it.
    fn reject_unchecked(&self, key: &Key) -> Result<(), ClientError> {
        let is_unchecked = |it: &Entry| it.must_be_absent && it.lock.is_none();
        if self.buffer.get(key).is_some_and(is_unchecked) {
            let why = format!("{} must be absent, so it can only be written", shown(key));
            return Err(ClientError::new(Cause::RefusedByClient, why));
        }
        Ok(())
    }

    /// Lets the transaction commit only if a key has no value.
    async fn require_absent(&mut self, key: &Key) -> Result<(), ClientError> {
        let is_locked = self.buffer.get(key).is_some_and(|entry| entry.lock.is_some());
        let is_pessimistic = self.mode == Mode::Pessimistic;
        let is_lazy = is_pessimistic && !is_locked && self.has_settled_primary();
        let exists = if self.written(key).is_some() || self.flushed.has(key) || is_locked {
            self.read_locked(key).await?.is_some()
        } else {
            if is_pessimistic && !(is_lazy && self.session.uses(TransactionOption::LazyInserts)) {
                self.lock_one(key, Purpose::Insert).await?;
            }
            self.buffer.entry(key.clone()).or_default().must_be_absent = true;
            false
        };
        if exists {
            let why = format!("{} already exists", shown(key));
            return Err(ClientError::new(Cause::RefusedByClient, why));
        }
        Ok(())
    }
}

fn read_key(statement: &Statement) -> Option<&Key> {
    if let Statement::Step(Step::Read(key)) = statement { Some(key) } else { None }
}

fn written_key(statement: &Statement) -> Option<&Key> {
    match statement {
        Statement::Step(Step::Write(key, _) | Step::Delete(key)) => Some(key),
        _ => None,
    }
}

fn locked_key(statement: &Statement) -> Option<(Key, Purpose)> {
    let Statement::Step(step) = statement else { return None };
    let purpose = match step {
        Step::ReadLocked(_) | Step::Append(..) => Purpose::Read,
        Step::Insert(..) => Purpose::Insert,
        Step::Write(..) | Step::Delete(_) | Step::Lock(_) => Purpose::Write,
        _ => return None,
    };
    Some((step.key().clone(), purpose))
}

fn prefixed(statement: Statement) -> Statement {
    let key = |key: Key| KeyMode::Transactional.prefixed(&key);
    match statement {
        Statement::Step(step) => Statement::Step(prefixed_step(step)),
        Statement::SharedLock(it) => Statement::SharedLock(key(it)),
        Statement::LockIfExists(it) => Statement::LockIfExists(key(it)),
        Statement::Attempt(keys) => Statement::Attempt(keys.into_iter().map(key).collect()),
        Statement::Flush => Statement::Flush,
    }
}
