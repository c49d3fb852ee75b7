//! The bugs that this search has found in TiKV and client-go. docs/track-record.md describes them.
//!
//! Each is recognised by its cause in a trace, and explains only the symptoms that follow from that
//! cause. Nothing here steers the search.

use crate::{
    check::{Symptom, Violation},
    trace::Trace,
};

/// A known bug.
#[derive(Debug)]
#[non_exhaustive]
pub struct KnownBug {
    /// Its name in results and in the track record.
    pub name: &'static str,
    /// Its cause, in one sentence.
    pub cause: &'static str,
    symptoms: &'static [Symptom],
    is_in: fn(&Trace) -> bool,
}

/// All known bugs.
pub const KNOWN_BUGS: &[KnownBug] = &[];

/// Returns the bug that explains a violation.
pub(crate) fn cause(trace: &Trace, violation: &Violation) -> Option<&'static KnownBug> {
    KNOWN_BUGS.iter().find(|bug| bug.symptoms.contains(&violation.symptom) && (bug.is_in)(trace))
}
