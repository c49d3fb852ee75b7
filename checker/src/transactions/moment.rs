//! Moments: a scale finer than timestamps, which orders the starts and commits that share one.

/// A moment: four for each timestamp. A commit comes first, then a guessed one, then a start, then
/// a guessed one again.
pub(super) type Moment = u64;

pub(super) const TS_MAX: u64 = u64::MAX >> 3;

/// The moment of a start timestamp; `None` if it is too large to be one.
pub(super) fn start(ts: u64) -> Option<Moment> {
    commit(ts).map(|moment| moment + 2)
}

/// The moment of a commit timestamp; `None` if it is too large to be one.
pub(super) fn commit(ts: u64) -> Option<Moment> {
    (ts < TS_MAX).then(|| 4 * ts)
}
