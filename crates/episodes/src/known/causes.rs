//! Finds the causes of the known bugs that concern one lock, and returns the scope of each occurrence.

use super::{
    case::Case,
    locks::{Done, done, prewritten, shared},
    scope::Scope,
};
use crate::{
    episode::KeyName,
    trace::{Call, End, Event, KeyOp, LAST_WRITER, Method, Record, Trace, Ts},
};

/// The locks of writes that were rolled back at the timestamp of a commit record, each with the
/// last event that can be its rollback. Such a rollback writes no record of its own, and TiKV 8.5
/// does not show the flag that it sets on the commit record instead.
fn overlapped<'a>(case: &Case<'a>) -> Vec<(Done<'a>, usize)> {
    let with_rollback = |lock: Done<'a>| {
        let all = || case.records(lock.key.key);
        let is_overlapped = lock.is_write()
            && all().any(|it| it.commit_ts == lock.start_ts && it.start_ts != lock.start_ts)
            && !all().any(|it| it.start_ts == lock.start_ts && it.is_version());
        let rollbacks = is_overlapped.then(|| case.rollbacks(lock.start_ts, lock.key.key))?;
        rollbacks.last().filter(|at| *at > lock.event).map(|at| (lock, at))
    };
    prewritten(case.trace).into_iter().filter_map(with_rollback).collect()
}

pub(super) fn hides_rollback_from_resolver(case: &Case<'_>) -> Vec<Scope> {
    let (trace, locks) = (case.trace, prewritten(case.trace));
    let prewrites = done(trace, Method::Prewrite);
    let is_still_tracked = |(lock, rollback): &(Done<'_>, usize)| {
        let key = lock.key.key;
        let of_key = || locks.iter().filter(|it| it.key.key == key);
        // The resolver tracks a pipelined transaction apart from the key's other locks.
        let is_pipelined = of_key().any(|it| it.call.request.method == Method::Flush);
        let is_written_again = of_key().any(|it| {
            // A late copy of an earlier prewrite succeeds without writing.
            prewrites.iter().all(|copy| !copy.is_like(it) || copy.event > lock.event)
                && trace.clients[it.call.client].name != LAST_WRITER
                && case.records(key).any(|own| own.start_ts == it.start_ts && own.is_version())
        });
        let mut later = trace.events.iter().enumerate().skip(*rollback + 1);
        let is_rebuilt = later.any(|(at, event)| {
            matches!(event, Event::Split(it) | Event::Restart(it) if case.join(key, *it, at - 1))
        });
        // Only a protected rollback rewrites the commit record.
        !is_rebuilt && (is_pipelined || lock.is_primary() && !is_written_again)
    };
    overlapped(case).into_iter().filter(is_still_tracked).map(|it| Scope::record(it.0)).collect()
}

pub(super) fn hides_rollback_from_feed(case: &Case<'_>) -> Vec<Scope> {
    let subscribed = case.trace.events.iter().position(|it| matches!(it, Event::Subscribed(..)));
    let missed = overlapped(case).into_iter().filter(|it| subscribed.is_some_and(|at| at < it.1));
    missed.map(|(lock, _)| Scope::Feed(lock.key.key)).collect()
}

pub(super) fn rolls_back_under_a_lock(case: &Case<'_>) -> Vec<Scope> {
    let (trace, prewrites, mut scopes) = (case.trace, prewritten(case.trace), Vec::new());
    for (since, event) in trace.events.iter().enumerate() {
        let (Event::SafeTs(_, then) | Event::Untracked(_, then)) = event else { continue };
        for (&key, records) in then {
            let is_covered = |lock: &&Record| {
                let own =
                    prewrites.iter().find(|it| (it.start_ts, it.key.key) == (lock.start_ts, key));
                let while_locked = own.map_or(since, |it| it.event)..since;
                let is_foreign = |it: &Record| {
                    it.start_ts != lock.start_ts
                        && case.rollbacks(it.start_ts, key).any(|at| while_locked.contains(&at))
                };
                records.iter().any(|it| it.op == Some(KeyOp::Rollback) && is_foreign(it))
            };
            let locks = records.iter().filter(|it| it.is_lock()).filter(is_covered);
            scopes.extend(locks.map(|it| Scope::Record { start_ts: it.start_ts, key, since }));
        }
    }
    scopes
}

/// The flushes in which a transaction replaces its own write.
fn reflushed(trace: &Trace) -> Vec<Done<'_>> {
    let all = done(trace, Method::Flush);
    let replaces = |later: &&Done<'_>| {
        all.iter().any(|it| {
            it.is_like(later)
                && it.call.request.generation < later.call.request.generation
                && it.is_write()
        })
    };
    all.iter().filter(replaces).copied().collect()
}

pub(super) fn flushes_lock_over_write(case: &Case<'_>) -> Vec<Scope> {
    let (flushes, mut scopes) = (done(case.trace, Method::Flush), Vec::new());
    for lock in reflushed(case.trace).into_iter().filter(|it| it.key.op == Some(KeyOp::Lock)) {
        let (start_ts, key, since) = (lock.start_ts, lock.key.key, lock.event);
        let writes_again = |it: &Done<'_>| {
            it.is_like(&lock)
                && it.is_write()
                && it.call.request.generation > lock.call.request.generation
        };
        if !flushes.iter().any(writes_again) {
            scopes.extend([
                Scope::Outcome { start_ts, key },
                Scope::Visibility { start_ts, key, since },
                Scope::record(lock),
                Scope::Feed(key),
            ]);
        }
    }
    scopes
}

pub(super) fn flushes_key_again(case: &Case<'_>) -> Vec<Scope> {
    reflushed(case.trace).into_iter().map(Scope::record).collect()
}

pub(super) fn repeats_shared_lock(case: &Case<'_>) -> Vec<Scope> {
    let shared = shared(case.trace);
    let is_repeated = |later: &&Done<'_>| {
        let mut reads = later.call.heard().into_iter().flat_map(|it| &it.reads);
        let is_held = |it: &Done<'_>| it.event != later.event && case.may_hold(it, later.event);
        reads.any(|it| it.key == later.key.key && !it.exists)
            && shared.iter().any(|it| it.is_like(later) && is_held(it))
    };
    shared
        .iter()
        .filter(is_repeated)
        .map(|it| Scope::Response(it.event, Some(it.key.key)))
        .collect()
}

pub(super) fn checks_status_under_shared_lock(case: &Case<'_>) -> Vec<Scope> {
    let trace = case.trace;
    let shared = shared(case.trace);
    let rejected = trace.calls().filter(|(event, call)| {
        let request = &call.request;
        let mut errors = call.heard().into_iter().flat_map(|it| &it.errors);
        let is_in_the_way = |lock: &Done<'_>| {
            !request.is_about(lock.start_ts)
                && request.on(lock.key.key).is_some()
                && case.may_hold(lock, *event)
        };
        request.method == Method::CheckTxnStatus
            && errors.any(|it| it.name == "PrimaryMismatch")
            && shared.iter().any(is_in_the_way)
    });
    let scopes = |(event, call): (usize, &Call)| {
        // Locks stay only if the error stopped the last resolver.
        let is_final = call.client + 1 == trace.clients.len()
            || trace.clients[call.client].end == End::Unfinished;
        let obstacle = is_final.then(|| Scope::Obstacle(call.request.ts(Ts::Start)));
        obstacle.into_iter().chain([Scope::Response(event, None)])
    };
    rejected.flat_map(scopes).collect()
}

pub(super) fn resolves_locks_in_memory(case: &Case<'_>) -> Vec<Scope> {
    let (trace, locks) = (case.trace, done(case.trace, Method::PessimisticLock));
    let left = trace.left_by_gc.iter().flat_map(|(key, all)| all.iter().map(|it| (*key, it)));
    let scope = |(key, &Record { start_ts, .. }): (KeyName, &Record)| {
        let is_resolved = |call: &Call| call.request.transactions.iter().any(|it| it.0 == start_ts);
        let (since, _) = trace.calls().rfind(|(_, call)| is_resolved(call))?;
        let mut own = locks.iter().filter(|it| (it.start_ts, it.key.key) == (start_ts, key));
        own.any(|it| case.may_hold(it, since)).then_some(Scope::Record { start_ts, key, since })
    };
    left.filter_map(scope).collect()
}
