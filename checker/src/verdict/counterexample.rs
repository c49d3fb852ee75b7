//! A counterexample as `verdict.json` holds it.

use histories::Event;
use serde::{Deserialize, Serialize};

/// The reason why a key is invalid, in as few operations as possible.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Counterexample {
    /// One sentence that says why no order of the operations explains their answers.
    pub sentence: String,
    /// The event that invoked the operation that the sentence is about, if it is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub about: Option<u64>,
    /// The events of the judged history that invoked the operations, by index, in the order of
    /// invocation.
    pub operations: Vec<u64>,
    /// True if some of the operations may not be needed: the work that minimizing may do was used
    /// up before every one of them was looked at.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub may_be_smaller: bool,
    /// The operations as lanes over time, a line for each client; not to scale. The operation that
    /// the sentence is about is marked (✗).
    pub drawing: Vec<String>,
    /// The longest beginning that can be explained: these operations, in this order. No other
    /// operation can follow them. Empty if there is none, or if the counterexample is too large to
    /// look for it.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub explained: Vec<Explained>,
    /// The operations as a history of their own, which is judged invalid as well. Not part of
    /// `verdict.json`.
    #[serde(skip)]
    pub events: Vec<Event>,
}

/// An operation of the beginning that can be explained.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explained {
    /// The index of the event that invoked the operation.
    pub operation: u64,
    /// The request and its answer, in a few words; for a value that expired, the expiry.
    #[serde(rename = "words")]
    pub label: String,
    /// The key's state after the operation.
    pub state: String,
}
