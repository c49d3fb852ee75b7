//! The result of counting a run's keys.
//!
//! It has no events of its own. The scans that count are operations, from which the checks derive it
//! again.

use serde::{Deserialize, Serialize};

/// The two counts of a run, as far as they were completed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct KeyCounts {
    /// The count before the extra put.
    pub before: Option<u64>,
    /// The count after the extra put.
    pub after: Option<u64>,
}
