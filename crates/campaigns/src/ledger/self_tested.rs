//! What a self-test has tested, so that a later nightly run can spare it.

use serde::{Deserialize, Serialize};
use targets::preflight::builds::Build;

/// What a self-test has tested.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SelfTested {
    /// The hash of the tester's executable.
    pub binary: String,
    pub extent: SelfTestExtent,
}

impl SelfTested {
    /// Returns `None` if the executable cannot be read.
    pub(crate) fn of_this_binary(extent: SelfTestExtent) -> Option<Self> {
        let binary = Build::of_tester().sha256;
        (!binary.is_empty()).then_some(Self { binary, extent })
    }
}

/// The part of the self-test that is run first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SelfTestExtent {
    /// The longest that suits the time limit.
    Auto,
    /// One defect and a correct cluster.
    Short,
    /// The quick half.
    Quick,
    /// The whole self-test.
    Whole,
}

impl SelfTestExtent {
    /// Returns its flag of `self-test`.
    pub(crate) fn flag(self) -> Option<&'static str> {
        match self {
            Self::Auto | Self::Short => Some("--short"),
            Self::Quick => Some("--quick"),
            Self::Whole => None,
        }
    }

    /// Returns an estimate of its time on two cores.
    pub(crate) fn usual_ms(self) -> u64 {
        match self {
            Self::Auto | Self::Short => 10_000,
            Self::Quick => 300_000,
            Self::Whole => 1_500_000,
        }
    }
}
