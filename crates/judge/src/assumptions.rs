//! What is assumed about a history beyond [`Judging`](crate::Judging): the user's [`Assumptions`],
//! and the consequences of an import's own inferences for its verdict.

use crate::{Assessment, counterexamples};
use checker::{Counterexample, Validity, Verdict};
use histories::{
    Answer, Header, Outcome, Process, What,
    import::{Assumed, Conventions, number_in_file},
};
use std::collections::BTreeSet;

/// The most clients whose names are listed.
const NAMES_MAX: usize = 12;

/// Further settings for reading and judging a history.
#[derive(Debug, Clone, Copy, Default)]
pub struct Assumptions {
    /// The meaning of an imported file.
    pub conventions: Conventions,
    /// True if, without real time, a transaction need not see its own client's earlier ones.
    pub ignores_sessions: bool,
}

/// The reason that a verdict must not be reported, because another reading of the file may be valid.
pub(crate) fn ambiguity(assumed: &Assumed, checked: &Verdict) -> Option<String> {
    if checked.validity != Validity::Invalid {
        return None;
    }
    if assumed.doubt.is_some() {
        assumed.doubt.clone()
    } else if rests_on_nil(assumed, checked) {
        assumed.doubt_of_absence.clone()
    } else if all_need(checked, has_tie) {
        assumed.doubt_of_ties.clone()
    } else {
        None
    }
}

/// Returns true if every violation that was found may need a read of `nil` to mean absence, and
/// the file leaves that open.
pub(crate) fn rests_on_nil(assumed: &Assumed, checked: &Verdict) -> bool {
    assumed.doubt_of_absence.is_some() && all_need(checked, may_read_absence)
}

fn all_need(checked: &Verdict, need: fn(&Counterexample) -> bool) -> bool {
    let all = counterexamples::of(checked);
    !all.is_empty() && all.iter().all(|(_, found)| need(found))
}

/// Without real time, single reads are checked as transactions.
fn may_read_absence(found: &Counterexample) -> bool {
    found.events.iter().any(|event| {
        matches!(
            event.what,
            What::Complete(_, Outcome::Ok(Answer::Got(None) | Answer::Committed(_)))
        )
    })
}

fn has_failed_cas(found: &Counterexample) -> bool {
    let mut events = found.events.iter();
    events.any(|event| matches!(event.what, What::Complete(_, Outcome::Ok(Answer::CasFailed))))
}

/// Returns true if an operation begins a nanosecond after one of another client ended.
fn has_tie(found: &Counterexample) -> bool {
    let (begins, ends): (Vec<_>, Vec<_>) =
        found.events.iter().partition(|it| matches!(it.what, What::Invoke(_)));
    begins.iter().any(|begin| {
        ends.iter().any(|end| end.process != begin.process && end.time_ns + 1 == begin.time_ns)
    })
}

/// The parts of an imported file that were skipped, in words.
pub(crate) fn left_out(header: &Header) -> Option<&str> {
    header.fields.get("left-out")?.as_str()
}

/// Adds what an import assumed and left out, and withdraws the claim of an order that it lacks.
pub(crate) fn disclose(header: &Header, assumed: Assumed, assessment: &mut Assessment) {
    let is_vacuous = assessment.is_vacuous();
    let unchecked = &mut assessment.details.unchecked;
    unchecked.extend(left_out(header).map(str::to_owned));
    if assumed.lacks_order && !is_vacuous {
        unchecked.push("the order of operations".to_owned());
        if let Some(transactions) = &mut assessment.checked_mut().transactions {
            transactions.real_time = false;
        }
    }
    assessment.details.assumed = notes(assumed, assessment.checked());
}

/// The sentences that belong beside a verdict.
fn notes(assumed: Assumed, checked: &Verdict) -> Vec<String> {
    let mut notes = assumed.notes;
    if checked.validity != Validity::Invalid {
        return notes;
    }
    notes.extend(assumed.notes_if_invalid);
    let all = counterexamples::of(checked);
    if all.is_empty() || all.iter().any(|(_, found)| has_failed_cas(found)) {
        notes.extend(assumed.note_on_failed_cas);
    }
    let events = all.iter().flat_map(|(_, found)| &found.events);
    let shown = events.filter_map(|event| match event.process {
        Process::Client(client) => Some(number_in_file(client)),
        Process::Nemesis => None,
    });
    let participants = checked.findings.iter().flat_map(|it| &it.participants);
    let clients: BTreeSet<i64> = shown.chain(participants.map(|it| it.client)).collect();
    let name = |it: &i64| Some(format!("client {it} is {}", assumed.client_names.get(it)?));
    let names: Vec<String> = clients.iter().filter_map(name).take(NAMES_MAX).collect();
    notes.extend((!names.is_empty()).then(|| names.join(", ")));
    notes
}
