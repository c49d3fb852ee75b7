//! The verdict on transactions, as it stands in `verdict.json`.
//!
//! Pure data.

use serde::{Deserialize, Serialize};

use super::Undecided;
use super::anomaly::AnomalyKind;
use super::counterexample::Counterexample;
use super::dependency::Dependency;
use super::validity::Validity;
use crate::lanes::Drawn;

/// The largest number of transactions that a person can follow.
pub(crate) const FOLLOWED_MAX: usize = 6;

/// The verdict on the transactions of a history.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct TransactionsVerdict {
    /// The validity of all of them together.
    pub validity: Validity,
    /// Transactions that committed, those of unknown outcome that were seen among them.
    pub committed: u64,
    /// The keys that they read and wrote.
    pub keys: u64,
    /// True if they had to see what had been acknowledged before they began.
    pub real_time: bool,
    /// The worth of the timestamps.
    pub timestamps: Timestamps,
    /// The anomalies, the gravest first; each with its smallest part of the history.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub anomalies: Vec<Anomalous>,
    /// The number of further anomalies, which are not explained.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub more: u64,
    /// Anomalies that snapshot isolation allows.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub allowed: Vec<Anomalous>,
    /// The reason why it could not be decided, if it could not.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub undecided: Option<String>,
    /// The part of the budget that the search for an order exhausted, if it did.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub limit: Option<Undecided>,
}

impl TransactionsVerdict {
    /// The anomalies as people are told of them: the gravest first, but those that take many
    /// transactions to show last, or more than could be found out.
    pub fn ranked(&self) -> Vec<&Anomalous> {
        let mut ranked: Vec<&Anomalous> = self.anomalies.iter().collect();
        ranked.sort_by_key(|it| {
            let shown = &it.counterexample;
            shown.may_be_smaller || shown.operations.len() > FOLLOWED_MAX
        });
        ranked
    }

    /// Returns the title of an anomaly. If real time was not checked, only the order within each
    /// session can have been violated.
    pub fn title(&self, kind: AnomalyKind) -> String {
        match kind {
            AnomalyKind::RealTime if !self.real_time => "session order violation".into(),
            _ => kind.to_string(),
        }
    }

    /// One sentence for each fact that makes the verdict worse than valid.
    pub(crate) fn reasons(&self) -> Vec<String> {
        let said =
            |it: &Anomalous| format!("{}: {}", self.title(it.kind), it.counterexample.sentence);
        let more = (self.more > 0).then(|| format!("and {} more transaction anomalies", self.more));
        self.ranked().into_iter().map(said).chain(more).chain(self.undecided.clone()).collect()
    }
}

/// An anomaly, and the smallest part of the history that shows it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Anomalous {
    /// Its name.
    pub kind: AnomalyKind,
    /// The transactions that show it.
    pub counterexample: Counterexample,
    /// The transactions of the counterexample, T1 first, for drawing them again. Not part of
    /// `verdict.json`.
    #[serde(skip)]
    pub drawn: Vec<Drawn>,
    /// The dependency cycle among them, each edge leading to the next; empty if it is not a cycle.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub cycle: Vec<Dependency>,
}

/// The worth of a history's timestamps.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Timestamps {
    /// There are none.
    #[default]
    Absent,
    /// They explain what was seen.
    Right,
    /// The answers have an order, but not theirs.
    #[serde(rename = "wrong")]
    Violated,
    /// The verdict is that of the history without them: it is wrong anyway, or they left it undecided.
    Unused,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks so")]
fn is_zero(number: &u64) -> bool {
    *number == 0
}
