//! The counts of checked keys, and the selection of keys that `verdict.json` lists.

use checker::{DecidedBy, HistoryVerdict, KeyVerdict, Validity};
use serde::{Deserialize, Serialize};

/// Keys, counted by their result.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct KeysJudged {
    /// All keys.
    pub total: u64,
    /// Keys that are not linearizable.
    pub invalid: u64,
    /// Keys that could not be decided.
    pub unknown: u64,
    /// Keys that needed a search.
    pub searched: u64,
}

impl KeysJudged {
    pub(crate) fn of(checked: &HistoryVerdict) -> Self {
        let mut counts = Self::default();
        for key in &checked.keys {
            counts.total += 1;
            counts.invalid += u64::from(key.validity == Validity::Invalid);
            counts.unknown += u64::from(key.validity == Validity::Unknown);
            counts.searched += u64::from(key.searched.is_some());
        }
        counts
    }
}

/// The selection of keys that `verdict.json` lists.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum KeysListed {
    /// Keys that are not valid, and keys that needed a search.
    #[default]
    Remarkable,
    /// Every key.
    All,
    /// No key: only the head of the verdict.
    None,
}

impl KeysListed {
    pub(crate) fn lists(self, key: &KeyVerdict) -> bool {
        let is_plain = key.validity == Validity::Valid
            && key.searched.is_none()
            && key.decided_by == DecidedBy::NearLinear;
        match self {
            Self::Remarkable => !is_plain,
            Self::All => true,
            Self::None => false,
        }
    }
}
