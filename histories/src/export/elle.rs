//! A history of transactions in Jepsen's EDN, as Elle reads it.
//!
//! In: events. Out: text, a vector with a map for each event of a client:
//! `{:process 0, :type :invoke, :f :txn, :value [[:append 1 2] [:r 3 nil]], :time 12, :index 0}`.
//!
//! Elle takes the order of events for their real order, so they are sorted by time. Where it cannot
//! be decided, at one nanosecond, a client's own order is kept and calls overlap. It also wants an
//! end of every call, so one that never ended is given up at the end of the history.
//!
//! Keys and values that are decimal integers are written as such, all others as strings. So an
//! import of the text gives the same bytes. Elle has no deletes and no locking reads: a delete is a
//! write of `nil`, a locking read is a read. Timestamps are left out.
//!
//! A scan is a read of each pair that it returned, an insert is a read of `nil` and a write, and an
//! assertion of absence is a read of `nil`. Locks are left out. So are reads at the maximum
//! timestamp, which Elle would order with the transactions on other keys.

use std::collections::{BTreeMap, HashMap};
use std::fmt::Write as _;

use super::edn::quoted;
use crate::borrowed::{AnswerRef, EventRef, OperationRef, OutcomeRef, WhatRef};
use crate::event::{ClientId, Process};
use crate::operation::{Answer, Operation};
use crate::transaction::{Committed, Mode, Seen, Step, Transaction};

/// The place of an event: its time, and its rank among those of the same time.
type Place = (u64, u32);

/// Collects the transactions of a history as text.
#[derive(Debug, Default)]
pub struct ElleText {
    events: Vec<(Place, String)>,
    /// The place of each client's last event.
    last: HashMap<ClientId, Place>,
    /// The steps of each client's call that has not ended.
    open: BTreeMap<ClientId, String>,
    /// The number of pessimistic transactions that lock what they read.
    pub locking: u64,
    /// The number of transactions that delete keys.
    pub deleting: u64,
    /// The number of transactions that lose something: the absent keys of a scan, a lock, or a read
    /// at the maximum timestamp.
    pub weakened: u64,
}

impl ElleText {
    /// Adds an event, in order. All but transactions are left out.
    pub fn observe(&mut self, event: EventRef<'_>) {
        let Process::Client(client) = event.process else { return };
        let (operation, kind, answer) = match event.what {
            WhatRef::Invoke(operation) => (operation, "invoke", None),
            WhatRef::Complete(operation, OutcomeRef::Ok(AnswerRef::Other(answer))) => {
                (operation, "ok", Some(answer))
            }
            WhatRef::Complete(operation, OutcomeRef::Fail) => (operation, "fail", None),
            WhatRef::Complete(operation, _) => (operation, "info", None),
            WhatRef::FaultInvoke(_) | WhatRef::FaultComplete(_) => return,
        };
        let OperationRef::Other(Operation::Transaction(transaction)) = operation else { return };
        let committed = match answer {
            Some(Answer::Committed(committed)) => Some(&**committed),
            _ => None,
        };
        if kind == "invoke" {
            let has = |of: fn(&Step) -> bool| u64::from(transaction.steps.iter().any(of));
            if transaction.mode == Mode::Pessimistic {
                self.locking += has(|step| {
                    matches!(step, Step::ReadLocked(_) | Step::Append(..) | Step::Insert(..))
                });
            }
            self.deleting += has(|step| matches!(step, Step::Delete(_)));
            let is_latest = u64::from(transaction.mode == Mode::Latest);
            self.weakened +=
                is_latest.max(has(|step| matches!(step, Step::Scan(_) | Step::Lock(_))));
        }
        if transaction.mode == Mode::Latest {
            return;
        }
        let time = event.time_ns;
        let rank = match self.last.get(&client) {
            Some((last, rank)) if *last == time => rank + 1,
            _ => u32::from(kind != "invoke"),
        };
        self.last.insert(client, (time, rank));
        let value = value(transaction, committed);
        self.events.push(((time, rank), line(client, kind, &value, time)));
        if kind == "invoke" {
            self.open.insert(client, value);
        } else {
            self.open.remove(&client);
        }
    }

    /// The whole text; `None` if the history has no transactions.
    pub fn finish(mut self) -> Option<String> {
        self.events.sort_by_key(|(place, _)| *place);
        let end = self.events.last().map_or(0, |((time, _), _)| *time);
        let given_up = self.open.into_iter();
        let given_up = given_up.map(|(client, value)| line(client, "info", &value, end));
        self.events.extend(given_up.map(|line| ((end, u32::MAX), line)));
        let mut text = String::new();
        for (index, (_, line)) in self.events.iter().enumerate() {
            let before = if index == 0 { "[" } else { "\n " };
            let _ = write!(text, "{before}{line}, :index {index}}}");
        }
        (!text.is_empty()).then(|| text + "]\n")
    }
}

fn line(client: ClientId, kind: &str, value: &str, time: u64) -> String {
    format!("{{:process {client}, :type :{kind}, :f :txn, :value {value}, :time {time}")
}

fn value(transaction: &Transaction, committed: Option<&Committed>) -> String {
    let operation =
        |name: &str, key: &[u8], value: &str| format!("[:{name} {} {value}]", shown(key));
    // An assertion is about the snapshot, so it comes before the transaction's own writes.
    let asserted = transaction.steps.iter().filter(|step| matches!(step, Step::AssertAbsent(_)));
    let mut operations: Vec<String> =
        asserted.map(|step| operation("r", step.key(), "nil")).collect();
    for (step, seen) in transaction.steps_seen(committed) {
        let (name, value) = match (step, seen) {
            (_, Some(Seen::Pairs(pairs))) => {
                operations
                    .extend(pairs.iter().map(|(key, value)| operation("r", key, &shown(value))));
                continue;
            }
            (Step::Scan(_) | Step::AssertAbsent(_) | Step::Lock(_), _) => continue,
            (Step::Insert(key, value), _) => {
                operations.push(operation("r", key, "nil"));
                ("w", shown(value))
            }
            (Step::Write(_, value) | Step::WriteUnlocked(_, value), _) => ("w", shown(value)),
            (Step::Append(_, value), _) => ("append", shown(value)),
            (Step::Delete(_), _) => ("w", "nil".to_owned()),
            (_, Some(Seen::Value(Some(value)))) => ("r", shown(value)),
            (_, Some(Seen::List(list))) => {
                let values: Vec<String> = list.iter().map(|value| shown(value)).collect();
                ("r", format!("[{}]", values.join(" ")))
            }
            (_, Some(Seen::Value(None)) | None) => ("r", "nil".to_owned()),
        };
        operations.push(operation(name, step.key(), &value));
    }
    format!("[{}]", operations.join(" "))
}

/// A key or a value: an integer if it is spelled as EDN would spell it.
fn shown(bytes: &[u8]) -> String {
    let text = std::str::from_utf8(bytes).ok();
    let number = text.and_then(|text| text.parse::<i64>().ok());
    match number.map(|number| number.to_string()) {
        Some(number) if number.as_bytes() == bytes => number,
        _ => quoted(bytes),
    }
}
