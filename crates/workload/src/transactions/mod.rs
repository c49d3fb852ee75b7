//! Workloads of transactions: a bank, lists, registers, counters, a set and a table.
//!
//! In: a generator of random numbers, and the answers that a client read. Out: [`Draft`]s. A draft
//! is a transaction whose last writes may depend on what it reads. Every written value is unique:
//! a number that means something is followed by the client's next value.

mod draft;
mod table;

pub use draft::Draft;

use super::keys::Chooser;
use crate::values::Values;
use histories::{Answer, Key, Mode, Operation, Seen, Step};
use plan::{
    config::{TransactionConfig, TransactionMode, WorkloadName},
    workload::numbered::{BALANCE, numbered},
};
use rand::RngExt;
use rand_chacha::ChaCha12Rng;
use std::collections::{BTreeMap, BTreeSet};

/// The largest amount of a transfer.
const AMOUNT_MAX: i64 = 10;
/// The length of a list from which on its next generation is used, as Elle's workloads do: lists
/// are read as a whole, so ever longer ones would cost more and more.
const LIST_MAX: usize = 64;
/// The number of its own inserts that a client remembers, to read them.
const INSERTED_MAX: usize = 64;

/// Draws transactions.
#[derive(Debug)]
pub(crate) struct Transactions {
    name: WorkloadName,
    config: TransactionConfig,
    rng: ChaCha12Rng,
    chooser: Chooser,
    keys: Vec<Key>,
    /// For each list the generation in use.
    generations: BTreeMap<Key, u64>,
    /// The last keys that were inserted.
    inserted: Vec<Key>,
    /// The rows of the table that existed when this client last saw them.
    present: BTreeSet<Key>,
}

/// The prefix of a workload's keys.
pub(crate) fn prefix(name: WorkloadName) -> Key {
    [name.name().as_bytes(), b":"].concat()
}

/// The name of a numbered key.
pub(crate) fn key(name: WorkloadName, number: u64) -> Key {
    [prefix(name), format!("{number:05}").into_bytes()].concat()
}

impl Transactions {
    pub(crate) fn new(
        name: WorkloadName,
        config: TransactionConfig,
        rng: ChaCha12Rng,
        chooser: Chooser,
        keys: Vec<Key>,
    ) -> Self {
        let (generations, inserted) = (BTreeMap::new(), Vec::new());
        Self { name, config, rng, chooser, keys, generations, inserted, present: BTreeSet::new() }
    }

    /// The next transaction.
    pub(crate) fn next(&mut self, values: &mut Values) -> Draft {
        self.draw(values).of_the_past(self.config.read_staleness_ms)
    }

    fn draw(&mut self, values: &mut Values) -> Draft {
        let mode = self.mode();
        match self.name {
            WorkloadName::Table => self.table(mode, values),
            WorkloadName::Bank if self.rng.random() => Draft::reads(self.keys.clone()),
            WorkloadName::Bank => {
                let from = self.chooser.choose(&mut self.rng);
                let others: Vec<&Key> = self.keys.iter().filter(|key| **key != from).collect();
                let to = others[self.rng.random_range(0..others.len())].clone();
                let amount = self.rng.random_range(1..=AMOUNT_MAX);
                Draft::transfer(mode, [from, to], amount, [values.fresh(), values.fresh()])
            }
            WorkloadName::Counter => {
                let key = self.chooser.choose(&mut self.rng);
                // Most count, so that they are in each other's way.
                if self.rng.random_range(0..4) == 0 {
                    Draft::reads([key])
                } else {
                    Draft::increment(mode, key, values.fresh())
                }
            }
            WorkloadName::Set if !self.inserted.is_empty() && self.rng.random() => {
                let length = self.length().min(self.inserted.len());
                let start = self.rng.random_range(0..=self.inserted.len() - length);
                Draft::reads(self.inserted[start..start + length].to_vec())
            }
            WorkloadName::Set => {
                let insert = |slot: Key| {
                    let value = values.fresh();
                    let unpadded = value.split(|byte| *byte == b'.').next().unwrap_or_default();
                    Step::Write([slot.as_slice(), b"/", unpadded].concat(), value)
                };
                Draft::new(mode, self.some_keys().into_iter().map(insert).collect())
            }
            WorkloadName::Append => {
                let keys = self.some_keys();
                let step = |key: Key| {
                    let key = self.generation(key);
                    if self.rng.random() {
                        Step::Read(key)
                    } else {
                        Step::Append(key, values.fresh())
                    }
                };
                Draft::new(mode, keys.into_iter().map(step).collect())
            }
            WorkloadName::TxnRegister | WorkloadName::YcsbA | WorkloadName::Register => {
                let mut steps = Vec::new();
                for key in self.some_keys() {
                    // A write of what was read says which version it replaced.
                    let (reads, writes) = [(true, false), (true, true), (false, true)]
                        [self.rng.random_range(0..3_usize)];
                    let read = match mode {
                        Mode::Pessimistic if writes => Step::ReadLocked(key.clone()),
                        _ => Step::Read(key.clone()),
                    };
                    steps.extend(reads.then_some(read));
                    steps.extend(writes.then(|| Step::Write(key, values.fresh())));
                }
                Draft::new(mode, steps)
            }
        }
    }

    /// The first write of a key, before the faults. It reads the key's absence. So its place in the
    /// order is known without a clock, even beside transactions of unknown outcome.
    pub(crate) fn load(&self, key: Key, values: &mut Values) -> Draft {
        let number = if self.name == WorkloadName::Bank { BALANCE } else { 0 };
        let write = Step::Write(key.clone(), numbered(number, &values.fresh()));
        Draft::new(Mode::Optimistic, vec![Step::Read(key), write])
    }

    /// A read of a key, for a client that is mostly idle.
    pub(crate) fn read(&mut self) -> Draft {
        let key = self.chooser.choose(&mut self.rng);
        Draft::reads([self.generation(key)]).of_the_past(self.config.read_staleness_ms)
    }

    /// Takes a client's answer: the lengths of lists, and inserted keys.
    pub(crate) fn observe(&mut self, operation: &Operation, answer: &Answer) {
        let (Operation::Transaction(request), Answer::Committed(committed)) = (operation, answer)
        else {
            return;
        };
        for (step, seen) in request.steps_seen(Some(&**committed)) {
            match (step, seen) {
                _ if self.name == WorkloadName::Table => self.observe_row(step, seen),
                (Step::Read(key), Some(Seen::List(list))) if list.len() >= LIST_MAX => {
                    let Some((slot, generation)) = self.slot(key) else { continue };
                    let known = self.generations.entry(slot).or_default();
                    *known = (*known).max(generation + 1);
                }
                (Step::Write(key, _), _) if self.name == WorkloadName::Set => {
                    if self.inserted.len() == INSERTED_MAX {
                        self.inserted.remove(0);
                    }
                    self.inserted.push(key.clone());
                }
                _ => {}
            }
        }
    }

    fn mode(&mut self) -> Mode {
        match self.config.mode {
            TransactionMode::Optimistic => Mode::Optimistic,
            TransactionMode::Both if self.rng.random() => Mode::Optimistic,
            TransactionMode::Pessimistic | TransactionMode::Both => Mode::Pessimistic,
        }
    }

    fn length(&mut self) -> usize {
        self.rng.random_range(1..=self.config.length_max as usize)
    }

    /// Different keys.
    fn some_keys(&mut self) -> Vec<Key> {
        let mut keys = Vec::new();
        for _ in 0..self.length() {
            let key = self.chooser.choose(&mut self.rng);
            if !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys
    }

    /// The list that is in use for a key.
    fn generation(&self, key: Key) -> Key {
        match self.generations.get(&key) {
            Some(generation) => [key.as_slice(), format!("/{generation}").as_bytes()].concat(),
            None => key,
        }
    }

    /// The key of which a list is a generation, and its number.
    fn slot(&self, list: &Key) -> Option<(Key, u64)> {
        let slot = self.keys.iter().find(|key| list.starts_with(key))?;
        let generation = list[slot.len()..]
            .strip_prefix(b"/")
            .map_or(Ok(0), |digits| String::from_utf8_lossy(digits).parse());
        Some((slot.clone(), generation.ok()?))
    }
}

#[cfg(test)]
mod tests;
