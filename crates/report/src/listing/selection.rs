//! [`Selection`]: the events that a listing shows.

use histories::{Key, Process, number_in_file};
use std::ops::RangeInclusive;

const NS_PER_MS: u64 = 1_000_000;

/// The events that are listed. The default selects all.
#[derive(Debug, Clone, Default)]
pub struct Selection {
    /// Only the operations on this key.
    pub key: Option<Key>,
    /// Only the operations of these clients. The faults are listed even if there are none.
    pub clients: Option<Vec<i64>>,
    /// Only the responses and events of this store.
    pub store: Option<u64>,
    /// Only the events in this span of the run's clock.
    pub during_ms: Option<RangeInclusive<u64>>,
}

impl Selection {
    pub(super) fn has_process(&self, process: Process) -> bool {
        match (process, &self.clients) {
            (Process::Client(client), Some(clients)) => clients.contains(&number_in_file(client)),
            _ => true,
        }
    }

    pub(super) fn has_time(&self, at_ns: u64) -> bool {
        self.during_ms.as_ref().is_none_or(|during| during.contains(&(at_ns / NS_PER_MS)))
    }

    pub(super) fn start_ns(&self) -> u64 {
        self.during_ms.as_ref().map_or(0, |during| during.start().saturating_mul(NS_PER_MS))
    }

    pub(super) fn has_only_faults(&self) -> bool {
        self.clients.as_ref().is_some_and(Vec::is_empty) && self.store.is_none()
    }

    /// Returns false if faults are listed only as the context of what was asked for.
    pub(super) fn asks_for_faults(&self) -> bool {
        self.key.is_none() && self.clients.as_ref().map_or(self.store.is_none(), Vec::is_empty)
    }
}
