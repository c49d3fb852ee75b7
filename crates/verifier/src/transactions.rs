//! Transactions: an order of their starts and commits, and what each saw along it.
//!
//! In: transactions with their answers, and a proof. Out: nothing, or the first error.
//!
//! Snapshot isolation is exactly this: each transaction has a start and a later commit, sees what
//! had been committed at its start, and commits only if nobody wrote its keys in between. A
//! pessimistic one locks what it writes, so others may have written that after its start; what it
//! read with a lock is the state at its commit. Real time: a transaction sees what had been
//! acknowledged before it was invoked, unless it reads the past. A read at the maximum timestamp is
//! ordered in real time only with the accesses to its own key ([`keys`], [`latest`]).
//!
//! Some transactions without an order prove that all have none ([`Transactions::only`]): take away
//! the others' writes and whoever may have seen them, and an order of all would be one of these.

mod keys;
mod latest;
mod steps;
mod unexplained;

use histories::{Committed, Key, Mode, Seen, Step, Transaction, Value};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

/// The proof of the verdict on all transactions. They are named by the events that invoked them.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TransactionsProof {
    /// Each starts where it is named first, and commits where it is named again.
    Order(Vec<u64>),
    /// Such an order, but nobody has to see what was acknowledged.
    OrderWithoutRealTime(Vec<u64>),
    /// These have no order.
    NoOrder(Vec<u64>),
    /// These have no order that is that of their timestamps.
    NotInTimestampOrder(Vec<u64>),
    /// This one read a value that its key cannot have had at that timestamp.
    UnexplainedRead(u64),
    /// There is none.
    Unproved(serde::de::IgnoredAny),
}

/// A transaction that committed, or may have.
#[derive(Debug, Clone)]
struct Txn {
    invoked: u64,
    returned: Option<u64>,
    mode: Mode,
    start_ts: Option<u64>,
    commit_ts: Option<u64>,
    /// Its steps; a read has what it saw, if that is known.
    steps: Vec<(Step, Option<Seen>)>,
    gaps: Vec<steps::Gap>,
    /// True if a scan of it is wrong in every state.
    is_impossible: bool,
}

/// All transactions but those that failed, by the events that invoked them.
#[derive(Debug, Clone, Default)]
pub struct Transactions(BTreeMap<u64, Txn>);

/// The content of each key; absent ones have none.
type State<'a> = BTreeMap<&'a Key, Vec<&'a Value>>;

impl Transactions {
    /// Adds a transaction that committed, or whose outcome is unknown if it has no answer.
    pub fn add(
        &mut self,
        (event, invoked): (u64, u64),
        request: &Transaction,
        end: Option<(u64, &Committed)>,
    ) {
        let answer = end.map(|(_, answer)| answer);
        let steps = request.steps_seen(answer).map(|(step, seen)| (step.clone(), seen.cloned()));
        let answer = answer.filter(|_| request.mode != Mode::Latest);
        let txn = Txn {
            invoked,
            returned: end.map(|(returned, _)| returned),
            mode: request.mode,
            start_ts: answer.and_then(|it| it.start_ts),
            commit_ts: answer.and_then(|it| it.commit_ts),
            steps: steps.collect(),
            gaps: Vec::new(),
            is_impossible: false,
        };
        self.0.insert(event, txn);
    }

    /// Returns true if there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Walks along an order of all.
    pub fn walk(&self, order: &[u64], real_time: bool) -> Result<(), String> {
        self.respect_locks()?;
        self.share_snapshots()?;
        let (mut now, mut state) = (0, State::new());
        // The transactions that have begun, and for each key the place of its last commit and the
        // last time of one.
        let mut begun: HashMap<u64, usize> = HashMap::new();
        let mut written: HashMap<&Key, (usize, Option<u64>)> = HashMap::new();
        // At one timestamp, commits come before starts.
        let mut clock = (0, false);
        let mut committed = HashSet::new();
        for (place, event) in order.iter().enumerate() {
            let txn = self.0.get(event).filter(|_| !committed.contains(event));
            let txn = txn.ok_or_else(|| {
                format!("event {event} is not a transaction, or appears too often")
            })?;
            let rejection = |why: &str| Err(format!("the transaction of event {event} {why}"));
            let start = begun.get(event);
            let timestamp = if start.is_none() { txn.start_ts } else { txn.commit_ts };
            let moment = timestamp.map_or(clock, |ts| (ts, start.is_none()));
            if moment < clock {
                return rejection("has an earlier timestamp than one before it");
            }
            clock = moment;
            let Some(start) = start else {
                begun.insert(*event, place);
                if real_time && !matches!(txn.mode, Mode::Stale(_) | Mode::Latest) {
                    now = now.max(txn.invoked);
                }
                if !txn.sees(&state, false) {
                    return rejection("read a different value than the order gives at its start");
                }
                continue;
            };
            if txn.mode != Mode::Latest && txn.returned.is_some_and(|returned| returned < now) {
                return rejection("completed before its position in the order");
            }
            if txn.exclusive().any(|key| written.get(key).is_some_and(|(last, _)| last > start)) {
                return rejection("wrote or locked a key that was written since its start");
            }
            let at_once =
                |key| written.get(key).is_some_and(|(_, ts)| ts.is_some() && *ts == timestamp);
            if txn.writes().any(at_once) {
                return rejection("wrote a key at the same timestamp as another transaction");
            }
            if !txn.sees(&state, true) {
                return rejection("read a different value than the order gives at its commit");
            }
            txn.write(&mut state);
            for key in txn.writes() {
                // One without a timestamp does not hide that of the one before it.
                let before = written.get(key).and_then(|(_, ts)| *ts);
                written.insert(key, (place, txn.commit_ts.or(before)));
            }
            committed.insert(*event);
        }
        match self
            .0
            .iter()
            .find(|(event, txn)| txn.returned.is_some() && !committed.contains(*event))
        {
            Some((event, _)) => {
                Err(format!("the transaction of event {event} is missing from the order"))
            }
            None if real_time => {
                self.are_linearizable_by_key(order)?;
                self.order_gaps_with_latest_reads(order)
            }
            None => Ok(()),
        }
    }

    /// Takes some transactions, without what they may have seen of the others.
    pub fn only(&self, some: &[u64]) -> Self {
        let some: BTreeSet<u64> = some.iter().copied().collect();
        let mut by_others: HashSet<(&Key, Option<&Value>)> = HashSet::new();
        let mut replaced: HashSet<&Key> = HashSet::new();
        for (_, txn) in self.0.iter().filter(|(event, _)| !some.contains(event)) {
            for (step, _) in &txn.steps {
                match step {
                    Step::Write(key, value) => {
                        by_others.insert((key, Some(value)));
                        replaced.insert(key);
                    }
                    Step::Delete(key) => {
                        by_others.insert((key, None));
                        replaced.insert(key);
                    }
                    Step::Append(key, value) => {
                        by_others.insert((key, Some(value)));
                    }
                    _ => {}
                }
            }
        }
        let mut by_these: HashSet<(&Key, &Value)> = HashSet::new();
        for txn in some.iter().filter_map(|event| self.0.get(event)) {
            for (step, _) in &txn.steps {
                if let Step::Write(key, value) | Step::Append(key, value) = step {
                    by_these.insert((key, value));
                }
            }
        }
        let alone = |step: &Step, seen: &Option<Seen>| -> Option<Seen> {
            let key = step.key();
            match seen.as_ref()? {
                Seen::Value(value) => {
                    let is_of_others = by_others.contains(&(key, value.as_ref()));
                    (!is_of_others).then(|| Seen::Value(value.clone()))
                }
                Seen::Pairs(_) => None,
                Seen::List(_) if replaced.contains(key) => None,
                Seen::List(list) => {
                    // An element that two appended may be of either.
                    let of_others = |value: &&Value| by_others.contains(&(key, Some(*value)));
                    let is_clear =
                        !list.iter().filter(of_others).any(|it| by_these.contains(&(key, it)));
                    let rest = list.iter().filter(|value| !of_others(value)).cloned().collect();
                    is_clear.then_some(Seen::List(rest))
                }
            }
        };
        let taken = some.iter().filter_map(|event| Some((*event, self.0.get(event)?)));
        let taken = taken.map(|(event, txn)| {
            let steps = txn.steps.iter().map(|(step, seen)| (step.clone(), alone(step, seen)));
            (event, Txn { steps: steps.collect(), gaps: Vec::new(), ..txn.clone() })
        });
        Self(taken.collect())
    }

    /// Checks that no order of these transactions explains their answers, by trying all; with
    /// `by_timestamps`, all that agree with the timestamps that there are.
    pub(crate) fn has_no_order(&self, by_timestamps: bool) -> Result<(), String> {
        const TRANSACTIONS_MAX: usize = 32;
        const STATES_MAX: usize = 1_000_000;
        if self.share_snapshots().is_err() {
            return Ok(());
        }
        let all: Vec<&Txn> = self.0.values().collect();
        if all.len() > TRANSACTIONS_MAX {
            return Err(format!("{} transactions are too many to try every order", all.len()));
        }
        let known = (0..all.len()).filter(|at| all[*at].returned.is_some());
        let known: u64 = known.map(|at| 1 << at).sum();
        let conflicts: Vec<u64> = all.iter().map(|txn| txn.conflicts(&all)).collect();
        let mut seen = HashSet::new();
        let mut open = vec![(0_u64, 0_u64, State::new())];
        while let Some((begun, done, state)) = open.pop() {
            if done & known == known {
                return Err("the transactions have a valid order".to_owned());
            }
            if !seen.insert((begun, done, state.clone())) {
                continue;
            }
            if seen.len() > STATES_MAX {
                return Err("the transactions have too many orders to try them all".to_owned());
            }
            let is_in = |set: u64, at: usize| set & (1 << at) != 0;
            let waits =
                (0..all.len()).filter(|at| !is_in(done, *at) && all[*at].mode != Mode::Latest);
            let first_return = waits.filter_map(|at| all[at].returned).min();
            for (at, txn) in all.iter().enumerate().filter(|(at, _)| !is_in(done, *at)) {
                let waits_for = |(other, it): (usize, &&Txn)| {
                    let follows = |at_commit| {
                        let timestamps =
                            it.timestamp(at_commit).zip(txn.timestamp(is_in(begun, at)));
                        txn.follows(is_in(begun, at), it, at_commit)
                            || by_timestamps && timestamps.is_some_and(|(other, own)| other < own)
                    };
                    !is_in(begun, other) && follows(false) || !is_in(done, other) && follows(true)
                };
                if all.iter().enumerate().any(waits_for) {
                    continue;
                }
                if !is_in(begun, at) {
                    // It sees what was acknowledged before it was invoked.
                    let is_late = first_return.is_some_and(|returned| returned < txn.invoked);
                    if (!is_late || matches!(txn.mode, Mode::Stale(_) | Mode::Latest))
                        && txn.sees(&state, false)
                    {
                        open.push((begun | 1 << at, done, state.clone()));
                    }
                    continue;
                }
                if !txn.sees(&state, true) {
                    continue;
                }
                // Others that have begun, and need a key that this one writes, cannot commit now.
                let failing = conflicts[at] & begun & !done & !(1 << at);
                if failing & known == 0 {
                    let mut state = state.clone();
                    txn.write(&mut state);
                    open.push((begun, done | failing | 1 << at, state));
                }
            }
        }
        Ok(())
    }

    /// Checks that no order which agrees with the timestamps explains the answers.
    pub(crate) fn are_not_in_timestamp_order(&self) -> Result<(), String> {
        let mut commits = HashSet::new();
        let commits_twice = self.0.values().any(|txn| {
            let keys: HashSet<&Key> = txn.writes().collect();
            txn.commit_ts.is_some_and(|ts| keys.into_iter().any(|key| !commits.insert((key, ts))))
        });
        if commits_twice || self.respect_locks().is_err() {
            return Ok(());
        }
        self.has_no_order(true)
    }
}

impl Txn {
    /// The timestamp of its start or commit. At one timestamp, commits come before starts.
    fn timestamp(&self, at_commit: bool) -> Option<(u64, bool)> {
        Some((if at_commit { self.commit_ts? } else { self.start_ts? }, !at_commit))
    }

    fn writes(&self) -> impl Iterator<Item = &Key> {
        self.steps.iter().filter(|(step, _)| step.is_write()).map(|(step, _)| step.key())
    }

    /// The keys that nobody else may write between its start and its commit. A pessimistic
    /// transaction locks keys later.
    fn exclusive(&self) -> impl Iterator<Item = &Key> {
        let held = self.steps.iter().filter(|(step, _)| !matches!(step, Step::Read(_)));
        let is_pessimistic = self.mode == Mode::Pessimistic;
        held.filter(move |_| !is_pessimistic).map(|(step, _)| step.key())
    }

    /// A bit for each of these transactions that needs a key which this one writes.
    fn conflicts(&self, all: &[&Self]) -> u64 {
        let written: HashSet<&Key> = self.writes().collect();
        let needs_one = |at: &usize| all[*at].exclusive().any(|key| written.contains(key));
        (0..all.len()).filter(needs_one).map(|at| 1 << at).sum()
    }

    /// Returns true if the reads at its start, or those at its commit, saw this state with its own
    /// writes.
    fn sees(&self, state: &State<'_>, at_commit: bool) -> bool {
        let mut own: BTreeMap<&Key, (bool, Vec<&Value>)> = BTreeMap::new();
        let is_empty = |gap: &steps::Gap| {
            let later = state.range::<&Key, _>(&gap.start..).map(|(key, _)| *key);
            let mut within = later.take_while(|key| gap.end.as_ref().is_none_or(|end| *key < end));
            within.all(|key| gap.except.contains(key))
        };
        if self.is_impossible || !at_commit && !self.gaps.iter().all(is_empty) {
            return false;
        }
        self.steps.iter().all(|(step, seen)| {
            match step {
                Step::Write(key, value) => drop(own.insert(key, (true, vec![value]))),
                Step::Delete(key) => drop(own.insert(key, (true, Vec::new()))),
                Step::Append(key, value) => own.entry(key).or_default().1.push(value),
                Step::Read(key) | Step::ReadLocked(key) => {
                    let (is_replaced, own) = own.get(key).cloned().unwrap_or_default();
                    let is_locked = matches!(step, Step::ReadLocked(_)) || !own.is_empty();
                    let looks_at_commit =
                        self.mode == Mode::Pessimistic && is_locked && !is_replaced;
                    let Some(seen) = seen.as_ref().filter(|_| looks_at_commit == at_commit) else {
                        return true;
                    };
                    let before = state.get(key).filter(|_| !is_replaced);
                    let there = before.into_iter().flatten().copied().chain(own);
                    return match seen {
                        Seen::Value(value) => there.eq(value.iter()),
                        Seen::List(list) => there.eq(list.iter()),
                        Seen::Pairs(_) => false,
                    };
                }
                // A lock sees nothing, and the other steps were simplified.
                _ => {}
            }
            true
        })
    }

    fn write<'a>(&'a self, state: &mut State<'a>) {
        for (step, _) in &self.steps {
            match step {
                Step::Write(key, value) => drop(state.insert(key, vec![value])),
                Step::Delete(key) => drop(state.remove(key)),
                Step::Append(key, value) => state.entry(key).or_default().push(value),
                _ => {}
            }
        }
    }
}
