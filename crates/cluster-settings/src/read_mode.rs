//! The ways in which a leader ensures that it still leads before it answers a read.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A way to ensure leadership for reads.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum ReadMode {
    /// A majority confirms the leader for every round of reads (`ReadIndex`).
    #[default]
    ReadIndex,
    /// A majority confirms the leader once, and for the length of a lease no other can be elected.
    Lease,
}

impl ReadMode {
    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::ReadIndex => "read-index",
            Self::Lease => "lease",
        }
    }
}
