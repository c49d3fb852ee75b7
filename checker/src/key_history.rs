//! The calls on one key, and how much of them is already checked and discarded.

use histories::Key;

use crate::call::Call;

/// The calls on one key.
#[derive(Debug, Clone, Default)]
pub(crate) struct KeyHistory {
    pub(crate) key: Key,
    /// The key's number in the interner of values.
    pub(crate) number: u32,
    /// The calls, in the order of invocation.
    pub(crate) calls: Vec<Call>,
    /// Writes that are said to have had no effect, CAS that did not swap among them.
    pub(crate) failed: Vec<Call>,
    /// The number of different values that the key had; they are numbered from 1.
    pub(crate) values: u32,
    /// True if nobody asks for the key: its calls are not held.
    pub(crate) is_excluded: bool,
    /// True if some scans or range deletes that cover the key are not among its calls.
    pub(crate) is_abridged: bool,
    /// The invocation and event of the latest range delete of unknown outcome that it has got.
    pub(crate) last_unknown_range_delete: (u64, u32),
    /// The part of the key's history that is judged already.
    pub(crate) settled: Settled,
}

/// The settled part of a key's history.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Settled {
    /// Calls that were judged and forgotten.
    pub(crate) calls: u64,
    /// The time before which no further call may be invoked; 0 if nothing is settled.
    pub(crate) until: u64,
    /// True if the held calls have no order, whatever follows.
    pub(crate) condemned: bool,
    /// True if the held calls differ from those of the history.
    pub(crate) altered: bool,
}
