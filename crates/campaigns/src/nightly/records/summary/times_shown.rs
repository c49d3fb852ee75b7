//! Counts how often each known issue still reproduces.
//!
//! A *known issue* is a bug that the user has declared in the settings, so that it does not fail
//! the run. If it has `shown-by` flags, nightly runs (*nights*) run that test to see whether the
//! bug is still there.

use crate::{
    known::KnownIssue,
    ledger::{Record, RunOutcome, StepReason},
    nightly::settings::NightSettings,
};
use serde::{Deserialize, Serialize};

/// The number of times that a known issue was shown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct TimesShown {
    /// The issue's name.
    pub name: String,
    /// The command of the last run that tried to reproduce it.
    pub command: String,
    /// The number of such runs that either passed or showed the issue.
    pub runs: u64,
    /// The number of these that showed it.
    pub shown: u64,
    /// The beginning of the last night that showed it.
    pub last: Option<String>,
}

/// Returns the counts of each issue whose test has run. `nights` has each night's start time and
/// the results of its steps, oldest first.
pub fn counted(settings: &NightSettings, nights: &[(&str, &[Record])]) -> Vec<TimesShown> {
    let of_issue = |issue: KnownIssue| {
        let label = issue.label();
        let is_its_test = |row: &&Record| row.kind == StepReason::KnownIssue && row.label == label;
        let rows = nights.iter().flat_map(|(began, rows)| rows.iter().map(move |row| (began, row)));
        let rows: Vec<_> = rows.filter(|(_, row)| is_its_test(row)).collect();
        let shows = |row: &Record| row.outcome == RunOutcome::Known;
        let is_decisive = |row: &Record| shows(row) || row.outcome == RunOutcome::Valid;
        Some(TimesShown {
            name: issue.name,
            command: rows.last()?.1.command.clone(),
            runs: rows.iter().filter(|(_, row)| is_decisive(row)).count() as u64,
            shown: rows.iter().filter(|(_, row)| shows(row)).count() as u64,
            last: rows.iter().rfind(|(_, row)| shows(row)).map(|(began, _)| (**began).to_owned()),
        })
    };
    settings.issues().into_iter().filter_map(of_issue).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::records::summary::tests::row;

    #[test]
    fn issues_are_counted_over_all_nights() {
        let issue = KnownIssue { name: "a".into(), ..KnownIssue::default() };
        let settings = NightSettings { known_issues: vec![issue], ..NightSettings::default() };
        let own = |outcome| row("known.a", StepReason::KnownIssue, outcome, Some(0));
        let nights = [
            vec![own(RunOutcome::Known)],
            vec![own(RunOutcome::Valid), row("b", StepReason::Matrix, RunOutcome::Valid, Some(0))],
            vec![own(RunOutcome::Unknown)],
        ];
        let nights: Vec<(&str, &[Record])> =
            ["1", "2", "3"].into_iter().zip(nights.iter().map(Vec::as_slice)).collect();
        let counted = counted(&settings, &nights);
        assert_eq!((counted[0].runs, counted[0].shown), (2, 1));
        assert_eq!(counted[0].last.as_deref(), Some("1"));
    }
}
