//! A store with snapshot isolation, which can be made to misbehave.

use std::collections::BTreeMap;
use std::ops::RangeBounds;

use histories::{Answer, Committed, Key, Mode, Operation, Scan, Seen, Step, Transaction, Value};

/// The content of each key that exists: one value, or the elements of a list.
pub type State = BTreeMap<Key, Vec<Value>>;

#[derive(Default)]
pub struct Store {
    pub state: State,
    pub has_lists: bool,
    /// An old state, and the number of further operations that read it.
    pub stale: (State, u32),
    /// True if every tenth write is lost.
    pub loses_writes: bool,
    clock: u64,
    writes: u64,
    /// The last commit that wrote or locked each key.
    commits: BTreeMap<Key, u64>,
}

/// An operation that has started: its response, and the writes that it has yet to commit.
pub struct Started {
    answer: Answer,
    writes: State,
}

impl Store {
    /// Executes a raw operation, or the reads of a transaction. Returns `None` if it fails.
    pub fn start(&mut self, operation: &Operation) -> Option<Started> {
        self.clock += 1;
        let is_stale = self.stale.1 > 0 && operation.is_read();
        self.stale.1 -= u32::from(is_stale);
        let state = if is_stale { &self.stale.0 } else { &self.state };
        let mut writes = State::new();
        let value = |key| state.get(key).and_then(|values| values.first()).cloned();
        let answer = match operation {
            Operation::Transaction(request) => {
                let seen = self.read(state, request, &mut writes)?;
                let start_ts = (request.mode != Mode::Latest).then_some(self.clock);
                let answer = Committed { start_ts, seen, ..Committed::default() };
                return Some(Started { answer: Answer::Committed(Box::new(answer)), writes });
            }
            Operation::Get { key } => Answer::Got(value(key)),
            Operation::Scan { start, end, limit, reverse, .. } => {
                let end = end.clone().unwrap_or_default();
                let scan = Scan { start: start.clone(), end, limit: *limit, reverse: *reverse };
                Answer::Scanned(pairs(state, &writes, &scan))
            }
            Operation::Cas { key, expected, new } => {
                let previous = value(key);
                if previous == *expected {
                    writes.insert(key.clone(), vec![new.clone()]);
                }
                Answer::Cas { swapped: previous == *expected, previous }
            }
            Operation::Put { key, value, .. } => {
                writes.insert(key.clone(), vec![value.clone()]);
                Answer::Done
            }
            Operation::Delete { key } => {
                writes.insert(key.clone(), Vec::new());
                Answer::Done
            }
            Operation::DeleteRange { start, end } => {
                let later = self.state.range(start.clone()..).map(|(key, _)| key);
                let keys = later.take_while(|key| end.as_ref().is_none_or(|end| *key < end));
                writes.extend(keys.map(|key| (key.clone(), Vec::new())));
                Answer::Done
            }
            _ => unreachable!("no shape has batches"),
        };
        self.write(writes);
        Some(Started { answer, writes: State::new() })
    }

    /// Commits a transaction. Returns `None` if it conflicts with another.
    pub fn commit(&mut self, operation: &Operation, started: Started) -> Option<Answer> {
        let Started { mut answer, writes } = started;
        if let (Operation::Transaction(request), Answer::Committed(committed)) =
            (operation, &mut answer)
        {
            let is_held = |step: &&Step| !matches!(step, Step::Read(_) | Step::Scan(_));
            // A pessimistic transaction may overwrite a newer version if it need not read that.
            let is_blind =
                |step: &Step| matches!(step, Step::Write(..) | Step::Delete(_) | Step::Lock(_));
            let conflicts = |step: &Step| {
                self.commits.get(step.key()).copied() > committed.start_ts
                    && !(request.mode == Mode::Pessimistic && is_blind(step))
            };
            if request.steps.iter().filter(is_held).any(conflicts) {
                return None;
            }
            self.clock += 1;
            for step in request.steps.iter().filter(is_held) {
                self.commits.insert(step.key().clone(), self.clock);
                committed.commit_ts = Some(self.clock);
            }
            self.write(writes);
        }
        Some(answer)
    }

    fn read(&self, state: &State, request: &Transaction, writes: &mut State) -> Option<Vec<Seen>> {
        let mut seen = Vec::new();
        for step in &request.steps {
            let key = step.key();
            let mut values = writes.get(key).or(state.get(key)).cloned().unwrap_or_default();
            match step {
                Step::Read(_) | Step::ReadLocked(_) if self.has_lists => {
                    seen.push(Seen::List(values));
                }
                Step::Read(_) | Step::ReadLocked(_) => seen.push(Seen::Value(values.pop())),
                Step::Scan(scan) => seen.push(Seen::Pairs(pairs(state, writes, scan))),
                Step::Insert(..) if !values.is_empty() => return None,
                Step::Append(_, value) => {
                    values.push(value.clone());
                    writes.insert(key.clone(), values);
                }
                Step::Lock(_) => {}
                _ => drop(writes.insert(key.clone(), step.value().into_iter().cloned().collect())),
            }
        }
        Some(seen)
    }

    fn write(&mut self, writes: State) {
        for (key, values) in writes {
            self.writes += 1;
            if self.loses_writes && self.writes.is_multiple_of(10) {
                continue;
            }
            if values.is_empty() {
                self.state.remove(&key);
            } else {
                self.state.insert(key, values);
            }
        }
    }
}

/// The response to a scan of a state with a transaction's own writes.
fn pairs(state: &State, writes: &State, scan: &Scan) -> Vec<(Key, Value)> {
    let limit = if scan.limit == 0 { usize::MAX } else { scan.limit as usize };
    let stored = state.range::<Key, _>(scan.bounds());
    let enough = limit.saturating_add(writes.len());
    let mut found: BTreeMap<&Key, &Vec<Value>> = if scan.reverse {
        stored.rev().take(enough).collect()
    } else {
        stored.take(enough).collect()
    };
    found.extend(
        writes.iter().filter(|(key, _)| RangeBounds::<Key>::contains(&scan.bounds(), *key)),
    );
    let pairs =
        found.into_iter().filter_map(|(key, values)| Some((key.clone(), values.first()?.clone())));
    if scan.reverse { pairs.rev().take(limit).collect() } else { pairs.take(limit).collect() }
}
