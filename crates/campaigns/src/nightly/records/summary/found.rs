//! The bugs of a nightly run as `summary.json` lists them, each with the last night that showed it.

use crate::{
    ledger::{Bug, Found},
    nightly::records::bugs::{Bugs, Index},
};
use serde::{Deserialize, Serialize};

/// The runs that showed one bug.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Group {
    #[serde(flatten)]
    pub found: Found,
    /// The labels of the runs.
    pub runs: Vec<String>,
    /// The start of the last earlier nightly run that showed it; `None` if it is new.
    pub last_seen: Option<String>,
}

/// Dates the bugs of the night of this name, which the records have counted.
pub fn dated(bugs: &[Bug], records: &Bugs, night: &str) -> Vec<Group> {
    let tonight = Index::of(records.0.values().filter(|bug| bug.shown.last.night == night));
    let group = |Bug { found, runs, .. }: Bug| {
        let record = records.going_by(&found, &tonight);
        Group { last_seen: record.and_then(|record| record.shown.previous.clone()), found, runs }
    };
    let mut groups: Vec<Group> = bugs.iter().cloned().map(group).collect();
    groups.sort_by_key(|it| (it.found.known, it.last_seen.is_some()));
    groups
}
