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
    /// Deletes old versions.
    Gc,
    /// Collects and uploads the writes of a log backup.
    LogBackup,
    /// Sends the change feed.
    ChangeFeed,
    /// Advances the timestamp up to which replicas serve stale reads.
    ResolvedTs,
}

impl Pool {
    /// In the order of `NAMES`.
    pub const ALL: [Self; 12] = [
        Self::Apply,
        Self::Raftstore,
        Self::StoreWriter,
        Self::Scheduler,
        Self::Read,
        Self::Snapshot,
        Self::PdWorker,
        Self::Grpc,
        Self::Gc,
        Self::LogBackup,
        Self::ChangeFeed,
        Self::ResolvedTs,
    ];
    /// Those from which a stall without a pool draws. Their order is part of what a seed means.
    pub const FOREGROUND: [Self; 8] = [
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
    pub(crate) const NAMES: [&str; 12] = [
        "apply",
        "raftstore",
        "store-writer",
        "scheduler",
        "read",
        "snapshot",
        "pd-worker",
        "grpc",
        "gc",
        "log-backup",
        "change-feed",
        "resolved-ts",
    ];

    /// Returns the name that users write.
    pub fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    /// Returns the pool of this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.name() == name)
    }

    /// Returns true if no request waits for its work. Its threads sleep for most of the time.
    pub fn is_background(self) -> bool {
        !Self::FOREGROUND.contains(&self)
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
            Self::Gc => &["gc-worker"],
            Self::LogBackup => &["backup-stream", "log-backup-scan"],
            // `tso` advances the feed's resolved timestamp, but `tso-worker` serves the whole store.
            Self::ChangeFeed if name == "tso" => return true,
            Self::ChangeFeed => &["cdc"],
            // Up to 8.5 `advance-ts` and `inc-scan`, later `advanced-ts` and `rts-scan`.
            Self::ResolvedTs => {
                &["resolved-ts", "advance-ts", "inc-scan", "advanced-ts", "rts-scan"]
            }
        };
        prefixes.iter().any(|it| name.starts_with(it))
    }
}
