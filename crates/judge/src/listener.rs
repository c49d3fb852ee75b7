//! [`Listener`]: lets a page or a listing share the reading of a history with its check.

use checker::History;
use histories::{Attempt, EventRef, Source};

/// Sees a history while it is checked. It has no influence on the verdict.
pub trait Listener: Send {
    /// Called once the history is open.
    fn begin(&mut self, source: &Source);

    /// Takes each event once, in order, with the requests that its client recorded.
    fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]);

    /// Returns true while it counts on [`Calls::All`], so that the checker must forget none.
    fn needs_calls(&self) -> bool {
        false
    }

    /// Called after the last event, unless the history was rejected.
    fn end(&mut self, calls: Calls);
}

/// The calls that the checker still holds when it has finished.
#[derive(Debug, Default)]
pub enum Calls {
    /// All calls on every key that was checked.
    All(History),
    /// All calls on the invalid keys and on some others, which were read again for explanations.
    OfInvalidKeys(History),
    /// None, because they were too many to hold.
    #[default]
    Forgotten,
}

impl Calls {
    /// Keeps the calls of a complete history. Its transactions have no traces, and may be large.
    pub(crate) fn of_all_keys(history: History) -> Self {
        Self::All(if history.key_count() > 0 { history } else { History::default() })
    }

    /// Returns the calls, unless they were forgotten.
    pub fn history(&self) -> Option<&History> {
        match self {
            Self::All(history) | Self::OfInvalidKeys(history) => Some(history),
            Self::Forgotten => None,
        }
    }
}

/// The listener of a caller that only wants the verdict.
impl Listener for () {
    fn begin(&mut self, _: &Source) {}

    fn observe(&mut self, _: EventRef<'_>, _: &[Attempt]) {}

    fn end(&mut self, _: Calls) {}
}
