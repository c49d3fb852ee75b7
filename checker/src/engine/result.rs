//! The result that every engine returns for one key.

use crate::verdict::{DecidedBy, Searched, Undecided};

/// The result of an engine for one key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct KeyResult {
    pub(crate) decision: Decision,
    pub(crate) decided_by: DecidedBy,
    /// Configurations explored.
    pub(crate) explored: u64,
    /// The stretches that needed a search; `None` if none did.
    pub(crate) searched: Option<Searched>,
}

impl KeyResult {
    pub(super) fn new(decision: Decision, decided_by: DecidedBy, explored: u64) -> Self {
        Self { decision, decided_by, explored, searched: None }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Decision {
    Linearizable,
    NotLinearizable,
    /// Undecided, with the limit that was reached.
    Unknown(Undecided),
}
