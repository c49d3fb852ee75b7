//! [`Limit`]: the time that a search has.

use histories::Shard;

/// The self-test counts for a sixth of the limit at most.
const SELF_TEST_DIVISOR: u64 = 6;

/// A wall-clock limit, and this machine's part of the search.
#[derive(Debug, Clone, Copy)]
pub struct Limit {
    pub ms: u64,
    pub shard: Shard,
    pub cut: Cut,
}

/// The probes that are cut to the time left, instead of being skipped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cut {
    None,
    /// The first, if nothing would run otherwise.
    First,
    /// All, because the user has named them.
    Named,
}

impl Limit {
    /// Returns the part of the limit that is used. A long self-test extends the search instead of
    /// displacing tests. That of a shard does not count, because every shard has one.
    pub(super) fn used_ms(&self, now_ms: u64, self_test_ms: u64) -> u64 {
        let counted_ms_max = if self.shard.is_whole() { self.ms / SELF_TEST_DIVISOR } else { 0 };
        now_ms.saturating_sub(self_test_ms) + self_test_ms.min(counted_ms_max)
    }
}
