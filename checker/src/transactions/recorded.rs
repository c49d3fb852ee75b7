//! The transactions of a history in little memory.
//!
//! In: transactions as the collector sees them end. Out: the same, with numbers for keys and
//! values, 20 bytes a step. They are forgotten only by [settling](super::settle).

use histories::{ClientId, Committed, Mode, Seen, Step, Transaction};

use crate::call::{ABSENT, NEVER, ValueId};
use crate::intern::Interner;

use super::settle::Settled;
use super::timestamps::Moment;

const KEYS: u32 = 0;

/// The transactions of a history, in the order in which they ended.
#[derive(Debug, Clone, Default)]
pub(crate) struct Recorded {
    pub(super) all: Vec<Txn>,
    pub(super) acts: Vec<Act>,
    /// The elements of all lists that were read, one list behind the other.
    pub(super) lists: Vec<ValueId>,
    keys: Interner,
    pub(super) key_count: u32,
    values: Interner,
    pub(super) value_count: u32,
    pub(super) settled: Settled,
    /// True if a step is not checked.
    pub(super) is_unchecked: bool,
}

/// One transaction.
#[derive(Debug, Clone, Copy)]
pub(super) struct Txn {
    /// The time of invocation plus one.
    pub(super) invoke: u64,
    /// The time of the return plus one; [`NEVER`] if that is unknown.
    pub(super) finish: u64,
    pub(super) start_ts: Option<u64>,
    pub(super) commit_ts: Option<u64>,
    pub(super) event: u64,
    pub(super) client: ClientId,
    pub(super) fate: Fate,
    pub(super) is_pessimistic: bool,
    /// The milliseconds by which it may see an older state than that of its beginning; none if it
    /// may not.
    pub(super) stale_ms: Option<u32>,
    /// The commit of a settled version; if the outcome is unknown, the earliest commit that the
    /// settled transactions allow.
    pub(super) moment: Moment,
    /// The index behind its last act; the acts begin where those of the one before end.
    pub(super) acts_end: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    Committed,
    Unknown,
    Failed,
    /// It committed, and is judged in a later round of settling.
    Later,
    /// It was judged; its versions are left.
    Settled,
}

/// A step of a transaction. Values are numbered over all keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Act {
    pub(super) key: u32,
    pub(super) what: What,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum What {
    /// A read; `locked` if it locked the key.
    Read {
        saw: Saw,
        locked: bool,
    },
    /// A write; [`ABSENT`] is a delete.
    Write(ValueId),
    Append(ValueId),
}

/// The answer to a read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Saw {
    /// A value. An empty list is absence.
    Value(ValueId),
    /// A part of [`Recorded::lists`].
    List { start: u32, length: u32 },
    /// Nothing is known of it: the transaction did not commit for certain.
    Unsaid,
}

/// The time, client and event of a transaction.
#[derive(Debug, Clone, Copy)]
pub(crate) struct When {
    pub(crate) invoke: u64,
    pub(crate) finish: u64,
    pub(crate) event: u64,
    pub(crate) client: ClientId,
}

impl Recorded {
    /// Adds a transaction that committed.
    pub(crate) fn committed(&mut self, when: When, request: &Transaction, answer: &Committed) {
        self.add(when, request, Fate::Committed, Some(answer));
    }

    /// Adds a transaction that certainly did not commit.
    pub(crate) fn failed(&mut self, when: When, request: &Transaction) {
        self.add(when, request, Fate::Failed, None);
    }

    /// Adds a transaction of unknown outcome.
    pub(crate) fn unknown(&mut self, when: When, request: &Transaction) {
        self.add(When { finish: NEVER, ..when }, request, Fate::Unknown, None);
    }

    fn add(&mut self, when: When, request: &Transaction, fate: Fate, answer: Option<&Committed>) {
        if !self.admits(when.invoke, fate, answer) {
            return;
        }
        for (step, seen) in request.steps_seen(answer) {
            let key = self.key(step.key());
            let what = match step {
                Step::Read(_) => What::Read { saw: self.saw(key, seen), locked: false },
                Step::ReadLocked(_) => What::Read { saw: self.saw(key, seen), locked: true },
                Step::Write(_, value) => What::Write(self.value(key, value)),
                Step::Delete(_) => What::Write(ABSENT),
                Step::Append(_, value) => What::Append(self.value(key, value)),
                _ => {
                    self.is_unchecked = true;
                    continue;
                }
            };
            self.acts.push(Act { key, what });
        }
        self.is_unchecked |= request.mode == Mode::Latest;
        let When { invoke, finish, event, client } = when;
        self.all.push(Txn {
            invoke,
            finish,
            start_ts: answer.and_then(|it| it.start_ts),
            commit_ts: answer.and_then(|it| it.commit_ts),
            event,
            client,
            fate,
            is_pessimistic: request.mode == Mode::Pessimistic,
            stale_ms: match request.mode {
                Mode::Stale(ms) => Some(ms),
                Mode::Optimistic | Mode::Pessimistic | Mode::Latest => None,
            },
            moment: 0,
            acts_end: self.acts_end(),
        });
    }

    fn acts_end(&self) -> u32 {
        u32::try_from(self.acts.len()).expect("fewer than 2^32 steps")
    }

    /// Adds a transaction of another record of the same keys, with some of its acts.
    pub(super) fn keep(&mut self, old: &Self, txn: Txn, acts: &[Act]) {
        for Act { key, what } in acts {
            let value = |new: &mut Self, value: ValueId| match value {
                ABSENT => ABSENT,
                value => new.value(*key, old.value_bytes(value)),
            };
            let what = match *what {
                What::Write(written) => What::Write(value(self, written)),
                What::Append(appended) => What::Append(value(self, appended)),
                What::Read { saw: Saw::Value(seen), locked } => {
                    What::Read { saw: Saw::Value(value(self, seen)), locked }
                }
                What::Read { saw: saw @ Saw::List { length, .. }, locked } => {
                    let start = self.lists.len() as u32;
                    for element in old.list(saw) {
                        let element = value(self, *element);
                        self.lists.push(element);
                    }
                    What::Read { saw: Saw::List { start, length }, locked }
                }
                unsaid @ What::Read { saw: Saw::Unsaid, .. } => unsaid,
            };
            self.acts.push(Act { key: *key, what });
        }
        self.all.push(Txn { acts_end: self.acts_end(), ..txn });
    }

    /// An empty record of the same keys, which are taken from this one.
    pub(super) fn of_same_keys(&mut self) -> Self {
        let (keys, settled) = (std::mem::take(&mut self.keys), std::mem::take(&mut self.settled));
        Self {
            keys,
            key_count: self.key_count,
            settled,
            is_unchecked: self.is_unchecked,
            ..Self::default()
        }
    }

    fn saw(&mut self, key: u32, seen: Option<&Seen>) -> Saw {
        match seen {
            None | Some(Seen::Pairs(_)) => Saw::Unsaid,
            Some(Seen::Value(None)) => Saw::Value(ABSENT),
            Some(Seen::Value(Some(value))) => Saw::Value(self.value(key, value)),
            Some(Seen::List(list)) if list.is_empty() => Saw::Value(ABSENT),
            Some(Seen::List(list)) => {
                let start = self.lists.len();
                for value in list {
                    let value = self.value(key, value);
                    self.lists.push(value);
                }
                let start = u32::try_from(start).expect("fewer than 2^32 elements");
                Saw::List { start, length: list.len() as u32 }
            }
        }
    }

    fn key(&mut self, key: &[u8]) -> u32 {
        let next = self.key_count;
        let number = self.keys.intern(KEYS, key, || next);
        self.key_count += u32::from(number == next);
        number
    }

    fn value(&mut self, key: u32, value: &[u8]) -> ValueId {
        let next = self.value_count + 1;
        let number = self.values.intern(key, value, || next);
        self.value_count += u32::from(number == next);
        number
    }

    /// The acts of a transaction.
    pub(super) fn acts(&self, txn: usize) -> &[Act] {
        let start = txn.checked_sub(1).map_or(0, |before| self.all[before].acts_end);
        &self.acts[start as usize..self.all[txn].acts_end as usize]
    }

    /// The elements of a list that was read; none for anything else.
    pub(super) fn list(&self, saw: Saw) -> &[ValueId] {
        match saw {
            Saw::List { start, length } => &self.lists[start as usize..][..length as usize],
            Saw::Value(_) | Saw::Unsaid => &[],
        }
    }

    /// The bytes of a key.
    pub(super) fn key_bytes(&self, key: u32) -> &[u8] {
        self.keys.bytes(key)
    }

    /// The bytes of a value other than absence.
    pub(super) fn value_bytes(&self, value: ValueId) -> &[u8] {
        self.values.bytes(value - 1)
    }

    /// Returns true if the history has no transactions.
    pub(crate) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }
}
