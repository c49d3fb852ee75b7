//! The result of the checker: [`HistoryVerdict`], which serializes to `verdict.json`, the same bytes on
//! every machine.
//!
//! Pure data. Verdicts merge by priority: invalid over unknown over valid. It does not know how a
//! verdict is reached.

mod anomaly;
mod counterexample;
mod dependency;
mod finding;
mod transactions;
mod validity;

pub use anomaly::AnomalyKind;
pub use counterexample::{Counterexample, Explained};
pub use dependency::{Dependency, DependencyKind};
pub use finding::{CallKind, Content, Finding, FindingKind, FindingRole, OlderState, Participant};
pub(crate) use transactions::FOLLOWED_MAX;
pub use transactions::{Anomalous, Timestamps, TransactionsVerdict};
pub use validity::Validity;

use crate::options::OVERLAP_MAX;
use histories::jsonl::Text;
use serde::{Deserialize, Serialize};

/// The engine that decided a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DecidedBy {
    /// The near-linear check of unique values.
    NearLinear,
    /// The general search.
    Search,
    /// The crate porcupine-rs.
    Porcupine,
}

impl std::fmt::Display for DecidedBy {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::NearLinear => "near-linear",
            Self::Search => "search",
            Self::Porcupine => "porcupine",
        })
    }
}

/// The verdict on a history.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct HistoryVerdict {
    /// The worst validity of everything below.
    pub validity: Validity,
    /// One sentence for each fact that makes the verdict worse than valid, the worst first.
    pub reasons: Vec<String>,
    /// The number of operations in the history.
    pub operations: OperationCounts,
    /// Configurations explored, all keys together.
    pub explored: u64,
    /// Every key, in the order of its bytes.
    pub keys: Vec<KeyVerdict>,
    /// The kinds of anomalies that the invalid keys show, in the order of the keys.
    pub findings: Vec<Finding>,
    /// Every scan, in the order of completion.
    pub key_counts: Vec<KeyCount>,
    /// Answers that contradict themselves, whatever the state was.
    pub contradictions: Vec<Contradiction>,
    /// The transactions, if there are any.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub transactions: Option<TransactionsVerdict>,
}

/// Operations by outcome.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperationCounts {
    /// Answered.
    pub ok: u64,
    /// Certainly without effect.
    pub fail: u64,
    /// Operations of unknown outcome, including those that never returned.
    pub info: u64,
}

/// The verdict on one key.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct KeyVerdict {
    /// The key.
    pub key: Text,
    /// The validity of its calls.
    pub validity: Validity,
    /// The engine that decided.
    pub decided_by: DecidedBy,
    /// Configurations that a search explored, and calls that the near-linear check placed.
    pub explored: u64,
    /// Calls on this key that were judged.
    pub calls: u64,
    /// The stretches that needed a search, if any did.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub searched: Option<Searched>,
    /// The limit that kept the key from being decided, if it is unknown.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub undecided: Option<Undecided>,
    /// The reason why the key is not valid.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reason: Option<String>,
    /// The smallest part of the key's history that is invalid too, if the key is invalid.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub counterexample: Option<Counterexample>,
}

/// The limit that kept a key from being decided. Displayed, it is a sentence without its full stop.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Undecided {
    /// A search took as many steps as its budget has.
    Steps(u64),
    /// A search held as many bytes as its budget has.
    Bytes(u64),
    /// More calls overlap than a search can hold; the number that overlap.
    Overlap(u64),
    /// Values repeat, and only the near-linear check was asked.
    NearLinear,
}

impl std::fmt::Display for Undecided {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let searched = "the search for a linearization";
        match self {
            Self::Steps(steps) => {
                write!(f, "{searched} reached its limit of {steps} steps without a result")
            }
            Self::Bytes(bytes) => write!(
                f,
                "{searched} reached its limit of {bytes} bytes of memory without a result"
            ),
            Self::Overlap(calls) => write!(
                f,
                "{calls} of its operations overlap, more than the search supports ({OVERLAP_MAX})"
            ),
            Self::NearLinear => f.write_str(
                "the near-linear check needs values that are unique or do not overlap in time",
            ),
        }
    }
}

/// The stretches of a key's calls that the near-linear check could not decide. A key's calls are
/// cut into stretches wherever none was open.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Searched {
    /// The number of stretches that were searched.
    pub stretches: u64,
    /// The number of calls in them.
    pub calls: u64,
    /// The stretch that cost most; if the key is unknown, the stretch that exceeded the budget.
    pub hardest: Stretch,
}

/// A stretch of a key's calls, between two moments at which none was open.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stretch {
    /// The time at which the stretch begins, nanoseconds since the run's start.
    pub from_ns: u64,
    /// The time at which it ends, in the same unit.
    pub to_ns: u64,
    /// Calls in it.
    pub calls: u64,
    /// Configurations explored in it.
    pub explored: u64,
}

/// The number of keys that a scan returned, and the bounds of the number that it should have
/// returned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyCount {
    /// The index of the event that invoked the scan.
    pub event: u64,
    /// The invocation of the scan, nanoseconds since the run's start.
    pub invoke_ns: u64,
    /// The return of the scan, in the same unit.
    pub finish_ns: u64,
    /// Keys that it returned.
    pub count: u64,
    /// Keys of the covered range that were there throughout, whatever unknown operations did.
    pub certainly_present: u64,
    /// Keys of the covered range that may have been there.
    pub possibly_present: u64,
    /// Keys certainly present that it did not return: the first ones, and all that no later scan
    /// missed.
    pub missing: Vec<Text>,
    /// The number of further missing keys.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub more_missing: u64,
    /// Keys certainly absent that it returned.
    pub unexpected: Vec<Text>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// An answer that no state explains.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contradiction {
    /// The index of the event that invoked the operation.
    pub event: u64,
    /// The client, by its number in the file.
    pub client: i64,
    /// The return of the operation, nanoseconds since the run's start.
    pub finish_ns: u64,
    /// A sentence that says why the answer is impossible.
    pub sentence: String,
}
