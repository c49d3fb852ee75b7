//! Describes triage's open questions as candidates for the agenda. Pure.
//!
//! *Triage* asks of each bug whether it recurs, whether the baseline has it, whether it is fixed, and
//! whether its reproducer can be smaller. The first two are its *basic* questions. A *step* is one
//! piece of work on a question.
//!
//! Nothing is made smaller while a basic question is open, and an earlier bug waits for those of a
//! new one. A question that has had ten minutes holds up no other.

use crate::{
    agenda::{Candidate, Need, Purpose},
    nightly::{
        records::{bugs::Triaged, folders::name_of, results::Results},
        settings::Origin,
        triage::{Question, QuestionKind},
    },
};

/// The time for which others wait for a basic question.
pub const PATIENCE_MS: u64 = 600_000;
/// The counts of an unanswered question are printed and carried over, so this much work always tells
/// the user something.
const COST_MS_MAX: u64 = 180_000;

/// A step that triage has made tonight.
#[derive(Debug, Clone)]
pub struct MadeStep {
    /// The key of its bug, and the number of its target.
    pub bug: String,
    pub target: usize,
    pub kind: QuestionKind,
    pub purpose: Purpose,
    pub took_ms: u64,
}

/// Returns the steps in tonight's journal.
pub fn made_steps(results: &Results) -> Vec<MadeStep> {
    let night = name_of(&results.folder);
    let settings = &results.journal.header.settings;
    let step = |result: &Triaged| {
        let kind = result.question?;
        let bug = results.store.bugs.0.get(&result.key)?;
        let is_new_bug = bug.first.night == night || bug.returned.as_ref() == Some(&night);
        Some(MadeStep {
            bug: result.key.clone(),
            target: Origin::named(settings, &result.target).number,
            kind,
            purpose: purpose(kind, is_new_bug, bug.shown.found.is_declared()),
            took_ms: milliseconds(result.seconds),
        })
    };
    results.journal.triaged.iter().filter_map(step).collect()
}

/// Returns the questions that need not wait for another, and a candidate for each.
///
/// In a queue, the question leads that would be answered with the least time in all. So one is
/// finished before the next begins, unless it takes longer than expected. Other jobs are making a
/// step on each of the `running` questions, and a bug gets one step at a time.
pub fn candidates(
    mut open: Vec<Question>,
    made: &[MadeStep],
    running: &[&Question],
    left_ms: u64,
) -> (Vec<Question>, Vec<Candidate>) {
    let expected = running.iter().copied().map(expected_step);
    let steps: &[MadeStep] = &made.iter().cloned().chain(expected).collect::<Vec<_>>();
    let holds_up_others = |question: &&Question| {
        let fits = milliseconds(question.step_seconds) <= left_ms;
        let is_urgent = is_basic(question.kind) && !question.is_declared;
        is_urgent && fits && own_ms(question, steps) < PATIENCE_MS
    };
    let ahead: Vec<Purpose> = open.iter().filter(holds_up_others).map(purpose_of).collect();
    open.retain(|question| running.iter().all(|other| other.bug != question.bug));
    open.retain(|question| match purpose_of(question) {
        Purpose::Shrinking => ahead.is_empty(),
        Purpose::OldBug => needs_verdict(question, steps) || !ahead.contains(&Purpose::NewBug),
        _ => true,
    });
    open.sort_by_cached_key(|question| {
        let total_ms = own_ms(question, steps).saturating_add(answer_ms(question));
        (!needs_verdict(question, steps), total_ms)
    });
    let candidates = open.iter().map(|question| candidate(question, steps)).collect();
    (open, candidates)
}

/// Returns the next step on a question, as if it had taken its expected time.
pub fn expected_step(question: &Question) -> MadeStep {
    MadeStep {
        bug: question.bug.clone(),
        target: question.target.number,
        kind: question.kind,
        purpose: purpose_of(question),
        took_ms: milliseconds(question.step_seconds),
    }
}

fn candidate(question: &Question, steps: &[MadeStep]) -> Candidate {
    let purpose = purpose_of(question);
    let spent_ms = match purpose.queue() {
        Some(queue) => sum_ms(steps, |step| step.purpose == queue),
        None => own_ms(question, steps),
    };
    let step_ms = milliseconds(question.step_seconds);
    let mut candidate = Candidate::new(purpose, spent_ms, step_ms);
    if needs_verdict(question, steps) {
        candidate.need = Need::Verdict;
    } else {
        candidate.cost_ms = answer_ms(question).min(COST_MS_MAX).max(step_ms);
    }
    candidate
}

fn purpose_of(question: &Question) -> Purpose {
    purpose(question.kind, question.is_new_bug, question.is_declared)
}

fn purpose(kind: QuestionKind, is_new_bug: bool, is_declared: bool) -> Purpose {
    match kind {
        _ if is_declared => Purpose::DeclaredBug,
        QuestionKind::CanBeSmaller => Purpose::Shrinking,
        QuestionKind::Recurs | QuestionKind::InBaseline if is_new_bug => Purpose::NewBug,
        _ => Purpose::OldBug,
    }
}

fn is_basic(kind: QuestionKind) -> bool {
    matches!(kind, QuestionKind::Recurs | QuestionKind::InBaseline)
}

/// Returns true if no step has yet run the plan of an earlier bug on this target. A nightly run does
/// not pass without that.
fn needs_verdict(question: &Question, steps: &[MadeStep]) -> bool {
    let is_own =
        |step: &MadeStep| step.bug == question.bug && step.target == question.target.number;
    purpose_of(question) == Purpose::OldBug && !steps.iter().any(is_own)
}

/// Returns the time that a question has had tonight.
fn own_ms(question: &Question, steps: &[MadeStep]) -> u64 {
    sum_ms(steps, |step| step.bug == question.bug && step.kind == question.kind)
}

/// Returns the expected time until a question is answered.
fn answer_ms(question: &Question) -> u64 {
    milliseconds(question.step_seconds * question.steps_left)
}

fn sum_ms(steps: &[MadeStep], is_meant: impl Fn(&MadeStep) -> bool) -> u64 {
    let meant = steps.iter().filter(|step| is_meant(step));
    meant.map(|step| step.took_ms).fold(0, u64::saturating_add)
}

fn milliseconds(seconds: f64) -> u64 {
    (seconds * 1e3) as u64
}
