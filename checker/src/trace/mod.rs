//! A key's operations, with each wrong response marked and linked to what contradicts it.
//!
//! Responses are taken in the order in which they arrived. One is *wrong* if the history up to it
//! has no linearization, once the earlier wrong ones are set aside. So a key has a wrong response
//! if and only if it is invalid. A trace explains a verdict, and never changes one.

mod conflict;
mod facts;
mod key_trace;
mod of_findings;
mod oracle;
mod order;
mod refute;
mod sweep;
#[cfg(test)]
mod tests;
mod witness;

pub use conflict::Conflict;
pub use key_trace::{Access, Blame, KeyTrace, State, Wrong};
pub use order::Transition;

use crate::{
    Counterexample, History, KeyVerdict, Options, Validity,
    call::{ABSENT, ANYTHING, Call, IMPOSSIBLE, PRESENT, UNLIKE, ValueId},
    counterexample, findings,
    key_history::KeyHistory,
};
use oracle::Work;
use rayon::prelude::*;
use std::collections::{BTreeMap, BTreeSet};
use sweep::Sweep;

/// The work for one kind of question. Each key has enough for one bisection of its calls, and a share
/// of a fixed amount, so the total is linear in the history.
const WORK_PER_CALL: u64 = 16;
const WORK_SHARED: u64 = 400_000;
/// Listings and pages, which show every response, have this many times the work.
const DETAIL_FACTOR: u64 = 8;

/// How much is found out about a key. Each includes the previous one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Depth {
    Blame,
    Allowed,
    Order,
}

impl History {
    /// Returns true if no call was forgotten, which traces require.
    pub fn is_whole(&self) -> bool {
        !self.is_late && self.ranges_until == 0 && !self.keys.iter().any(|it| it.settled.altered)
    }

    /// Traces those of these keys that the history has.
    pub fn traces(&self, keys: &[&KeyVerdict]) -> Vec<KeyTrace<'_>> {
        self.traces_to(keys, Depth::Allowed)
    }

    /// Like [`Self::traces`], but without the search for allowed states.
    pub fn brief_traces(&self, keys: &[&KeyVerdict]) -> Vec<KeyTrace<'_>> {
        self.traces_to(keys, Depth::Blame)
    }

    /// Returns a minimal counterexample that shows one wrong response of a trace.
    pub fn counterexample_at(
        &self,
        trace: &KeyTrace<'_>,
        at: usize,
        options: &Options,
    ) -> Option<Counterexample> {
        let key = self.key(trace.key)?;
        let mut open = trace.conflict(at).map_or_default(|it| it.accesses);
        open.push(at);
        let mut part = BTreeSet::new();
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

    fn traces_to(&self, keys: &[&KeyVerdict], depth: Depth) -> Vec<KeyTrace<'_>> {
        let invalid = keys.iter().filter(|it| it.validity == Validity::Invalid).count();
        let trace =
            |it: &&KeyVerdict| Some(self.trace(self.key(&it.key.0)?, Some(it), depth, invalid).0);
        keys.par_iter().filter_map(trace).collect()
    }

    /// Traces one of so many keys that share the work. One without a verdict is valid.
    fn trace<'a>(
        &'a self,
        key: &'a KeyHistory,
        verdict: Option<&KeyVerdict>,
        depth: Depth,
        sharing: usize,
    ) -> (KeyTrace<'a>, Option<Vec<Transition>>) {
        let own = WORK_PER_CALL * key.calls.len() as u64 + 2 * verdict.map_or(0, |it| it.explored);
        let factor = if depth == Depth::Blame { 1 } else { DETAIL_FACTOR };
        let work = || Work::of(factor * (own + WORK_SHARED / sharing.max(1) as u64));
        let (mut sweep, is_complete) = match verdict.map_or(Validity::Valid, |it| it.validity) {
            Validity::Invalid => refute::all(&key.calls, &work()),
            validity => (Sweep::accepting(&key.calls), validity == Validity::Valid),
        };
        let is_open =
            sweep.marked().any(|it| depth != Depth::Blame || it.1.blame == Blame::Undecided);
        let needs_order = is_open || depth == Depth::Order;
        let order = needs_order.then(|| order::find(&key.calls, &sweep)).flatten();
        if is_open {
            let for_allowed = (depth != Depth::Blame).then(work);
            facts::complete(&mut sweep, order.as_deref(), &work(), for_allowed.as_ref());
        }
        let order = order.filter(|_| sweep.settled == sweep.arrivals.len());
        let (accesses, values) = (self.accesses(key, sweep), self.values_of(key));
        (KeyTrace { key: &key.key, accesses, is_complete, values, calls: &key.calls }, order)
    }

    fn accesses(&self, key: &KeyHistory, mut sweep: Sweep<'_>) -> Vec<Access> {
        let rejected = key.failed.iter().map(|it| Access { has_failed: true, ..self.access(it) });
        let mut all: Vec<Access> =
            key.calls.iter().map(|it| self.access(it)).chain(rejected).collect();
        let failed = key.failed.iter().zip(key.calls.len()..);
        let failed: BTreeMap<_, _> = failed.map(|(it, at)| ((it.writes, it.invoke), at)).collect();
        for at in std::mem::take(&mut sweep.arrivals) {
            let (call, wrong, source) = (&key.calls[at], sweep.wrong[at].take(), sweep.sources[at]);
            if let Some(Blame::Either { reads, .. }) = wrong.as_ref().map(|it| &it.blame) {
                for read in reads {
                    all[*read].contested_by.get_or_insert(at);
                }
            }
            (all[at].source, all[at].is_source_certain) =
                if wrong.as_ref().is_some_and(|it| it.is_unwritten) {
                    let mut begun = failed.range((call.expects, 0)..=(call.expects, call.finish));
                    match begun.next_back() {
                        Some((_, write)) => (Some(*write), begun.next().is_none()),
                        None => (sweep.first_writer(call), false),
                    }
                } else {
                    (source, source.is_some() && sweep.has_one_source(call, wrong.is_some()))
                };
            all[at].wrong = wrong;
        }
        all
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
            is_source_certain: false,
            contested_by: None,
            wrong: None,
        }
    }
}

fn state(value: ValueId) -> State {
    match value {
        ABSENT => State::Absent,
        PRESENT => State::Present,
        id => State::Value(id),
    }
}

impl History {
    /// Traces every key, one at a time, each with an order if one was found. Only the keys that
    /// `verdicts` calls invalid can have wrong responses.
    pub fn ordered_traces<'a>(
        &'a self,
        verdicts: &'a [KeyVerdict],
    ) -> Box<dyn Iterator<Item = (KeyTrace<'a>, Option<Vec<Transition>>)> + 'a> {
        let remarkable = verdicts.iter().filter(|it| it.validity != Validity::Valid);
        let remarkable: std::collections::BTreeMap<_, _> =
            remarkable.map(|it| (&it.key.0, it)).collect();
        Box::new(self.keys.iter().map(move |key| {
            self.trace(key, remarkable.get(&key.key).copied(), Depth::Order, remarkable.len())
        }))
    }
}
