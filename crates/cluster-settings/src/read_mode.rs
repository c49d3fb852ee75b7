//! The ways in which a leader ensures that it still leads before it answers a read.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How a leader confirms its leadership for reads.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum ReadMode {
    /// A majority confirms the leader for every round of reads (`ReadIndex`).
    #[default]
    ReadIndex,
    /// A majority grants the leader a lease, during which no other leader can be elected.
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
