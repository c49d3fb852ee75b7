//! [`Stored`]: what earlier nightly runs (*nights*) left in their common folder.

use super::{bug_store::BugStore, past::PastNight};

/// The contents of a folder of nights.
#[derive(Debug, Default)]
pub struct Stored {
    /// The recent nights, oldest first.
    pub past: Vec<PastNight>,
    /// The record of each bug, also of those that only older nights showed.
    pub store: BugStore,
    /// A sentence about each file that had to be skipped.
    pub notes: Vec<String>,
}
