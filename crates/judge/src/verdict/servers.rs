//! [`Servers`]: what the servers' logs say about the findings.

use histories::jsonl::Text;
use serde::{Deserialize, Serialize};

/// The part of the servers in the findings.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Servers {
    /// Every election won in a region under fault before the last finding, in time.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub elected: Vec<Elected>,
    /// Lines of the stores' logs about these regions, in time.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub lines: Vec<SaidLine>,
    /// The stores that gave the answers of findings.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub answered: Vec<Answered>,
}

/// An election that a store won, by its own log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Elected {
    /// The region.
    pub region: u64,
    /// The store.
    pub store: u64,
    /// The term.
    pub term: u64,
    /// The time, nanoseconds since the run's start.
    pub at_ns: u64,
}

/// A line of a store's log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct SaidLine {
    /// The region.
    pub region: u64,
    /// The store.
    pub store: u64,
    /// The time, nanoseconds since the run's start.
    pub at_ns: u64,
    /// The message.
    pub text: Text,
}

/// The store that answered an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Answered {
    /// The client.
    pub client: u64,
    /// The time of the answer, nanoseconds since the run's start.
    pub finish_ns: u64,
    /// The store.
    pub store: u64,
    /// The region.
    pub region: u64,
}

impl Servers {
    /// Returns true if nothing is known.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}
