//! Takes a history's events one by one and splits them by key into calls.
//!
//! In: events in the order of recording, read once and dropped. Out: for each key its calls in the
//! order of invocation, 32 bytes each; every scan with what it covered; answers that contradict
//! themselves.
//!
//! Operations of several keys are split as follows (none of them is atomic over its keys):
//!
//! - batch-get, batch-put, batch-delete: one call per key over the batch's interval. A key that a
//!   batch-get does not mention in its answer was absent.
//! - scan: one read per returned key over the scan's interval. It found the rest of the covered
//!   range absent, and a scan cut by its limit covers up to its last key.
//! - delete-range: a delete of every key of the range. [`crate::range_calls`] turns both kinds of
//!   ranges into calls on the keys that the history mentions anywhere.
//! - put with a TTL: the put, and an expiry of that value, of unknown outcome, from the earliest
//!   moment on. A store counts whole seconds, so that moment comes up to one second early.
//!
//! Transactions are not split: they are recorded whole, for the check of [`crate::transactions`],
//! which settles them by itself.
//!
//! `fail` certainly took no effect: nothing is judged of it, but its value is remembered, for
//! whoever reads it. Everything that wrote and is `info` or never returned becomes a call of
//! unknown outcome; reads of unknown outcome say nothing.

use std::collections::BTreeSet;

use hashbrown::HashMap;
use histories::{
    Answer, AnswerRef, ClientId, Event, EventRef, Key, MalformedReason, OpenOperation, Operation,
    OperationRef, OutcomeRef, Process, Shard, Value, WhatRef,
    import::{INITIAL_CLIENT, ImpossibleResponse},
};
use rayon::prelude::*;
use rustc_hash::FxBuildHasher;

use crate::call::{ABSENT, ANYTHING, Call, IMPOSSIBLE, NEVER, NOTHING, PRESENT, UNLIKE, ValueId};
use crate::history::History;
use crate::intern::Interner;
use crate::key_history::KeyHistory;
use crate::range::{DeleteRange, KeyRange, Scan, covered};
use crate::range_calls::{self, RangeDetail};
use crate::settle::CALLS_MIN;
use crate::transactions::When;
use crate::verdict::Contradiction;

const KEYS: u32 = 0;
const NANOSECONDS_PER_SECOND: u64 = 1_000_000_000;
/// The longest time, in nanoseconds, by which an event may be recorded after later events of other
/// clients. If an event is later than that, the whole history is read again.
const RECORDED_LATE_NS: u64 = 100_000_000;
/// The smallest such time for transactions, whose invocation is recorded only when their reads are
/// answered. It grows to twice the longest time by which an event was late so far.
const TRANSACTION_LATE_NS: u64 = 5_000_000_000;

/// Takes a history's events and splits them by key.
#[derive(Debug, Clone, Default)]
pub struct Collector {
    history: History,
    key_numbers: Interner,
    client_numbers: HashMap<ClientId, u32, FxBuildHasher>,
    open: Vec<Open>,
    initial: Option<Value>,
    settling: Option<Settling>,
    /// The keys that this reading is restricted to; `None` means all keys.
    only: Option<BTreeSet<Key>>,
    /// The part of the keys that this reading is restricted to.
    shard: Shard,
    ignores_sessions: bool,
    /// True while no call may be settled.
    keeps_calls: bool,
}

/// Decides when the next round of settling is due.
#[derive(Debug, Clone)]
struct Settling {
    /// The smallest number of held calls at which a round is due.
    held_min: usize,
    /// The number of calls that are held now.
    held: usize,
    /// The number of held calls at which the next round is due. A round looks at all calls and keys
    /// that the last one left, so it waits for as many new calls.
    held_next: usize,
    /// The number of held steps of transactions at which their next round is due.
    steps_next: usize,
    /// The latest time of all events so far.
    latest: u64,
    /// The longest time by which an event was recorded after later ones.
    late: u64,
}

/// The operation that a client has open, if it has one.
#[derive(Debug, Clone, Default)]
struct Open {
    in_use: bool,
    event: u32,
    invoke: u64,
    operation: OpenOperation,
}

impl Collector {
    /// A number of calls that is small enough to hold (32 bytes each, and their values) and large
    /// enough for settling to cost little.
    pub const HELD_CALLS: usize = 1 << 18;

    /// An empty history in which every key is absent at first.
    pub fn new() -> Self {
        Self::default()
    }

    /// An empty history in which every key has this value at first.
    pub fn with_initial(value: Value) -> Self {
        let mut collector = Self::default();
        collector.history.transactions.start_at(&value);
        Self { initial: Some(value), ..collector }
    }

    /// This history, with times that are only the order of its events if `lacks_times` is true.
    #[must_use]
    pub fn lacking_times(mut self, lacks_times: bool) -> Self {
        self.history.lacks_times = lacks_times;
        self
    }

    /// This history, with values that are written as in EDN if `are_literal` is true.
    #[must_use]
    pub fn with_literal_values(mut self, are_literal: bool) -> Self {
        self.history.has_literal_values = are_literal;
        self
    }

    /// This history, in which a transaction need not see its own client's earlier ones if
    /// `ignores_sessions` is true. It matters only without [real time](crate::Options::real_time).
    #[must_use]
    pub fn ignoring_sessions(self, ignores_sessions: bool) -> Self {
        Self { ignores_sessions, ..self }
    }

    /// This history, with so many of its scans and range deletes as calls of each key.
    #[must_use]
    pub fn with_range_detail(mut self, detail: RangeDetail) -> Self {
        self.history.range_detail = detail;
        self.history.transactions.range_detail = detail;
        self
    }

    /// This history, with [responses that its format rules out](histories::Source::impossible_responses).
    #[must_use]
    pub fn with_impossible(mut self, responses: &[ImpossibleResponse]) -> Self {
        let imported = responses.iter().map(|it| Contradiction {
            event: it.event,
            client: it.client,
            finish_ns: it.finish_ns,
            sentence: it.sentence.clone(),
        });
        self.history.contradictions.splice(0..0, imported);
        self.history.imported_contradictions += responses.len();
        self
    }

    /// An empty history whose beginning is judged and forgotten on the way, whenever `held_min`
    /// calls or steps of transactions are held: memory grows with the keys and the open operations,
    /// not with the number of operations. [`History::read_again`] names the part that a second
    /// reading must judge, such as keys that are invalid. Only for the default engine.
    pub fn settling(held_min: usize) -> Self {
        let (held_next, steps_next) = (held_min, held_min);
        let settling = Settling { held_min, held: 0, held_next, steps_next, latest: 0, late: 0 };
        Self { settling: Some(settling), ..Self::default() }
    }

    /// This history with all its transactions, for callers that cannot read it again: only the
    /// whole history shows that they are invalid.
    #[must_use]
    pub fn holding_transactions(mut self) -> Self {
        if let Some(settling) = &mut self.settling {
            settling.steps_next = usize::MAX;
        }
        self
    }

    /// Suspends or resumes the settling of calls, for a caller that needs all of them afterwards.
    pub fn keep_calls(&mut self, keeps_calls: bool) {
        self.keeps_calls = keeps_calls;
    }

    /// An empty history of these keys only, for a second reading.
    pub fn of_keys(keys: impl IntoIterator<Item = Key>) -> Self {
        Self { only: Some(keys.into_iter().collect()), ..Self::default() }
    }

    /// This history with a part of its keys only. Transactions concern several keys, so the first
    /// part has them all.
    #[must_use]
    pub fn of_shard(self, shard: Shard) -> Self {
        Self { shard, ..self }
    }

    /// Returns true if this reading is about transactions too.
    fn has_transactions(&self) -> bool {
        self.only.is_none() && self.shard.is_first()
    }

    /// Returns true if a violation is certain already, whatever events follow.
    #[cfg(test)]
    pub(crate) fn is_condemned(&self) -> bool {
        let history = &self.history;
        !history.is_late
            && (!history.contradictions.is_empty()
                || history.keys.iter().any(|key| key.settled.condemned))
    }

    /// Returns true if an event was recorded so late that the settled part does not stand; then a
    /// reading that settles nothing has to judge.
    pub fn is_late(&self) -> bool {
        self.history.is_late
    }

    /// The number of calls that are held to be judged.
    pub fn held(&self) -> usize {
        self.history.held()
    }

    /// The number of steps of transactions that are held to be judged.
    pub fn held_steps(&self) -> usize {
        self.history.transactions.held()
    }

    /// Takes the next event, as [`observe`](Self::observe) does.
    #[expect(clippy::needless_pass_by_value, reason = "whoever owns an event is done with it here")]
    pub fn push(&mut self, event: Event) -> Result<(), MalformedReason> {
        self.observe(event.borrowed())
    }

    /// Takes the next event. It relies on the rules between events that every reader checks, and
    /// refuses an event that breaks a rule it depends on.
    pub fn observe(&mut self, event: EventRef<'_>) -> Result<(), MalformedReason> {
        let Process::Client(client) = event.process else {
            self.history.faults.observe(event);
            return Ok(());
        };
        let number = self.client_number(client);
        // Times are shifted by one, so that a key's first value has room before every event.
        let time = event.time_ns + 1;
        if let Some(settling) = &mut self.settling {
            settling.latest = settling.latest.max(time);
            settling.late = settling.late.max(settling.latest - time);
        }
        let open = &mut self.open[number as usize];
        match event.what {
            WhatRef::Invoke(operation) => {
                if open.in_use {
                    return Err(MalformedReason::TwoOpenOperations(client));
                }
                if let OperationRef::Other(Operation::Transaction(request)) = operation {
                    self.history.transactions.check_initial(request)?;
                }
                open.event = u32::try_from(event.index)
                    .map_err(|_| MalformedReason::Shape("more than 2^32 events".to_owned()))?;
                open.in_use = true;
                open.invoke = time;
                open.operation.set(operation);
            }
            WhatRef::Complete(operation, outcome) => {
                if !std::mem::replace(&mut open.in_use, false) {
                    return Err(MalformedReason::ReturnWithoutInvoke(client));
                }
                let at =
                    At { invoke: open.invoke, finish: time, event: open.event, client: number };
                match outcome {
                    OutcomeRef::Ok(answer) => self.ok(at, operation, answer),
                    OutcomeRef::Fail => self.fail(at, operation),
                    OutcomeRef::Info => self.unknown(at, operation),
                }
                self.settle_in_time();
            }
            WhatRef::FaultInvoke(_) | WhatRef::FaultComplete(_) => {}
        }
        Ok(())
    }

    /// Ends the history: operations that are still open have an unknown outcome.
    pub fn finish(mut self) -> History {
        for (number, open) in std::mem::take(&mut self.open).into_iter().enumerate() {
            if let Some(operation) = open.operation.get().filter(|_| open.in_use) {
                let client = number as u32;
                let at = At { invoke: open.invoke, finish: NEVER, event: open.event, client };
                self.unknown(at, operation);
            }
        }
        let mut history = self.history;
        history.keys.sort_unstable_by(|a, b| a.key.cmp(&b.key));
        let History { keys, scans, delete_ranges, range_detail, .. } = &mut history;
        range_calls::distribute(keys, scans, delete_ranges, *range_detail);
        history.keys.retain(|key| !key.is_excluded);
        history.keys.par_iter_mut().for_each(|key| {
            key.calls.sort_by_key(|call| (call.invoke, call.event));
        });
        history
    }

    /// Runs a round of settling if enough calls are held.
    fn settle_in_time(&mut self) {
        let Some(settling) = &mut self.settling else { return };
        let transactions = &mut self.history.transactions;
        let are_calls_due = !self.keeps_calls && settling.held >= settling.held_next;
        let are_steps_due = transactions.held() >= settling.steps_next;
        if !are_calls_due && !are_steps_due {
            return;
        }
        let open = self.open.iter().filter(|open| open.in_use).map(|open| open.invoke);
        let quiet = open.min().unwrap_or(settling.latest).min(settling.latest);
        if are_steps_due {
            let late = TRANSACTION_LATE_NS.max(2 * settling.late);
            transactions.settle(quiet.saturating_sub(late));
            settling.steps_next =
                settling.held_min.max(2 * transactions.held() + transactions.key_count());
        }
        if are_calls_due {
            let calls_min = CALLS_MIN.min(settling.held_min);
            let late = if self.history.lacks_times { 1 } else { RECORDED_LATE_NS };
            let quiet = quiet.saturating_sub(late);
            settling.held = self.history.settle(quiet, calls_min);
            settling.held_next =
                settling.held_min.max(2 * settling.held + self.history.key_count());
        }
    }

    fn client_number(&mut self, client: ClientId) -> u32 {
        let next = self.open.len() as u32;
        let number = *self.client_numbers.entry(client).or_insert(next);
        if number == next {
            self.open.push(Open::default());
            self.history.clients.push(client);
            let own = Some(client).filter(|it| i64::try_from(*it).is_ok() && *it != INITIAL_CLIENT);
            self.history.last_client = self.history.last_client.max(own);
        }
        number
    }

    fn ok(&mut self, at: At, operation: OperationRef<'_>, answer: AnswerRef<'_>) {
        if matches!(answer, AnswerRef::Other(Answer::CasFailed)) {
            self.history.operations.fail += 1;
        } else if self.history.clients[at.client as usize] != INITIAL_CLIENT {
            self.history.operations.ok += 1;
        }
        if let OperationRef::Other(Operation::Transaction(request)) = operation
            && let AnswerRef::Other(Answer::Committed(committed)) = answer
        {
            let when = self.when(at);
            if self.has_transactions() {
                self.history.transactions.committed(when, request, committed);
            }
            return;
        }
        match (operation, answer) {
            (OperationRef::Get { key }, AnswerRef::Got(value)) => {
                self.read(at, key, value);
            }
            (OperationRef::Cas { key, expected, new }, AnswerRef::Cas { swapped, previous }) => {
                self.cas(at, key, expected, new, swapped, previous);
            }
            (OperationRef::Cas { key, expected, .. }, AnswerRef::Other(Answer::CasFailed)) => {
                let number = self.key_number(key);
                let expects = self.optional_value(number, expected);
                self.add(number, at.call(expects, UNLIKE));
            }
            (OperationRef::Other(operation), AnswerRef::Other(answer)) => {
                self.answered(at, operation, answer);
            }
            (operation, AnswerRef::Done) => self.write(at, operation),
            (operation, _) => self.contradict_answer(at, operation.name()),
        }
    }

    /// An operation of several keys that was answered.
    fn answered(&mut self, at: At, operation: &Operation, answer: &Answer) {
        match (operation, answer) {
            (Operation::BatchGet { keys }, Answer::GotBatch(got)) => {
                for (key, value) in got {
                    self.read(at, key, value.as_deref());
                }
                let answered: BTreeSet<&Key> = got.iter().map(|(key, _)| key).collect();
                for key in keys.iter().filter(|key| !answered.contains(key)) {
                    self.read(at, key, None);
                }
            }
            (Operation::Scan { key_only: false, .. }, Answer::Scanned(pairs)) => {
                let keys: Vec<&Key> = pairs.iter().map(|(key, _)| key).collect();
                let returned = pairs.iter().map(|(key, value)| self.read(at, key, Some(value)));
                let returned = returned.collect();
                self.scan(at, operation, &keys, returned);
            }
            (Operation::Scan { key_only: true, .. }, Answer::ScannedKeys(keys)) => {
                let returned: Vec<u32> = keys.iter().map(|key| self.key_number(key)).collect();
                for number in &returned {
                    self.add(*number, at.call(PRESENT, NOTHING));
                }
                self.scan(at, operation, &Vec::from_iter(keys), returned);
            }
            (operation, _) => self.contradict_answer(at, operation.name()),
        }
    }

    fn contradict_answer(&mut self, at: At, operation: &str) {
        self.contradict(at, format!("the response is not valid for a {operation}"));
    }

    fn unknown(&mut self, at: At, operation: OperationRef<'_>) {
        self.history.operations.info += 1;
        let at = At { finish: NEVER, ..at };
        match operation {
            OperationRef::Other(Operation::Transaction(request)) => {
                let when = self.when(at);
                if self.has_transactions() {
                    self.history.transactions.unknown(when, request);
                }
            }
            OperationRef::Cas { key, expected, new } => {
                let number = self.key_number(key);
                let expects = self.optional_value(number, expected);
                let writes = self.value(number, new);
                self.add(number, at.call(expects, writes));
            }
            operation => self.write(at, operation),
        }
    }

    fn fail(&mut self, at: At, operation: OperationRef<'_>) {
        self.history.operations.fail += 1;
        match operation {
            OperationRef::Other(Operation::Transaction(request)) => {
                let when = self.when(at);
                if self.has_transactions() {
                    self.history.transactions.failed(when, request);
                }
            }
            OperationRef::Put { key, value } | OperationRef::Cas { key, new: value, .. } => {
                self.fail_write(at, key, value);
            }
            OperationRef::Other(Operation::Put { key, value, .. }) => {
                self.fail_write(at, key, value);
            }
            OperationRef::Other(Operation::BatchPut { pairs }) => {
                for (key, value) in pairs {
                    self.fail_write(at, key, value);
                }
            }
            _ => {}
        }
    }

    fn fail_write(&mut self, at: At, key: &[u8], value: &[u8]) {
        let number = self.key_number(key);
        let writes = self.value(number, value);
        self.add_failed(number, at.call(ANYTHING, writes));
    }

    /// An operation that writes without a condition; reads are none.
    fn write(&mut self, at: At, operation: OperationRef<'_>) {
        let operation = match operation {
            OperationRef::Put { key, value } => return self.put(at, key, value, None),
            OperationRef::Delete { key } => return self.delete(at, key),
            OperationRef::Get { .. } | OperationRef::Cas { .. } => return,
            OperationRef::Other(operation) => operation,
        };
        match operation {
            Operation::Put { key, value, ttl_s } => self.put(at, key, value, *ttl_s),
            Operation::BatchPut { pairs } => {
                for (key, value) in pairs {
                    self.put(at, key, value, None);
                }
            }
            Operation::Delete { key } => self.delete(at, key),
            Operation::BatchDelete { keys } => {
                for key in keys {
                    self.delete(at, key);
                }
            }
            Operation::DeleteRange { start, end } => {
                let call = at.call(ANYTHING, ABSENT);
                let range = KeyRange::new(start, end.as_ref());
                self.history.is_late |= at.invoke < self.history.settled_until;
                self.history.delete_ranges.push(DeleteRange { call, range });
            }
            Operation::Get { .. }
            | Operation::Cas { .. }
            | Operation::BatchGet { .. }
            | Operation::Scan { .. }
            | Operation::Transaction(_) => {}
        }
    }

    fn put(&mut self, at: At, key: &[u8], value: &[u8], ttl_s: Option<u64>) {
        let number = self.key_number(key);
        let value = self.value(number, value);
        self.add(number, at.call(ANYTHING, value));
        if let Some(ttl_s) = ttl_s.filter(|ttl_s| *ttl_s > 0) {
            let earliest_ns = (ttl_s - 1).saturating_mul(NANOSECONDS_PER_SECOND);
            let invoke = at.invoke.saturating_add(earliest_ns);
            if invoke < NEVER {
                self.add(number, At { invoke, finish: NEVER, ..at }.call(value, ABSENT));
            }
        }
    }

    fn delete(&mut self, at: At, key: &[u8]) {
        let number = self.key_number(key);
        self.add(number, at.call(ANYTHING, ABSENT));
    }

    /// Returns the key's number.
    fn read(&mut self, at: At, key: &[u8], value: Option<&[u8]>) -> u32 {
        let number = self.key_number(key);
        let expects = self.optional_value(number, value);
        self.add(number, at.call(expects, NOTHING));
        number
    }

    fn cas(
        &mut self,
        at: At,
        key: &[u8],
        expected: Option<&[u8]>,
        new: &[u8],
        swapped: bool,
        previous: Option<&[u8]>,
    ) {
        let number = self.key_number(key);
        let fits = swapped == (previous == expected);
        let expects = if fits { self.optional_value(number, previous) } else { IMPOSSIBLE };
        let writes = if swapped { self.value(number, new) } else { NOTHING };
        self.add(number, at.call(expects, writes));
        if !swapped {
            let unswapped = at.call(expects, self.value(number, new));
            self.add_failed(number, unswapped);
        }
        if !fits {
            let sentence = if swapped {
                "a CAS swapped, but reported a previous value other than the expected one"
            } else {
                "a CAS did not swap, but reported the expected value as the previous one"
            };
            let operation = Operation::Cas {
                key: key.to_vec(),
                expected: expected.map(<[u8]>::to_vec),
                new: new.to_vec(),
            };
            let answer = Answer::Cas { swapped, previous: previous.map(<[u8]>::to_vec) };
            self.history.impossible.insert((number, at.event), (operation, answer));
            self.contradict(at, sentence.to_owned());
        }
    }

    fn scan(&mut self, at: At, operation: &Operation, keys: &[&Key], mut returned: Vec<u32>) {
        let (range, complaint) = covered(operation, keys);
        if let Some(complaint) = complaint {
            self.contradict(at, complaint);
        }
        let call = at.call(ABSENT, NOTHING);
        self.history.is_late |= at.invoke < self.history.settled_until;
        returned.sort_unstable();
        returned.dedup();
        self.history.scans.push(Scan { call, range, returned });
    }

    fn when(&self, at: At) -> When {
        let At { invoke, finish, event, client } = at;
        let client = self.history.clients[client as usize];
        When {
            invoke,
            finish,
            event: u64::from(event),
            client,
            is_in_session: !self.ignores_sessions,
        }
    }

    fn contradict(&mut self, at: At, sentence: String) {
        self.history.contradictions.push(Contradiction {
            event: u64::from(at.event),
            client: self.history.client(at.client),
            finish_ns: at.finish - 1,
            sentence,
        });
    }

    fn add(&mut self, key: u32, call: Call) {
        let history = &mut self.history;
        let key = &mut history.keys[key as usize];
        if key.is_excluded {
            return;
        }
        if let Some(settling) = &mut self.settling {
            settling.held += 1;
            history.is_late |= call.invoke < key.settled.until.max(history.ranges_until);
        }
        key.calls.push(call);
    }

    fn add_failed(&mut self, key: u32, call: Call) {
        let key = &mut self.history.keys[key as usize];
        if !key.is_excluded {
            key.failed.push(call);
        }
    }

    fn key_number(&mut self, key: &[u8]) -> u32 {
        let keys = &mut self.history.keys;
        let next = keys.len() as u32;
        let number = self.key_numbers.intern(KEYS, key, || next);
        if number == next {
            let is_excluded = !self.shard.has_name(key)
                || self.only.as_ref().is_some_and(|only| !only.contains(key));
            let key = key.to_vec();
            keys.push(KeyHistory { key, number, is_excluded, ..KeyHistory::default() });
            if let Some(initial) = self.initial.take() {
                let writes = self.value(number, &initial);
                self.add(
                    number,
                    Call { invoke: 0, finish: 0, expects: ANYTHING, writes, event: 0, client: 0 },
                );
                self.initial = Some(initial);
            }
        }
        number
    }

    fn optional_value(&mut self, key: u32, value: Option<&[u8]>) -> ValueId {
        value.map_or(ABSENT, |value| self.value(key, value))
    }

    fn value(&mut self, key: u32, value: &[u8]) -> ValueId {
        let KeyHistory { values, is_excluded, .. } = &mut self.history.keys[key as usize];
        if *is_excluded {
            return ABSENT;
        }
        self.history.values.intern(key, value, || {
            *values += 1;
            *values
        })
    }
}

/// The time, client and event of a call.
#[derive(Debug, Clone, Copy)]
struct At {
    invoke: u64,
    finish: u64,
    event: u32,
    client: u32,
}

impl At {
    fn call(self, expects: ValueId, writes: ValueId) -> Call {
        let At { invoke, finish, event, client } = self;
        Call { invoke, finish, expects, writes, event, client }
    }
}
