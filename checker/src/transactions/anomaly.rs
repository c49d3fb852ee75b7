//! An anomaly as the checks find it, before `explain` reduces it to a counterexample.

use super::precedence::Link;
use crate::verdict::AnomalyKind;

/// An anomaly before it is explained.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Anomaly {
    pub(super) kind: AnomalyKind,
    /// The transactions that show it, whoever noticed it first.
    pub(super) txns: Vec<u32>,
    /// The key, if it is about one.
    pub(super) key: Option<u32>,
    /// The fault of the timestamps, if it is theirs.
    pub(super) clock: Option<Clock>,
    /// The circle, if it is one: each transaction comes before the next one.
    pub(super) circle: Vec<Link>,
}

/// A fault of timestamps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Clock {
    /// The first transaction saw another version of the key than the newest one.
    Read,
    /// The first transaction replaced a version that was committed after its start, or before that
    /// at the same time.
    Write,
    /// The first transaction committed before it started.
    Backwards,
    /// The first transaction started before what had been acknowledged; or too long before it, if
    /// it reads the past.
    Acknowledged,
    /// A list has its elements in another order than that of the commits.
    List,
    /// The first transaction saw another value than the second one had seen before it, and no
    /// transaction wrote that value in between.
    Changed,
    /// The second transaction committed a key that the first one held.
    Lock,
    /// The first transaction committed a key although the second one had committed a lock on it
    /// since its start.
    IgnoredLock,
    /// No placement of the transactions without timestamps explains the first one's read.
    Unplaced,
}

impl Anomaly {
    pub(super) fn new(kind: AnomalyKind, key: u32, txns: impl IntoIterator<Item = u32>) -> Self {
        let txns = txns.into_iter().collect();
        Self { kind, txns, key: Some(key), clock: None, circle: Vec::new() }
    }

    pub(super) fn of_clock(
        clock: Clock,
        key: Option<u32>,
        txns: impl IntoIterator<Item = u32>,
    ) -> Self {
        let txns = txns.into_iter().collect();
        Self { kind: AnomalyKind::Timestamps, txns, key, clock: Some(clock), circle: Vec::new() }
    }
}
