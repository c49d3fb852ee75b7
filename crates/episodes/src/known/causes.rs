//! Finds the cause of each known bug in a trace, and returns the scope of each occurrence.

use super::scope::Scope;
use crate::{
    episode::KeyName,
    trace::{Call, Condition, Event, Flag, KeyOp, KeyRequest, Method, Record, Trace, Ts},
};
use std::collections::{BTreeMap, BTreeSet};

/// A key of a request that succeeded.
#[derive(Clone, Copy)]
pub(super) struct Done<'a> {
    pub(super) event: usize,
    /// The event at which the request returned.
    returned: usize,
    call: &'a Call,
    pub(super) key: &'a KeyRequest,
    pub(super) start_ts: u64,
}

impl Done<'_> {
    fn is_like(&self, other: &Self) -> bool {
        (self.start_ts, self.key.key) == (other.start_ts, other.key.key)
    }

    fn record(self) -> Scope {
        Scope::Record { start_ts: self.start_ts, key: self.key.key, since: self.event }
    }
}

pub(super) fn done(trace: &Trace, method: Method) -> Vec<Done<'_>> {
    let returns = trace.returns();
    let calls = trace.calls().filter(move |(_, it)| it.request.method == method && it.is_ok());
    let keys = calls.flat_map(|(event, call)| {
        let (start_ts, returned) = (call.request.ts(Ts::Start), returns[event]);
        call.request.keys.iter().map(move |key| Done { event, returned, call, key, start_ts })
    });
    keys.collect()
}

fn done_with(trace: &Trace, method: Method, op: KeyOp) -> Vec<Done<'_>> {
    done(trace, method).into_iter().filter(|it| it.key.op == Some(op)).collect()
}

/// The records of a key at the end, and those that GC removed.
pub(super) fn records(trace: &Trace, key: KeyName) -> impl Iterator<Item = &Record> {
    let collected = trace.events.iter().filter_map(|event| match event {
        Event::Collected(before, _) => Some(before),
        _ => None,
    });
    collected.chain([&trace.records]).filter_map(move |it| it.get(&key)).flatten()
}

/// The scopes of transactions, each from the earliest of its events on.
pub(super) fn transactions(
    trace: &Trace,
    causes: impl Iterator<Item = (u64, usize)>,
) -> Vec<Scope> {
    let mut earliest = BTreeMap::new();
    for (start_ts, event) in causes {
        earliest.entry(start_ts).and_modify(|it| *it = event.min(*it)).or_insert(event);
    }
    let scope = |(start_ts, since)| {
        let own = trace.calls().map(|(_, call)| &call.request).filter(|it| {
            it.ts(Ts::Start) == start_ts && matches!(it.method, Method::Prewrite | Method::Flush)
        });
        let keys = own.flat_map(|it| &it.keys).map(|it| it.key).collect();
        Scope::Transaction { start_ts, keys, since }
    };
    earliest.into_iter().map(scope).collect()
}

/// The first attempts to prewrite an unlocked key of a transaction that had already ended there,
/// each with the event that ended it. Readers act on that decision, so the scope begins with it.
fn late_prewrites(trace: &Trace, is_commit: bool) -> impl Iterator<Item = (Done<'_>, usize)> {
    let unlocked = done(trace, Method::Prewrite).into_iter().filter(|it| {
        it.key.conditions.contains(&Condition::Unlocked) && !it.call.request.has(Flag::Retry)
    });
    unlocked.filter_map(move |prewrite| {
        let earlier = trace.calls().take_while(|(at, _)| *at < prewrite.returned);
        let mut decisions = earlier.filter(|(_, call)| {
            call.is_ok()
                && call.request.is_about(prewrite.start_ts)
                && decision(call, prewrite.start_ts).is_some_and(|ts| (ts != 0) == is_commit)
        });
        let is_on_key = |call: &Call| {
            call.request.keys.is_empty() || call.request.on(prewrite.key.key).is_some()
        };
        let (since, first) = decisions.next()?;
        (is_on_key(first) || decisions.any(|(_, it)| is_on_key(it))).then_some((prewrite, since))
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

/// The scope of a crash with this message, in this source file if the message names one.
pub(super) fn crash(
    trace: &Trace,
    (text, file): (&str, &str),
    has_cause: impl Fn() -> bool,
) -> Vec<Scope> {
    let is_it = |it: &String| it.contains(text) && (it.contains(file) || !it.contains(".rs:"));
    Vec::from_iter((trace.crash.as_ref().is_some_and(is_it) && has_cause()).then_some(Scope::Crash))
}

pub(super) fn resolves_two_shared_locks(trace: &Trace) -> Vec<Scope> {
    crash(trace, ("row.write.is_none()", "resolved_ts/src/cmd.rs"), || {
        let shared = done_with(trace, Method::Prewrite, KeyOp::SharedLock);
        let locks: BTreeSet<_> = shared.iter().map(|it| (it.key.key, it.start_ts)).collect();
        trace.calls().any(|(_, call)| {
            let batch: BTreeSet<u64> = call.request.transactions.iter().map(|it| it.0).collect();
            let mut keys = BTreeSet::new();
            let ends =
                |start_ts| batch.contains(start_ts) || call.request.method == Method::Flashback;
            locks.iter().any(|(key, start_ts)| ends(start_ts) && !keys.insert(key))
        })
    })
}

pub(super) fn prewrites_after_rollback(trace: &Trace) -> Vec<Scope> {
    transactions(trace, late_prewrites(trace, false).map(|(it, since)| (it.start_ts, since)))
}

pub(super) fn writes_value_after_rollback(trace: &Trace) -> Vec<Scope> {
    late_prewrites(trace, false).map(|(it, _)| it.record()).collect()
}

pub(super) fn prewrites_after_commit(trace: &Trace) -> Vec<Scope> {
    let forgets = |it: &Event| matches!(it, Event::Transfer(_) | Event::Restart(_));
    let forgotten = trace.events.iter().position(forgets).unwrap_or(usize::MAX);
    let late = late_prewrites(trace, true).filter(|(it, _)| it.event > forgotten);
    transactions(trace, late.map(|(it, since)| (it.start_ts, since)))
}

/// A rollback of such a lock writes no record of its own. TiKV 8.5 does not show the flag that it
/// sets on the commit record instead.
pub(super) fn starts_at_a_commit(trace: &Trace) -> Vec<Scope> {
    let locks = [Method::Prewrite, Method::Flush].into_iter().flat_map(|it| done(trace, it));
    let is_overlapped = |lock: &Done<'_>| {
        let all = || records(trace, lock.key.key);
        all().any(|it| it.commit_ts == lock.start_ts && it.start_ts != lock.start_ts)
            && !all().any(|it| it.start_ts == lock.start_ts && it.is_version())
    };
    locks.filter(is_overlapped).map(Done::record).collect()
}

/// The store may exit only during a later episode, so this trace need not have the missed rollback.
pub(super) fn merges_a_stale_feed_lock(trace: &Trace) -> Vec<Scope> {
    crash(trace, ("left: MiniLock", "cdc/src/delegate.rs"), || {
        trace.events.iter().any(|it| matches!(it, Event::Subscribed(..)))
    })
}

pub(super) fn rolls_back_under_a_lock(trace: &Trace) -> Vec<Scope> {
    let mut scopes = Vec::new();
    for (since, event) in trace.events.iter().enumerate() {
        let (Event::SafeTs(_, then) | Event::Untracked(_, then)) = event else { continue };
        for (&key, records) in then {
            let is_covered = |lock: &&Record| {
                let is_foreign = |it: &Record| it.start_ts != lock.start_ts;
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
                && it.key.op != Some(KeyOp::Lock)
        })
    };
    all.iter().filter(replaces).copied().collect()
}

pub(super) fn flushes_lock_over_write(trace: &Trace) -> Vec<Scope> {
    let locks = reflushed(trace).into_iter().filter(|it| it.key.op == Some(KeyOp::Lock));
    locks.map(Done::record).collect()
}

pub(super) fn flushes_key_again(trace: &Trace) -> Vec<Scope> {
    reflushed(trace).into_iter().map(Done::record).collect()
}

pub(super) fn reads_flushed_lock(trace: &Trace) -> Vec<Scope> {
    crash(trace, ("Unexpected LockType::Lock. pipelined-dml", "src/storage/mod.rs"), || {
        !done_with(trace, Method::Flush, KeyOp::Lock).is_empty()
    })
}

pub(super) fn checks_in_async_commit(trace: &Trace) -> Vec<Scope> {
    let prewrites = trace.calls().filter(|(_, call)| call.request.has(Flag::Async));
    let failed = prewrites.clone().filter(|(_, call)| {
        call.request.keys.iter().any(|it| it.op == Some(KeyOp::CheckNotExists)) && !call.is_ok()
    });
    let is_committed = |start_ts: &u64| {
        let mut all = trace.records.values().flatten();
        all.any(|it| it.start_ts == *start_ts && it.commit_ts > it.start_ts)
    };
    let unchecked = failed.clone().map(|(_, it)| it.request.ts(Ts::Start));
    let committed: BTreeSet<u64> = unchecked.filter(is_committed).collect();
    let causes = prewrites.map(|(event, call)| (call.request.ts(Ts::Start), event));
    let mut scopes =
        transactions(trace, causes.filter(|(start_ts, _)| committed.contains(start_ts)));
    scopes.extend(failed.flat_map(|(event, check)| commits_after_cleanup(trace, event, check)));
    scopes
}

/// The responses to resolvers that decided to commit, but came after the rollback with which the
/// client followed its failed check.
fn commits_after_cleanup(trace: &Trace, checked_at: usize, check: &Call) -> Vec<Scope> {
    let (start_ts, returns) = (check.request.ts(Ts::Start), trace.returns());
    let mut cleanup = done(trace, Method::BatchRollback);
    cleanup.retain(|it| it.start_ts == start_ts && it.event > checked_at);
    let too_late = trace.calls().filter(|(event, call)| {
        let request = &call.request;
        let removed_its_lock = |it: &Done<'_>| {
            it.event < returns[*event]
                && (request.keys.is_empty() || request.on(it.key.key).is_some())
        };
        request.method == Method::ResolveLock
            && request.is_about(start_ts)
            && decision(call, start_ts).is_some_and(|commit_ts| commit_ts != 0)
            && call.errors().map(|it| &*it.name).eq(["TxnLockNotFound"])
            && cleanup.iter().any(removed_its_lock)
    });
    too_late.map(|(event, _)| Scope::Response(event, None)).collect()
}

pub(super) fn repeats_shared_lock(trace: &Trace) -> Vec<Scope> {
    let shared = done_with(trace, Method::PessimisticLock, KeyOp::SharedPessimisticLock);
    let is_repeated = |later: &&Done<'_>| {
        let mut reads = later.call.heard().into_iter().flat_map(|it| &it.reads);
        let is_earlier = |it: &Done<'_>| it.event != later.event && it.event < later.returned;
        reads.any(|it| it.key == later.key.key && !it.exists)
            && shared.iter().any(|it| is_earlier(it) && it.is_like(later))
    };
    shared
        .iter()
        .filter(is_repeated)
        .map(|it| Scope::Response(it.event, Some(it.key.key)))
        .collect()
}

pub(super) fn checks_status_under_shared_lock(trace: &Trace) -> Vec<Scope> {
    let shared = done_with(trace, Method::PessimisticLock, KeyOp::SharedPessimisticLock);
    let rejected = trace.calls().filter(|(event, call)| {
        let request = &call.request;
        let mut errors = call.heard().into_iter().flat_map(|it| &it.errors);
        let is_in_the_way = |lock: &Done<'_>| {
            lock.event < *event
                && !request.is_about(lock.start_ts)
                && request.on(lock.key.key).is_some()
        };
        request.method == Method::CheckTxnStatus
            && !request.has(Flag::OfPessimistic)
            && errors.any(|it| it.name == "PrimaryMismatch")
            && shared.iter().any(is_in_the_way)
    });
    let scopes = |(event, call): (usize, &Call)| {
        [Scope::Response(event, None), Scope::Obstacle(call.request.ts(Ts::Start))]
    };
    rejected.flat_map(scopes).collect()
}

pub(super) fn resolves_locks_in_memory(trace: &Trace) -> Vec<Scope> {
    let left = trace.left_by_gc.iter().flat_map(|(key, all)| all.iter().map(|it| (*key, it)));
    let scope = |(key, &Record { start_ts, .. }): (KeyName, &Record)| {
        let is_resolved = |call: &Call| call.request.transactions.iter().any(|it| it.0 == start_ts);
        let (since, _) = trace.calls().find(|(_, call)| is_resolved(call))?;
        Some(Scope::Record { start_ts, key, since })
    };
    left.filter_map(scope).collect()
}
