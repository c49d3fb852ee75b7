//! The bugs that this search has found in TiKV and its client libraries. `findings::known` describes them.
//!
//! Each is recognised by its cause in a trace, and explains only its own symptoms within the scope
//! of that cause. Nothing here steers the search.

mod case;
mod causes;
mod crashes;
mod false_failures;
mod locks;
mod outcomes;
mod own_writes;
mod ranges;
mod read_paths;
mod resolvers;
mod scope;
#[cfg(test)]
mod tests;

use crate::{
    check::{
        Symptom::{
            self, Anomaly, BrokenLock, ClientCrash, Crash, FailedCommit, FalseRejection, FeedStops,
            GcFails, LockAfterRangeDelete, LostCommit, OrphanValue, PessimisticLockAfterGc,
            SafeTsStops, SafeTsTooNew, StuckClient, TornCommit, TrackedLock, UnexpectedError,
            UnresolvableLock, WrongFeed, WrongRead,
        },
        Violation,
    },
    episode::Episode,
    trace::Trace,
};
use case::{Case, Library};
use findings::known::cause_of;
use scope::Scope;
use std::{cell::OnceCell, collections::BTreeSet};

/// A known bug.
#[derive(Debug)]
pub struct KnownBug {
    /// Its name in results and in the track record.
    pub name: &'static str,
    /// Its cause, in one sentence.
    pub cause: &'static str,
    symptoms: &'static [Symptom],
    scopes: fn(&Case<'_>) -> Vec<Scope>,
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
    Crash,
];

/// What follows if a transaction is committed on all its keys, but its client rolls it back.
const OF_A_FALSE_FAILURE: &[Symptom] = &[FailedCommit, Anomaly, UnexpectedError];

/// What follows if a client gives a transaction a second outcome. No server is harmed by that.
const OF_A_WRONG_DECISION: &[Symptom] = &[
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
    ClientCrash,
];

/// All known bugs.
pub const KNOWN_BUGS: &[KnownBug] = &[
    KnownBug {
        name: "shared-locks-panic",
        cause: cause_of("shared-locks-panic"),
        symptoms: &[Crash],
        scopes: crashes::resolves_two_shared_locks,
    },
    KnownBug {
        name: "prewrite-after-rollback",
        cause: cause_of("prewrite-after-rollback"),
        symptoms: OF_A_TORN_COMMIT,
        scopes: outcomes::prewrites_after_rollback,
    },
    KnownBug {
        name: "value-after-rollback",
        cause: cause_of("value-after-rollback"),
        symptoms: &[OrphanValue],
        scopes: outcomes::writes_value_after_rollback,
    },
    KnownBug {
        name: "prewrite-after-commit",
        cause: cause_of("prewrite-after-commit"),
        symptoms: OF_A_TORN_COMMIT,
        scopes: outcomes::prewrites_after_commit,
    },
    KnownBug {
        name: "overlapped-rollback",
        cause: cause_of("overlapped-rollback"),
        symptoms: &[SafeTsStops, TrackedLock],
        scopes: causes::hides_rollback_from_resolver,
    },
    KnownBug {
        name: "feed-overlapped-rollback",
        cause: cause_of("feed-overlapped-rollback"),
        symptoms: &[FeedStops],
        scopes: causes::hides_rollback_from_feed,
    },
    KnownBug {
        name: "feed-lock-panic",
        cause: cause_of("feed-lock-panic"),
        symptoms: &[Crash],
        scopes: crashes::merges_a_stale_feed_lock,
    },
    KnownBug {
        name: "foreign-rollback",
        cause: cause_of("foreign-rollback"),
        symptoms: &[SafeTsTooNew],
        scopes: causes::rolls_back_under_a_lock,
    },
    KnownBug {
        name: "flushed-lock-over-write",
        cause: cause_of("flushed-lock-over-write"),
        symptoms: &[
            TornCommit,
            LostCommit,
            WrongRead,
            Anomaly,
            SafeTsStops,
            OrphanValue,
            TrackedLock,
            FeedStops,
        ],
        scopes: causes::flushes_lock_over_write,
    },
    KnownBug {
        name: "flushed-lock-panic",
        cause: cause_of("flushed-lock-panic"),
        symptoms: &[Crash],
        scopes: crashes::reads_flushed_lock,
    },
    KnownBug {
        name: "unchecked-async-commit",
        cause: cause_of("unchecked-async-commit"),
        symptoms: &[TornCommit, FailedCommit, WrongRead, FalseRejection, Anomaly, UnexpectedError],
        scopes: outcomes::checks_in_async_commit,
    },
    KnownBug {
        name: "repeated-shared-lock",
        cause: cause_of("repeated-shared-lock"),
        symptoms: &[WrongRead],
        scopes: causes::repeats_shared_lock,
    },
    KnownBug {
        name: "shared-lock-on-primary",
        cause: cause_of("shared-lock-on-primary"),
        symptoms: &[UnexpectedError, GcFails, UnresolvableLock, StuckClient],
        scopes: causes::checks_status_under_shared_lock,
    },
    KnownBug {
        name: "memory-lock-after-gc",
        cause: cause_of("memory-lock-after-gc"),
        symptoms: &[PessimisticLockAfterGc],
        scopes: causes::resolves_locks_in_memory,
    },
    KnownBug {
        name: "reflushed-value",
        cause: cause_of("reflushed-value"),
        symptoms: &[OrphanValue],
        scopes: causes::flushes_key_again,
    },
    KnownBug {
        name: "restored-gc-fence",
        cause: cause_of("restored-gc-fence"),
        symptoms: &[WrongRead],
        scopes: read_paths::restores_gc_fence,
    },
    KnownBug {
        name: "flashback-tears-commit",
        cause: cause_of("flashback-tears-commit"),
        symptoms: OF_A_TORN_COMMIT,
        scopes: outcomes::flashes_back_over_a_lock,
    },
    KnownBug {
        name: "early-log-checkpoint",
        cause: cause_of("early-log-checkpoint"),
        symptoms: &[WrongRead],
        scopes: read_paths::logs_past_flushed_lock,
    },
    KnownBug {
        name: "cached-weak-read",
        cause: cause_of("cached-weak-read"),
        symptoms: &[WrongRead],
        scopes: read_paths::caches_read_committed,
    },
    KnownBug {
        name: "reverse-check-ts",
        cause: cause_of("reverse-check-ts"),
        symptoms: &[WrongRead],
        scopes: read_paths::seeks_without_checking_ts,
    },
    KnownBug {
        name: "lookup-lock-panic",
        cause: cause_of("lookup-lock-panic"),
        symptoms: &[Crash],
        scopes: crashes::looks_up_past_an_error,
    },
    KnownBug {
        name: "flashback-lock-panic",
        cause: cause_of("flashback-lock-panic"),
        symptoms: &[Crash],
        scopes: crashes::flashes_back_over_a_stale_lock,
    },
    KnownBug {
        name: "flashback-stays-closed",
        cause: cause_of("flashback-stays-closed"),
        symptoms: &[UnexpectedError],
        scopes: read_paths::flashes_back_over_a_memory_lock,
    },
    KnownBug {
        name: "scan-mvcc-panic",
        cause: cause_of("scan-mvcc-panic"),
        symptoms: &[Crash],
        scopes: crashes::scans_mvcc_of_shared_lock,
    },
    KnownBug {
        name: "range-delete-stops-safe-ts",
        cause: cause_of("range-delete-stops-safe-ts"),
        symptoms: &[SafeTsStops, TrackedLock],
        scopes: ranges::deletes_a_tracked_lock,
    },
    KnownBug {
        name: "memory-lock-after-range-delete",
        cause: cause_of("memory-lock-after-range-delete"),
        symptoms: &[LockAfterRangeDelete],
        scopes: ranges::deletes_over_a_memory_lock,
    },
    KnownBug {
        name: "open-range-delete",
        cause: cause_of("open-range-delete"),
        symptoms: &[UnexpectedError],
        scopes: ranges::deletes_without_an_end,
    },
    KnownBug {
        name: "open-reverse-scan",
        cause: cause_of("open-reverse-scan"),
        symptoms: &[WrongRead, UnexpectedError],
        scopes: ranges::scans_back_from_the_end,
    },
    KnownBug {
        name: "client-go-secondary-check",
        cause: cause_of("client-go-secondary-check"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: resolvers::ignores_failed_check,
    },
    KnownBug {
        name: "client-go-commit-abort",
        cause: cause_of("client-go-commit-abort"),
        symptoms: OF_A_FALSE_FAILURE,
        scopes: false_failures::aborts_retried_commit,
    },
    // Only the cleanup of a pipelined transaction turns a false failure into a torn commit.
    KnownBug {
        name: "client-go-commit-abort",
        cause: cause_of("client-go-commit-abort"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: false_failures::aborts_pipelined_commit,
    },
    KnownBug {
        name: "client-go-pipelined-rollback",
        cause: cause_of("client-go-pipelined-rollback"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: false_failures::rolls_back_pipelined_commit,
    },
    KnownBug {
        name: "client-go-stale-commit",
        cause: cause_of("client-go-stale-commit"),
        symptoms: OF_A_FALSE_FAILURE,
        scopes: false_failures::forgets_stale_commit,
    },
    KnownBug {
        name: "client-go-stale-prewrite",
        cause: cause_of("client-go-stale-prewrite"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: false_failures::forgets_stale_prewrite,
    },
    KnownBug {
        name: "client-go-pipelined-commit",
        cause: cause_of("client-go-pipelined-commit"),
        symptoms: OF_A_FALSE_FAILURE,
        scopes: false_failures::fails_pipelined_commit,
    },
    KnownBug {
        name: "client-go-split-prewrite",
        cause: cause_of("client-go-split-prewrite"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: false_failures::divides_lost_prewrite,
    },
    KnownBug {
        name: "tikv-client-failed-commit",
        cause: cause_of("tikv-client-failed-commit"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: false_failures::fails_unheard_commit,
    },
    KnownBug {
        name: "tikv-client-failed-prewrite",
        cause: cause_of("tikv-client-failed-prewrite"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: false_failures::fails_unheard_prewrite,
    },
    KnownBug {
        name: "tikv-client-skips-writes",
        cause: cause_of("tikv-client-skips-writes"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: own_writes::skips_unrouted_request,
    },
    KnownBug {
        name: "tikv-client-missing-primary",
        cause: cause_of("tikv-client-missing-primary"),
        symptoms: &[UnresolvableLock, StuckClient],
        scopes: resolvers::gives_up_at_missing_primary,
    },
    KnownBug {
        name: "tikv-client-async-locks",
        cause: cause_of("tikv-client-async-locks"),
        symptoms: &[UnresolvableLock, StuckClient],
        scopes: resolvers::waits_for_async_commit,
    },
    KnownBug {
        name: "tikv-client-memory-lock",
        cause: cause_of("tikv-client-memory-lock"),
        symptoms: &[UnresolvableLock, StuckClient],
        scopes: resolvers::misses_memory_lock,
    },
    KnownBug {
        name: "tikv-client-checked-key",
        cause: cause_of("tikv-client-checked-key"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: own_writes::lists_checked_key,
    },
    KnownBug {
        name: "tikv-client-gc-tears-commit",
        cause: cause_of("tikv-client-gc-tears-commit"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: resolvers::commits_without_a_lock,
    },
    KnownBug {
        name: "tikv-client-gc-loses-commit",
        cause: cause_of("tikv-client-gc-loses-commit"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: resolvers::ignores_primary_timestamp,
    },
    KnownBug {
        name: "tikv-client-early-rollback",
        cause: cause_of("tikv-client-early-rollback"),
        symptoms: OF_A_WRONG_DECISION,
        scopes: resolvers::rolls_back_for_a_pessimistic_lock,
    },
    KnownBug {
        name: "tikv-client-unseen-insert",
        cause: cause_of("tikv-client-unseen-insert"),
        symptoms: &[Anomaly, ClientCrash],
        scopes: own_writes::scans_past_insert,
    },
    KnownBug {
        name: "tikv-client-unseen-write",
        cause: cause_of("tikv-client-unseen-write"),
        symptoms: &[Anomaly],
        scopes: own_writes::locks_past_write,
    },
    KnownBug {
        name: "client-go-one-pc-timestamp",
        cause: cause_of("client-go-one-pc-timestamp"),
        symptoms: &[LostCommit, BrokenLock, Anomaly],
        scopes: |case| own_writes::commits_again(case, Library::ClientGo),
    },
    KnownBug {
        name: "tikv-client-one-pc-timestamp",
        cause: cause_of("tikv-client-one-pc-timestamp"),
        symptoms: &[LostCommit, BrokenLock, Anomaly],
        scopes: |case| own_writes::commits_again(case, Library::TikvClient),
    },
];

/// Returns each violation with the bug that explains it.
pub(crate) fn explain(
    episode: &Episode,
    trace: &Trace,
    violations: Vec<Violation>,
) -> Vec<(Violation, Option<&'static KnownBug>)> {
    let (case, scopes) = (Case::of(episode, trace), vec![OnceCell::new(); KNOWN_BUGS.len()]);
    let with_cause = |violation: Violation| {
        let found = KNOWN_BUGS.iter().zip(&scopes).find(|(bug, scopes)| {
            bug.symptoms.contains(&violation.symptom)
                && scopes
                    .get_or_init(|| BTreeSet::from_iter((bug.scopes)(&case)))
                    .iter()
                    .any(|it| it.covers(&violation, &case))
        });
        (violation, found.map(|(bug, _)| bug))
    };
    violations.into_iter().map(with_cause).collect()
}
