//! Histories of transactions of a perfect store, and the cost of judging them.
//!
//! In: a [`Shape`]. Out: a history file, or a Markdown table with a row for each kind of steps.
//! Clients call in a closed loop. A transaction sees the state at its start, and fails if another
//! one has written one of its keys until it commits. Every value is written once. A key is replaced
//! by a new one after [`WRITES_MAX`] writes, as in Elle's own histories, so that lists stay short.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use checker::{Collector, Options, check};
use clap::{Args, ValueEnum};
use histories::{
    Answer, Committed, Event, Operation, Outcome, Process, Seen, Step, Transaction, Value, What,
};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use crate::AnyError;
use crate::engine::processor_seconds;

const WRITES_MAX: usize = 32;
const STEPS: usize = 4;

/// The shape of a history of transactions.
#[derive(Debug, Clone, Args)]
pub struct Shape {
    /// Transactions of four steps that complete
    #[arg(long, default_value_t = 1_000_000)]
    pub transactions: u64,
    /// Keys that are in use at the same time
    #[arg(long, default_value_t = 1_000)]
    pub keys: usize,
    /// Clients
    #[arg(long, default_value_t = 16)]
    pub clients: u32,
    /// Random seed
    #[arg(long, default_value_t = 1)]
    pub seed: u64,
}

/// The writes of a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Kind {
    /// Writes that overwrite registers
    Registers,
    /// Appends to lists
    Lists,
}

/// A key in use.
#[derive(Debug, Clone, Default)]
struct Key {
    name: u64,
    written: Vec<Value>,
    commit_ts: u64,
}

struct Open {
    transaction: Transaction,
    /// The places of the keys that it writes, with what it writes.
    writes: Vec<(usize, Value)>,
    answer: Committed,
}

/// Makes a history and hands its events out in order.
pub fn generate<E>(
    (shape, kind, has_timestamps): (&Shape, Kind, bool),
    mut take: impl FnMut(Event) -> Result<(), E>,
) -> Result<(), E> {
    let mut random = ChaCha8Rng::seed_from_u64(shape.seed);
    let mut keys: Vec<Key> =
        (0..shape.keys).map(|place| Key { name: place as u64, ..Key::default() }).collect();
    let mut fresh = shape.keys as u64;
    let mut open: Vec<Option<Open>> = (0..shape.clients).map(|_| None).collect();
    let mut next: BinaryHeap<Reverse<(u64, u32)>> =
        (0..shape.clients).map(|client| Reverse((u64::from(client), client))).collect();
    let (mut index, mut clock, mut completed, mut values) = (0, 0, 0, 0_u64);
    while completed < shape.transactions {
        let Some(Reverse((time_ns, client))) = next.pop() else { break };
        let process = Process::Client(u64::from(client));
        clock += 1;
        let what = if let Some(done) = open[client as usize].take() {
            completed += 1;
            let start_ts = done.answer.start_ts.unwrap_or(0);
            let is_free = |(place, _): &(usize, Value)| keys[*place].commit_ts < start_ts;
            let mut answer = done.answer;
            let outcome = if done.writes.iter().all(is_free) {
                answer.commit_ts = (!done.writes.is_empty()).then_some(clock);
                for (place, value) in done.writes {
                    keys[place].written.push(value);
                    keys[place].commit_ts = clock;
                    if keys[place].written.len() == WRITES_MAX {
                        keys[place] = Key { name: fresh, commit_ts: clock, ..Key::default() };
                        fresh += 1;
                    }
                }
                if !has_timestamps {
                    (answer.start_ts, answer.commit_ts) = (None, None);
                }
                Outcome::Ok(Answer::Committed(Box::new(answer)))
            } else {
                Outcome::Fail
            };
            What::Complete(Operation::Transaction(Box::new(done.transaction)), outcome)
        } else {
            let (mut steps, mut writes) = (Vec::with_capacity(STEPS), Vec::new());
            let mut seen = Vec::new();
            let mut places: Vec<usize> = Vec::with_capacity(STEPS);
            while places.len() < STEPS {
                let place = random.random_range(0..keys.len());
                if places.contains(&place) {
                    continue;
                }
                places.push(place);
                let name = format!("{}", keys[place].name).into_bytes();
                if random.random() {
                    seen.push(match kind {
                        Kind::Lists => Seen::List(keys[place].written.clone()),
                        Kind::Registers => Seen::Value(keys[place].written.last().cloned()),
                    });
                    steps.push(Step::Read(name));
                } else {
                    values += 1;
                    let value = values.to_string().into_bytes();
                    writes.push((place, value.clone()));
                    steps.push(match kind {
                        Kind::Lists => Step::Append(name, value),
                        Kind::Registers => Step::Write(name, value),
                    });
                }
            }
            let answer =
                Committed { start_ts: Some(clock), commit_ts: None, for_update_ts: None, seen };
            let transaction = Transaction { steps, ..Transaction::default() };
            let invoked = Operation::Transaction(Box::new(transaction.clone()));
            open[client as usize] = Some(Open { transaction, writes, answer });
            What::Invoke(invoked)
        };
        take(Event { index, time_ns, process, what, error: None, attempts: Vec::new() })?;
        index += 1;
        next.push(Reverse((time_ns + random.random_range(100_000..2_000_000), client)));
    }
    Ok(())
}

/// Judges a history of each kind in memory, and prints the costs.
pub fn print(shape: &Shape, repetitions: u32) -> Result<(), AnyError> {
    println!("| steps | timestamps | verdict | CPU seconds | wall clock |");
    println!("|---|---|---|---|---|");
    for kind in [Kind::Registers, Kind::Lists] {
        for has_timestamps in [true, false] {
            let mut collector = Collector::new();
            generate((shape, kind, has_timestamps), |event| collector.push(event))?;
            let history = collector.finish();
            let (mut wall, mut processor, mut verdict) = (Vec::new(), Vec::new(), String::new());
            for _ in 0..repetitions {
                let (begun, used) = (std::time::Instant::now(), processor_seconds());
                verdict = check(&history, &Options::default()).validity.to_string();
                wall.push(begun.elapsed().as_secs_f64());
                processor.push(processor_seconds() - used);
            }
            let median = |mut all: Vec<f64>| {
                all.sort_by(f64::total_cmp);
                all[all.len() / 2]
            };
            let (processor, wall) = (median(processor), median(wall));
            let steps = if kind == Kind::Lists { "lists" } else { "registers" };
            let timestamps = if has_timestamps { "yes" } else { "no" };
            println!("| {steps} | {timestamps} | {verdict} | {processor:.2} | {wall:.2} |");
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use checker::Validity;

    #[test]
    fn histories_are_valid_with_and_without_timestamps() {
        let shape = Shape { transactions: 2_000, keys: 10, clients: 8, seed: 3 };
        for kind in [Kind::Registers, Kind::Lists] {
            for has_timestamps in [true, false] {
                let mut collector = Collector::new();
                let taken = generate((&shape, kind, has_timestamps), |event| collector.push(event));
                taken.expect("well-formed");
                let said = check(&collector.finish(), &Options::default());
                assert_eq!(said.validity, Validity::Valid, "{kind:?}, {has_timestamps}");
                let committed = said.transactions.map_or(0, |it| it.committed);
                assert!((500..2_000).contains(&committed), "{committed} committed");
            }
        }
    }
}
