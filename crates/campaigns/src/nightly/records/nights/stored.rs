//! [`Stored`]: what a folder of nights has from before a nightly run.

use super::{bug_store::BugStore, past::PastNight};

/// The contents of a folder of nights.
#[derive(Debug, Default)]
pub struct Stored {
    /// The recent nights, oldest first.
    pub past: Vec<PastNight>,
    pub store: BugStore,
    /// A sentence about each file that had to be skipped.
    pub notes: Vec<String>,
}
