//! What the documents claim about each entry of the registry: whether it counts as a distinct bug,
//! what it needs, and how it was first noticed. No verdict depends on these model-labelled classes.

use Class::{Defaults, NotCounted, Special};
use First::{Experiment, Reading, Search, Unrecorded};

/// How an entry counts in the headline.
#[derive(Clone, Copy)]
pub(super) enum Class {
    /// A distinct bug that needs this, but no setting beyond those of a new TiDB cluster.
    Defaults(&'static str),
    /// A distinct bug that has been seen only with this setting or option.
    Special(&'static str),
    /// Not a distinct bug that a user could meet with sensible settings, for this reason.
    NotCounted(&'static str),
}

/// How an entry was first noticed. The track record defines these words.
#[derive(Debug, Clone, Copy)]
pub(super) enum First {
    Search,
    Reading,
    Experiment,
    Unrecorded,
}

pub(super) fn claim_of(bug: &str) -> (Class, First) {
    let claim = CLAIMS.iter().find(|it| it.0 == bug);
    let (_, first, class) = claim.unwrap_or_else(|| panic!("claims.rs lacks {bug}"));
    (*class, *first)
}

const ASYNC: Class = Defaults("async commit");
const API_V2: Class = Special("API V2");
const SHARED: Class = Special("shared locks");
const PIPELINED: Class = Special("a pipelined transaction");
const PIPELINED_LOCK: Class = Special("`LockKeys` in a pipelined transaction");
const FLASHBACK: Class = Defaults("a flashback over a leftover lock");
const MISUSE: Class = NotCounted("Misuse");
const USELESS: Class = NotCounted("Needs a setting that is useless on that store");

const CLAIMS: [(&str, First, Class); super::REGISTRY.len()] = [
    ("prewrite-after-rollback", Search, ASYNC),
    ("prewrite-after-commit", Experiment, NotCounted("Same cause as `prewrite-after-rollback`")),
    ("flushed-lock-over-write", Unrecorded, PIPELINED_LOCK),
    ("unchecked-async-commit", Unrecorded, Special("an optimistic transaction with async commit")),
    ("foreign-rollback", Unrecorded, ASYNC),
    ("repeated-shared-lock", Unrecorded, SHARED),
    ("shared-lock-on-primary", Search, SHARED),
    ("overlapped-rollback", Experiment, Defaults("async or one-phase commit")),
    ("shared-locks-panic", Experiment, SHARED),
    ("flushed-lock-panic", Unrecorded, PIPELINED_LOCK),
    ("feed-lock-panic", Experiment, NotCounted("Follows from `feed-overlapped-rollback`")),
    (
        "feed-overlapped-rollback",
        Experiment,
        Defaults("a change feed, and async or one-phase commit"),
    ),
    (
        "feed-stale-old-value",
        Search,
        Defaults("a change feed that subscribes again, and a retried statement"),
    ),
    ("value-after-rollback", Unrecorded, Defaults("a pessimistic transaction")),
    ("reflushed-value", Unrecorded, PIPELINED),
    ("memory-lock-after-gc", Unrecorded, Defaults("a pessimistic transaction")),
    ("restored-gc-fence", Experiment, Defaults("a backup, and async or one-phase commit")),
    ("flashback-tears-commit", Experiment, NotCounted("TiDB's manual warns of it")),
    ("early-log-checkpoint", Unrecorded, Special("a pipelined transaction and a log backup")),
    ("cached-weak-read", Unrecorded, Special("`tidb_read_consistency = weak`")),
    ("reverse-check-ts", Unrecorded, Special("`tidb_rc_read_check_ts`")),
    ("lookup-lock-panic", Experiment, Special("a hint or policy that pushes index lookups down")),
    ("flashback-lock-panic", Unrecorded, FLASHBACK),
    ("flashback-stays-closed", Unrecorded, FLASHBACK),
    ("scan-mvcc-panic", Unrecorded, SHARED),
    ("merged-gets", Unrecorded, Defaults("a busy read pool, and async or one-phase commit")),
    ("follower-read-index-panic", Search, Special("replica reads")),
    ("entry-cache-warm-up-panic", Search, NotCounted("Only in debug builds")),
    ("leader-read-behind-follower", Unrecorded, Special("raw replica reads")),
    (
        "busy-store-after-merge",
        Search,
        NotCounted("It ends by itself, and needs a store with few regions"),
    ),
    ("pd-leveldb-manifest", Search, Defaults("a power failure soon after a restart")),
    ("cas-beside-plain-puts", Unrecorded, MISUSE),
    ("lease-longer-than-election", Unrecorded, MISUSE),
    ("tikv-client-repeats-writes", Unrecorded, Defaults("a lost or late response")),
    ("tikv-client-scans", Unrecorded, Defaults("a raw scan")),
    ("tikv-client-unsent-batch", Search, Defaults("a failed lookup of a region")),
    ("tikv-client-skips-writes", Search, NotCounted("Same mistake as `tikv-client-unsent-batch`")),
    ("tikv-client-missing-primary", Search, Defaults("a transaction across regions")),
    ("tikv-client-memory-lock", Search, NotCounted("Upstream calls it unimplemented")),
    ("tikv-client-async-locks", Unrecorded, NotCounted("Upstream calls it unimplemented")),
    ("tikv-client-gc-tears-commit", Search, Special("`use_async_commit`")),
    ("write-after-import", Reading, API_V2),
    ("range-delete-old-versions", Reading, API_V2),
    (
        "range-delete-drops-files",
        Reading,
        Special("changed compaction settings, at least in a small store"),
    ),
    ("gc-during-read", Reading, Special("API V2, and a read that outlasts a compaction")),
    ("deleted-key-ttl", Reading, API_V2),
    ("key-ttl-panic", Reading, Defaults("one raw request")),
    ("raw-cf-panic", Reading, Defaults("a raw write that names a column family")),
    ("api-switch-hides-keys", Reading, MISUSE),
    ("api-switch-skips-keys", Search, MISUSE),
    ("ingest-tears-batch", Search, Defaults("an import concurrent with a batch")),
    ("pd-stale-default-rule", Reading, NotCounted("Upstream may consider it intended")),
    ("pd-drops-unmatched-rule", Reading, Defaults("a rule whose label no store has any more")),
    ("online-duration-truncated", Experiment, Defaults("an online change of a short duration")),
    ("ttl-interval-panic", Experiment, USELESS),
    ("titan-section-defaults", Experiment, USELESS),
    (
        "profiling-sample-panic",
        Experiment,
        NotCounted("tiup and PingCAP's image switch the profiler on"),
    ),
    ("memory-engine-blocks-restart", Experiment, NotCounted("Needs contradictory values")),
    ("zero-blocks-restart", Experiment, NotCounted("Needs an absurd value")),
    ("pd-zero-interval-panic", Experiment, NotCounted("Needs an absurd value")),
    ("pool-resize-deadlock", Experiment, Defaults("two online changes in quick succession")),
    ("data-key-race", Search, Special("encryption at rest")),
    ("failed-snapshot-keeps-peer", Search, Defaults("a damaged snapshot or an I/O error")),
    ("destroy-races-with-split", Search, Special("a split that derives the left region")),
    ("pd-drops-evictions", Reading, Defaults("an eviction of a store whose tombstone was removed")),
    (
        "pd-heartbeat-reverts-store",
        Search,
        Defaults("a change that races with a store's heartbeat"),
    ),
    ("pd-resets-split-bucket", Search, Special("the split-bucket scheduler")),
    ("pd-stale-controller-config", Search, NotCounted("Only a listing is wrong")),
    ("lock-waiter-deadlock", Reading, Defaults("fair locking, and waits that expire on a hot key")),
    ("range-delete-stops-safe-ts", Reading, Special("client-go's `DeleteRange` over a lock")),
    ("memory-lock-after-range-delete", Reading, NotCounted("The lock expires like any other")),
    ("open-range-delete", Reading, Special("client-go's `DeleteRange` without an end")),
    ("open-reverse-scan", Reading, Special("client-go's `IterReverse` without a bound")),
    (
        "client-go-secondary-check",
        Reading,
        Defaults("async commit, and an I/O error during its recovery"),
    ),
    ("client-go-commit-abort", Reading, Defaults("a lost response, and then an I/O error")),
    (
        "client-go-stale-commit",
        Reading,
        Defaults("a leader change during a commit, and retries that fail"),
    ),
    ("client-go-stale-prewrite", Reading, NotCounted("Same mistake as `client-go-stale-commit`")),
    (
        "client-go-pipelined-commit",
        Reading,
        Special("a pipelined transaction, and a lost response"),
    ),
    ("client-go-split-prewrite", Reading, Defaults("a lost response, a split, and then an error")),
    ("client-go-raw-batch-get", Reading, Defaults("an I/O error")),
    ("client-go-raw-scan", Reading, Defaults("an I/O error")),
    ("client-go-repeats-writes", Reading, Defaults("a lost response or a leader change")),
    ("tikv-client-failed-commit", Reading, Defaults("a lost response, and retries that fail")),
    (
        "tikv-client-failed-prewrite",
        Reading,
        NotCounted("Same mistake as `tikv-client-failed-commit`"),
    ),
    ("tikv-client-scan-error", Reading, Defaults("an I/O error")),
    ("tikv-client-gc-loses-commit", Reading, Special("`use_async_commit`")),
    (
        "tikv-client-early-rollback",
        Reading,
        Defaults("a pessimistic transaction whose locks expire"),
    ),
    (
        "tikv-client-checked-key",
        Reading,
        Special("`use_async_commit`, and a key that is inserted and deleted"),
    ),
    ("tikv-client-unseen-insert", Reading, Defaults("an insert before a scan")),
    ("tikv-client-unseen-write", Reading, NotCounted("Upstream may consider it intended")),
    (
        "client-go-one-pc-timestamp",
        Search,
        Defaults("one-phase commit, a lost response and a split"),
    ),
    (
        "tikv-client-one-pc-timestamp",
        Reading,
        Defaults("one-phase commit, a lost response and a split"),
    ),
];
