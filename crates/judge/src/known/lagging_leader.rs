//! Tells the bug `leader-read-behind-follower` from other wrong reads.
//!
//! A leader acknowledges a write when it has applied it, and a follower may apply it sooner. So the
//! bug lets a read miss only a write that is still open on the same store, and that another store
//! has returned. Each such read is backdated to before that sighting, and the bug is the cause only
//! if the history is then valid. A read that misses an earlier acknowledged write stays wrong.
//!
//! ```text
//! leader    ├──────────── put x=1 ────────────┤
//! follower      ├─ get: 1 ─┤
//! leader        ┊◄ ─ ─ ─ ─ ─ ─ ├─ get: 0 ─┤
//! ```

use super::circumstances;
use crate::{Assessment, OPERATIONS};
use checker::{Collector, Options, Validity};
use findings::{
    Finding,
    known::{self, REGISTRY},
};
use histories::{
    Answer, Event, Header, Key, Operation, Outcome, Process, ReadError, Source, Value, What,
};
use std::collections::BTreeMap;

/// The header field of a run whose raw reads go to followers.
#[doc(hidden)]
pub const FOLLOWER_READS: &str = "follower-reads";
/// A slower read is not explained.
const READ_NS_MAX: u64 = 2_000_000_000;

/// An operation that did not fail.
struct Call<'a> {
    events: [usize; 2],
    invoked_ns: u64,
    completed_ns: u64,
    operation: &'a Operation,
    answer: Option<&'a Answer>,
    /// The region and store of each attempt.
    places: Vec<(u64, u64)>,
}

/// Marks a run's wrong reads as that bug if it accounts for all of them.
pub(crate) fn with_lagging_leader(
    mut assessed: Assessment,
    (header, options): (&Header, &Options),
    open: impl FnOnce() -> Option<Source>,
) -> Assessment {
    let is_candidate = |it: &Finding| it.check == OPERATIONS && it.severity.is_failure();
    let is_explained = header.fields.contains_key(FOLLOWER_READS)
        && assessed.findings().iter().any(is_candidate)
        && open().and_then(read).and_then(|it| check_backdated(it, options))
            == Some(Validity::Valid);
    if !is_explained {
        return assessed;
    }
    let run = circumstances(header, &assessed);
    for finding in assessed.details.findings.iter_mut().filter(|it| is_candidate(it)) {
        finding.cause = Some("leader-read-behind-follower".into());
        known::mark(std::slice::from_mut(finding), REGISTRY, &run);
    }
    assessed.concluded()
}

fn read(source: Source) -> Option<Vec<Event>> {
    let mut events = Vec::new();
    let read = source.visit_with_attempts(|event, attempts| {
        events.push(Event { attempts: attempts.to_vec(), ..event.to_event() });
        Ok::<(), ReadError>(())
    });
    read.ok().map(|_| events)
}

fn check_backdated(mut events: Vec<Event>, options: &Options) -> Option<Validity> {
    let id = |it: &Event| if let Process::Client(id) = it.process { id } else { 0 };
    let unused = events.iter().map(id).max()?.checked_add(1)?..u64::MAX;
    for (([invocation, completion], time_ns), id) in
        backdated(&calls(&events)).into_iter().zip(unused)
    {
        // It may now overlap its client's previous operation.
        (events[invocation].process, events[completion].process) =
            (Process::Client(id), Process::Client(id));
        events[invocation].time_ns = time_ns;
    }
    events.sort_by_key(|it| it.time_ns);
    let mut collector = Collector::new();
    for (index, event) in (0..).zip(events) {
        collector.push(Event { index, ..event }).ok()?;
    }
    Some(checker::check(&collector.finish(), options).validity)
}

/// Returns the events and the new start of each read that the bug may have affected.
fn backdated(calls: &[Call<'_>]) -> BTreeMap<[usize; 2], u64> {
    let mut starts = BTreeMap::new();
    for (at, write) in calls.iter().enumerate().filter(|it| !it.1.operation.is_read()) {
        let meanwhile =
            calls[..at].iter().rev().take_while(|it| it.completed_ns >= write.invoked_ns);
        let sighting = meanwhile.filter(|it| it.meets(write, false) && it.returns(write)).last();
        let Some(sighting) = sighting else { continue };
        let after = calls.partition_point(|it| it.completed_ns < sighting.completed_ns);
        // A read that began before the acknowledgement may end after it.
        let until_ns = write.completed_ns.saturating_add(READ_NS_MAX);
        for read in calls[after..].iter().take_while(|it| it.completed_ns <= until_ns) {
            if (sighting.completed_ns..=write.completed_ns).contains(&read.invoked_ns)
                && read.operation.is_read()
                && read.meets(write, true)
            {
                let start = starts.entry(read.events).or_insert(u64::MAX);
                *start = sighting.invoked_ns.max(write.invoked_ns).min(*start);
            }
        }
    }
    starts
}

/// Returns them in the order of their completions.
fn calls(events: &[Event]) -> Vec<Call<'_>> {
    let (mut open, mut calls) = (BTreeMap::new(), Vec::new());
    for (at, event) in events.iter().enumerate() {
        match &event.what {
            What::Invoke(operation) => _ = open.insert(event.process, (at, operation)),
            What::Complete(_, outcome) if *outcome != Outcome::Fail => {
                calls.extend(open.remove(&event.process).map(|(invocation, operation)| Call {
                    events: [invocation, at],
                    invoked_ns: events[invocation].time_ns,
                    completed_ns: event.time_ns,
                    operation,
                    answer: if let Outcome::Ok(answer) = outcome { Some(answer) } else { None },
                    places:
                        event.attempts.iter().filter_map(|it| it.region.zip(it.store)).collect(),
                }));
            }
            _ => {}
        }
    }
    calls.sort_by_key(|it| it.completed_ns);
    calls
}

impl Call<'_> {
    /// Returns true if it went to a region of the write, on the same store or on another.
    fn meets(&self, write: &Self, on_same_store: bool) -> bool {
        let fits = |own: &(u64, u64)| {
            write.places.iter().any(|it| it.0 == own.0 && (it.1 == own.1) == on_same_store)
        };
        self.places.iter().any(fits)
    }

    /// Returns true if it is a read that shows the write's effect on some key.
    fn returns(&self, write: &Self) -> bool {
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
            (_, Some(Answer::Scanned(all))) => {
                all.iter().find(|it| it.0 == *key).map(|it| &it.1) == value
            }
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::Attempt;

    /// Each call on the one key is a put or a get, with its value, times and store.
    fn validity(calls: &[(&str, &str, [u64; 2], Option<u64>)]) -> Option<Validity> {
        let mut events = Vec::new();
        for (id, &(name, value, [begin_ns, end_ns], store)) in (0..).zip(calls) {
            let (key, value) = (b"k".to_vec(), value.as_bytes().to_vec());
            let (operation, answer) = match name {
                "put" => (Operation::Put { key, value, ttl_s: None }, Answer::Done),
                _ => (Operation::Get { key }, Answer::Got(Some(value))),
            };
            let event = |time_ns, what, attempts| Event {
                index: 0,
                time_ns,
                process: Process::Client(id),
                what,
                error: None,
                attempts,
            };
            let attempt = Attempt { store, region: Some(1), begin_ns, end_ns, error: None };
            events.push(event(begin_ns, What::Invoke(operation.clone()), Vec::new()));
            events.push(event(
                end_ns,
                What::Complete(operation, Outcome::Ok(answer)),
                vec![attempt],
            ));
        }
        check_backdated(events, &Options::default())
    }

    #[test]
    fn only_a_leaders_read_during_its_open_write_is_explained() {
        let (leader, follower) = (Some(1), Some(2));
        for (case, first, (value, times, store), expected) in [
            ("the bug", follower, ("b", [60, 70], leader), Validity::Valid),
            ("after the acknowledgement", follower, ("b", [91, 95], leader), Validity::Invalid),
            ("an older value", follower, ("a", [60, 70], leader), Validity::Invalid),
            ("another follower", follower, ("b", [60, 70], Some(3)), Validity::Invalid),
            ("the leader had returned it", leader, ("b", [60, 70], leader), Validity::Invalid),
            ("no store on record", follower, ("b", [60, 70], None), Validity::Invalid),
        ] {
            let calls = [
                ("put", "a", [1, 5], leader),
                ("put", "b", [10, 20], leader),
                ("put", "c", [30, 90], leader),
                ("get", "c", [40, 50], first),
                ("get", value, times, store),
            ];
            assert_eq!(validity(&calls), Some(expected), "{case}");
        }
    }
}
