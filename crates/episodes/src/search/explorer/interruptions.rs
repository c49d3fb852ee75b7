//! Chooses the moments for steps that are no client's: waits, deaths, resolvers and cluster events.
//!
//! Each prefers a state of the keys that it has rarely met.

use super::{Explorer, Extra, is_blocked, pick};
use crate::{
    episode::{Episode, Fate, KeyName, Kind, Step},
    scheduler::State,
    search::coverage::{self, Situation},
    trace::{Event, Method},
};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use std::hash::Hash;

/// Past the window of an async commit, past the TTL of a prewrite, and past that of any lock.
const WAITS_MS: [u32; 5] = [2_500, 5_000, 30_000, 30_000, 30_000];

/// A time in which only a resolver runs, and the others stall.
#[derive(Debug, Clone, Copy)]
pub(super) struct Takeover {
    resolver: usize,
    /// The number of events at its beginning, and the changes after which it ends.
    since: usize,
    changes: usize,
    /// The client that goes on afterwards.
    stalled: usize,
}

impl Takeover {
    /// If the given steps end with an error, its client mostly acts on it before others run.
    pub(super) fn after_error(episode: &Episode, rng: &mut ChaCha8Rng) -> Option<Self> {
        let Step::Send { client, fate, .. } = *episode.steps.last()? else { return None };
        let resolver = usize::from(client) - 1;
        let takeover = Self { resolver, since: 0, changes: usize::MAX, stalled: 0 };
        (fate.error().is_some() && rng.random_bool(0.7)).then_some(takeover)
    }
}

impl Explorer<'_> {
    /// The episode's cluster event, on this key or on any.
    fn cluster_event(&mut self, state: &State, key: Option<KeyName>) -> Option<Step> {
        let key = key.unwrap_or_else(|| KeyName::at(self.rng.random_range(0..self.keys)));
        let step = match (self.extra?, self.extras) {
            (Extra::Split | Extra::Merge, 0) => Step::Split { key },
            (Extra::Merge, 1) => Step::Merge { key: *state.splits.first()? },
            (Extra::Transfer, 0..3) => Step::Transfer { key },
            (Extra::Restart, 0) => Step::Restart { key },
            (Extra::SafeTs, 0) => Step::SafeTs { always: true },
            (Extra::Collect, 0) if state.is_quiet() => Step::Collect,
            _ => return None,
        };
        self.extras += 1;
        Some(step)
    }

    /// Returns a key if this is the moment for something, which is likelier the less often it has
    /// met the state of that key. Notes the states that it then meets.
    pub(super) fn moment(&mut self, state: &State, what: impl Hash, usual: f64) -> Option<KeyName> {
        let situations = coverage::of_moment(state, what);
        let (key, rarest) = *situations.iter().min_by_key(|(_, it)| self.moments.count(*it))?;
        let chance = usual + 0.7 / f64::from(self.moments.count(rarest) / 3 + 1).powi(2);
        // A state lasts for several steps, and gets one chance.
        (self.passed.insert(rarest) && self.rng.random_bool(chance.min(0.9))).then(|| {
            self.moments.add(situations.into_iter().map(|(_, it)| it));
            key
        })
    }

    /// The resolver's next step, unless its time is over.
    pub(super) fn take_over(&mut self, state: &State) -> Option<Step> {
        let Takeover { resolver, since, changes, stalled } = self.takeover?;
        let calls = state.trace.calls().filter(|(at, _)| *at >= since);
        let goes_on = calls.filter(|(_, call)| coverage::is_change(call)).count() < changes
            && !is_blocked(state, resolver);
        let own: Vec<_> =
            state.pending.iter().filter(|it| it.client == resolver && goes_on).collect();
        let Some(next) = own.choose(self.rng) else {
            (self.takeover, self.last_client, self.stickiness) = (None, stalled, 40.0);
            self.stalled.clear();
            return None;
        };
        let client = resolver as u8 + 1;
        Some(next.request.as_ref().map_or(Step::Timestamp { client }, |it| Step::Send {
            client,
            request: it.method,
            key: it.first_key(),
            fate: Fate::Delivered,
        }))
    }

    /// A step that is no client's, now and then.
    pub(super) fn interruption(&mut self, state: &State) -> Option<Step> {
        let is_waiting = (0..self.clients).any(|client| is_blocked(state, client));
        if self.waits < 3 && self.rng.random_bool(if is_waiting { 0.35 } else { 0.008 }) {
            self.waits += 1;
            return Some(Step::Wait { ms: pick(self.rng, &WAITS_MS) });
        }
        // A new combination of locks may not come again.
        let is_new = |it: &Situation| self.moments.count(*it) == 0;
        let new: Vec<Situation> =
            coverage::of_lock_types(&state.trace, usize::MAX).filter(is_new).collect();
        if !new.is_empty() {
            self.moments.add(new);
            return Some(Step::AllDie);
        }
        let last = state.trace.calls().next_back().map(|(_, call)| &call.request);
        let has_rolled_back = last.is_some_and(|it| !it.method.is_read() && it.primary.is_none());
        if self.inspects_locks && has_rolled_back && self.inspected < state.trace.events.len() {
            // The last request may have made a store forget a lock that is still there.
            self.inspected = state.trace.events.len() + 1;
            if self.moment(state, ("inspect", last.map(|it| it.method)), 0.15).is_some() {
                return Some(Step::SafeTs { always: false });
            }
        }
        let event = match self.extra {
            Some(Extra::Collect) => {
                self.rng.random_bool(0.5).then(|| self.cluster_event(state, None)).flatten()
            }
            Some(Extra::Hold) | None => None,
            // The leader moves back at the end.
            Some(Extra::Transfer) if self.is_aimed => None,
            Some(extra) => self
                .moment(state, (extra as u8, self.extras), 0.12)
                .and_then(|key| self.cluster_event(state, Some(key))),
        };
        // What a client was told must hold even if it does nothing more.
        let has_ended = matches!(state.trace.events.last(), Some(Event::Ended(_)));
        let usual = if has_ended { 0.35 } else { 0.08 };
        let has_prewritten =
            last.is_some_and(|it| matches!(it.method, Method::Prewrite | Method::Flush));
        if let Some((resolver, kind)) = self.resolver.filter(|_| event.is_none())
            && self
                .moment(
                    state,
                    ("takeover", kind == Kind::Gc),
                    if has_prewritten { 0.45 } else { 0.08 },
                )
                .is_some()
        {
            let (since, changes) =
                (state.trace.events.len(), pick(self.rng, &[1, 1, 2, 3, usize::MAX]));
            self.takeover = Some(Takeover { resolver, since, changes, stalled: self.last_client });
            self.resolver = None;
            let begin = Step::Timestamp { client: resolver as u8 + 1 };
            if kind == Kind::Gc || self.rng.random_bool(0.15) {
                return Some(begin);
            }
            self.queued = Some(begin);
            return Some(Step::Wait { ms: 30_000 });
        }
        if event.is_none()
            && self.may_all_die
            && self.moment(state, self.ends_with_gc, usual).is_some()
        {
            return Some(Step::AllDie);
        }
        event.or_else(|| self.rng.random_bool(0.015).then_some(Step::SkipTimestamp))
    }
}
