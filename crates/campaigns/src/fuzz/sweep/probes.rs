//! The first pass of the sweep, as data: clusters, and the probes that share each of them.
//!
//! The probes that find the most bugs for their time come first, so that a slow machine reaches
//! them, and with them the headline faults. Each later probe pairs faults with a workload that they
//! can break.

use super::{
    loads::{self, Load},
    rounds,
};
use crate::fuzz::Space;
use cluster_settings::profile::Profile;
use plan::config::{ApiVersion, DiskMode};
use std::borrow::Cow;

/// One short run.
#[derive(Debug, Clone)]
pub struct Probe {
    pub name: &'static str,
    pub seconds: u64,
    pub(crate) load: Load,
    /// Names as `--nemesis` takes them, separated by commas.
    pub faults: Cow<'static, str>,
    /// The failpoints that the fault `failpoint` takes in turn: `NAME` crashes, `NAME=MS` delays.
    pub(crate) points: &'static [&'static str],
    /// True if a leader is partitioned off just after each fault has begun.
    pub(crate) isolates: bool,
    /// True if threads are stalled throughout: those of its background work, or else random ones.
    pub(crate) stalls: bool,
    /// True if PD's read-only methods are polled while a member starts or PD elects.
    pub(crate) polls_pd: bool,
}

/// A cluster.
#[derive(Debug, Clone, Copy)]
pub struct Setup {
    pub stores: u32,
    pub pds: u32,
    pub api_version: ApiVersion,
    pub ttl: bool,
    pub disks: DiskMode,
    /// The groups of `--stress` in the first pass. Later passes draw them.
    pub stress: &'static [&'static str],
    /// Further settings, as `--set` takes them.
    pub settings: &'static [&'static str],
    pub profile: Profile,
    /// True for idle regions, faults that outlast the failover bound, and operators left to PD.
    pub invites_stalls: bool,
    /// The length of every fault, if it is not drawn.
    pub fault_ms: Option<u64>,
}

/// Probes that run one after the other on one cluster. Under API v1 they are all raw or all
/// transactional.
#[derive(Debug)]
pub struct Batch {
    pub setup: Setup,
    pub probes: &'static [Probe],
}

pub(super) const fn probe(
    name: &'static str,
    seconds: u64,
    load: Load,
    faults: &'static str,
) -> Probe {
    Probe {
        name,
        seconds,
        load,
        faults: Cow::Borrowed(faults),
        points: &[],
        isolates: false,
        stalls: false,
        polls_pd: false,
    }
}

const fn at_points(
    name: &'static str,
    seconds: u64,
    load: Load,
    points: &'static [&'static str],
) -> Probe {
    let mut probe = probe(name, seconds, load, "failpoint");
    probe.points = points;
    probe
}

const fn isolating(name: &'static str, seconds: u64, load: Load, faults: &'static str) -> Probe {
    let mut probe = probe(name, seconds, load, faults);
    probe.isolates = true;
    probe
}

const fn stalling(name: &'static str, seconds: u64, load: Load, faults: &'static str) -> Probe {
    let mut probe = probe(name, seconds, load, faults);
    probe.stalls = true;
    probe
}

const fn polling(name: &'static str, seconds: u64, load: Load, faults: &'static str) -> Probe {
    let mut probe = probe(name, seconds, load, faults);
    probe.polls_pd = true;
    probe
}

/// Three stores whose followers soon need snapshots.
pub const SMALL: Setup = Setup {
    stores: 3,
    pds: 1,
    api_version: ApiVersion::V1,
    ttl: false,
    disks: DiskMode::Off,
    stress: &[
        "log-compaction",
        "snapshot-ingestion",
        "snapshot-cleanup",
        "merge-retries",
        "in-memory-locks",
    ],
    settings: &[],
    profile: Profile::Fast,
    invites_stalls: false,
    fault_ms: None,
};

/// Without replication a cluster starts sooner and serves twice as much, which suits the storage
/// and transaction layers. Under API v2 it takes raw and transactional keys.
const ONE_STORE: Setup = Setup {
    stores: 1,
    api_version: ApiVersion::V2,
    stress: &["merge-retries"],
    settings: &[
        "readpool.unified.min-thread-count=1",
        "readpool.unified.max-thread-count=1",
        "cdc.min-ts-interval=20s",
        RARE_RESOLVED_TS,
    ],
    ..SMALL
};

/// TiKV's default. Advancing the resolved timestamp raises `max_ts`, which would hide a read or a
/// new leader that fails to. It also lets followers serve reads without a read index.
pub const RARE_RESOLVED_TS: &str = "resolved-ts.advance-ts-interval=20s";

/// One store collects garbage in its compaction filter, and the others through Raft.
const BOTH_KINDS_OF_GC: Setup = Setup {
    stress: &["gc-threshold", "gc-compaction", "region-compaction", "memtables"],
    settings: &["2:gc.enable-compaction-filter=false", "3:gc.enable-compaction-filter=false"],
    ..SMALL
};

/// Each store collects garbage in its compactions, and takes seconds to write what it has decided.
const SLOW_GC: Setup = Setup {
    stress: &["gc-threshold"],
    settings: &[
        "gc.max-write-bytes-per-sec=256B",
        // Even under a light load, a follower needs a snapshot after a short outage.
        "raftstore.raft-log-gc-count-limit=8",
        "raftstore.raft-log-gc-threshold=4",
        "raftstore.raft-log-gc-tick-interval=100ms",
        "raftstore.merge-max-log-gap=7",
        // With TiKV's default window, it would find all entries in its socket instead.
        "raftstore.raft-max-inflight-msgs=4",
    ],
    ..SMALL
};

/// With a short Raft log a restarted store would get a snapshot, which hides what it has lost.
const LONG_LOG: Setup =
    Setup { stress: &["snapshot-ingestion", "snapshot-cleanup", "merge-retries"], ..SMALL };

/// Frequent messages about hundreds of regions would starve a small machine.
const STALLS: Setup = Setup {
    stores: 4,
    stress: &[],
    invites_stalls: true,
    settings: &["resolved-ts.advance-ts-interval=10s", "raftstore.pd-heartbeat-tick-interval=10s"],
    ..SMALL
};

/// A spare store for replicas to move to, and background work that is otherwise rare.
const RAFT: Setup = Setup {
    stores: 4,
    stress: &[
        "log-compaction",
        "snapshot-ingestion",
        "snapshot-cleanup",
        "merge-retries",
        "stale-peers",
        "in-memory-locks",
        "memtables",
        "raft-engine-rewrite",
    ],
    ..SMALL
};

const FAULTY_DISKS: Setup = Setup {
    disks: DiskMode::Fuse,
    stress: &["memtables", "raft-engine-rewrite", "encryption"],
    ..SMALL
};

pub const FIRST_PASS: &[Batch] = &[
    Batch {
        setup: Setup { stores: 1, stress: &[], ..SMALL },
        probes: &[probe("interleavings", 120, loads::INTERLEAVED, "")],
    },
    Batch {
        setup: Setup { stores: 1, stress: &[], ..SMALL },
        probes: &[probe("few-rows", 10, loads::FEW_ROWS, "")],
    },
    Batch {
        setup: Setup { stores: 1, stress: &[], ..SMALL },
        probes: &[probe("read-paths", 180, loads::INTERLEAVED_TABLES, "")],
    },
    Batch {
        setup: Setup { stores: 5, ..SMALL },
        probes: &[probe("five-replicas", 25, loads::RAW_DURABLE, "replicas,pause-two,kill-two")],
    },
    Batch {
        setup: Setup { stores: 1, stress: &[], ..SMALL },
        probes: &[probe("hot-rows", 20, loads::HOT_ROWS, "")],
    },
    Batch {
        setup: Setup { stores: 1, stress: &[], ..SMALL },
        probes: &[probe("raw-sequences", 120, loads::RAW_SEQUENCES, "")],
    },
    Batch {
        setup: Setup { stores: 2, stress: &[], ..SMALL },
        probes: &[
            stalling(
                "log-backup",
                30,
                loads::LOGGED,
                "backup-storage-error,pause-log-backup,restart-log-backup,transfer-leader,split",
            ),
            // Not every machine can mount the storage.
            probe("hung-backup", 12, loads::LOGGED, "hung-backup-storage,transfer-leader"),
        ],
    },
    Batch {
        setup: SLOW_GC,
        probes: &[stalling(
            "deleted-keys",
            80,
            loads::SLOWLY_COLLECTED,
            "pause@follower,partition@follower",
        )],
    },
    // A known bug ends this cluster.
    Batch {
        setup: ONE_STORE,
        probes: &[probe("batched-async-reads", 15, loads::QUEUED_ASYNC_READS, "")],
    },
    Batch {
        setup: Setup { stores: 1, stress: &[], ..SMALL },
        probes: &[probe("interleaved-feed", 45, loads::INTERLEAVED_FEED, "")],
    },
    Batch {
        setup: Setup { stores: 2, stress: &[], ..SMALL },
        probes: &[probe("interleaved-leaders", 90, loads::INTERLEAVED, "")],
    },
    Batch { setup: RAFT, probes: &[probe("raft-faults", 60, loads::RAFT_ATOMIC, "")] },
    // Waiters are woken so soon that they often meet the next lock. A known bug ends this cluster.
    Batch {
        setup: Setup {
            stores: 1,
            stress: &[],
            settings: &["pessimistic-txn.wake-up-delay-duration=1ms"],
            ..SMALL
        },
        probes: &[
            probe("bursts-on-rows", 30, loads::BURSTS_ON_ROWS, ""),
            probe("hot-key", 60, loads::HOT_KEY, ""),
        ],
    },
    Batch { setup: RAFT, probes: &[probe("raft-transactions", 40, loads::RAFT_TRANSACTIONS, "")] },
    Batch {
        setup: Setup { pds: 3, ..SMALL },
        probes: &[probe(
            "pd-leaders",
            30,
            loads::COUNTERS,
            "transfer-pd-leader,kill-pd-leader,pause-pd-leader,partition-pd-leader",
        )],
    },
    Batch {
        setup: Setup { stores: 1, pds: 3, stress: &[], ..SMALL },
        probes: &[polling("pd-restarts", 25, loads::RAW_SLOW, "kill-pd,kill-pd-leader")],
    },
    Batch {
        setup: FAULTY_DISKS,
        probes: &[probe(
            "disk-errors",
            30,
            loads::RAW_DURABLE,
            "hung-disk,slow-disk,disk-error,disk-full",
        )],
    },
    Batch {
        setup: Setup { fault_ms: Some(4_000), ..SMALL },
        probes: &[probe("vm-pauses", 20, loads::RAW_OLD_ROUTES, "pause-vm")],
    },
    Batch {
        setup: SMALL,
        probes: &[probe("clocks", 20, loads::RAW_CONTENDED, "clock-jump,clock-skew,cpu-pressure")],
    },
    Batch {
        setup: ONE_STORE,
        probes: &[
            probe("raw-contention", 3, loads::RAW_CONTENDED, ""),
            probe("slow-apply", 4, loads::RAW_SLOW_APPLY, ""),
            probe("raw-regions", 8, loads::RAW_RANGES, "split,merge"),
            probe("two-phase-commit", 15, loads::TWO_PHASE, ""),
            probe("async-commit", 12, loads::ASYNC_RACES, ""),
            probe("overtaken-commits", 8, loads::ASYNC_OVERTAKEN, ""),
            probe("late-async-commit", 15, loads::ASYNC_LATE, ""),
            stalling("async-recovery", 12, loads::ASYNC_RECOVERY, ""),
            probe("batched-reads", 8, loads::QUEUED_READS, ""),
        ],
    },
    Batch {
        setup: Setup { stores: 2, stress: &[], ..SMALL },
        probes: &[probe("read-paths-leaders", 120, loads::INTERLEAVED_TABLES, "")],
    },
    Batch {
        setup: SMALL,
        probes: &[probe(
            "read-paths-faults",
            45,
            loads::BACKED_UP,
            "transfer-leader,split,merge,kill-one,pause-leader",
        )],
    },
    // TTL and range deletes need clusters without TiKV's consistency check.
    Batch {
        setup: ONE_STORE,
        probes: &[probe("ttl", 6, loads::RAW_TTL, ""), probe("ttl-cas", 5, loads::RAW_TTL_CAS, "")],
    },
    Batch {
        setup: Setup { api_version: ApiVersion::V2, stress: &["merge-retries"], ..RAFT },
        probes: &[probe("raft-api-v2", 45, loads::RAFT_RAW_V2, "")],
    },
    Batch {
        setup: SMALL,
        probes: &[
            probe("raw-leases", 15, loads::RAW_OLD_ROUTES, "partition-leader,pause-leader"),
            at_points("slow-transfers", 12, loads::RAW_OLD_ROUTES, &["begin_raft_poller=300"]),
            probe("raw-snapshots", 11, loads::RAW_SPARSE, "pause-one"),
            at_points(
                "slow-merges",
                15,
                loads::RAW_OLD_REGIONS,
                &["apply_before_commit_merge=1200"],
            ),
        ],
    },
    Batch {
        setup: Setup { settings: &[RARE_RESOLVED_TS], ..SMALL },
        probes: &[
            stalling("txn-follower-reads", 15, loads::ASYNC_FOLLOWERS, ""),
            stalling("txn-snapshots", 15, loads::ROWS, "pause-one,abandon-transaction"),
            stalling("txn-leaders", 20, loads::LISTS, "transfer-leader,split,merge"),
            probe("txn-new-leaders", 15, loads::ASYNC_NEW_LEADERS, "transfer-leader"),
            probe("new-read-indexes", 20, loads::FOLLOWERS_OF_NEW_LEADERS, "pause-leader"),
        ],
    },
    Batch {
        setup: STALLS,
        probes: &[probe(
            "stalls",
            70,
            loads::RAW_SLOW,
            "pause-leader,partition-one,kill-one,move-replica,merge",
        )],
    },
    Batch { setup: LONG_LOG, probes: &[probe("range-deletes", 6, loads::RAW_RANGE_DELETES, "")] },
    Batch {
        setup: BOTH_KINDS_OF_GC,
        probes: &[probe("gc", 50, loads::COLLECTED, "compact,transfer-leader")],
    },
    Batch {
        setup: FAULTY_DISKS,
        probes: &[probe("power-failures", 30, loads::RAW_DURABLE, "power-failure")],
    },
    Batch {
        setup: LONG_LOG,
        probes: &[
            probe("late-responses", 12, loads::RAW_PATIENT, "partition-leader"),
            probe("queued-writes", 15, loads::RAW_QUEUED_WRITES, "merge,split"),
            isolating("cut-off-changes", 25, loads::RAW_OLD_REGIONS, "transfer-leader,split,merge"),
            probe("overlapping-pauses", 15, loads::RAW_OLD_ROUTES, "pause-overlap"),
            probe("raw-restarts", 25, loads::RAW_DURABLE, "kill-leader-last,kill-followers"),
            probe("lagging-merges", 15, loads::RAW_SLOW, "merge-lagging"),
            at_points(
                "raw-crash-points",
                50,
                loads::RAW_DURABLE,
                &[
                    "apply_snap_cleanup_range",
                    "raft_before_save",
                    "raft_between_save",
                    "apply_before_split",
                ],
            ),
            // Last, because a known panic often ends this cluster.
            probe("raw-follower-reads", 12, loads::RAW_FOLLOWERS, "transfer-leader,delay-messages"),
        ],
    },
    Batch {
        setup: Setup { api_version: ApiVersion::V2, ..LONG_LOG },
        probes: &[probe(
            "causal-timestamps",
            20,
            loads::RAW_DELETES,
            "transfer-leader,merge,split",
        )],
    },
    Batch {
        setup: SMALL,
        probes: &[
            probe("stale-reads", 25, loads::STALE_READS, "partition-one,partition-one-way,split"),
            stalling("inserts", 8, loads::INSERTS, "split"),
            probe(
                "txn-network",
                25,
                loads::ASYNC_LATE,
                "lose-messages,partition-leader,partition-bridge,slow-network",
            ),
            probe("txn-failpoints", 40, loads::LISTS, "failpoint"),
        ],
    },
    Batch {
        setup: Setup { stores: 4, ..SMALL },
        probes: &[
            stalling(
                "txn-membership",
                30,
                loads::ROWS,
                "move-replica,merge-rollback,partition-ring,kill-two",
            ),
            probe(
                "maintenance",
                45,
                loads::INSERTS,
                "rolling-restart,replace-store,add-store,decommission-store,rolling-upgrade",
            ),
        ],
    },
    Batch {
        setup: Setup { disks: DiskMode::Fuse, ..RAFT },
        probes: &[probe("raft-power-failures", 90, loads::RAFT_RAW, "")],
    },
    Batch {
        setup: Setup { stress: &["log-compaction", "merge-retries", "hibernation"], ..RAFT },
        probes: &[probe("raft-hibernation", 90, loads::RAFT_RAW, "")],
    },
    Batch { setup: STALLS, probes: &[probe("self-repair", 20, loads::RAW_SLOW, "lose-store")] },
    Batch {
        setup: Setup { profile: Profile::Tikv, ..STALLS },
        probes: &[probe(
            "default-timing",
            180,
            loads::RAW_SLOW,
            "pause-leader,kill-one,partition-leader",
        )],
    },
    Batch {
        setup: Setup { ttl: true, ..SMALL },
        probes: &[probe("ttl-in-api-v1", 12, loads::RAW_TTL, "compact,kill-all")],
    },
    // A missing election shows only if the old leader stays away for longer than the bound.
    Batch {
        setup: Setup { pds: 3, fault_ms: Some(42_000), ..SMALL },
        probes: &[probe("pd-failover", 46, loads::RAW_SLOW, "pause-pd-leader")],
    },
    Batch {
        setup: Setup { stores: 4, api_version: ApiVersion::V2, ..LONG_LOG },
        probes: &[probe("raw-gc", 40, loads::RAW_COLLECTED, "pause-one,move-replica")],
    },
    Batch {
        setup: FAULTY_DISKS,
        probes: &[probe(
            "rare-disk-faults",
            30,
            loads::RAW_DURABLE,
            "slow-pd-disk,hung-pd-disk,flip-bit",
        )],
    },
    Batch {
        setup: SMALL,
        probes: &[probe("control-groups", 20, loads::RAW_DURABLE, "freeze,memory-pressure")],
    },
    Batch {
        setup: Setup { stores: 2, pds: 3, stress: &[], ..SMALL },
        probes: &[probe(ADMIN, 240, loads::ADMIN, "")],
    },
];

/// The probes that run only if they are named, each with one that sends the same operations under
/// faults or delays.
pub const RETIRED: [(&str, &str); 4] = [
    ("raw-contention", "slow-apply"),
    ("late-async-commit", "txn-network"),
    ("ttl", "raw-gc"),
    ("ttl-cas", "raw-gc"),
];

/// The probes that test nothing of their own without their delays, or the stalls that replace those.
pub const ABOUT_DELAYS: [&str; 4] =
    ["slow-apply", "overtaken-commits", "batched-async-reads", "queued-writes"];

/// The probes whose workloads and faults the rounds have too. None needs delays or special servers.
pub const COVERED_BY_ROUNDS: [&str; 13] = [
    "pd-leaders",
    "raw-regions",
    "two-phase-commit",
    "async-recovery",
    "raw-snapshots",
    "txn-snapshots",
    "txn-leaders",
    "gc",
    "causal-timestamps",
    "inserts",
    "txn-network",
    "txn-membership",
    "raw-gc",
];

/// The probes of the faults that no round can have, and that random combinations draw elsewhere.
const BESIDE_ROUNDS: [&str; 3] = ["rare-disk-faults", "control-groups", ADMIN];
/// Only a target with rounds can run this probe.
pub const ADMIN: &str = "admin";

/// Returns true if a sweep of this target ends in rounds, and not in random combinations of probes.
pub fn has_rounds(space: &Space) -> bool {
    space.target.capabilities().controls_tikv()
}

/// Returns true if a sweep runs a probe without being asked for it.
pub fn is_default(probe: &str, space: &Space) -> bool {
    let covered: &[&str] = if has_rounds(space) { &COVERED_BY_ROUNDS } else { &BESIDE_ROUNDS };
    let can_run = |successor| has_rounds(space) || !ABOUT_DELAYS.contains(&successor);
    let is_retired = RETIRED.iter().any(|&(name, successor)| name == probe && can_run(successor));
    !is_retired && !covered.contains(&probe)
}

/// Returns the names that `--probe` takes, in the order of the first pass.
pub fn probe_names() -> impl Iterator<Item = &'static str> {
    FIRST_PASS.iter().flat_map(|round| round.probes).map(|probe| probe.name).chain([rounds::NAME])
}
