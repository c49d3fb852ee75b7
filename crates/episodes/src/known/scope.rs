//! How far one occurrence of a known bug reaches.
//!
//! Sharing a key with a bug is never enough. A violation must be about the transaction that the bug
//! damaged, or be a response that would be right if that transaction had ended differently.

use super::{
    case::Case,
    locks::{Done, prewritten},
};
use crate::{
    check::{Symptom, Violation},
    episode::KeyName,
    trace::{Call, Method, Read, Ts},
};

/// The errors with which a store rejects the outcome that a request gives a transaction.
const CONTRADICTIONS: [&str; 3] = ["TxnLockNotFound", "Committed", "CommitTsExpired"];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Scope {
    /// The crash that ended the episode.
    Crash,
    /// The crash of the client program that ran a transaction.
    ClientCrash(u64),
    /// What a library told the application of a transaction's reads.
    Observations(u64),
    /// The response to the call that is this event, or only what it says about one key.
    Response(usize, Option<KeyName>),
    /// A transaction's lock or value on one key, and the safe-ts of that key's region, from an
    /// event on.
    Record { start_ts: u64, key: KeyName, since: usize },
    /// Whether and when a transaction committed a key.
    Outcome { start_ts: u64, key: KeyName },
    /// The responses that wrongly show or omit a transaction's write of a key, from an event on.
    Visibility { start_ts: u64, key: KeyName, since: usize },
    /// The rejected attempts to commit a transaction or to roll it back, from an event on.
    Resolution { start_ts: u64, since: usize },
    /// A transaction's remaining locks, and the clients that cannot get past them.
    Obstacle(u64),
    /// A change feed that waits for the end of a key's lock.
    Feed(KeyName),
    /// The changes of a key in a change feed.
    Changes(KeyName),
}

impl Scope {
    pub(super) fn record(lock: Done<'_>) -> Self {
        Self::Record { start_ts: lock.start_ts, key: lock.key.key, since: lock.event }
    }

    pub(super) fn covers(self, violation: &Violation, case: &Case<'_>) -> bool {
        use Symptom as S;
        let subject = &violation.subject;
        let call = violation.event.and_then(|it| case.call(it));
        let follows = |since: usize| subject.observed_at.is_none_or(|at| at >= since);
        let is_of = |start_ts: u64| subject.transactions.contains(&start_ts);
        let has_key = |key: KeyName| subject.keys.contains(&key);
        match (self, violation.symptom) {
            _ if subject.is_invented => false,
            (Self::Crash, S::Crash) => true,
            (Self::ClientCrash(start_ts), S::ClientCrash)
            | (Self::Observations(start_ts), S::Anomaly) => is_of(start_ts),
            (Self::Response(event, key), _) => {
                violation.event == Some(event) && key.is_none_or(has_key)
            }
            (
                Self::Record { start_ts, key, since },
                S::SafeTsTooNew | S::SafeTsStops | S::TrackedLock,
            ) => {
                let times = [since, subject.observed_at.unwrap_or(usize::MAX)];
                let is_reached = |it: &KeyName| times.iter().any(|at| case.join(key, *it, *at));
                follows(since)
                    && subject.keys.iter().any(is_reached)
                    && (subject.transactions.is_empty() || is_of(start_ts))
            }
            (Self::Record { start_ts, key, .. }, S::OrphanValue | S::PessimisticLockAfterGc)
            | (
                Self::Outcome { start_ts, key },
                S::TornCommit | S::LostCommit | S::FailedCommit | S::BrokenLock,
            ) => is_of(start_ts) && has_key(key),
            (Self::Outcome { start_ts, .. } | Self::Visibility { start_ts, .. }, S::Anomaly) => {
                subject.is_unspecified || is_of(start_ts)
            }
            (Self::Visibility { start_ts, key, since }, S::WrongRead) => {
                let is_explained =
                    |(event, call)| explains_read(case, (event, call), start_ts, key);
                follows(since)
                    && has_key(key)
                    && violation.event.zip(call).is_some_and(is_explained)
            }
            (Self::Visibility { start_ts, key, since }, S::FalseRejection) => {
                follows(since)
                    && has_key(key)
                    && call.is_some_and(|it| explains_rejection(case, it, start_ts, key))
            }
            (Self::Resolution { start_ts, since }, S::UnexpectedError | S::GcFails) => {
                let contradicts =
                    |call: &Call| call.errors().all(|it| CONTRADICTIONS.contains(&&*it.name));
                follows(since) && is_of(start_ts) && call.is_some_and(contradicts)
            }
            (Self::Obstacle(start_ts), S::UnresolvableLock | S::GcFails | S::StuckClient) => {
                call.is_none() && (is_of(start_ts) || subject.obstacles.contains(&start_ts))
            }
            // A subscription to another key of the region stops too, and cannot name the lock.
            (Self::Feed(key), S::FeedStops) => subject.is_unspecified || has_key(key),
            (Self::Changes(key), S::WrongFeed) => has_key(key),
            _ => false,
        }
    }
}

/// A reader acts on a wrong outcome only while the key is locked, or before a late request writes it.
/// Afterwards it sees the final records, which can only lack a commit that was acknowledged.
fn explains_read(
    case: &Case<'_>,
    (event, call): (usize, &Call),
    start_ts: u64,
    key: KeyName,
) -> bool {
    let is_open = |it: &Done<'_>| {
        (it.start_ts, it.key.key) == (start_ts, key)
            && (it.returned > event || case.may_hold(it, event))
    };
    // Reads are checked only on keys that end unlocked, so a later request must have ended the lock.
    let can_unlock = |(at, Call { request, .. }): (usize, &Call)| {
        case.returns[at] > event
            && (request.is_about(start_ts) || request.method == Method::Flashback)
    };
    let is_unsettled =
        case.trace.calls().any(can_unlock) && prewritten(case.trace).iter().any(is_open);
    let is_lost = !case.records(key).any(|it| it.start_ts == start_ts && it.is_version());
    let is_explained = |read: &Read| {
        is_unsettled && case.sees(call, read, start_ts)
            || (is_unsettled || is_lost) && case.misses(call, read, start_ts)
    };
    call.response.iter().flat_map(|it| &it.reads).filter(|it| it.key == key).all(is_explained)
        && call.response.iter().all(|it| it.flaw.is_none())
}

/// The rejection must be sent to the transaction, name it, or be contradicted by its version.
fn explains_rejection(case: &Case<'_>, call: &Call, start_ts: u64, key: KeyName) -> bool {
    let is_newest =
        |ts| case.version(key, call.request.ts(ts), None).is_some_and(|it| it.start_ts == start_ts);
    call.request.is_about(start_ts)
        || call.errors().any(|it| it.ts.get(&Ts::Start) == Some(&start_ts))
        || [Ts::Start, Ts::ForUpdate].into_iter().any(is_newest)
}
