//! The lengths of time that several checks share.

pub(crate) const NS_PER_MS: u64 = 1_000_000;

/// A store may be slow for this long after its fault, and an observation may lag by this much.
pub(crate) const AFTERMATH_NS: u64 = 3_000 * NS_PER_MS;
