//! Turns an episode's clients into jobs on real keys.
//!
//! Statements that client-go would reject, or for which TiKV guarantees nothing, are adapted here.

use crate::{
    episode::{Client, Episode, KeyName, Kind, Op},
    testbed::{Job, Testbed},
};
use histories::{Key, Mode, Scan, Step, Transaction, Value, jsonl::Text};
use proto::read_paths::{Layout, Table};
use std::collections::{BTreeMap, BTreeSet};
use transactions::{Script, Statement, TransactionOption};

/// TiKV stores values of more than 255 bytes apart from their lock and commit record.
const LONG_VALUE_BYTES: usize = 300;
const PADDING: u8 = b'.';

/// The real keys of one execution of an episode.
#[derive(Debug, Clone)]
pub(crate) struct Keys {
    /// For each key, the prefix of the episode's keys in its lane.
    prefixes: Vec<Key>,
    /// With read paths, the table of each key.
    tables: Vec<Table>,
}

impl Keys {
    pub(crate) fn new(bed: &dyn Testbed, episode: &Episode, number: u64) -> Self {
        if bed.abilities().read_paths.is_empty() {
            let prefix = |lane: &u8| Self::prefix(bed, *lane, number);
            return Self {
                prefixes: episode.regions.iter().map(prefix).collect(),
                tables: Vec::new(),
            };
        }
        let table = |lane: &u8| {
            let keys = episode.keys().filter(|key| episode.regions[key.index()] == *lane);
            let id = Table::id_after(&bed.lane(*lane), number);
            Table::new(id, episode.table, keys.map(KeyName::letter))
        };
        let tables: Vec<Table> = episode.regions.iter().map(table).collect();
        Self { prefixes: tables.iter().map(Table::prefix_of_named).collect(), tables }
    }

    pub(crate) fn prefix(bed: &dyn Testbed, lane: u8, number: u64) -> Key {
        if bed.abilities().read_paths.is_empty() {
            [bed.lane(lane), format!("{number:09}/").into_bytes()].concat()
        } else {
            Table::prefix_of(Table::id_after(&bed.lane(lane), number))
        }
    }

    pub(crate) fn table(&self, name: KeyName) -> Table {
        self.tables[name.index()].clone()
    }

    /// Each table once.
    pub(crate) fn tables(&self) -> Vec<Table> {
        let is_first = |(at, table): &(usize, &Table)| !self.tables[..*at].contains(table);
        self.tables.iter().enumerate().filter(is_first).map(|it| it.1.clone()).collect()
    }

    /// The stored value with a label.
    fn value(&self, layout: Layout, mut label: Value, is_long: bool) -> Value {
        let stored =
            |it: &[u8]| if self.tables.is_empty() { it.to_vec() } else { layout.value(it) };
        if is_long {
            let size =
                if layout.long_bytes == 0 { LONG_VALUE_BYTES } else { layout.long_bytes.into() };
            label.resize(size.saturating_sub(stored(&[]).len()).max(label.len()), PADDING);
        }
        stored(&label)
    }

    pub(crate) fn key(&self, name: KeyName) -> Key {
        [self.prefixes[name.index()].clone(), name.to_string().into_bytes()].concat()
    }

    pub(crate) fn all(&self) -> Vec<Key> {
        (0..self.prefixes.len()).map(|index| self.key(KeyName::at(index))).collect()
    }

    /// The name of a key, which may have the prefix of a keyspace.
    pub(crate) fn name(&self, key: &[u8]) -> Option<KeyName> {
        self.all().iter().position(|own| key.ends_with(own)).map(KeyName::at)
    }

    /// Replaces the real keys in a sentence by their names, and returns those too.
    pub(crate) fn shorten(&self, mut sentence: String) -> (String, BTreeSet<KeyName>) {
        let mut named = BTreeSet::new();
        for (index, key) in self.all().iter().enumerate() {
            let (key, name) = (Text(key.clone()).to_string(), KeyName::at(index));
            if sentence.contains(&*key) {
                sentence = sentence.replace(&*key, &name.to_string());
                named.insert(name);
            }
        }
        (sentence, named)
    }

    /// The keys in a range whose bounds have no keyspace or the same one. The end is exclusive.
    /// An empty bound stands for that of the other one's lane.
    pub(crate) fn between(&self, start: &[u8], end: &[u8]) -> Vec<KeyName> {
        let keyspace = proto::keys::KeyMode::Transactional.prefix();
        let [start, end] = [start, end].map(|it| it.strip_prefix(&keyspace).unwrap_or(it));
        let keys = self.all().into_iter().enumerate();
        let inside = keys.filter(|(index, key)| match (start, end) {
            ([], _) => end.starts_with(&self.prefixes[*index]) && key[..] < *end,
            (_, []) => start.starts_with(&self.prefixes[*index]) && key[..] >= *start,
            _ => (start..end).contains(&&key[..]),
        });
        inside.map(|(index, _)| KeyName::at(index)).collect()
    }

    /// The range of the episode's keys in a key's lane.
    pub(crate) fn range(&self, name: KeyName) -> (Key, Key) {
        let prefix = &self.prefixes[name.index()];
        (prefix.clone(), [prefix, &b"z"[..]].concat())
    }
}

/// A value without its padding.
pub(crate) fn label(value: &[u8]) -> String {
    let value = proto::read_paths::column(value).unwrap_or(value);
    let unpadded = value.iter().rposition(|byte| *byte != PADDING).map_or(0, |last| last + 1);
    String::from_utf8_lossy(&value[..unpadded.min(40)]).into_owned()
}

/// The job of the client with this name.
pub(crate) fn job(episode: &Episode, client: &Client, client_name: &str, keys: &Keys) -> Job {
    let mode = match client.kind {
        Kind::Optimistic => Mode::Optimistic,
        Kind::Pessimistic => Mode::Pessimistic,
        Kind::Latest => Mode::Latest,
        Kind::Gc => {
            let ranges: BTreeSet<_> = episode.keys().map(|key| keys.range(key)).collect();
            return Job::Gc(Vec::from_iter(ranges), client.options.clone());
        }
    };
    let mut script = Script { mode, options: client.options.clone(), ..Script::default() };
    if client.kind == Kind::Latest {
        let key = client.statements.first().map_or(KeyName::FIRST, |it| it.key);
        script.statements.push(Statement::Step(Step::Read(keys.key(key))));
        script.options.remove(&TransactionOption::CheckTsReads);
        return Job::Transaction(script);
    }
    script.rolls_back = client.rolls_back;
    let is_pessimistic = client.kind == Kind::Pessimistic;
    if is_pessimistic {
        script.options.remove(&TransactionOption::Pipelined);
    }
    let is_pipelined = script.options.contains(&TransactionOption::Pipelined);
    let mut done: Vec<(Op, KeyName)> = Vec::new();
    for (position, statement) in client.statements.iter().enumerate() {
        let (name, key) = (statement.key, keys.key(statement.key));
        let is_index = episode.index == Some(name);
        let had = |ops: &[Op]| done.iter().any(|(op, key)| ops.contains(op) && *key == name);
        let op = match statement.op {
            Op::Scan | Op::ReverseScan if is_pipelined => Op::Read,
            op @ (Op::Read | Op::Scan | Op::ReverseScan | Op::Flush) => op,
            _ if is_index => Op::Write,
            _ if had(&[Op::SharedLock]) || had(&[Op::AssertAbsent]) => continue,
            Op::Delete if had(&[Op::Insert]) && !is_pessimistic => continue,
            Op::AssertAbsent if is_pessimistic => Op::Insert,
            Op::AssertAbsent if done.iter().any(|(_, key)| *key == name) => continue,
            // Writing the index would have to upgrade the lock.
            Op::SharedLock if name == KeyName::FIRST && episode.index.is_some() => Op::Lock,
            op => op,
        };
        let label = format!("{client_name}.{}", position + 1).into_bytes();
        let value = keys.value(episode.table, label, statement.long);
        let has_row = done.iter().any(|it| matches!(it, (Op::Write | Op::Insert, KeyName::FIRST)));
        if is_index && op == Op::Write && !has_row {
            let row = Step::Write(keys.key(KeyName::FIRST), value.clone());
            script.statements.push(Statement::Step(row));
            done.push((Op::Write, KeyName::FIRST));
        }
        done.push((op, name));
        let step = match op {
            Op::Read => Step::Read(key),
            Op::Scan | Op::ReverseScan => {
                let (start, end) = keys.range(name);
                Step::Scan(Box::new(Scan { start, end, limit: 0, reverse: op == Op::ReverseScan }))
            }
            Op::ReadLocked => Step::ReadLocked(key),
            Op::Write if is_index && is_pessimistic => Step::WriteUnlocked(key, value),
            Op::Write => Step::Write(key, value),
            Op::Delete => Step::Delete(key),
            Op::Insert => Step::Insert(key, value),
            Op::AssertAbsent => Step::AssertAbsent(key),
            Op::Lock => Step::Lock(key),
            Op::SharedLock | Op::LockIfExists | Op::Attempt | Op::Flush => {
                add_hidden(&mut script.statements, op, key);
                continue;
            }
        };
        script.statements.push(Statement::Step(step));
    }
    Job::Transaction(script)
}

/// Adds a statement that is no step of a history. Consecutive attempts become one.
fn add_hidden(statements: &mut Vec<Statement>, op: Op, key: Key) {
    match (op, statements.last_mut()) {
        (Op::Attempt, Some(Statement::Attempt(keys))) => keys.push(key),
        (Op::Attempt, _) => statements.push(Statement::Attempt(vec![key])),
        (Op::SharedLock, _) => statements.push(Statement::SharedLock(key)),
        (Op::LockIfExists, _) => statements.push(Statement::LockIfExists(key)),
        _ => statements.push(Statement::Flush),
    }
}

/// A script as a history shows it.
pub(crate) fn in_history(script: &Script) -> Transaction {
    let step = |statement: &Statement| match statement {
        Statement::Step(step) => Some(step.clone()),
        Statement::SharedLock(key) => Some(Step::Lock(key.clone())),
        _ => None,
    };
    let steps = script.statements.iter().filter_map(step).collect();
    Transaction { mode: script.mode, steps, ..Transaction::default() }
}

/// What a transaction leaves in each key that it writes, if it commits.
pub(crate) fn writes(transaction: &Transaction, keys: &Keys) -> BTreeMap<KeyName, Option<String>> {
    let writes = transaction.steps.iter().filter(|step| step.is_write());
    let named = |step: &Step| Some((keys.name(step.key())?, step.value().map(|it| label(it))));
    writes.filter_map(named).collect()
}
