//! The header of a history that holds only a counterexample from another history.
//!
//! A *counterexample* is a few operations that are enough to show a violation.

use histories::import::FilePosition;
use serde::Serialize;
use serde_json::Value;

/// Where a counterexample comes from. It is for people: no check reads it.
#[derive(Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct CounterexampleHeader<'a> {
    /// The key that is not linearizable, or the anomaly of transactions that the operations show.
    pub counterexample_of: &'a str,
    /// What is wrong, in a sentence.
    pub why: &'a str,
    /// The indexes of its operations in the original history.
    pub original_events: &'a [u64],
    /// True if minimization ran out of budget, so that fewer operations may be enough.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub may_be_smaller: bool,
    /// The positions of its operations in the imported file. Empty if the history was not imported.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub original_places: Vec<&'a FilePosition>,
}

impl CounterexampleHeader<'_> {
    /// Returns the header as a history stores it.
    pub fn to_stored(&self) -> histories::Header {
        match serde_json::to_value(self) {
            Ok(Value::Object(fields)) => histories::Header { fields },
            _ => unreachable!("a struct of texts and numbers is an object"),
        }
    }
}
