//! Explains anomalies, each by the smallest part of the history that is wrong too.
//!
//! In: an anomaly, and the transactions that it names. Out: an [`Anomalous`]. It judges parts again
//! and again, and decides nothing itself.

mod culprit;
mod cycle;
pub(super) mod description;
mod fractured;

use std::cell::Cell;

use histories::{Key, Seen, Step};

use super::absence::Deletes;
use super::anomaly::{Anomaly, Clock};
use super::effort::{Effort, WHOLE_MAX};
use super::find::Found;
use super::order::circle;
use super::part::{Part, Taken};
use super::recorded::Recorded;
use super::versions::Versions;
use super::{sources, timestamps};
use crate::verdict::{Anomalous, AnomalyKind};
use culprit::Culprit;

/// Judges a part of a history: returns what was found, and the anomalies that count.
pub(super) type Look<'a> = dyn Fn(&Recorded, &Effort) -> (Found, Vec<Anomaly>) + 'a;

/// Explains an anomaly by the smallest part of the history that is wrong too. If that takes more
/// than the effort that is left, the part is larger. `reported` are the anomalies explained
/// before; beside them, one without such a part says nothing: `None`.
pub(super) fn explained_by(
    (recorded, versions, deletes): (&Recorded, &Versions, &Deletes<'_>),
    anomaly: &Anomaly,
    (look, effort): (&Look<'_>, &Effort),
    reported: &[Anomalous],
) -> Option<Anomalous> {
    let named =
        Part::of(recorded, versions, Some(deletes), &anomaly.txns.iter().copied().collect());
    let mut gravest = anomaly.kind;
    if anomaly.clock.is_some() && timestamps::needs_placement(recorded, versions) {
        // Fewer deletes are in the part, so it may be wrong even without its timestamps.
        gravest =
            look(&named.recorded(), effort).1.iter().map(|it| it.kind).fold(gravest, Ord::min);
    }
    // A smaller part counts if it is wrong in the same way, or in a graver one. One that was told
    // before says nothing new, so a part that shows another one is looked for first.
    let is_reported = |kind| kind != gravest && reported.iter().any(|it| it.kind == kind);
    let counts = |kind, only_new: bool| kind <= gravest && !(only_new && is_reported(kind));
    let is_anomalous = |part: &Part, only_new| {
        let is_anomalous = |found: &Anomaly| counts(found.kind, only_new);
        !effort.is_spent() && look(&part.recorded(), effort).1.iter().any(is_anomalous)
    };
    // Further steps of the same transactions can leave the order of versions open.
    let narrow = Part::of_steps(recorded, versions, &circle::steps(versions, &anomaly.circle));
    let of_whole = || {
        // The proof is not among the transactions that the anomaly names.
        let all = (0..recorded.all.len() as u32).collect();
        (recorded.all.len() <= WHOLE_MAX).then(|| Part::of(recorded, versions, None, &all))
    };
    let of_contradiction = || {
        let key = anomaly.key.filter(|_| anomaly.kind == AnomalyKind::Internal)?;
        Some(Part::of_contradiction(recorded, versions, *anomaly.txns.first()?, key))
    };
    let with_sources = || {
        let txns = sources::with_evidence(recorded, versions, &anomaly.txns);
        Part::of(recorded, versions, Some(deletes), &txns)
    };
    let ways = [(&named, true), (&narrow, true), (&named, false), (&narrow, false)];
    let way = ways.into_iter().find(|(part, only_new)| is_anomalous(part, *only_new));
    let other_part = || {
        let parts = of_whole().into_iter().chain(of_contradiction());
        parts.chain(std::iter::once_with(with_sources)).find(|it| is_anomalous(it, false))
    };
    let Some(mut part) = way.map(|(part, _)| part.clone()).or_else(other_part) else {
        // A part may have all timestamps although the history lacks some, and so be wrong in
        // another way.
        let kind = look(&named.recorded(), effort).1.iter().map(|it| it.kind).min();
        let Some(kind) = kind.filter(|kind| *kind > anomaly.kind && !effort.is_spent()) else {
            return reported.is_empty().then(|| unexplained(&named, anomaly.kind));
        };
        let anomaly = Anomaly { kind, ..anomaly.clone() };
        return explained_by((recorded, versions, deletes), &anomaly, (look, effort), reported);
    };
    if matches!(way, Some((_, true))) && !reported.is_empty() {
        part.minimize(effort, |part| is_anomalous(part, true));
    }
    let is_minimal = part.minimize(effort, |part| is_anomalous(part, false));
    described((recorded, versions), &part, is_minimal, (look, effort))
        .or_else(|| reported.is_empty().then(|| unexplained(&part, anomaly.kind)))
}

/// Describes the anomaly of a minimal part, and marks the transaction that is most to blame.
fn described(
    whole: (&Recorded, &Versions),
    part: &Part,
    is_minimal: bool,
    (look, effort): (&Look<'_>, &Effort),
) -> Option<Anomalous> {
    let once = || Effort { left: Cell::new(effort.each), ..effort.clone() };
    let recorded = part.recorded();
    let (found, anomalies) = look(&recorded, &once());
    let smallest = anomalies.iter().min_by_key(|found| found.kind)?;
    let is_unnamed = smallest.kind == AnomalyKind::NoOrder && smallest.circle.is_empty();
    let fractured = is_unnamed.then(|| fractured::find(&found.versions)).flatten();
    let smallest = fractured.as_ref().map_or(smallest, |(skew, _)| skew);
    let mut marked = description::observer(smallest);
    let is_about_reads = matches!(smallest.clock, None | Some(Clock::Changed));
    if is_about_reads && !found.anomalies.is_empty() {
        let effort = once();
        let is_anomalous =
            |part: &Part| !effort.is_spent() && !look(&part.recorded(), &effort).1.is_empty();
        let needs_clock = matches!(smallest.kind, AnomalyKind::StaleRead | AnomalyKind::RealTime);
        match culprit::find(whole, part, marked, is_anomalous) {
            // Another transaction's correct read only looks stale beside the wrong one.
            Some(Culprit { at, alone: Some(mut alone) }) if needs_clock && Some(at) != marked => {
                let is_minimal = alone.minimize(&effort, is_anomalous);
                return described(whole, &alone, is_minimal, (look, &effort));
            }
            Some(Culprit { at, .. }) => marked = Some(at),
            None => {}
        }
    }
    let last_reader = || part.0.iter().rposition(Taken::reads).map(|at| at as u32);
    let marked = marked.or_else(last_reader).or(smallest.txns.first().copied());
    let sentence = match &fractured {
        Some((_, reads)) => description::fractured((part, &recorded), &found, *reads),
        None => description::sentence((part, &recorded), &found, smallest, marked),
    };
    let (counterexample, drawn) =
        description::counterexample(part, (sentence, marked), !is_minimal);
    let cycle = cycle::of(&recorded, &found.versions, smallest);
    let kind = if found.anomalies.is_empty() { smallest.kind } else { specific(part, smallest) };
    Some(Anomalous { kind, counterexample, drawn, cycle })
}

/// The name of an anomaly by the steps that it needs. The checks see only reads and writes.
fn specific(part: &Part, anomaly: &Anomaly) -> AnomalyKind {
    let steps = || part.0.iter().flat_map(|taken| &taken.steps);
    let is_deleted =
        |key: &Key| steps().any(|it| matches!(&it.step, Step::Delete(of) if of == key));
    let is_phantom = |seen: &Seen| match seen {
        Seen::Pairs(pairs) => pairs.iter().all(|(key, _)| is_deleted(key)),
        Seen::Value(_) | Seen::List(_) => false,
    };
    if anomaly.kind > AnomalyKind::Internal && anomaly.kind < AnomalyKind::BrokenLock {
        anomaly.kind
    } else if steps().any(|it| matches!(it.step, Step::Insert(..) | Step::AssertAbsent(_))) {
        AnomalyKind::DuplicateKey
    } else if steps().any(|it| it.seen.as_ref().is_some_and(is_phantom)) {
        AnomalyKind::PhantomRead
    } else if matches!(anomaly.clock, Some(Clock::Lock | Clock::IgnoredLock)) {
        AnomalyKind::BrokenLock
    } else {
        anomaly.kind
    }
}

/// An anomaly whose transactions are not wrong without others.
fn unexplained(part: &Part, kind: AnomalyKind) -> Anomalous {
    let sentence =
        format!("{kind}; the anomaly involves these transactions and others that are not shown");
    let marked = part.0.iter().rposition(Taken::reads).map(|at| at as u32);
    let (counterexample, drawn) = description::counterexample(part, (sentence, marked), true);
    Anomalous { kind, counterexample, drawn, cycle: Vec::new() }
}
