//! The records of a search of episodes: each finding with its trace, and the totals at the end.
//!
//! An *episode* is a short, generated test case within a run, which can be replayed on its own. A
//! *search* runs many, and a *trace* is what happened in one. An episode is an interleaving of
//! transactions (`Finding`), a sequence of raw requests (`RawFinding`) or a sequence of
//! administrative commands (`AdminFinding`).
//!
//! The crate `episodes` defines the records' contents. The checks evaluate each trace again.

use crate::Record;
use episodes::{
    Finding, Totals,
    admin::{AdminFinding, Trace},
    raw::RawFinding,
};
use serde::{Deserialize, Serialize};

/// The end of a search.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct SearchEnded {
    /// What it covered.
    #[serde(flatten)]
    pub totals: Totals,
    /// Why some episodes were not checked, if the totals do not count them as incomplete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unchecked_because: Option<String>,
}

impl From<Totals> for SearchEnded {
    fn from(totals: Totals) -> Self {
        Self { totals, unchecked_because: None }
    }
}

impl Record for SearchEnded {
    const NAME: &str = "episodes-run";
}

impl Record for Finding {
    const NAME: &str = "episode-failed";
}

impl Record for RawFinding {
    const NAME: &str = "sequence-failed";
}

impl Record for AdminFinding {
    const NAME: &str = "admin-failed";
}

/// The trace of administrative commands. A run with an ordinary workload also records one, if it
/// changes the cluster's settings during its faults.
impl Record for Trace {
    const NAME: &str = "admin";
}
