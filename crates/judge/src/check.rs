//! The interface of a check that reads a history's events and then adds to the verdict.

use crate::{Assessment, interleavings::InterleavingFinder, internals::InternalsFinder};
use histories::{EventRef, Header};

/// One check of one history.
pub(crate) trait Check: Send {
    /// Takes the next event. The error says why it is malformed.
    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String>;

    /// Adds its results, and lowers the verdict if it must.
    fn finish(self: Box<Self>, assessment: &mut Assessment);
}

/// The checks of a history, in the order in which they finish.
pub(crate) fn all(header: &Header) -> Vec<Box<dyn Check>> {
    vec![
        Box::new(InternalsFinder::default()),
        Box::new(InterleavingFinder::of(header)),
        Box::new(liveness::Checker::default()),
    ]
}
