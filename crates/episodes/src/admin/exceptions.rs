//! What upstream does not promise. No other code exempts a setting from the model.

use Allowance::{
    DefaultFrom, Follows, Limited, NegativeIsReplaced, Temporary, Unpromised, ZeroIsDefault,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Allowance {
    /// It may change along with one of these items.
    Follows(&'static str),
    /// Unless it was set, it may change at any time once one of these items was written.
    DefaultFrom(&'static str),
    /// It may read back as another value, which must then stay until one of these is written again.
    Limited(&'static str),
    /// The server may replace a zero, at once or when it restarts.
    ZeroIsDefault,
    /// The same for a negative value.
    NegativeIsReplaced,
    /// It must read back, but need not stay.
    Temporary,
    /// It is neither written nor compared.
    Unpromised,
}

/// The patterns of items, and what is allowed for them. Each row has its reason above it.
const TABLE: &[(&str, Allowance)] = &[
    // PD keeps the default rule and the replication settings in step.
    ("rule.pd.default", Follows("pd.replication.*")),
    ("pd.replication.max-replicas", Follows("rule.pd.default")),
    // The releases that store the limit of future stores list it among their settings.
    ("pd.schedule.default-store-limit.*", Follows("limit.all.*")),
    // These defaults are computed from the size of regions, or of the caches.
    ("pd.schedule.max-merge-region-keys", DefaultFrom("pd.schedule.max-merge-region-size")),
    (
        "tikv.coprocessor.region-max-* tikv.coprocessor.region-split-keys \
         tikv.raftstore.raft-log-gc-*-limit tikv.raftstore.region-split-check-diff \
         tikv.server.end-point-request-max-handle-duration",
        DefaultFrom("tikv.coprocessor.region-split-*"),
    ),
    ("tikv.in-memory-engine.*", DefaultFrom("tikv.in-memory-engine.* tikv.coprocessor.region-*")),
    // The in-memory engine takes its memory from the block cache, and stays off without enough.
    ("tikv.in-memory-engine.enable", Limited("tikv.in-memory-engine.* tikv.storage.block-cache.*")),
    // Flow control replaces RocksDB's write stalls, and caps their thresholds.
    (
        "tikv.*cf.disable-write-stall tikv.*-writes-trigger \
         tikv.*cf.soft-pending-compaction-bytes-limit tikv.*cf.hard-pending-compaction-bytes-limit",
        Limited("tikv.storage.flow-control.*"),
    ),
    // TiKV corrects these to suit another setting or the number of cores, mostly with a warning.
    ("tikv.storage.io-rate-limit.gc-priority", Limited("*.foreground-write-priority")),
    ("tikv.storage.memory-quota", Limited("*.scheduler-pending-write-threshold")),
    ("tikv.cdc.incremental-scan-concurrency*", Limited("tikv.cdc.incremental-scan-*")),
    ("tikv.raftstore.max-peer-down-duration", Limited("*.peer-stale-state-check-interval")),
    ("tikv.*backup.num-threads tikv.storage.io-rate-limit.other-priority", Limited("")),
    // When a store starts, it limits this to twice the largest region, with a warning.
    ("tikv.backup.sst-max-size", Temporary),
    // These defaults are a quarter of the lease.
    (
        "*.check-leader-lease-interval *.renew-leader-lease-advance-duration",
        DefaultFrom("*.raft-store-max-leader-lease"),
    ),
    // Each member of PD has its own log level, and reads it from its file when it starts.
    ("pd.log.level", Temporary),
    // PD chooses the first two itself, and the tester renames a store's log.
    ("pd.pd-server.dashboard-address pd.cluster-version tikv.log.file.filename", Unpromised),
    // This is deprecated. The releases that still list it drop it when they load their settings.
    ("pd.pd-server.trace-region-flow", Unpromised),
    // Its purpose is to keep stores with other labels from starting.
    ("pd.replication.strictly-match-label", Unpromised),
    // A scheduler lists its arguments and its own decisions among its settings.
    ("option.*.disabled option.*.ranges option.*.name option.*-stores", Unpromised),
    // This scheduler comes with the first eviction and goes with the last. The evictions are compared.
    ("scheduler.evict-leader-scheduler", Unpromised),
    ("option.evict-leader-scheduler.*", Follows("eviction.*")),
    // Its page always shows zero. Upstream has since deleted this scheduler.
    ("option.split-bucket-scheduler.split-limit", Unpromised),
    // The scheduler shows fallbacks until it has run and seen the stores' version.
    ("option.balance-hot-region-scheduler.*-priorities", Unpromised),
    // These use zero for "unset". In PD's other settings it is a value, which often means "off".
    ("tikv.* option.* *.max-merge-region-keys *.max-movable-hot-peer-size", ZeroIsDefault),
    // A negative value means nothing. PD may cast or correct it, but must survive it.
    ("pd.* option.*", NegativeIsReplaced),
];

pub(super) fn of(item: &str) -> impl Iterator<Item = Allowance> {
    TABLE.iter().filter(move |row| super::fits(row.0, item)).map(|row| row.1)
}

pub(super) fn has(item: &str, allowance: Allowance) -> bool {
    of(item).any(|it| it == allowance)
}
