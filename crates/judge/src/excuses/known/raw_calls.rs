//! The raw calls of a history, with the stores that served them, for the known bugs that make a
//! read late. A recogniser moves such reads in time, and the history is then checked again.

use checker::{Collector, Options, Validity};
use histories::{Answer, Attempt, Event, Key, Operation, Outcome, Process, Value, What};
use std::collections::BTreeMap;

/// New times for the two events of some reads, by the positions of those events.
pub(super) type Times = BTreeMap<[usize; 2], [u64; 2]>;

/// An operation that did not fail.
pub(super) struct Call<'a> {
    /// The positions of its invocation and its completion.
    pub events: [usize; 2],
    pub invoked_ns: u64,
    /// `u64::MAX` while it is open. Its places are recorded only with its completion.
    pub completed_ns: u64,
    pub operation: &'a Operation,
    pub answer: Option<&'a Answer>,
    pub places: Vec<Place>,
}

/// An attempt that was served, or may have been.
#[derive(Clone, Copy)]
pub(super) struct Place {
    pub region: u64,
    pub store: u64,
    pub sent_ns: u64,
}

/// Returns them in the order of their completions.
pub(super) fn calls(events: &[Event], includes_open: bool) -> Vec<Call<'_>> {
    let (mut open, mut calls) = (BTreeMap::new(), Vec::new());
    for (at, event) in events.iter().enumerate() {
        match &event.what {
            What::Invoke(operation) => {
                let call = Call {
                    events: [at; 2],
                    invoked_ns: event.time_ns,
                    completed_ns: u64::MAX,
                    operation,
                    answer: None,
                    places: Vec::new(),
                };
                open.insert(event.process, call);
            }
            What::Complete(_, outcome) => {
                let answer = if let Outcome::Ok(answer) = outcome { Some(answer) } else { None };
                let call = open.remove(&event.process).filter(|_| *outcome != Outcome::Fail);
                calls.extend(call.map(|call| Call {
                    events: [call.events[0], at],
                    completed_ns: event.time_ns,
                    answer,
                    places: places(&event.attempts),
                    ..call
                }));
            }
            _ => {}
        }
    }
    calls.extend(open.into_values().filter(|_| includes_open));
    calls.sort_by_key(|it| it.completed_ns);
    calls
}

/// Checks a history whose reads have these times.
pub(super) fn check_with(
    mut events: Vec<Event>,
    times: Times,
    options: &Options,
) -> Option<Validity> {
    let id = |it: &Event| if let Process::Client(id) = it.process { id } else { 0 };
    let unused = events.iter().map(id).max()?.checked_add(1)?..u64::MAX;
    for ((positions, times), id) in times.into_iter().zip(unused) {
        for (at, time_ns) in positions.into_iter().zip(times) {
            // It may now overlap another operation of its client.
            (events[at].process, events[at].time_ns) = (Process::Client(id), time_ns);
        }
    }
    events.sort_by_key(|it| it.time_ns);
    let mut collector = Collector::new();
    for (index, event) in (0..).zip(events) {
        collector.push(Event { index, ..event }).ok()?;
    }
    Some(checker::check(&collector.finish(), options).validity)
}

/// Leaves out the attempts that failed and were repeated.
fn places(attempts: &[Attempt]) -> Vec<Place> {
    let place = |(at, it): (usize, &Attempt)| {
        let is_repeated = attempts[at + 1..].iter().any(|later| later.region == it.region);
        let place = Place { region: it.region?, store: it.store?, sent_ns: it.begin_ns };
        (it.error.is_none() || !is_repeated).then_some(place)
    };
    attempts.iter().enumerate().filter_map(place).collect()
}

impl Call<'_> {
    /// Returns true if it can have gone to a region of the write, on the same store or on another.
    pub fn meets(&self, write: &Self, on_same_store: bool) -> bool {
        let fits = |own: &Place| {
            write
                .places
                .iter()
                .any(|it| it.region == own.region && (it.store == own.store) == on_same_store)
        };
        write.completed_ns == u64::MAX || self.places.iter().any(fits)
    }

    /// Returns true if it is a successful read that can have a key of the write.
    pub fn reads(&self, write: &Self) -> bool {
        self.operation.is_read()
            && self.answer.is_some()
            && (self.keys().any(|it| write.has(it)) || write.keys().any(|it| self.has(it)))
    }

    /// Its keys, or the first of its range.
    fn keys(&self) -> Box<dyn Iterator<Item = &Key> + '_> {
        match self.operation {
            Operation::Get { key }
            | Operation::Put { key, .. }
            | Operation::Delete { key }
            | Operation::Cas { key, .. }
            | Operation::Scan { start: key, .. }
            | Operation::DeleteRange { start: key, .. } => Box::new(std::iter::once(key)),
            Operation::BatchGet { keys } | Operation::BatchDelete { keys } => Box::new(keys.iter()),
            Operation::BatchPut { pairs } => Box::new(pairs.iter().map(|(key, _)| key)),
            Operation::Transaction(_) => Box::new(std::iter::empty()),
        }
    }

    fn has(&self, key: &Key) -> bool {
        match self.operation {
            Operation::Scan { start, end, .. } | Operation::DeleteRange { start, end } => {
                key >= start && end.as_ref().is_none_or(|end| key < end)
            }
            _ => self.keys().any(|it| it == key),
        }
    }

    /// Returns true if it is a read that shows the write's effect on some key.
    pub fn returns(&self, write: &Self) -> bool {
        match write.operation {
            Operation::Put { key, value, .. } | Operation::Cas { key, new: value, .. } => {
                self.shows(key, Some(value))
            }
            Operation::BatchPut { pairs } => pairs.iter().any(|it| self.shows(&it.0, Some(&it.1))),
            Operation::Delete { key } => self.shows(key, None),
            Operation::BatchDelete { keys } => keys.iter().any(|it| self.shows(it, None)),
            Operation::DeleteRange { start, end } => {
                let covers = |key: &Key| key >= start && end.as_ref().is_none_or(|end| key < end);
                let own = match self.operation {
                    Operation::Get { key } => std::slice::from_ref(key),
                    Operation::BatchGet { keys } => keys,
                    _ => std::slice::from_ref(start),
                };
                own.iter().any(|it| covers(it) && self.shows(it, None))
            }
            _ => false,
        }
    }

    fn shows(&self, key: &Key, value: Option<&Value>) -> bool {
        match (self.operation, self.answer) {
            (Operation::Get { key: own }, Some(Answer::Got(got))) => {
                own == key && got.as_ref() == value
            }
            (_, Some(Answer::GotBatch(all))) => {
                all.iter().any(|it| it.0 == *key && it.1.as_ref() == value)
            }
            (Operation::Scan { key_only: true, .. }, Some(Answer::Scanned(all))) => {
                all.iter().any(|(own, _)| own == key) == value.is_some()
            }
            (_, Some(Answer::Scanned(all))) => {
                all.iter().find(|it| it.0 == *key).map(|it| &it.1) == value
            }
            _ => false,
        }
    }
}
