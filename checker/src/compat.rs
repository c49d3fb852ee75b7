//! Names that earlier releases exported, kept so that programs written against them compile.

use crate::{Collector, FindingKind, KeyCount};
use histories::{EventRef, MalformedReason};

/// The former name of [`OperationCounts`](crate::OperationCounts).
#[deprecated(note = "use `OperationCounts`")]
pub type Operations = crate::OperationCounts;

impl Collector {
    /// The former name of [`Self::observe`].
    #[deprecated(note = "use `observe`")]
    pub fn hear(&mut self, event: EventRef<'_>) -> Result<(), MalformedReason> {
        self.observe(event)
    }
}

impl KeyCount {
    /// The former name of [`Self::is_violated`].
    #[deprecated(note = "use `is_violated`")]
    pub fn is_wrong(&self) -> bool {
        self.is_violated()
    }
}

impl FindingKind {
    /// The former name of [`Self::Phantom`].
    #[deprecated(note = "use `Phantom`")]
    #[expect(non_upper_case_globals, reason = "it stands in for a variant")]
    pub const PhantomValue: Self = Self::Phantom;

    /// The former name of [`Self::Dirty`].
    #[deprecated(note = "use `Dirty`")]
    #[expect(non_upper_case_globals, reason = "it stands in for a variant")]
    pub const FailedWriteObserved: Self = Self::Dirty;

    /// The former name of [`Self::NonMonotonicRead`].
    #[deprecated(note = "use `NonMonotonicRead`")]
    #[expect(non_upper_case_globals, reason = "it stands in for a variant")]
    pub const BackwardsForOneClient: Self = Self::NonMonotonicRead;
}
