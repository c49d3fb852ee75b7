//! The released functions on the counterexamples of a judgement.

use crate::{JudgeError, Judgement, counterexamples};
use checker::{AnomalyKind, Counterexample};
use std::path::Path;

/// The counterexamples of a judgement, each with the name of its key or anomaly.
#[deprecated(note = "use `counterexamples::of`")]
pub fn all(judgement: &Judgement) -> Vec<(String, &Counterexample)> {
    counterexamples::of(&judgement.checked)
}

/// The first counterexamples as lines.
#[deprecated(note = "use `counterexamples::drawn`")]
pub fn lines(judgement: &Judgement) -> Vec<String> {
    counterexamples::drawn(&judgement.clone().into())
}

/// Returns the title of an anomaly of this judgement's transactions.
#[deprecated(note = "use `counterexamples::title_in`")]
pub fn title(judgement: &Judgement, kind: AnomalyKind) -> String {
    counterexamples::title_in(&judgement.checked, kind)
}

/// Writes all counterexamples into a directory, and returns their number.
#[deprecated(note = "use `counterexamples::write_with_faults`")]
pub fn write(judgement: &Judgement, directory: &Path) -> Result<usize, JudgeError> {
    counterexamples::write_with_faults(&judgement.clone().into(), directory, &[], || None)
}
