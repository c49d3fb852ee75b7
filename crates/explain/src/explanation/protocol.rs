//! The part of an explanation that only transactions and change feeds have.

use histories::jsonl::Text;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A smaller timestamp is readable as it is, and could be mistaken for another number in a text.
const NAMED_MIN: u64 = 1_000_000_000;

/// The broken rule of a protocol, and its evidence.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Protocol {
    /// The rule that the example breaks, if the history proves one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<BrokenRule>,
    /// The position of the example among the checker's ranked anomalies.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub anomaly: Option<usize>,
    /// The example's transactions that the anomaly lacks. They are numbered after its own.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub further: Vec<Further>,
    /// The timestamps of the example.
    #[serde(skip_serializing_if = "Timestamps::is_empty")]
    pub timestamps: Timestamps,
    /// The transactions that broke a rule, those of the checker's anomalies first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub wrong_transactions: Vec<WrongTransaction>,
    /// The write of the example that has no commit record, in a sentence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub missing_commit: Option<String>,
    /// The requests that touched the key, if the run recorded them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests: Option<KeyRequests>,
    /// What the subscription did. The last step is the wrong one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub feed: Vec<String>,
}

/// The requests of all clients that touched a key around a failure.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct KeyRequests {
    /// The key.
    pub key: Text,
    /// The most telling requests, in the order in which they were sent.
    pub listed: Vec<ListedRequest>,
    /// The number of those that are left out.
    pub more: u64,
    /// When a lock of the example vanished, if the responses prove that one did.
    pub lock: Option<String>,
}

/// A request to a store.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ListedRequest {
    /// When it was sent.
    pub sent_ns: u64,
    /// When the response arrived, or the client stopped waiting.
    pub ended_ns: u64,
    /// The client that sent it; `None` for the tester's own work, such as GC.
    pub client: Option<u64>,
    /// The transaction that it is about: `T1` is in the example, and `U1` is not.
    pub transaction: String,
    /// The digits of that transaction's start timestamp.
    pub start_ts: String,
    /// What it asked for, such as `commit at ts2`.
    pub action: String,
    /// The store that it went to.
    pub store: u64,
    /// The region that it went to.
    pub region: u64,
    /// Its result, such as `locked by T1`.
    pub result: String,
    /// True if it may have removed the lock that vanished.
    pub is_suspect: bool,
    /// True if a summary shows it.
    pub is_brief: bool,
}

/// A transaction that an explanation adds to an anomaly.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Further {
    /// The index of the event that invoked it.
    pub operation: u64,
    /// Its steps that concern the others.
    pub text: String,
}

/// A rule, and how the example breaks it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct BrokenRule {
    /// A fixed term, such as `write-conflict`.
    pub name: String,
    /// What happened, such as `two conflicting writes both committed`.
    pub statement: String,
    /// The facts of the example that prove it.
    pub evidence: String,
}

/// A transaction whose response broke a rule.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct WrongTransaction {
    /// The index of the event that invoked it.
    pub operation: u64,
    /// The key on which it broke the rule, unless the rule is about timestamps.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub key: Option<Text>,
    /// The statement of the rule.
    pub statement: String,
    /// Another transaction whose response may be the wrong one instead.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub or: Option<u64>,
}

/// Timestamps in ascending order.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Timestamps(pub Vec<Timestamp>);

/// A timestamp, and the name that gives its order.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Timestamp {
    /// `ts1` for the lowest, and so on. Small timestamps are their own names.
    pub name: String,
    /// Its digits, which JavaScript would round as a number.
    pub value: String,
    /// What has it, such as `T1's start-ts`.
    pub of: Vec<String>,
}

impl Timestamps {
    pub(crate) fn of(all: impl IntoIterator<Item = (u64, String)>) -> Self {
        let mut by_value: BTreeMap<u64, Vec<String>> = BTreeMap::new();
        for (value, of) in all {
            by_value.entry(value).or_default().push(of);
        }
        let mut place = 0;
        let named = by_value.into_iter().map(|(value, of)| {
            place += usize::from(value >= NAMED_MIN);
            let name = if place > 0 { format!("ts{place}") } else { value.to_string() };
            Timestamp { name, value: value.to_string(), of }
        });
        Self(named.collect())
    }

    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Those that are shown by their order.
    pub fn named(&self) -> impl Iterator<Item = &Timestamp> {
        self.0.iter().filter(|it| it.name != it.value)
    }

    /// The name of any timestamp: `ts2`, or `ts2+` if it is above that and below the next, or `<ts1`.
    pub fn name(&self, value: u64) -> String {
        let own = |it: &Timestamp| it.value.parse().unwrap_or(u64::MAX);
        match (self.named().take_while(|it| own(it) <= value).last(), self.named().next()) {
            (Some(it), _) if own(it) == value => it.name.clone(),
            (Some(it), _) => format!("{}+", it.name),
            (None, Some(first)) if value >= NAMED_MIN => format!("<{}", first.name),
            (None, _) => value.to_string(),
        }
    }

    /// Returns a text with names in place of these timestamps.
    pub fn shorten(&self, text: &str) -> String {
        let is_end = |it: char| !it.is_ascii_digit();
        let words = text.split_inclusive(is_end).flat_map(|word| {
            let (digits, end) = word.split_at(word.trim_end_matches(is_end).len());
            [self.named().find(|it| it.value == digits).map_or(digits, |it| &it.name), end]
        });
        words.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_keep_the_order_and_replace_only_whole_timestamps() {
        let [low, high] = [2 * NAMED_MIN, 3 * NAMED_MIN];
        let all = Timestamps::of([high, 7, low, high].map(|it| (it, String::new())));
        let names = [7, low - 1, low, low + 1, high, high + 1].map(|it| all.name(it));
        assert_eq!(names, ["7", "<ts1", "ts1", "ts1+", "ts2", "ts2+"]);
        let text = format!("7 at {high}, {low}0 → {low}");
        assert_eq!(all.shorten(&text), format!("7 at ts2, {low}0 → ts1"));
    }
}
