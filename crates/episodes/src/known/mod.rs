//! The bugs that this search has found in TiKV and client-go. docs/track-record.md describes them.
//!
//! Each is recognised by its cause in a trace, and explains only its own symptoms within the scope
//! of that cause. Nothing here steers the search.

mod causes;
mod scope;
#[cfg(test)]
mod tests;

use crate::{
    check::{
        Symptom::{
            self, Anomaly, BrokenLock, Crash, FailedCommit, FalseRejection, FeedStops, GcFails,
            LostCommit, OrphanValue, PessimisticLockAfterGc, SafeTsStops, SafeTsTooNew,
            StuckClient, TornCommit, TrackedLock, UnexpectedError, UnresolvableLock, WrongFeed,
            WrongRead,
        },
        Violation,
    },
    episode::Episode,
    trace::Trace,
};
use scope::{Regions, Scope};
use std::cell::OnceCell;

/// A known bug.
#[derive(Debug)]
#[non_exhaustive]
pub struct KnownBug {
    /// Its name in results and in the track record.
    pub name: &'static str,
    /// Its cause, in one sentence.
    pub cause: &'static str,
    symptoms: &'static [Symptom],
    scopes: fn(&Trace) -> Vec<Scope>,
}

/// What follows once the keys of a transaction have ended differently.
const OF_A_TORN_COMMIT: &[Symptom] = &[
    TornCommit,
    LostCommit,
    FailedCommit,
    WrongRead,
    FalseRejection,
    BrokenLock,
    Anomaly,
    UnresolvableLock,
    GcFails,
    StuckClient,
    UnexpectedError,
    WrongFeed,
    FeedStops,
];

/// All known bugs.
pub const KNOWN_BUGS: &[KnownBug] = &[
    KnownBug {
        name: "shared-locks-panic",
        cause: "One ResolveLock ends two shared locks of a key, and the resolved-ts observer \
                asserts that a command writes one record per key",
        symptoms: &[Crash],
        scopes: causes::resolves_two_shared_locks,
    },
    KnownBug {
        name: "prewrite-after-rollback",
        cause: "The first prewrite of a key without a pessimistic lock does not look for its \
                transaction's rollback record",
        symptoms: OF_A_TORN_COMMIT,
        scopes: causes::prewrites_after_rollback,
    },
    KnownBug {
        name: "value-after-rollback",
        cause: "A rollback that finds its own record removes a later lock of its transaction, but \
                not the lock's long value",
        symptoms: &[OrphanValue],
        scopes: causes::writes_value_after_rollback,
    },
    KnownBug {
        name: "prewrite-after-commit",
        cause: "A late prewrite of a key without a pessimistic lock reaches a store that has not \
                cached the commit (tikv#11187)",
        symptoms: OF_A_TORN_COMMIT,
        scopes: causes::prewrites_after_commit,
    },
    KnownBug {
        name: "overlapped-rollback",
        cause: "The resolved-ts observer ignores a rollback that is folded into a commit record, \
                and keeps its lock (tikv#16634)",
        symptoms: &[SafeTsStops],
        scopes: causes::starts_at_a_commit,
    },
    KnownBug {
        name: "feed-overlapped-rollback",
        cause: "The change feed misses a rollback whose timestamp already has a commit record, and \
                keeps its lock",
        symptoms: &[FeedStops],
        scopes: causes::starts_at_a_commit,
    },
    KnownBug {
        name: "feed-lock-panic",
        cause: "A key is locked again while a new subscription merges its lock scan, and the \
                change feed missed the end of the scanned lock (tikv#19048)",
        symptoms: &[Crash],
        scopes: causes::merges_a_stale_feed_lock,
    },
    KnownBug {
        name: "foreign-rollback",
        cause: "The resolved-ts observer forgets a key's lock when another transaction writes a \
                rollback record on that key",
        symptoms: &[SafeTsTooNew],
        scopes: causes::rolls_back_under_a_lock,
    },
    KnownBug {
        name: "flushed-lock-over-write",
        cause: "A pipelined transaction locks a key after flushing its write, and the next flush \
                replaces the write",
        symptoms: &[
            TornCommit,
            LostCommit,
            WrongRead,
            Anomaly,
            SafeTsStops,
            OrphanValue,
            TrackedLock,
            WrongFeed,
            FeedStops,
        ],
        scopes: causes::flushes_lock_over_write,
    },
    KnownBug {
        name: "flushed-lock-panic",
        cause: "A pipelined transaction reads back a key that it has only locked, which \
                BufferBatchGet takes for unreachable",
        symptoms: &[Crash],
        scopes: causes::reads_flushed_lock,
    },
    KnownBug {
        name: "unchecked-async-commit",
        cause: "client-go uses async commit although a key is only checked for absence, so the \
                locks commit a transaction whose check failed",
        symptoms: &[FailedCommit, FalseRejection, Anomaly, UnexpectedError],
        scopes: causes::checks_in_async_commit,
    },
    KnownBug {
        name: "repeated-shared-lock",
        cause: "A request for a shared lock that its transaction already holds does not read the \
                key, and reports it as absent",
        symptoms: &[WrongRead],
        scopes: causes::repeats_shared_lock,
    },
    KnownBug {
        name: "shared-lock-on-primary",
        cause: "CheckTxnStatus is rejected if another transaction has since taken a shared lock \
                on the primary key",
        symptoms: &[UnexpectedError, GcFails, UnresolvableLock, StuckClient],
        scopes: causes::checks_status_under_shared_lock,
    },
    KnownBug {
        name: "memory-lock-after-gc",
        cause: "ScanLock lists pessimistic locks in memory, but ResolveLock ends only those on disk",
        symptoms: &[PessimisticLockAfterGc],
        scopes: causes::resolves_locks_in_memory,
    },
    KnownBug {
        name: "reflushed-value",
        cause: "A flush replaces its transaction's earlier lock, but leaves that lock's long value",
        symptoms: &[OrphanValue],
        scopes: causes::flushes_key_again,
    },
];

/// Returns each violation with the bug that explains it.
pub(crate) fn explain(
    episode: &Episode,
    trace: &Trace,
    violations: Vec<Violation>,
) -> Vec<(Violation, Option<&'static KnownBug>)> {
    let (regions, scopes) = (Regions::of(episode, trace), vec![OnceCell::new(); KNOWN_BUGS.len()]);
    let with_cause = |violation: Violation| {
        let cause = KNOWN_BUGS.iter().zip(&scopes).find(|(bug, scopes)| {
            bug.symptoms.contains(&violation.symptom)
                && scopes
                    .get_or_init(|| (bug.scopes)(trace))
                    .iter()
                    .any(|it| it.covers(&violation, &regions))
        });
        (violation, cause.map(|(bug, _)| bug))
    };
    violations.into_iter().map(with_cause).collect()
}
