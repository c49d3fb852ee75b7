//! What a search of any kind asks of its caller. Each kind extends it with its own findings.

use crate::sequence::SequenceRow;

/// Follows a search of any kind, and can end it.
pub trait Observer {
    /// A given episode has run, with these requests and responses.
    fn replayed(&mut self, _sequence: &[SequenceRow]) {}

    /// Returns true if an earlier run of the same search has shown a known bug.
    fn has_seen(&self, _bug: &str) -> bool {
        false
    }

    /// Returns true if the run should end now.
    fn should_stop(&self) -> bool;
}
