//! The operations of an administrator, and the states of a replica change, as parameters of actions.

use super::traits::Traits;
use crate::{
    Capability::{Binaries, SecondBinary},
    Confirmation, Family, VotersLost,
};

/// An operation on one store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Operation {
    /// Terminate the store with SIGTERM, and start it again.
    Restart,
    /// Compact the store's column families.
    Compact,
    /// Start a new store.
    Add,
    /// Let PD move all replicas off the store, and terminate it.
    Decommission,
    /// Lose the store's disk, delete the store in PD, and start an empty one.
    Replace,
    /// Terminate the store with SIGTERM, and start the second binary on its data.
    Upgrade,
}

impl Operation {
    /// Returns the verb for a history.
    pub fn name(self) -> &'static str {
        match self {
            Self::Restart => "restart",
            Self::Compact => "compact",
            Self::Add => "add",
            Self::Decommission => "decommission",
            Self::Replace => "replace",
            Self::Upgrade => "upgrade",
        }
    }

    /// Returns true if the cluster afterwards differs from the one that its plan describes.
    pub fn is_lasting(self) -> bool {
        !matches!(self, Self::Restart | Self::Compact)
    }

    pub(crate) fn traits(self) -> Traits {
        let (voters_lost, effect) = match self {
            Self::Restart => (VotersLost::One, "a clean exit and a new process"),
            Self::Compact => (VotersLost::None, "new SST files for the workload's regions"),
            Self::Add => (VotersLost::None, "a voter on the new store, reported by PD"),
            Self::Decommission => (VotersLost::None, "the Tombstone state, reported by PD"),
            Self::Replace => (VotersLost::One, "no replica left on the old store, reported by PD"),
            Self::Upgrade => (VotersLost::One, "a new process running the other binary"),
        };
        Traits {
            family: Family::Operation,
            requires: if self == Self::Upgrade { &[Binaries, SecondBinary] } else { &[Binaries] },
            voters_lost,
            confirmed_by: Confirmation::Measured(effect),
        }
    }

    /// Returns true if the store is out of service meanwhile, so that other faults must avoid it.
    pub(crate) fn takes_store(self) -> bool {
        !matches!(self, Self::Compact | Self::Add)
    }
}

/// A state that a replica change passes through.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChangeState {
    /// A learner was added.
    Learner,
    /// The region has an even number of voters.
    EvenVoters,
    /// The configuration is joint.
    Joint,
    /// A voter has become a learner, as it does before joint consensus removes it.
    Demoted,
    /// A replica was removed while its store was paused.
    Removed,
}

impl ChangeState {
    /// Returns true if only real TiKV has it.
    pub fn needs_joint_consensus(self) -> bool {
        matches!(self, Self::Joint | Self::Demoted)
    }
}
