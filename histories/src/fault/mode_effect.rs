//! The record of how often a requested mode of a run, such as a lie or a read mode, took effect.
//!
//! A run writes one `mode-effect` observation per mode at its end.

use super::{FaultEvent, field};
use serde::{Deserialize, Serialize};

/// The number of times that a requested mode took effect.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ModeEffect {
    /// The mode as the user requested it: `--lie stale-read`, `--replica-read`.
    pub name: String,
    /// The number of times it took effect.
    pub times: u64,
    /// The number of tries, if they were counted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub tries: Option<u64>,
}

impl ModeEffect {
    /// Reads the record. An unreadable count is zero, so that it cannot make a run valid.
    pub fn read(event: &FaultEvent) -> Self {
        Self {
            name: event.get(field::NAME).unwrap_or_else(|| "a requested mode".into()),
            times: event.get(field::TIMES).unwrap_or_default(),
            tries: event.get(field::TRIES),
        }
    }
}
