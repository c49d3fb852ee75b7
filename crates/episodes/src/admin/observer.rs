//! What a search of administration reports to its caller, and asks of it.

use super::{
    finding::AdminFinding,
    orders::{NotGiven, Order, OrderedStores},
    trace::Trace,
};
use crate::Observer;

/// Follows a search of administration.
pub trait AdminObserver: Observer {
    /// A finding is new, or has its final episode and count.
    fn found_admin(&mut self, _finding: &AdminFinding, _is_new: bool) {}

    /// An episode has run.
    fn administered(&mut self, _trace: &Trace) {}

    /// Waits until PD has acted on an order. Returns false if it has not.
    fn audit(&mut self, _order: Order, _given: Result<OrderedStores, NotGiven>) -> bool {
        false
    }
}
