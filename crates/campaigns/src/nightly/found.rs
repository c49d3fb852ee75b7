//! The findings of a nightly run, each with the runs that showed it.
//!
//! In: the rows of this and of earlier nightly runs. Out: one [`Group`] for each distinct bug.

use super::outcome::{Found, NightRow, RunOutcome};
use findings::{Finding, Kind};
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

/// Returns the distinct bugs of a run. The anomalies of one history usually have one cause, so the
/// worst stands for them all, under the run's `headline`.
pub fn of_run(findings: &[Finding], headline: &str) -> Vec<Found> {
    let mut bugs: Vec<&Finding> = findings::bugs(findings).collect();
    bugs.sort_by_key(|it| (it.severity, it.kind != Kind::Episode, it.kind));
    let mut headline = Some(if bugs.iter().any(|it| it.known.is_some()) { "" } else { headline });
    let mut all: Vec<Found> = Vec::new();
    for it in bugs {
        let name = it.known.as_ref().or(it.cause.as_ref());
        let title = match name {
            Some(name) => name,
            None if matches!(it.kind, Kind::Episode | Kind::Crash) => &*it.name,
            None => match headline.take() {
                Some("") => &it.name,
                Some(headline) => headline,
                None => continue,
            },
        };
        let (identity, known) = (name.unwrap_or(&it.identity).clone(), it.known.is_some());
        if !all.iter().any(|it| it.identity == identity && it.known == known) {
            all.push(Found { identity, title: title.into(), reason: it.sentence.clone(), known });
        }
    }
    all
}

/// Groups the findings of these rows, the known ones last. `earlier` has the start and the rows of
/// each earlier nightly run, oldest first.
pub fn groups(rows: &[NightRow], earlier: &[(&str, &[NightRow])]) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    for row in rows {
        for found in of_row(row) {
            let is_same = |it: &Found| it.identity == found.identity && it.known == found.known;
            if let Some(group) = groups.iter_mut().find(|it| is_same(&it.found)) {
                group.runs.push(row.label.clone());
                continue;
            }
            let last =
                earlier.iter().rfind(|it| it.1.iter().flat_map(of_row).any(|it| is_same(&it)));
            let last_seen = last.map(|it| it.0.to_owned());
            groups.push(Group { found, runs: vec![row.label.clone()], last_seen });
        }
    }
    groups.sort_by_key(|it| (it.found.known, it.last_seen.is_some()));
    groups
}

/// A failed row always has a finding, even if an older version wrote it.
fn of_row(row: &NightRow) -> Vec<Found> {
    let mut all = row.findings.clone();
    if row.outcome == RunOutcome::Invalid && all.iter().all(|it| it.known) {
        let (identity, title) = (row.label.clone(), "failed run".into());
        all.push(Found { identity, title, reason: row.reason().into(), known: false });
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::{outcome::StepReason, summary::tests::row};

    #[test]
    fn one_bug_in_two_runs_is_one_finding_and_new_only_once() {
        let failed = |label, kinds: &[Kind]| {
            let found: Vec<_> = kinds.iter().map(|it| Finding::new(*it, "panic", "")).collect();
            let row = row(label, StepReason::Matrix, RunOutcome::Invalid, Some(1));
            NightRow { findings: of_run(&found, "stale reads"), ..row }
        };
        let rows = [
            failed("a", &[Kind::NoOrder, Kind::OldValue]),
            failed("b", &[Kind::OldValue, Kind::Crash]),
        ];
        let all = groups(&rows, &[("Monday", &rows[..1]), ("Tuesday", &[])]);
        let seen: Vec<_> = all
            .iter()
            .map(|it| (&*it.found.title, it.runs.len(), it.last_seen.as_deref()))
            .collect();
        assert_eq!(seen, [("panic", 1, None), ("stale reads", 2, Some("Monday"))]);
    }
}
