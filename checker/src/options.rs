//! The options that the caller chooses: the model, the engine, and the budget for a hard key.
//!
//! Nothing in here is measured in seconds: a budget in configurations and bytes gives the same
//! verdict on every machine.

use histories::{Operation, OperationRef};
use serde::{Deserialize, Serialize};

/// The model that the history is checked against.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Model {
    /// Registers with get, put and delete.
    Register,
    /// Registers that can be compared and swapped as well.
    CasRegister,
    /// Every operation; each key is a register of its own.
    #[default]
    Kv,
}

impl Model {
    /// Returns true if the model has an operation.
    pub fn admits(self, operation: OperationRef<'_>) -> bool {
        match operation {
            OperationRef::Get { .. }
            | OperationRef::Put { .. }
            | OperationRef::Delete { .. }
            | OperationRef::Other(Operation::Put { .. }) => true,
            OperationRef::Cas { .. } => self != Self::Register,
            OperationRef::Other(_) => self == Self::Kv,
        }
    }
}

/// The method by which a key is decided.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Engine {
    /// The fastest engine that can decide the key: the near-linear check, else the search.
    #[default]
    Auto,
    /// The near-linear check; a key that it cannot decide is unknown.
    NearLinear,
    /// The general search.
    Search,
    /// The crate porcupine-rs, an independent second opinion.
    Porcupine,
}

/// The most that one key may cost; beyond it the verdict on the key is *unknown*.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Budget {
    /// Steps that a search may take: configurations that it explores, and comparisons of them or
    /// edges between transactions (eight count as one).
    pub configurations: u64,
    /// Bytes that a search may remember configurations in.
    pub bytes: u64,
}

/// The most calls of known outcome that may be open at the same time on a key that is searched.
pub(crate) const OVERLAP_MAX: usize = 1024;

impl Default for Budget {
    fn default() -> Self {
        Self { configurations: 50_000_000, bytes: 1 << 30 }
    }
}

/// All options of the caller.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Options {
    /// The method by which keys are decided.
    pub engine: Engine,
    /// The most that one key may cost.
    pub budget: Budget,
    /// The most invalid keys that get a counterexample; they are the first in the order of their
    /// bytes.
    pub counterexamples_max: u32,
    /// True if transactions must see what had been acknowledged before they began. Snapshot
    /// isolation alone does not promise it; TiKV does. If false, they must still see their own
    /// client's earlier transactions.
    pub real_time: bool,
}

/// The smallest limit on the invalid keys that get findings: enough to see what kinds there are.
const NAMED_MIN: usize = 1_000;

impl Options {
    /// The most invalid keys that get findings; they are the first in the order of their bytes.
    pub(crate) fn named_max(&self) -> usize {
        NAMED_MIN.max(self.counterexamples_max as usize)
    }
}

impl Default for Options {
    fn default() -> Self {
        Self {
            engine: Engine::default(),
            budget: Budget::default(),
            counterexamples_max: 10,
            real_time: true,
        }
    }
}
