//! [`EventReader`]: the one interface through which checks and measurements see a history.

use evidence::MalformedRecord;
use histories::{Attempt, EventRef};

/// Receives the events of one history, in order.
pub(crate) trait EventReader: Send {
    /// Returns false if it needs only the nemesis's events, which are a tiny part of a history. It
    /// may then be spared the others.
    fn reads_operations(&self) -> bool {
        true
    }

    /// Takes the next event. `attempts` are the requests behind a completion, if the client recorded
    /// them. A history has millions of operations, so avoid allocating for those.
    fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt])
    -> Result<(), MalformedRecord>;
}
