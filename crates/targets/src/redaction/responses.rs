//! [`ResponseFilter`]: removes other applications' data from what a faulty read returns.
//!
//! A key outside the run's part becomes a placeholder that no request covers, and a value that the
//! run has not written becomes `?`. A correct response has neither, and stays as it is. A wrong one
//! stays wrong in the same way, so the checker reports it.

use super::{OwnKeys, text::REDACTED};
use histories::{Answer, Key, Operation, Seen, Step, Value};
use parking_lot::Mutex;
use std::{
    collections::BTreeSet,
    hash::{DefaultHasher, Hasher},
};

/// The keys and values of one run on a shared cluster.
#[derive(Debug)]
pub struct ResponseFilter {
    keys: OwnKeys,
    /// The hashes of all values that the run has tried to write.
    written: Mutex<BTreeSet<u64>>,
}

impl ResponseFilter {
    /// A filter for a run whose keys have no values yet.
    pub fn new(keys: OwnKeys) -> Self {
        Self { keys, written: Mutex::default() }
    }

    /// Notes the values of an operation before it is sent.
    pub fn note(&self, operation: &Operation) {
        match operation {
            Operation::Put { value, .. } | Operation::Cas { new: value, .. } => {
                self.written.lock().insert(hash(value));
            }
            Operation::BatchPut { pairs } => {
                self.written.lock().extend(pairs.iter().map(|(_, value)| hash(value)));
            }
            Operation::Transaction(transaction) => self.note_steps(&transaction.steps),
            Operation::Get { .. }
            | Operation::Delete { .. }
            | Operation::BatchGet { .. }
            | Operation::BatchDelete { .. }
            | Operation::Scan { .. }
            | Operation::DeleteRange { .. } => {}
        }
    }

    /// Notes the values of a transaction's steps before they are sent.
    pub fn note_steps(&self, steps: &[Step]) {
        let values = steps.iter().filter_map(Step::value);
        self.written.lock().extend(values.map(|value| hash(value)));
    }

    /// Filters the response to an operation.
    pub fn answer(&self, answer: &mut Answer) {
        match answer {
            Answer::Got(value) | Answer::Cas { previous: value, .. } => self.values(value),
            Answer::GotBatch(pairs) => {
                self.keys(pairs.iter_mut().map(|(key, _)| key));
                self.values(pairs.iter_mut().flat_map(|(_, value)| value));
            }
            Answer::Scanned(pairs) => self.pairs(pairs),
            Answer::ScannedKeys(keys) => self.keys(keys),
            Answer::Committed(committed) => self.seen(&mut committed.seen),
            Answer::Done | Answer::CasFailed => {}
        }
    }

    /// Filters what the reads of a transaction returned.
    pub fn seen(&self, reads: &mut [Seen]) {
        for seen in reads {
            match seen {
                Seen::Value(value) => self.values(value),
                Seen::List(values) => self.values(values),
                Seen::Pairs(pairs) => self.pairs(pairs),
            }
        }
    }

    fn pairs(&self, pairs: &mut [(Key, Value)]) {
        self.keys(pairs.iter_mut().map(|(key, _)| key));
        self.values(pairs.iter_mut().map(|(_, value)| value));
    }

    /// The placeholders are numbered by rank, so a scan's order and repetitions stay.
    fn keys<'a>(&self, keys: impl IntoIterator<Item = &'a mut Key>) {
        let foreign: Vec<&mut Key> =
            keys.into_iter().filter(|key| !self.keys.contains(key)).collect();
        let mut sorted: Vec<Key> = foreign.iter().map(|key| (*key).clone()).collect();
        sorted.sort();
        sorted.dedup();
        for key in foreign {
            let rank = sorted.partition_point(|other| other < key);
            *key = self.keys.placeholder(key, rank);
        }
    }

    fn values<'a>(&self, values: impl IntoIterator<Item = &'a mut Value>) {
        let written = self.written.lock();
        for value in values {
            // An empty value reveals nothing, and known bugs return it.
            if !value.is_empty() && !written.contains(&hash(value)) {
                *value = REDACTED.into();
            }
        }
    }
}

fn hash(value: &[u8]) -> u64 {
    let mut hasher = DefaultHasher::new();
    hasher.write(value);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::redaction::tests::own_keys;
    use histories::{Committed, Transaction};

    const OWN: &str = "jepsen-tikv/register:1";

    fn filtered(mut answer: Answer) -> Answer {
        let filter = ResponseFilter::new(own_keys());
        filter.note(&Operation::Put { key: OWN.into(), value: "1-1".into(), ttl_s: None });
        filter.note(&Operation::Cas { key: OWN.into(), expected: None, new: "1-2".into() });
        filter.note(&Operation::BatchPut { pairs: vec![(OWN.into(), "1-3".into())] });
        let steps = vec![Step::Append(OWN.into(), "1-4".into())];
        let transaction = Transaction { steps, ..Transaction::default() };
        filter.note(&Operation::Transaction(Box::new(transaction)));
        filter.answer(&mut answer);
        answer
    }

    /// Every kind of response that can have these pairs.
    fn responses(pairs: &[(&str, &str)]) -> Vec<Answer> {
        let pairs: Vec<(Key, Value)> =
            pairs.iter().map(|(key, value)| ((*key).into(), (*value).into())).collect();
        let (keys, values): (Vec<Key>, Vec<Value>) = pairs.iter().cloned().unzip();
        let first = values.first().cloned();
        let seen = vec![Seen::Value(first.clone()), Seen::List(values), Seen::Pairs(pairs.clone())];
        vec![
            Answer::Got(first.clone()),
            Answer::Cas { swapped: false, previous: first },
            Answer::GotBatch(
                pairs.iter().cloned().map(|(key, value)| (key, Some(value))).collect(),
            ),
            Answer::Scanned(pairs),
            Answer::ScannedKeys(keys),
            Answer::Committed(Box::new(Committed { seen, ..Committed::default() })),
        ]
    }

    #[test]
    fn a_correct_response_is_unchanged() {
        let written = ["1-1", "1-2", "1-3", "1-4"].map(|value| (OWN, value));
        for answer in responses(&written).into_iter().chain(responses(&[])) {
            assert_eq!(filtered(answer.clone()), answer);
        }
    }

    #[test]
    fn foreign_pairs_become_placeholders_in_the_same_order() {
        let returned = [
            ("order/2", "card"),
            ("order/1", "card"),
            (OWN, "1-1"),
            (OWN, "card"),
            ("customer/1", "alice"),
        ];
        let stored = [
            ("jepsen-tikv/~foreign-00002", "?"),
            ("jepsen-tikv/~foreign-00001", "?"),
            (OWN, "1-1"),
            (OWN, "?"),
            ("jepsen-tikv/!foreign-00000", "?"),
        ];
        let filtered: Vec<Answer> = responses(&returned).into_iter().map(filtered).collect();
        assert_eq!(filtered, responses(&stored));
    }
}
