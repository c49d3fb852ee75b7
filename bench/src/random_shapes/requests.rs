//! The requests of a shape's clients. They keep every response short, however long the history is.

use histories::{Key, Mode, Operation, Scan, Step, Transaction, Value};
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use super::shape::{Action, Api, Keys, Shape};
use super::store::State;

/// With more keys than this, a put becomes a delete, unless the keys are hot or growing.
const LIVE_MAX: usize = 8;
const REUSED_KEYS: u64 = 1_000;
/// The number of keys in a range, if the range must bound the response.
const RANGE_KEYS: u64 = 10;
/// The number of appends after which another key takes a list's place.
const LIST_MAX: u64 = 12;
const STALENESS_MS: u32 = 1_000;

pub struct Requests<'a> {
    shape: &'a Shape,
    random: ChaCha8Rng,
    values: u64,
    /// The number of new keys so far.
    created: u64,
    /// For each number of a key, the appends to its lists.
    appends: Vec<u64>,
}

fn key(number: u64) -> Key {
    format!("k{number:09}").into_bytes()
}

impl<'a> Requests<'a> {
    pub fn new(shape: &'a Shape) -> Self {
        let random = ChaCha8Rng::seed_from_u64(shape.seed + 1);
        Self { shape, random, values: 0, created: 0, appends: Vec::new() }
    }

    pub fn next(&mut self, state: &State) -> Operation {
        let action = self.action(state);
        if self.shape.api == Api::Raw {
            return self.raw(action, state);
        }
        let mode = match action {
            Action::LatestRead => Mode::Latest,
            Action::HistoricalRead => Mode::Stale(STALENESS_MS),
            _ if self.random.random_ratio(self.shape.pessimistic_percent, 100) => Mode::Pessimistic,
            _ => Mode::Optimistic,
        };
        let mut steps = self.steps(action, state);
        if matches!(mode, Mode::Optimistic | Mode::Pessimistic) {
            for _ in 1..self.random.random_range(1..=self.shape.steps_max) {
                let action = self.action(state);
                steps.extend(self.steps(action, state));
            }
        }
        Operation::Transaction(Box::new(Transaction { mode, steps, ..Transaction::default() }))
    }

    fn action(&mut self, state: &State) -> Action {
        let action = *self.shape.actions.choose(&mut self.random).expect("a shape has actions");
        let is_bounded = matches!(self.shape.keys, Keys::Reused | Keys::Queue | Keys::Stack);
        let is_full = is_bounded && self.shape.api != Api::Lists && state.len() > LIVE_MAX;
        let may_create = matches!(action, Action::Put | Action::Insert | Action::Cas);
        if is_full && may_create { Action::Delete } else { action }
    }

    fn raw(&mut self, action: Action, state: &State) -> Operation {
        match action {
            Action::Put => Operation::Put { key: self.new_key(), value: self.value(), ttl_s: None },
            Action::Delete => Operation::Delete { key: self.victim(state) },
            Action::Cas => {
                let key = self.old_key();
                let expected = state.get(&key).and_then(|values| values.first()).cloned();
                Operation::Cas { key, expected, new: self.value() }
            }
            Action::Scan | Action::ReverseScan => {
                let Scan { start, end, limit, reverse } = self.scan(action == Action::ReverseScan);
                let end = Some(end).filter(|end| !end.is_empty());
                let limit = if limit == 0 { 10_000 } else { limit };
                Operation::Scan { start, end, limit, reverse, key_only: false }
            }
            Action::RangeDelete => {
                let victim = self.victim(state);
                let behind = Some([&victim[..], b"~"].concat());
                match self.shape.keys {
                    Keys::Stack => Operation::DeleteRange { start: victim, end: None },
                    Keys::Growing => Operation::DeleteRange { start: victim, end: behind },
                    _ => Operation::DeleteRange { start: Key::new(), end: behind },
                }
            }
            _ => Operation::Get { key: self.old_key() },
        }
    }

    fn steps(&mut self, action: Action, state: &State) -> Vec<Step> {
        let has_scans = self.shape.actions.contains(&Action::Scan);
        let step = match action {
            Action::Put => {
                let key = self.new_key();
                self.write(key)
            }
            Action::Delete => Step::Delete(self.victim(state)),
            Action::Cas => {
                let key = self.old_key();
                return vec![Step::Read(key.clone()), self.write(key)];
            }
            Action::Scan | Action::ReverseScan => {
                Step::Scan(Box::new(self.scan(action == Action::ReverseScan)))
            }
            Action::HistoricalRead if has_scans => Step::Scan(Box::new(self.scan(false))),
            Action::Lock => Step::Lock(self.old_key()),
            Action::LockingRead => Step::ReadLocked(self.old_key()),
            Action::Insert => Step::Insert(self.new_key(), self.value()),
            _ => Step::Read(self.old_key()),
        };
        vec![step]
    }

    fn write(&mut self, key: Key) -> Step {
        let value = self.value();
        if self.shape.api == Api::Lists {
            Step::Append(key, value)
        } else {
            Step::Write(key, value)
        }
    }

    fn value(&mut self) -> Value {
        self.values += 1;
        format!("v{:09}", self.values).into_bytes()
    }

    fn scan(&mut self, reverse: bool) -> Scan {
        let limit = self.shape.limit.unwrap_or(0);
        let (start, end) = match self.shape.keys {
            Keys::Growing if limit == 0 => {
                let first = self.old_number();
                (key(first), key(first + RANGE_KEYS))
            }
            Keys::Growing if reverse => (Key::new(), self.old_key()),
            Keys::Growing => (self.old_key(), Key::new()),
            _ => (Key::new(), Key::new()),
        };
        Scan { start, end, limit, reverse }
    }

    /// The key of a put.
    fn new_key(&mut self) -> Key {
        let is_new = match self.shape.keys {
            Keys::Hot(_) | Keys::Reused => false,
            Keys::Queue | Keys::Stack => true,
            Keys::Growing => self.random.random(),
        };
        self.created += u64::from(is_new);
        let number = if is_new { self.created } else { self.old_number() };
        self.name(number)
    }

    /// A key that may have been written.
    fn old_key(&mut self) -> Key {
        let number = self.old_number();
        self.name(number)
    }

    fn old_number(&mut self) -> u64 {
        self.random.random_range(match self.shape.keys {
            Keys::Hot(count) => 0..count,
            Keys::Reused => 0..REUSED_KEYS,
            Keys::Queue | Keys::Stack => self.created.saturating_sub(RANGE_KEYS)..self.created + 1,
            Keys::Growing => 0..self.created + 1,
        })
    }

    /// Each use of a list counts as an append.
    fn name(&mut self, number: u64) -> Key {
        if self.shape.api != Api::Lists {
            return key(number);
        }
        self.appends.resize(self.appends.len().max(number as usize + 1), 0);
        let appends = &mut self.appends[number as usize];
        *appends += 1;
        format!("k{number:09}-{:06}", *appends / LIST_MAX).into_bytes()
    }

    /// The key of a delete. Concurrent clients choose among the keys at one end.
    fn victim(&mut self, state: &State) -> Key {
        let choices = self.shape.clients.min(state.len()).max(1);
        let victim = match self.shape.keys {
            Keys::Queue => state.keys().nth(self.random.random_range(0..choices)),
            Keys::Stack => state.keys().nth_back(self.random.random_range(0..choices)),
            Keys::Reused => state.keys().nth(self.random.random_range(0..=state.len())),
            Keys::Hot(_) | Keys::Growing => None,
        };
        victim.cloned().unwrap_or_else(|| self.old_key())
    }
}
