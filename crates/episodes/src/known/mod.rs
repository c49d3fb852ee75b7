//! The bugs that this search has found in TiKV and client-go. docs/track-record.md describes them.
//!
//! Each is recognised by its cause in a trace, and explains only the symptoms that follow from that
//! cause. Nothing here steers the search.

mod causes;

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
    trace::Trace,
};

/// A known bug.
#[derive(Debug)]
#[non_exhaustive]
pub struct KnownBug {
    /// Its name in results and in the track record.
    pub name: &'static str,
    /// Its cause, in one sentence.
    pub cause: &'static str,
    symptoms: &'static [Symptom],
    is_in: fn(&Trace) -> bool,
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
        is_in: causes::resolves_two_shared_locks,
    },
    KnownBug {
        name: "prewrite-after-rollback",
        cause: "The first prewrite of a key without a pessimistic lock does not look for its \
                transaction's rollback record",
        symptoms: OF_A_TORN_COMMIT,
        is_in: causes::prewrites_after_rollback,
    },
    KnownBug {
        name: "value-after-rollback",
        cause: "A rollback that finds its own record removes a later lock of its transaction, but \
                not the lock's long value",
        symptoms: &[OrphanValue],
        is_in: causes::prewrites_after_rollback,
    },
    KnownBug {
        name: "prewrite-after-commit",
        cause: "A late prewrite of a key without a pessimistic lock reaches a store that has not \
                cached the commit (tikv#11187)",
        symptoms: OF_A_TORN_COMMIT,
        is_in: causes::prewrites_after_commit,
    },
    KnownBug {
        name: "overlapped-rollback",
        cause: "The resolved-ts observer ignores a rollback that is folded into a commit record, \
                and keeps its lock (tikv#16634)",
        symptoms: &[SafeTsStops],
        is_in: causes::starts_at_a_commit,
    },
    KnownBug {
        name: "feed-overlapped-rollback",
        cause: "The change feed misses a rollback whose timestamp already has a commit record, and \
                keeps its lock",
        symptoms: &[FeedStops],
        is_in: causes::starts_at_a_commit,
    },
    KnownBug {
        name: "feed-lock-panic",
        cause: "A key is locked again while a new subscription merges its lock scan, and the \
                change feed missed the end of the scanned lock (tikv#19048)",
        symptoms: &[Crash],
        is_in: causes::merges_a_stale_feed_lock,
    },
    KnownBug {
        name: "foreign-rollback",
        cause: "The resolved-ts observer forgets a key's lock when another transaction writes a \
                rollback record on that key",
        symptoms: &[SafeTsTooNew],
        is_in: causes::rolls_back_under_a_lock,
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
        is_in: causes::flushes_lock_over_write,
    },
    KnownBug {
        name: "flushed-lock-panic",
        cause: "A pipelined transaction reads back a key that it has only locked, which \
                BufferBatchGet takes for unreachable",
        symptoms: &[Crash],
        is_in: causes::reads_flushed_lock,
    },
    KnownBug {
        name: "unchecked-async-commit",
        cause: "client-go uses async commit although a key is only checked for absence, so the \
                locks commit a transaction whose check failed",
        symptoms: &[FailedCommit, FalseRejection, Anomaly, UnexpectedError],
        is_in: causes::checks_in_async_commit,
    },
    KnownBug {
        name: "repeated-shared-lock",
        cause: "A request for a shared lock that its transaction already holds does not read the \
                key, and reports it as absent",
        symptoms: &[WrongRead],
        is_in: causes::repeats_shared_lock,
    },
    KnownBug {
        name: "shared-lock-on-primary",
        cause: "CheckTxnStatus is rejected if another transaction has since taken a shared lock \
                on the primary key",
        symptoms: &[UnexpectedError],
        is_in: causes::checks_status_under_shared_lock,
    },
    KnownBug {
        name: "memory-lock-after-gc",
        cause: "ScanLock lists pessimistic locks in memory, but ResolveLock ends only those on disk",
        symptoms: &[PessimisticLockAfterGc],
        is_in: causes::resolves_locks_in_memory,
    },
    KnownBug {
        name: "reflushed-value",
        cause: "A flush replaces its transaction's earlier lock, but leaves that lock's long value",
        symptoms: &[OrphanValue],
        is_in: causes::flushes_key_again,
    },
];

/// Returns the bug that explains a violation.
pub(crate) fn cause(trace: &Trace, violation: &Violation) -> Option<&'static KnownBug> {
    KNOWN_BUGS.iter().find(|bug| bug.symptoms.contains(&violation.symptom) && (bug.is_in)(trace))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Finding, finding::distinct};
    use std::path::Path;

    fn json(path: &str) -> serde_json::Value {
        let text = std::fs::read(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).expect(path);
        serde_json::from_slice(&text).expect(path)
    }

    /// The finding of a bug's published plan on unaltered TiKV.
    fn recorded(bug: &KnownBug) -> Finding {
        serde_json::from_value(json(&format!("recorded/{}.json", bug.name))).expect(bug.name)
    }

    #[test]
    fn each_bug_is_recognised_in_the_recording_of_its_plan() {
        for bug in KNOWN_BUGS {
            let (finding, plan) =
                (recorded(bug), json(&format!("../../docs/plans/{}.json", bug.name)));
            let report = finding.report().expect(bug.name).expect(bug.name);
            assert_eq!(report.known.as_deref(), Some(bug.name));
            let episode = serde_json::to_value(finding.episode()).expect("JSON");
            assert_eq!(plan["interleave"]["episodes"][0], episode, "{}", bug.name);
        }
    }

    #[test]
    fn a_primary_mismatch_without_a_shared_lock_is_not_known() {
        let recording = json("recorded/shared-lock-on-primary.json").to_string();
        let exclusive = recording.replace("SharedPessimisticLock", "PessimisticLock");
        let finding: Finding = serde_json::from_str(&exclusive).expect("a finding");
        let found = distinct(&finding.trace);
        assert!(found.iter().any(|it| it.0.symptom == UnexpectedError && it.1.is_none()));
    }

    #[test]
    fn a_symptom_without_its_cause_is_not_known() {
        let is_seen_in_events = |name| {
            matches!(name, "foreign-rollback" | "repeated-shared-lock" | "shared-lock-on-primary")
        };
        for bug in KNOWN_BUGS.iter().filter(|bug| !is_seen_in_events(bug.name)) {
            let mut trace = recorded(bug).trace;
            trace.events.clear();
            let found = distinct(&trace);
            assert!(!found.is_empty() && found.iter().all(|it| it.1.is_none()), "{}", bug.name);
        }
    }
}
