//! Finds the causes of the known bugs of read paths, like `causes`.

use super::{
    case::{Case, shows},
    locks::{Done, decision, done, may_reach, prewritten},
    scope::Scope,
};
use crate::{
    episode::KeyName,
    trace::{Call, LEFT_CLOSED, Method, Read, Response, Trace, Ts},
};
use proto::read_paths::ReadOption::{Cached, CheckTs, Paged, ReadCommitted, Reverse};
use std::ops::Range;

/// The number of a key's records after which a backward scan seeks.
const REVERSE_SEEK_BOUND: usize = 16;

/// The scopes of the reads of single keys that meet a condition, which also gets the read's event.
fn reads(trace: &Trace, is_it: impl Fn(usize, &Call, &Response, &Read) -> bool) -> Vec<Scope> {
    let mut scopes = Vec::new();
    for (event, call) in trace.calls() {
        let Some(response) = &call.response else { continue };
        let reads = response.reads.iter().filter(|read| is_it(event, call, response, read));
        scopes.extend(reads.map(|read| Scope::Response(event, Some(read.key))));
    }
    scopes
}

/// Returns true if a read lacks only the write of a lock, which was committed after the read.
fn passes(case: &Case<'_>, lock: &Done<'_>, (event, call, read): (usize, &Call, &Read)) -> bool {
    let commits_it = |(at, it): (usize, &Call)| {
        at > event
            && it.request.is_about(lock.start_ts)
            && may_reach(it, read.key)
            && decision(it, lock.start_ts).is_some_and(|commit_ts| commit_ts != 0)
    };
    lock.key.key == read.key
        && case.misses(call, read, lock.start_ts)
        && case.may_hold(lock, event)
        && case.trace.calls().any(commits_it)
}

pub(super) fn flashes_back_over_a_memory_lock(case: &Case<'_>) -> Vec<Scope> {
    let locks = done(case.trace, Method::PessimisticLock);
    let closed = case.trace.calls().filter(|(event, call)| {
        call.response.as_ref().is_some_and(|it| it.flaw.as_deref() == Some(LEFT_CLOSED))
            && locks.iter().any(|lock| case.may_hold(lock, *event))
    });
    closed.map(|(event, _)| Scope::Response(event, None)).collect()
}

/// TiKV 8.5 does not show a record's fence, so this looks for the rollback that sets it. The fence
/// points at the next version, which must exist by then.
pub(super) fn restores_gc_fence(case: &Case<'_>) -> Vec<Scope> {
    reads(case.trace, |event, Call { request, .. }, response, read| {
        let ts = response.ts.get(&Ts::Checkpoint).copied().unwrap_or(request.ts(Ts::Read));
        let is_fenced = || {
            let overlapped = case.version(read.key, ts, None)?.commit_ts;
            let later = case.records(read.key).filter(|it| it.is_version() && it.commit_ts > ts);
            let next = later.min_by_key(|it| it.commit_ts)?;
            let (written, _) = case.trace.calls().find(|(_, it)| {
                decision(it, next.start_ts) == Some(next.commit_ts)
                    || it.response.iter().any(|it| it.ts(Ts::Commit) == next.commit_ts)
            })?;
            let mut rollbacks = case.rollbacks(case.client(overlapped)?.start_ts, read.key);
            Some(rollbacks.any(|at| written < at && at < event))
        };
        matches!(request.method, Method::Backup | Method::LogBackup)
            && !read.exists
            && is_fenced() == Some(true)
    })
}

pub(super) fn logs_past_flushed_lock(case: &Case<'_>) -> Vec<Scope> {
    let (flushes, commits) = (done(case.trace, Method::Flush), done(case.trace, Method::Commit));
    reads(case.trace, |event, call, _, read| {
        let is_committed = |lock: &Done<'_>| {
            commits.iter().any(|it| it.start_ts == lock.start_ts && it.event < event)
        };
        call.request.method == Method::LogBackup
            && flushes.iter().any(|it| is_committed(it) && passes(case, it, (event, call, read)))
    })
}

pub(super) fn caches_read_committed(case: &Case<'_>) -> Vec<Scope> {
    let locks = prewritten(case.trace);
    reads(case.trace, |event, call, response, read| {
        let cached_at = response.ts(Ts::Cached);
        // A read in several requests reports only its last hit.
        let has_parts = call.request.options.contains(&Paged)
            || call.request.method == Method::IndexLookUp
            || case.was_split(event);
        let is_source = |(at, weak): &(usize, &Call)| {
            *at < event
                && weak.is_ok()
                && weak.request.options.is_superset(&[ReadCommitted, Cached].into())
                && (has_parts || weak.request.ts(Ts::Read) == cached_at)
                && weak.request.on(read.key).is_some()
                // Such a response has no read of a key that was locked.
                && weak.response.iter().flat_map(|it| &it.reads).all(|it| it.key != read.key)
        };
        cached_at != 0
            && case.trace.calls().rfind(is_source).is_some_and(|(filled, _)| {
                locks.iter().any(|it| it.event < filled && passes(case, it, (event, call, read)))
                    && !changes_region(case, read.key, filled..event)
            })
    })
}

/// Returns true if a key's region certainly applied a write between two events, which must end its
/// cached responses. A request that repeats an earlier one writes nothing.
fn changes_region(case: &Case<'_>, key: KeyName, between: Range<usize>) -> bool {
    let is_first = |write: &Done<'_>| {
        !case.trace.calls().take_while(|(at, _)| *at < write.event).any(|(_, it)| {
            [write.call.request.method, Method::ResolveLock].contains(&it.request.method)
                && it.request.is_about(write.start_ts)
                && may_reach(it, write.key.key)
        })
    };
    let all = [Method::Prewrite, Method::Flush, Method::Commit].map(|it| done(case.trace, it));
    all.iter().flatten().any(|it| {
        (it.is_write() || it.call.request.method == Method::Commit)
            && between.contains(&it.event)
            && case.join(key, it.key.key, it.event)
            && is_first(it)
    })
}

pub(super) fn seeks_without_checking_ts(case: &Case<'_>) -> Vec<Scope> {
    reads(case.trace, |_, Call { request, .. }, response, read| {
        let ts = request.ts(Ts::Read);
        let old = case.records(read.key).filter(|it| (1..=ts).contains(&it.commit_ts));
        request.options.is_superset(&[Reverse, CheckTs].into())
            && response.ts(Ts::Newest) != 0
            && old.count() >= REVERSE_SEEK_BOUND
            && shows(read, case.version(read.key, ts, None))
    })
}
