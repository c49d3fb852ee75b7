//! What a file does not state about itself: the user's [`Conventions`], and what an import
//! [`Assumed`] where the user gave none.

use std::collections::BTreeMap;

/// The user's choices for EDN, JSON and text logs; whatever they leave open is inferred.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Conventions {
    /// What tells that one operation ended before another began.
    pub order: Option<OrderSource>,
    /// The meaning of a register's read of `nil`.
    pub nil_reads: Option<NilReads>,
    /// The meaning of a CAS that failed without an error.
    pub failed_cas: Option<FailedCas>,
    /// True to keep values as EDN writes them, strings with their quotes, for display. Verdicts
    /// are the same either way.
    pub literal_values: bool,
}

/// What tells that one operation ended before another began.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OrderSource {
    /// The times of the events. Equal times are concurrent.
    Times,
    /// The order of the lines.
    Lines,
    /// The order of each client's lines. Clients are not ordered among each other.
    Sessions,
}

/// The meaning of a register's read of `nil`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NilReads {
    /// The key was absent.
    Absent,
    /// The result is not known, as in Knossos.
    Unchecked,
}

/// The meaning of a CAS that failed without an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FailedCas {
    /// The key had another value than the expected one, as in Porcupine.
    Mismatch,
    /// It had no effect and observed nothing, as in Knossos.
    Unchecked,
}

/// The inferences on which a verdict on an import rests. Each sentence names the flag that
/// overrides it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Assumed {
    /// Inferences that any verdict should mention.
    pub notes: Vec<String>,
    /// Inferences that only an invalid verdict rests on.
    pub notes_if_invalid: Vec<String>,
    /// An inference that only counterexamples with a failed CAS rest on.
    pub note_on_failed_cas: Option<String>,
    /// Set if the file has two readings and the stricter one was taken: a valid verdict holds for
    /// both, but an invalid one must not be reported.
    pub doubt: Option<String>,
    /// Like `doubt`, for invalid verdicts that need a read of absence.
    pub doubt_of_absence: Option<String>,
    /// Like `doubt`, for invalid verdicts that need an operation to begin a nanosecond after one of
    /// another client ended: the file may have given both the same time.
    pub doubt_of_ties: Option<String>,
    /// True if the file does not tell that any operation began after another one ended.
    pub lacks_order: bool,
    /// The names of clients that have one, by the numbers that they were given.
    pub client_names: BTreeMap<i64, String>,
}
