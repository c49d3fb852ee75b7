//! The workloads of the sweep, as data. Each stresses one of TiKV's mechanisms.

use plan::config::{
    OperationName::{
        self, BatchDelete, BatchGet, BatchPut, Delete, DeleteRange, Get, Put, PutTtl, Scan,
    },
    ReplicaRead, WorkloadName,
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
    /// True for async commit and 1PC.
    pub async_commit: bool,
    /// True for all of `--txn-features`.
    pub features: bool,
    /// The most steps of a transaction; `None` for the default.
    pub length_max: Option<u32>,
    pub read_staleness_ms: u32,
    pub gc: bool,
    /// Failpoints that widen the races of this workload, if the build has failpoints.
    pub delays: &'static [&'static str],
}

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
    async_commit: false,
    features: false,
    length_max: None,
    read_staleness_ms: 0,
    gc: false,
    delays: &[],
};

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

pub const RAW_FOLLOWERS: Load = Load { replica_read: ReplicaRead::Any, ..RAW_CONTENDED };

/// Writes are rare enough for values to expire.
pub const RAW_TTL: Load = Load {
    operations: &[(Get, 20), (Scan, 10), (BatchGet, 5), (PutTtl, 3), (Put, 1)],
    keys: 60,
    busy_clients: 6,
    ..RAW_CONTENDED
};

pub const RAW_DELETES: Load = Load {
    operations: &[(Get, 8), (Scan, 2), (Put, 6), (BatchPut, 2), (BatchDelete, 1), (DeleteRange, 1)],
    keys: 24,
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

/// TiKV merges point reads into batches only while its read pool has a queue.
pub const QUEUED_READS: Load = Load {
    workload: WorkloadName::TxnRegister,
    keys: 12,
    regions: 1,
    busy_clients: 30,
    length_max: Some(1),
    async_commit: true,
    op_timeout_ms: 8_000,
    features: false,
    delays: &["localreader_on_find_delegate=50%sleep(10)"],
    ..TWO_PHASE
};

/// Many rows, most of which stay untouched for a while.
pub const ROWS: Load = Load { keys: 100, regions: 2, features: false, ..TWO_PHASE };

pub const STALE_READS: Load =
    Load { workload: WorkloadName::Bank, read_staleness_ms: 1_000, regions: 2, ..LISTS };

pub const COLLECTED: Load = Load { gc: true, regions: 4, keys: 150, ..ROWS };

pub const COUNTERS: Load = Load { workload: WorkloadName::Counter, keys: 4, ..LISTS };

pub const INSERTS: Load = Load { workload: WorkloadName::Set, keys: 10, ..LISTS };
