//! A seeded Percolator on one store, which records a history and knows which responses were wrong.

use histories::{
    Answer, Attempt, Committed, Event, Key, Mode, Operation, Outcome, Process, Scan, Seen, Step,
    Transaction, Value, What,
};
use std::collections::BTreeMap;

const CLIENTS: usize = 4;
const KEYS: u64 = 4;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bug {
    ReadsPassLocks,
    ReadsNewest,
    ReadsOldest,
    MaxTsIgnored,
    CommitTsTooHigh,
    ConflictUnchecked,
    LockForgotten,
    FailsAfterCommit,
    WriteLost,
    PdGoesBack,
}

/// A transaction as it really ran, whatever its client learned.
#[derive(Debug, Clone, Default)]
pub struct Real {
    pub request: Transaction,
    pub answer: Committed,
    pub invoked: u64,
    pub acknowledged: Option<u64>,
    pub prewritten: u64,
    pub reads: Vec<RealRead>,
    pub has_failed: bool,
    pub is_guilty: bool,
    phase: usize,
    buffer: BTreeMap<Key, Vec<Value>>,
    attempts: Vec<Attempt>,
}

#[derive(Debug, Clone)]
pub struct RealRead {
    pub key: Key,
    pub at: u64,
    /// The commit-ts of the version that it got, or 0.
    pub version: u64,
}

#[derive(Default)]
pub struct Model {
    pub events: Vec<Event>,
    pub all: Vec<Real>,
    pub is_two_phase: bool,
    bug: Option<Bug>,
    seed: u64,
    random: u64,
    now: u64,
    pd: u64,
    max_ts: u64,
    versions: BTreeMap<Key, BTreeMap<u64, Vec<Value>>>,
    last_commits: BTreeMap<Key, u64>,
    locks: BTreeMap<Key, usize>,
}

impl Model {
    /// The seed also selects async commit, lists, repeated values, transfers, and what is recorded.
    pub fn run(seed: u64, bug: Option<Bug>) -> Self {
        let is_two_phase = seed.is_multiple_of(2);
        let mut it = Self { seed, random: seed, bug, pd: 1_000, is_two_phase, ..Self::default() };
        let mut open = [None; CLIENTS];
        for now in 1..600 {
            it.now = 2 * now;
            let client = it.below(CLIENTS as u64) as usize;
            let Some(number) = open[client] else {
                open[client] = Some(it.invoke());
                continue;
            };
            let mut txn = std::mem::take(&mut it.all[number]);
            if let Some(commits) = it.advance(number, &mut txn) {
                it.complete(number, &mut txn, commits);
                open[client] = None;
            }
            it.all[number] = txn;
        }
        it
    }

    fn below(&mut self, bound: u64) -> u64 {
        self.random = self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.random >> 33) % bound
    }

    fn strikes(&mut self, bug: Bug, txn: &mut Real) -> bool {
        let strikes = self.bug == Some(bug) && self.below(4) == 0;
        txn.is_guilty |= strikes;
        strikes
    }

    fn timestamp(&mut self, txn: &mut Real) -> u64 {
        self.pd += 10;
        // A history shows a low timestamp only after a higher one was acknowledged.
        self.pd - if self.now > 400 && self.strikes(Bug::PdGoesBack, txn) { 905 } else { 0 }
    }

    fn record(&mut self, number: usize, what: What, attempts: Vec<Attempt>) {
        let (index, process) = (self.events.len() as u64, Process::Client(number as u64));
        self.events.push(Event { index, time_ns: self.now, process, what, error: None, attempts });
    }

    fn has_lists(&self) -> bool {
        self.seed.is_multiple_of(3)
    }

    fn invoke(&mut self) -> usize {
        let mode = match self.below(8) {
            0 => Mode::Stale(1),
            1..4 => Mode::Pessimistic,
            _ => Mode::Optimistic,
        };
        let (mut steps, repeats) = (Vec::new(), self.seed % 3 == 1);
        for at in 0..=self.below(3) {
            let key = vec![b'a' + self.below(KEYS) as u8];
            let value =
                if repeats { self.below(3) } else { 10 * self.now + at }.to_string().into_bytes();
            if self.seed % 9 > 4 && self.seed % 3 == 2 && mode != Mode::Stale(1) {
                steps.extend([Step::ReadLocked(key.clone()), Step::Write(key, value)]);
                continue;
            }
            steps.push(match self.below(if mode == Mode::Stale(1) { 3 } else { 8 }) {
                0 if !self.has_lists() => {
                    let (limit, reverse) = (self.below(3) as u32, self.below(2) == 0);
                    Step::Scan(Box::new(Scan { start: key, end: Vec::new(), limit, reverse }))
                }
                0..3 => Step::Read(key),
                3 => Step::ReadLocked(key),
                _ if self.has_lists() => Step::Append(key, value),
                4 if repeats => Step::Delete(key),
                _ => Step::Write(key, value),
            });
        }
        let (number, request) =
            (self.all.len(), Transaction { mode, steps, ..Transaction::default() });
        self.record(
            number,
            What::Invoke(Operation::Transaction(request.clone().into())),
            Vec::new(),
        );
        self.all.push(Real { request, invoked: self.now, ..Real::default() });
        number
    }

    /// Takes a transaction's next phase. At its end, returns true if it committed.
    fn advance(&mut self, number: usize, txn: &mut Real) -> Option<bool> {
        let steps = txn.request.steps.clone();
        let keys: Vec<&Key> = steps.iter().filter(|it| locks(it)).map(Step::key).collect();
        let (begin_ns, end_ns) = (self.now, self.now + 1);
        let attempt = Attempt { store: Some(1), region: Some(1), begin_ns, end_ns, error: None };
        match txn.phase.checked_sub(steps.len() + 1) {
            None if txn.phase == 0 => {
                let is_stale = txn.request.mode == Mode::Stale(1);
                txn.answer.start_ts =
                    Some(if is_stale { self.pd - 45 } else { self.timestamp(txn) });
            }
            None => {
                let step = &steps[txn.phase - 1];
                let is_locking = txn.request.mode == Mode::Pessimistic && locks(step);
                if is_locking
                    && !self.strikes(Bug::LockForgotten, txn)
                    && !self.lock(number, step.key())
                {
                    return Some(false);
                }
                txn.attempts.push(attempt);
                self.execute(txn, step, is_locking)?;
            }
            Some(0) if !keys.is_empty() => {
                txn.attempts.push(attempt);
                if !self.prewrite(number, txn, &keys) {
                    return Some(false);
                }
            }
            Some(1) if self.is_two_phase => txn.answer.commit_ts = Some(self.timestamp(txn)),
            Some(1) => {}
            Some(2) => {
                txn.attempts.extend(self.is_two_phase.then_some(attempt));
                let is_torn = txn.buffer.len() > 1 && self.strikes(Bug::WriteLost, txn);
                for key in keys.iter().copied().filter(|it| !is_torn || *it == keys[0]) {
                    let ts = txn.answer.commit_ts?;
                    let last = self.last_commits.entry(key.clone()).or_default();
                    *last = ts.max(*last);
                    let version = txn.buffer.get(key).map(|it| (ts, it.clone()));
                    self.versions.entry(key.clone()).or_default().extend(version);
                }
                self.locks.retain(|_, it| *it != number);
            }
            Some(_) => return Some(true),
        }
        txn.phase += 1;
        None
    }

    fn lock(&mut self, number: usize, key: &Key) -> bool {
        *self.locks.entry(key.clone()).or_insert(number) == number
    }

    fn prewrite(&mut self, number: usize, txn: &mut Real, keys: &[&Key]) -> bool {
        let newest = keys.iter().filter_map(|it| self.last_commits.get(*it)).max().copied();
        let conflicts = txn.request.mode == Mode::Optimistic && newest > txn.answer.start_ts;
        if conflicts && !self.strikes(Bug::ConflictUnchecked, txn)
            || !keys.iter().all(|it| self.lock(number, it))
        {
            return false;
        }
        txn.prewritten = self.now;
        if !self.is_two_phase {
            let max_ts = if self.strikes(Bug::MaxTsIgnored, txn) { 0 } else { self.max_ts };
            let step = if self.strikes(Bug::CommitTsTooHigh, txn) { 101 } else { 1 };
            txn.answer.commit_ts = txn.answer.start_ts.max(newest).map(|it| it.max(max_ts) + step);
            txn.is_guilty |= txn.answer.commit_ts > Some(self.pd + 10);
        }
        true
    }

    /// Returns `None` if a read has to wait for a lock.
    fn execute(&mut self, txn: &mut Real, step: &Step, is_locking: bool) -> Option<()> {
        match step {
            Step::Scan(scan) => {
                let mut pairs = Vec::new();
                for key in (scan.start[0]..b'a' + KEYS as u8).map(|it| vec![it]) {
                    pairs.extend(self.read(txn, &key, false)?.pop().map(|it| (key, it)));
                }
                if scan.reverse {
                    pairs.reverse();
                }
                pairs.truncate(if scan.limit == 0 { usize::MAX } else { scan.limit as usize });
                txn.answer.seen.push(Seen::Pairs(pairs));
            }
            Step::Read(key) | Step::ReadLocked(key) => {
                let mut list = self.read(txn, key, is_locking)?;
                txn.answer.seen.push(if self.has_lists() {
                    Seen::List(list)
                } else {
                    Seen::Value(list.pop())
                });
            }
            _ => {
                let mut list = if self.has_lists() {
                    self.read(txn, step.key(), is_locking)?
                } else {
                    Vec::new()
                };
                list.extend(step.value().cloned());
                txn.buffer.insert(step.key().clone(), list);
            }
        }
        Some(())
    }

    fn read(&mut self, txn: &mut Real, key: &Key, is_locking: bool) -> Option<Vec<Value>> {
        if let Some(own) = txn.buffer.get(key) {
            return Some(own.clone());
        }
        let is_locked = self.locks.get(key).is_some_and(|it| self.all[*it].prewritten > 0);
        if is_locked && !self.strikes(Bug::ReadsPassLocks, txn) {
            return None;
        }
        let start_ts = txn.answer.start_ts?;
        self.max_ts = self.max_ts.max(start_ts);
        let ts =
            if is_locking || self.strikes(Bug::ReadsNewest, txn) { u64::MAX } else { start_ts };
        let is_oldest = self.strikes(Bug::ReadsOldest, txn);
        let mut visible = self.versions.entry(key.clone()).or_default().range(..=ts);
        let found = if is_oldest { visible.next() } else { visible.next_back() };
        txn.reads.push(RealRead {
            key: key.clone(),
            at: self.now,
            version: found.map_or(0, |it| *it.0),
        });
        Some(found.map_or_default(|it| it.1.clone()))
    }

    fn complete(&mut self, number: usize, txn: &mut Real, commits: bool) {
        self.locks.retain(|_, it| *it != number);
        let outcome = if self.below(8) == 0 || txn.is_guilty && self.bug == Some(Bug::WriteLost) {
            Outcome::Info
        } else if !commits || self.strikes(Bug::FailsAfterCommit, txn) {
            txn.has_failed = true;
            Outcome::Fail
        } else {
            txn.acknowledged = Some(self.now);
            let mut answer = txn.answer.clone();
            if self.seed.is_multiple_of(7)
                && self.bug.is_none_or(|it| it == Bug::ReadsOldest)
                && !self.has_lists()
            {
                (answer.start_ts, answer.commit_ts) = (None, None);
            }
            Outcome::Ok(Answer::Committed(Box::new(answer)))
        };
        let attempts = if self.seed.is_multiple_of(5) { Vec::new() } else { txn.attempts.clone() };
        self.record(
            number,
            What::Complete(Operation::Transaction(txn.request.clone().into()), outcome),
            attempts,
        );
    }
}

pub fn locks(step: &Step) -> bool {
    step.is_write() || matches!(step, Step::ReadLocked(_))
}
