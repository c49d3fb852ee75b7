//! Finds the causes of the known bugs of read paths, like `causes`.

use super::{
    causes::{crash, done, records, transactions},
    scope::Scope,
};
use crate::trace::{
    Call, ClientRecord, End, Flag, KeyOp, LEFT_CLOSED, Method, Read, Response, Trace, Ts,
};
use read_paths::ReadOption::{Cached, CheckTs, ReadCommitted, Reverse};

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

fn ends_in(trace: &Trace, method: Method) -> bool {
    trace.calls().any(|(_, call)| call.request.method == method && call.response.is_none())
}

pub(super) fn looks_up_past_an_error(trace: &Trace) -> Vec<Scope> {
    crash(trace, ("self.is_ended", "scan_executor.rs"), || ends_in(trace, Method::IndexLookUp))
}

pub(super) fn scans_mvcc_of_shared_lock(trace: &Trace) -> Vec<Scope> {
    let message = ("SharedLocks returned from", "mvcc/consistency_check.rs");
    crash(trace, message, || ends_in(trace, Method::Diagnostics))
}

pub(super) fn flashes_back_over_a_stale_lock(trace: &Trace) -> Vec<Scope> {
    let message = ("txn record found but not expected", "check_txn_status.rs");
    crash(trace, message, || ends_in(trace, Method::Flashback))
}

pub(super) fn flashes_back_over_a_memory_lock(trace: &Trace) -> Vec<Scope> {
    let locks = done(trace, Method::PessimisticLock);
    let closed = trace.calls().filter(|(event, call)| {
        call.response.as_ref().is_some_and(|it| it.flaw.as_deref() == Some(LEFT_CLOSED))
            && locks.iter().any(|lock| lock.event < *event)
    });
    closed.map(|(event, _)| Scope::Response(event, None)).collect()
}

/// TiKV 8.5 does not show a record's fence, so this looks for the rollback that sets it.
pub(super) fn restores_gc_fence(trace: &Trace) -> Vec<Scope> {
    reads(trace, |event, Call { request, .. }, response, read| {
        let ts = response.ts.get(&Ts::Checkpoint).copied().unwrap_or(request.ts(Ts::Read));
        let commits =
            || records(trace, read.key).filter(|it| it.is_version()).map(|it| it.commit_ts);
        let is_overlapped = |commit_ts: u64| {
            let mut earlier =
                trace.calls().take_while(|(at, _)| *at < event).map(|it| &it.1.request);
            earlier.any(|it| {
                it.is_about(commit_ts)
                    && (it.method.resolves() || it.method == Method::BatchRollback)
            })
        };
        matches!(request.method, Method::Backup | Method::LogBackup)
            && !read.exists
            && commits().any(|it| it > ts)
            && commits().filter(|it| *it <= ts).max().is_some_and(is_overlapped)
    })
}

pub(super) fn logs_past_flushed_lock(trace: &Trace) -> Vec<Scope> {
    let flushes = done(trace, Method::Flush);
    reads(trace, |event, call, _, read| {
        let is_unresolved = |start_ts: u64| {
            let earlier = trace.calls().take_while(|(at, _)| *at < event).map(|it| it.1);
            let mut commits =
                earlier.filter(|it| it.is_ok() && it.request.method == Method::Commit);
            let mut later = trace.calls().skip_while(|(at, _)| *at < event).map(|it| &it.1.request);
            commits.any(|it| it.request.is_about(start_ts) && it.request.on(read.key).is_none())
                && later.any(|it| it.method == Method::ResolveLock && it.is_about(start_ts))
        };
        call.request.method == Method::LogBackup
            && flushes.iter().any(|it| it.key.key == read.key && is_unresolved(it.start_ts))
    })
}

pub(super) fn caches_read_committed(trace: &Trace) -> Vec<Scope> {
    reads(trace, |event, _, response, read| {
        // Such a response has no read of a key that was locked.
        let passed_lock = |Call { request, response, .. }: &Call| {
            request.options.is_superset(&[ReadCommitted, Cached].into())
                && request.on(read.key).is_some()
                && response.iter().flat_map(|it| &it.reads).all(|it| it.key != read.key)
        };
        response.ts(Ts::Cached) != 0 && trace.calls().any(|(at, it)| at < event && passed_lock(it))
    })
}

pub(super) fn seeks_without_checking_ts(trace: &Trace) -> Vec<Scope> {
    reads(trace, |_, Call { request, .. }, response, read| {
        let old = records(trace, read.key)
            .filter(|it| (1..=request.ts(Ts::Read)).contains(&it.commit_ts));
        request.options.is_superset(&[Reverse, CheckTs].into())
            && response.ts(Ts::Newest) != 0
            && old.count() >= REVERSE_SEEK_BOUND
    })
}

/// The transactions that lost a lock to a flashback, although they were or became committed.
pub(super) fn flashes_back_over_a_lock(trace: &Trace) -> Vec<Scope> {
    let flashback = done(trace, Method::Flashback).last().map_or(0, |it| it.event);
    let is_committed = |start_ts: u64| {
        let is_told =
            |it: &ClientRecord| it.start_ts == start_ts && matches!(it.end, End::Committed(_));
        let mut own =
            trace.calls().map(|it| it.1).filter(|it| it.is_ok() && it.request.is_about(start_ts));
        trace.clients.iter().any(is_told)
            || own.any(|it| it.request.method == Method::Commit || it.request.has(Flag::Async))
    };
    let locks = [Method::Prewrite, Method::Flush].into_iter().flat_map(|it| done(trace, it));
    let lost = locks.filter(|lock| {
        let mut own = records(trace, lock.key.key).filter(|it| it.start_ts == lock.start_ts);
        lock.event < flashback
            && lock.key.op != Some(KeyOp::CheckNotExists)
            && own.all(|it| it.commit_ts <= it.start_ts)
            && is_committed(lock.start_ts)
    });
    transactions(trace, lost.map(|it| (it.start_ts, it.event)))
}
