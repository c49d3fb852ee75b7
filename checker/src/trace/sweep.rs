//! Goes through a key's responses in the order of their arrival, and marks those that need no search.
//!
//! A response that reports the state `v` is certainly wrong if
//! - no write of `v` had begun;
//! - an accepted call left another state, and ran wholly after the last moment at which `v` can have
//!   been written and before the request; or
//! - `v` was written once, and an accepted CAS had replaced it.

use super::{Wrong, state};
use crate::call::{ABSENT, ANYTHING, Call, IMPOSSIBLE, PRESENT, UNLIKE, ValueId};
use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

/// The number of latest writes that are tried as allowed states.
const CANDIDATES_MAX: usize = 256;

pub(super) struct Sweep<'a> {
    calls: &'a [Call],
    /// The completed calls, in the order of their responses.
    pub arrivals: Vec<usize>,
    pub wrong: Vec<Option<Box<Wrong>>>,
    pub sources: Vec<Option<usize>>,
    /// The writes that leave each state, in the order of invocation, each with the latest response
    /// so far. [`PRESENT`] has the writes of all values, and [`ANYTHING`] the deletes as well.
    writers: HashMap<ValueId, Vec<(usize, u64)>, FxBuildHasher>,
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
            wrong: vec![None; calls.len()],
            sources: vec![None; calls.len()],
            writers: HashMap::default(),
            there_by: calls.iter().map(|it| it.finish).collect(),
            replaced: HashMap::default(),
            known: Vec::new(),
        };
        for (at, call) in calls.iter().enumerate().filter(|(_, it)| !it.is_read()) {
            let present = (call.writes != ABSENT).then_some(PRESENT);
            for state in [call.writes, ANYTHING].into_iter().chain(present) {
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
        Self { arrivals, ..sweep }
    }

    /// The first write of the value that a call found, even if it began later.
    pub fn first_writer(&self, call: &Call) -> Option<usize> {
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

    fn rules_out(&self, state: ValueId, call: &Call) -> bool {
        let written_by = match self.begun(state, call) {
            [] if state == ABSENT => None,
            [] => return true,
            [(only, _)] => Some(self.there_by[*only]),
            [.., (_, latest)] => Some(*latest),
        };
        let swaps = !call.is_read() && call.expects == state && call.writes != state;
        let is_replaced = |by: usize| swaps || self.calls[by].finish < call.invoke;
        self.known_before(call).latest_unlike(state) > written_by
            || self.replacement(state, call).is_some_and(is_replaced)
    }

    fn contradiction(&self, at: usize) -> Wrong {
        let call = &self.calls[at];
        let writes = self.begun(ANYTHING, call).iter().rev().take(CANDIDATES_MAX).map(|it| it.0);
        let is_allowed = |state| call.step(state).is_none() && !self.rules_out(state, call);
        let may_apply = |it: &Call| {
            !it.is_unknown() || it.expects >= IMPOSSIBLE || !self.rules_out(it.expects, it)
        };
        let writes =
            writes.filter(|it| self.there_by[*it] < call.finish || may_apply(&self.calls[*it]));
        let writes: Vec<usize> =
            writes.filter(|it| *it != at && is_allowed(self.calls[*it].writes)).collect();
        let settled = writes.iter().copied().filter(|it| self.there_by[*it] < call.invoke);
        let known = self.known_before(call);
        // Where values repeat, a state may be allowed because of another write than this one.
        let settled = settled
            .filter(|it| known.latest_unlike(self.calls[*it].writes) <= Some(self.there_by[*it]));
        let last_write = settled.max_by_key(|it| self.there_by[*it]);
        let states = last_write.into_iter().chain(writes).map(|it| self.calls[it].writes);
        let mut allowed = Vec::new();
        for it in states.chain(is_allowed(ABSENT).then_some(ABSENT)).map(state) {
            allowed.extend((!allowed.contains(&it)).then_some(it));
        }
        let rival = self.replacement(call.expects, call).filter(|_| !call.is_read());
        // If the two writes overlap, a concurrent read may be all that orders them.
        let source = self.begun(call.expects, call).last().map(|it| it.1);
        let orders = |read: &usize| {
            let (read, write) = (&self.calls[*read], last_write.map(|it| &self.calls[it]));
            write.is_some_and(|it| {
                it.writes == read.expects && source >= Some(it.invoke) && source < Some(read.invoke)
            })
        };
        let reads = [known.last_read, self.known.last().and_then(|it| it.last_read)];
        let last_correct = reads.into_iter().flatten().find(orders).or(known.last_read);
        let seen = || {
            last_correct
                .and_then(|it| self.sources[it])
                .filter(|it| is_allowed(self.calls[*it].writes))
        };
        Wrong { last_write: last_write.or_else(seen), last_correct, rival, allowed }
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
        }
        self.known.push(Known { finish: call.finish, ..known });
    }
}
