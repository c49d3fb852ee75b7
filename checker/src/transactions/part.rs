//! A few transactions of a history, as a history of their own.
//!
//! In: recorded transactions. Out: a [`Part`], which can be judged, made smaller, and written as
//! events.
//!
//! If the whole keeps snapshot isolation, so does every part: leave out a write together with every
//! read of it (of a list, the element), and the same order explains what is left. So a part that
//! is invalid proves that the whole is. Where a value may be of several writes, its reads go with
//! any of them.

use std::collections::BTreeSet;

use histories::{
    Answer, Committed, Event, Key, Mode, Operation, Outcome, Process, Seen, Step, Transaction,
    Value, What as EventWhat,
};

use crate::call::{ABSENT, ValueId};

use super::accesses::Wrote;
use super::recorded::{Act, Fate, Recorded, Saw, Txn, What, When};
use super::versions::Versions;

/// The smallest number of neighbours that are left out together.
const TOGETHER_MIN: usize = 8;

/// Some transactions of a history.
#[derive(Debug, Clone, Default)]
pub(super) struct Part(pub(super) Vec<Taken>);

/// A transaction with its own bytes.
#[derive(Debug, Clone)]
pub(super) struct Taken {
    /// Its times, timestamps, client, event and fate.
    pub(super) txn: Txn,
    pub(super) steps: Vec<(Step, Option<Seen>)>,
    /// True if it saw a list of which elements are left out.
    pub(super) has_cut_list: bool,
}

impl Part {
    /// Takes these transactions out of a history.
    pub(super) fn of(recorded: &Recorded, versions: &Versions, txns: &BTreeSet<u32>) -> Self {
        Self::taken(recorded, versions, txns, &|txn, _| txns.contains(&txn))
    }

    /// Takes out what these transactions did to these keys.
    pub(super) fn of_steps(
        recorded: &Recorded,
        versions: &Versions,
        steps: &BTreeSet<(u32, u32)>,
    ) -> Self {
        let txns = steps.iter().map(|(txn, _)| *txn).collect();
        Self::taken(recorded, versions, &txns, &|txn, key| steps.contains(&(txn, key)))
    }

    fn taken(
        recorded: &Recorded,
        versions: &Versions,
        txns: &BTreeSet<u32>,
        takes: &dyn Fn(u32, u32) -> bool,
    ) -> Self {
        let taking = Taking { recorded, versions, takes };
        let all = txns.iter().map(|txn| {
            let acts = recorded.acts(*txn as usize).iter().filter(|act| takes(*txn, act.key));
            let (mut steps, mut has_cut_list) = (Vec::new(), false);
            for act in acts {
                let Some(step) = taking.step(act) else { continue };
                if let What::Read { saw: Saw::List { length, .. }, .. } = act.what {
                    has_cut_list |= list_length(step.1.as_ref()) < length as usize;
                }
                steps.push(step);
            }
            Taken { txn: recorded.all[*txn as usize], steps, has_cut_list }
        });
        Self(all.collect())
    }

    /// The part as a history to judge.
    pub(super) fn recorded(&self) -> Recorded {
        let mut recorded = Recorded::default();
        for taken in &self.0 {
            let Txn { invoke, finish, event, client, .. } = taken.txn;
            let when = When { invoke, finish, event, client };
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
    /// step, it is right. Returns false if it took too many judgements to find that out.
    pub(super) fn minimize(&mut self, is_anomalous: impl Fn(&Self) -> bool) -> bool {
        const JUDGED_MAX: usize = 20_000;
        let mut judged = 0;
        // Of a large part most can go at once, which spares a judgement of each transaction.
        let mut together = self.0.len() / 2;
        while together >= TOGETHER_MIN {
            judged += self.leave_out(together, &is_anomalous);
            together /= 2;
        }
        loop {
            let before = self.size();
            judged += self.leave_out(1, &is_anomalous);
            for txn in 0..self.0.len() {
                let mut step = self.0[txn].steps.len();
                while step > 0 {
                    step -= 1;
                    // Another step may have gone with the one before.
                    if step >= self.0[txn].steps.len() {
                        continue;
                    }
                    let mut smaller = self.clone();
                    let removed = smaller.0[txn].remove(step);
                    smaller.forget([&removed]);
                    if is_anomalous(&smaller) {
                        *self = smaller;
                    }
                    judged += 1;
                }
            }
            if self.size() == before {
                return true;
            }
            if judged > JUDGED_MAX {
                return false;
            }
        }
    }

    /// Leaves out transactions, so many neighbours at a time, as long as the part stays wrong.
    /// Returns the number of judgements.
    fn leave_out(&mut self, together: usize, is_anomalous: &impl Fn(&Self) -> bool) -> usize {
        let (mut end, mut judged) = (self.0.len(), 0);
        while end > 0 {
            let start = end.saturating_sub(together);
            let mut smaller = self.clone();
            let removed: Vec<Taken> = smaller.0.drain(start..end).collect();
            let steps = removed.iter().flat_map(|taken| &taken.steps);
            smaller.forget(steps.map(|(step, _)| step));
            if is_anomalous(&smaller) {
                *self = smaller;
            }
            (end, judged) = (start, judged + 1);
        }
        judged
    }

    fn size(&self) -> usize {
        self.0.iter().map(|taken| 1 + taken.steps.len()).sum()
    }

    /// Removes all reads of what these steps wrote.
    fn forget<'a>(&mut self, steps: impl IntoIterator<Item = &'a Step>) {
        let written = steps.into_iter().filter_map(|step| match step {
            Step::Write(key, value) | Step::Append(key, value) => Some((key, Some(value))),
            Step::Delete(key) => Some((key, None)),
            _ => None,
        });
        let written: BTreeSet<(&Key, Option<&Value>)> = written.collect();
        for taken in &mut self.0 {
            let has_cut_list = &mut taken.has_cut_list;
            taken.steps.retain_mut(|(step, seen)| match seen {
                None | Some(Seen::Pairs(_)) => true,
                Some(Seen::Value(value)) => !written.contains(&(step.key(), value.as_ref())),
                Some(Seen::List(list)) => {
                    let length = list.len();
                    list.retain(|value| !written.contains(&(step.key(), Some(value))));
                    *has_cut_list |= list.len() < length;
                    if list.is_empty() {
                        *seen = Some(Seen::Value(None));
                    }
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

fn list_length(seen: Option<&Seen>) -> usize {
    match seen {
        Some(Seen::List(list)) => list.len(),
        _ => 0,
    }
}

impl Taken {
    /// Removes a step. A pessimistic transaction locks what it appends to, and sees its newest
    /// state from then on; without the append these reads would say something else, so they go too.
    fn remove(&mut self, place: usize) -> Step {
        let (removed, _) = self.steps.remove(place);
        if let Step::Append(key, _) = &removed
            && self.txn.is_pessimistic
        {
            let appends = |(step, _): &(Step, _)| matches!(step, Step::Append(of, _) if of == key);
            if !self.steps[..place].iter().any(appends) {
                let mut behind = self.steps.split_off(place);
                let next = behind.iter().position(appends).unwrap_or(behind.len());
                let rest = behind.split_off(next);
                behind.retain(|(step, _)| !matches!(step, Step::Read(of) if of == key));
                self.steps.extend(behind.into_iter().chain(rest));
            }
        }
        removed
    }

    fn request(&self) -> Transaction {
        let mode = match self.txn.stale_ms {
            Some(ms) => Mode::Stale(ms),
            None if self.txn.is_pessimistic => Mode::Pessimistic,
            None => Mode::Optimistic,
        };
        let steps = self.steps.iter().map(|(step, _)| step.clone()).collect();
        Transaction { mode, steps, ..Transaction::default() }
    }

    fn answer(&self) -> Committed {
        let Txn { start_ts, commit_ts, .. } = self.txn;
        let seen = self.steps.iter().filter_map(|(_, seen)| seen.clone()).collect();
        Committed { start_ts, commit_ts, for_update_ts: None, seen }
    }
}

/// The choice of steps that are taken out of a history.
struct Taking<'a> {
    recorded: &'a Recorded,
    versions: &'a Versions,
    /// Returns true if what a transaction did to a key is taken.
    takes: &'a dyn Fn(u32, u32) -> bool,
}

impl Taking<'_> {
    /// A step with what it saw; `None` for a read of what is not taken.
    fn step(&self, act: &Act) -> Option<(Step, Option<Seen>)> {
        let key = self.recorded.key_bytes(act.key).to_vec();
        let bytes = |value: ValueId| self.recorded.value_bytes(value).to_vec();
        let (saw, locked) = match act.what {
            What::Write(ABSENT) => return Some((Step::Delete(key), None)),
            What::Write(value) => return Some((Step::Write(key, bytes(value)), None)),
            What::Append(value) => return Some((Step::Append(key, bytes(value)), None)),
            What::Read { saw, locked } => (saw, locked),
        };
        let seen = match saw {
            Saw::Unsaid => None,
            Saw::Value(ABSENT) => self.has_all_removals(act.key).then_some(Seen::Value(None)),
            Saw::Value(value) => self.has(act.key, value).then(|| Seen::Value(Some(bytes(value)))),
            Saw::List { .. } => {
                let list =
                    self.recorded.list(saw).iter().filter(|value| self.has(act.key, **value));
                let list: Vec<Value> = list.map(|value| bytes(*value)).collect();
                Some(if list.is_empty() { Seen::Value(None) } else { Seen::List(list) })
            }
        };
        let is_left_out = seen.is_none() && saw != Saw::Unsaid;
        let step = if locked { Step::ReadLocked(key) } else { Step::Read(key) };
        (!is_left_out).then_some((step, seen))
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

    /// Returns true if all removals of a key are taken.
    fn has_all_removals(&self, key: u32) -> bool {
        let removes = |txn: &u32| {
            let removal = Act { key, what: What::Write(ABSENT) };
            self.recorded.acts(*txn as usize).contains(&removal)
        };
        !self.versions.accesses.deleted[key as usize]
            || (0..self.recorded.all.len() as u32).filter(removes).all(|txn| (self.takes)(txn, key))
    }
}
