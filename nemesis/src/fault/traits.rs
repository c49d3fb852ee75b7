//! What follows from an action, whatever its name: its family, its needs, its harm and its evidence.

use crate::Capability;

pub(crate) struct Traits {
    pub family: Family,
    pub requires: &'static [Capability],
    /// The voters that it takes out of service if it has one victim.
    pub voters_lost: VotersLost,
    pub confirmed_by: Confirmation,
}

/// The part of the system that a fault is injected into.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Family {
    /// The processes of stores.
    Process,
    /// Leaders, replicas and boundaries of regions.
    Region,
    /// The connections between stores and PD.
    Network,
    /// The disks of stores and PD.
    Disk,
    /// The clocks of stores and PD.
    Clock,
    /// PD's processes and leadership.
    Pd,
    /// The tester's clients.
    Client,
    /// The operations of an administrator.
    Operation,
    /// The task and the storage of a log backup.
    LogBackup,
}

impl Family {
    /// Returns the family's name for a heading.
    pub fn name(self) -> &'static str {
        match self {
            Self::Process => "Process",
            Self::Region => "Region",
            Self::Network => "Network",
            Self::Disk => "Disk",
            Self::Clock => "Clock",
            Self::Pd => "PD",
            Self::Client => "Client",
            Self::Operation => "Maintenance",
            Self::LogBackup => "Log backup",
        }
    }
}

/// The voters of a region that a fault makes unavailable at once.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VotersLost {
    /// None, or, in a partition, never so many that no side has a majority.
    None,
    /// One voter.
    One,
    /// Two voters.
    Two,
    /// All voters but one.
    AllButOne,
    /// All voters.
    All,
    /// All voters, and PD with them.
    AllAndPd,
}

impl VotersLost {
    /// Returns their number in a region with this many voters.
    pub fn of(self, voters: u32) -> u32 {
        match self {
            Self::None => 0,
            Self::One => 1,
            Self::Two => 2,
            Self::AllButOne => voters.saturating_sub(1),
            Self::All | Self::AllAndPd => voters,
        }
    }
}

/// The observation that confirms a fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Confirmation {
    /// Every victim's process was seen paused or gone.
    ProcessState,
    /// PD reported the requested change.
    ChangeAtPd,
    /// PD reported a merge or its rollback, whatever happened to processes before.
    Merge,
    /// The store logged a hit of the failpoint, whatever the steps that lead to it achieved.
    Failpoint,
    /// The mechanism measured this effect while the fault was active.
    Measured(&'static str),
}

impl Confirmation {
    /// Returns the observation in words.
    pub fn description(self) -> &'static str {
        match self {
            Self::ProcessState => "process state",
            Self::ChangeAtPd => "the change, reported by PD",
            Self::Merge => "the merge or rollback, reported by PD",
            Self::Failpoint => "the hit, in the store's log",
            Self::Measured(effect) => effect,
        }
    }
}
