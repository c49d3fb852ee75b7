//! What the importer had to assume about a history, and what follows from that for its verdict.

use crate::{Verdict, diagnosis::counterexamples};
use checker::{Counterexample, HistoryVerdict, Validity};
use evidence::Header;
use histories::{Answer, Outcome, Process, What, import::Assumed, number_in_file};
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

/// The most clients whose names are listed.
const NAMES_MAX: usize = 12;

/// Names the target in the header of an imported history.
pub(super) fn with_target(mut header: Header, path: &Path) -> Header {
    if let Some(left_out) = header.left_out.get() {
        header.target = format!("{}, imported without {left_out}", file_name(path)).into();
    } else if header.target.get().is_none() {
        header.target = file_name(path).into();
    }
    header
}

fn file_name(path: &Path) -> String {
    if path == Path::new("-") {
        return "standard input".to_owned();
    }
    // The path "." has no file name.
    let named = path.file_name().map(PathBuf::from).or_else(|| path.canonicalize().ok());
    named.as_deref().unwrap_or(path).display().to_string()
}

/// The reason that a verdict must not be reported, because another reading of the file may be valid.
pub(crate) fn ambiguity(assumed: &Assumed, checked: &HistoryVerdict) -> Option<String> {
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
pub(crate) fn rests_on_nil(assumed: &Assumed, checked: &HistoryVerdict) -> bool {
    assumed.doubt_of_absence.is_some() && all_need(checked, may_read_absence)
}

fn all_need(checked: &HistoryVerdict, need: fn(&Counterexample) -> bool) -> bool {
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

/// Adds what an import assumed and left out, and withdraws the claim of an order that it lacks.
pub(crate) fn disclose(header: &Header, assumed: Assumed, assessment: &mut Verdict) {
    let is_vacuous = assessment.has_gap();
    let unchecked = &mut assessment.import.unchecked;
    unchecked.extend(header.left_out.get().cloned());
    if assumed.lacks_order && !is_vacuous {
        unchecked.push("the order of operations".to_owned());
        if let Some(transactions) = &mut assessment.checked.transactions {
            transactions.real_time = false;
        }
    }
    assessment.import.assumed = notes(assumed, &assessment.checked);
}

/// The sentences that belong beside a verdict.
fn notes(assumed: Assumed, checked: &HistoryVerdict) -> Vec<String> {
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
