//! The settings that `--stress` draws from: legal but extreme values that make TiKV take rare paths
//! in a short run.
//!
//! The settings of a variant are legal together, and with any other group or without it, so
//! `shrink` can remove groups one by one. None may make a correct TiKV break a guarantee. If two
//! groups set a key, a single store's setting wins, and otherwise the later group's.

use super::Version;

/// Settings that are drawn together.
#[derive(Debug)]
pub struct Group {
    /// The name in plans and summaries.
    pub name: &'static str,
    /// The chance of being drawn.
    pub percent: u32,
    /// True if it is always drawn for a run with GC, which removes little without it.
    pub serves_gc: bool,
    /// True if each store draws a variant of its own.
    pub per_store: bool,
    /// The first version of TiKV that is known to have all of its keys.
    pub since: Version,
    /// The first version that ignores one of its keys.
    pub until: Option<Version>,
    /// The conditions on the run.
    pub needs: &'static [Need],
    /// The alternatives, each a list of `KEY=VALUE` separated by white space.
    pub variants: &'static [&'static str],
}

/// A condition for drawing a group.
#[derive(Debug, Clone, Copy)]
pub enum Need {
    /// The Raft timing is that of the profile `fast`, unchanged by the user.
    FastTiming,
    /// The workload is transactional.
    Transactions,
    /// The run advances the GC safe point.
    Gc,
    /// TTL is off, which also excludes API v2.
    NoTtl,
    /// The user did not give `--region-split-size`.
    DefaultRegionSize,
    /// The workload has at most this many keys.
    KeysAtMost(u64),
    /// The workload's estimated data is at least the first and below the second number of KiB.
    DataKib(u64, u64),
}

/// The group that lets regions hibernate. Clients pause now and then in runs that have it.
pub const HIBERNATION: &str = "hibernation";

/// Tiny memtables would take too long to load more.
const SMALL_DATA: Need = Need::DataKib(0, 16 << 10);

const ANY: Group = Group {
    name: "",
    percent: 50,
    serves_gc: false,
    per_store: true,
    since: Version(5, 0, 0),
    until: None,
    needs: &[],
    variants: &[],
};

/// Returns the count of the stores' work that shows a group's effect, if a metric shows it.
pub fn effect_of(group: &str) -> Option<&'static str> {
    Some(match group {
        "tiny-regions" | "small-regions" | "left-derive" => "splits",
        "load-splits" => "load-splits",
        "merge-retries" => "merges",
        "log-compaction" => "log-compactions",
        "snapshot-ingestion" => "ingestions",
        "snapshot-cleanup" => "snapshots",
        "memtables" => "flushes",
        "lsm-levels" => "compactions",
        "titan" => "blob-files",
        "raft-engine-rewrite" => "log-rewrites",
        "encryption" => "key-rotations",
        HIBERNATION => "hibernations",
        "in-memory-locks" => "lock-overflows",
        "gc-threshold" | "gc-path" => "gc-versions",
        "gc-compaction" | "region-compaction" => "gc-versions-in-compactions",
        _ => return None,
    })
}

/// All groups.
pub const GROUPS: &[Group] = &[
    // The log's limits follow the region size unless they are set.
    Group {
        name: "tiny-regions",
        percent: 40,
        per_store: false,
        needs: &[Need::DefaultRegionSize, Need::DataKib(0, 128)],
        variants: &[
            "coprocessor.region-split-size=8KB coprocessor.region-max-size=12KB
                     raftstore.region-split-check-diff=1KB
                     raftstore.split-region-check-tick-interval=500ms
                     raftstore.raft-log-gc-size-limit=64MB raftstore.raft-log-gc-count-limit=50000",
        ],
        ..ANY
    },
    Group {
        name: "small-regions",
        percent: 40,
        per_store: false,
        needs: &[Need::DefaultRegionSize, Need::DataKib(128, 4 << 10)],
        variants: &[
            "coprocessor.region-split-size=128KB coprocessor.region-max-size=192KB
                     raftstore.region-split-check-diff=8KB
                     raftstore.split-region-check-tick-interval=500ms
                     raftstore.raft-log-gc-size-limit=64MB raftstore.raft-log-gc-count-limit=50000",
        ],
        ..ANY
    },
    // Splitting goes on until each region has few reads or one key. Up to v7.1, a store collects no
    // load statistics if its heartbeat interval is below 2 s.
    Group {
        name: "load-splits",
        percent: 30,
        per_store: false,
        needs: &[Need::KeysAtMost(500)],
        variants: &["split.qps-threshold=10 split.sample-num=5 split.sample-threshold=10
                     split.detect-times=2 raftstore.pd-store-heartbeat-tick-interval=2s"],
        ..ANY
    },
    Group {
        name: "left-derive",
        percent: 30,
        per_store: false,
        variants: &["raftstore.right-derive-when-split=false"],
        ..ANY
    },
    Group {
        name: "merge-retries",
        variants: &["raftstore.merge-check-tick-interval=100ms"],
        ..ANY
    },
    // A follower that misses a few entries needs a snapshot. The merge gap must be below the limit.
    Group {
        name: "log-compaction",
        percent: 85,
        variants: &[
            "raftstore.raft-log-gc-count-limit=12 raftstore.merge-max-log-gap=11
             raftstore.raft-log-gc-threshold=4 raftstore.raft-log-gc-tick-interval=100ms",
            "raftstore.raft-log-gc-count-limit=50 raftstore.merge-max-log-gap=49
             raftstore.raft-log-gc-threshold=10 raftstore.raft-log-gc-tick-interval=200ms",
        ],
        ..ANY
    },
    // Older versions ingest every snapshot.
    Group {
        name: "snapshot-ingestion",
        percent: 70,
        since: Version(8, 4, 0),
        variants: &["server.snap-min-ingest-size=0KB"],
        ..ANY
    },
    Group {
        name: "snapshot-cleanup",
        since: Version(6, 5, 0),
        variants: &["raftstore.clean-stale-ranges-tick=1 raftstore.snap-apply-batch-size=1KB
                     raftstore.region-worker-tick-interval=100ms"],
        ..ANY
    },
    // 64KB is RocksDB's smallest memtable.
    Group {
        name: "memtables",
        percent: 75,
        serves_gc: true,
        needs: &[SMALL_DATA],
        variants: &[
            "rocksdb.defaultcf.write-buffer-size=64KB rocksdb.writecf.write-buffer-size=64KB
             rocksdb.lockcf.write-buffer-size=64KB
             rocksdb.defaultcf.level0-file-num-compaction-trigger=1
             rocksdb.writecf.level0-file-num-compaction-trigger=1",
            "rocksdb.defaultcf.write-buffer-size=64KB rocksdb.writecf.write-buffer-size=64KB
             rocksdb.defaultcf.level0-file-num-compaction-trigger=2
             rocksdb.writecf.level0-file-num-compaction-trigger=2",
        ],
        ..ANY
    },
    // Spreads little data over several files and levels.
    Group {
        name: "lsm-levels",
        needs: &[SMALL_DATA],
        variants: &["rocksdb.defaultcf.max-bytes-for-level-base=32KB
                     rocksdb.defaultcf.target-file-size-base=16KB rocksdb.defaultcf.block-size=1KB
                     rocksdb.defaultcf.enable-compaction-guard=false
                     rocksdb.writecf.max-bytes-for-level-base=32KB
                     rocksdb.writecf.target-file-size-base=16KB rocksdb.writecf.block-size=1KB
                     rocksdb.writecf.enable-compaction-guard=false"],
        ..ANY
    },
    Group {
        name: "titan",
        percent: 35,
        needs: &[Need::NoTtl, SMALL_DATA],
        variants: &["rocksdb.titan.enabled=true rocksdb.defaultcf.titan.min-blob-size=16B
                     rocksdb.defaultcf.titan.discardable-ratio=0.1
                     rocksdb.defaultcf.titan.min-gc-batch-size=1KB
                     rocksdb.defaultcf.write-buffer-size=64KB"],
        ..ANY
    },
    Group {
        name: "raft-engine-rewrite",
        since: Version(6, 1, 0),
        needs: &[SMALL_DATA],
        variants: &[
            "raft-engine.target-file-size=32KB raft-engine.purge-threshold=128KB
             raftstore.raft-engine-purge-interval=1s",
            "raft-engine.target-file-size=32KB raft-engine.purge-threshold=128KB
             raftstore.raft-engine-purge-interval=1s raft-engine.batch-compression-threshold=1B",
        ],
        ..ANY
    },
    Group {
        name: "encryption",
        percent: 30,
        variants: &[
            "security.encryption.data-encryption-method=aes128-ctr
             security.encryption.data-key-rotation-period=2s
             security.encryption.file-dictionary-rewrite-threshold=2",
            "security.encryption.data-encryption-method=aes256-ctr
             security.encryption.data-key-rotation-period=2s",
        ],
        ..ANY
    },
    // With 0 the Raft threads write the log themselves.
    Group {
        name: "raft-io",
        since: Version(5, 4, 0),
        variants: &[
            "raftstore.store-io-pool-size=0",
            "raftstore.store-io-pool-size=1 raftstore.cmd-batch=false",
            "raftstore.store-io-pool-size=2",
        ],
        ..ANY
    },
    Group {
        name: "apply-batches",
        since: Version(6, 5, 0),
        variants: &[
            "raftstore.apply-yield-write-size=1B",
            "raftstore.apply-max-batch-size=1 raftstore.store-max-batch-size=1",
        ],
        ..ANY
    },
    Group {
        name: "raft-messages",
        percent: 40,
        variants: &[
            "raftstore.raft-max-size-per-msg=1KB",
            "raftstore.raft-max-size-per-msg=1KB raftstore.raft-max-inflight-msgs=2",
        ],
        ..ANY
    },
    // The longest legal lease is the election timeout less one tick. A narrow range of timeouts
    // brings elections close to its end. All stores must agree on these.
    Group {
        name: "lease",
        per_store: false,
        needs: &[Need::FastTiming],
        variants: &[
            "raftstore.raft-store-max-leader-lease=900ms raftstore.raft-max-election-timeout-ticks=14",
            "raftstore.raft-base-tick-interval=50ms raftstore.raft-election-timeout-ticks=20
             raftstore.raft-heartbeat-ticks=4 raftstore.raft-store-max-leader-lease=950ms
             raftstore.raft-max-election-timeout-ticks=27",
            "raftstore.raft-store-max-leader-lease=200ms",
        ],
        ..ANY
    },
    // Rare, because followers of a hibernating leader take over 10 s to notice its failure.
    Group {
        name: HIBERNATION,
        percent: 20,
        per_store: false,
        needs: &[Need::FastTiming],
        variants: &["raftstore.hibernate-regions=true"],
        ..ANY
    },
    Group {
        name: "stale-peers",
        percent: 40,
        needs: &[Need::FastTiming],
        variants: &["raftstore.peer-stale-state-check-interval=2s
                     raftstore.abnormal-leader-missing-duration=3s
                     raftstore.max-leader-missing-duration=4s"],
        ..ANY
    },
    // Unrelated keys share a latch.
    Group { name: "latches", percent: 25, variants: &["storage.scheduler-concurrency=4"], ..ANY },
    Group {
        name: "resolved-ts",
        since: Version(5, 4, 0),
        needs: &[Need::Transactions],
        variants: &["resolved-ts.advance-ts-interval=50ms"],
        ..ANY
    },
    Group {
        name: "async-apply-prewrite",
        needs: &[Need::Transactions],
        variants: &["storage.enable-async-apply-prewrite=true"],
        ..ANY
    },
    // Some pessimistic locks fit in memory, and the others go through Raft.
    Group {
        name: "in-memory-locks",
        since: Version(8, 4, 0),
        needs: &[Need::Transactions],
        variants: &["pessimistic-txn.in-memory-peer-size-limit=256B"],
        ..ANY
    },
    Group {
        name: "lock-waits",
        percent: 40,
        since: Version(6, 1, 0),
        needs: &[Need::Transactions],
        variants: &[
            "pessimistic-txn.wake-up-delay-duration=1ms",
            "pessimistic-txn.in-memory=false",
            "pessimistic-txn.in-memory=false pessimistic-txn.pipelined=false",
        ],
        ..ANY
    },
    // Below 1, GC runs however few old versions there are.
    Group {
        name: "gc-threshold",
        serves_gc: true,
        needs: &[Need::Gc],
        variants: &["gc.ratio-threshold=0.9"],
        ..ANY
    },
    // Without the filter, a region's leader deletes old versions through Raft.
    Group {
        name: "gc-path",
        serves_gc: true,
        per_store: false,
        needs: &[Need::Gc],
        variants: &[
            "gc.enable-compaction-filter=true",
            "gc.enable-compaction-filter=false gc.batch-keys=4",
        ],
        ..ANY
    },
    // A slow GC acts on what it read long ago.
    Group {
        name: "gc-rate-limit",
        per_store: false,
        needs: &[Need::Gc, Need::Transactions, Need::NoTtl],
        variants: &["gc.max-write-bytes-per-sec=2KB", "gc.max-write-bytes-per-sec=512B"],
        ..ANY
    },
    // Snapshots, and the first scans of a change feed or log backup, overlap more of the other work.
    Group {
        name: "rate-limits",
        percent: 30,
        since: Version(7, 1, 0),
        needs: &[Need::DataKib(0, 1 << 10)],
        variants: &[
            "server.snap-io-max-bytes-per-sec=1MB",
            "cdc.incremental-scan-speed-limit=64KB log-backup.initial-scan-rate-limit=64KB",
        ],
        ..ANY
    },
    // Stores that compact at different times hold different versions.
    Group {
        name: "gc-compaction",
        serves_gc: true,
        since: Version(8, 5, 4),
        needs: &[Need::Gc],
        variants: &[
            "gc.auto-compaction.check-interval=45s gc.auto-compaction.redundant-rows-threshold=1
             gc.auto-compaction.redundant-rows-percent-threshold=1",
            "gc.auto-compaction.check-interval=2s gc.auto-compaction.redundant-rows-threshold=1
             gc.auto-compaction.redundant-rows-percent-threshold=1
             gc.auto-compaction.bottommost-level-force=true",
        ],
        ..ANY
    },
    Group {
        name: "region-compaction",
        serves_gc: true,
        until: Some(Version(8, 5, 4)),
        needs: &[Need::Gc],
        variants: &["raftstore.region-compact-check-interval=2s
                     raftstore.region-compact-min-tombstones=1
                     raftstore.region-compact-tombstones-percent=1"],
        ..ANY
    },
];
