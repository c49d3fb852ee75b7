//! A few transactions of a history, as a history of their own.
//!
//! In: recorded transactions. Out: a [`Part`], which can be judged, made smaller, and written as
//! events.
//!
//! If the whole keeps snapshot isolation, so does every part: leave out a write together with every
//! read of it (of a list, the element), and the same order explains what is left. So a part that
//! is invalid proves that the whole is. Where a value may be of several writes, its reads go with
//! any of them. With timestamps, a read of absence needs only [some deletes](super::absence).
//!
//! A scan becomes one scan for each key, so that single keys can be left out. An insert whose
//! condition is left out becomes a write. Both remember the original step, to be shown.

use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

use histories::{
    Answer, Committed, Event, Key, Mode, Operation, Outcome, Process, Scan, Seen, Step,
    Transaction, Value, What as EventWhat,
};

use crate::call::{ABSENT, ValueId};

use super::absence::Deletes;
use super::effort::Effort;
use super::recorded::{Act, Fate, Recorded, Saw, Txn, What, When};
use super::versions::Versions;
use super::versions::accesses::Wrote;
use super::versions::lowering::Access;

/// The smallest number of neighbours that are left out together.
const TOGETHER_MIN: usize = 8;
/// The cost of copying and judging one step of a part, in edges.
const EDGES_PER_STEP: u64 = 16;

/// Some transactions of a history.
#[derive(Debug, Clone, Default)]
pub(super) struct Part(pub(super) Vec<Taken>);

/// A transaction with its own bytes.
#[derive(Debug, Clone)]
pub(super) struct Taken {
    /// Its times, timestamps, client, event and fate.
    pub(super) txn: Txn,
    pub(super) steps: Vec<TakenStep>,
}

/// A step with what it saw.
#[derive(Debug, Clone)]
pub(super) struct TakenStep {
    pub(super) step: Step,
    pub(super) seen: Option<Seen>,
    /// The step of the history, if this one is only a part of it.
    pub(super) original: Option<Step>,
    /// The list that it saw in the history, of which `seen` may lack elements.
    pub(super) whole_list: Option<Rc<[Value]>>,
}

impl TakenStep {
    fn new(step: Step, seen: Option<Seen>) -> Self {
        Self { step, seen, original: None, whole_list: None }
    }

    /// Turns an insert into a plain write. Returns false for any other step.
    fn drop_condition(&mut self) -> bool {
        let Step::Insert(key, value) = self.step.clone() else { return false };
        self.original = Some(std::mem::replace(&mut self.step, Step::Write(key, value)));
        true
    }
}

impl Part {
    /// Takes these transactions out of a history; with `deletes`, also the deletes that they may
    /// have seen.
    pub(super) fn of(
        recorded: &Recorded,
        versions: &Versions,
        deletes: Option<&Deletes<'_>>,
        txns: &BTreeSet<u32>,
    ) -> Self {
        // The reads of absence that have all their possible sources, and these sources.
        let (mut explained, mut sources) = (BTreeSet::new(), BTreeSet::new());
        if let Some(deletes) = deletes {
            let absent = versions.accesses.reads.iter().filter(|it| it.saw == Saw::Value(ABSENT));
            for read in absent.filter(|read| txns.contains(&read.txn)) {
                if let Some(txns) = deletes.sources(read.txn, read.key) {
                    explained.insert((read.txn, read.key));
                    sources.extend(txns.into_iter().map(|txn| (txn, read.key)));
                }
            }
        }
        let takes = |txn, key| txns.contains(&txn) || sources.contains(&(txn, key));
        let all = txns.iter().copied().chain(sources.iter().map(|(txn, _)| *txn)).collect();
        Taking::new(recorded, versions, &takes, explained).part(&all)
    }

    /// Takes out what these transactions did to these keys.
    pub(super) fn of_steps(
        recorded: &Recorded,
        versions: &Versions,
        steps: &BTreeSet<(u32, u32)>,
    ) -> Self {
        let txns = steps.iter().map(|(txn, _)| *txn).collect();
        let takes = |txn, key| steps.contains(&(txn, key));
        Taking::new(recorded, versions, &takes, BTreeSet::new()).part(&txns)
    }

    /// Takes out what a transaction that contradicts itself did to a key, and the writes that it
    /// saw. No delete of another transaction matters for that.
    pub(super) fn of_contradiction(
        recorded: &Recorded,
        versions: &Versions,
        txn: u32,
        key: u32,
    ) -> Self {
        let mut accesses = Vec::new();
        versions.accesses.lowering.lower(recorded, txn as usize, &mut accesses);
        let writers = accesses.iter().filter_map(|(of, access)| match access {
            Access::Read { saw: Saw::Value(value), .. } if *of == key => {
                versions.accesses.writer(*value)
            }
            _ => None,
        });
        let txns: BTreeSet<u32> = writers.chain([txn]).collect();
        let takes = |txn, of| of == key && txns.contains(&txn);
        Taking::new(recorded, versions, &takes, BTreeSet::from([(txn, key)])).part(&txns)
    }

    /// The part in which only the transaction of this event reads.
    pub(super) fn with_reads_of(mut self, event: u64) -> Self {
        for taken in self.0.iter_mut().filter(|taken| taken.txn.event != event) {
            taken.steps.retain(|it| it.step.is_write());
            taken.steps.iter_mut().for_each(|step| _ = step.drop_condition());
        }
        self
    }

    /// The part as a history to judge.
    pub(super) fn recorded(&self) -> Recorded {
        let mut recorded = Recorded::default();
        for taken in &self.0 {
            let Txn { invoke, finish, event, client, is_in_session, .. } = taken.txn;
            let when = When { invoke, finish, event, client, is_in_session };
            let request = taken.request();
            match taken.txn.fate {
                Fate::Unknown => recorded.unknown(when, &request),
                Fate::Failed => recorded.failed(when, &request),
                // Parts are taken only of transactions that are held whole.
                _ => recorded.committed(when, &request, &taken.answer()),
            }
        }
        recorded
    }

    /// Makes the part smaller as long as it stays wrong: without any one transaction, or any one
    /// step, it is right. Returns false if the effort did not suffice to find that out.
    pub(super) fn minimize(
        &mut self,
        effort: &Effort,
        is_anomalous: impl Fn(&Self) -> bool,
    ) -> bool {
        let is_anomalous = |part: &Self| {
            effort.spend(EDGES_PER_STEP * part.size() as u64);
            is_anomalous(part)
        };
        // Of a large part most can go at once, which spares a judgement of each transaction.
        let mut together = self.0.len() / 2;
        while together >= TOGETHER_MIN {
            self.leave_out(together, effort, &is_anomalous);
            together /= 2;
        }
        loop {
            let before = self.size();
            self.leave_out(1, effort, &is_anomalous);
            for txn in 0..self.0.len() {
                let mut together = self.0[txn].steps.len() / 2;
                while together >= TOGETHER_MIN {
                    self.leave_out_steps(txn, together, effort, &is_anomalous);
                    together /= 2;
                }
                let mut step = self.0[txn].steps.len();
                while step > 0 && !effort.is_spent() {
                    step -= 1;
                    // Another step may have gone with the one before.
                    if step >= self.0[txn].steps.len() {
                        continue;
                    }
                    let mut smaller = self.clone();
                    let removed = smaller.0[txn].remove(step..step + 1);
                    smaller.forget(&removed);
                    if is_anomalous(&smaller) {
                        *self = smaller;
                    } else if matches!(removed[..], [Step::Insert(..)]) {
                        let mut weaker = self.clone();
                        weaker.0[txn].steps[step].drop_condition();
                        if is_anomalous(&weaker) {
                            *self = weaker;
                        }
                    }
                }
            }
            if self.size() == before || effort.is_spent() {
                return !effort.is_spent();
            }
        }
    }

    /// Leaves out transactions, so many neighbours at a time, as long as the part stays wrong.
    fn leave_out(
        &mut self,
        together: usize,
        effort: &Effort,
        is_anomalous: &impl Fn(&Self) -> bool,
    ) {
        let mut end = self.0.len();
        while end > 0 && !effort.is_spent() {
            let start = end.saturating_sub(together);
            let mut smaller = self.clone();
            let removed: Vec<Taken> = smaller.0.drain(start..end).collect();
            let steps = removed.iter().flat_map(|taken| &taken.steps);
            smaller.forget(steps.map(|it| &it.step));
            if is_anomalous(&smaller) {
                *self = smaller;
            }
            end = start;
        }
    }

    /// The same for the steps of one transaction.
    fn leave_out_steps(
        &mut self,
        txn: usize,
        together: usize,
        effort: &Effort,
        is_anomalous: &impl Fn(&Self) -> bool,
    ) {
        let mut end = self.0[txn].steps.len();
        while end > 0 && !effort.is_spent() {
            let start = end.saturating_sub(together);
            let mut smaller = self.clone();
            let removed = smaller.0[txn].remove(start..end);
            smaller.forget(&removed);
            if is_anomalous(&smaller) {
                *self = smaller;
            }
            // Other steps may have gone with these.
            end = start.min(self.0[txn].steps.len());
        }
    }

    fn size(&self) -> usize {
        self.0.iter().map(|taken| 1 + taken.steps.len()).sum()
    }

    /// Removes all reads of what these steps wrote.
    fn forget<'a>(&mut self, steps: impl IntoIterator<Item = &'a Step>) {
        let written = steps.into_iter().filter(|step| step.is_write());
        let written: BTreeSet<(&Key, Option<&Value>)> =
            written.map(|step| (step.key(), step.value())).collect();
        for taken in &mut self.0 {
            for step in taken.steps.iter_mut().filter(|it| written.contains(&(it.step.key(), None)))
            {
                step.drop_condition();
            }
            taken.steps.retain_mut(|TakenStep { step, seen, original, .. }| match seen {
                None => {
                    !matches!(step, Step::AssertAbsent(key) if written.contains(&(&*key, None)))
                }
                // A whole scan is a malformed one, which is wrong whatever was written.
                Some(Seen::Pairs(pairs)) => {
                    original.is_none()
                        || !written.contains(&(step.key(), pairs.first().map(|it| &it.1)))
                }
                Some(Seen::Value(value)) => !written.contains(&(step.key(), value.as_ref())),
                Some(Seen::List(list)) => {
                    list.retain(|value| !written.contains(&(step.key(), Some(value))));
                    true
                }
            });
        }
    }

    /// The part as events, in the order of time. Clients keep their ids.
    pub(super) fn events(&self) -> Vec<Event> {
        let mut events = Vec::new();
        for (place, taken) in (0..).zip(&self.0) {
            let process = Process::Client(taken.txn.client);
            let operation = Operation::Transaction(Box::new(taken.request()));
            let (outcome, finish) = match taken.txn.fate {
                Fate::Failed => (Outcome::Fail, taken.txn.finish),
                // When it was given up is not known, and does not matter.
                Fate::Unknown => (Outcome::Info, taken.txn.invoke),
                _ => (Outcome::Ok(Answer::Committed(Box::new(taken.answer()))), taken.txn.finish),
            };
            let end = EventWhat::Complete(operation.clone(), outcome);
            let invoke = taken.txn.invoke;
            events.push(((invoke, 1, taken.txn.event), process, EventWhat::Invoke(operation)));
            // Those that end at one time keep their order, and end before others begin.
            let rank = if finish == invoke { 2 } else { 0 };
            events.push(((finish, rank, place), process, end));
        }
        events.sort_by_key(|(order, ..)| *order);
        let event = |(index, ((time, ..), process, what)): (u64, ((u64, _, _), _, _))| Event {
            index,
            time_ns: time - 1,
            process,
            what,
            error: None,
            attempts: Vec::new(),
        };
        (0..).zip(events).map(event).collect()
    }
}

impl Taken {
    /// Returns true if it observed anything.
    pub(super) fn reads(&self) -> bool {
        let has_condition = |step: &Step| matches!(step, Step::Insert(..) | Step::AssertAbsent(_));
        self.steps.iter().any(|it| it.seen.is_some() || has_condition(&it.step))
    }

    /// Removes steps. A pessimistic transaction locks what it appends to, and sees its newest
    /// state from then on; without the append these reads would say something else, so they go too.
    fn remove(&mut self, places: Range<usize>) -> Vec<Step> {
        let place = places.start;
        let removed: Vec<Step> = self.steps.drain(places).map(|it| it.step).collect();
        if !self.txn.is_pessimistic {
            return removed;
        }
        for step in &removed {
            let Step::Append(key, _) = step else { continue };
            let appends = |it: &TakenStep| matches!(&it.step, Step::Append(of, _) if of == key);
            if !self.steps[..place].iter().any(appends) {
                let mut behind = self.steps.split_off(place);
                let next = behind.iter().position(appends).unwrap_or(behind.len());
                let rest = behind.split_off(next);
                behind.retain(|it| {
                    !matches!(it.step, Step::Read(_) | Step::Scan(_)) || it.step.key() != key
                });
                self.steps.extend(behind.into_iter().chain(rest));
            }
        }
        removed
    }

    fn request(&self) -> Transaction {
        let mode = match self.txn.stale_ms {
            Some(ms) => Mode::Stale(ms),
            None if self.txn.is_pessimistic => Mode::Pessimistic,
            None if self.txn.is_latest && !self.steps.is_empty() => Mode::Latest,
            None => Mode::Optimistic,
        };
        let steps = self.steps.iter().map(|it| it.step.clone()).collect();
        Transaction { mode, steps, ..Transaction::default() }
    }

    fn answer(&self) -> Committed {
        let Txn { start_ts, commit_ts, for_update_ts, .. } = self.txn;
        let seen = self.steps.iter().filter_map(|it| it.seen.clone()).collect();
        Committed { start_ts, commit_ts, for_update_ts: for_update_ts.map(u64::from), seen }
    }
}

/// The choice of steps that are taken out of a history.
struct Taking<'a> {
    recorded: &'a Recorded,
    versions: &'a Versions,
    /// Returns true if what a transaction did to a key is taken.
    takes: &'a dyn Fn(u32, u32) -> bool,
    /// The transactions and keys whose reads need no further writes of the same value, or deletes.
    explained: BTreeSet<(u32, u32)>,
    /// The keys of which a delete is left out.
    lacking: BTreeSet<u32>,
}

impl<'a> Taking<'a> {
    fn new(
        recorded: &'a Recorded,
        versions: &'a Versions,
        takes: &'a dyn Fn(u32, u32) -> bool,
        mut explained: BTreeSet<(u32, u32)>,
    ) -> Self {
        for ((txn, key), writers) in &versions.possible {
            if takes(*txn, *key) && writers.iter().all(|writer| takes(*writer, *key)) {
                explained.insert((*txn, *key));
            }
        }
        let mut lacking = BTreeSet::new();
        if versions.accesses.deleted.contains(&true) {
            for (txn, _) in (0..).zip(&recorded.all).filter(|(_, it)| it.fate != Fate::Failed) {
                let acts = recorded.acts(txn as usize).iter();
                let deleted = acts.filter(|act| act.what == What::Write(ABSENT)).map(|act| act.key);
                lacking.extend(deleted.filter(|key| !takes(txn, *key)));
            }
        }
        Self { recorded, versions, takes, explained, lacking }
    }

    fn part(&self, txns: &BTreeSet<u32>) -> Part {
        let named = self.named_keys(txns);
        let all = txns.iter().map(|txn| {
            let mut steps = Vec::new();
            for act in self.recorded.acts(*txn as usize) {
                if let What::Scan(scan) = act.what {
                    steps.extend(self.scan(*txn, scan, &named));
                    continue;
                }
                steps.extend(self.step(*txn, act));
            }
            Taken { txn: self.recorded.all[*txn as usize], steps }
        });
        Part(all.collect())
    }

    /// The keys that these transactions name, or that their scans return.
    fn named_keys(&self, txns: &BTreeSet<u32>) -> BTreeSet<u32> {
        let mut named = BTreeSet::new();
        for act in txns.iter().flat_map(|txn| self.recorded.acts(*txn as usize)) {
            if let What::Scan(scan) = act.what {
                named.extend(self.recorded.scans[scan as usize].pairs.iter().map(|(key, _)| *key));
            } else {
                named.insert(act.key);
            }
        }
        named
    }

    /// A scan of each key whose result is taken; the whole scan if it is malformed. Nothing in the
    /// part can contradict the absence of a key that is not `named`, and there may be thousands.
    fn scan(&self, txn: u32, number: u32, named: &BTreeSet<u32>) -> Vec<TakenStep> {
        let scan = &self.recorded.scans[number as usize];
        let pair = |(key, value): &(u32, ValueId)| {
            (self.recorded.key_bytes(*key).to_vec(), self.recorded.value_bytes(*value).to_vec())
        };
        let whole = Step::Scan(Box::new(scan.request.clone()));
        if scan.malformed.is_some() {
            return vec![TakenStep::new(
                whole,
                Some(Seen::Pairs(scan.pairs.iter().map(pair).collect())),
            )];
        }
        let reads = self.versions.accesses.lowering.reads(self.recorded, number).into_iter();
        let reads = reads.filter(|(key, value)| {
            named.contains(key) && (self.takes)(txn, *key) && self.keeps(txn, *key, *value)
        });
        let narrow = |read: (u32, ValueId)| {
            let start = self.recorded.key_bytes(read.0).to_vec();
            let end = [&start[..], &[0]].concat();
            let step = Step::Scan(Box::new(Scan { start, end, limit: 0, ..scan.request }));
            let pairs = (read.1 != ABSENT).then(|| pair(&read)).into_iter().collect();
            TakenStep {
                step,
                seen: Some(Seen::Pairs(pairs)),
                original: Some(whole.clone()),
                whole_list: None,
            }
        };
        reads.map(narrow).collect()
    }

    /// A step on one key; `None` if it is not taken, or reads what is not taken.
    fn step(&self, txn: u32, act: &Act) -> Option<TakenStep> {
        if !(self.takes)(txn, act.key) {
            return None;
        }
        let key = self.recorded.key_bytes(act.key).to_vec();
        let bytes = |value: ValueId| self.recorded.value_bytes(value).to_vec();
        let keeps = |value: ValueId| self.keeps(txn, act.key, value);
        let unseen = |step| Some(TakenStep::new(step, None));
        let (saw, locked) = match act.what {
            What::Write(ABSENT) => return unseen(Step::Delete(key)),
            What::Write(value) => return unseen(Step::Write(key, bytes(value))),
            What::WriteUnlocked(value) => return unseen(Step::WriteUnlocked(key, bytes(value))),
            What::Append(value) => return unseen(Step::Append(key, bytes(value))),
            What::Lock => return unseen(Step::Lock(key)),
            What::Insert(value) => {
                let mut step = TakenStep::new(Step::Insert(key, bytes(value)), None);
                if !keeps(ABSENT) {
                    step.drop_condition();
                }
                return Some(step);
            }
            What::AssertAbsent if keeps(ABSENT) => return unseen(Step::AssertAbsent(key)),
            What::AssertAbsent | What::Scan(_) => return None,
            What::Read { saw, locked } => (saw, locked),
        };
        let seen = match saw {
            Saw::Unsaid => None,
            Saw::Value(value) => {
                keeps(value).then(|| Seen::Value((value != ABSENT).then(|| bytes(value))))
            }
            Saw::List { .. } => {
                let list = self.recorded.list(saw).iter().filter(|value| keeps(**value));
                let list: Vec<Value> = list.map(|value| bytes(*value)).collect();
                Some(Seen::List(list))
            }
        };
        let is_left_out = seen.is_none() && saw != Saw::Unsaid;
        let step = if locked { Step::ReadLocked(key) } else { Step::Read(key) };
        let whole = self.recorded.list(saw);
        let whole_list = (!whole.is_empty()).then(|| whole.iter().map(|it| bytes(*it)).collect());
        (!is_left_out).then(|| TakenStep { whole_list, ..TakenStep::new(step, seen) })
    }

    /// Returns true if every write that a transaction's read may have seen is taken.
    fn keeps(&self, txn: u32, key: u32, value: ValueId) -> bool {
        match value {
            ABSENT => !self.lacking.contains(&key) || self.explained.contains(&(txn, key)),
            value if self.versions.accesses.wrote[value as usize] == Wrote::Many => {
                self.explained.contains(&(txn, key))
                    && self.versions.possible.contains_key(&(txn, key))
            }
            value => self.has(key, value),
        }
    }

    /// Returns true if the write of a key's value is taken.
    fn has(&self, key: u32, value: ValueId) -> bool {
        match self.versions.accesses.wrote[value as usize] {
            Wrote::Nobody => true,
            Wrote::Failed(txn) => (self.takes)(txn, key),
            Wrote::Write(write) => {
                (self.takes)(self.versions.accesses.writes[write as usize].txn, key)
            }
            Wrote::Many => false,
        }
    }
}
