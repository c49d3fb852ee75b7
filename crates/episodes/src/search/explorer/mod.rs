//! Chooses the steps of an episode while it runs.
//!
//! Each episode draws a few rules, such as "delay half of the prewrites", and the cluster events
//! that it may have. Among the possible requests, those that would meet a rarely seen state of their
//! key are preferred. That lets a stalled or delayed request arrive at the moment that matters.

mod interruptions;
mod reads;
mod rules;

use super::{
    coverage::{self, Coverage, Situation},
    tables::Style,
};
use crate::{
    episode::{Episode, Fate, HoldPoint, Kind, Step},
    path_read::PathRead,
    scheduler::{Chooser, State, Waiting},
    testbed::{Abilities, CallId},
    trace::{Event, Method, Request, Trace},
};
use interruptions::Takeover;
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
pub(super) use reads::risks;
use rules::{Rule, rule};
use std::collections::{BTreeSet, VecDeque};

const STEPS_MAX: usize = 90;
const FAULTS_MAX: u32 = 4;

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

#[expect(clippy::struct_excessive_bools, reason = "independent choices of one episode")]
pub(super) struct Explorer<'a> {
    rng: &'a mut ChaCha8Rng,
    coverage: &'a Coverage,
    /// The states that deaths and cluster events have met, and those that this episode let pass.
    moments: &'a mut Coverage,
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
    /// True if the given steps end with errors, or with a timeout and the cluster event if there is one.
    is_aimed: bool,
    may_all_die: bool,
    ends_with_gc: bool,
    /// The spare client until it is called on, with its kind.
    resolver: Option<(usize, Kind)>,
    takeover: Option<Takeover>,
    /// How much the client of the last step is preferred. Below 1, clients advance in lockstep.
    stickiness: f64,
    last_client: usize,
    /// The calls that the rules have been applied to, and those of them that stall.
    seen: BTreeSet<CallId>,
    stalled: BTreeSet<CallId>,
    /// A step that follows from the last one.
    queued: Option<Step>,
    /// The subscriptions to come, each with the number of steps before it; the next one is last.
    subscriptions: Vec<(usize, Step)>,
    /// With read paths: their use, the rest of their current turn, and the number of turns so far.
    style: Option<Style>,
    table_steps: VecDeque<Step>,
    turns: u32,
    steps: usize,
    faults: u32,
    waits: u32,
    extras: u32,
}

impl<'a> Explorer<'a> {
    pub(super) fn new(
        episode: &Episode,
        (abilities, extra, is_aimed): (&Abilities, Option<Extra>, bool),
        (coverage, moments, avoided): (&'a Coverage, &'a mut Coverage, &'a [BTreeSet<Situation>]),
        rng: &'a mut ChaCha8Rng,
    ) -> Self {
        let mut rules: Vec<Rule> =
            (0..rng.random_range(1..=3)).map(|_| rule(abilities, rng)).collect();
        // An episode that has every kind of trouble rarely gets far.
        let is_calm =
            is_aimed && rng.random_bool(if extra == Some(Extra::Transfer) { 0.95 } else { 0.7 });
        rules.retain(|_| !is_calm);
        let last = episode.clients.iter().enumerate().next_back();
        let spare = last.filter(|(_, it)| it.is_spare).map(|(at, client)| (at, client.kind));
        let resolver = spare.filter(|_| !is_calm || extra.is_none() || rng.random_bool(0.3));
        Self {
            keys: episode.regions.len(),
            clients: episode.clients.len() - usize::from(spare.is_some()),
            rules,
            extra,
            inspects_locks: abilities.shows_safe_ts(),
            inspected: 0,
            is_aimed,
            may_all_die: !is_calm && rng.random_bool(if resolver.is_some() { 0.2 } else { 0.8 }),
            resolver,
            takeover: Takeover::after_error(episode, rng),
            ends_with_gc: episode.ends_with_gc,
            moments,
            passed: BTreeSet::new(),
            stickiness: pick(rng, &[0.05, 2.0, 8.0, 40.0, 40.0]),
            last_client: 0,
            seen: BTreeSet::new(),
            stalled: BTreeSet::new(),
            queued: None,
            subscriptions: if abilities.has_change_feed && !episode.subscribes() {
                super::subscriptions::draw(episode.regions.len(), abilities.has_failpoints, rng)
            } else {
                Vec::new()
            },
            style: Style::draw(episode.table, abilities, rng),
            table_steps: VecDeque::new(),
            turns: 0,
            steps: episode.steps.len(),
            faults: 0,
            waits: 0,
            extras: u32::from(is_aimed),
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
        if self.steps > STEPS_MAX {
            return None;
        }
        if let Some((_, step)) =
            self.subscriptions.pop_if(|it| it.0 < self.steps || choices.is_empty())
        {
            return Some(step);
        }
        if let Some(step) = self.step_on_tables(state) {
            // Their turns have a limit of their own.
            self.steps -= 1;
            return Some(step);
        }
        if choices.iter().all(|(step, _)| matches!(step, Step::Arrive { .. })) {
            // Others go on working while a request is under way.
            let (client, _) = self.resolver.take().filter(|_| !choices.is_empty())?;
            self.last_client = client;
            return Some(Step::Timestamp { client: client as u8 + 1 });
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
        if let Step::Send { request, fate, .. } = &mut step {
            *fate = self.fate(*request);
        }
        Some(step)
    }

    fn afterwards(&mut self, trace: &Trace) -> Vec<PathRead> {
        self.final_reads(trace)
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
