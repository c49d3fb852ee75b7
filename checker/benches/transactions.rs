//! The time for judging transactions of four steps, once they are recorded: by their timestamps,
//! and without any.
//!
//! `cargo bench -p checker --bench transactions -- a-million`

use std::collections::VecDeque;
use std::hint::black_box;

use checker::{Collector, History, Options, Validity, check};
use criterion::{BatchSize, Criterion, criterion_group, criterion_main};
use histories::{
    Answer, Committed, Event, Operation, Outcome, Process, Seen, Step, Transaction, What,
};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

const CLIENTS: usize = 64;
const KEYS: usize = 100_000;

/// An open transaction of a client.
struct Open {
    client: u64,
    start_ts: u64,
    request: Transaction,
    seen: Vec<Seen>,
    /// The keys that it writes.
    keys: Vec<usize>,
}

/// A run of a store with snapshot isolation: two reads and two writes each, one of them of a key
/// that was read.
fn recorded(transactions: u64, has_timestamps: bool) -> History {
    let mut random = ChaCha8Rng::seed_from_u64(7);
    let mut store: Vec<(u64, u64)> = vec![(0, 0); KEYS];
    let mut collector = Collector::new();
    let (mut index, mut ts) = (0, 0);
    let mut open: VecDeque<Open> = VecDeque::new();
    let mut push = |client: u64, what: What, time_ns: u64| {
        let process = Process::Client(client);
        let event = Event { index, time_ns, process, what, error: None, attempts: Vec::new() };
        collector.push(event).expect("well-formed");
        index += 1;
    };
    let name = |key: usize| format!("key{key:08}").into_bytes();
    for number in 0..transactions + CLIENTS as u64 {
        ts += 1;
        if open.len() == CLIENTS || number >= transactions {
            let Some(Open { client, start_ts, request, seen, keys }) = open.pop_front() else {
                break;
            };
            let request = Operation::Transaction(Box::new(request));
            let conflicts = keys.iter().any(|key| store[*key].1 > start_ts);
            let outcome = if conflicts {
                Outcome::Fail
            } else {
                for key in keys {
                    store[key] = (client, ts);
                }
                let of = |ts| has_timestamps.then_some(ts);
                let committed = Committed {
                    start_ts: of(start_ts),
                    commit_ts: of(ts),
                    for_update_ts: None,
                    seen,
                };
                Outcome::Ok(Answer::Committed(Box::new(committed)))
            };
            push(client, What::Complete(request, outcome), 10 * ts);
        }
        if number < transactions {
            let keys: [usize; 3] = std::array::from_fn(|_| random.random_range(0..KEYS));
            // Each transaction has a client of its own, whose id is what it writes.
            let client = number + 1;
            let value = client.to_string().into_bytes();
            let steps = vec![
                Step::Read(name(keys[0])),
                Step::Read(name(keys[1])),
                Step::Write(name(keys[1]), value.clone()),
                Step::Write(name(keys[2]), value),
            ];
            let saw = |key: usize| match store[key].0 {
                0 => Seen::Value(None),
                writer => Seen::Value(Some(writer.to_string().into_bytes())),
            };
            let seen = vec![saw(keys[0]), saw(keys[1])];
            let request = Transaction { steps, ..Transaction::default() };
            let invoked = Operation::Transaction(Box::new(request.clone()));
            push(client, What::Invoke(invoked), 10 * ts + 1);
            let keys = vec![keys[1], keys[2]];
            open.push_back(Open { client, start_ts: ts, request, seen, keys });
        }
    }
    collector.finish()
}

fn transactions(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("transactions");
    group.sample_size(10);
    for (name, number) in [("a-hundred-thousand", 100_000), ("a-million", 1_000_000)] {
        for (clock, has_timestamps) in [("by-timestamps", true), ("without-timestamps", false)] {
            group.bench_function(format!("{name}/{clock}"), |bencher| {
                let history = recorded(number, has_timestamps);
                bencher.iter_batched(
                    || (),
                    |()| {
                        let verdict = check(black_box(&history), &Options::default());
                        assert_eq!(verdict.validity, Validity::Valid, "{:?}", verdict.reasons);
                    },
                    BatchSize::PerIteration,
                );
            });
        }
    }
    group.finish();
}

criterion_group!(benches, transactions);
criterion_main!(benches);
