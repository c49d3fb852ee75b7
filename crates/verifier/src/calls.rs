//! A history's operations, split by key: what each asked of one register, and when.
//!
//! In: events. Out: for each key its calls, and the operations on ranges. Batches, scans and deletes
//! of ranges are one call for each key, and not atomic. A scan found absent what it covered and did
//! not return; one that its limit cut covered up to its last key.

use crate::ranges::OfRange;
use crate::transactions::Transactions;
use histories::{Answer, ClientId, EventRef, Key, Operation, OutcomeRef, Process, Value, WhatRef};
use std::collections::{BTreeMap, HashMap, HashSet};

/// The effect of an operation on one key, or its finding there. Absence is `None`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Act {
    /// It found this.
    Read(Option<Value>),
    /// It found something, and does not say what.
    ReadSomething,
    /// It found anything but this.
    ReadOther(Option<Value>),
    /// It left this, whatever was there.
    Write(Option<Value>),
    /// It found the first and left the second.
    Swap(Option<Value>, Value),
}

/// A call on one key.
#[derive(Debug, Clone)]
pub struct Call {
    /// The event that invoked it.
    pub event: u64,
    /// The time of its invocation.
    pub invoked: u64,
    /// The time of its return; `None` if its outcome is unknown.
    pub returned: Option<u64>,
    /// Its effect or finding.
    pub act: Act,
}

impl Act {
    /// Returns true if it can take effect while the key has this content.
    pub fn fits(&self, content: Option<&Value>) -> bool {
        match self {
            Self::Read(found) | Self::Swap(found, _) => found.as_ref() == content,
            Self::ReadSomething => content.is_some(),
            Self::ReadOther(other) => other.as_ref() != content,
            Self::Write(_) => true,
        }
    }

    /// Returns what it leaves; `None` if it changes nothing.
    #[expect(clippy::option_option, reason = "it may change nothing, or leave nothing")]
    pub fn written(&self) -> Option<Option<&Value>> {
        match self {
            Self::Write(value) => Some(value.as_ref()),
            Self::Swap(_, value) => Some(Some(value)),
            Self::Read(_) | Self::ReadSomething | Self::ReadOther(_) => None,
        }
    }
}

/// Takes a history's events.
#[derive(Debug, Clone, Default)]
pub struct Calls {
    open: HashMap<ClientId, (u64, u64, Operation)>,
    pub(crate) keys: BTreeMap<Key, Vec<Call>>,
    pub(crate) ranges: Vec<OfRange>,
    /// The transactions, which have a proof of their own.
    pub(crate) transactions: Transactions,
    /// The events of scans whose answers contradict their requests.
    pub(crate) contradictions: Vec<u64>,
    /// The first answer that contradicts itself, or that is not understood.
    refused: Option<String>,
}

impl Calls {
    /// Takes the next event.
    pub fn push(&mut self, event: EventRef<'_>) {
        let Process::Client(client) = event.process else { return };
        match event.what {
            WhatRef::Invoke(operation) => {
                let operation = operation.to_operation();
                self.open.insert(client, (event.index, event.time_ns, operation));
            }
            WhatRef::Complete(_, outcome) => {
                let Some((index, invoked, operation)) = self.open.remove(&client) else { return };
                let at = |returned| (index, invoked, returned);
                match outcome {
                    OutcomeRef::Ok(answer) => {
                        self.ok(at(Some(event.time_ns)), operation, answer.to_answer());
                    }
                    OutcomeRef::Fail => self.mention(operation),
                    OutcomeRef::Info => self.write(at(None), operation),
                }
            }
            WhatRef::FaultInvoke(_) | WhatRef::FaultComplete(_) => {}
        }
    }

    /// Ends the history: operations that are still open have an unknown outcome.
    pub(crate) fn finish(mut self) -> Result<Self, String> {
        for (index, invoked, operation) in std::mem::take(&mut self.open).into_values() {
            self.write((index, invoked, None), operation);
        }
        match self.refused {
            Some(refused) => Err(refused),
            None => Ok(self),
        }
    }

    fn add(&mut self, (event, invoked, returned): At, key: Key, act: Act) {
        self.keys.entry(key).or_default().push(Call { event, invoked, returned, act });
    }

    /// An operation that certainly took no effect. Scans and deletes of ranges concern the keys
    /// that it would have written as well.
    fn mention(&mut self, operation: Operation) {
        let keys = match operation {
            Operation::Put { key, .. } | Operation::Cas { key, .. } => vec![key],
            Operation::BatchPut { pairs } => pairs.into_iter().map(|(key, _)| key).collect(),
            _ => Vec::new(),
        };
        for key in keys {
            self.keys.entry(key).or_default();
        }
    }

    fn refuse(&mut self, event: u64, why: &str) {
        self.refused.get_or_insert_with(|| format!("event {event}: {why}"));
    }

    fn ok(&mut self, at: At, operation: Operation, answer: Answer) {
        match (operation, answer) {
            (Operation::Get { key }, Answer::Got(value)) => self.add(at, key, Act::Read(value)),
            (Operation::Cas { key, expected, new }, Answer::Cas { swapped, previous }) => {
                if swapped != (previous == expected) {
                    return self.refuse(at.0, "the response to a CAS contradicts itself");
                }
                let act = if swapped { Act::Swap(previous, new) } else { Act::Read(previous) };
                self.add(at, key, act);
            }
            (Operation::Cas { key, expected, .. }, Answer::CasFailed) => {
                self.add(at, key, Act::ReadOther(expected));
            }
            (Operation::BatchGet { keys }, Answer::GotBatch(got)) => {
                let mut missing: HashSet<Key> = keys.into_iter().collect();
                for (key, value) in got {
                    missing.remove(&key);
                    self.add(at, key, Act::Read(value));
                }
                for key in missing {
                    self.add(at, key, Act::Read(None));
                }
            }
            (scan @ Operation::Scan { .. }, Answer::Scanned(pairs)) => {
                let keys = pairs.iter().map(|(key, _)| key.clone()).collect();
                for (key, value) in pairs {
                    self.add(at, key, Act::Read(Some(value)));
                }
                self.scanned(at, scan, keys);
            }
            (scan @ Operation::Scan { .. }, Answer::ScannedKeys(keys)) => {
                for key in &keys {
                    self.add(at, key.clone(), Act::ReadSomething);
                }
                self.scanned(at, scan, keys);
            }
            (Operation::Transaction(request), Answer::Committed(answer)) => {
                let end = at.2.map(|returned| (returned, &*answer));
                self.transactions.add((at.0, at.1), &request, end);
            }
            (operation, Answer::Done) => self.write(at, operation),
            (operation, _) => {
                self.refuse(at.0, &format!("proofs do not support a {}", operation.name()));
            }
        }
    }

    /// Notes that a scan found absent what it covered and did not return.
    fn scanned(&mut self, at: At, scan: Operation, mut keys: Vec<Key>) {
        let Operation::Scan { mut start, mut end, limit, reverse, .. } = scan else { return };
        let is_outside = |key: &Key| *key < start || end.as_ref().is_some_and(|end| key >= end);
        let is_ordered = keys.is_sorted_by(|a, b| if reverse { a > b } else { a < b });
        if keys.len() > limit as usize || keys.iter().any(is_outside) || !is_ordered {
            return self.contradictions.push(at.0);
        }
        if keys.len() == limit as usize {
            match keys.pop() {
                None => return,
                Some(last) if reverse => start = last,
                // The scan returned its last key, so that has a call of its own.
                last => end = last,
            }
        }
        let (event, invoked, returned) = at;
        let call = Call { event, invoked, returned, act: Act::Read(None) };
        self.ranges.push(OfRange { start, end, call });
    }

    /// An operation that wrote, or that may have.
    fn write(&mut self, at: At, operation: Operation) {
        match operation {
            Operation::Put { ttl_s: Some(1..), .. } => {
                self.refuse(at.0, "proofs do not support values that expire");
            }
            Operation::Put { key, value, .. } => self.add(at, key, Act::Write(Some(value))),
            Operation::Delete { key } => self.add(at, key, Act::Write(None)),
            Operation::Cas { key, expected, new } => self.add(at, key, Act::Swap(expected, new)),
            Operation::BatchPut { pairs } => {
                for (key, value) in pairs {
                    self.add(at, key, Act::Write(Some(value)));
                }
            }
            Operation::BatchDelete { keys } => {
                for key in keys {
                    self.add(at, key, Act::Write(None));
                }
            }
            Operation::DeleteRange { start, end } => {
                let (event, invoked, returned) = at;
                let call = Call { event, invoked, returned, act: Act::Write(None) };
                self.ranges.push(OfRange { start, end, call });
            }
            Operation::Transaction(request) => self.transactions.add((at.0, at.1), &request, None),
            Operation::Get { .. } | Operation::BatchGet { .. } | Operation::Scan { .. } => {}
        }
    }
}

/// The event, the invocation and the return.
type At = (u64, u64, Option<u64>);
