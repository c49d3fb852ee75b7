//! The three results of a check.

use serde::{Deserialize, Serialize};

/// The validity of a history, or of a key of it. Ordered by priority.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "kebab-case")]
pub enum Validity {
    /// The promise is kept.
    #[default]
    Valid,
    /// Undecided; the reason says why.
    Unknown,
    /// The promise is broken.
    Invalid,
}

impl Validity {
    /// Returns the worse of two validities.
    #[must_use]
    pub fn merge(self, other: Self) -> Self {
        self.max(other)
    }
}

impl std::fmt::Display for Validity {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Valid => "valid",
            Self::Unknown => "unknown",
            Self::Invalid => "invalid",
        })
    }
}
