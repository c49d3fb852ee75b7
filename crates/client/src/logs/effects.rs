//! The effects of optional features of transactions, which a client counts.

use transactions::TransactionOption;

/// An observed effect of a feature.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum TransactionEffect {
    /// A store granted a lock in spite of a newer version.
    LockedWithConflict,
    /// A store extended the TTL of a primary lock.
    Heartbeat,
    /// A store made an async or one-phase commit fall back to two phases.
    Fallback,
    /// A transaction stalled for longer than the TTL of its locks.
    Stall,
    /// A running transaction found that another one had removed its lock.
    RolledBackByOther,
    /// A store executed a request that its sender had given up on.
    LateRequest,
    /// An option changed a request.
    Used(TransactionOption),
}
