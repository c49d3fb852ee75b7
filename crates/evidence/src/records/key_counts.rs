//! The result of counting a run's keys.
//!
//! After healing, a raw workload counts its keys, puts one more, and counts again, to detect lost
//! keys. The result has no events of its own: the scans that count are ordinary operations of the
//! history, and the checks derive it from them.

use serde::{Deserialize, Serialize};

/// The two counts of a run. A count that did not finish is `None`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct KeyCounts {
    /// The count before the extra put.
    pub before: Option<u64>,
    /// The count after the extra put.
    pub after: Option<u64>,
}
