//! Checks that a range delete removes all records and locks inside its range, and none outside.

use super::Subject;
use super::violation::{Symptom, Violation};
use crate::{
    sequence::records,
    trace::{KeyOp, RangeDeleted, Trace},
};

pub(super) fn violations(trace: &Trace) -> Vec<Violation> {
    let Some((event, deleted)) = trace.range_delete() else { return Vec::new() };
    let RangeDeleted { keys, error, after, .. } = deleted;
    let (name, mut found) = (deleted.method(), Vec::new());
    let mut add = |symptom: Symptom, keys, sentence: String| {
        let violation = symptom.because(Subject::of([], keys).at(event), sentence);
        found.push(Violation { event: Some(event), detail: name.into(), ..violation });
    };
    if let Some(error) = error {
        add(Symptom::UnexpectedError, None, format!("{name} failed: {error}"));
    }
    for (key, left) in after {
        if !keys.contains(key) {
            // A pessimistic lock that was only in memory may appear.
            if trace.records.get(key).into_iter().flatten().any(|it| !left.contains(it)) {
                add(
                    Symptom::WrongRangeDelete,
                    Some(*key),
                    format!("{name} changed {key}, which lies outside its range"),
                );
            }
        } else if !left.is_empty() && error.is_none() {
            let is_harmless = left.iter().all(|it| it.op == Some(KeyOp::PessimisticLock));
            let symptom =
                if is_harmless { Symptom::LockAfterRangeDelete } else { Symptom::WrongRangeDelete };
            add(symptom, Some(*key), format!("{name} left in {key}: {}", records(left)));
        }
    }
    found
}
