//! Tells the bug `merged-gets` from other anomalies.
//!
//! A merged get reads a snapshot that the store took after the get was invoked. So it can miss only
//! writes that no client knew of at that time. The checker shows just the first few anomalies, so
//! such gets are removed from the whole history, and the bug is the cause only if the rest is valid.

use checker::{AnomalyKind, Collector, Options, TransactionsVerdict};
use findings::{Finding, Kind};
use histories::{
    Answer, Committed, Event, Key, Mode, Operation, Outcome, Seen, Step, Transaction, Value, What,
};
use std::collections::BTreeMap;

/// The anomalies that a missed commit can become. A transaction that overwrites the old value has
/// no conflict, and so loses an update.
const EFFECTS: [AnomalyKind; 4] = [
    AnomalyKind::Timestamps,
    AnomalyKind::LostUpdate,
    AnomalyKind::ReadSkew,
    AnomalyKind::LongFork,
];

/// A transaction that did not fail.
struct Call<'a> {
    /// The positions of its events. They give no order, since a read is recorded when it completes.
    events: [usize; 2],
    invoked_ns: u64,
    /// `u64::MAX` if its outcome is unknown.
    completed_ns: u64,
    transaction: &'a Transaction,
    committed: Option<&'a Committed>,
}

/// A write of a key. The value of a list is its last element.
struct Version<'a> {
    /// For a write of unknown outcome, the lowest timestamp at which it was read.
    commit_ts: u64,
    value: Option<&'a Value>,
    invoked_ns: u64,
    /// The time of the first event that acknowledged or returned it.
    visible_ns: u64,
}

pub(crate) fn is_candidate(it: &Finding) -> bool {
    it.kind == Kind::Isolation && EFFECTS.iter().any(|effect| effect.to_string() == it.name)
}

/// Checks a history without the gets that the bug explains.
pub(crate) fn check_rest(mut events: Vec<Event>, options: &Options) -> Option<TransactionsVerdict> {
    for (event, step) in explained_gets(&calls(&events)).into_iter().rev() {
        remove_get(&mut events[event].what, step);
    }
    let mut collector = Collector::new();
    events.into_iter().try_for_each(|event| collector.observe(event.borrowed())).ok()?;
    checker::check(&collector.finish(), options).transactions
}

fn calls(events: &[Event]) -> Vec<Call<'_>> {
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
    fn gets(&self) -> impl Iterator<Item = (usize, &'a Key, u64, Option<&'a Value>)> {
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
fn versions<'a>(calls: &[Call<'a>]) -> BTreeMap<&'a Key, Vec<Version<'a>>> {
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

/// The events and steps of the gets that missed concurrent writes, and nothing else.
fn explained_gets(calls: &[Call<'_>]) -> Vec<(usize, usize)> {
    let (versions, mut explained) = (versions(calls), Vec::new());
    // A stale read relies on safe-ts, and not on the check of in-memory locks.
    for call in calls.iter().filter(|it| !matches!(it.transaction.mode, Mode::Stale(_))) {
        for (step, key, ts, value) in call.gets() {
            let all = versions.get(key).map_or(&[][..], Vec::as_slice);
            let due = &all[..all.partition_point(|it| it.commit_ts <= ts)];
            let missed = match due.iter().rposition(|it| it.value == value) {
                Some(seen) => &due[seen + 1..],
                None if value.is_none() => due,
                None => continue,
            };
            let is_concurrent = |it: &Version<'_>| {
                it.invoked_ns < call.completed_ns && call.invoked_ns < it.visible_ns
            };
            if !missed.is_empty() && missed.iter().all(is_concurrent) {
                explained.extend(call.events.map(|event| (event, step)));
            }
        }
    }
    explained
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
