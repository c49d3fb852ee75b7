//! The newest timestamp that had been acknowledged at each time. Real time forbids a transaction to
//! start before it.

use crate::call::NEVER;
use crate::transactions::moment::{Moment, commit, start};
use crate::transactions::recorded::{Fate, Recorded, Txn};

/// The newest moment that had been acknowledged at each time.
pub(crate) struct Acknowledged(pub(super) Vec<(u64, Moment, u32)>);

impl Acknowledged {
    pub(crate) fn of(recorded: &Recorded) -> Self {
        let end = |txn: &Txn| txn.commit_ts.and_then(commit).or_else(|| start(txn.start_ts?));
        Self(latest(recorded, |_, txn| end(txn)))
    }

    /// The newest moment that was acknowledged before a transaction began, and whose it is.
    pub(crate) fn before(&self, txn: &Txn) -> Option<(Moment, u32)> {
        before(&self.0, txn)
    }
}

/// Returns true if a transaction is known to have committed, even if it is judged later. A read
/// at the maximum timestamp has no place in the order of all keys.
pub(crate) fn is_acknowledged(txn: &Txn) -> bool {
    matches!(txn.fate, Fate::Committed | Fate::Later) && !txn.is_latest
}

/// The ends of acknowledged transactions in their order, each with the latest moment up to then and
/// whose it is.
pub(crate) fn latest(
    recorded: &Recorded,
    moment: impl Fn(u32, &Txn) -> Option<u64>,
) -> Vec<(u64, Moment, u32)> {
    let ends = (0..).zip(&recorded.all).filter(|(_, txn)| is_acknowledged(txn));
    let ends = ends.filter(|(_, txn)| txn.finish != NEVER);
    let mut ends: Vec<(u64, Moment, u32)> =
        ends.filter_map(|(number, txn)| Some((txn.finish, moment(number, txn)?, number))).collect();
    ends.sort_unstable();
    let mut latest = (0, 0);
    for (_, moment, txn) in &mut ends {
        latest = latest.max((*moment, *txn));
        (*moment, *txn) = latest;
    }
    ends
}

/// The latest moment that was acknowledged before a transaction began, and whose it is.
pub(crate) fn before(acknowledged: &[(u64, Moment, u32)], txn: &Txn) -> Option<(Moment, u32)> {
    let before = acknowledged.partition_point(|(end, ..)| *end < txn.invoke).checked_sub(1)?;
    Some((acknowledged[before].1, acknowledged[before].2))
}
