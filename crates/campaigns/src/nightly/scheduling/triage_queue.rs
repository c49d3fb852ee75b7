//! The order of triage's questions, and the time that they get together.

use super::repeats;
use crate::nightly::{
    records::journal::NightJournal,
    triage::{Question, QuestionKind},
};

/// Triage takes a third of the time limit at most, until rounds only repeat their bugs.
const LIMIT_DIVISOR: u64 = 3;
/// No attempt fits into less.
const TIME_MS_MIN: u64 = 20_000;

/// Returns the question to advance: shrinking last, new bugs first, and then the cheapest.
pub fn first(all: Vec<Question>) -> Option<Question> {
    all.into_iter().min_by_key(|question| {
        let seconds_left = (question.step_seconds * question.steps_left) as u64;
        let is_shrinking = question.kind == QuestionKind::CanBeSmaller;
        (question.is_declared, is_shrinking, !question.is_new_bug, seconds_left)
    })
}

/// Returns the time that is left for triage.
pub fn left_ms(journal: &NightJournal) -> u64 {
    let limit_ms = journal.header.settings.budget.ms;
    let divisor = if repeats::have_begun(&journal.rows) { 1 } else { LIMIT_DIVISOR };
    let spent_s: f64 = journal.triaged.iter().map(|step| step.seconds).sum();
    let left_ms = (limit_ms / divisor).saturating_sub((spent_s * 1e3) as u64);
    if left_ms < TIME_MS_MIN { 0 } else { left_ms }
}
