//! What the documents claim about each entry of the registry: whether it counts as a distinct bug,
//! and how it was first noticed. No verdict depends on these model-labelled classes.

use Class::{Defaults, NotCounted, Special};
use First::{Experiment, Reading, Search, Unrecorded, Upstream};

/// How an entry counts in the headline.
#[derive(Clone, Copy)]
pub(super) enum Class {
    /// A distinct bug that needs no setting beyond those of a new TiDB cluster.
    Defaults,
    /// A distinct bug that has been seen only with a special setting or option.
    Special,
    /// Not a distinct bug that a user could meet with sensible settings, for this reason.
    NotCounted(&'static str),
}

/// How an entry was first noticed. The track record defines these words.
#[derive(Debug, Clone, Copy)]
pub(super) enum First {
    Search,
    Reading,
    Experiment,
    Upstream,
    Unrecorded,
}

pub(super) fn claim_of(bug: &str) -> (Class, First) {
    let claim = CLAIMS.iter().find(|it| it.0 == bug);
    let (_, first, class) = claim.unwrap_or_else(|| panic!("claims.rs lacks {bug}"));
    (*class, *first)
}

const MISUSE: Class = NotCounted("Misuse");
const USELESS: Class = NotCounted("Needs a setting that is useless on that store");

const CLAIMS: [(&str, First, Class); super::REGISTRY.len()] = [
    ("prewrite-after-rollback", Search, Defaults),
    ("prewrite-after-commit", Experiment, NotCounted("Same cause as `prewrite-after-rollback`")),
    ("flushed-lock-over-write", Unrecorded, Special),
    ("unchecked-async-commit", Unrecorded, Special),
    ("foreign-rollback", Unrecorded, Defaults),
    ("repeated-shared-lock", Unrecorded, Special),
    ("shared-lock-on-primary", Search, Special),
    ("overlapped-rollback", Experiment, Defaults),
    ("shared-locks-panic", Experiment, Special),
    ("flushed-lock-panic", Unrecorded, Special),
    ("feed-lock-panic", Experiment, NotCounted("Follows from `feed-overlapped-rollback`")),
    ("feed-overlapped-rollback", Experiment, Defaults),
    ("feed-stale-old-value", Search, Defaults),
    ("value-after-rollback", Unrecorded, Defaults),
    ("reflushed-value", Unrecorded, Special),
    ("memory-lock-after-gc", Unrecorded, Defaults),
    ("restored-gc-fence", Experiment, Defaults),
    ("flashback-tears-commit", Experiment, NotCounted("TiDB's manual warns of it")),
    ("early-log-checkpoint", Unrecorded, Special),
    ("cached-weak-read", Unrecorded, Special),
    ("reverse-check-ts", Unrecorded, Special),
    ("lookup-lock-panic", Experiment, Special),
    ("flashback-lock-panic", Unrecorded, Defaults),
    ("flashback-stays-closed", Unrecorded, Defaults),
    ("scan-mvcc-panic", Unrecorded, Special),
    ("merged-gets", Unrecorded, Defaults),
    ("follower-read-index-panic", Search, Special),
    ("entry-cache-warm-up-panic", Search, NotCounted("Only in debug builds")),
    ("leader-read-behind-follower", Unrecorded, Special),
    (
        "busy-store-after-merge",
        Search,
        NotCounted("It ends by itself, and needs a store with few regions"),
    ),
    ("pd-leveldb-manifest", Search, Defaults),
    ("cas-beside-plain-puts", Unrecorded, MISUSE),
    ("lease-longer-than-election", Unrecorded, MISUSE),
    ("tikv-client-repeats-writes", Unrecorded, Defaults),
    ("tikv-client-scans", Unrecorded, Defaults),
    ("tikv-client-unsent-batch", Search, Defaults),
    ("tikv-client-skips-writes", Search, NotCounted("Same mistake as `tikv-client-unsent-batch`")),
    ("tikv-client-missing-primary", Search, Defaults),
    ("tikv-client-memory-lock", Search, NotCounted("Upstream calls it unimplemented")),
    ("tikv-client-async-locks", Unrecorded, NotCounted("Upstream calls it unimplemented")),
    ("tikv-client-gc-tears-commit", Search, Special),
    ("write-after-import", Reading, Special),
    ("range-delete-old-versions", Reading, Special),
    ("range-delete-drops-files", Reading, Special),
    ("gc-during-read", Reading, Special),
    ("deleted-key-ttl", Reading, Special),
    ("key-ttl-panic", Reading, Defaults),
    ("raw-cf-panic", Reading, Defaults),
    ("api-switch-hides-keys", Reading, MISUSE),
    ("api-switch-skips-keys", Search, MISUSE),
    ("ingest-tears-batch", Search, Defaults),
    ("pd-stale-default-rule", Reading, NotCounted("Upstream may consider it intended")),
    ("pd-drops-unmatched-rule", Reading, Defaults),
    ("online-duration-truncated", Experiment, Defaults),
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
    ("pool-resize-deadlock", Experiment, Defaults),
    ("data-key-race", Search, Special),
    ("failed-snapshot-keeps-peer", Search, Defaults),
    ("destroy-races-with-split", Search, Special),
    ("pd-drops-evictions", Reading, Defaults),
    ("pd-heartbeat-reverts-store", Search, Defaults),
    ("pd-resets-split-bucket", Search, Special),
    ("pd-stale-controller-config", Search, NotCounted("Only a listing is wrong")),
    ("lock-waiter-deadlock", Reading, Defaults),
    ("range-delete-stops-safe-ts", Reading, Special),
    ("memory-lock-after-range-delete", Reading, NotCounted("The lock expires like any other")),
    ("open-range-delete", Reading, Special),
    ("open-reverse-scan", Reading, Special),
    ("client-go-secondary-check", Reading, Defaults),
    ("client-go-commit-abort", Reading, Defaults),
    ("client-go-stale-commit", Reading, Defaults),
    ("client-go-stale-prewrite", Reading, NotCounted("Same mistake as `client-go-stale-commit`")),
    ("client-go-pipelined-commit", Reading, Special),
    ("client-go-pipelined-rollback", Reading, Special),
    ("client-go-split-prewrite", Reading, Defaults),
    ("client-go-raw-batch-get", Reading, Defaults),
    ("client-go-raw-scan", Reading, Defaults),
    ("client-go-repeats-writes", Reading, Defaults),
    ("tikv-client-failed-commit", Reading, Defaults),
    (
        "tikv-client-failed-prewrite",
        Reading,
        NotCounted("Same mistake as `tikv-client-failed-commit`"),
    ),
    ("tikv-client-scan-error", Reading, Defaults),
    ("tikv-client-gc-loses-commit", Reading, Special),
    ("tikv-client-early-rollback", Reading, Defaults),
    ("tikv-client-checked-key", Reading, Special),
    ("tikv-client-unseen-insert", Reading, Defaults),
    ("tikv-client-unseen-write", Reading, NotCounted("Upstream may consider it intended")),
    ("client-go-one-pc-timestamp", Search, Defaults),
    ("tikv-client-one-pc-timestamp", Reading, Defaults),
    ("checkpoint-after-failed-upload", Upstream, Defaults),
    ("checkpoint-after-pause", Reading, Special),
    ("log-backup-reuses-checkpoint", Reading, Defaults),
    ("gc-races-with-snapshot", Upstream, Defaults),
    ("lease-after-vm-pause", Upstream, Defaults),
    ("waiter-on-free-key", Upstream, Defaults),
    ("start-during-pd-election", Upstream, Defaults),
    ("pd-query-region-panic", Upstream, Defaults),
    ("pd-health-panic", Upstream, NotCounted("PD catches the panic")),
    ("pd-resource-page-panic", Search, NotCounted("PD catches the panic")),
    ("pd-raw-resource-group", Upstream, NotCounted("Needs a mode that PD does not implement")),
    ("pd-negative-hot-history", Upstream, NotCounted("Needs an absurd value")),
    ("pd-forgets-store-limit", Upstream, Defaults),
];
