//! What the nights of earlier releases did not hand on to later ones.

use super::past::PastNight;
use crate::nightly::records::summary::history::TestHistory;

/// Returns true if a night's release kept records of bugs. They came with the history of tests.
pub fn had_records(night: &PastNight) -> bool {
    night.history.is_some()
}

/// Gives a history the builds of the nights that it sums up, if its release did not store them.
pub fn complete_history(history: &mut TestHistory, summed_up: &[PastNight]) {
    if history.builds.is_empty() {
        for night in summed_up {
            history.builds.add_runs(&night.rows);
        }
    }
}
