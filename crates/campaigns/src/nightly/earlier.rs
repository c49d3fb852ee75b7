//! What earlier nightly runs did, from their journals: their rows, when each step last ran, and
//! whether this binary has passed its self-test.

use super::{
    journal::NightJournal,
    matrix::Tried,
    nights::JOURNAL,
    outcome::{NightRow, RunOutcome, SelfTested, StepReason},
    settings::NightSettings,
    summary::{self, Summary},
    triage::Triaged,
};
use crate::ledger::Build;
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

/// The number of earlier nightly runs that are read.
const NIGHTS_MAX: usize = 400;

/// An earlier nightly run, whether or not it came to its end.
#[derive(Debug, Clone, Default)]
pub struct PastNight {
    /// The name of its directory.
    pub name: String,
    pub began: String,
    pub outcome: RunOutcome,
    pub settings: NightSettings,
    pub rows: Vec<NightRow>,
    pub triage: Vec<Triaged>,
}

impl PastNight {
    /// Reads the folders of nightly runs, which are sorted oldest first.
    pub fn all(nights: &[PathBuf]) -> Vec<Self> {
        Self::all_or_damaged(nights).0
    }

    /// The same, with a sentence about each that has a file which cannot be read.
    pub fn all_or_damaged(nights: &[PathBuf]) -> (Vec<Self>, Vec<String>) {
        let (mut all, mut damaged) = (Vec::new(), Vec::new());
        for folder in &nights[nights.len().saturating_sub(NIGHTS_MAX)..] {
            let (summary, name) = (Summary::read(folder), name_of(folder));
            let is_damaged =
                summary.is_none() && folder.join(summary::FILE).symlink_metadata().is_ok();
            let night = Self::of(folder, summary);
            match &night {
                None => damaged
                    .push(format!("skipped the night {name}: its files are damaged or foreign")),
                Some(_) if is_damaged => {
                    damaged.push(format!(
                        "skipped {name}/{}, which is damaged or foreign",
                        summary::FILE
                    ));
                }
                Some(_) => {}
            }
            all.extend(night);
        }
        (all, damaged)
    }

    /// A killed job's summary can be behind its journal, and earlier releases then wrote none.
    fn of(night: &Path, summary: Option<Summary>) -> Option<Self> {
        let name = name_of(night);
        let journal = || NightJournal::open_quietly(&night.join(JOURNAL));
        let Some(journal) =
            summary.as_ref().is_none_or(|it| it.over.is_none()).then(journal).flatten()
        else {
            let Summary { began, outcome, settings, mut rows, triage, .. } = summary?;
            // They are most of a row's memory, and only their own night reports them.
            for row in &mut rows {
                row.requests = Vec::new();
            }
            return Some(Self { name, began, outcome, settings, rows, triage });
        };
        let rows = journal.rows_so_far();
        let outcome = rows.iter().map(|it| it.outcome).fold(RunOutcome::Unknown, Ord::max);
        let NightJournal { header, triaged: triage, .. } = journal;
        Some(Self { name, began: header.began, outcome, settings: header.settings, rows, triage })
    }
}

/// Returns the name of a night's directory.
pub fn name_of(night: &Path) -> String {
    night.file_name().unwrap_or_default().display().to_string()
}

/// The steps of earlier nightly runs.
#[derive(Debug, Default)]
pub struct Earlier {
    /// The number of runs of each cell.
    pub tried: Tried,
    /// By label: the number of the last nightly run with that step, and its outcome there.
    last: BTreeMap<String, (usize, RunOutcome)>,
    self_tests: Vec<NightRow>,
}

impl Earlier {
    pub fn of(nights: &[PastNight]) -> Self {
        let mut earlier = Self::default();
        for (number, night) in nights.iter().enumerate() {
            for row in night.rows.iter().cloned() {
                if row.never_started {
                    // It says nothing about its plan.
                } else if row.outcome == RunOutcome::Unknown && !row.is_tolerated() {
                    // A step that may hide a failure is due again at once.
                    earlier.last.remove(&row.label);
                } else {
                    earlier.last.insert(row.label.clone(), (number, row.outcome));
                }
                match row.kind {
                    StepReason::Matrix => *earlier.tried.entry(row.label).or_default() += 1,
                    StepReason::SelfTest => earlier.self_tests.push(row),
                    _ => {}
                }
            }
        }
        earlier
    }

    /// Returns the number of the last nightly run that had this step.
    pub fn last_run(&self, label: &str) -> Option<usize> {
        self.last.get(label).map(|it| it.0)
    }

    /// Returns the same, if the step passed there.
    pub fn last_pass(&self, label: &str) -> Option<usize> {
        self.last.get(label).filter(|it| it.1 <= RunOutcome::Known).map(|it| it.0)
    }

    /// Returns a row that stands for the wanted self-test, if the same binary has passed one that is
    /// at least as thorough, and none has failed since.
    pub fn reusable(&self, wanted: &SelfTested) -> Option<NightRow> {
        let all = self.self_tests.iter().rev();
        let (row, _) = all
            .filter_map(|row| Some((row, row.self_tested.as_ref()?)))
            .filter(|(_, tested)| tested.binary == wanted.binary)
            .take_while(|(row, _)| row.outcome == RunOutcome::Valid)
            .find(|(_, tested)| tested.extent >= wanted.extent)?;
        let reasons = vec!["this binary passed it in an earlier nightly run".into()];
        Some(NightRow {
            label: "self-test-1".into(),
            seconds: 0.0,
            ended_after_s: None,
            reasons,
            builds: vec![Build::of_tester()],
            ..row.clone()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::{
        settings::SelfTestExtent::{Quick, Short, Whole},
        summary::tests::row,
    };

    #[test]
    fn only_a_sufficient_and_undisputed_self_test_of_the_same_binary_is_reused() {
        let tested = |binary: &str, extent| SelfTested { binary: binary.into(), extent };
        let night = |outcome| {
            let row = row("self-test-1", StepReason::SelfTest, outcome, None);
            let rows = vec![NightRow { self_tested: Some(tested("a", Quick)), ..row }];
            PastNight { rows, ..PastNight::default() }
        };
        let passed = Earlier::of(&[night(RunOutcome::Valid)]);
        let wanted = [("a", Short), ("a", Quick), ("a", Whole), ("b", Short)];
        let reused = wanted.map(|it| passed.reusable(&tested(it.0, it.1)).is_some());
        assert_eq!(reused, [true, true, false, false]);
        let disputed = Earlier::of(&[RunOutcome::Valid, RunOutcome::Unknown].map(night));
        assert_eq!(disputed.reusable(&tested("a", Short)), None);
    }
}
