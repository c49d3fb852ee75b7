//! Finds the causes of the known bugs that give one transaction two outcomes, like `causes`.

use super::{
    case::{Case, Library, shows},
    locks::{Done, decision, done, prewritten},
    scope::Scope,
};
use crate::{
    episode::KeyName,
    trace::{Call, Condition, Event, Flag, KeyOp, Method, Record, Trace, Ts},
};
use std::collections::BTreeSet;

/// The prewrites and flushes of a transaction, whatever became of them.
fn writes_of(trace: &Trace, start_ts: u64) -> impl Iterator<Item = (usize, &Call)> {
    trace.calls().filter(move |(_, Call { request, .. })| {
        request.is_about(start_ts) && matches!(request.method, Method::Prewrite | Method::Flush)
    })
}

pub(super) fn keys_of(trace: &Trace, start_ts: u64) -> BTreeSet<KeyName> {
    writes_of(trace, start_ts).flat_map(|(_, it)| &it.request.keys).map(|it| it.key).collect()
}

/// Returns true if a transaction's prewrites decide its outcome, and not the commit of its primary.
fn commits_early(trace: &Trace, start_ts: u64) -> bool {
    writes_of(trace, start_ts)
        .any(|(_, it)| it.request.has(Flag::Async) || it.request.has(Flag::OnePc))
}

/// The scopes of a transaction that can end either way on these keys.
pub(super) fn torn(
    start_ts: u64,
    keys: BTreeSet<KeyName>,
    since: usize,
) -> impl Iterator<Item = Scope> {
    let of_key =
        move |key| [Scope::Outcome { start_ts, key }, Scope::Visibility { start_ts, key, since }];
    let of_all = [Scope::Resolution { start_ts, since }, Scope::Obstacle(start_ts)];
    keys.into_iter().flat_map(of_key).chain(of_all)
}

/// The first attempts to prewrite an unlocked key of a transaction that had already ended there,
/// each with the event that ended it. Readers act on that decision, so the scope begins with it.
fn late_prewrites(trace: &Trace, is_commit: bool) -> Vec<(Done<'_>, usize)> {
    let all = done(trace, Method::Prewrite);
    let unlocked = all.iter().filter(|it| {
        it.key.conditions.contains(&Condition::Unlocked) && !it.call.request.has(Flag::Retry)
    });
    let late = unlocked.filter_map(|prewrite| {
        let earlier = trace.calls().take_while(|(at, _)| *at < prewrite.returned);
        let mut decisions = earlier.filter(|(at, call)| {
            *at != prewrite.event
                && call.is_ok()
                && call.request.is_about(prewrite.start_ts)
                && decision(call, prewrite.start_ts).is_some_and(|ts| (ts != 0) == is_commit)
        });
        // A request for a whole region leaves a record only where it finds a lock.
        let is_on_key = |(at, call): (usize, &Call)| {
            call.request.on(prewrite.key.key).is_some()
                || call.request.keys.is_empty()
                    && all.iter().any(|it| it.is_like(prewrite) && it.event < at)
        };
        let first = decisions.next()?;
        (is_on_key(first) || decisions.any(is_on_key)).then_some((*prewrite, first.0))
    });
    late.collect()
}

/// The scopes of a late prewrite. In a two-phase commit, a secondary key cannot change the outcome.
fn of_late_prewrite(case: &Case<'_>, (late, since): (Done<'_>, usize)) -> Vec<Scope> {
    let (start_ts, key) = (late.start_ts, late.key.key);
    let mut scopes = vec![Scope::Feed(key)];
    if commits_early(case.trace, start_ts) || late.is_primary() {
        scopes.extend(torn(start_ts, keys_of(case.trace, start_ts), since));
    }
    for commit in case.records(key).filter(|it| it.start_ts == start_ts && it.is_version()) {
        scopes.extend([Scope::Visibility { start_ts, key, since }, Scope::Changes(key)]);
        scopes.extend(overwritten(case, key, commit));
    }
    let mut later = case.trace.calls().skip_while(|(at, _)| *at < late.event);
    if later.any(|(_, it)| {
        it.request.is_about(start_ts) && decision(it, start_ts).is_some_and(|ts| ts != 0)
    }) {
        scopes.extend(super::crashes::commits_below_resolved_ts(case));
    }
    scopes
}

/// A late prewrite checks no conflicts, so its commit record can replace that of another transaction
/// with the same commit timestamp. Returns the scopes of that one, and of the reads that saw it.
fn overwritten(case: &Case<'_>, key: KeyName, commit: &Record) -> Vec<Scope> {
    let mut scopes = Vec::new();
    for client in case.trace.clients.iter().filter(|it| it.start_ts != commit.start_ts) {
        let (Some(value), start_ts) = (client.writes.get(&key), client.start_ts) else { continue };
        let mut own = case.trace.calls().filter(|(_, it)| it.request.is_about(start_ts));
        let Some((since, _)) = own.find(|it| decision(it.1, start_ts) == Some(commit.commit_ts))
        else {
            continue;
        };
        scopes.extend([Scope::Outcome { start_ts, key }, Scope::Resolution { start_ts, since }]);
        let lost = Record { value: value.clone(), ..commit.clone() };
        let readers = case.trace.calls().filter(|(_, call)| {
            call.response
                .iter()
                .flat_map(|it| &it.reads)
                .any(|it| it.key == key && shows(it, Some(&lost)))
        });
        scopes.extend(readers.map(|(event, _)| Scope::Response(event, Some(key))));
    }
    scopes
}

pub(super) fn prewrites_after_rollback(case: &Case<'_>) -> Vec<Scope> {
    let late = late_prewrites(case.trace, false).into_iter();
    late.flat_map(|it| of_late_prewrite(case, it)).collect()
}

pub(super) fn writes_value_after_rollback(case: &Case<'_>) -> Vec<Scope> {
    late_prewrites(case.trace, false).into_iter().map(|(it, _)| Scope::record(it)).collect()
}

pub(super) fn prewrites_after_commit(case: &Case<'_>) -> Vec<Scope> {
    let lacks_commit = |(late, since): &(Done<'_>, usize)| {
        case.trace.events[..late.event].iter().enumerate().any(|(at, event)| match event {
            Event::Transfer(key) => case.join(*key, late.key.key, at),
            Event::Restart(_) => at > *since,
            _ => false,
        })
    };
    let late = late_prewrites(case.trace, true).into_iter();
    let late = late.filter(|it| case.trace.forgets_commits || lacks_commit(it));
    late.flat_map(|it| of_late_prewrite(case, it)).collect()
}

/// The transactions that lost a lock to a flashback, although they were or became committed.
pub(super) fn flashes_back_over_a_lock(case: &Case<'_>) -> Vec<Scope> {
    let trace = case.trace;
    let (flashbacks, commits) = (done(trace, Method::Flashback), done(trace, Method::Commit));
    let mut scopes = Vec::new();
    for lock in prewritten(trace) {
        let (start_ts, key) = (lock.start_ts, lock.key.key);
        let mut own = case.records(key).filter(|it| it.start_ts == start_ts);
        let is_lost =
            flashbacks.iter().any(|it| it.key.key == key && case.may_hold(&lock, it.event))
                && own.all(|it| it.commit_ts <= start_ts);
        let committed = || commits.iter().filter(|it| it.start_ts == start_ts);
        if is_lost && commits_early(trace, start_ts) {
            // Resolvers take the missing lock for a rollback of the other keys too.
            scopes.extend(torn(start_ts, keys_of(trace, start_ts), lock.event));
        } else if is_lost
            && committed().next().is_some()
            && !committed().any(|it| it.is_like(&lock))
        {
            // A row's lock also protects the keys that were written without one.
            let all = writes_of(trace, start_ts).flat_map(|(_, it)| &it.request.keys);
            let unlocked = all.filter(|it| it.conditions.contains(&Condition::Unlocked));
            scopes.extend(torn(
                start_ts,
                unlocked.map(|it| it.key).chain([key]).collect(),
                lock.event,
            ));
        }
    }
    scopes
}

pub(super) fn checks_in_async_commit(case: &Case<'_>) -> Vec<Scope> {
    let trace = case.trace;
    // The model follows client-go here.
    if trace.library.is_some() && !case.runs(Library::ClientGo) {
        return Vec::new();
    }
    let (prewrites, mut scopes) = (done(trace, Method::Prewrite), Vec::new());
    for (event, check) in trace.calls().filter(|(_, it)| it.request.has(Flag::Async)) {
        let start_ts = check.request.ts(Ts::Start);
        let has_passed = |key| {
            prewrites
                .iter()
                .any(|it| (it.start_ts, it.key.key) == (start_ts, key) && it.call.heard().is_some())
        };
        let mut checked =
            check.request.keys.iter().filter(|it| it.op == Some(KeyOp::CheckNotExists));
        if checked.all(|it| has_passed(it.key)) {
            continue;
        }
        let keys = keys_of(trace, start_ts);
        let mut records = keys.iter().flat_map(|it| case.records(*it));
        if records.any(|it| it.start_ts == start_ts && it.commit_ts > start_ts) {
            let since = writes_of(trace, start_ts).next().map_or(event, |it| it.0);
            scopes.extend(torn(start_ts, keys, since));
        } else if let Some(status) =
            done(trace, Method::CheckTxnStatus).iter().find(|it| it.start_ts == start_ts)
        {
            // A reader can take it for committed, and read through its locks before the rollback.
            let since = status.event;
            scopes.extend(keys.into_iter().map(|key| Scope::Visibility { start_ts, key, since }));
        }
        scopes.extend(commits_after_cleanup(trace, event, check));
    }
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
