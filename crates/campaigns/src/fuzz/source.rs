//! [`Source`]: what gives a search its plans, and learns from their results.

use crate::{
    CampaignError,
    ledger::{Ledger, Record, Skipped, Step, Tally},
};
use judge::Verdict;
use plan::Plan;
use std::{path::Path, time::Duration};

/// A plan and where it comes from.
pub(super) struct Candidate {
    pub label: Label,
    pub seed: u64,
    pub plan: Plan,
}

/// The origin of a plan.
#[derive(Debug, Clone)]
pub(super) enum Label {
    /// The seed and the space give the plan, so a failure can be kept as a regression.
    Random { run: u64 },
    /// The plan depends on earlier runs.
    Guided { run: u64 },
    /// A step of the sweep, with its label on the agenda.
    Scheduled { label: String, step: Step },
    /// The plan of a bug that was declared fixed.
    Fix(&'static str),
}

/// Yields the plans of a search.
pub(super) trait Source: Send {
    /// Returns its number of jobs, if it has an agenda. That also keeps the time limit.
    fn jobs(&self) -> Option<usize> {
        None
    }

    /// Returns the next plan of a job, at this time since the search began.
    fn next(&mut self, job: usize, after: Duration) -> Result<Option<Candidate>, CampaignError>;

    /// Notes that a plan's run has ended, with or without a verdict.
    fn ended(&mut self, _candidate: &Candidate, _record: &Record, _took: Duration) {}

    /// Returns the steps that did not run.
    fn take_skipped(&mut self) -> Vec<Skipped> {
        Vec::new()
    }

    /// Takes the result of a plan. Returns a sentence to print if the plan failed.
    fn learn(&mut self, _candidate: &Candidate, _judgement: &Verdict) -> Option<String> {
        None
    }

    /// Prints what the search has tested and found. `elapsed` is the sum over all jobs.
    fn conclude(&self, _ledger: &Ledger, tally: &Tally, _elapsed: Duration, _runs_dir: &Path) {
        tally.print_any_bugs();
    }
}
