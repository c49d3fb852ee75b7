//! Recognises the registered bugs of the libraries' raw clients by their causes.
//!
//! Each needs its library, and the error or the regions that provoke it in the very call that went
//! wrong. It explains only the response that its mechanism gives.

use super::{
    Call, Flag, Format, Response, Verb,
    check::{Symptom, Violation},
    model::{Model, Seen, Version},
};
use plan::episodes::{episode::Fate, errors::StoreError};

type Explains = fn(&Model<'_>, &Call, &Violation) -> bool;

/// The library, the bug and its recogniser.
const BUGS: [(&str, &str, Explains); 8] = [
    ("client-go", "client-go-raw-batch-get", takes_error_for_absence),
    ("client-go", "client-go-raw-scan", takes_error_for_pair),
    ("client-go", "client-go-repeats-writes", sees_repeated_cas),
    ("tikv-client", "tikv-client-scan-error", takes_error_for_pair),
    ("tikv-client", "tikv-client-scan-error", panics_at_error_pair),
    ("tikv-client", "tikv-client-repeats-writes", sees_repeated_cas),
    ("tikv-client", "tikv-client-unsent-batch", misses_unsent_batch),
    ("tikv-client", "tikv-client-scans", scans_regions_wrongly),
];

/// Returns the bug of the trace's library that explains a violation.
pub(super) fn cause(model: &Model<'_>, violation: &Violation) -> Option<&'static str> {
    let (library, call) = (model.trace.library.as_deref()?, &model.trace.calls[violation.call?]);
    let mut own = BUGS.iter().filter(|(of, ..)| *of == library);
    own.find(|(.., explains)| explains(model, call, violation)).map(|(_, name, _)| *name)
}

fn has_general_failure(call: &Call) -> bool {
    let is_general =
        |fate: &Fate| matches!(fate, Fate::Fails(StoreError::Abort | StoreError::KeyAbort));
    call.errors.fates.iter().any(is_general)
}

fn takes_error_for_absence(_: &Model<'_>, read: &Call, violation: &Violation) -> bool {
    read.verb == Verb::BatchGet
        && has_general_failure(read)
        && matches!(violation.key, Some((_, Seen::Absent)))
}

fn takes_error_for_pair(_: &Model<'_>, read: &Call, _: &Violation) -> bool {
    read.verb == Verb::Scan
        && has_general_failure(read)
        && matches!(&read.response, Response::Foreign(key) if key.is_empty())
}

/// Under API V2, the empty key lacks the prefix that the crate strips from every key.
fn panics_at_error_pair(model: &Model<'_>, read: &Call, violation: &Violation) -> bool {
    read.verb == Verb::Scan
        && has_general_failure(read)
        && model.sequence.setup.format == Format::V2
        && violation.symptom == Symptom::ClientCrash
}

/// The retry of a CAS found the value of its first copy. That value stays until the next write.
fn sees_repeated_cas(model: &Model<'_>, read: &Call, violation: &Violation) -> bool {
    let Some((key, seen)) = violation.key else { return false };
    let since_us = model.visible(read, key)[0].write.map_or(0, |write| write.time_us.start);
    let is_unheard = |fate: &Fate| matches!(fate, Fate::ResponseLost | Fate::FailsLate(_));
    model.trace.calls.iter().any(|cas| {
        let Response::Swap { previous: Some(own), swapped: false, .. } = cas.response else {
            return false;
        };
        cas.keys.start == key
            && own.id == Some(cas.id)
            && cas.errors.fates.iter().any(is_unheard)
            && (since_us..=read.time_us.start).contains(&cas.time_us.start)
            && [Seen::Value(own), Seen::Present].contains(&seen)
    })
}

/// The read would be right without the last batches for which PD named no region.
fn misses_unsent_batch(model: &Model<'_>, read: &Call, violation: &Violation) -> bool {
    let Some((key, seen)) = violation.key else { return false };
    let may_be_missing = |version: &Version<'_>| {
        let is_batch = version.is_by(Verb::BatchPut) || version.is_by(Verb::BatchDelete);
        version.write.is_some_and(|write| {
            is_batch && write.errors.pd_refuses || matches!(write.response, Response::Unknown(_))
        })
    };
    let all = model.until(read, key);
    let certain = all.iter().rposition(|version| !may_be_missing(version)).unwrap_or(0);
    all[certain..].iter().any(|version| version.admits(read, seen))
}

/// A reverse scan over several regions begins in the lowest one.
fn scans_regions_wrongly(model: &Model<'_>, read: &Call, violation: &Violation) -> bool {
    let step = read.arguments(model.sequence);
    let divides = |call: &Call| {
        let key = call.arguments(model.sequence).key;
        call.verb == Verb::Split
            && call.step < read.step
            && read.keys.start < key
            && key < read.keys.end
    };
    read.verb == Verb::Scan
        && step.has(Flag::Reverse)
        && matches!(
            violation.symptom,
            Symptom::MissingValue | Symptom::Malformed | Symptom::Unreadable
        )
        && model.trace.calls.iter().any(divides)
}
