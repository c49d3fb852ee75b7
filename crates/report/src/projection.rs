//! Foresees whether what is kept of a history will fit, so that a long one does not fill memory first.

use histories::{EventRef, jsonl::Position};

/// The number of events between two estimates.
const EVENTS_PER_ESTIMATE: u64 = 1 << 16;

/// Returns true if an amount that grows with a history is on course to exceed a limit clearly.
pub fn exceeds(amount: u64, limit: u64, event: EventRef<'_>, position: &Position) -> bool {
    if !(event.index + 1).is_multiple_of(EVENTS_PER_ESTIMATE) {
        return false;
    }
    let Some(length) = position.length() else { return false };
    amount as f64 * length as f64 > 1.25 * limit as f64 * position.read() as f64
}
