//! Recognises the cause of each known bug in a trace.

use crate::{
    episode::KeyName,
    trace::{Call, Condition, Event, Flag, KeyOp, KeyRequest, Method, Record, Trace, Ts},
};

/// A key of a request that succeeded.
#[derive(Clone, Copy)]
struct Done<'a> {
    event: usize,
    call: &'a Call,
    key: &'a KeyRequest,
    start_ts: u64,
}

fn done(trace: &Trace, method: Method) -> impl Iterator<Item = Done<'_>> + Clone {
    let calls = trace.calls().filter(move |(_, it)| it.request.method == method && it.is_ok());
    calls.flat_map(|(event, call)| {
        let start_ts = call.request.ts(Ts::Start);
        call.request.keys.iter().map(move |key| Done { event, call, key, start_ts })
    })
}

fn records(trace: &Trace, key: KeyName) -> impl Iterator<Item = &Record> {
    trace.records.get(&key).into_iter().flatten()
}

/// The first attempts to prewrite a key that a pessimistic transaction has not locked.
fn unlocked_prewrites(trace: &Trace) -> impl Iterator<Item = Done<'_>> {
    done(trace, Method::Prewrite).filter(|it| {
        it.key.conditions.contains(&Condition::Unlocked) && !it.call.request.has(Flag::Retry)
    })
}

/// The successful requests about a prewrite's transaction and key that the store executed before it.
fn before<'a>(trace: &'a Trace, prewrite: Done<'a>) -> impl Iterator<Item = &'a Call> {
    let returned = trace.events.iter().position(|it| *it == Event::Returned(prewrite.event));
    let earlier = trace.calls().take_while(move |(at, _)| *at < returned.unwrap_or(prewrite.event));
    earlier.map(|(_, call)| call).filter(move |call| {
        let request = &call.request;
        call.is_ok()
            && request.is_about(prewrite.start_ts)
            && (request.keys.is_empty() || request.on(prewrite.key.key).is_some())
    })
}

/// The commit timestamp that a request gives a transaction; 0 for a rollback.
fn decision(call: &Call, start_ts: u64) -> Option<u64> {
    let (request, response) = (&call.request, call.response.as_ref()?);
    let of_batch = request.transactions.iter().find(|it| it.0 == start_ts).map(|it| it.1);
    match request.method {
        Method::BatchRollback => Some(0),
        Method::Commit | Method::ResolveLock => of_batch.or(Some(request.ts(Ts::Commit))),
        Method::CheckSecondaryLocks if response.locks.is_empty() => Some(response.ts(Ts::Commit)),
        Method::Prewrite => Some(response.ts(Ts::Commit)).filter(|ts| *ts != 0),
        _ => None,
    }
}

pub(super) fn resolves_two_shared_locks(trace: &Trace) -> bool {
    let shared = done(trace, Method::Prewrite).filter(|it| it.key.op == Some(KeyOp::SharedLock));
    let ends_both = |one: Done<'_>, other: Done<'_>| {
        let mut batches = trace.calls().filter(|(_, call)| !call.request.transactions.is_empty());
        (one.key.key == other.key.key && one.start_ts != other.start_ts)
            && batches
                .any(|(_, it)| [one, other].iter().all(|lock| it.request.is_about(lock.start_ts)))
    };
    trace.crash.as_ref().is_some_and(|it| it.contains("row.write.is_none()"))
        && shared.clone().any(|one| shared.clone().any(|other| ends_both(one, other)))
}

pub(super) fn prewrites_after_rollback(trace: &Trace) -> bool {
    unlocked_prewrites(trace)
        .any(|it| before(trace, it).any(|call| decision(call, it.start_ts) == Some(0)))
}

pub(super) fn prewrites_after_commit(trace: &Trace) -> bool {
    let forgets = |it: &Event| matches!(it, Event::Transfer(_) | Event::Restart(_));
    unlocked_prewrites(trace).any(|it| {
        trace.events[..it.event].iter().any(forgets)
            && before(trace, it).any(|call| decision(call, it.start_ts) > Some(0))
    })
}

/// A rollback of such a lock writes no record of its own. TiKV 8.5 does not show the flag that it
/// sets on the commit record instead.
pub(super) fn starts_at_a_commit(trace: &Trace) -> bool {
    let locks = done(trace, Method::Prewrite).chain(done(trace, Method::Flush));
    locks.into_iter().any(|lock| {
        records(trace, lock.key.key)
            .any(|it| it.commit_ts == lock.start_ts && it.start_ts != lock.start_ts)
    })
}

pub(super) fn merges_a_stale_feed_lock(trace: &Trace) -> bool {
    trace.crash.as_ref().is_some_and(|it| it.contains("left: MiniLock"))
        && trace.events.iter().any(|it| matches!(it, Event::Subscribed(..)))
}

pub(super) fn rolls_back_under_a_lock(trace: &Trace) -> bool {
    let is_covered = |key: &Vec<Record>| {
        key.iter().any(Record::is_lock) && key.iter().any(|it| it.op == Some(KeyOp::Rollback))
    };
    trace.events.iter().any(|event| match event {
        Event::SafeTs(_, then) | Event::Untracked(_, then) => then.values().any(is_covered),
        _ => false,
    })
}

/// The pairs of flushes in which a transaction replaces its own write.
fn reflushed(trace: &Trace) -> impl Iterator<Item = Done<'_>> {
    let all = done(trace, Method::Flush);
    all.clone().filter(move |later| {
        all.clone().any(|it| {
            (it.start_ts, it.key.key) == (later.start_ts, later.key.key)
                && it.call.request.generation < later.call.request.generation
                && it.key.op != Some(KeyOp::Lock)
        })
    })
}

pub(super) fn flushes_lock_over_write(trace: &Trace) -> bool {
    reflushed(trace).any(|it| it.key.op == Some(KeyOp::Lock))
}

pub(super) fn flushes_key_again(trace: &Trace) -> bool {
    reflushed(trace).any(|it| {
        records(trace, it.key.key).any(|left| left.op.is_none() && left.start_ts == it.start_ts)
    })
}

pub(super) fn reads_flushed_lock(trace: &Trace) -> bool {
    trace.crash.as_ref().is_some_and(|it| it.contains("Unexpected LockType::Lock. pipelined-dml"))
        && done(trace, Method::Flush).any(|it| it.key.op == Some(KeyOp::Lock))
}

pub(super) fn checks_in_async_commit(trace: &Trace) -> bool {
    trace.calls().any(|(_, call)| {
        let (request, mut keys) = (&call.request, call.request.keys.iter());
        let mut all = trace.records.values().flatten();
        request.has(Flag::Async)
            && keys.any(|it| it.op == Some(KeyOp::CheckNotExists))
            && !call.is_ok()
            && all.any(|it| it.start_ts == request.ts(Ts::Start) && it.commit_ts > it.start_ts)
    })
}

pub(super) fn repeats_shared_lock(trace: &Trace) -> bool {
    let all = done(trace, Method::PessimisticLock);
    let shared = all.filter(|it| it.key.op == Some(KeyOp::SharedPessimisticLock));
    shared.clone().any(|later| {
        let mut reads = later.call.heard().into_iter().flat_map(|it| &it.reads);
        let is_same = |it: &Done<'_>| (it.start_ts, it.key.key) == (later.start_ts, later.key.key);
        reads.any(|it| it.key == later.key.key && !it.exists)
            && shared.clone().any(|it| it.event != later.event && is_same(&it))
    })
}

pub(super) fn checks_status_under_shared_lock(trace: &Trace) -> bool {
    let all = done(trace, Method::PessimisticLock);
    let shared = all.filter(|it| it.key.op == Some(KeyOp::SharedPessimisticLock));
    trace.calls().any(|(event, call)| {
        let request = &call.request;
        let mut errors = call.heard().into_iter().flat_map(|it| &it.errors);
        let is_in_the_way = |lock: Done<'_>| {
            lock.event < event
                && !request.is_about(lock.start_ts)
                && request.on(lock.key.key).is_some()
        };
        request.method == Method::CheckTxnStatus
            && !request.has(Flag::OfPessimistic)
            && errors.any(|it| it.name == "PrimaryMismatch")
            && shared.clone().any(is_in_the_way)
    })
}

pub(super) fn resolves_locks_in_memory(trace: &Trace) -> bool {
    trace.left_by_gc.values().flatten().all(|lock| {
        trace
            .calls()
            .any(|(_, call)| call.request.transactions.iter().any(|it| it.0 == lock.start_ts))
    })
}
