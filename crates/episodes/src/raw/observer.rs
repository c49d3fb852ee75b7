//! What a search of raw sequences reports to its caller.

use super::finding::RawFinding;
use crate::Observer;

/// Follows a search of raw sequences.
pub trait RawObserver: Observer {
    /// A finding is new, or has its final sequence and count.
    fn found_raw(&mut self, finding: &RawFinding, is_new: bool);
}
