//! The optional parts of the transaction protocol.
//!
//! Plans, clients and the protocol of client programs all use these names.

use crate::Feature;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};

/// The options of one transaction, or those that a run may use.
pub type Options = BTreeSet<TransactionOption>;

/// The major, minor and patch version of TiKV.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Release([u32; 3]);

macro_rules! options {
    ($($variant:ident = $name:literal, $is_embedded:literal: $doc:literal;)*) => {
        /// A choice that client-go or TiDB makes for a transaction.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(Serialize, Deserialize, JsonSchema)]
        pub enum TransactionOption {
            $(#[doc = $doc] #[serde(rename = $name)] $variant,)*
        }

        impl TransactionOption {
            /// All options.
            pub const ALL: &[Self] = &[$(Self::$variant,)*];

            /// The name in flags and files.
            pub fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)* }
            }

            /// A one-line description.
            pub fn help(self) -> &'static str {
                match self { $(Self::$variant => $doc,)* }
            }

            /// The first release of TiKV that has the option. A later one may lack it, so ask
            /// [`crate::Support`].
            pub fn since(self) -> Release {
                let first = Feature::from(self).first_versions()[0];
                Release::parse(first).unwrap_or(Release([0; 3]))
            }

            /// Returns true if the embedded cluster has the option.
            pub fn is_embedded(self) -> bool {
                match self { $(Self::$variant => $is_embedded,)* }
            }
        }
    };
}

options! {
    AsyncCommit = "async-commit", true: "The prewrites decide the commit";
    OnePc = "one-pc", true: "A transaction on one region commits in its prewrite";
    Causal = "causal", true: "Async and one-phase commits take no new timestamp from PD";
    FairLocking = "fair-locking", false: "Locks are granted despite newer versions";
    SharedLocks = "shared-locks", false: "Keys that are only locked get shared locks";
    BatchLocks = "batch-locks", true: "Consecutive writes lock their keys together";
    LockIfExists = "lock-if-exists", true: "Some keys are locked only if they exist";
    LockWaits = "lock-waits", false: "Lock requests wait in the store, which detects deadlocks";
    NewLockTs = "new-lock-ts", true: "Every locking statement takes a new timestamp";
    StatementRetries = "statement-retries", true: "A statement's first attempt locks other keys";
    LazyInserts = "lazy-inserts", true: "Pessimistic inserts are checked in the prewrite";
    Pipelined = "pipelined", false: "Optimistic transactions flush writes and read them back";
    Assertions = "assertions", false: "Writes assert whether their key exists";
    RegionResolve = "region-resolve", false: "A transaction's locks are resolved region by region";
    CheckTsReads = "check-ts-reads", false: "Reads first try to reuse an old timestamp, and fail on newer versions";
    CommitTsReads = "commit-ts-reads", false: "Reads ask for each value's commit timestamp";
    FollowerReads = "follower-reads", true: "The first attempt of a read goes to a follower";
    Tidb = "tidb", false: "Requests name TiDB as their origin";
    ClientGo = "client-go", false: "Follow client-go even where it is unsafe";
    MixedLocks = "mixed-locks", true: "Consecutive locking reads, inserts and writes share one lock request";
    SmallBatches = "small-batches", true: "A region's keys are sent in several concurrent requests";
    OpenBounds = "open-bounds", true: "Scans are sent without their far bound";
    Deadlines = "deadlines", false: "Requests have deadlines so short that stores abandon some";
    ShortWaits = "short-waits", false: "Waits for locks often expire, and are checked; this can hang a store";
    RangeDeletes = "range-deletes", false: "Ranges of other keys are deleted with their versions and locks";
}

impl TransactionOption {
    /// Returns true if it adds a load of its own, so that `all` does not stand for it.
    pub fn is_load(self) -> bool {
        matches!(self, Self::ShortWaits | Self::RangeDeletes)
    }
}

impl Release {
    /// Parses a version such as `v8.5.4` or `9.0.0-beta.2`.
    pub fn parse(text: &str) -> Option<Self> {
        let numbers = text.trim_start_matches('v').split(['-', '+']).next()?.split('.');
        let numbers: Option<Vec<u32>> = numbers.map(|it| it.parse().ok()).collect();
        numbers?.try_into().ok().map(Self)
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [major, minor, patch] = self.0;
        write!(f, "{major}.{minor}.{patch}")
    }
}
