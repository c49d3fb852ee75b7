//! [`Source`]: what gives a search its plans, and learns from their results.
//!
//! A *search* is one invocation of `fuzz`, and a *job* is one of its parallel workers. Plans are
//! random, guided by earlier results, or taken from the sweep. A *sweep* is the default set of
//! tests: *probes* (short runs that each aim at one mechanism) and *rounds* (runs that share a
//! long-lived cluster).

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
    /// Generated from its seed and the search's options alone, so saving those is enough to keep a
    /// failure as a regression test.
    Random { run: u64 },
    /// The plan depends on earlier runs.
    Guided { run: u64 },
    /// A test of the sweep. `label` is its name in the agenda, which schedules those tests.
    Scheduled { label: String, step: Step },
    /// The plan that checks the fix of the known bug with this name.
    Fix(&'static str),
}

/// Yields the plans of a search.
pub(super) trait Source: Send {
    /// Returns the number of jobs, if the source schedules its own tests. Such a source also
    /// enforces the time limit. By default, the search does both.
    fn jobs(&self) -> Option<usize> {
        None
    }

    /// Returns the next plan for `job`, if any. `after` is the time since the search began.
    fn next(&mut self, job: usize, after: Duration) -> Result<Option<Candidate>, CampaignError>;

    /// Notes that a plan's run has ended, with or without a verdict.
    fn ended(&mut self, _candidate: &Candidate, _record: &Record, _took: Duration) {}

    /// Returns the tests that did not run, once the search is over.
    fn take_skipped(&mut self) -> Vec<Skipped> {
        Vec::new()
    }

    /// Gives the source a plan's verdict. May return a sentence to print if the plan failed.
    fn learn(&mut self, _candidate: &Candidate, _judgement: &Verdict) -> Option<String> {
        None
    }

    /// Prints what the search has tested and found. `elapsed` is the sum over all jobs.
    fn conclude(&self, _ledger: &Ledger, tally: &Tally, _elapsed: Duration, _runs_dir: &Path) {
        tally.print_any_bugs();
    }
}
