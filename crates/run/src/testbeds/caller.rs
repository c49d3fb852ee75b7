//! What a testbed needs of the run that calls it: a history, and an observer of the search.
//!
//! A *testbed* executes episodes on a cluster. An *episode* is a short, generated test case within
//! a run, which can be replayed on its own. A *search* runs many of them.

use episodes::{InterleavingObserver, admin::AdminObserver, raw::RawObserver};

/// The history of a run.
pub trait History {
    /// Returns the current time on the history's clock, in nanoseconds.
    fn now_ns(&self) -> u64;
    /// Appends operations.
    fn record(&self, events: Vec<histories::Event>);
    /// Counts operations for the progress display, without recording them.
    fn count(&self, _operations: u64) {}
}

/// Receives the progress of a search of any kind: interleavings of transactions, sequences of raw
/// requests, or administrative commands.
pub trait SearchObserver: InterleavingObserver + RawObserver + AdminObserver {}

impl<T: InterleavingObserver + RawObserver + AdminObserver> SearchObserver for T {}
