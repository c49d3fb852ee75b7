//! The bugs of a nightly run as `summary.json` lists them, each with the last night that showed it.

use super::outcome::NightRow;
use crate::{
    ExitCodes,
    ledger::{Bug, Found},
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

/// `earlier` has the start and the rows of each earlier nightly run, oldest first.
pub fn dated(bugs: &[Bug], earlier: &[(&str, &[NightRow])], codes: ExitCodes) -> Vec<Group> {
    let group = |Bug { found, runs, .. }: Bug| {
        let shows = |row: &NightRow| row.record(codes).bugs.iter().any(|it| it.is_same_bug(&found));
        let last_seen = earlier.iter().rfind(|it| it.1.iter().any(shows)).map(|it| it.0.to_owned());
        Group { found, runs, last_seen }
    };
    let mut groups: Vec<Group> = bugs.iter().cloned().map(group).collect();
    groups.sort_by_key(|it| (it.found.known, it.last_seen.is_some()));
    groups
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{RunOutcome, tests::record},
        nightly::{
            outcome::StepReason,
            summary::tests::{row, summary},
        },
    };
    use findings::{Finding, Kind};

    #[test]
    fn one_bug_in_two_runs_is_one_finding_and_new_only_once() {
        let failed = |label, kinds: &[Kind]| {
            let found = kinds.iter().map(|it| Finding::new(*it, it.id(), "")).collect();
            let row = row(label, StepReason::Matrix, RunOutcome::Invalid, Some(1));
            NightRow { findings: record(found).bugs, ..row }
        };
        let rows = [
            failed("a", &[Kind::NoOrder, Kind::OldValue]),
            failed("b", &[Kind::OldValue, Kind::Crash]),
        ];
        let earlier = [("Monday", &rows[..1]), ("Tuesday", &[])];
        let all = dated(&summary(rows.to_vec()).tally.bugs, &earlier, ExitCodes::EXAMPLE);
        let seen: Vec<_> = all
            .iter()
            .map(|it| (&*it.found.title, it.runs.len(), it.last_seen.as_deref()))
            .collect();
        assert_eq!(seen, [("crash", 1, None), ("old-value", 2, Some("Monday"))]);
    }
}
