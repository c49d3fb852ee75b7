//! The events that observers would record if the run ended now.
//!
//! An outage is recorded when it ends, and a report at the end of the run. `--fail-fast` cannot wait
//! for either.

use histories::{Key, What};
use parking_lot::Mutex;
use std::{collections::BTreeMap, sync::OnceLock};

/// What a preview is about.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Source {
    /// The outage of the region with this key.
    Outage(Key),
    Client,
    RaftFaults,
    ReadPaths,
}

/// The latest preview of each source, if `--fail-fast` reads them.
#[derive(Debug, Default)]
pub struct Previews(OnceLock<Mutex<BTreeMap<Source, Vec<What>>>>);

impl Previews {
    pub fn enable(&self) {
        self.0.get_or_init(Mutex::default);
    }

    /// Replaces a source's preview.
    pub fn set<I: IntoIterator<Item = What>>(&self, source: &Source, events: impl FnOnce() -> I) {
        let Some(all) = self.0.get() else { return };
        let events = Vec::from_iter(events());
        all.lock().insert(source.clone(), events);
    }

    pub fn all(&self) -> Vec<What> {
        let Some(all) = self.0.get() else { return Vec::new() };
        all.lock().values().flatten().cloned().collect()
    }
}
