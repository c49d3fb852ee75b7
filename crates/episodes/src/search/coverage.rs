//! What episodes have reached: pairs of a key's state and a request, and the responses to them.
//!
//! A key's state is taken from the requests that changed it, so it costs no further request: the
//! last change for the request's own transaction, and the last one for another transaction.

use crate::{
    episode::{Fate, KeyName},
    scheduler::State,
    trace::{Call, Condition, Event, Flag, KeyOp, KeyRequest, Method, Record, Request, Trace, Ts},
};
use rustc_hash::FxHasher;
use std::{
    collections::{BTreeMap, BTreeSet},
    hash::{Hash, Hasher},
};

/// The hash of a situation.
pub(super) type Situation = u64;

/// The number of episodes that reached each situation.
#[derive(Debug, Default)]
pub(super) struct Coverage(BTreeMap<Situation, u32>);

impl Coverage {
    pub(super) fn count(&self, situation: Situation) -> u32 {
        self.0.get(&situation).copied().unwrap_or_default()
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn add(&mut self, situations: impl IntoIterator<Item = Situation>) {
        for situation in BTreeSet::from_iter(situations) {
            *self.0.entry(situation).or_default() += 1;
        }
    }
}

pub(super) fn hash(value: impl Hash) -> u64 {
    let mut hasher = FxHasher::default();
    value.hash(&mut hasher);
    hasher.finish()
}

/// The situations in which a request would find its keys after these events.
pub(super) fn of_request(events: &[Event], request: &Request, is_late: bool) -> Vec<Situation> {
    let subjects = request.transactions.iter().map(|it| it.0);
    let subjects: Vec<u64> = subjects.chain(request.ts.get(&Ts::Start).copied()).collect();
    let own_ts = subjects.first().copied().unwrap_or_else(|| request.ts(Ts::Read));
    let is_own = |call: &Call| subjects.iter().any(|ts| call.request.is_about(*ts));
    let changes = events.iter().enumerate().rev().filter_map(|(at, event)| match event {
        Event::Call(call) if is_change(call) => Some((at, &**call)),
        _ => None,
    });
    let mut keys: BTreeSet<KeyName> = request.keys.iter().map(|it| it.key).collect();
    if keys.is_empty() {
        let own = changes.clone().filter(|(_, call)| is_own(call));
        keys.extend(own.flat_map(|(_, call)| &call.request.keys).map(|it| it.key));
    }
    let mut situations = Vec::new();
    for key in keys {
        let touches = |call: &Call| call.request.keys.is_empty() || call.request.on(key).is_some();
        let on_key = changes.clone().filter(|(_, call)| touches(call));
        let own = on_key.clone().find(|(_, call)| is_own(call));
        let other = on_key.clone().find(|(_, call)| !is_own(call));
        let since = own.map_or(0, |(at, _)| at);
        let moved = events[since..]
            .iter()
            .rev()
            .find(|it| is_cluster_event(it))
            .map(std::mem::discriminant);
        let order = other.map(|(at, call)| (at > since, last_ts(call).cmp(&own_ts)));
        let [own, other] = [own, other].map(|it| it.map(|(_, call)| effect(call, key)));
        // The number of transactions that one request ends on the key.
        let holders = subjects.iter().filter(|ts| {
            on_key
                .clone()
                .any(|(_, call)| call.request.on(key).is_some() && call.request.is_about(**ts))
        });
        let asked = (action(request, request.on(key)), is_late, holders.count().min(2));
        situations.extend([hash((0, asked, own, moved)), hash((1, asked, other, order))]);
    }
    situations
}

/// For each key, the locks before an event: the type of each, and a hash of all its properties.
fn locks(trace: &Trace, end: usize) -> BTreeMap<KeyName, BTreeMap<u64, (Option<KeyOp>, u64)>> {
    let mut left: BTreeMap<KeyName, BTreeMap<u64, _>> = BTreeMap::new();
    let calls = trace.calls().filter(|(at, _)| *at < end);
    for (_, call) in calls.clone().filter(|(_, call)| is_change(call)) {
        let (request, client) = (&call.request, &trace.clients[call.client]);
        let start_ts = request.ts(Ts::Start);
        let locks =
            matches!(request.method, Method::PessimisticLock | Method::Prewrite | Method::Flush);
        if locks && last_ts(call) == start_ts {
            let mut later = calls.clone().map(|(_, it)| &it.request).rev();
            let primary = later.find(|it| it.ts(Ts::Start) == start_ts && it.primary.is_some());
            let is_stale = primary.is_some_and(|it| it.primary != request.primary);
            for key in &request.keys {
                let role = (request.primary == Some(key.key), is_stale, request.has(Flag::Async));
                let lock =
                    hash((key.op, &key.conditions, role, std::mem::discriminant(&client.end)));
                left.entry(key.key).or_default().insert(start_ts, (key.op, lock));
            }
        } else if !matches!(request.method, Method::TxnHeartBeat | Method::CheckTxnStatus) {
            let keys = left
                .iter_mut()
                .filter(|(key, _)| request.keys.is_empty() || request.on(**key).is_some());
            keys.for_each(|(_, locks)| locks.retain(|start_ts, _| !request.is_about(*start_ts)));
        }
    }
    left
}

/// For each key that is locked before an event, only the types of its locks.
pub(super) fn of_lock_types(trace: &Trace, end: usize) -> impl Iterator<Item = Situation> + use<> {
    locks(trace, end).into_values().filter(|locks| !locks.is_empty()).map(|locks| {
        let mut types: Vec<_> = locks.into_values().map(|(op, _)| op).collect();
        types.sort_unstable();
        hash((3, types))
    })
}

/// Each lock that is left, by its type, the request that made it and its transaction's outcome.
pub(super) fn of_lock_states(trace: &Trace) -> Vec<(KeyName, Situation)> {
    let mut states = Vec::new();
    for (key, locks) in locks(trace, usize::MAX) {
        for (start_ts, (op, _)) in locks {
            let own = trace.calls().map(|it| it.1).rfind(|it| {
                it.request.ts(Ts::Start) == start_ts
                    && it.request.on(key).is_some_and(|it| it.op == op)
            });
            let origin = own.map(|Call { request, client, .. }| {
                (
                    request.method,
                    request.has(Flag::Async),
                    std::mem::discriminant(&trace.clients[*client].end),
                )
            });
            states.push((key, hash((5, op, origin))));
        }
    }
    states
}

/// The situations in which a step that is no request would find the keys: for each key, what every
/// transaction has left there, and what is still under way.
pub(super) fn of_moment(state: &State, what: impl Hash) -> Vec<(KeyName, Situation)> {
    let mut left = locks(&state.trace, usize::MAX);
    for request in state.delayed.iter().filter_map(|it| it.request.as_ref()) {
        for key in &request.keys {
            left.entry(key.key).or_default().insert(u64::MAX, (None, action(request, Some(key))));
        }
    }
    let situation = |(key, locks): (KeyName, BTreeMap<u64, _>)| {
        let mut locks: Vec<u64> = locks.into_values().map(|(_, lock)| lock).collect();
        locks.sort_unstable();
        (key, hash((2, &what, locks)))
    };
    left.into_iter().filter(|(_, locks)| !locks.is_empty()).map(situation).collect()
}

/// The features of each key's records at the end. One is their shape: the two newest versions, what
/// lies above them, and roughly their number. Each of those versions adds one if another
/// transaction that tried to write the key began at its timestamp: how that transaction ended there.
pub(super) fn of_histories(trace: &Trace) -> Vec<(KeyName, Situation)> {
    let mut features = Vec::new();
    for (key, records) in trace.records.iter().filter(|it| !it.1.is_empty()) {
        let versions: Vec<&Record> = records.iter().filter(|it| it.is_version()).take(2).collect();
        let ops: Vec<_> = versions.iter().map(|it| it.op).collect();
        features.push((*key, hash((4, ops, records[0].is_version(), records.len() / 8))));
        for (age, version) in versions.into_iter().enumerate() {
            let start_ts = version.commit_ts;
            if trace.clients.iter().any(|it| it.start_ts == start_ts && it.writes.contains_key(key))
            {
                let mut requests = trace.calls().filter(|it| it.1.is_ok()).map(|it| &it.1.request);
                let last = requests.rfind(|it| it.is_about(start_ts) && it.on(*key).is_some());
                let has_record = records.iter().any(|it| it.start_ts == start_ts);
                let end = last.filter(|_| !has_record).map(|it| it.method);
                features.push((*key, hash((6, age, has_record, end))));
            }
        }
    }
    features
}

/// The kind of a request: its method and mode, and what it does to its keys.
pub(super) fn kind(request: &Request) -> Situation {
    let of_key = |key: &KeyRequest| {
        let op = key.op.filter(|op| !matches!(op, KeyOp::Put | KeyOp::Delete | KeyOp::Insert));
        let checks =
            [Condition::Unlocked, Condition::Constraint].map(|it| key.conditions.contains(&it));
        (op, checks)
    };
    let keys: BTreeSet<_> = request.keys.iter().map(of_key).collect();
    let modes = [Flag::Async, Flag::OnePc, Flag::Fair].map(|flag| request.has(flag));
    let has = [Ts::ForUpdate, Ts::Commit].map(|ts| request.ts(ts) != 0);
    let has_primary = request.primary.is_some_and(|it| request.on(it).is_some());
    hash((request.method, keys.first(), keys.len().min(2), modes, has, has_primary))
}

/// Each situation of a trace, with the event that reached it.
pub(super) fn of_trace(trace: &Trace) -> Vec<(usize, Situation)> {
    let mut reached = Vec::new();
    // A variation draws its own steps on tables.
    let counts = |call: &Call| call.response.is_some() && !call.request.method.is_on_table();
    for (at, call) in trace.calls().filter(|(_, call)| counts(call)) {
        let before = of_request(&trace.events[..at], &call.request, call.is_late);
        let held = if let Fate::Held(point) = call.fate { point.failpoint() } else { "" };
        reached.push((at, hash((call.request.method, &call.request.flags, outcome(call), held))));
        reached.extend(before.iter().flat_map(|it| [(at, *it), (at, hash((it, outcome(call))))]));
    }
    reached
}

/// The kinds of requests and faults in a trace, by which failures are compared.
pub(super) fn ingredients(trace: &Trace) -> BTreeSet<Situation> {
    let mut all = BTreeSet::new();
    for event in &trace.events {
        match event {
            Event::Call(call) if call.response.is_some() || trace.crash.is_some() => {
                all.extend(ingredients_of(&call.request));
                all.extend(call.is_late.then(|| hash(("late", call.request.method))));
            }
            _ => all.extend(is_cluster_event(event).then(|| hash(std::mem::discriminant(event)))),
        }
    }
    all
}

/// The errors in a trace, and the timeouts that can precede them. Failures that need errors are
/// compared by these alone.
pub(super) fn injected_errors(trace: &Trace) -> BTreeSet<Situation> {
    let mut all = BTreeSet::new();
    if !(0..trace.clients.len()).any(|client| trace.has_injected_error(client)) {
        return all;
    }
    for event in &trace.events {
        match event {
            Event::Call(call) if call.fate != Fate::Delivered && call.fate != Fate::ClientDies => {
                all.insert(hash((call.request.method, std::mem::discriminant(&call.fate))));
            }
            Event::PdRefused(_, call) => _ = all.insert(hash(*call as u8)),
            _ => {}
        }
    }
    all
}

pub(super) fn ingredients_of(request: &Request) -> Vec<Situation> {
    let method = request.method;
    if method.is_read() {
        return request
            .options
            .iter()
            .map(hash)
            .chain((method == Method::Flashback).then(|| hash(method)))
            .collect();
    }
    let ops = request.keys.iter().flat_map(|key| {
        let conditions = key.conditions.iter().map(move |condition| hash((method, condition)));
        conditions.chain([hash((method, key.op))])
    });
    let flags = request.flags.iter().map(|flag| hash((method, flag)));
    ops.chain(flags).chain([hash((method, request.transactions.len().min(2)))]).collect()
}

pub(super) fn is_cluster_event(event: &Event) -> bool {
    use Event::{Collected, Merge, Restart, Split, Transfer};
    matches!(event, Split(_) | Merge(_) | Transfer(_) | Restart(_) | Collected(..))
}

/// Returns true if a call may have changed a key.
pub(super) fn is_change(call: &Call) -> bool {
    let has_note = call.response.as_ref().is_some_and(|response| response.note.is_some());
    call.is_ok()
        && match call.request.method {
            Method::CheckTxnStatus | Method::CheckSecondaryLocks => has_note,
            Method::BroadcastTxnStatus => false,
            method => !method.is_read(),
        }
}

/// The commit timestamp that a call gave its transaction, or else the start timestamp.
fn last_ts(call: &Call) -> u64 {
    let of_response = call.response.as_ref().map_or(0, |response| response.ts(Ts::Commit));
    of_response.max(call.request.ts(Ts::Commit)).max(call.request.ts(Ts::Start))
}

/// What a request asks for one key.
fn action(request: &Request, key: Option<&KeyRequest>) -> u64 {
    const MODES: [Flag; 7] = [
        Flag::Async,
        Flag::OnePc,
        Flag::Retry,
        Flag::Fair,
        Flag::ForceSync,
        Flag::OfPessimistic,
        Flag::WholeRegion,
    ];
    let is_primary = key.is_some_and(|it| Some(it.key) == request.primary);
    let commits = request.ts(Ts::Commit) != 0 || request.transactions.iter().any(|it| it.1 != 0);
    let key = key.map(|it| (it.op, it.conditions.last()));
    hash((request.method, key, MODES.map(|flag| request.has(flag)), is_primary, commits))
}

/// What a call did to one key.
fn effect(call: &Call, key: KeyName) -> u64 {
    let request = &call.request;
    let (op, commits) = (request.on(key).map(|it| it.op), last_ts(call) != request.ts(Ts::Start));
    hash((request.method, op, commits, outcome(call)))
}

fn outcome(call: &Call) -> u64 {
    hash(call.response.as_ref().map(|response| {
        let error = response.errors.first().map(|error| (&error.name, &error.reason));
        let timestamps: Vec<&Ts> = response.ts.keys().collect();
        (&response.region_error, error, &response.note, timestamps, response.locks.is_empty())
    }))
}
