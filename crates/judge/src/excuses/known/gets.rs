//! The gets and writes of a history's transactions, for the known bugs that make a get wrong.
//!
//! A recogniser names the gets that its bug explains. The history is then checked without them.

use checker::{Collector, Options, TransactionsVerdict};
use histories::{
    Answer, Committed, Event, Key, Mode, Operation, Outcome, Seen, Step, Transaction, Value, What,
};
use std::collections::BTreeMap;

/// A transaction that did not fail.
pub(super) struct Call<'a> {
    /// The positions of its events. They give no order, since a read is recorded when it completes.
    pub events: [usize; 2],
    pub invoked_ns: u64,
    /// `u64::MAX` if its outcome is unknown.
    pub completed_ns: u64,
    pub transaction: &'a Transaction,
    pub committed: Option<&'a Committed>,
}

/// A write of a key. The value of a list is its last element.
pub(super) struct Version<'a> {
    /// For a write of unknown outcome, the lowest timestamp at which it was read.
    pub commit_ts: u64,
    pub value: Option<&'a Value>,
    /// What its client was told, if it was acknowledged.
    pub committed: Option<&'a Committed>,
    pub invoked_ns: u64,
    /// The time of the first event that acknowledged or returned it.
    pub visible_ns: u64,
}

pub(super) fn calls(events: &[Event]) -> Vec<Call<'_>> {
    let (mut open, mut calls) = (BTreeMap::new(), Vec::new());
    for (at, event) in events.iter().enumerate() {
        match &event.what {
            What::Invoke(Operation::Transaction(transaction)) => {
                let call = Call {
                    events: [at; 2],
                    invoked_ns: event.time_ns,
                    completed_ns: u64::MAX,
                    transaction,
                    committed: None,
                };
                open.insert(event.process, call);
            }
            What::Complete(_, outcome) => match (open.remove(&event.process), outcome) {
                (Some(call), Outcome::Ok(Answer::Committed(committed))) => {
                    calls.push(Call {
                        events: [call.events[0], at],
                        completed_ns: event.time_ns,
                        committed: Some(committed),
                        ..call
                    });
                }
                (Some(call), Outcome::Info) => calls.push(call),
                _ => {}
            },
            _ => {}
        }
    }
    calls.extend(open.into_values());
    calls
}

impl<'a> Call<'a> {
    /// The step, key, timestamp and value of each get that went to a store.
    pub fn gets(&self) -> impl Iterator<Item = (usize, &'a Key, u64, Option<&'a Value>)> {
        self.transaction.steps_seen(self.committed).enumerate().filter_map(|(at, step)| {
            let (key, value) = match step {
                // A pessimistic transaction gets this value with its lock.
                (Step::ReadLocked(_), _) if self.transaction.mode != Mode::Optimistic => {
                    return None;
                }
                (read, Some(Seen::Value(value))) => (read.key(), value.as_ref()),
                (read, Some(Seen::List(list))) => (read.key(), list.last()),
                _ => return None,
            };
            let is_own =
                self.transaction.steps[..at].iter().any(|it| it.is_write() && it.key() == key);
            (!is_own).then_some((at, key, self.committed?.start_ts?, value))
        })
    }
}

/// The versions of each key, oldest first.
pub(super) fn versions<'a>(calls: &[Call<'a>]) -> BTreeMap<&'a Key, Vec<Version<'a>>> {
    let mut first_reads = BTreeMap::new();
    for call in calls {
        for (_, key, ts, value) in call.gets().filter(|it| it.3.is_some()) {
            let first = first_reads.entry((key, value)).or_insert((ts, call.completed_ns));
            *first = (first.0.min(ts), first.1.min(call.completed_ns));
        }
    }
    let mut versions: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for call in calls {
        let writes = call.transaction.steps.iter().filter(|it| it.is_write());
        let last: BTreeMap<_, _> = writes.map(|it| (it.key(), it.value())).collect();
        for (key, value) in last {
            let (read_ts, read) = *first_reads.get(&(key, value)).unwrap_or(&(u64::MAX, u64::MAX));
            let commit_ts = call.committed.and_then(|it| it.commit_ts).unwrap_or(read_ts);
            let (invoked_ns, visible_ns) = (call.invoked_ns, call.completed_ns.min(read));
            versions.entry(key).or_default().push(Version {
                commit_ts,
                value,
                committed: call.committed,
                invoked_ns,
                visible_ns,
            });
        }
    }
    for all in versions.values_mut() {
        all.sort_by_key(|it| it.commit_ts);
    }
    versions
}

/// Returns the versions that a get should have seen instead of its value. `None` if no version up to
/// its timestamp has that value.
pub(super) fn missed<'v, 'a>(
    all: &'v [Version<'a>],
    ts: u64,
    value: Option<&Value>,
) -> Option<&'v [Version<'a>]> {
    let due = &all[..all.partition_point(|version| version.commit_ts <= ts)];
    match due.iter().rposition(|version| version.value == value) {
        Some(seen) => Some(&due[seen + 1..]),
        None => value.is_none().then_some(due),
    }
}

/// Removes gets, each given by the position of an event and its step. An event's steps must ascend.
pub(super) fn remove(events: &mut [Event], gets: Vec<(usize, usize)>) {
    for (event, step) in gets.into_iter().rev() {
        remove_get(&mut events[event].what, step);
    }
}

pub(super) fn check(events: &[Event], options: &Options) -> Option<TransactionsVerdict> {
    let mut collector = Collector::new();
    events.iter().try_for_each(|event| collector.observe(event.borrowed())).ok()?;
    checker::check(&collector.finish(), options).transactions
}

fn remove_get(event: &mut What, step: usize) {
    if let What::Complete(Operation::Transaction(it), Outcome::Ok(Answer::Committed(committed))) =
        event
    {
        let read = it.steps.iter().take(step).filter(|it| it.is_read()).count();
        if read < committed.seen.len() {
            committed.seen.remove(read);
        }
    }
    if let What::Invoke(Operation::Transaction(it)) | What::Complete(Operation::Transaction(it), _) =
        event
        && step < it.steps.len()
    {
        it.steps.remove(step);
    }
}
