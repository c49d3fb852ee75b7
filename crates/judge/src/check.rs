//! The interface of a check that reads a history's events and then adds to the verdict.

use crate::Assessment;
use histories::EventRef;

/// One check of one history.
pub(crate) trait Check: Send {
    /// Takes the next event. The error says why it is malformed.
    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String>;

    /// Adds its results, and lowers the verdict if it must.
    fn finish(self: Box<Self>, assessment: &mut Assessment);
}
