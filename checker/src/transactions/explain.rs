//! Explains anomalies, each by the smallest part of the history that is wrong too.
//!
//! In: an anomaly, and the transactions that it names. Out: an [`Anomalous`]. It judges parts again
//! and again, and decides nothing itself.

mod cycle;

use std::cell::Cell;

use super::part::Part;
use super::recorded::Recorded;
use super::versions::Versions;
use super::{Anomaly, Effort, Found, circle, description};
use crate::verdict::{Anomalous, AnomalyKind};

/// The most transactions of a history that is made smaller as a whole.
const WHOLE_MAX: usize = 300;

/// Judges a part of a history: returns what was found, and the anomalies that count.
pub(super) type Look<'a> = dyn Fn(&Recorded, &Effort) -> (Found, Vec<Anomaly>) + 'a;

/// Explains an anomaly by the smallest part of the history that is wrong too. If that takes more
/// than the effort that is left, the part is larger. `reported` are the anomalies explained
/// before; beside them, one without such a part says nothing: `None`.
pub(super) fn explained_by(
    (recorded, versions): (&Recorded, &Versions),
    anomaly: &Anomaly,
    (look, effort): (&Look<'_>, &Effort),
    reported: &[Anomalous],
) -> Option<Anomalous> {
    // A smaller part counts if it is wrong in the same way, or in a graver one. One that was told
    // before says nothing new, so a part that shows another one is looked for first.
    let is_reported = |kind| kind != anomaly.kind && reported.iter().any(|it| it.kind == kind);
    let counts = |kind, only_new: bool| kind <= anomaly.kind && !(only_new && is_reported(kind));
    let is_anomalous = |part: &Part, only_new| {
        let is_anomalous = |found: &Anomaly| counts(found.kind, only_new);
        !effort.is_spent() && look(&part.recorded(), effort).1.iter().any(is_anomalous)
    };
    let named = Part::of(recorded, versions, &anomaly.txns.iter().copied().collect());
    // Further steps of the same transactions can leave the order of versions open.
    let narrow = Part::of_steps(recorded, versions, &circle::steps(versions, &anomaly.circle));
    let of_whole = || {
        // The proof is not among the transactions that the anomaly names.
        let all = (0..recorded.all.len() as u32).collect();
        (recorded.all.len() <= WHOLE_MAX).then(|| Part::of(recorded, versions, &all))
    };
    let ways = [(&named, true), (&narrow, true), (&named, false), (&narrow, false)];
    let way = ways.into_iter().find(|(part, only_new)| is_anomalous(part, *only_new));
    let mut part = match way {
        Some((part, only_new)) => {
            let mut part = part.clone();
            if only_new && !reported.is_empty() {
                part.minimize(|part| is_anomalous(part, true));
            }
            part
        }
        None => match of_whole().filter(|whole| is_anomalous(whole, false)) {
            Some(whole) => whole,
            None => return reported.is_empty().then(|| unexplained(&named, anomaly.kind)),
        },
    };
    let is_minimal = part.minimize(|part| is_anomalous(part, false)) && !effort.is_spent();
    let recorded = part.recorded();
    let once = Effort { left: Cell::new(effort.each), ..effort.clone() };
    let (found, anomalies) = look(&recorded, &once);
    let Some(smallest) = anomalies.iter().min_by_key(|found| found.kind) else {
        return reported.is_empty().then(|| unexplained(&part, anomaly.kind));
    };
    let mut sentence = description::sentence(&recorded, &found, smallest);
    if part.0.iter().any(|taken| taken.has_cut_list) {
        sentence.0.push_str("; lists are shown without what others appended");
    }
    let counterexample = description::counterexample(&part, sentence, !is_minimal);
    let cycle = cycle::of(&recorded, &found.versions, smallest);
    Some(Anomalous { kind: smallest.kind, counterexample, cycle })
}

/// An anomaly whose transactions are not wrong without others.
fn unexplained(part: &Part, kind: AnomalyKind) -> Anomalous {
    let sentence = format!("{kind}; these transactions show it together with others");
    let counterexample = description::counterexample(part, (sentence, None), true);
    Anomalous { kind, counterexample, cycle: Vec::new() }
}
