//! Finds the causes of the libraries' known bugs in resolving another transaction's locks.
//!
//! Each is a response that a resolver got, followed by a decision which that response does not
//! justify, or by none where one is due.

use super::{
    case::{Case, Library},
    locks::{decision, done},
    outcomes::{keys_of, torn},
    scope::Scope,
};
use crate::{
    episode::{Fate, Kind},
    errors::StoreError,
    trace::{Call, Flag, KeyError, KeyOp, Method, Response, Ts},
};
use std::collections::BTreeSet;

/// A library's request for the state of another transaction.
struct Inquiry<'a> {
    event: usize,
    call: &'a Call,
    start_ts: u64,
    /// The same client's later requests about that transaction.
    later: Vec<&'a Call>,
}

impl Inquiry<'_> {
    /// The commit timestamps with which its client then resolved locks; 0 for a rollback.
    fn decisions(&self) -> impl Iterator<Item = u64> {
        let resolves = self.later.iter().filter(|call| call.request.method == Method::ResolveLock);
        resolves.filter_map(|call| decision(call, self.start_ts))
    }

    fn rolls_back(&self) -> bool {
        self.decisions().any(|commit_ts| commit_ts == 0)
    }

    fn has_heard(&self, is_it: impl Fn(&Response) -> bool) -> bool {
        self.call.heard().is_some_and(is_it)
    }

    fn found_async_commit(&self) -> bool {
        self.has_heard(|response| response.locks.iter().any(|lock| lock.is_async))
    }
}

pub(super) fn ignores_failed_check(case: &Case<'_>) -> Vec<Scope> {
    let mut checks = inquiries(case, Library::ClientGo, Method::CheckSecondaryLocks);
    checks.retain(|check| check.call.fate == Fate::Fails(StoreError::Abort) && check.rolls_back());
    of_torn_commits(case, &checks)
}

pub(super) fn commits_without_a_lock(case: &Case<'_>) -> Vec<Scope> {
    let mut checks = inquiries(case, Library::TikvClient, Method::CheckSecondaryLocks);
    checks.retain(|check| {
        check.call.heard().is_some()
            && decision(check.call, check.start_ts) == Some(0)
            && check.decisions().any(|commit_ts| commit_ts != 0)
    });
    // The transaction may have died before it sent the prewrites of some keys.
    let scopes = |check: &Inquiry<'_>| {
        let mut keys = keys_of(case.trace, check.start_ts);
        keys.extend(case.client(check.start_ts).iter().flat_map(|client| client.writes.keys()));
        torn(check.start_ts, keys, check.event)
    };
    checks.iter().flat_map(scopes).collect()
}

pub(super) fn ignores_primary_timestamp(case: &Case<'_>) -> Vec<Scope> {
    let prewrites = done(case.trace, Method::Prewrite);
    let mut checks = inquiries(case, Library::TikvClient, Method::CheckTxnStatus);
    checks.retain(|check| {
        let primary = prewrites.iter().find(|it| it.start_ts == check.start_ts && it.is_primary());
        let response = primary.and_then(|primary| primary.call.response.as_ref());
        let min_commit_ts = response.map_or(0, |response| response.ts(Ts::MinCommit));
        let is_decided = |call: &&Call| {
            call.request.method == Method::CheckSecondaryLocks
                && decision(call, check.start_ts).is_some()
        };
        // A later inquiry finds the outcome that this one has caused.
        let is_asking = |call: &&&Call| call.request.method != Method::ResolveLock;
        check.found_async_commit()
            && !check.later.iter().take_while(is_asking).any(is_decided)
            && check.decisions().any(|commit_ts| commit_ts < min_commit_ts)
    });
    of_torn_commits(case, &checks)
}

pub(super) fn rolls_back_for_a_pessimistic_lock(case: &Case<'_>) -> Vec<Scope> {
    // These actions leave no rollback record, so the transaction can still commit.
    let undecided = [Some("TTLExpirePessimisticRollback"), Some("LockNotExistDoNothing")];
    let mut checks = inquiries(case, Library::TikvClient, Method::CheckTxnStatus);
    checks.retain(|check| {
        check.has_heard(|response| undecided.contains(&response.note.as_deref()))
            && check.rolls_back()
    });
    of_torn_commits(case, &checks)
}

pub(super) fn gives_up_at_missing_primary(case: &Case<'_>) -> Vec<Scope> {
    let mut checks = inquiries(case, Library::TikvClient, Method::CheckTxnStatus);
    checks.retain(|check| {
        check.has_heard(|response| response.errors.iter().any(|error| error.name == "TxnNotFound"))
            && !check.later.iter().any(|call| call.request.has(Flag::RollbackIfMissing))
    });
    checks.iter().map(|check| Scope::Obstacle(check.start_ts)).collect()
}

pub(super) fn waits_for_async_commit(case: &Case<'_>) -> Vec<Scope> {
    let mut checks = inquiries(case, Library::TikvClient, Method::CheckTxnStatus);
    checks.retain(|check| {
        check.found_async_commit()
            && case.trace.clients[check.call.client].kind != Kind::Gc
            && check.later.iter().all(|call| call.request.method == Method::CheckTxnStatus)
    });
    checks.iter().map(|check| Scope::Obstacle(check.start_ts)).collect()
}

/// The pessimistic locks that a client met again after a store had accepted their resolution.
pub(super) fn misses_memory_lock(case: &Case<'_>) -> Vec<Scope> {
    let mut scopes = Vec::new();
    for resolution in inquiries(case, Library::TikvClient, Method::ResolveLock) {
        let Inquiry { event, call, start_ts, .. } = resolution;
        let is_its_lock = |error: &&KeyError| {
            error.name == "KeyIsLocked"
                && error.reason.as_deref() == Some(KeyOp::PessimisticLock.name())
                && error.ts.get(&Ts::Start) == Some(&start_ts)
        };
        let (mut before, mut after) = (BTreeSet::new(), BTreeSet::new());
        for (at, other) in case.trace.calls().filter(|(_, other)| other.client == call.client) {
            let met = if at < event { &mut before } else { &mut after };
            met.extend(other.errors().filter(is_its_lock).filter_map(|error| error.key));
        }
        if call.is_ok() && call.request.keys.is_empty() && !before.is_disjoint(&after) {
            scopes.push(Scope::Obstacle(start_ts));
        }
    }
    scopes
}

fn inquiries<'a>(case: &Case<'a>, library: Library, method: Method) -> Vec<Inquiry<'a>> {
    let (trace, mut found) = (case.trace, Vec::new());
    if !case.runs(library) {
        return found;
    }
    for (event, call) in trace.calls().filter(|(_, call)| call.request.method == method) {
        let start_ts = call.request.ts(Ts::Start);
        let later = trace.calls().filter(|(at, other)| {
            *at > event && other.client == call.client && other.request.is_about(start_ts)
        });
        let later = later.map(|(_, other)| other).collect();
        found.push(Inquiry { event, call, start_ts, later });
    }
    found
}

fn of_torn_commits(case: &Case<'_>, checks: &[Inquiry<'_>]) -> Vec<Scope> {
    let scopes = |check: &Inquiry<'_>| {
        torn(check.start_ts, keys_of(case.trace, check.start_ts), check.event)
    };
    checks.iter().flat_map(scopes).collect()
}
