//! What a testbed needs of the run that calls it: a history, and an observer of the search.

use episodes::{InterleavingObserver, admin::AdminObserver, raw::RawObserver};

/// The history of a run.
pub trait History {
    /// Nanoseconds on its clock.
    fn now_ns(&self) -> u64;
    /// Appends operations.
    fn record(&self, events: Vec<histories::Event>);
    /// Counts operations for the progress, without recording them.
    fn count(&self, _operations: u64) {}
}

/// Follows a search of any of the three kinds.
pub trait SearchObserver: InterleavingObserver + RawObserver + AdminObserver {}

impl<T: InterleavingObserver + RawObserver + AdminObserver> SearchObserver for T {}
