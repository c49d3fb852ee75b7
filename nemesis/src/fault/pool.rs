//! The thread pools of a store that a stall can stop.

/// A stage of TiKV that has threads of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pool {
    /// Applies committed entries.
    Apply,
    /// Steps Raft. Reads under a lease bypass it.
    Raftstore,
    /// Writes the Raft log, and sends the messages that must wait for that.
    StoreWriter,
    /// Executes transactions and raw writes.
    Scheduler,
    /// Executes reads.
    Read,
    /// Makes and applies snapshots, and deletes the data of removed replicas.
    Snapshot,
    /// Reports to PD.
    PdWorker,
    /// Serves connections, each on one thread. Only some of these stop, because stopping all would
    /// look like a pause from outside.
    Grpc,
}

impl Pool {
    /// In the order of `NAMES`.
    pub const ALL: [Self; 8] = [
        Self::Apply,
        Self::Raftstore,
        Self::StoreWriter,
        Self::Scheduler,
        Self::Read,
        Self::Snapshot,
        Self::PdWorker,
        Self::Grpc,
    ];
    /// The names that users write.
    pub(crate) const NAMES: [&str; 8] = [
        "apply",
        "raftstore",
        "store-writer",
        "scheduler",
        "read",
        "snapshot",
        "pd-worker",
        "grpc",
    ];

    /// Returns the name that users write.
    pub fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    /// Returns the pool of this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.name() == name)
    }

    /// The one of a store's pools that does its work. Without writers, Raft's threads write the log.
    pub fn among(self, all: &[Self]) -> Option<Self> {
        let heir = (self == Self::StoreWriter).then_some(Self::Raftstore);
        [self].into_iter().chain(heir).find(|it| all.contains(it))
    }

    /// The pool whose stall comes nearest to a delay at this failpoint of TiKV, judged by its name.
    pub fn of_failpoint(point: &str) -> Self {
        let words: [(Self, &[&str]); 5] = [
            (
                Self::Scheduler,
                &["scheduler", "txn_", "prewrite", "raftkv", "set-lock", "commit_ts"],
            ),
            (Self::Read, &["localreader", "lease_check", "storage-check", "seek"]),
            (Self::Snapshot, &["snap", "region_worker", "_range"]),
            (Self::StoreWriter, &["_save", "async_write"]),
            (Self::Apply, &["apply", "handle_normal", "handle_put"]),
        ];
        let found = words.iter().find(|it| it.1.iter().any(|word| point.contains(word)));
        found.map_or(Self::Raftstore, |it| it.0)
    }

    /// Returns true if it has the thread of this name, which the kernel cuts to 15 bytes.
    pub fn has_thread(self, name: &str) -> bool {
        let prefixes: &[&str] = match self {
            Self::Apply => &["apply-"],
            Self::Raftstore => &["raftstore-"],
            // The second is the embedded store's.
            Self::StoreWriter => &["store-writer", "writer"],
            // `sched-worker-pool` up to 8.5, later `sched-pool`, `sched-high` and `sched-pri`.
            Self::Scheduler => &["sched-"],
            Self::Read => &["unified-read-", "store-read-"],
            Self::Snapshot => &["region-worker", "snap-generator"],
            Self::PdWorker => &["pd-worker"],
            Self::Grpc => &["grpc-server"],
        };
        prefixes.iter().any(|it| name.starts_with(it))
    }
}
