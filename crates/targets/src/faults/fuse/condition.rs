//! The condition of a disk: healthy, slow, hung, full, failing, wrong or without power. Decides the
//! fate of each operation before it is done, and counts what it met.
//!
//! In: an operation's kind. Out: go on, wait, or an error. Pure but for nothing: the waiting is the
//! caller's.

use std::time::Duration;

/// The longest time that one operation is held back by a slow disk, so that a run ends.
const SLOWED_MAX: Duration = Duration::from_secs(2);
/// The least time that an operation of a healthy disk is taken to need.
const USUAL_MIN: Duration = Duration::from_micros(20);

/// A kind of operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiskOperation {
    /// Bytes or names are read.
    Read,
    /// Bytes are written that need no new space, or names are removed.
    Write,
    /// Bytes are written that need space, or a name is made.
    Grow,
    /// A file or a directory is synced.
    Sync,
}

/// The operations that fail with EIO.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Failing {
    /// The operations: writes are both `Write` and `Grow`.
    pub which: DiskOperation,
    /// True if only the next one fails.
    pub once: bool,
}

/// The condition of a disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DiskCondition {
    /// The factor by which each operation takes longer; 1 = healthy.
    pub times: u64,
    /// Operations wait until this is over.
    pub hung: bool,
    /// Nothing that needs space succeeds.
    pub full: bool,
    /// The disk reports no more free space than this. No operation fails because of it.
    pub free_bytes_max: u64,
    /// The operations that fail.
    pub failing: Option<Failing>,
    /// One bit is wrong in what is read of a file with one of these words in its path.
    pub flips_in: &'static [&'static str],
}

impl DiskCondition {
    /// A healthy disk.
    pub const HEALTHY: Self = Self {
        times: 1,
        hung: false,
        full: false,
        free_bytes_max: u64::MAX,
        failing: None,
        flips_in: &[],
    };

    /// Returns true if operations may fail, or return something wrong.
    pub(crate) fn gives_errors(&self) -> bool {
        self.full || self.failing.is_some() || !self.flips_in.is_empty()
    }

    /// The error of an operation, if it fails.
    pub(crate) fn error_of(&self, operation: DiskOperation) -> Option<rustix::io::Errno> {
        let is_failing = |it: &Failing| match it.which {
            DiskOperation::Write | DiskOperation::Grow => {
                matches!(operation, DiskOperation::Write | DiskOperation::Grow)
            }
            which => which == operation,
        };
        if self.failing.as_ref().is_some_and(is_failing) {
            return Some(rustix::io::Errno::IO);
        }
        (self.full && operation == DiskOperation::Grow).then_some(rustix::io::Errno::NOSPC)
    }

    /// The further time that an operation takes which took this long.
    pub(crate) fn held(&self, took: Duration) -> Duration {
        let more = u32::try_from(self.times.saturating_sub(1)).unwrap_or(u32::MAX);
        took.max(USUAL_MIN).saturating_mul(more).min(SLOWED_MAX)
    }
}

/// The operations that a disk's condition met so far.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct DiskCounts {
    /// Operations that took longer.
    pub slowed: u64,
    /// Operations that waited.
    pub hung: u64,
    /// Operations that found no space.
    pub refused: u64,
    /// Operations that failed.
    pub failed: u64,
    /// Reads that returned a flipped bit.
    pub flipped: u64,
}

impl DiskCounts {
    /// The operations that ended with an error, or returned something wrong.
    pub fn errors(&self) -> u64 {
        self.refused + self.failed + self.flipped
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustix::io::Errno;

    #[test]
    fn a_full_disk_refuses_growth_and_a_failing_one_its_kind() {
        let full = DiskCondition { full: true, ..DiskCondition::HEALTHY };
        assert_eq!(full.error_of(DiskOperation::Grow), Some(Errno::NOSPC));
        assert_eq!(full.error_of(DiskOperation::Write), None);
        assert_eq!(full.error_of(DiskOperation::Sync), None);
        let failing = Some(Failing { which: DiskOperation::Grow, once: false });
        let failing = DiskCondition { failing, ..DiskCondition::HEALTHY };
        assert_eq!(failing.error_of(DiskOperation::Write), Some(Errno::IO));
        assert_eq!(failing.error_of(DiskOperation::Grow), Some(Errno::IO));
        assert_eq!(failing.error_of(DiskOperation::Read), None);
    }

    #[test]
    fn a_slow_disk_takes_so_many_times_as_long() {
        let slow = DiskCondition { times: 10, ..DiskCondition::HEALTHY };
        assert_eq!(slow.held(Duration::from_millis(3)), Duration::from_millis(27));
        assert_eq!(slow.held(Duration::from_mins(1)), SLOWED_MAX);
        assert_eq!(DiskCondition::HEALTHY.held(Duration::from_secs(1)), Duration::ZERO);
    }
}
