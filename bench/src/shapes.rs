//! Histories that stress the commands in different ways, made by clients of a sorted map.
//!
//! Each operation takes effect when it is invoked, and returns after several more were invoked. In
//! an invalid history, the map silently loses all of its keys three times in the second half.

use std::collections::{BTreeMap, VecDeque};
use std::path::Path;

use clap::ValueEnum;
use histories::{
    Answer, Committed, Event, Key, Operation, Outcome, Process, Scan, Seen, Step, Transaction,
    Value, What,
};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use crate::error::AnyError;

const SEED: u64 = 1;
const OPEN_MAX: usize = 8;
const EVENT_NS: u64 = 100_000;
const PLAIN_KEYS: u64 = 1_000;
const QUEUE_KEYS: u64 = 10;
const WINDOW_KEYS: u64 = 20;
const TRANSACTION_STEPS: u64 = 200;

/// What the clients do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Shape {
    /// Gets and puts of a thousand keys
    Plain,
    /// Put a new key, scan for the first two, and delete a range up to the oldest
    Queue,
    /// Like a queue, but each scan returns the last twenty keys
    SlidingWindow,
    /// Scans of all keys, of which only a few scattered ones exist at a time
    SparseKeys,
    /// Many puts, and then scans that find nothing
    MassLoss,
    /// Gets, puts, CAS and deletes of one key
    HotKey,
    /// A queue in which a tenth of the operations has an unknown outcome
    UnknownOutcomes,
    /// Transactions of two hundred reads and writes
    LongTransactions,
    /// A queue whose transactions put a new key, or scan and delete the first one
    TransactionalQueue,
    /// The same without timestamps
    UntimedQueue,
    /// The same with timestamps, and a tenth of the outcomes unknown
    UnknownTransactions,
}

impl Shape {
    fn has_transactions(self) -> bool {
        matches!(
            self,
            Self::LongTransactions
                | Self::TransactionalQueue
                | Self::UntimedQueue
                | Self::UnknownTransactions
        )
    }

    fn has_unknown_outcomes(self) -> bool {
        matches!(self, Self::UnknownOutcomes | Self::UnknownTransactions)
    }
}

/// Whether the map loses keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Validity {
    /// It does not
    Valid,
    /// It does
    Invalid,
}

/// Writes a history of so many operations, or steps of transactions.
pub fn write(file: &Path, shape: Shape, validity: Validity, size: u64) -> Result<(), AnyError> {
    let count = if shape == Shape::LongTransactions { size / TRANSACTION_STEPS } else { size };
    let mut store = Store {
        random: ChaCha8Rng::seed_from_u64(SEED),
        keys: BTreeMap::new(),
        has_timestamps: shape != Shape::UntimedQueue,
    };
    let mut writer = crate::history_file::writer(file, SEED)?;
    let mut index = 0;
    let mut record = |client, what| {
        let process = Process::Client(client);
        let time_ns = index * EVENT_NS;
        let event = Event { index, time_ns, process, what, error: None, attempts: Vec::new() };
        index += 1;
        writer.write(&event)
    };
    let mut clients: Vec<u64> = (0..OPEN_MAX as u64).collect();
    let mut open = VecDeque::new();
    // Transactions that overlap would conflict.
    let open_max = if shape.has_transactions() { 1 } else { OPEN_MAX };
    let mut losses_left = if validity == Validity::Invalid { 3 } else { 0 };
    for number in 0..count {
        let operation = store.next_operation(shape, validity, number, count);
        let is_loss_due = losses_left > 0 && number >= count - losses_left * count / 6;
        if is_loss_due && !store.keys.is_empty() {
            store.keys.clear();
            losses_left -= 1;
        }
        let client = &mut clients[number as usize % OPEN_MAX];
        record(*client, What::Invoke(operation.clone()))?;
        let is_unknown = shape.has_unknown_outcomes() && store.random.random_ratio(1, 10);
        let answer =
            (!is_unknown || store.random.random()).then(|| store.apply(&operation, number));
        let outcome = answer.filter(|_| !is_unknown).map_or(Outcome::Info, Outcome::Ok);
        open.push_back((*client, What::Complete(operation, outcome)));
        if is_unknown {
            *client += OPEN_MAX as u64;
        }
        // A loss shows only if no pending operation can explain it.
        let is_quiet = number % 60 == 0 || number + 1 == count;
        while open.len() >= if is_quiet { 1 } else { open_max } {
            let (client, completion) = open.pop_front().expect("an operation is open");
            record(client, completion)?;
        }
    }
    writer.finish()?;
    Ok(())
}

struct Store {
    random: ChaCha8Rng,
    keys: BTreeMap<Key, Value>,
    has_timestamps: bool,
}

fn key(number: u64) -> Key {
    format!("key{number:010}").into_bytes()
}

fn scan(limit: u32) -> Operation {
    Operation::Scan { start: Vec::new(), end: None, limit, reverse: false, key_only: false }
}

fn delete_below(number: u64) -> Operation {
    Operation::DeleteRange { start: Vec::new(), end: Some(key(number)) }
}

impl Store {
    fn next_operation(
        &mut self,
        shape: Shape,
        validity: Validity,
        number: u64,
        count: u64,
    ) -> Operation {
        let value = number.to_string().into_bytes();
        let put = |key| Operation::Put { key, value: value.clone(), ttl_s: None };
        let round = number / 3;
        match (shape, number % 3) {
            (Shape::Plain, 0) => put(key(self.random.random_range(0..PLAIN_KEYS))),
            (Shape::Plain, _) => {
                Operation::Get { key: key(self.random.random_range(0..PLAIN_KEYS)) }
            }
            (Shape::Queue | Shape::UnknownOutcomes | Shape::SlidingWindow, 0) => put(key(round)),
            (Shape::Queue | Shape::UnknownOutcomes, 2) => {
                delete_below(round.saturating_sub(QUEUE_KEYS))
            }
            (Shape::Queue | Shape::UnknownOutcomes, 1) => scan(2),
            (Shape::SlidingWindow, 2) => delete_below(round.saturating_sub(WINDOW_KEYS)),
            (Shape::SparseKeys, 0) => put(key(self.random.random_range(0..count))),
            (Shape::SparseKeys, 2) if self.keys.len() > OPEN_MAX => {
                let at = self.random.random_range(0..self.keys.len());
                Operation::Delete { key: self.keys.keys().nth(at).cloned().unwrap_or_default() }
            }
            (Shape::MassLoss, _) if number < count / 2 => put(key(number)),
            (Shape::MassLoss, _) if number == count / 2 && validity == Validity::Valid => {
                delete_below(count)
            }
            (Shape::HotKey, _) => match self.random.random_range(0..10) {
                0..3 => put(key(0)),
                3 => Operation::Cas {
                    key: key(0),
                    expected: self.keys.get(&key(0)).cloned(),
                    new: value,
                },
                4 if number < count / 4 => Operation::Delete { key: key(0) },
                _ => Operation::Get { key: key(0) },
            },
            (Shape::LongTransactions, _) => {
                let step = |step: u64| {
                    let key = key(self.random.random_range(0..PLAIN_KEYS));
                    let value = format!("{number}-{step}").into_bytes();
                    if self.random.random() { Step::Read(key) } else { Step::Write(key, value) }
                };
                let steps = (0..TRANSACTION_STEPS).map(step).collect();
                Operation::Transaction(Box::new(Transaction { steps, ..Transaction::default() }))
            }
            (Shape::TransactionalQueue | Shape::UntimedQueue | Shape::UnknownTransactions, _) => {
                let steps = match self.keys.keys().next() {
                    Some(first) if self.keys.len() > 2 => {
                        let scan = Scan { limit: 1, ..Scan::default() };
                        vec![Step::Scan(Box::new(scan)), Step::Delete(first.clone())]
                    }
                    _ => vec![Step::Write(key(number), value)],
                };
                Operation::Transaction(Box::new(Transaction { steps, ..Transaction::default() }))
            }
            _ => scan(100),
        }
    }

    fn apply(&mut self, operation: &Operation, number: u64) -> Answer {
        match operation {
            Operation::Get { key } => return Answer::Got(self.keys.get(key).cloned()),
            Operation::Put { key, value, .. } => drop(self.keys.insert(key.clone(), value.clone())),
            Operation::Delete { key } => drop(self.keys.remove(key)),
            Operation::DeleteRange { end: Some(end), .. } => self.keys = self.keys.split_off(end),
            Operation::Cas { key, expected, new } => {
                let previous = self.keys.get(key).cloned();
                if previous == *expected {
                    self.keys.insert(key.clone(), new.clone());
                }
                return Answer::Cas { swapped: previous == *expected, previous };
            }
            Operation::Scan { limit, .. } => return Answer::Scanned(self.first_pairs(*limit)),
            Operation::Transaction(transaction) => return self.commit(transaction, number),
            _ => unreachable!("no shape has it"),
        }
        Answer::Done
    }

    fn first_pairs(&self, limit: u32) -> Vec<(Key, Value)> {
        let pairs = self.keys.iter().take(limit as usize);
        pairs.map(|(key, value)| (key.clone(), value.clone())).collect()
    }

    fn commit(&mut self, transaction: &Transaction, number: u64) -> Answer {
        let mut seen = Vec::new();
        for step in &transaction.steps {
            match step {
                Step::Write(key, value) => drop(self.keys.insert(key.clone(), value.clone())),
                Step::Delete(key) => drop(self.keys.remove(key)),
                Step::Scan(scan) => seen.push(Seen::Pairs(self.first_pairs(scan.limit))),
                read => seen.push(Seen::Value(self.keys.get(read.key()).cloned())),
            }
        }
        Answer::Committed(Box::new(Committed {
            start_ts: self.has_timestamps.then_some(2 * number + 1),
            commit_ts: self.has_timestamps.then_some(2 * number + 2),
            for_update_ts: None,
            seen,
        }))
    }
}
