//! [`TestHistory`]: when each test last ran, over all nightly runs (*nights*).
//!
//! Each summary stores the history of the nights before its own, so the next night needs to read
//! only the last few summaries. A test is identified by its *label*, and a *row* is the result of
//! one run.

use crate::{
    ledger::{Record, Role, RunOutcome, StepReason},
    nightly::{records::bugs::KnownBuilds, settings::matrix::Tried},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A test is forgotten once so many nights have not run it.
pub const REMEMBERED_NIGHTS: usize = 400;

/// The tests of some nights, by label, and the builds that they had.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct TestHistory {
    /// The number of nights added so far, which is also the number of the latest.
    nights: usize,
    tests: BTreeMap<String, TestRuns>,
    #[serde(default)]
    pub builds: KnownBuilds,
}

#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
struct TestRuns {
    /// How often it ran as a regular test. Reruns of failures and known issues do not count.
    runs: u64,
    /// The number of the last night that ran it.
    night: usize,
    /// Its outcome in that night. `None` if the result was unknown and may hide a failure: the test
    /// then counts as never run, and is scheduled again soon.
    outcome: Option<RunOutcome>,
}

impl TestHistory {
    /// Adds the rows of the next night.
    pub fn add(&mut self, rows: &[Record]) {
        self.nights = self.nights.saturating_add(1);
        self.builds.add_runs(rows);
        let is_test =
            |row: &&Record| row.kind.is_run() && !matches!(row.step.role, Role::Triage { .. });
        for row in rows.iter().filter(is_test) {
            let test = self.tests.entry(row.label.clone()).or_default();
            if row.kind == StepReason::Matrix {
                test.runs = test.runs.saturating_add(1);
            }
            // A run that never started says nothing about its plan.
            if !row.never_started {
                let may_hide_failure = row.outcome == RunOutcome::Unknown && !row.is_tolerated();
                test.night = self.nights;
                test.outcome = (!may_hide_failure).then_some(row.outcome);
            }
        }
        self.tests.retain(|_, test| self.nights.saturating_sub(test.night) < REMEMBERED_NIGHTS);
    }

    /// Returns how often each label has run as a regular test.
    pub fn tried(&self) -> Tried {
        let tried = self.tests.iter().filter(|(_, test)| test.runs > 0);
        tried.map(|(label, test)| (label.clone(), test.runs)).collect()
    }

    /// Returns the number of the last night that had this step, and its outcome there. Returns
    /// `None` if it has not run, or if that outcome may hide a failure.
    pub fn last_run(&self, label: &str) -> Option<(usize, RunOutcome)> {
        let test = self.tests.get(label)?;
        Some((test.night, test.outcome?))
    }
}
