//! Chooses the steps of an episode while it runs.
//!
//! Each episode draws a few rules, such as "delay half of the prewrites", and the cluster events
//! that it may have. Among the possible requests, those that would meet a rarely seen state of their
//! key are preferred. That lets a stalled or delayed request arrive at the moment that matters.

use super::coverage::{self, Coverage, Situation};
use crate::{
    episode::{Episode, Fate, HoldPoint, KeyName, Kind, Step},
    scheduler::{Chooser, State, Waiting},
    testbed::{Abilities, CallId},
    trace::{Event, Method, Request},
};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use std::{collections::BTreeSet, hash::Hash};

const STEPS_MAX: usize = 90;
const FAULTS_MAX: u32 = 4;
/// Past the window of an async commit, past the TTL of a prewrite, and past that of any lock.
const WAITS_MS: [u32; 5] = [2_500, 5_000, 30_000, 30_000, 30_000];

/// The requests that rules are about, as often as they should be.
const METHODS: [Method; 16] = {
    use Method::{
        BatchRollback, CheckSecondaryLocks, CheckTxnStatus, Commit, Flush, Get, PessimisticLock,
        PessimisticRollback, Prewrite, ResolveLock,
    };
    [
        Prewrite,
        Prewrite,
        Prewrite,
        Prewrite,
        Prewrite,
        Commit,
        Commit,
        Commit,
        PessimisticLock,
        PessimisticRollback,
        BatchRollback,
        ResolveLock,
        CheckTxnStatus,
        CheckSecondaryLocks,
        Flush,
        Get,
    ]
};

/// A cluster event that an episode may have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Extra {
    Split,
    Merge,
    Transfer,
    Restart,
    SafeTs,
    Collect,
    Hold,
}

/// What happens to the requests of one kind.
#[derive(Debug, Clone, Copy)]
struct Rule {
    method: Method,
    chance: f64,
    /// `None` if the request only stays at the gate while others pass it.
    fate: Option<Fate>,
}

/// What faults have met so far.
#[derive(Debug, Default)]
pub(super) struct Moments {
    /// The states of keys, and the requests that a cluster event followed.
    states: Coverage,
    requests: Coverage,
}

/// A time in which only a resolver runs, and the others stall.
#[derive(Debug, Clone, Copy)]
struct Takeover {
    resolver: usize,
    /// The number of events at its beginning, and the changes after which it ends.
    since: usize,
    changes: usize,
    /// The client that goes on afterwards.
    stalled: usize,
}

pub(super) struct Explorer<'a> {
    rng: &'a mut ChaCha8Rng,
    coverage: &'a Coverage,
    /// The states that deaths and cluster events have met, and those that this episode let pass.
    moments: &'a mut Moments,
    passed: BTreeSet<Situation>,
    /// The ingredients of crashes that must not all come together again.
    avoided: &'a [BTreeSet<Situation>],
    keys: usize,
    clients: usize,
    rules: Vec<Rule>,
    extra: Option<Extra>,
    inspects_locks: bool,
    /// The number of events at the last inspection.
    inspected: usize,
    /// True if the cluster event follows a request that times out, as it does when its region changes.
    aims: bool,
    may_all_die: bool,
    /// The spare client until it is called on, with its kind.
    resolver: Option<(usize, Kind)>,
    takeover: Option<Takeover>,
    ends_with_gc: bool,
    /// How much the client of the last step is preferred.
    stickiness: f64,
    last_client: usize,
    /// The calls that the rules have been applied to, and those of them that stall.
    seen: BTreeSet<CallId>,
    stalled: BTreeSet<CallId>,
    /// A step that follows from the last one.
    queued: Option<Step>,
    steps: usize,
    faults: u32,
    waits: u32,
    extras: u32,
}

impl<'a> Explorer<'a> {
    pub(super) fn new(
        episode: &Episode,
        (abilities, extra): (&Abilities, Option<Extra>),
        (coverage, moments, avoided): (&'a Coverage, &'a mut Moments, &'a [BTreeSet<Situation>]),
        rng: &'a mut ChaCha8Rng,
    ) -> Self {
        let mut rules: Vec<Rule> = (0..rng.random_range(1..=3)).map(|_| rule(rng)).collect();
        let moves =
            matches!(extra, Some(Extra::Split | Extra::Merge | Extra::Transfer | Extra::Restart));
        let aims = moves && rng.random_bool(0.7);
        // An episode that has every kind of trouble rarely gets far.
        let is_calm = aims && rng.random_bool(0.7);
        rules.retain(|_| !is_calm);
        let last = episode.clients.iter().enumerate().next_back();
        let spare = last.filter(|(_, it)| it.is_spare).map(|(at, client)| (at, client.kind));
        let resolver = spare.filter(|_| !is_calm || rng.random_bool(0.3));
        Self {
            keys: episode.regions.len(),
            clients: episode.clients.len() - usize::from(spare.is_some()),
            rules,
            extra,
            inspects_locks: abilities.is_tikv,
            inspected: 0,
            aims,
            may_all_die: !is_calm && rng.random_bool(if resolver.is_some() { 0.2 } else { 0.8 }),
            resolver,
            takeover: None,
            ends_with_gc: episode.ends_with_gc,
            moments,
            passed: BTreeSet::new(),
            stickiness: pick(rng, &[2.0, 8.0, 40.0, 40.0]),
            last_client: 0,
            seen: BTreeSet::new(),
            stalled: BTreeSet::new(),
            queued: None,
            steps: episode.steps.len(),
            faults: 0,
            waits: 0,
            extras: 0,
            rng,
            coverage,
            avoided,
        }
    }

    /// How much more likely a request is because of the state in which it would find its keys.
    fn novelty(&self, state: &State, request: &Request, is_late: bool) -> f64 {
        let situations = coverage::of_request(&state.trace.events, request, is_late);
        let rarest = situations.into_iter().map(|it| self.coverage.count(it)).min();
        rarest.map_or(1.0, |count| 1.0 + 30.0 / f64::from(count + 1))
    }

    /// Returns the possible steps with their weights.
    fn choices(&self, state: &State) -> Vec<(Step, f64)> {
        let number = |client: usize| client as u8 + 1;
        let of_client = |client: usize| match client {
            _ if is_blocked(state, client) => 0.05,
            _ if client == self.last_client => self.stickiness,
            _ => 1.0,
        };
        let mut choices = Vec::new();
        for Waiting { id, client, request } in &state.pending {
            let (weight, client) = (of_client(*client), number(*client));
            choices.push(match request {
                None => (Step::Timestamp { client }, weight),
                Some(it) => {
                    let step = Step::Send {
                        client,
                        request: it.method,
                        key: it.first_key(),
                        fate: Fate::Delivered,
                    };
                    let weight = if self.stalled.contains(id) { 0.04 } else { weight };
                    (step, weight * self.novelty(state, it, false))
                }
            });
        }
        for Waiting { client, request, .. } in &state.delayed {
            let Some(it) = request else { continue };
            let step =
                Step::Arrive { client: number(*client), request: it.method, key: it.first_key() };
            // It would only be rejected by a store that no longer leads.
            let weight = if state.moved.is_empty() { 0.04 } else { 0.002 };
            choices.push((step, weight * self.novelty(state, it, true)));
        }
        let unstarted = (0..self.clients).filter(|client| !state.started.contains(client));
        let weights = std::iter::once(1.0).chain(std::iter::repeat(0.1));
        choices.extend(unstarted.map(|it| Step::Timestamp { client: number(it) }).zip(weights));
        choices
    }

    /// Applies the rules to a request that is about to be sent.
    fn fate(&mut self, request: Method) -> Fate {
        if self.extra == Some(Extra::Hold) && self.extras < 2 && self.rng.random_bool(0.25) {
            self.extras += 1;
            let points = if request.is_read() { HoldPoint::OF_READS } else { HoldPoint::OF_WRITES };
            self.last_client = usize::MAX;
            return Fate::Held(pick(self.rng, points));
        }
        let rules =
            self.rules.iter().filter(|rule| rule.method == request && self.faults < FAULTS_MAX);
        let mut fates =
            rules.filter_map(|rule| rule.fate.filter(|_| self.rng.random_bool(rule.chance)));
        let fate = fates.next().unwrap_or_default();
        self.faults += u32::from(fate != Fate::Delivered);
        fate
    }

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
    fn moment(&mut self, state: &State, what: impl Hash, usual: f64) -> Option<KeyName> {
        let situations = coverage::of_moment(state, what);
        let (key, rarest) =
            *situations.iter().min_by_key(|(_, it)| self.moments.states.count(*it))?;
        let chance = usual + 0.7 / f64::from(self.moments.states.count(rarest) / 3 + 1).powi(2);
        // A state lasts for several steps, and gets one chance.
        (self.passed.insert(rarest) && self.rng.random_bool(chance.min(0.9))).then(|| {
            self.moments.states.add(situations.into_iter().map(|(_, it)| it));
            key
        })
    }

    /// Returns a key if the cluster event should follow this request. Every kind of request gets
    /// about the same number of turns, however rare it is.
    fn aim(&mut self, request: &Request) -> Option<KeyName> {
        let extra =
            self.extra.filter(|_| self.aims && self.extras == 0 && !request.method.is_read())?;
        let (situations, met) =
            (coverage::of_aim(request, extra as u8), &mut self.moments.requests);
        let (key, rarest) = *situations.iter().min_by_key(|(_, it)| met.count(*it))?;
        let chance = 0.8 * (met.mean() + 1.0) / f64::from(met.count(rarest) + 1);
        self.rng.random_bool(chance.min(0.9)).then(|| {
            met.add([rarest]);
            key
        })
    }

    /// The resolver's next step, unless its time is over.
    fn take_over(&mut self, state: &State) -> Option<Step> {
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
    fn interruption(&mut self, state: &State) -> Option<Step> {
        let is_waiting = (0..self.clients).any(|client| is_blocked(state, client));
        if self.waits < 3 && self.rng.random_bool(if is_waiting { 0.35 } else { 0.008 }) {
            self.waits += 1;
            return Some(Step::Wait { ms: pick(self.rng, &WAITS_MS) });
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
            Some(extra) if self.aims && (self.extras == 0 || extra == Extra::Transfer) => None,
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

impl Chooser for Explorer<'_> {
    fn next(&mut self, state: &State) -> Option<Step> {
        self.steps += 1;
        for Waiting { id, request, .. } in &state.pending {
            let method =
                request.as_ref().map(|request| request.method).filter(|_| self.seen.insert(*id));
            let mut rules =
                self.rules.iter().filter(|it| it.fate.is_none() && Some(it.method) == method);
            if rules.any(|rule| self.rng.random_bool(rule.chance)) {
                self.stalled.insert(*id);
            }
        }
        let choices = self.choices(state);
        if self.steps > STEPS_MAX
            || choices.iter().all(|(step, _)| matches!(step, Step::Arrive { .. }))
        {
            return None;
        }
        if let Some(step) = self
            .queued
            .take()
            .or_else(|| self.take_over(state))
            .or_else(|| self.interruption(state))
        {
            return Some(step);
        }
        let mut step = choices.choose_weighted(self.rng, |(_, weight)| *weight).ok()?.0.clone();
        if let Step::Timestamp { client } | Step::Send { client, .. } = step {
            self.last_client = usize::from(client) - 1;
        }
        if let Step::Send { request, key, fate, .. } = &mut step {
            *fate = self.fate(*request);
            let is_it = |it: &&Request| it.method == *request && it.first_key() == *key;
            let own = state.pending.iter().filter(|it| it.client == self.last_client);
            let sent = own.filter_map(|it| it.request.as_ref()).find(is_it);
            if let Some(key) = sent.and_then(|it| self.aim(it)) {
                *fate = if self.rng.random_bool(0.7) { Fate::Delayed } else { Fate::ResponseLost };
                self.queued = self.cluster_event(state, Some(key));
            }
        }
        Some(step)
    }

    fn allows(&mut self, state: &State, request: &Request) -> bool {
        if self.avoided.is_empty() {
            return true;
        }
        let mut ingredients = coverage::ingredients(&state.trace);
        let had = self.avoided.iter().any(|crash| crash.is_subset(&ingredients));
        ingredients.extend(coverage::ingredients_of(request));
        had || !self.avoided.iter().any(|crash| crash.is_subset(&ingredients))
    }
}

fn pick<T: Copy>(rng: &mut ChaCha8Rng, all: &[T]) -> T {
    all[rng.random_range(0..all.len())]
}

fn rule(rng: &mut ChaCha8Rng) -> Rule {
    use Fate::{ClientDies, Delayed, Lost, ResponseLost};
    let fates = [
        None,
        None,
        None,
        None,
        Some(Delayed),
        Some(Delayed),
        Some(ClientDies),
        Some(ClientDies),
        Some(ResponseLost),
        Some(Lost),
    ];
    Rule {
        method: pick(rng, &METHODS),
        chance: pick(rng, &[0.3, 0.5, 0.9]),
        fate: pick(rng, &fates),
    }
}

/// Returns true if a client has learned that a lock in its way is alive, and nothing has changed.
fn is_blocked(state: &State, client: usize) -> bool {
    let (mut is_alive, mut is_pushed) = (false, false);
    for event in state.trace.events.iter().rev() {
        let call = match event {
            Event::Call(call) => call,
            Event::Wait(_) => return false,
            _ => continue,
        };
        let Some(response) = &call.response else { continue };
        let (method, is_own) = (call.request.method, call.client == client);
        if method == Method::CheckTxnStatus && is_own {
            let has_expired = response.locks.iter().any(|lock| lock.is_async) && has_waited(state);
            is_alive |= !response.locks.is_empty() && !has_expired || !response.errors.is_empty();
            is_pushed |= response.note.is_some();
        } else if is_own && is_alive && call.errors().any(|it| it.name == "KeyIsLocked") {
            return state.is_running(client) && !(is_pushed && method.is_read());
        } else if call.is_ok() && !method.is_read() && !is_own && method != Method::CheckTxnStatus {
            return false;
        }
    }
    false
}

fn has_waited(state: &State) -> bool {
    state.trace.events.iter().any(|event| matches!(event, Event::Wait(5_000..)))
}
