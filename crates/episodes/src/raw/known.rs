//! Recognises the registered bugs of the raw API by their causes.

use super::{Sequence, check::Violation, model::Model};

/// Returns the bug that explains a violation.
pub(super) fn cause(_model: &Model<'_>, _violation: &Violation) -> Option<&'static str> {
    None
}

/// Returns true if a sequence can meet a bug that ends or spoils its whole wave.
pub(super) fn risks(_bug: &str, _sequence: &Sequence) -> bool {
    false
}
