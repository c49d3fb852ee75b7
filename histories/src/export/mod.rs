//! Histories for other projects: Jepsen's EDN, one register at a time, in the form that Knossos
//! reads.
//!
//! In: events. Out: the calls on each key ([`KeyCall`]), and their lines ([`edn`]). Every operation
//! on several keys becomes one on each of them, over its interval: a batch, a deleted range, or a
//! scan. A scan is a read of each key of the range that it covered, present or absent. As that may be
//! the product of keys and ranges, the caller can [select](Splitter::finish_abridged) the ranges.
//!
//! Left out are reads without an answer, which say nothing. Also left out, and counted, are
//! key-only scans of present keys, since a register cannot express presence without a value. Keys
//! with a TTL have no such register at all: they are refused. Faults are not exported.
//!
//! Transactions are no registers: a history of them is exported whole ([`elle`]).

pub mod edn;
pub mod elle;

use crate::borrowed::{EventRef, OutcomeRef, WhatRef};
use crate::event::{ClientId, Process};
use crate::operation::{Answer, Key, Operation, Value};
use rustc_hash::FxBuildHasher;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// An operation on one key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum KeyOperation {
    /// A read, and the value it saw.
    Read(Option<Value>),
    /// A write; `None` = a delete.
    Write(Option<Value>),
    /// A compare and swap.
    Cas(Option<Value>, Value),
}

/// The outcome of a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallOutcome {
    /// The call took effect.
    Ok,
    /// The call certainly took no effect.
    Fail,
    /// The effect is unknown.
    Info,
}

/// One operation on one key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyCall {
    /// The client.
    pub client: ClientId,
    /// The time of invocation, nanoseconds since the run's start.
    pub(crate) invoke_ns: u64,
    /// The time of completion; `u64::MAX` if that is unknown.
    pub(crate) finish_ns: u64,
    /// The operation.
    pub operation: KeyOperation,
    /// The outcome.
    pub fate: CallOutcome,
}

/// A history, split by key.
#[derive(Debug, Default)]
pub struct Keys {
    /// The calls on each key, in the order of invocation.
    pub calls: BTreeMap<Key, Vec<KeyCall>>,
    /// Keys that were put with a TTL.
    pub with_ttl: BTreeSet<Key>,
    /// The number of keys returned by key-only scans, which are left out.
    pub left_out: u64,
}

#[derive(Debug, Clone, Copy)]
struct When {
    /// The index of the invocation.
    event: u64,
    client: ClientId,
    invoke_ns: u64,
    finish_ns: u64,
    fate: CallOutcome,
}

/// A range in which every key but those returned got this operation.
#[derive(Debug)]
struct Covered {
    start: Key,
    end: Option<Key>,
    returned: BTreeSet<Key>,
    operation: KeyOperation,
    when: When,
}

impl Covered {
    fn call_on(&self, key: &Key) -> Option<KeyCall> {
        (!self.returned.contains(key)).then(|| call(self.operation.clone(), self.when))
    }
}

/// Splits a history by key.
#[derive(Debug, Default)]
pub struct Splitter {
    keys: Keys,
    open: HashMap<ClientId, (When, Operation), FxBuildHasher>,
    covered: Vec<Covered>,
}

impl Splitter {
    /// Adds one event, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        let Process::Client(client) = event.process else { return };
        match event.what {
            WhatRef::Invoke(operation) => {
                let when = When {
                    event: event.index,
                    client,
                    invoke_ns: event.time_ns,
                    finish_ns: u64::MAX,
                    fate: CallOutcome::Info,
                };
                self.open.insert(client, (when, operation.to_operation()));
            }
            WhatRef::Complete(_, outcome) => {
                let Some((when, operation)) = self.open.remove(&client) else { return };
                let (fate, finish_ns, answer) = match outcome {
                    OutcomeRef::Ok(answer) => {
                        (CallOutcome::Ok, event.time_ns, Some(answer.to_answer()))
                    }
                    OutcomeRef::Fail => (CallOutcome::Fail, event.time_ns, None),
                    OutcomeRef::Info => (CallOutcome::Info, u64::MAX, None),
                };
                self.split(operation, answer, When { finish_ns, fate, ..when });
            }
            WhatRef::FaultInvoke(_) | WhatRef::FaultComplete(_) => {}
        }
    }

    /// Returns true if ranges may add many more calls than the keys have of their own.
    pub fn has_many_ranges(&self) -> bool {
        let own: usize = self.keys.calls.values().map(Vec::len).sum();
        self.covered.len().saturating_mul(self.keys.calls.len()) > own.saturating_mul(2)
    }

    /// Returns the calls on each key.
    pub fn finish(self) -> Keys {
        self.finish_abridged(&BTreeMap::new())
    }

    /// Returns the calls on one key, if the history has it.
    pub fn finish_key(mut self, key: &Key) -> Keys {
        self.close();
        self.keys.calls.retain(|other, _| other == key);
        self.finish()
    }

    /// Returns the calls on each key. An `abridged` key gets only the ranges that its events invoked.
    /// If there is such a key, one on which nothing can have taken effect gets none.
    pub fn finish_abridged(mut self, abridged: &BTreeMap<Key, Vec<u64>>) -> Keys {
        self.close();
        let by_event: HashMap<u64, &Covered, FxBuildHasher> =
            self.covered.iter().map(|range| (range.when.event, range)).collect();
        let mut whole = Vec::new();
        for (key, calls) in &mut self.keys.calls {
            let is_untouched = || calls.iter().all(|call| call.fate == CallOutcome::Fail);
            match abridged.get(key) {
                None if !abridged.is_empty() && is_untouched() => {}
                Some(events) => {
                    let ranges = events.iter().filter_map(|event| by_event.get(event));
                    calls.extend(ranges.filter_map(|range| range.call_on(key)));
                }
                None => whole.push((key, calls)),
            }
        }
        for range in &self.covered {
            let first = whole.partition_point(|(key, _)| **key < range.start);
            let is_inside = |key: &Key| range.end.as_ref().is_none_or(|end| key < end);
            for (key, calls) in whole[first..].iter_mut().take_while(|(key, _)| is_inside(key)) {
                calls.extend(range.call_on(key));
            }
        }
        for calls in self.keys.calls.values_mut() {
            calls.sort_by_key(|call| (call.invoke_ns, call.finish_ns, call.client));
        }
        self.keys
    }

    /// Operations that are still open have an unknown outcome.
    fn close(&mut self) {
        let mut open: Vec<(When, Operation)> = self.open.drain().map(|(_, open)| open).collect();
        open.sort_by_key(|(when, _)| when.client);
        for (when, operation) in open {
            self.split(operation, None, when);
        }
    }

    fn split(&mut self, operation: Operation, answer: Option<Answer>, when: When) {
        match (operation, answer) {
            (Operation::Put { key, value, ttl_s }, _) => {
                if ttl_s.is_some() {
                    self.keys.with_ttl.insert(key.clone());
                }
                self.push(key, KeyOperation::Write(Some(value)), when);
            }
            (Operation::Delete { key }, _) => self.push(key, KeyOperation::Write(None), when),
            (Operation::BatchPut { pairs }, _) => {
                for (key, value) in pairs {
                    self.push(key, KeyOperation::Write(Some(value)), when);
                }
            }
            (Operation::BatchDelete { keys }, _) => {
                for key in keys {
                    self.push(key, KeyOperation::Write(None), when);
                }
            }
            (Operation::DeleteRange { start, end }, _) => {
                self.cover(start, end, BTreeSet::new(), KeyOperation::Write(None), when);
            }
            (Operation::Get { key }, Some(Answer::Got(value))) => {
                self.push(key, KeyOperation::Read(value), when);
            }
            (Operation::BatchGet { .. }, Some(Answer::GotBatch(pairs))) => {
                for (key, value) in pairs {
                    self.push(key, KeyOperation::Read(value), when);
                }
            }
            (Operation::Cas { key, expected, new }, answer) => {
                self.cas(key, expected, new, answer, when);
            }
            (scan @ Operation::Scan { .. }, Some(answer)) => self.scan(scan, answer, when),
            // A read without an answer says nothing, but scans cover its key.
            (Operation::Get { key }, _) => self.mention(key),
            (Operation::BatchGet { keys }, _) => keys.into_iter().for_each(|key| self.mention(key)),
            (Operation::Scan { .. }, None) | (Operation::Transaction(_), _) => {}
        }
    }

    fn cas(
        &mut self,
        key: Key,
        expected: Option<Value>,
        new: Value,
        answer: Option<Answer>,
        when: When,
    ) {
        match answer {
            // A CAS that did not swap is a read of the value it saw.
            Some(Answer::Cas { swapped: false, previous }) => {
                self.push(key, KeyOperation::Read(previous), when);
            }
            // A CAS that swapped although it reports an unexpected value demands both.
            Some(Answer::Cas { swapped: true, previous }) if previous != expected => {
                self.push(key.clone(), KeyOperation::Read(previous), when);
                self.push(key, KeyOperation::Cas(expected, new), when);
            }
            Some(Answer::CasFailed) => {
                let fate = CallOutcome::Fail;
                self.push(key, KeyOperation::Cas(expected, new), When { fate, ..when });
            }
            _ => self.push(key, KeyOperation::Cas(expected, new), when),
        }
    }

    fn scan(&mut self, scan: Operation, answer: Answer, when: When) {
        let Operation::Scan { start, end, limit, reverse, .. } = scan else { return };
        let keys: Vec<Key> = match answer {
            Answer::Scanned(pairs) => {
                let keys = pairs.iter().map(|(key, _)| key.clone()).collect();
                for (key, value) in pairs {
                    self.push(key, KeyOperation::Read(Some(value)), when);
                }
                keys
            }
            Answer::ScannedKeys(keys) => {
                self.keys.left_out += keys.len() as u64;
                keys
            }
            _ => return,
        };
        let met_limit = keys.len() as u64 >= u64::from(limit);
        // A scan that met its limit read up to the last key that it returned.
        let (start, end) = match keys.last().filter(|_| met_limit) {
            None if met_limit => return,
            None => (start, end),
            Some(last) if reverse => (last.clone(), end),
            Some(last) => (start, Some([last.as_slice(), &[0]].concat())),
        };
        self.cover(start, end, keys.into_iter().collect(), KeyOperation::Read(None), when);
    }

    fn cover(
        &mut self,
        start: Key,
        end: Option<Key>,
        returned: BTreeSet<Key>,
        operation: KeyOperation,
        when: When,
    ) {
        self.covered.push(Covered { start, end, returned, operation, when });
    }

    fn push(&mut self, key: Key, operation: KeyOperation, when: When) {
        self.keys.calls.entry(key).or_default().push(call(operation, when));
    }

    fn mention(&mut self, key: Key) {
        self.keys.calls.entry(key).or_default();
    }
}

fn call(operation: KeyOperation, when: When) -> KeyCall {
    let When { client, invoke_ns, finish_ns, fate, .. } = when;
    KeyCall { client, invoke_ns, finish_ns, operation, fate }
}
