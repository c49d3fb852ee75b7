//! The pieces of a verdict that no check returns: evidence for anomalies, notes on an imported
//! history, and the counts of a long run's parts. The pipeline or a merge adds them.

use super::servers::Servers;
use crate::{
    json_fields::{IsEmpty, Optional, json_fields},
    measurements::transaction_evidence::Evidence,
};
use histories::import::FilePosition;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Maps the index of an event to its position in the file from which the history was imported.
pub type Places = BTreeMap<u64, FilePosition>;

json_fields! {
    /// What helps a reader to find the cause of wrong data. It never changes the result.
    #[derive(Debug, Clone, Default)]
    pub struct AnomalyEvidence {
        /// What the servers' logs say about the findings.
        pub servers: Servers => Optional("servers"),
        /// Timestamps, stores and MVCC records for the first anomalies of transactions.
        pub transactions: Vec<Evidence> => Optional("transaction-evidence"),
        /// The steps of the Raft fault episodes around the first anomaly. Such an episode is a
        /// short, generated sequence of faults that a proxy applies to Raft messages.
        pub raft_episodes: Vec<Vec<serde_json::Value>> => Optional("raft-episodes"),
    }
}

json_fields! {
    /// What a reader must know about a history that another tool recorded.
    #[derive(Debug, Clone, Default)]
    pub struct ImportNotes {
        /// True if the file has no times, so that the events' times only reflect the order of its
        /// lines.
        pub lacks_times: bool => Optional("lacks-times"),
        /// The number of its reads of `nil`, which assert nothing.
        pub unchecked_reads: Option<u64> => Optional("unchecked-reads"),
        /// What was inferred about the file, each with the flag that overrides it.
        pub assumed: Vec<String> => Optional("assumed"),
        /// What could not be checked, as phrases for the headline of the summary.
        pub unchecked: Vec<String> => Optional("unchecked"),
        /// The places of counterexamples' operations in the file.
        pub places: Places => Optional("places"),
    }
}

/// The parts of a long run, counted by their result. A long run (`--rotate-keys`) is a sequence of
/// parts that each have their own keys and history, and are checked separately.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct PartsJudged {
    /// Parts that are valid by themselves.
    pub valid: u64,
    /// Parts that could not be decided.
    pub unknown: u64,
    /// Parts that failed. The run stops after such a part.
    pub invalid: u64,
}

impl PartsJudged {
    /// The number of all parts.
    pub fn total(self) -> u64 {
        self.valid + self.unknown + self.invalid
    }
}

impl IsEmpty for Servers {
    fn is_empty(&self) -> bool {
        Servers::is_empty(self)
    }
}
