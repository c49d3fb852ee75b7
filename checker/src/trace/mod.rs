//! A key's operations, with each wrong response marked and linked to what contradicts it.
//!
//! Responses are taken in the order in which they arrived. One is *wrong* if the history up to it
//! has no linearization, once the earlier wrong ones are set aside. So a key has a wrong response
//! if and only if it is invalid. A trace explains a verdict, and never changes one.

mod of_findings;
mod order;
mod refute;
mod sweep;
#[cfg(test)]
mod tests;

pub use order::Transition;

use crate::{
    CallKind, Counterexample, History, KeyVerdict, Options, Validity,
    call::{ABSENT, ANYTHING, Call, IMPOSSIBLE, PRESENT, UNLIKE, ValueId},
    counterexample, findings,
    key_history::KeyHistory,
};
use rayon::prelude::*;
use sweep::Sweep;

/// The operations on one key. They refer to each other by their index in `accesses`.
#[derive(Debug, Clone)]
pub struct KeyTrace<'a> {
    /// The key.
    pub key: &'a [u8],
    /// The operations in the order of invocation, followed by the writes that failed.
    pub accesses: Vec<Access>,
    /// False if there may be more wrong responses than are marked.
    pub is_complete: bool,
    values: Vec<&'a [u8]>,
}

/// What a key holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    /// No value.
    Absent,
    /// Some value, as a key-only scan reports it.
    Present,
    /// One of the key's values, by its number.
    Value(u32),
}

/// The part of an operation that concerns one key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Access {
    /// The index of the event that invoked it.
    pub operation: u64,
    /// The client; `None` for the key's initial value.
    pub client: Option<i64>,
    /// Its effect on the key.
    pub call: CallKind,
    /// The time of the request.
    pub invoke_ns: u64,
    /// The time of the response; `None` if the outcome is unknown.
    pub finish_ns: Option<u64>,
    /// The state that it observed or required.
    pub found: Option<State>,
    /// True for a CAS that reported only that the state was not `found`.
    pub is_negated: bool,
    /// The state that it wrote.
    pub wrote: Option<State>,
    /// True for a write that was reported to have no effect.
    pub has_failed: bool,
    /// The write of the state that it found. Where values repeat, this is the latest that fits.
    pub source: Option<usize>,
    /// What contradicts its response, if that is wrong.
    pub wrong: Option<Box<Wrong>>,
}

/// The operations that contradict a response.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Wrong {
    /// The last write that had taken effect before the request.
    pub last_write: Option<usize>,
    /// The last correct read before the request, or a concurrent one that the contradiction needs.
    pub last_correct: Option<usize>,
    /// Another successful CAS from the same value.
    pub rival: Option<usize>,
    /// The states that no earlier response rules out, that of the last write first.
    pub allowed: Vec<State>,
}

impl KeyTrace<'_> {
    /// A state as people read it: without padding, and abbreviated if it is long.
    pub fn name(&self, state: State) -> String {
        match state {
            State::Absent => "nothing".into(),
            State::Present => "a value".into(),
            State::Value(id) => counterexample::abbreviated(id, &self.values),
        }
    }

    /// The wrong responses, with their indexes.
    pub fn wrong(&self) -> impl Iterator<Item = (usize, &Access, &Wrong)> {
        let all = self.accesses.iter().enumerate();
        all.filter_map(|(at, it)| Some((at, it, it.wrong.as_deref()?)))
    }

    /// The index of the wrong response that arrived first.
    pub fn first_wrong(&self) -> Option<usize> {
        self.wrong().min_by_key(|(_, it, _)| it.finish_ns).map(|(at, ..)| at)
    }
}

#[doc(hidden)]
impl History {
    /// Returns true if no call was forgotten, which traces require.
    pub fn is_whole(&self) -> bool {
        !self.is_late && self.ranges_until == 0 && !self.keys.iter().any(|it| it.settled.altered)
    }

    /// Traces those of these keys that the history has.
    pub fn traces(&self, keys: &[&KeyVerdict]) -> Vec<KeyTrace<'_>> {
        keys.par_iter().filter_map(|it| Some(self.trace(self.key(&it.key.0)?, it))).collect()
    }

    /// Returns a minimal counterexample that shows one wrong response of a trace.
    pub fn counterexample_at(
        &self,
        trace: &KeyTrace<'_>,
        at: usize,
        options: &Options,
    ) -> Option<Counterexample> {
        let (key, wrong) = (self.key(trace.key)?, trace.accesses.get(at)?.wrong.as_ref()?);
        let named = [Some(at), wrong.last_write, wrong.last_correct, wrong.rival];
        let mut open: Vec<usize> = named.into_iter().flatten().collect();
        let mut part = std::collections::BTreeSet::new();
        while let Some(index) = open.pop() {
            if index < key.calls.len() && part.insert(index) {
                open.extend(trace.accesses[index].source);
            }
        }
        let part = part.into_iter().map(|index| key.calls[index]).collect();
        counterexample::find_about(self, key, &options.budget, key.calls.get(at)?, part)
    }

    fn key(&self, key: &[u8]) -> Option<&KeyHistory> {
        self.keys.get(self.keys.binary_search_by(|it| it.key[..].cmp(key)).ok()?)
    }

    fn trace<'a>(&'a self, key: &'a KeyHistory, verdict: &KeyVerdict) -> KeyTrace<'a> {
        self.trace_of(key, swept(key, verdict))
    }

    fn trace_of<'a>(&'a self, key: &'a KeyHistory, swept: (Sweep<'_>, bool)) -> KeyTrace<'a> {
        let (mut sweep, is_complete) = swept;
        let failed =
            key.failed.iter().enumerate().map(|(at, it)| (it.writes, key.calls.len() + at));
        let failed: std::collections::BTreeMap<ValueId, usize> = failed.collect();
        let done = key.calls.iter().enumerate().map(|(at, call)| {
            let wrong = sweep.wrong[at].take();
            let unwritten = || failed.get(&call.expects).copied().or(sweep.first_writer(call));
            let source = sweep.sources[at].or_else(|| wrong.as_ref().and_then(|_| unwritten()));
            Access { source, wrong, ..self.access(call) }
        });
        let rejected = key.failed.iter().map(|it| Access { has_failed: true, ..self.access(it) });
        let accesses = done.chain(rejected).collect();
        KeyTrace { key: &key.key, accesses, is_complete, values: self.values_of(key) }
    }

    fn access(&self, call: &Call) -> Access {
        Access {
            operation: call.event.into(),
            client: (!self.is_initial(call)).then(|| self.client(call.client)),
            call: findings::kind(call),
            invoke_ns: call.invoke.saturating_sub(1),
            finish_ns: (!call.is_unknown()).then(|| call.finish.saturating_sub(1)),
            found: (!matches!(call.expects, ANYTHING | IMPOSSIBLE)).then(|| state(call.expects)),
            is_negated: call.writes == UNLIKE,
            wrote: (!call.is_read()).then(|| state(call.writes)),
            has_failed: false,
            source: None,
            wrong: None,
        }
    }
}

/// Marks a key's wrong responses. Returns true with them if there are no others.
fn swept<'a>(key: &'a KeyHistory, verdict: &KeyVerdict) -> (Sweep<'a>, bool) {
    match verdict.validity {
        Validity::Invalid => refute::all(&key.calls, verdict.explored),
        validity => (Sweep::accepting(&key.calls), validity == Validity::Valid),
    }
}

fn state(value: ValueId) -> State {
    match value {
        ABSENT => State::Absent,
        PRESENT => State::Present,
        id => State::Value(id),
    }
}
