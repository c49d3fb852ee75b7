//! Judges the promise of a workload of transactions beside snapshot isolation, and if its run can
//! show that.
//!
//! In: a history's events. Out: [`TransactionsSeen`]. The checker judges all transactions together;
//! this file only adds up what people know of their workload:
//!
//! - `bank`: a read of all accounts sees the initial total.
//! - `counter`: a counter stands at the number of its acknowledged increments, or higher by some of
//!   unknown outcome.
//! - `set`: every acknowledged element is there at the end.
//!
//! A write that was never read again may be lost unseen. So a run reads everything again at its
//! end, and keys that are missing there make its verdict unknown.

use evidence::Header;
use histories::{
    Answer, AnswerRef, Committed, EventRef, Key, Mode, Operation, OperationRef, OutcomeRef,
    Process, Scan, Seen, Step, Transaction, Value, WhatRef,
};
use plan::{
    config::WorkloadName,
    workload::numbered::{BALANCE, number_of},
};
use rustc_hash::FxBuildHasher;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap};

/// The transactions of a run, and the promise of its workload.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct TransactionsSeen {
    /// Transactions that wrote something and were acknowledged.
    pub writers: u64,
    /// Transactions that only read.
    pub readers: u64,
    /// Keys with an acknowledged write.
    pub keys: u64,
    /// Keys of these that nobody read after their last acknowledged write.
    pub unread: u64,
    /// The workload's own promise, if it has one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub promise: Option<WorkloadPromise>,
}

/// The promise of a workload.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct WorkloadPromise {
    /// The workload.
    pub workload: String,
    /// The number of times that it was looked at.
    pub looks: u64,
    /// The number of times that it was broken.
    pub broken: u64,
    /// The result in words; of a broken promise the first example.
    pub said: String,
}

/// Finds the transactions of a run.
#[derive(Debug)]
pub(crate) struct PromiseFinder {
    workload: Option<WorkloadName>,
    accounts: u64,
    seen: TransactionsSeen,
    invoked: HashMap<u64, u64, FxBuildHasher>,
    keys: BTreeMap<Key, KeySeen>,
    looks: u64,
    broken: Vec<String>,
}

/// The writes of a key, and the last look at it.
#[derive(Debug, Default)]
struct KeySeen {
    acknowledged: i64,
    /// Writes of unknown outcome, those that are open among them.
    unknown: i64,
    /// The time of the last acknowledgement.
    acknowledged_ns: u64,
    /// The begin of the last look.
    looked_ns: u64,
    is_there: bool,
    number: Option<i64>,
}

impl PromiseFinder {
    /// A finder for the history of a run with transactions; `None` for any other.
    pub fn of(header: &Header) -> Option<Self> {
        if !header.transactions.is_present() {
            return None;
        }
        Some(Self {
            workload: header.workload.get().copied(),
            accounts: header.keys.get().copied().unwrap_or(0),
            seen: TransactionsSeen::default(),
            invoked: HashMap::default(),
            keys: BTreeMap::new(),
            looks: 0,
            broken: Vec::new(),
        })
    }

    /// Takes one event of the history, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        let Process::Client(client) = event.process else { return };
        match event.what {
            WhatRef::Invoke(OperationRef::Other(Operation::Transaction(request))) => {
                self.invoked.insert(client, event.time_ns);
                for write in writes(request) {
                    self.keys.entry(write.clone()).or_default().unknown += 1;
                }
            }
            WhatRef::Complete(OperationRef::Other(Operation::Transaction(request)), outcome) => {
                let invoked_ns = self.invoked.remove(&client).unwrap_or(event.time_ns);
                if matches!(outcome, OutcomeRef::Info) {
                    return;
                }
                for write in writes(request) {
                    self.keys.entry(write.clone()).or_default().unknown -= 1;
                }
                if let OutcomeRef::Ok(AnswerRef::Other(Answer::Committed(committed))) = outcome {
                    self.committed(request, committed, (invoked_ns, event.time_ns), client);
                }
            }
            _ => {}
        }
    }

    fn committed(
        &mut self,
        request: &Transaction,
        committed: &Committed,
        (invoked_ns, ended_ns): (u64, u64),
        client: u64,
    ) {
        let is_reader = !request.steps.iter().any(Step::is_write);
        self.seen.readers += u64::from(is_reader);
        self.seen.writers += u64::from(!is_reader);
        let is_stale = matches!(request.mode, Mode::Stale(_));
        for (step, seen) in request.steps_seen(Some(committed)) {
            if let (Step::Scan(scan), Some(Seen::Pairs(pairs))) = (step, seen) {
                if !is_stale {
                    self.scanned(scan, pairs, invoked_ns);
                }
                continue;
            }
            let key = match self.keys.get_mut(step.key()) {
                Some(key) => key,
                None => self.keys.entry(step.key().clone()).or_default(),
            };
            match seen {
                // The past says nothing of the end.
                Some(seen) if invoked_ns >= key.looked_ns && !is_stale => {
                    key.looked_ns = invoked_ns;
                    key.is_there = *seen != Seen::Value(None);
                    key.number = number(seen);
                }
                None if step.is_write() => {
                    key.acknowledged += 1;
                    key.acknowledged_ns = key.acknowledged_ns.max(ended_ns);
                }
                Some(_) | None => {}
            }
        }
        // A look at the past may come before the accounts were there.
        let is_too_early = is_stale && committed.seen.contains(&Seen::Value(None));
        if is_too_early {
            return;
        }
        if self.workload == Some(WorkloadName::Bank)
            && is_reader
            && committed.seen.len() as u64 == self.accounts
        {
            self.looks += 1;
            let total: i64 = committed.seen.iter().filter_map(number).fold(0, i64::saturating_add);
            let wanted = BALANCE.saturating_mul(self.accounts.cast_signed());
            if total != wanted {
                self.broken.push(format!(
                    "client {client} saw a total of {total} across all accounts at {:.3} s, \
                     expected {wanted}",
                    ended_ns as f64 / 1e9
                ));
            }
        }
    }

    /// Counts a scan as a read of each key that it covered.
    fn scanned(&mut self, scan: &Scan, pairs: &[(Key, Value)], invoked_ns: u64) {
        let last = pairs.last().filter(|_| pairs.len() == scan.limit as usize).map(|(key, _)| key);
        let returned: BTreeMap<&Key, &Value> =
            pairs.iter().map(|(key, value)| (key, value)).collect();
        let range = self.keys.range_mut::<Key, _>(&scan.start..);
        for (name, key) in range.take_while(|(name, _)| scan.end.is_empty() || **name < scan.end) {
            let is_covered =
                last.is_none_or(|last| if scan.reverse { name >= last } else { name <= last });
            if is_covered && invoked_ns >= key.looked_ns {
                key.looked_ns = invoked_ns;
                key.is_there = returned.contains_key(name);
                key.number = returned.get(name).and_then(|value| number_of(value));
            }
        }
    }

    /// A copy without the keys, of which only the final reads say anything.
    pub(crate) fn so_far(&self) -> Self {
        let (seen, broken) = (self.seen.clone(), self.broken.clone());
        Self { seen, broken, invoked: HashMap::default(), keys: BTreeMap::new(), ..*self }
    }

    /// The transactions, and the promise.
    pub fn finish(mut self) -> TransactionsSeen {
        for (name, key) in &self.keys {
            if key.acknowledged == 0 {
                continue;
            }
            self.seen.keys += 1;
            // Nothing can be said of a key that was not read again.
            if key.looked_ns <= key.acknowledged_ns {
                self.seen.unread += 1;
                continue;
            }
            let name = String::from_utf8_lossy(name);
            if self.workload == Some(WorkloadName::Set) {
                self.looks += 1;
                if !key.is_there {
                    self.broken.push(format!(
                        "{name} was acknowledged, but is missing from the final read"
                    ));
                }
            }
            if self.workload == Some(WorkloadName::Counter) {
                // Its first write was no increment.
                let least = key.acknowledged - 1;
                let most = least + key.unknown;
                self.looks += 1;
                if key.number.is_none_or(|number| !(least..=most).contains(&number)) {
                    let stands = key.number.map_or("nothing".to_owned(), |it| it.to_string());
                    self.broken.push(format!(
                        "{name} is {stands} after {least} acknowledged increments and {} of \
                         unknown outcome",
                        key.unknown
                    ));
                }
            }
        }
        let kept = match self.workload {
            Some(WorkloadName::Bank) => {
                let total = BALANCE.saturating_mul(self.accounts.cast_signed());
                format!("{} reads of all accounts, each with the total {total}", self.looks)
            }
            Some(WorkloadName::Counter) if self.looks == 1 => {
                "1 counter reflects every acknowledged increment".to_owned()
            }
            Some(WorkloadName::Counter) => {
                format!("{} counters reflect every acknowledged increment", self.looks)
            }
            Some(WorkloadName::Set) => {
                format!("{} acknowledged elements, all present in the final read", self.looks)
            }
            _ => return self.seen,
        };
        self.seen.promise = Some(WorkloadPromise {
            workload: self.workload.map_or("", WorkloadName::name).to_owned(),
            looks: self.looks,
            broken: self.broken.len() as u64,
            said: self.broken.into_iter().next().unwrap_or(kept),
        });
        self.seen
    }
}

impl TransactionsSeen {
    /// The sentence on a broken promise, if it is broken.
    pub(crate) fn broken(&self) -> Option<String> {
        let promise = self.promise.as_ref().filter(|promise| promise.broken > 0)?;
        let more = match promise.broken - 1 {
            0 => String::new(),
            more => format!(", and {more} similar"),
        };
        Some(format!("{}: {}{more}", promise.workload, promise.said))
    }
}

fn writes(request: &Transaction) -> impl Iterator<Item = &Key> {
    request.steps.iter().filter(|step| step.is_write()).map(Step::key)
}

fn number(seen: &Seen) -> Option<i64> {
    match seen {
        Seen::Value(Some(value)) => number_of(value),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::guarantees::invariants::gaps;
    use histories::{Event, Outcome, What};

    /// A transaction that reads (with what it saw) or writes; unknown if it has no answer.
    fn txn(steps: &[(&str, Option<&str>, bool)], is_known: bool) -> (Operation, Outcome) {
        let bytes = |text: &str| text.as_bytes().to_vec();
        let (mut request, mut committed) = (Transaction::default(), Committed::default());
        for (key, value, writes) in steps {
            let value = value.map(bytes);
            if *writes {
                request.steps.push(Step::Write(bytes(key), value.unwrap_or_default()));
            } else {
                request.steps.push(Step::Read(bytes(key)));
                committed.seen.push(Seen::Value(value));
            }
        }
        let answer = Outcome::Ok(Answer::Committed(Box::new(committed)));
        let outcome = if is_known { answer } else { Outcome::Info };
        (Operation::Transaction(Box::new(request)), outcome)
    }

    fn seen(workload: &str, keys: u64, done: Vec<(Operation, Outcome)>) -> TransactionsSeen {
        let fields = serde_json::json!({ "transactions": {}, "workload": workload, "keys": keys });
        let serde_json::Value::Object(fields) = fields else { panic!("an object") };
        let mut finder = PromiseFinder::of(&Header::read(&histories::Header { fields }))
            .expect("a run with transactions");
        for (client, (operation, outcome)) in (0..).zip(done) {
            for (after_ns, what) in
                [(1, What::Invoke(operation.clone())), (2, What::Complete(operation, outcome))]
            {
                let (time_ns, process) = (10 * client + after_ns, Process::Client(client));
                let event =
                    Event { index: 0, time_ns, process, what, error: None, attempts: Vec::new() };
                finder.observe(event.borrowed());
            }
        }
        finder.finish()
    }

    #[test]
    fn a_total_that_changes_breaks_the_banks_promise() {
        let look = |a, b| txn(&[("a", Some(a), false), ("b", Some(b), false)], true);
        let transfer = txn(&[("a", Some("90 x"), true), ("b", Some("110 y"), true)], true);
        let right = vec![look("100 1", "100 2"), transfer.clone(), look("90 x", "110 y")];
        let kept = seen("bank", 2, right.clone());
        assert_eq!((kept.writers, kept.readers, kept.keys, kept.unread), (1, 2, 2, 0));
        assert_eq!((kept.broken(), gaps(&kept)), (None, Vec::new()));
        let torn = seen("bank", 2, [right, vec![look("90 x", "100 2")]].concat());
        let said = torn.broken().expect("broken");
        assert!(said.contains("a total of 190") && said.contains("expected 200"), "{said}");
        let unread = seen("bank", 2, vec![look("100 1", "100 2"), transfer]);
        assert!(gaps(&unread)[0].sentence.starts_with("2 of 2 keys"), "{:?}", gaps(&unread));
        assert_eq!(gaps(&seen("bank", 2, vec![])).len(), 3);
    }

    #[test]
    fn a_counter_counts_what_was_acknowledged_and_perhaps_what_is_unknown() {
        let wrote = |number, is_known| txn(&[("n", Some(number), true)], is_known);
        let stands = |at| {
            let done = vec![wrote("0 a", true), wrote("1 b", true), wrote("2 c", false)];
            seen("counter", 1, [done, vec![txn(&[("n", Some(at), false)], true)]].concat())
        };
        assert_eq!(stands("1 b").broken(), None);
        assert_eq!(stands("2 c").broken(), None);
        for invalid in ["0 a", "3 d", "x"] {
            assert!(stands(invalid).broken().is_some(), "{invalid}");
        }
    }

    #[test]
    fn an_acknowledged_element_is_there_at_the_end() {
        let insert = || txn(&[("s/1", Some("v"), true)], true);
        let at_end = |value| seen("set", 1, vec![insert(), txn(&[("s/1", value, false)], true)]);
        assert_eq!(at_end(Some("v")).broken(), None);
        assert!(at_end(None).broken().is_some_and(|said| said.contains("s/1")));
    }
}
