//! What the clients wrote, and what they were told about it.

use histories::{Answer, Event, Key, Operation, Outcome, Step, Transaction, Value, What};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet, VecDeque};

/// What a version holds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Content {
    Put(Value),
    Deleted,
    /// A list, whose encoding is the client's.
    Any,
    /// An insert and a delete of one transaction, which may leave no version.
    DeletedOrNothing,
}

/// What became of the write of a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fate {
    Failed,
    /// The index of its transaction among the undecided ones.
    Undecided(usize),
    /// It was acknowledged, with this commit timestamp if its client knows one.
    Acknowledged(Option<u64>),
}

/// The writes of a history. Values are unique for each key.
#[derive(Debug, Default)]
pub struct Writes {
    /// The versions that must exist, by commit timestamp and key.
    pub(crate) versions: BTreeMap<(u64, Key), Content>,
    pub(crate) fates: HashMap<(Key, Value), Fate>,
    /// The acknowledged puts without a commit timestamp.
    pub(crate) untimed: BTreeSet<(Key, Value)>,
    /// The numbers of the events that began and ended each acknowledged raw put.
    pub(crate) times: HashMap<(Key, Value), (u64, u64)>,
    events: u64,
    /// The time of the last event of a client.
    end_ns: u64,
    /// The keys that the history may have written.
    pub(crate) keys: HashSet<Key>,
    /// The keys that may have versions which neither a timestamp nor a value identifies.
    pub(crate) vague: HashSet<Key>,
    /// The transactions whose outcome or commit timestamp is unknown.
    undecided: Vec<Vec<(Key, Content)>>,
    /// The operations that have not completed, by client.
    open: BTreeMap<u64, Open>,
    /// The highest commit timestamp so far.
    newest: u64,
    /// The puts that failed, each with the highest commit timestamp of that moment.
    failed: VecDeque<(u64, (Key, Value))>,
    /// True if there are raw writes, which have no old values.
    pub(crate) is_raw: bool,
}

#[derive(Debug)]
struct Open {
    /// The number of its first event.
    began: u64,
    /// The highest commit timestamp of that moment. Its own will be higher.
    after_ts: u64,
    operation: Operation,
}

impl Writes {
    /// Takes the next event of a history.
    pub fn observe(&mut self, event: Event) {
        let histories::Process::Client(client) = event.process else { return };
        self.events += 1;
        self.end_ns = self.end_ns.max(event.time_ns);
        match event.what {
            What::Invoke(operation) => {
                let open = Open { began: self.events, after_ts: self.newest, operation };
                self.open.insert(client, open);
            }
            What::Complete(operation, outcome) => {
                let began = self.open.remove(&client).map_or(0, |it| it.began);
                self.add(began, operation, &outcome);
            }
            _ => {}
        }
    }

    /// Adds a version that a store is known to hold; `None` is a delete. Unlike a write of a
    /// history, it may lie outside every subscription.
    pub fn add_version(&mut self, key: Key, commit_ts: u64, value: Option<Value>) {
        self.versions.insert((commit_ts, key), value.map_or(Content::Deleted, Content::Put));
    }

    /// Takes the operations that never completed as undecided.
    pub(crate) fn close(&mut self) {
        for Open { began, operation, .. } in std::mem::take(&mut self.open).into_values() {
            self.add(began, operation, &Outcome::Info);
        }
    }

    /// Returns a timestamp below the commit of every transaction that has not completed yet.
    pub(crate) fn complete_until(&self) -> u64 {
        self.open.values().map(|it| it.after_ts).min().unwrap_or(self.newest)
    }

    /// Returns the time at which the clients stopped, if they committed above a timestamp.
    pub(crate) fn end_if_committed_after(&self, ts: u64) -> Option<u64> {
        (self.newest > ts).then_some(self.end_ns)
    }

    /// Removes and returns the versions up to a timestamp.
    pub(crate) fn forget(&mut self, ts: u64) -> BTreeMap<(u64, Key), Content> {
        let later = self.versions.split_off(&(ts.saturating_add(1), Key::new()));
        let old = std::mem::replace(&mut self.versions, later);
        for ((_, key), content) in &old {
            if let Content::Put(value) = content {
                self.fates.remove(&(key.clone(), value.clone()));
            }
        }
        for (_, put) in self.failed.drain(..self.failed.partition_point(|it| it.0 < ts)) {
            self.fates.remove(&put);
        }
        old
    }

    fn add(&mut self, began: u64, operation: Operation, outcome: &Outcome) {
        let is_atomic = matches!(operation, Operation::Transaction(_));
        let changes = match operation {
            Operation::Transaction(transaction) => changes(&transaction),
            Operation::Put { key, value, .. } | Operation::Cas { key, new: value, .. } => {
                vec![(key, Content::Put(value))]
            }
            Operation::BatchPut { pairs } => {
                pairs.into_iter().map(|it| (it.0, Content::Put(it.1))).collect()
            }
            Operation::Delete { key } => vec![(key, Content::Deleted)],
            Operation::BatchDelete { keys } => {
                keys.into_iter().map(|it| (it, Content::Deleted)).collect()
            }
            _ => return,
        };
        self.is_raw |= !is_atomic;
        let fate = match outcome {
            Outcome::Fail | Outcome::Ok(Answer::Cas { swapped: false, .. } | Answer::CasFailed) => {
                Fate::Failed
            }
            Outcome::Ok(Answer::Committed(it)) => Fate::Acknowledged(it.commit_ts),
            Outcome::Ok(_) => Fate::Acknowledged(None),
            Outcome::Info => {
                self.undecided.push(if is_atomic { changes.clone() } else { Vec::new() });
                Fate::Undecided(self.undecided.len() - 1)
            }
        };
        for (key, content) in changes {
            if fate != Fate::Failed && !self.keys.contains(&key) {
                self.keys.insert(key.clone());
            }
            match (fate, &content) {
                (Fate::Acknowledged(Some(ts)), _) => {
                    self.newest = self.newest.max(ts);
                    self.versions.insert((ts, key.clone()), content.clone());
                }
                (Fate::Acknowledged(None), Content::Put(value)) => {
                    self.untimed.insert((key.clone(), value.clone()));
                    self.times.insert((key.clone(), value.clone()), (began, self.events));
                }
                (Fate::Failed, Content::Put(value)) => {
                    self.failed.push_back((self.newest, (key.clone(), value.clone())));
                }
                (Fate::Failed, _) | (_, Content::Put(_)) => {}
                _ => _ = self.vague.insert(key.clone()),
            }
            if let Content::Put(value) = content {
                self.fates.insert((key, value), fate);
            }
        }
    }

    /// The feed shows that an undecided transaction committed, so all of its writes must exist.
    pub(crate) fn decide(&mut self, transaction: usize, commit_ts: u64) {
        for (key, content) in std::mem::take(&mut self.undecided[transaction]) {
            if let Content::Put(value) = &content {
                self.fates
                    .insert((key.clone(), value.clone()), Fate::Acknowledged(Some(commit_ts)));
            }
            self.versions.insert((commit_ts, key), content);
        }
    }
}

/// The last change of each key.
fn changes(transaction: &Transaction) -> Vec<(Key, Content)> {
    let (mut last, mut inserted) = (BTreeMap::new(), BTreeSet::new());
    for step in &transaction.steps {
        let content = match step {
            Step::Append(..) => Content::Any,
            Step::Delete(key) if inserted.contains(key) => Content::DeletedOrNothing,
            Step::Delete(_) => Content::Deleted,
            Step::Insert(key, _) | Step::AssertAbsent(key) => {
                inserted.insert(key);
                let Some(value) = step.value() else { continue };
                Content::Put(value.clone())
            }
            _ => match step.value() {
                Some(value) => Content::Put(value.clone()),
                None => continue,
            },
        };
        last.insert(step.key().clone(), content);
    }
    last.into_iter().collect()
}
