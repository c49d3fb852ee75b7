//! [`Question`]: something that triage can still find out about one bug, and what that costs.
//!
//! The scheduler lists them with [`Triage::open_questions`](super::Triage::open_questions), and
//! lets [`Triage::advance`](super::Triage::advance) make one *step* on the one that it chooses. A
//! step is one attempt at a plan, or a few minutes of shrinking. Each step is recorded as it ends. It
//! brings its question nearer to an answer or ends it for tonight, so the list runs empty.

use super::{
    Case, Open, Work,
    cases::worked_seconds,
    shrinking::{CONFIRMING_RUNS, SEARCH_TIME},
};
use crate::nightly::{
    records::bugs::{QuestionKind, State},
    settings::Origin,
};

/// The time to start, heal and check a cluster, until a step has measured it.
const OVERHEAD_SECONDS: f64 = 10.0;

/// An open question about one bug on one target.
#[derive(Debug, Clone, PartialEq)]
pub struct Question {
    /// The bug's key.
    pub bug: String,
    /// The bug's title, for the progress line.
    pub title: String,
    /// The target in tonight's settings.
    pub target: Origin,
    pub kind: QuestionKind,
    /// True if the bug first showed tonight, or came back tonight.
    pub is_new_bug: bool,
    /// True if the user has declared it as a known issue, so that it does not fail the job.
    pub is_declared: bool,
    /// The time of one step: that of the last one tonight, or else an estimate from its plan.
    pub step_seconds: f64,
    /// The expected number of steps until it is answered. It is at least 1.
    pub steps_left: f64,
}

impl Question {
    pub(super) fn of(case: &Case, open: Open) -> Self {
        let bug = &case.bug;
        let step_seconds = match open.work {
            Work::Search => {
                SEARCH_TIME.as_secs_f64() + f64::from(CONFIRMING_RUNS) * run_seconds(case)
            }
            _ => measured_seconds(case, open.kind).unwrap_or_else(|| run_seconds(case)),
        };
        Self {
            bug: bug.key.clone(),
            title: bug.shown.found.title.clone(),
            target: case.origin.clone(),
            kind: open.kind,
            is_new_bug: matches!(bug.state(&case.night), State::New | State::Back),
            is_declared: bug.shown.found.is_declared(),
            step_seconds,
            steps_left: (open.runs_left / runs_per_step(case, open.kind)).max(1.0),
        }
    }
}

/// Returns the time of the question's last step, if that was a single attempt.
fn measured_seconds(case: &Case, kind: QuestionKind) -> Option<f64> {
    let last = case.steps_of(kind).next_back()?;
    (last.tries <= 1).then_some(last.seconds)
}

/// Returns how many runs the question's last step has added. An episode runs many times in one.
fn runs_per_step(case: &Case, kind: QuestionKind) -> f64 {
    let mut steps = case.steps_of(kind).rev();
    let Some(last) = steps.next().filter(|step| step.tries <= 1) else { return 1.0 };
    // The baseline's counts are totals.
    let before = steps.next().and_then(|step| step.baseline.as_ref());
    let added = match last.baseline.as_ref().zip(before) {
        Some((now, before)) => now.runs.valid.saturating_sub(before.runs.valid),
        None => last.rechecked.valid,
    };
    added.max(1).into()
}

/// Estimates the time of a run of the bug's reproducer, or else of its candidates.
fn run_seconds(case: &Case) -> f64 {
    let of_reproducer = case.bug.last_reproduced().map(|report| report.seconds);
    let candidates = case.bug.follow_up.candidates.iter();
    let of_candidate = candidates.map(|candidate| candidate.seconds).reduce(f64::min);
    let of_row = case.rows.first().map(|row| worked_seconds(row) + OVERHEAD_SECONDS);
    of_reproducer.or(of_candidate).or(of_row).unwrap_or(OVERHEAD_SECONDS).max(1.0)
}
