//! Histories with many scans and few writes, so that most reads of absence are left out. With and
//! without timestamps, an order of the selected ones must explain all, as the verifier checks.

use std::collections::BTreeMap;

use checker::{Collector, Options, RangeDetail, Validity, check, prove};
use histories::{
    Answer, Committed, Event, Key, Mode, Operation, Outcome, Process, Seen, Step, Transaction,
    Value, What,
};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use verifier::{Calls, Kind, verify};

use super::ranges::drop_a_pair;

const CLIENTS: usize = 3;
const EVENTS: u64 = 50;

/// A store that executes one transaction at a time.
#[derive(Default)]
struct Store {
    has_timestamps: bool,
    clock: u64,
    values: BTreeMap<Key, Value>,
}

impl Store {
    fn execute(&mut self, request: &Transaction) -> Committed {
        let mut answer = Committed::default();
        match &request.steps[0] {
            Step::Write(key, value) => drop(self.values.insert(key.clone(), value.clone())),
            Step::Delete(key) => drop(self.values.remove(key)),
            Step::Read(key) => answer.seen.push(Seen::Value(self.values.get(key).cloned())),
            _ => answer.seen.push(Seen::Pairs(self.values.clone().into_iter().collect())),
        }
        self.clock += 2;
        if self.has_timestamps && request.mode != Mode::Latest {
            answer.start_ts = Some(self.clock);
            answer.commit_ts = answer.seen.is_empty().then_some(self.clock + 1);
        }
        answer
    }
}

fn request(random: &mut ChaCha8Rng, number: u64, has_latest_reads: bool) -> Transaction {
    let key = vec![random.random_range(b'a'..=b'b')];
    let step = match random.random_range(0..20) {
        0 | 1 => Step::Write(key, number.to_string().into_bytes()),
        2 | 3 => Step::Delete(key),
        4 | 5 if has_latest_reads => Step::Read(key),
        _ => Step::Scan(Box::default()),
    };
    let mode = if matches!(step, Step::Read(_)) { Mode::Latest } else { Mode::Optimistic };
    Transaction { mode, steps: vec![step], ..Transaction::default() }
}

/// Half of the writes have an unknown outcome, and take effect at any later time or never.
fn history(random: &mut ChaCha8Rng, has_timestamps: bool) -> Vec<Event> {
    let mut store = Store { has_timestamps, ..Store::default() };
    let has_latest_reads = random.random_ratio(1, 4);
    let mut clients: Vec<u64> = (0..CLIENTS as u64).collect();
    let mut open: Vec<Option<(Transaction, Option<Committed>)>> = vec![None; CLIENTS];
    let mut delayed = Vec::new();
    let mut events = Vec::new();
    for index in 0..EVENTS {
        if random.random_ratio(1, 8)
            && let Some(request) = delayed.pop()
        {
            store.execute(&request);
        }
        let client = random.random_range(0..CLIENTS);
        let process = Process::Client(clients[client]);
        let operation = |request: &Transaction| Operation::Transaction(Box::new(request.clone()));
        let what = match open[client].take() {
            None => {
                let request = request(random, index, has_latest_reads);
                let answer = random.random_ratio(1, 3).then(|| store.execute(&request));
                What::Invoke(operation(&open[client].insert((request, answer)).0))
            }
            Some((request, None)) if request.steps[0].is_write() && random.random_ratio(3, 4) => {
                clients[client] += CLIENTS as u64;
                delayed.push(request.clone());
                What::Complete(operation(&request), Outcome::Info)
            }
            Some((request, answer)) => {
                let answer = answer.unwrap_or_else(|| store.execute(&request));
                let outcome = Outcome::Ok(Answer::Committed(Box::new(answer)));
                What::Complete(operation(&request), outcome)
            }
        };
        let time_ns = index * 1_000;
        events.push(Event { index, time_ns, process, what, error: None, attempts: Vec::new() });
    }
    events
}

/// Returns the verdict that the selected reads give, and true if it is valid with a proof.
fn verdict(events: Vec<Event>, seed: u64) -> (Validity, bool) {
    let mut collector = Collector::new().with_range_detail(RangeDetail::Decisive);
    let mut calls = Calls::default();
    for event in events {
        calls.push(event.borrowed());
        collector.push(event).expect("well-formed");
    }
    let history = collector.finish();
    let options = Options { counterexamples_max: 0, ..Options::default() };
    let verdict = check(&history, &options);
    if verdict.validity != Validity::Valid {
        return (verdict.validity, false);
    }
    let lines = prove(&history, &verdict, &options).into_iter();
    let proved = verify(calls, lines.map(|line| Ok(serde_json::to_string(&line).expect("JSON"))));
    let proved = proved.unwrap_or_else(|error| panic!("seed {seed}: {error}"));
    (Validity::Valid, proved.transactions == Some(Kind::Valid))
}

#[test]
fn an_order_of_the_scans_around_each_change_explains_all_scans() {
    let count = super::histories() / 100;
    let mut proved = 0;
    let mut invalid = 0;
    for seed in 0..count {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let mut events = history(&mut random, seed % 3 == 0);
        let is_correct = seed % 4 == 0;
        if !is_correct {
            drop_a_pair(&mut events, &mut random);
        }
        let (validity, is_proved) = verdict(events, seed);
        assert!(!is_correct || validity != Validity::Invalid, "seed {seed}");
        proved += u64::from(is_proved);
        invalid += u64::from(validity == Validity::Invalid);
    }
    assert!(proved.min(invalid) > count / 8, "{proved} proved and {invalid} invalid of {count}");
}
