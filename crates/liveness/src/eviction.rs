//! A store that PD keeps leaders off after a fault. PD does that on purpose, so it is no finding,
//! but the store has not recovered.

use serde::{Deserialize, Serialize};

/// An evicted store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Eviction {
    /// The store.
    pub store: u64,
    /// The scheduler that evicts it.
    pub scheduler: String,
    /// PD's `recovery-duration`: the seconds for which the store must first be healthy.
    pub recovery_s: u64,
}

impl Eviction {
    /// An eviction by a scheduler.
    pub fn new(store: u64, scheduler: String, recovery_s: u64) -> Self {
        Self { store, scheduler, recovery_s }
    }

    /// The eviction in one sentence.
    pub fn describe(&self) -> String {
        let Self { store, scheduler, .. } = self;
        format!("store-{store} has not recovered: PD's {scheduler} keeps leaders off it")
    }
}
