//! Recognises the known panics: each needs its message, and a request that met its cause.

use super::{
    case::Case,
    locks::{Done, decision, done, done_with, may_reach, prewritten, shared},
    scope::Scope,
};
use crate::trace::{Call, Event, KeyOp, Method};
use proto::read_paths::ReadOption;
use std::collections::BTreeSet;

/// The scope of a crash with this message, in this source file if the message names one.
fn crash(case: &Case<'_>, (text, file): (&str, &str), has_cause: impl Fn() -> bool) -> Vec<Scope> {
    let is_it = |it: &String| it.contains(text) && (it.contains(file) || !it.contains(".rs:"));
    let is_known = case.trace.crash.as_ref().is_some_and(is_it) && has_cause();
    Vec::from_iter(is_known.then_some(Scope::Crash))
}

fn unanswered<'a>(case: &Case<'a>, method: Method) -> impl Iterator<Item = (usize, &'a Call)> {
    case.trace.calls().filter(move |(_, it)| it.request.method == method && it.response.is_none())
}

/// Returns true if a request without a response can have met one of these locks.
fn meets(case: &Case<'_>, method: Method, locks: &[Done<'_>]) -> bool {
    unanswered(case, method).any(|(event, call)| {
        locks.iter().any(|lock| may_reach(call, lock.key.key) && case.may_hold(lock, event))
    })
}

pub(super) fn resolves_two_shared_locks(case: &Case<'_>) -> Vec<Scope> {
    crash(case, ("row.write.is_none()", "resolved_ts/src/cmd.rs"), || {
        // A pessimistic lock gets a rollback record too.
        let shared = shared(case.trace);
        case.trace.calls().any(|(event, Call { request, .. })| {
            let is_ended = |lock: &&Done<'_>| {
                let is_in_batch = request.transactions.iter().any(|it| it.0 == lock.start_ts);
                (is_in_batch || request.method == Method::Flashback) && case.may_hold(lock, event)
            };
            let ended: BTreeSet<_> =
                shared.iter().filter(is_ended).map(|it| (it.key.key, it.start_ts)).collect();
            let mut keys = BTreeSet::new();
            ended.iter().any(|(key, _)| !keys.insert(key))
        })
    })
}

/// The store may exit only during a later episode, so this trace need not have the missed rollback.
pub(super) fn merges_a_stale_feed_lock(case: &Case<'_>) -> Vec<Scope> {
    crash(case, ("left: MiniLock", "cdc/src/delegate.rs"), || {
        case.trace.events.iter().any(|it| matches!(it, Event::Subscribed(..)))
    })
}

/// Releases before 8.5 assert that a change feed has not resolved a commit's timestamp yet.
pub(super) fn commits_below_resolved_ts(case: &Case<'_>) -> Vec<Scope> {
    crash(case, (", resolved_ts: TimeStamp(", "cdc/src/delegate.rs"), || true)
}

pub(super) fn reads_flushed_lock(case: &Case<'_>) -> Vec<Scope> {
    crash(case, ("Unexpected LockType::Lock. pipelined-dml", "src/storage/mod.rs"), || {
        meets(case, Method::BufferBatchGet, &done_with(case.trace, Method::Flush, KeyOp::Lock))
    })
}

pub(super) fn looks_up_past_an_error(case: &Case<'_>) -> Vec<Scope> {
    crash(case, ("self.is_ended", "scan_executor.rs"), || {
        let may_conflict =
            |(_, it): (usize, &Call)| it.request.options.contains(&ReadOption::CheckTs);
        meets(case, Method::IndexLookUp, &prewritten(case.trace))
            || unanswered(case, Method::IndexLookUp).any(may_conflict)
    })
}

pub(super) fn scans_mvcc_of_shared_lock(case: &Case<'_>) -> Vec<Scope> {
    crash(case, ("SharedLocks returned from", "mvcc/consistency_check.rs"), || {
        meets(case, Method::Diagnostics, &shared(case.trace))
    })
}

pub(super) fn flashes_back_over_a_stale_lock(case: &Case<'_>) -> Vec<Scope> {
    crash(case, ("txn record found but not expected", "check_txn_status.rs"), || {
        let mut locks =
            [done(case.trace, Method::PessimisticLock), prewritten(case.trace)].concat();
        locks.retain(|lock| {
            case.trace.calls().take_while(|(at, _)| *at < lock.returned).any(|(_, call)| {
                call.request.is_about(lock.start_ts)
                    && may_reach(call, lock.key.key)
                    && decision(call, lock.start_ts).is_some_and(|commit_ts| commit_ts != 0)
            })
        });
        meets(case, Method::Flashback, &locks)
    })
}
