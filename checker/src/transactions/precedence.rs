//! The terms of the dependency graph. Its nodes are the starts and commits of transactions. Each
//! edge has a reason, such as a version that was replaced.

/// A version: the index of a write, or a number behind all writes for the first version of a key,
/// in which the key is absent.
pub(super) type Version = u32;

/// No version.
pub(super) const NONE: Version = u32::MAX;

/// The reason for an edge.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Why {
    Own,
    /// A way between moments that have a clock.
    Clock,
    RealTime,
    Timestamp,
    /// The index of a read.
    Saw(u32),
    /// The index of a read.
    Missed(u32),
    /// A version that was replaced.
    Replaced(Version),
}

/// The moment of a transaction's start.
pub(super) fn start(txn: u32) -> u32 {
    2 * txn
}

/// The moment of a transaction's commit.
pub(super) fn commit(txn: u32) -> u32 {
    2 * txn + 1
}

/// A reason why a transaction comes before another one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Link {
    pub(super) from: u32,
    pub(super) to: u32,
    pub(super) why: Why,
}
