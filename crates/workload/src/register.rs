//! Few keys and every kind of operation: get, put, CAS, delete, a scan over all of them, and
//! batches of some of them. Where writes are not made in atomic mode, deletes of ranges take the
//! place of CAS. Puts with a time to live are drawn if they are asked for.

use super::keys::Chooser;
use crate::values::Values;
use histories::{Answer, Key, Operation, Value};
use plan::config::{AtomicMode, OperationName as Kind, OperationWeights};
use rand::RngExt;
use rand_chacha::ChaCha12Rng;
use std::{cmp::Ordering, collections::BTreeMap};

/// The prefix of every key.
pub const PREFIX: &[u8] = plan::workload::key_range::REGISTERS;

/// A key in the cluster's last region, behind all others.
const BEHIND_ALL_KEYS: &[u8] = b"~";

/// The default weight of each operation.
const WEIGHTS: [(Kind, u32); 9] = [
    (Kind::Get, 8),
    (Kind::Put, 5),
    (Kind::Cas, 4),
    (Kind::Delete, 2),
    (Kind::Scan, 1),
    (Kind::BatchGet, 1),
    (Kind::BatchPut, 1),
    (Kind::BatchDelete, 1),
    (Kind::DeleteRange, 1),
];
/// The longest time to live, in seconds: values expire while clients read them.
const TTL_S_MAX: u64 = 3;
/// The largest number of keys in a batch: enough to touch several regions, few enough to read.
const BATCH_KEYS_MAX: usize = 4;

/// Draws every kind of operation, by weights.
#[derive(Debug)]
pub struct Register {
    rng: ChaCha12Rng,
    chooser: Chooser,
    range: (Key, Key),
    weights: Vec<(Kind, u32)>,
    /// True if half of the scans go on to the end of the cluster's keys.
    has_wide_scans: bool,
    /// The worker's last seen value of each key, which a CAS expects.
    last_seen: BTreeMap<Key, Option<Value>>,
}

impl Register {
    pub fn new(
        rng: ChaCha12Rng,
        chooser: Chooser,
        range: (Key, Key),
        operations: Option<&OperationWeights>,
        atomic: AtomicMode,
        has_wide_scans: bool,
    ) -> Self {
        let weights = weights(operations, atomic);
        Self { rng, chooser, range, weights, has_wide_scans, last_seen: BTreeMap::new() }
    }

    pub fn choose(&mut self) -> Key {
        self.chooser.choose(&mut self.rng)
    }

    pub fn next(&mut self, values: &mut Values) -> Operation {
        let key = self.choose();
        match self.kind() {
            Kind::BatchGet => Operation::BatchGet { keys: self.some_keys(key) },
            Kind::BatchPut => {
                let keys = self.some_keys(key).into_iter();
                Operation::BatchPut { pairs: keys.map(|key| (key, values.fresh())).collect() }
            }
            Kind::BatchDelete => Operation::BatchDelete { keys: self.some_keys(key) },
            Kind::DeleteRange => self.some_range(key),
            Kind::Get => Operation::Get { key },
            Kind::Put => Operation::Put { key, value: values.fresh(), ttl_s: None },
            Kind::PutTtl => {
                let ttl_s = Some(self.rng.random_range(1..=TTL_S_MAX));
                Operation::Put { key, value: values.fresh(), ttl_s }
            }
            Kind::Cas => {
                // TiKV may compare a value and write after it has expired, which is not
                // linearizable. An absent value cannot expire.
                let may_expire = self.weights.iter().any(|it| it.0 == Kind::PutTtl && it.1 > 0);
                let seen = self.last_seen.get(&key).filter(|_| !may_expire);
                let expected = seen.cloned().unwrap_or_default();
                Operation::Cas { key, expected, new: values.fresh() }
            }
            Kind::Delete => Operation::Delete { key },
            Kind::Scan => {
                let (start, end) = self.range.clone();
                let reverse = self.rng.random();
                let end = match self.has_wide_scans.then(|| self.rng.random_range(0..4)) {
                    Some(0) => None,
                    Some(1) => Some(BEHIND_ALL_KEYS.to_vec()),
                    _ => Some(end),
                };
                Operation::Scan { start, end, limit: 10_240, reverse, key_only: false }
            }
        }
    }

    /// Different keys, the first one given. The effect of two values of one key in a batch is
    /// undefined.
    fn some_keys(&mut self, first: Key) -> Vec<Key> {
        let mut keys = vec![first];
        for _ in 0..self.rng.random_range(1..BATCH_KEYS_MAX) {
            let key = self.choose();
            if !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys
    }

    /// A delete of all keys from one of these two up to the other, which stays; of the key alone if
    /// they are the same.
    fn some_range(&mut self, key: Key) -> Operation {
        let other = self.choose();
        let (start, end) = match key.cmp(&other) {
            Ordering::Less => (key, other),
            Ordering::Greater => (other, key),
            Ordering::Equal => (key, [other.as_slice(), &[0]].concat()),
        };
        Operation::DeleteRange { start, end: Some(end) }
    }

    pub fn observe(&mut self, operation: &Operation, answer: &Answer) {
        match (operation, answer) {
            (Operation::BatchGet { .. }, Answer::GotBatch(got)) => {
                self.last_seen.extend(got.iter().cloned());
            }
            (Operation::BatchPut { pairs }, Answer::Done) => {
                let written = pairs.iter().map(|(key, value)| (key.clone(), Some(value.clone())));
                self.last_seen.extend(written);
            }
            (Operation::BatchDelete { keys }, Answer::Done) => {
                self.last_seen.extend(keys.iter().map(|key| (key.clone(), None)));
            }
            _ => self.observe_one(operation, answer),
        }
    }

    fn observe_one(&mut self, operation: &Operation, answer: &Answer) {
        let seen = match (operation, answer) {
            (Operation::Get { key }, Answer::Got(value)) => Some((key, value.clone())),
            (Operation::Put { key, value, .. }, Answer::Done) => Some((key, Some(value.clone()))),
            (Operation::Delete { key }, Answer::Done) => Some((key, None)),
            (Operation::Cas { key, new, .. }, Answer::Cas { swapped: true, .. }) => {
                Some((key, Some(new.clone())))
            }
            (Operation::Cas { key, .. }, Answer::Cas { swapped: false, previous }) => {
                Some((key, previous.clone()))
            }
            _ => None,
        };
        if let Some((key, value)) = seen {
            self.last_seen.insert(key.clone(), value);
        }
    }

    fn kind(&mut self) -> Kind {
        let sum: u32 = self.weights.iter().map(|(_, weight)| weight).sum();
        let mut drawn = self.rng.random_range(0..sum);
        for (kind, weight) in &self.weights {
            if drawn < *weight {
                return *kind;
            }
            drawn -= weight;
        }
        unreachable!("the draw is below the sum of the weights")
    }
}

/// The given weights, or else the default ones.
pub fn weights(given: Option<&OperationWeights>, atomic: AtomicMode) -> Vec<(Kind, u32)> {
    let usual = || WEIGHTS.into_iter().filter(|(kind, _)| kind.is_possible(atomic)).collect();
    given.map_or_else(usual, OperationWeights::weights)
}

/// The name of a numbered key.
pub fn key(number: u64) -> Key {
    let mut key = PREFIX.to_vec();
    key.extend_from_slice(format!("{number:05}").as_bytes());
    key
}
