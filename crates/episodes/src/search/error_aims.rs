//! Aims errors at requests, so that each sort of error meets each kind of request in each state of
//! its transaction.
//!
//! A *target* is a request together with that state and with the response that an error would
//! hide. Each turn repeats a short way to a target, and takes the combination of target and
//! `Choice` that has had the fewest turns.

use super::coverage::{self, Coverage, Situation, hash};
use crate::{
    episode::{Episode, Fate, KeyName, Step},
    errors::{PdCall, RequestKind, StoreError},
    scheduler::Executed,
    trace::{Call, Event, Flag, Method, Trace, Ts},
};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use std::{collections::BTreeMap, mem::discriminant};

/// A way that has had a turn is replaced by one with up to this many steps more, so that ways vary.
const DETOUR_MAX: usize = 3;

/// What happens to one copy of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Mishap {
    GeneralFailure,
    RegionError,
    /// It is executed, and gets a region error.
    LateError,
    /// It and all its retries get a region error.
    Outage,
    /// It is or will be executed, and its client times out.
    Timeout,
}

/// What a turn does to its target.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Choice {
    One(Mishap),
    /// The second mishap meets the retry.
    Two(Mishap, Mishap),
    /// It times out, a split divides its keys, and one part may then fail.
    AcrossSplit,
    /// It is executed and its peer is removed, and PD refuses the route for the retry.
    WithoutRoute,
    /// PD refuses a call of its client, at some time before or just after it.
    PdRefuses,
}

const CHOICES: [Choice; 10] = [
    Choice::One(Mishap::GeneralFailure),
    Choice::One(Mishap::RegionError),
    Choice::One(Mishap::Outage),
    Choice::Two(Mishap::LateError, Mishap::GeneralFailure),
    Choice::Two(Mishap::LateError, Mishap::Outage),
    Choice::Two(Mishap::Timeout, Mishap::GeneralFailure),
    Choice::Two(Mishap::Timeout, Mishap::Outage),
    Choice::AcrossSplit,
    Choice::WithoutRoute,
    Choice::PdRefuses,
];

/// An episode whose last step sends a target.
#[derive(Debug)]
struct Way {
    episode: Episode,
    method: Method,
    second_key: Option<KeyName>,
    is_used: bool,
}

#[derive(Debug, Default)]
pub(super) struct ErrorAims {
    ways: BTreeMap<Situation, Way>,
    /// The turns of each choice with each target, and with each method.
    turns: Coverage,
}

impl Mishap {
    /// Returns `None` if it cannot happen to such a request.
    pub(super) fn draw(self, method: Method, rng: &mut ChaCha8Rng) -> Option<Fate> {
        let with = |fate: fn(StoreError) -> Fate, is_region_error: bool| -> Vec<Fate> {
            let errors = StoreError::ALL.iter().copied();
            errors.filter(|error| error.is_region_error() == is_region_error).map(fate).collect()
        };
        let mut fates = match self {
            Self::GeneralFailure => with(Fate::Fails, false),
            Self::RegionError => with(Fate::Fails, true),
            Self::LateError => with(Fate::FailsLate, true),
            Self::Outage => with(Fate::Refused, true),
            Self::Timeout => vec![Fate::ResponseLost, Fate::ResponseLost, Fate::Delayed],
        };
        fates.retain(|fate| fate.is_possible(RequestKind::of(method)));
        fates.choose(rng).copied()
    }
}

impl Choice {
    /// Two mishaps differ from the second alone only if the first copy changes something.
    fn suits(self, way: &Way) -> bool {
        match self {
            Self::One(_) | Self::PdRefuses => true,
            Self::Two(..) | Self::WithoutRoute => !way.method.is_read(),
            Self::AcrossSplit => !way.method.is_read() && way.second_key.is_some(),
        }
    }

    /// Clients treat a general failure differently for each request, so it gets twice the turns.
    fn cost(self) -> u32 {
        if self == Self::One(Mishap::GeneralFailure) { 1 } else { 2 }
    }
}

impl ErrorAims {
    /// Keeps the ways to the targets of an episode, up to its first slow event.
    pub(super) fn learn(&mut self, Executed { episode, trace, positions, .. }: &Executed) {
        let first_event = trace.events.iter().position(coverage::is_cluster_event);
        for (at, (step, event)) in episode.steps.iter().zip(positions).enumerate() {
            let is_slow = matches!(step, Step::Send { fate: Fate::Held(_) | Fate::Refused(_), .. });
            if is_slow || first_event.is_some_and(|first| first <= *event) {
                return;
            }
            let Step::Send { request: method, fate: Fate::Delivered, .. } = *step else { continue };
            let Some(Event::Call(call)) = trace.events.get(*event) else { continue };
            if call.request.method != method || method == Method::BroadcastTxnStatus {
                continue;
            }
            let mut steps = episode.steps[..=at].to_vec();
            steps.retain(|step| !matches!(step, Step::SafeTs { .. }));
            let target = target(trace, *event, call);
            let is_better = |old: &Way| {
                steps.len() <= old.episode.steps.len() + if old.is_used { DETOUR_MAX } else { 0 }
            };
            if self.ways.get(&target).is_none_or(is_better) {
                let episode = Episode { steps, ..episode.clone() };
                let second_key = call.request.keys.get(1).map(|of_key| of_key.key);
                self.ways.insert(target, Way { episode, method, second_key, is_used: false });
            }
        }
    }

    /// The beginning of an episode, up to its errors.
    pub(super) fn next(&mut self, rng: &mut ChaCha8Rng) -> Option<Episode> {
        let all = self.ways.iter().flat_map(|(target, way)| {
            let choices = CHOICES.into_iter().filter(|choice| choice.suits(way));
            choices.map(|choice| (*target, way.method, choice))
        });
        let (target, method, choice) = all.min_by_key(|(target, method, choice)| {
            let of_target = (self.turns.count(hash((target, choice))) + 1) * choice.cost();
            (of_target, self.turns.count(hash((method, choice))), rng.random::<u32>())
        })?;
        self.turns.add([hash((target, choice)), hash((method, choice))]);
        let way = self.ways.get_mut(&target)?;
        way.is_used = true;
        apply(choice, way, rng)
    }
}

fn apply(choice: Choice, way: &Way, rng: &mut ChaCha8Rng) -> Option<Episode> {
    let mut episode = way.episode.clone();
    let Step::Send { client, request, key, .. } = episode.steps.pop()? else { return None };
    let (send, steps) = (|fate| Step::Send { client, request, key, fate }, &mut episode.steps);
    match choice {
        Choice::One(mishap) => steps.push(send(mishap.draw(request, rng)?)),
        Choice::Two(first, second) => {
            steps.extend([first.draw(request, rng)?, second.draw(request, rng)?].map(send));
        }
        // The first retry reaches the store, so that the client learns of the split.
        Choice::AcrossSplit => steps.extend([
            send(Fate::ResponseLost),
            Step::Split { key: way.second_key? },
            send(Fate::Delivered),
            send(if rng.random() { Fate::Fails(StoreError::Abort) } else { Fate::Delivered }),
        ]),
        Choice::WithoutRoute => steps.extend([
            Step::PdRefuses { client, call: PdCall::Route, retries: true },
            send(Fate::FailsLate(StoreError::RegionNotFound)),
        ]),
        Choice::PdRefuses => {
            let call = *[PdCall::Timestamp, PdCall::Route].choose(rng)?;
            let at = if rng.random() { steps.len() } else { rng.random_range(0..=steps.len()) };
            steps.insert(at, Step::PdRefuses { client, call, retries: rng.random_bool(0.7) });
            steps.push(send(Fate::Delivered));
        }
    }
    Some(episode)
}

/// A request's method and mode, what the client of its transaction has been told, and its response.
fn target(trace: &Trace, event: usize, call: &Call) -> Situation {
    let request = &call.request;
    let start_ts = request.transactions.first().map_or(request.ts(Ts::Start), |first| first.0);
    let owner = trace.clients.iter().position(|client| client.start_ts == start_ts);
    let owner = owner.filter(|_| start_ts != 0);
    let told = owner
        .filter(|owner| trace.events[..event].contains(&Event::Ended(*owner)))
        .map(|owner| discriminant(&trace.clients[owner].end));
    let is_pipelined = trace.calls().any(|(at, earlier)| {
        at < event && earlier.request.method == Method::Flush && earlier.request.is_about(start_ts)
    });
    let decides = [Flag::Async, Flag::OnePc].map(|flag| request.has(flag));
    let mode = (decides, is_pipelined, decides.contains(&true) && request.keys.len() > 1);
    let hidden = call.response.as_ref().map(|response| {
        let has_values = request.method.is_read() && response.reads.iter().any(|read| read.exists);
        let is_committed = response.ts(Ts::Commit) != 0;
        (response.is_ok(), has_values, response.locks.is_empty(), is_committed)
    });
    hash((request.method, mode, owner == Some(call.client), told, hidden))
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng;
    use serde_json::json;
    use std::collections::BTreeSet;

    #[test]
    fn every_target_gets_a_general_failure_first_and_then_every_other_choice() {
        let mut aims = ErrorAims::default();
        for (target, method) in
            [Method::Get, Method::Commit].map(|method| (hash(method.name()), method))
        {
            let step = json!({"step": "send", "client": 1, "request": method, "key": "a"});
            let episode = json!({"regions": [0, 0], "clients": [{"kind": "gc"}], "steps": [step]});
            let episode = serde_json::from_value(episode).expect("an episode");
            let second_key = Some(KeyName::at(1));
            aims.ways.insert(target, Way { episode, method, second_key, is_used: false });
        }
        let mut rng = ChaCha8Rng::seed_from_u64(1);
        let turns: Vec<Episode> = (0..16).map(|_| aims.next(&mut rng).expect("a turn")).collect();
        assert!(turns.iter().all(|episode| episode.check().is_ok()));
        let aborted = turns[..2].iter().filter_map(|episode| match episode.steps[..] {
            [Step::Send { request, fate: Fate::Fails(StoreError::Abort), .. }] => Some(request),
            _ => None,
        });
        assert_eq!(aborted.collect::<BTreeSet<_>>(), [Method::Get, Method::Commit].into());
        for (target, way) in &aims.ways {
            for choice in CHOICES {
                let count = aims.turns.count(hash((target, choice)));
                assert_eq!(count > 0, choice.suits(way), "{choice:?}");
            }
        }
    }
}
