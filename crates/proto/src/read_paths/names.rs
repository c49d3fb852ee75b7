//! The names of paths and options in flags and plans.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

macro_rules! names {
    ($about:literal $enum:ident { $($variant:ident = $name:literal: $doc:literal;)* }) => {
        #[doc = $about]
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(Serialize, Deserialize, JsonSchema)]
        pub enum $enum { $(#[doc = $doc] #[serde(rename = $name)] $variant,)* }

        impl $enum {
            /// All values.
            pub const ALL: &[Self] = &[$(Self::$variant,)*];

            /// The name in flags and files.
            pub fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)* }
            }

            /// A one-line description.
            pub fn help(self) -> &'static str {
                match self { $(Self::$variant => $doc,)* }
            }
        }
    };
}

names! {
    "A feature of TiKV that returns data." ReadPath {
        Coprocessor = "coprocessor": "Table and index scans, index lookups and checksums";
        Backup = "backup": "Full and incremental backups, restored by SST import";
        LogBackup = "log-backup": "Log backups, restored to a timestamp";
        Flashback = "flashback": "Flashbacks to an earlier timestamp";
        MemoryEngine = "memory-engine": "Coprocessor reads from the in-memory engine";
        Diagnostics = "diagnostics": "The read-only calls of tikv-ctl and the status port";
    }
}

names! {
    "A way to read a table." Via {
        KvScan = "kv-scan": "An ordinary transactional scan";
        Scan = "scan": "A table or index scan in the coprocessor";
        Lookup = "lookup": "An index lookup in the coprocessor";
        Checksum = "checksum": "The coprocessor's checksum, compared with a scan";
        Backup = "backup": "A backup, restored into another table";
        LogBackup = "log-backup": "A log backup, restored into another table";
    }
}

names! {
    "A choice that TiDB or BR makes for a read." ReadOption {
        Reverse = "reverse": "In descending order";
        Paged = "paged": "In pages";
        Points = "points": "With a range for each written key";
        KeysOnly = "keys-only": "Without the rows' values";
        Cached = "cached": "Through TiDB's coprocessor cache";
        ReadCommitted = "read-committed": "At the isolation level that ignores locks";
        CheckTs = "check-ts": "Failing if there is a newer version";
        Follower = "follower": "From a follower";
        KnownLocks = "known-locks": "Past the locks of transactions whose outcome is known";
    }
}

impl ReadOption {
    /// Returns false if TiDB never uses it together with all of these.
    pub fn fits(self, others: &BTreeSet<Self>) -> bool {
        !(others.contains(&Self::CheckTs)
            && matches!(self, Self::Follower | Self::ReadCommitted | Self::KnownLocks))
    }
}

impl Via {
    /// The feature that it tests, if it needs one.
    pub fn path(self) -> Option<ReadPath> {
        match self {
            Self::KvScan => None,
            Self::Scan | Self::Lookup | Self::Checksum => Some(ReadPath::Coprocessor),
            Self::Backup => Some(ReadPath::Backup),
            Self::LogBackup => Some(ReadPath::LogBackup),
        }
    }

    /// The options that TiDB or BR combine with it.
    pub fn options(self) -> &'static [ReadOption] {
        use ReadOption::{CheckTs, Follower, KnownLocks, Points};
        match self {
            Self::Scan => ReadOption::ALL,
            Self::Lookup => &[Points, CheckTs, Follower, KnownLocks],
            Self::Backup => &[Follower, KnownLocks],
            Self::Checksum => &[KnownLocks],
            Self::KvScan | Self::LogBackup => &[],
        }
    }
}
