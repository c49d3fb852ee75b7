//! The table of what each TiKV release supports.
//!
//! It has only what a server cannot be asked. Settings, timers, failpoints, the API version,
//! compression and missing RPCs are detected. The versions with a bug are in `findings::known`.

use crate::TransactionOption;
use semver::Version;
use std::collections::BTreeSet;

/// Behaviour that only some releases have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Feature {
    /// An option of the transaction protocol.
    Transactions(TransactionOption),
    /// A subscription to the change feed gets only the rows of its range, not its whole region's.
    FeedRanges,
    /// A subscription's resolved timestamp depends only on the locks of its range. Without this it
    /// is the minimum of a changing batch of whole regions, so it can fall.
    FeedOwnResolvedTs,
    /// The coprocessor looks up the rows of index entries.
    IndexLookups,
    /// A log backup can be flushed on request.
    LogBackupFlush,
    /// Flashback in two phases.
    Flashback,
    /// The status port lists the regions of the in-memory engine.
    MemoryEnginePage,
    /// A store remembers recent commits, and so recognises their late prewrites.
    CommitCache,
}

/// The versions that a cluster's stores report. The default is a cluster that has reported none.
#[derive(Debug, Clone, Default)]
pub struct Support {
    /// `None` is a version that cannot be parsed.
    versions: BTreeSet<Option<Version>>,
}

impl Feature {
    /// The first version with the feature on each release branch, oldest first. Branches after the
    /// last have it too.
    pub fn first_versions(self) -> &'static [&'static str] {
        use TransactionOption as O;
        match self {
            Self::Transactions(option) => match option {
                O::BatchLocks
                | O::NewLockTs
                | O::StatementRetries
                | O::Tidb
                | O::ClientGo
                | O::SmallBatches
                | O::OpenBounds => &["3.0.0"],
                O::AsyncCommit
                | O::OnePc
                | O::Causal
                | O::FollowerReads
                | O::MixedLocks
                | O::RangeDeletes => &["5.0.0"],
                O::LockWaits | O::ShortWaits => &["5.1.0"],
                O::Assertions | O::CheckTsReads => &["6.0.0"],
                O::LockIfExists | O::LazyInserts => &["6.3.0"],
                // 7.0 grants such locks, but its prewrite cannot tell them from a late request's.
                O::FairLocking => &["7.1.0"],
                O::RegionResolve => &["7.6.0"],
                // Before that, some requests report their deadline as an error of the transaction.
                O::Pipelined | O::Deadlines => &["8.1.0"],
                // 9.0.0-beta.1 is a year older than 8.5.6, and panics on a shared lock.
                O::SharedLocks | O::CommitTsReads => &["8.5.6", "9.0.0-beta.2"],
            },
            Self::FeedRanges => &["7.0.0"],
            Self::FeedOwnResolvedTs => &["8.3.0"],
            Self::IndexLookups => &["8.5.5", "9.0.0-beta.2"],
            Self::LogBackupFlush => &["8.5.6", "9.0.0-beta.2"],
            Self::CommitCache => &["7.5.0"],
            Self::Flashback => &["6.5.0"],
            Self::MemoryEnginePage => &["8.5.7", "9.0.0-beta.2"],
        }
    }

    fn is_in(self, version: &Version) -> bool {
        let firsts = self.first_versions().iter().rev().filter_map(|it| parse(it));
        firsts.enumerate().any(|(from_last, first)| {
            let is_same_branch = (first.major, first.minor) == (version.major, version.minor);
            first <= *version && (from_last == 0 || is_same_branch)
        })
    }
}

impl From<TransactionOption> for Feature {
    fn from(option: TransactionOption) -> Self {
        Self::Transactions(option)
    }
}

impl Support {
    /// Takes the component and version of each server, and keeps those of `tikv`.
    pub fn of<'a>(servers: impl IntoIterator<Item = (&'a str, &'a str)>) -> Self {
        let stores = servers.into_iter().filter(|(component, _)| *component == "tikv");
        Self { versions: stores.map(|(_, version)| parse(version)).collect() }
    }

    /// Adds a store's version, such as `v8.5.4` or `9.0.0-beta.2`.
    pub fn add(&mut self, version: &str) {
        self.versions.insert(parse(version));
    }

    /// Returns true if stores have reported their versions, and all of them have the feature.
    pub fn has(&self, feature: impl Into<Feature>) -> bool {
        !self.versions.is_empty() && !self.lacks(feature)
    }

    /// Returns true if a store has reported a version without the feature, or an unknown one.
    pub fn lacks(&self, feature: impl Into<Feature>) -> bool {
        let feature = feature.into();
        self.versions.iter().any(|it| it.as_ref().is_none_or(|it| !feature.is_in(it)))
    }
}

fn parse(version: &str) -> Option<Version> {
    Version::parse(version.trim_start_matches('v')).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use TransactionOption::{FairLocking, SharedLocks};

    fn stores(versions: &str) -> Support {
        Support::of(versions.split_whitespace().map(|it| ("tikv", it)).chain([("pd", "1.0.0")]))
    }

    #[test]
    fn each_branch_has_a_feature_from_its_own_first_version() {
        for (feature, with, without) in [
            (SharedLocks.into(), "8.5.6 v8.5.10 9.0.0-beta.2 9.0.0 9.1.0", "8.5.5 9.0.0-beta.1"),
            (FairLocking.into(), "v7.1.0 9.0.0-beta.1", "6.5.12 7.0.0 7.1.0-alpha"),
            (Feature::FeedRanges, "7.0.0", "6.5.12 6.6.0"),
            (Feature::FeedOwnResolvedTs, "8.3.0", "7.5.7 8.2.0"),
        ] {
            assert!(stores(with).has(feature), "{feature:?}");
            assert!(without.split(' ').all(|it| stores(it).lacks(feature)), "{feature:?}");
        }
    }

    #[test]
    fn every_store_counts_not_only_the_oldest() {
        for versions in ["8.5.7 9.0.0-beta.1", "8.5.5 8.5.7", "8.5.7 unknown"] {
            assert!(stores(versions).lacks(SharedLocks) && !stores(versions).has(SharedLocks));
        }
        assert!(!stores("").has(SharedLocks) && !stores("").lacks(SharedLocks));
    }

    #[test]
    fn every_option_exists_in_its_first_release() {
        for option in TransactionOption::ALL {
            assert!(stores(&option.since().to_string()).has(*option), "{option:?}");
        }
    }
}
