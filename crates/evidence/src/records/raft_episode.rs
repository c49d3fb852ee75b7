//! The record that marks the beginning of an episode of Raft faults.
//!
//! Such an *episode* is a short, generated list of steps on one key range, which interfere with its
//! Raft messages or change its regions. Anomalies are found only after the run, so these records
//! are needed to show which steps preceded one.

use crate::Record;
use histories::jsonl::Text;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// An episode in the key range `[start, end)`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RaftEpisode {
    /// The first key of the range.
    pub start: Text,
    /// The key after the range.
    pub end: Text,
    /// The steps, as a plan stores them.
    pub steps: Vec<Value>,
}

impl Record for RaftEpisode {
    const NAME: &str = "raft-episode";
}

impl RaftEpisode {
    /// An episode with these steps of a plan.
    pub fn new((start, end): (Text, Text), steps: &[impl Serialize]) -> Self {
        let steps = steps.iter().filter_map(|step| serde_json::to_value(step).ok()).collect();
        Self { start, end, steps }
    }
}

/// Returns the steps of an episode in one line, such as `split; wait 10`.
pub fn described(steps: &[impl Serialize]) -> String {
    steps.iter().map(without_punctuation).collect::<Vec<_>>().join("; ")
}

fn without_punctuation(step: &impl Serialize) -> String {
    let json = serde_json::to_string(step).unwrap_or_default();
    let words = json.split(['{', '}', '[', ']', '"', ',', ':']);
    words.filter(|word| !["", "action", "messages"].contains(word)).collect::<Vec<_>>().join(" ")
}
