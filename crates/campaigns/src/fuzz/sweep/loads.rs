//! The workloads of the sweep, as data. Each stresses one of TiKV's mechanisms.

use plan::config::{
    OperationName::{
        self, BatchDelete, BatchGet, BatchPut, Cas, Delete, DeleteRange, Get, Put, PutTtl, Scan,
    },
    ReplicaRead, TransactionMode, WorkloadName,
};
use plan::kind::{self, Traits};
use plan::workload::read_paths::ReadPath;
use transactions::TransactionOption::{
    self, Deadlines, FairLocking, LockIfExists, MixedLocks, RangeDeletes, ShortWaits,
    StatementRetries,
};

/// A workload and its clients.
#[derive(Debug, Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent options")]
pub struct Load {
    pub workload: WorkloadName,
    /// The weights of `register`; empty for its defaults.
    pub operations: &'static [(OperationName, u32)],
    pub keys: u64,
    pub value_bytes: usize,
    pub regions: u32,
    pub busy_clients: u32,
    /// Clients with a region cache of their own, which still ask a deposed leader.
    pub idle_clients: u32,
    pub op_timeout_ms: u64,
    /// Operations per second; `None` = as many as the cluster manages.
    pub rate: Option<u64>,
    pub replica_read: ReplicaRead,
    /// True for the transport `BatchCommands`.
    pub batch: bool,
    pub mode: TransactionMode,
    pub async_commit: bool,
    /// True for 1PC wherever async commit is used.
    pub one_phase: bool,
    /// True for all of `--txn-features` and `--txn-options`.
    pub features: bool,
    /// Further options, on real TiKV.
    pub options: &'static [TransactionOption],
    /// The most steps of a transaction; `None` for the default.
    pub length_max: Option<u32>,
    pub read_staleness_ms: u32,
    pub gc: bool,
    /// Failpoints that widen the races of this workload, if the build has failpoints.
    pub delays: &'static [&'static str],
    /// A kind with a workload of its own ignores most other fields.
    pub kind: &'static Traits,
    /// True for subscribers of the change feed, on real TiKV.
    pub change_feed: bool,
    /// The read paths, as far as the build and the kind of run have them.
    pub read_paths: &'static [ReadPath],
}

impl Load {
    /// Returns true if it generates its own faults, and so gains more from time than from variation.
    pub fn is_generated(&self) -> bool {
        !self.kind.has_schedule
    }
}

/// Separates committing an entry from applying it, and lets apply batches grow.
const SLOW_APPLY: &str = "on_handle_apply=20%sleep(60)";

/// Every raw operation on a few keys.
pub const RAW_CONTENDED: Load = Load {
    workload: WorkloadName::Register,
    operations: &[],
    keys: 4,
    value_bytes: 100,
    regions: 2,
    busy_clients: 12,
    idle_clients: 2,
    op_timeout_ms: 2_000,
    rate: None,
    replica_read: ReplicaRead::Leader,
    batch: true,
    mode: TransactionMode::Both,
    async_commit: false,
    one_phase: true,
    features: false,
    options: &[],
    length_max: None,
    read_staleness_ms: 0,
    gc: false,
    delays: &[],
    kind: &kind::SCHEDULE,
    change_feed: false,
    read_paths: &[],
};

pub const INTERLEAVED: Load = Load {
    workload: WorkloadName::TxnRegister,
    regions: 1,
    batch: false,
    kind: &kind::INTERLEAVINGS,
    ..RAW_CONTENDED
};

pub const RAW_SEQUENCES: Load =
    Load { workload: WorkloadName::Register, kind: &kind::RAW_SEQUENCES, ..INTERLEAVED };
pub const ADMIN: Load = Load { kind: &kind::ADMIN, ..RAW_SEQUENCES };
pub const INTERLEAVED_TABLES: Load = Load { read_paths: ReadPath::ALL, ..INTERLEAVED };
pub const INTERLEAVED_FEED: Load = Load { change_feed: true, ..INTERLEAVED };

/// A client for each range, slow enough to leave the CPU to Raft and for damage to last.
pub const RAFT_RAW: Load = Load {
    operations: &[(Get, 4), (Put, 6), (Delete, 1), (Scan, 1)],
    keys: 128,
    value_bytes: 300,
    regions: 8,
    busy_clients: 8,
    idle_clients: 0,
    op_timeout_ms: 1_000,
    rate: Some(64),
    replica_read: ReplicaRead::Former,
    batch: false,
    kind: &kind::RAFT_FAULTS,
    ..RAW_CONTENDED
};

/// In atomic mode every write passes the scheduler and its latches. Batches span regions.
pub const RAFT_ATOMIC: Load = Load {
    operations: &[
        (Get, 4),
        (Put, 4),
        (Cas, 2),
        (BatchPut, 1),
        (BatchGet, 1),
        (Delete, 1),
        (Scan, 1),
    ],
    ..RAFT_RAW
};

pub const RAFT_TRANSACTIONS: Load = Load {
    workload: WorkloadName::Table,
    operations: &[],
    keys: 48,
    regions: 6,
    busy_clients: 12,
    op_timeout_ms: 2_000,
    rate: Some(24),
    replica_read: ReplicaRead::Leader,
    async_commit: true,
    features: true,
    change_feed: true,
    ..RAFT_RAW
};

/// Under API v2 the stores choose the timestamps of raw writes, and the change feed shows them.
pub const RAFT_RAW_V2: Load = Load { change_feed: true, keys: 48, ..RAFT_RAW };

/// Scans and batches, which cross the boundaries of regions.
pub const RAW_RANGES: Load = Load {
    operations: &[(Get, 3), (Put, 5), (Delete, 1), (Scan, 5), (BatchGet, 2), (BatchPut, 1)],
    keys: 24,
    busy_clients: 8,
    replica_read: ReplicaRead::Former,
    ..RAW_CONTENDED
};

/// Writers give up on a silent leader and find the next one, while readers still ask the old one.
/// The rate leaves the cluster enough CPU time for the short deadline.
pub const RAW_OLD_ROUTES: Load = Load {
    operations: &[(Get, 3), (Put, 2)],
    keys: 2,
    regions: 1,
    idle_clients: 6,
    op_timeout_ms: 200,
    rate: Some(150),
    replica_read: ReplicaRead::Former,
    batch: false,
    ..RAW_CONTENDED
};

/// The same, with enough keys and regions for splits and merges.
pub const RAW_OLD_REGIONS: Load = Load { keys: 8, regions: 4, ..RAW_OLD_ROUTES };

/// So many keys that a lost write is seldom overwritten before the replicas are compared.
pub const RAW_DURABLE: Load = Load {
    workload: WorkloadName::YcsbA,
    keys: 400,
    value_bytes: 300,
    busy_clients: 8,
    batch: false,
    ..RAW_CONTENDED
};

/// PD merges only regions whose replicas have caught up.
pub const RAW_SLOW: Load = Load { keys: 100, regions: 4, rate: Some(40), ..RAW_DURABLE };

/// Deletes that a lagging replica misses are seldom overwritten either.
pub const RAW_SPARSE: Load = Load {
    workload: WorkloadName::Register,
    operations: &[(Get, 3), (Put, 4), (Delete, 2)],
    ..RAW_DURABLE
};

/// Clients wait long enough for a deposed leader to respond.
pub const RAW_PATIENT: Load = Load { op_timeout_ms: 8_000, keys: 40, regions: 1, ..RAW_DURABLE };

pub const RAW_SLOW_APPLY: Load = Load { delays: &[SLOW_APPLY], ..RAW_CONTENDED };

/// Writes queue up behind splits and merges that are not yet applied.
pub const RAW_QUEUED_WRITES: Load = Load {
    regions: 4,
    delays: &["apply_before_prepare_merge=sleep(200)", "apply_before_split=sleep(200)", SLOW_APPLY],
    ..RAW_DURABLE
};

/// Raw reads from both followers and leaders are not linearizable, because a follower can apply a
/// write before its leader does (pingcap/tidb#43583).
pub const RAW_FOLLOWERS: Load = Load {
    replica_read: ReplicaRead::Follower,
    delays: &["raft_before_save=20%sleep(40)"],
    ..RAW_CONTENDED
};

/// Writes are rare enough for values to expire.
pub const RAW_TTL: Load = Load {
    operations: &[(Get, 20), (Scan, 10), (BatchGet, 5), (PutTtl, 3), (Put, 1)],
    keys: 60,
    busy_clients: 6,
    ..RAW_CONTENDED
};

/// The same in atomic mode, where a CAS must see expired values as absent.
pub const RAW_TTL_CAS: Load = Load { operations: &[(Get, 20), (Cas, 6), (PutTtl, 3)], ..RAW_TTL };

pub const RAW_DELETES: Load = Load {
    operations: &[(Get, 8), (Scan, 2), (Put, 6), (BatchPut, 2), (BatchDelete, 1), (DeleteRange, 1)],
    keys: 24,
    ..RAW_CONTENDED
};

/// Each replica batches range deletes with other writes in its own way.
pub const RAW_RANGE_DELETES: Load = Load {
    operations: &[(Get, 6), (Scan, 2), (Put, 6), (DeleteRange, 2)],
    replica_read: ReplicaRead::Follower,
    delays: &[SLOW_APPLY],
    ..RAW_DELETES
};

/// Under API v2 each replica collects on its own. Keys rest for long enough that deleted and
/// expired values fall behind the safe point.
pub const RAW_COLLECTED: Load = Load {
    operations: &[(Get, 8), (Scan, 2), (BatchGet, 2), (Put, 4), (PutTtl, 1), (Cas, 1), (Delete, 3)],
    keys: 300,
    rate: Some(80),
    gc: true,
    ..RAW_CONTENDED
};

/// Every step of a transaction, with clients that stall and requests that arrive late or twice.
pub const TWO_PHASE: Load = Load {
    workload: WorkloadName::Table,
    keys: 20,
    regions: 3,
    busy_clients: 14,
    idle_clients: 0,
    features: true,
    ..RAW_CONTENDED
};

/// Few enough writes that a log backup can keep up, and that cached responses stay valid.
pub const BACKED_UP: Load = Load {
    workload: WorkloadName::TxnRegister,
    keys: 120,
    regions: 3,
    busy_clients: 6,
    idle_clients: 0,
    rate: Some(40),
    async_commit: true,
    read_paths: ReadPath::ALL,
    ..RAW_CONTENDED
};

/// Each checkpoint passes a few commits.
pub const LOGGED: Load =
    Load { keys: 60, regions: 2, rate: Some(20), read_paths: &[ReadPath::LogBackup], ..BACKED_UP };

pub const ASYNC_LATE: Load = Load { async_commit: true, regions: 2, ..TWO_PHASE };

/// Readers race with locks that are only in memory.
pub const ASYNC_RACES: Load = Load {
    async_commit: true,
    features: false,
    regions: 2,
    delays: &["before-set-lock-in-memory=25%sleep(20)", "raftkv_async_write=25%sleep(30)"],
    ..TWO_PHASE
};

pub const ASYNC_FOLLOWERS: Load = Load { replica_read: ReplicaRead::Any, ..ASYNC_RACES };

/// Lists keep every write, so each read checks the order of all earlier ones.
pub const LISTS: Load = Load {
    workload: WorkloadName::Append,
    keys: 8,
    busy_clients: 8,
    async_commit: true,
    features: false,
    idle_clients: 2,
    ..TWO_PHASE
};

/// Without 1PC every writer leaves locks, which others must resolve when it stalls.
pub const ASYNC_RECOVERY: Load =
    Load { one_phase: false, features: true, keys: 16, regions: 4, busy_clients: 14, ..LISTS };

/// Reads overtake a waiting prewrite. Every read raises a store's `max_ts`, so only a light load
/// shows that one kind of read does not.
pub const ASYNC_OVERTAKEN: Load = Load {
    keys: 3,
    regions: 1,
    busy_clients: 3,
    length_max: Some(1),
    delays: &["scheduler_start_execute=50%sleep(25)"],
    ..ASYNC_RACES
};

/// Prewrites with old timestamps reach a new leader that has served no reads.
pub const ASYNC_NEW_LEADERS: Load = Load {
    workload: WorkloadName::TxnRegister,
    keys: 2,
    busy_clients: 5,
    rate: Some(30),
    mode: TransactionMode::Optimistic,
    delays: &["scheduler_start_execute=50%sleep(120)"],
    ..ASYNC_OVERTAKEN
};

/// With few writes, followers learn of the last commit late. They then ask a new leader for a read
/// index before it has committed anything. 1PC leaves no lock that would make the reader wait.
pub const FOLLOWERS_OF_NEW_LEADERS: Load = Load {
    busy_clients: 8,
    op_timeout_ms: 500,
    rate: Some(60),
    replica_read: ReplicaRead::Follower,
    delays: &["raft_before_save=50%sleep(40)"],
    ..ASYNC_NEW_LEADERS
};

/// TiKV merges point reads into batches only while its read pool has a queue.
pub const QUEUED_READS: Load = Load {
    workload: WorkloadName::TxnRegister,
    keys: 12,
    regions: 1,
    busy_clients: 30,
    length_max: Some(1),
    op_timeout_ms: 8_000,
    features: false,
    delays: &["localreader_on_find_delegate=50%sleep(10)"],
    ..TWO_PHASE
};

/// The same beside async commits, which merged reads are known to miss.
pub const QUEUED_ASYNC_READS: Load = Load {
    keys: 16,
    busy_clients: 64,
    async_commit: true,
    delays: &["before-storage-check-memory-locks=sleep(5)", "on_handle_apply=sleep(100)"],
    ..QUEUED_READS
};

/// Many rows, most of which stay untouched for a while.
pub const ROWS: Load = Load { keys: 100, regions: 2, features: false, ..TWO_PHASE };

/// Some replicas apply later than the reads are stale.
pub const STALE_READS: Load = Load {
    workload: WorkloadName::Bank,
    read_staleness_ms: 1_000,
    regions: 2,
    delays: &["on_handle_apply=1%sleep(1500)"],
    ..LISTS
};

pub const COLLECTED: Load =
    Load { gc: true, regions: 4, keys: 150, options: &[RangeDeletes], ..ROWS };

/// A light load, which leaves the CPU to compactions and snapshots.
pub const SLOWLY_COLLECTED: Load =
    Load { gc: true, keys: 20, regions: 1, rate: Some(8), read_paths: &[], ..BACKED_UP };

/// Few rows and all options, so that a request for several locks meets every kind of record.
pub const FEW_ROWS: Load =
    Load { keys: 6, regions: 1, busy_clients: 10, mode: TransactionMode::Pessimistic, ..TWO_PHASE };

/// Dozens of fair and ordinary waiters. They can deadlock, and one that inserts can fail.
pub const HOT_ROWS: Load = Load {
    regions: 2,
    busy_clients: 24,
    async_commit: true,
    features: false,
    options: &[ShortWaits, FairLocking, Deadlines, MixedLocks, StatementRetries, LockIfExists],
    ..FEW_ROWS
};

/// The keys are free between the bursts, so no later release wakes a waiter that was forgotten.
pub const BURSTS_ON_ROWS: Load = Load { keys: 3, rate: Some(16), ..HOT_ROWS };

/// One key changes hands as often as it can. More waiters would take the CPU time that this needs.
pub const HOT_KEY: Load = Load {
    workload: WorkloadName::Counter,
    keys: 1,
    busy_clients: 12,
    features: false,
    options: &[ShortWaits, FairLocking],
    ..FEW_ROWS
};

pub const COUNTERS: Load = Load { workload: WorkloadName::Counter, keys: 4, ..LISTS };

pub const INSERTS: Load = Load { workload: WorkloadName::Set, keys: 10, ..LISTS };
