//! [`Earlier`]: when each test last ran, and whether this binary has passed its self-test.
//!
//! The scheduler uses this to prefer neglected tests, and to skip the self-test, which checks that
//! the tester detects its injected defects. A *label* is a test's name, and a *row* is its stored
//! result. A `TestHistory` has the last outcome of each test, and no operations.

use super::{migrate, past::PastNight};
use crate::{
    ledger::{Build, Record, RunOutcome, SelfTested, StepReason},
    nightly::{records::summary::history::TestHistory, settings::matrix::Tried},
};

/// The steps of earlier nightly runs.
#[derive(Debug, Default)]
pub struct Earlier {
    /// How often each test has run, by label.
    pub tried: Tried,
    pub history: TestHistory,
    self_tests: Vec<Record>,
}

impl Earlier {
    /// Collects the history of these nightly runs, which must be ordered oldest first.
    pub fn of(nights: &[PastNight]) -> Self {
        // A stored history covers only the nights before its own. So take the newest one, and add
        // the rows of its night and of all later ones.
        let last_with_history = nights.iter().rposition(|night| night.history.is_some());
        let mut history =
            last_with_history.and_then(|place| nights[place].history.clone()).unwrap_or_default();
        let (summed_up, later) = nights.split_at(last_with_history.unwrap_or_default());
        // An old format of the stored history lacks some of what those rows have.
        migrate::complete_history(&mut history, summed_up);
        for night in later {
            history.add(&night.rows);
        }
        let tried = history.tried();
        let rows = nights.iter().flat_map(|night| &night.rows);
        let self_tests = rows.filter(|row| row.kind == StepReason::SelfTest).cloned().collect();
        Self { tried, history, self_tests }
    }

    /// Returns the number of the last nightly run that had this test. A run that may hide a failure
    /// does not count.
    pub fn last_run(&self, label: &str) -> Option<usize> {
        self.history.last_run(label).map(|(night, _)| night)
    }

    /// Like `last_run`, but returns `None` unless that run passed or showed only known bugs.
    pub fn last_pass(&self, label: &str) -> Option<usize> {
        let (night, outcome) = self.history.last_run(label)?;
        (outcome <= RunOutcome::Known).then_some(night)
    }

    /// Returns a row that stands for the wanted self-test, if the same binary has passed one that is
    /// at least as thorough, and every one since.
    pub fn reusable(&self, wanted: &SelfTested) -> Option<Record> {
        let newest_first = self.self_tests.iter().rev();
        let (row, _) = newest_first
            .filter_map(|row| Some((row, row.self_tested.as_ref()?)))
            .filter(|(_, tested)| tested.binary == wanted.binary)
            .take_while(|(row, _)| row.outcome == RunOutcome::Valid)
            .find(|(_, tested)| tested.extent >= wanted.extent)?;
        let reasons = vec!["this binary passed it in an earlier nightly run".into()];
        Some(Record {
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
    use crate::{
        ledger::SelfTestExtent::{Quick, Short, Whole},
        nightly::records::summary::tests::row,
    };

    #[test]
    fn only_a_sufficient_and_undisputed_self_test_of_the_same_binary_is_reused() {
        let tested = |binary: &str, extent| SelfTested { binary: binary.into(), extent };
        let night = |outcome| {
            let row = row("self-test-1", StepReason::SelfTest, outcome, None);
            let rows = vec![Record { self_tested: Some(tested("a", Quick)), ..row }];
            PastNight { rows, ..PastNight::default() }
        };
        let passed = Earlier::of(&[night(RunOutcome::Valid)]);
        let wanted = [("a", Short), ("a", Quick), ("a", Whole), ("b", Short)];
        let reused =
            wanted.map(|(binary, extent)| passed.reusable(&tested(binary, extent)).is_some());
        assert_eq!(reused, [true, true, false, false]);
        let disputed = Earlier::of(&[RunOutcome::Valid, RunOutcome::Unknown].map(night));
        assert_eq!(disputed.reusable(&tested("a", Short)), None);
    }
}
