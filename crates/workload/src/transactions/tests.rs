use super::*;
use crate::{Request, Workload};
use histories::{Committed, Transaction, Value};
use plan::{
    config::{ApiVersion, WorkloadConfig},
    workload::numbered::number_of,
};
use std::collections::BTreeSet;

const ALL: [WorkloadName; 5] = [
    WorkloadName::Bank,
    WorkloadName::Append,
    WorkloadName::TxnRegister,
    WorkloadName::Counter,
    WorkloadName::Set,
];

fn workload(name: WorkloadName) -> Workload {
    let config = WorkloadConfig { name, keys: name.default_keys(), ..WorkloadConfig::default() };
    Workload::new(&config, ApiVersion::V1, 3)
}

/// A store that carries out one transaction after the other.
#[derive(Default)]
struct Store(BTreeMap<Key, Vec<Value>>);

impl Store {
    fn carry_out(&mut self, draft: &Draft, lists: bool) -> (Operation, Answer) {
        let mut seen = Vec::new();
        let mut steps = draft.steps.clone();
        for step in &draft.steps {
            self.step(step, lists, &mut seen);
        }
        let writes = draft.writes(&seen);
        for step in &writes {
            self.step(step, lists, &mut seen);
        }
        steps.extend(writes);
        let request = Transaction { mode: draft.mode, steps, ..Transaction::default() };
        let committed = Committed { seen, ..Committed::default() };
        (Operation::Transaction(Box::new(request)), Answer::Committed(Box::new(committed)))
    }

    fn step(&mut self, step: &Step, lists: bool, seen: &mut Vec<Seen>) {
        let value = self.0.entry(step.key().clone()).or_default();
        match step {
            Step::Read(_) | Step::ReadLocked(_) if lists => seen.push(Seen::List(value.clone())),
            Step::Read(_) | Step::ReadLocked(_) => seen.push(Seen::Value(value.last().cloned())),
            Step::Write(_, new) | Step::Append(_, new) => value.push(new.clone()),
            Step::Delete(_) => value.clear(),
            _ => panic!("no workload of these tests has it"),
        }
    }
}

/// Loads, works, and returns all transactions and the store.
fn worked(name: WorkloadName) -> (Workload, Vec<(Operation, Answer)>, Store) {
    let workload = workload(name);
    let (mut store, mut done) = (Store::default(), Vec::new());
    let mut generators: Vec<_> = (0..3).map(|worker| workload.generator(worker)).collect();
    let mut request = |request: Request| {
        let Request::Transaction(draft) = request else { panic!("{name:?} has transactions") };
        store.carry_out(&draft, name == WorkloadName::Append)
    };
    for key in workload.keys().iter().filter(|_| workload.loads()) {
        done.push(request(generators[0].load(9, key.clone())));
    }
    for turn in 0..2_000 {
        let worker = turn % 3;
        let (operation, answer) = request(generators[worker].next(worker as u64));
        generators[worker].observe(&operation, &answer);
        done.push((operation, answer));
    }
    (workload, done, store)
}

#[test]
fn values_are_unique_and_keys_lie_in_the_range_as_regions_have_it() {
    for name in ALL {
        let (workload, done, _) = worked(name);
        let (start, end) = workload.range();
        let (mut values, mut reads) = (BTreeSet::new(), 0);
        for (operation, _) in &done {
            let Operation::Transaction(request) = operation else { panic!("a transaction") };
            for step in &request.steps {
                let key = proto::keys::encoded(step.key());
                assert!(start <= key && key < end, "{step:?}");
                reads += usize::from(step.is_read());
                if let Step::Write(_, value) | Step::Append(_, value) = step {
                    assert!(values.insert(value.clone()), "{step:?}");
                }
            }
        }
        assert!(values.len() > 500 && reads > 500, "{name:?}: {} {reads}", values.len());
    }
}

#[test]
fn a_banks_total_stays_and_a_counter_counts() {
    let total = |store: &Store| -> i64 {
        store.0.values().filter_map(|value| number_of(value.last()?)).sum()
    };
    let (bank, done, store) = worked(WorkloadName::Bank);
    assert_eq!(total(&store), BALANCE * bank.keys().len() as i64);
    let transfers = done.iter().filter(|(operation, _)| !operation.is_read()).count();
    assert!(transfers > 500, "{transfers} transfers");
    let (counters, done, store) = worked(WorkloadName::Counter);
    let written = done.iter().filter(|(operation, _)| !operation.is_read()).count();
    assert_eq!(total(&store), (written - counters.keys().len()) as i64);
}

#[test]
fn no_list_grows_without_end() {
    let (_, _, store) = worked(WorkloadName::Append);
    let longest = store.0.values().map(Vec::len).max().unwrap_or(0);
    assert!((LIST_MAX..2 * LIST_MAX).contains(&longest), "{longest}");
    assert!(store.0.len() > 10, "{} lists", store.0.len());
}
