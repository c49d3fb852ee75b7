//! The rounding and the size limits that all panels share.

/// The maximal number of faults and of process stretches drawn. More make the page slow and
/// unreadable. All of them are in verdict.json and the history.
pub(super) const DRAWN_MAX: usize = 5_000;
/// The maximal number of lanes, for kinds of faults and for stores.
pub(super) const LANES_MAX: usize = 100;

/// Converts nanoseconds to seconds, rounded to a tenth of a millisecond.
pub fn seconds(ns: u64) -> f64 {
    (ns as f64 / 1e5).round() / 1e4
}

pub(super) fn rounded(value: f64) -> f64 {
    (value * 1e3).round() / 1e3
}
