//! Handles nightly runs (*nights*) of earlier releases, whose summaries have no history of tests,
//! or one without builds.

use super::past::PastNight;
use crate::nightly::records::summary::history::TestHistory;

/// Returns true if the release that ran a night kept a record for each bug. Those records were
/// introduced together with the history of tests.
pub fn had_records(night: &PastNight) -> bool {
    night.history.is_some()
}

/// Fills in a history's missing builds from `summed_up`, the nights that the history covers.
pub fn complete_history(history: &mut TestHistory, summed_up: &[PastNight]) {
    if history.builds.is_empty() {
        for night in summed_up {
            history.builds.add_runs(&night.rows);
        }
    }
}
