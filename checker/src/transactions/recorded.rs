//! The transactions of a history in little memory.
//!
//! In: transactions as the collector sees them end. Out: the same, with numbers for keys and
//! values, 20 bytes a step. They are forgotten only by [settling](super::settle).

use std::num::NonZeroU64;
use std::ops::{Range, RangeBounds};

use histories::{
    ClientId, Committed, Key, MalformedReason, Mode, Scan, Seen, Step, Transaction, Value,
};

use crate::call::{ABSENT, NEVER, ValueId};
use crate::intern::Interner;
use crate::range_calls::RangeDetail;

use super::moment::Moment;
use crate::verdict::Anomalous;

const KEYS: u32 = 0;
/// The key of a scan's act.
const NO_KEY: u32 = u32::MAX;
/// Absence, in a history that has an initial value.
const NIL: &[u8] = b"nil";

/// The transactions of a history, in the order in which they ended.
#[derive(Debug, Clone, Default)]
pub(crate) struct Recorded {
    pub(super) all: Vec<Txn>,
    pub(super) acts: Vec<Act>,
    /// The elements of all lists that were read, one list behind the other.
    pub(super) lists: Vec<ValueId>,
    /// For each key the part of `lists` that was read last.
    last_lists: Vec<Range<usize>>,
    pub(super) scans: Vec<Scanned>,
    keys: Interner,
    pub(super) key_count: u32,
    values: Interner,
    pub(super) value_count: u32,
    pub(super) settled: Settled,
    /// The value that every key has at first. It is recorded as absence, and absence as [`NIL`].
    pub(super) initial: Option<Value>,
    pub(crate) range_detail: RangeDetail,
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
    /// Kept for counterexamples only.
    pub(super) for_update_ts: Option<NonZeroU64>,
    pub(super) event: u64,
    pub(super) client: ClientId,
    /// True if it must see its client's earlier transactions, even without real time.
    pub(super) is_in_session: bool,
    pub(super) fate: Fate,
    pub(super) is_pessimistic: bool,
    /// True if it is one read at the maximum timestamp.
    pub(super) is_latest: bool,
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
    Insert(ValueId),
    WriteUnlocked(ValueId),
    AssertAbsent,
    Lock,
    /// An index of [`Recorded::scans`].
    Scan(u32),
}

impl What {
    /// The value that the step writes or appends; [`ABSENT`] for a delete.
    pub(super) fn written(self) -> Option<ValueId> {
        match self {
            Self::Write(it) | Self::Append(it) | Self::Insert(it) | Self::WriteUnlocked(it) => {
                Some(it)
            }
            Self::Read { .. } | Self::AssertAbsent | Self::Lock | Self::Scan(_) => None,
        }
    }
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
    pub(crate) is_in_session: bool,
}

impl Recorded {
    /// Gives every key an initial value. Lists begin empty anyway.
    pub(crate) fn start_at(&mut self, initial: &[u8]) {
        self.initial = (initial != b"[]").then(|| initial.to_vec());
    }

    /// Rejects the steps that have no meaning if every key has an initial value.
    pub(crate) fn check_initial(&self, request: &Transaction) -> Result<(), MalformedReason> {
        let needs_absence = |step: &&Step| {
            matches!(
                step,
                Step::Append(..) | Step::Scan(_) | Step::Insert(..) | Step::AssertAbsent(_)
            )
        };
        match self.initial.as_ref().and_then(|_| request.steps.iter().find(needs_absence)) {
            None => Ok(()),
            Some(step) => Err(MalformedReason::Shape(format!(
                "--initial applies to transactions that read and write single values, not to the step {}",
                step.name()
            ))),
        }
    }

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
            let key = if matches!(step, Step::Scan(_)) { NO_KEY } else { self.key(step.key()) };
            let what = match step {
                Step::Read(_) => What::Read { saw: self.saw(key, seen), locked: false },
                Step::ReadLocked(_) => What::Read { saw: self.saw(key, seen), locked: true },
                Step::Write(_, value) => What::Write(self.value(key, value)),
                Step::Delete(_) => What::Write(self.absence(key)),
                Step::Append(_, value) => What::Append(self.value(key, value)),
                Step::Insert(_, value) => What::Insert(self.value(key, value)),
                Step::WriteUnlocked(_, value) => What::WriteUnlocked(self.value(key, value)),
                Step::AssertAbsent(_) => What::AssertAbsent,
                Step::Lock(_) => What::Lock,
                Step::Scan(scan) => match seen {
                    Some(Seen::Pairs(pairs)) => self.scan(scan, pairs),
                    _ => continue,
                },
            };
            self.acts.push(Act { key, what });
        }
        let is_latest =
            request.mode == Mode::Latest && matches!(request.steps[..], [Step::Read(_)]);
        let answer = answer.filter(|_| !is_latest);
        let When { invoke, finish, event, client, is_in_session } = when;
        self.all.push(Txn {
            invoke,
            finish,
            start_ts: answer.and_then(|it| it.start_ts),
            commit_ts: answer.and_then(|it| it.commit_ts),
            for_update_ts: answer.and_then(|it| NonZeroU64::new(it.for_update_ts?)),
            event,
            client,
            is_in_session,
            fate,
            is_latest,
            is_pessimistic: request.mode == Mode::Pessimistic,
            stale_ms: match request.mode {
                Mode::Stale(ms) => Some(ms),
                Mode::Optimistic | Mode::Pessimistic | Mode::Latest => None,
            },
            moment: 0,
            acts_end: self.acts_end(),
        });
    }

    fn scan(&mut self, request: &Scan, pairs: &[(Vec<u8>, Vec<u8>)]) -> What {
        let malformed = malformed(request, pairs);
        let pairs = pairs.iter().map(|(key, value)| {
            let key = self.key(key);
            (key, self.value(key, value))
        });
        let pairs = pairs.collect();
        self.scans.push(Scanned { request: request.clone(), pairs, malformed });
        What::Scan(self.scans.len() as u32 - 1)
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
                What::Insert(written) => What::Insert(value(self, written)),
                What::WriteUnlocked(written) => What::WriteUnlocked(value(self, written)),
                What::Scan(scan) => {
                    let mut scan = old.scans[scan as usize].clone();
                    for (key, seen) in &mut scan.pairs {
                        *seen = self.value(*key, old.value_bytes(*seen));
                    }
                    self.scans.push(scan);
                    What::Scan(self.scans.len() as u32 - 1)
                }
                same @ (What::Read { saw: Saw::Unsaid, .. } | What::AssertAbsent | What::Lock) => {
                    same
                }
            };
            self.acts.push(Act { key: *key, what });
        }
        self.all.push(Txn { acts_end: self.acts_end(), ..txn });
    }

    /// An empty record of the same keys, which are taken from this one.
    pub(super) fn of_same_keys(&mut self) -> Self {
        let (keys, settled) = (std::mem::take(&mut self.keys), std::mem::take(&mut self.settled));
        let Self { key_count, range_detail, .. } = *self;
        Self { keys, key_count, settled, range_detail, ..Self::default() }
    }

    fn saw(&mut self, key: u32, seen: Option<&Seen>) -> Saw {
        match seen {
            None | Some(Seen::Pairs(_)) => Saw::Unsaid,
            Some(Seen::Value(None)) => Saw::Value(self.absence(key)),
            Some(Seen::Value(Some(value))) => Saw::Value(self.value(key, value)),
            Some(Seen::List(list)) if list.is_empty() => Saw::Value(ABSENT),
            Some(Seen::List(list)) => {
                let start = u32::try_from(self.lists.len()).expect("fewer than 2^32 elements");
                self.last_lists.resize(self.key_count as usize, 0..0);
                // Most of a list was in the last one, which saves looking its elements up.
                let previous = self.last_lists[key as usize].clone();
                let known = self.lists[previous.clone()].iter().zip(list);
                let known =
                    known.take_while(|(id, value)| self.value_bytes(**id).iter().eq(*value));
                let known = known.count();
                self.lists.extend_from_within(previous.start..previous.start + known);
                for value in &list[known..] {
                    let value = self.intern(key, value);
                    self.lists.push(value);
                }
                self.last_lists[key as usize] = start as usize..self.lists.len();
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

    fn absence(&mut self, key: u32) -> ValueId {
        if self.initial.is_some() { self.intern(key, NIL) } else { ABSENT }
    }

    fn value(&mut self, key: u32, value: &[u8]) -> ValueId {
        if self.initial.as_deref() == Some(value) { ABSENT } else { self.intern(key, value) }
    }

    fn intern(&mut self, key: u32, value: &[u8]) -> ValueId {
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

    /// Returns true if a read at the maximum timestamp returned.
    pub(super) fn has_latest_reads(&self) -> bool {
        self.all.iter().any(|txn| txn.is_latest && txn.fate == Fate::Committed)
    }

    /// Returns true if the history has no transactions.
    pub(crate) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// The same history without its timestamps.
    pub(super) fn without_timestamps(&self) -> Self {
        let mut bare = self.clone();
        for txn in &mut bare.all {
            (txn.start_ts, txn.commit_ts) = (None, None);
        }
        bare
    }

    /// The start timestamps that several transactions have, ascending.
    pub(super) fn shared_starts(&self) -> Vec<u64> {
        let mut starts: Vec<u64> = self.all.iter().filter_map(|txn| txn.start_ts).collect();
        starts.sort_unstable();
        starts.chunk_by(u64::eq).filter_map(|same| same.get(1).copied()).collect()
    }

    /// Returns true if no committed transaction has a timestamp.
    pub(super) fn lacks_timestamps(&self) -> bool {
        let mut committed = self.all.iter().filter(|txn| txn.fate == Fate::Committed);
        committed.all(|txn| txn.start_ts.is_none() && txn.commit_ts.is_none())
    }
}

/// A scan of a committed transaction.
#[derive(Debug, Clone)]
pub(super) struct Scanned {
    pub(super) request: Scan,
    /// The keys and values, in the order returned.
    pub(super) pairs: Vec<(u32, ValueId)>,
    /// The first pair that is wrong in every state of the store, and why.
    pub(super) malformed: Option<(usize, &'static str)>,
}

/// Finds the first pair of a response that is wrong in every state of the store.
pub(super) fn malformed(scan: &Scan, pairs: &[(Key, Value)]) -> Option<(usize, &'static str)> {
    (0..pairs.len()).find_map(|at| {
        let key = &pairs[at].0;
        let previous = at.checked_sub(1).map(|previous| &pairs[previous].0);
        let why = if !RangeBounds::<Key>::contains(&scan.bounds(), key) {
            "outside its range"
        } else if previous == Some(key) {
            "twice"
        } else if previous.is_some_and(|previous| (previous < key) == scan.reverse) {
            "out of order"
        } else if scan.limit > 0 && at >= scan.limit as usize {
            "beyond its limit"
        } else {
            return None;
        };
        Some((at, why))
    })
}

/// The transactions that were judged and forgotten.
#[derive(Debug, Clone, Default)]
pub(super) struct Settled {
    /// The timestamp before which no transaction may start any more; 0 if nothing is forgotten.
    pub(super) cut_ts: u64,
    /// The time before which none of unknown outcome may begin any more.
    pub(super) quiet: u64,
    /// The number of those that committed.
    pub(super) committed: u64,
    /// The greatest age of a stale read, in timestamps.
    pub(super) age: u64,
    /// A write skew, if there was one.
    pub(super) allowed: Option<Anomalous>,
    /// True if nothing more is settled. If something was forgotten before, the rest is forgotten,
    /// too, and the history must be read again.
    pub(super) is_over: bool,
}

impl Settled {
    /// The moment of the cut; 0 if nothing is forgotten.
    pub(super) fn cut(&self) -> Moment {
        4 * self.cut_ts
    }
}
