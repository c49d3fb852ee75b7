//! Collects what the rules need of each transaction: its times, timestamps, reads and writes.
//!
//! Steps mean what they mean to the checker. A value is kept as its hash, and a list as that of its
//! last element, because TiKV stores a list as one value that each append replaces.

use histories::{
    Answer, AnswerRef, Attempt, Committed, EventRef, Key, Mode, Operation, OperationRef,
    OutcomeRef, Process, Scan, Seen, Step, Transaction, Value, WhatRef,
    fault::{ReplicaDifference, ReplicaEntry},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    hash::{DefaultHasher, Hasher},
};

/// The direct client records no more attempts than this.
const ATTEMPTS_MAX: usize = 1_000;
/// TiKV's errors for a request that did not enter the log.
const REFUSALS: [&str; 2] = ["not leader", "proposal dropped"];
/// A transaction with more writes than this has an index of them.
const UNINDEXED_MAX: usize = 32;
/// The hash of no value.
pub(crate) const ABSENT: u64 = 0;

/// The transactions of a history.
#[derive(Debug, Default)]
pub struct TransactionLog {
    /// True if async commit and 1PC are known to be off, so that PD issues every commit-ts.
    pub is_two_phase: bool,
    /// True if keys begin with a value that no transaction wrote.
    pub has_initial_value: bool,
    /// True if the history has later transactions.
    pub is_cut: bool,
    /// The writes of committed transactions that have no commit record, by invocation and key.
    pub missing_commits: Vec<(u64, Key)>,
    /// In the order of their invocations.
    pub(crate) all: Vec<Txn>,
    pub(crate) keys: BTreeMap<Key, usize>,
    /// For each element of a list that was read, what preceded it.
    pub(crate) predecessors: BTreeMap<State, Predecessor>,
    /// The keys whose lists are not identified by their last elements.
    pub(crate) garbled: BTreeSet<usize>,
    open: BTreeMap<Process, usize>,
}

#[derive(Debug, Default)]
pub(crate) struct Txn {
    pub event: u64,
    pub mode: Mode,
    pub invoke_ns: u64,
    pub acknowledged_ns: Option<u64>,
    pub has_failed: bool,
    pub start_ts: Option<u64>,
    pub for_update_ts: Option<u64>,
    pub commit_ts: Option<u64>,
    /// All its reads had been served by then.
    pub read_by_ns: u64,
    /// It sent no prewrite before then.
    pub prewrite_from_ns: u64,
    /// The store that served all its requests before the commit, if one did.
    pub reading_store: Option<u64>,
    pub writes: Vec<Write>,
    /// The place of each key's last write, if there are many.
    pub last_writes: BTreeMap<usize, usize>,
    pub locks: Vec<usize>,
    /// Its reads of what others wrote.
    pub reads: Vec<Read>,
    pub scans: Vec<Scanned>,
}

/// A key's number with the hash of a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct State {
    pub key: usize,
    pub value: u64,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Write {
    pub state: State,
    pub is_append: bool,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Read {
    pub state: State,
    /// True if it took a pessimistic lock, and so must see the state just before its commit.
    pub is_locking: bool,
    pub via: Via,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Via {
    Get,
    Scan,
    AbsenceCheck,
    /// An append read the list, as this transaction's later read shows.
    Append(usize),
}

/// The range that a scan covered. Its keys were absent, except those in `others`.
#[derive(Debug)]
pub(crate) struct Scanned {
    pub start: Key,
    pub end: Option<Key>,
    /// The keys that it returned, and those in it that its transaction had written. Sorted.
    pub others: Vec<usize>,
}

#[derive(Debug)]
pub(crate) struct Predecessor {
    pub value: u64,
    /// The number of elements up to it.
    pub position: usize,
    pub reader: usize,
}

impl TransactionLog {
    /// Takes the next event of a history.
    pub fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        match event.what {
            WhatRef::Invoke(OperationRef::Other(Operation::Transaction(it))) => {
                self.open.insert(event.process, self.all.len());
                let writes = it.steps.iter().filter(|it| it.is_write()).map(|it| Write {
                    state: self.state(it.key(), it.value()),
                    is_append: matches!(it, Step::Append(..)),
                });
                let mut txn = Txn {
                    event: event.index,
                    mode: it.mode,
                    invoke_ns: event.time_ns,
                    writes: writes.collect(),
                    ..Txn::default()
                };
                if txn.writes.len() > UNINDEXED_MAX {
                    txn.last_writes.extend(txn.writes.iter().map(|write| write.state.key).zip(0..));
                }
                self.all.push(txn);
            }
            WhatRef::Complete(OperationRef::Other(Operation::Transaction(it)), outcome) => {
                let Some(own) = self.open.remove(&event.process) else { return };
                self.all[own].has_failed = outcome == OutcomeRef::Fail;
                if let OutcomeRef::Ok(AnswerRef::Other(Answer::Committed(answer))) = outcome {
                    self.all[own].acknowledge(event.time_ns, answer);
                    self.all[own].narrow_phases(it, attempts);
                    self.add_reads(own, it, answer);
                }
            }
            _ => {}
        }
    }

    /// The writes of a key on which replicas differ. None if later transactions are unknown.
    pub(crate) fn writes_of(&self, difference: &ReplicaDifference) -> Vec<CopiedWrite> {
        let Some(key) = self.keys.get(&difference.key.0).filter(|_| !self.is_cut) else {
            return Vec::new();
        };
        let copies = difference.replicas.iter().map(|it| match &it.1 {
            ReplicaEntry::Absent => Some(ABSENT),
            ReplicaEntry::Value(it) => Some(hash(Some(&it.0))),
            ReplicaEntry::Locked(_) => None,
        });
        let copies: Vec<Option<u64>> = copies.collect();
        let write = |txn: &Txn| {
            let Write { state, is_append } = *txn.written(*key)?;
            Some(CopiedWrite {
                operation: txn.event,
                invoke_ns: txn.invoke_ns,
                acknowledged_ns: txn.acknowledged_ns,
                is_delete: state.value == ABSENT,
                leaves: copies.iter().map(|it| *it == Some(state.value) && !is_append).collect(),
            })
        };
        self.all.iter().filter(|it| !it.has_failed).filter_map(write).collect()
    }

    /// The number of the transaction that an event invoked.
    pub(crate) fn find(&self, event: u64) -> Option<usize> {
        self.all.binary_search_by_key(&event, |it| it.event).ok()
    }

    /// Whether the stores show that a transaction committed, but not all of its writes.
    pub(crate) fn has_missing_commit(&self, txn: usize) -> bool {
        self.missing_commits.iter().any(|(event, _)| self.find(*event) == Some(txn))
    }

    fn state(&mut self, key: &Key, value: Option<&Value>) -> State {
        let next = self.keys.len();
        let known = self.keys.get(key).copied();
        let key = known.unwrap_or_else(|| *self.keys.entry(key.clone()).or_insert(next));
        State { key, value: hash(value) }
    }

    fn add_reads(&mut self, own: usize, request: &Transaction, answer: &Committed) {
        let mut written = BTreeMap::new();
        for (step, seen) in request.steps_seen(Some(answer)) {
            if let (Step::Scan(scan), Some(Seen::Pairs(pairs))) = (step, seen) {
                self.add_scan(own, scan, pairs, &written);
                continue;
            }
            let key = self.state(step.key(), None).key;
            let found = match (step, seen) {
                (Step::Insert(..) | Step::AssertAbsent(_), _) => Some((None, Via::AbsenceCheck)),
                (_, Some(Seen::Value(value))) => Some((value.as_ref(), Via::Get)),
                (_, Some(Seen::List(list))) => {
                    self.add_list(own, key, list);
                    Some((list.last(), Via::Get))
                }
                _ => None,
            };
            let locks = matches!(step, Step::ReadLocked(_) | Step::Insert(..) | Step::Lock(_));
            if let Some((value, via)) = found
                && !written.contains_key(step.key())
            {
                let state = State { key, value: hash(value) };
                let is_locking = locks && request.mode == Mode::Pessimistic;
                self.all[own].reads.push(Read { state, is_locking, via });
            }
            self.all[own].locks.extend(locks.then_some(key));
            written.extend(step.is_write().then_some((step.key(), key)));
        }
    }

    /// Most of a list is known from earlier reads, so it is taken from its end.
    fn add_list(&mut self, reader: usize, key: usize, list: &[Value]) {
        for (at, element) in list.iter().enumerate().rev() {
            let state = State { key, value: hash(Some(element)) };
            let value = hash(list[..at].last());
            if let Some(known) = self.predecessors.get(&state) {
                self.garbled.extend(((known.value, known.position) != (value, at)).then_some(key));
                break;
            }
            self.predecessors.insert(state, Predecessor { value, position: at, reader });
        }
    }

    fn add_scan(
        &mut self,
        own: usize,
        scan: &Scan,
        pairs: &[(Key, Value)],
        written: &BTreeMap<&Key, usize>,
    ) {
        let mut others = Vec::new();
        for (key, value) in pairs {
            let state = self.state(key, Some(value));
            if !written.contains_key(key) {
                self.all[own].reads.push(Read { state, is_locking: false, via: Via::Scan });
                others.push(state.key);
            }
        }
        let (mut start, mut end) = (&scan.start, Some(&scan.end).filter(|it| !it.is_empty()));
        // A scan that reached its limit says nothing of the keys beyond its last pair.
        match pairs.last().filter(|_| scan.limit > 0 && pairs.len() >= scan.limit as usize) {
            Some((last, _)) if scan.reverse => start = start.max(last),
            Some((last, _)) => end = Some(end.map_or(last, |it| it.min(last))),
            None => {}
        }
        let later = written.range::<&Key, _>(start..);
        let covered = later.take_while(|(key, _)| end.is_none_or(|end| **key < end));
        others.extend(covered.map(|(_, number)| *number));
        others.sort_unstable();
        self.all[own].scans.push(Scanned { start: start.clone(), end: end.cloned(), others });
    }
}

impl Txn {
    /// Its last write of a key.
    pub fn written(&self, key: usize) -> Option<&Write> {
        if self.last_writes.is_empty() {
            return self.writes.iter().rfind(|write| write.state.key == key);
        }
        Some(&self.writes[*self.last_writes.get(&key)?])
    }

    pub fn is_historical(&self) -> bool {
        matches!(self.mode, Mode::Stale(_))
    }

    fn acknowledge(&mut self, at_ns: u64, answer: &Committed) {
        self.acknowledged_ns = Some(at_ns);
        self.start_ts = answer.start_ts.filter(|_| self.mode != Mode::Latest);
        (self.for_update_ts, self.commit_ts) = (answer.for_update_ts, answer.commit_ts);
        // Operations with equal times are concurrent.
        (self.read_by_ns, self.prewrite_from_ns) = (at_ns.saturating_add(1), self.invoke_ns);
    }

    /// Attempts do not name their RPCs. But a commit's last one is no read, and no prewrite
    /// precedes the response to a read that is the first step.
    fn narrow_phases(&mut self, request: &Transaction, attempts: &[Attempt]) {
        if attempts.len() >= ATTEMPTS_MAX || attempts.iter().any(|it| it.store.is_none()) {
            return;
        }
        let Some((_, earlier)) = attempts.split_last().filter(|_| self.commit_ts.is_some()) else {
            return;
        };
        let served = || earlier.iter().filter(|it| it.error.is_none());
        self.read_by_ns = served().map(|it| it.end_ns).max().unwrap_or(self.read_by_ns);
        let first = served().next().and_then(|it| it.store);
        self.reading_store = first.filter(|_| served().all(|it| it.store == first));
        let reads_first = matches!(request.steps[..], [Step::Read(_) | Step::ReadLocked(_), ..]);
        let read = earlier.iter().position(|it| it.error.is_none()).filter(|_| reads_first);
        let rest = attempts[read.map_or(0, |at| at + 1)..].iter();
        // A prewrite that timed out may have been applied, unlike one that Raft refused.
        let is_rejected = |it: &&Attempt| {
            it.error.as_ref().is_some_and(|it| REFUSALS.iter().any(|own| it.contains(own)))
        };
        let sent_ns = rest.filter(|it| !is_rejected(it)).map(|it| it.begin_ns).min();
        self.prewrite_from_ns = sent_ns.unwrap_or(self.invoke_ns);
    }
}

fn hash(value: Option<&Value>) -> u64 {
    value.map_or(ABSENT, |value| {
        let mut hasher = DefaultHasher::new();
        hasher.write(value);
        hasher.finish().max(ABSENT + 1)
    })
}

/// A write that did not fail, compared with the copies of a key that differs among replicas.
pub(crate) struct CopiedWrite {
    pub operation: u64,
    pub invoke_ns: u64,
    pub acknowledged_ns: Option<u64>,
    pub is_delete: bool,
    /// For each replica of the difference, whether its copy is what this write leaves.
    pub leaves: Vec<bool>,
}
