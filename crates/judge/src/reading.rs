//! [`EventReader`]: the one interface through which checks and measurements see a history.

use evidence::MalformedRecord;
use histories::{Attempt, EventRef};

/// Receives the events of one history, in order.
pub(crate) trait EventReader: Send {
    /// Returns false if the reader needs only the nemesis's events, which are a tiny part of a
    /// history. The caller may then skip the clients' events, but does not have to.
    fn reads_operations(&self) -> bool {
        true
    }

    /// Takes the next event. If it completes an operation, `attempts` are the requests that the
    /// client sent for that operation, provided that it recorded them.
    ///
    /// A history has millions of operations, so avoid allocating for each.
    fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt])
    -> Result<(), MalformedRecord>;
}
