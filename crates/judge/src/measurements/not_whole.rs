//! Finds in a history that the cluster was not whole after the faults, or for the load.
//!
//! A process may hang, and nobody can say what a cluster without it would have lost. So this makes
//! the verdict unknown at best.

use evidence::records::ending::Unhealthy;
use histories::EventRef;

/// Finds the event in a history.
#[derive(Debug, Clone, Default)]
pub(crate) struct NotWholeFinder {
    found: Option<Unhealthy>,
}

impl NotWholeFinder {
    /// Takes one event of the history, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        if let Ok(Some(unhealthy)) = evidence::read(event) {
            self.found = Some(unhealthy);
        }
    }

    /// The last finding, or None if the cluster was whole or nobody looked.
    pub fn finish(self) -> Option<Unhealthy> {
        self.found
    }
}
