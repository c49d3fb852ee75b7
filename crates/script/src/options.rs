//! The optional parts of the transaction protocol, and the TiKV release that first has each.
//!
//! Plans, clients and the protocol of client programs all use these names.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};

/// The options of one transaction, or those that a run may use.
pub type Options = BTreeSet<TransactionOption>;

/// The major, minor and patch version of TiKV.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Release([u32; 3]);

macro_rules! options {
    ($($variant:ident = $name:literal, $since:expr, $is_embedded:literal: $doc:literal;)*) => {
        /// A choice that client-go or TiDB makes for a transaction.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(Serialize, Deserialize, JsonSchema)]
        #[non_exhaustive]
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

            /// The first release of TiKV that has the option.
            pub fn since(self) -> Release {
                Release(match self { $(Self::$variant => $since,)* })
            }

            /// Returns true if the embedded cluster has the option.
            pub fn is_embedded(self) -> bool {
                match self { $(Self::$variant => $is_embedded,)* }
            }
        }
    };
}

options! {
    AsyncCommit = "async-commit", [5, 0, 0], true: "The prewrites decide the commit";
    OnePc = "one-pc", [5, 0, 0], true: "A transaction on one region commits in its prewrite";
    Causal = "causal", [5, 0, 0], true: "Async and one-phase commits take no new timestamp from PD";
    // 7.0 grants such locks, but its prewrite cannot tell them from locks that a late request took.
    FairLocking = "fair-locking", [7, 1, 0], false: "Locks are granted despite newer versions";
    SharedLocks = "shared-locks", [8, 5, 6], false: "Keys that are only locked get shared locks";
    BatchLocks = "batch-locks", [3, 0, 0], true: "Consecutive writes lock their keys together";
    LockIfExists = "lock-if-exists", [6, 3, 0], true: "Some keys are locked only if they exist";
    LockWaits = "lock-waits", [5, 1, 0], false: "Lock requests wait in the store, which detects deadlocks";
    NewLockTs = "new-lock-ts", [3, 0, 0], true: "Every locking statement takes a new timestamp";
    StatementRetries = "statement-retries", [3, 0, 0], true: "A statement's first attempt locks other keys";
    LazyInserts = "lazy-inserts", [6, 3, 0], true: "Pessimistic inserts are checked in the prewrite";
    Pipelined = "pipelined", [8, 1, 0], false: "Optimistic transactions flush writes and read them back";
    Assertions = "assertions", [6, 0, 0], false: "Writes assert whether their key exists";
    RegionResolve = "region-resolve", [7, 6, 0], false: "A transaction's locks are resolved region by region";
    CheckTsReads = "check-ts-reads", [6, 0, 0], false: "Reads first try to reuse an old timestamp, and fail on newer versions";
    CommitTsReads = "commit-ts-reads", [8, 5, 6], false: "Reads ask for each value's commit timestamp";
    FollowerReads = "follower-reads", [5, 0, 0], true: "The first attempt of a read goes to a follower";
    Tidb = "tidb", [3, 0, 0], false: "Requests name TiDB as their origin";
    ClientGo = "client-go", [3, 0, 0], false: "Follow client-go even where it is unsafe";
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fair_locking_needs_the_constraints_of_7_1() {
        let has = |version| Release::parse(version) >= Some(TransactionOption::FairLocking.since());
        assert!(has("v7.1.0") && has("9.0.0-beta.2"));
        assert!(!has("6.5.12") && !has("7.0.0") && !has("unknown"));
    }
}
