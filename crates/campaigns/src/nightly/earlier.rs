//! What earlier nightly runs did, from their journals: when each step last ran, and whether this
//! binary has passed its self-test.

use super::{
    journal::ended_rows,
    matrix::Tried,
    nights::JOURNAL,
    outcome::{NightRow, RunOutcome, SelfTested, StepReason},
};
use std::{collections::BTreeMap, path::PathBuf};

/// The number of earlier nightly runs that are read.
const NIGHTS_MAX: usize = 400;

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
    /// Reads the folders of nightly runs, which are sorted oldest first.
    pub fn read(nights: &[PathBuf]) -> Self {
        let recent = &nights[nights.len().saturating_sub(NIGHTS_MAX)..];
        Self::of(recent.iter().map(|night| ended_rows(&night.join(JOURNAL))))
    }

    pub fn of(nights: impl IntoIterator<Item = Vec<NightRow>>) -> Self {
        let mut earlier = Self::default();
        for (number, rows) in nights.into_iter().enumerate() {
            for row in rows {
                if row.outcome == RunOutcome::Unknown && !row.is_tolerated() {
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
            vec![NightRow { self_tested: Some(tested("a", Quick)), ..row }]
        };
        let passed = Earlier::of([night(RunOutcome::Valid)]);
        let wanted = [("a", Short), ("a", Quick), ("a", Whole), ("b", Short)];
        let reused = wanted.map(|it| passed.reusable(&tested(it.0, it.1)).is_some());
        assert_eq!(reused, [true, true, false, false]);
        let disputed = Earlier::of([RunOutcome::Valid, RunOutcome::Unknown].map(night));
        assert_eq!(disputed.reusable(&tested("a", Short)), None);
    }
}
