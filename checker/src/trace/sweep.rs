//! Goes through a key's responses in the order of their arrival, and marks those that need no search.
//!
//! A response that reports the state `v` is certainly wrong if
//! - no write of `v` had begun;
//! - an accepted call left another state, and ran wholly after the last moment at which `v` can have
//!   been written and before the request; or
//! - `v` was written once, and an accepted CAS had replaced it.

use super::key_trace::{Blame, Wrong};
use super::oracle::Work;
use crate::call::{ABSENT, ANYTHING, Call, IMPOSSIBLE, NOTHING, PRESENT, UNLIKE, ValueId};
use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;
use std::{cmp::Reverse, collections::BTreeMap};

/// The most writes of unknown outcome whose values are tried for one response.
const PENDING_MAX: usize = 16;

/// The other states that a response may have had.
pub(super) struct Candidates {
    /// Each with the writes that can have left it. The latest come first.
    pub states: Vec<(ValueId, Vec<usize>)>,
    /// True if no further state is possible.
    pub are_all: bool,
}

pub(super) struct Sweep<'a> {
    pub calls: &'a [Call],
    /// The completed calls, in the order of their responses.
    pub arrivals: Vec<usize>,
    /// The number of first arrivals among which every wrong response is marked.
    pub settled: usize,
    pub wrong: Vec<Option<Box<Wrong>>>,
    pub sources: Vec<Option<usize>>,
    /// The writes that leave each state, in the order of invocation, each with the latest response
    /// so far. [`PRESENT`] has the writes of all values, and [`ANYTHING`] all completed writes.
    writers: HashMap<ValueId, Vec<(usize, u64)>, FxBuildHasher>,
    /// The writes of unknown outcome.
    unknown: Vec<usize>,
    /// For each write, the time by which it had certainly taken effect.
    there_by: Vec<u64>,
    /// The first accepted CAS that replaced each value.
    replaced: HashMap<ValueId, usize, FxBuildHasher>,
    /// What was known after each response.
    known: Vec<Known>,
}

/// The latest invocations among the calls that had returned by `finish`, by the state that they left.
#[derive(Debug, Clone, Copy, Default)]
struct Known {
    finish: u64,
    latest: Option<(u64, ValueId)>,
    /// Of a state other than that of `latest`.
    other: Option<u64>,
    present: Option<u64>,
    absent: Option<u64>,
    last_read: Option<usize>,
    /// The write that returned last.
    returned: Option<usize>,
    /// The write that was invoked last, of those that had returned and of those that were read.
    invoked: Option<usize>,
    seen: Option<usize>,
}

impl Known {
    fn add(&mut self, invoke: u64, after: ValueId) {
        let presence = if after == ABSENT { &mut self.absent } else { &mut self.present };
        *presence = Some(invoke).max(*presence);
        if after != PRESENT {
            let unlike = self.latest.filter(|it| it.1 != after);
            self.other = self.other.max(unlike.map(|it| it.0.min(invoke)));
            self.latest = self.latest.max(Some((invoke, after)));
        }
    }

    fn latest_unlike(&self, state: ValueId) -> Option<u64> {
        match (state, self.latest) {
            (ABSENT, _) => self.present,
            (PRESENT, _) => self.absent,
            (_, Some((invoke, after))) if after != state => Some(invoke),
            _ => self.other,
        }
    }
}

impl<'a> Sweep<'a> {
    /// Marks the responses that are certainly wrong, and those that a search has `refuted`.
    pub fn of(calls: &'a [Call], refuted: &[usize]) -> Self {
        Self::marking(calls, |sweep, at| refuted.contains(&at) || sweep.is_wrong(&calls[at]))
    }

    /// Only finds the source of each read.
    pub fn accepting(calls: &'a [Call]) -> Self {
        Self::marking(calls, |_, _| false)
    }

    fn marking(calls: &'a [Call], is_wrong: impl Fn(&Self, usize) -> bool) -> Self {
        let mut sweep = Self {
            calls,
            arrivals: Vec::new(),
            settled: 0,
            wrong: vec![None; calls.len()],
            sources: vec![None; calls.len()],
            writers: HashMap::default(),
            unknown: Vec::new(),
            there_by: calls.iter().map(|it| it.finish).collect(),
            replaced: HashMap::default(),
            known: Vec::new(),
        };
        for (at, call) in calls.iter().enumerate().filter(|(_, it)| !it.is_read()) {
            let present = (call.writes != ABSENT).then_some(PRESENT);
            sweep.unknown.extend(call.is_unknown().then_some(at));
            let completed = (!call.is_unknown()).then_some(ANYTHING);
            for state in [Some(call.writes), completed, present].into_iter().flatten() {
                let writers = sweep.writers.entry(state).or_default();
                writers.push((at, call.finish.max(writers.last().map_or(0, |it| it.1))));
            }
        }
        let mut arrivals: Vec<usize> = (0..calls.len()).collect();
        arrivals.retain(|at| !calls[*at].is_unknown());
        arrivals.sort_by_key(|at| calls[*at].finish);
        for &at in &arrivals {
            if is_wrong(&sweep, at) {
                sweep.wrong[at] = Some(Box::new(sweep.contradiction(at)));
            }
            sweep.learn(at);
        }
        Self { settled: arrivals.len(), arrivals, ..sweep }
    }

    /// The wrong responses, in the order of arrival.
    pub fn marked(&self) -> impl Iterator<Item = (usize, &Wrong)> {
        self.arrivals.iter().filter_map(|at| Some((*at, self.wrong[*at].as_deref()?)))
    }

    /// Returns true if only one write can have left the state that a call found.
    pub(crate) fn has_one_source(&self, call: &Call, is_wrong: bool) -> bool {
        let others_by = match self.begun(call.expects, call) {
            [_] if call.expects != ABSENT => return true,
            [.., (_, by), _] => Some(*by),
            _ => None,
        };
        !is_wrong && self.known_before(call).invoked.map(|it| self.calls[it].invoke) > others_by
    }

    /// Returns true if the key certainly had the state of a read at some time before its request.
    /// Any other read tells of a new write.
    pub(crate) fn may_be_stale(&self, read: &Call) -> bool {
        let mut writers = self.begun(read.expects, read).iter();
        read.expects == ABSENT
            || read.writes == UNLIKE
            || writers.any(|it| self.calls[it.0].finish < read.invoke)
    }

    /// `None` if the work is used up first.
    pub fn candidates(&self, at: usize, work: &Work) -> Option<Candidates> {
        let (calls, call) = (self.calls, &self.calls[at]);
        let since = self.known_before(call).invoked.map(|it| calls[it].invoke);
        let completed = self.begun(ANYTHING, call);
        let completed = &completed[completed.partition_point(|it| Some(it.1) < since)..];
        let unknown = self.unknown.partition_point(|it| calls[*it].invoke <= call.finish);
        work.spend((completed.len() + unknown) / 16)?;
        let is_open = |write: &usize| *write != at && Some(self.there_by[*write]) >= since;
        let mut open: Vec<usize> =
            completed.iter().map(|(write, _)| *write).filter(is_open).collect();
        let mut pending = self.unknown[..unknown].iter().rev().copied().filter(is_open);
        let latest: Vec<usize> = pending.by_ref().take(PENDING_MAX).collect();
        let are_all = pending.next().is_none();
        open.extend(latest.into_iter().rev());
        let mut states = BTreeMap::from_iter(since.is_none().then_some((ABSENT, Vec::new())));
        let mut before = usize::MAX;
        while open.len() < std::mem::replace(&mut before, open.len()) {
            work.spend(open.len() / 4)?;
            open.retain(|index| {
                let it = &calls[*index];
                let waits =
                    it.is_unknown() && it.expects < IMPOSSIBLE && !states.contains_key(&it.expects);
                if !waits {
                    states.entry(it.writes).or_default().insert(0, *index);
                }
                waits
            });
        }
        let read = Call { writes: NOTHING, ..*call };
        states.retain(|it, _| call.step(*it).is_none() && !self.rules_out(*it, &read));
        let mut states = Vec::from_iter(states);
        states.sort_by_key(|it| Reverse(it.1.first().copied()));
        Some(Candidates { states, are_all })
    }

    /// The first write of the value that a call found, even if it began later.
    pub(crate) fn first_writer(&self, call: &Call) -> Option<usize> {
        let is_value = (ABSENT + 1..IMPOSSIBLE).contains(&call.expects) && call.writes != UNLIKE;
        Some(self.writers.get(&call.expects).filter(|_| is_value)?.first()?.0)
    }

    /// The writes of a state that had begun when a call returned.
    fn begun(&self, state: ValueId, call: &Call) -> &[(usize, u64)] {
        let all = self.writers.get(&state).map_or(&[][..], Vec::as_slice);
        &all[..all.partition_point(|it| self.calls[it.0].invoke <= call.finish)]
    }

    fn known_before(&self, call: &Call) -> Known {
        let earlier = &self.known[..self.known.partition_point(|it| it.finish < call.invoke)];
        earlier.last().copied().unwrap_or_default()
    }

    /// The CAS that replaced a state which the key had only once.
    fn replacement(&self, state: ValueId, call: &Call) -> Option<usize> {
        let is_once = self.begun(state, call).len() == usize::from(state != ABSENT);
        self.replaced.get(&state).copied().filter(|_| is_once)
    }

    fn is_wrong(&self, call: &Call) -> bool {
        match call.expects {
            IMPOSSIBLE => true,
            ANYTHING => false,
            _ => call.writes != UNLIKE && self.rules_out(call.expects, call),
        }
    }

    /// The last moment at which a state can have been written for a call.
    fn written_by(&self, state: ValueId, call: &Call) -> Option<u64> {
        match self.begun(state, call) {
            [] => None,
            [(only, _)] => Some(self.there_by[*only]),
            [.., (_, latest)] => Some(*latest),
        }
    }

    fn rules_out(&self, state: ValueId, call: &Call) -> bool {
        let written_by = self.written_by(state, call);
        if written_by.is_none() && state != ABSENT {
            return true;
        }
        let swaps = !call.is_read() && call.expects == state && call.writes != state;
        let is_replaced = |by: usize| swaps || self.calls[by].finish < call.invoke;
        self.known_before(call).latest_unlike(state) > written_by
            || self.replacement(state, call).is_some_and(is_replaced)
    }

    /// What follows without a search, and from no read that may be stale itself.
    fn contradiction(&self, at: usize) -> Wrong {
        let (calls, call) = (self.calls, &self.calls[at]);
        let known = self.known_before(call);
        let open = Wrong { last_correct: known.last_read, ..Wrong::default() };
        if call.writes == UNLIKE {
            return open;
        }
        let written_by = self.written_by(call.expects, call);
        let is_unwritten = written_by.is_none() && call.expects != ABSENT;
        let since = known.invoked.map(|it| calls[it].invoke);
        let read = known.last_read.and_then(|it| self.sources[it]);
        let read =
            read.filter(|it| calls[*it].finish < call.invoke && Some(calls[*it].finish) >= since);
        let replacement = self.replacement(call.expects, call);
        let writes = [read, known.returned, known.invoked, replacement, known.seen];
        let last_write = writes.into_iter().flatten().find(|it| {
            let follows = Some(calls[*it].invoke) > written_by || Some(*it) == replacement;
            follows && self.there_by[*it] < call.invoke
        });
        let rival = replacement.filter(|_| !call.is_read() && call.writes != call.expects);
        let is_certain = is_unwritten || last_write.or(rival).is_some();
        let blame = if is_certain { Blame::Certain } else { Blame::Undecided };
        let is_last_write_certain = last_write.is_some();
        Wrong { last_write, is_last_write_certain, is_unwritten, blame, rival, ..open }
    }

    /// Of a wrong response, only its write counts from here on.
    fn learn(&mut self, at: usize) {
        let call = self.calls[at];
        let mut known = self.known.last().copied().unwrap_or_default();
        if !matches!(call.expects, ANYTHING | IMPOSSIBLE) && call.writes != UNLIKE {
            let writers = self.begun(call.expects, &call);
            let is_only = writers.len() == 1 && call.expects != ABSENT;
            self.sources[at] = writers.iter().map(|it| it.0).rfind(|it| *it != at);
            if self.wrong[at].is_none() {
                if let Some(source) = self.sources[at].filter(|_| is_only) {
                    self.there_by[source] = self.there_by[source].min(call.finish);
                    known.seen = known.seen.max(Some(source));
                }
                if call.is_read() {
                    known.add(call.invoke, call.expects);
                    known.last_read = Some(at);
                } else if call.writes != call.expects {
                    self.replaced.entry(call.expects).or_insert(at);
                }
            }
        }
        if !call.is_read() {
            known.add(call.invoke, call.writes);
            (known.returned, known.invoked) = (Some(at), known.invoked.max(Some(at)));
        }
        self.known.push(Known { finish: call.finish, ..known });
    }
}
