//! The forms of partitions, of disk errors and of the faults of a log backup.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The shape of a partition: which processes cannot reach which. Clients are never partitioned, as
/// in Jepsen, but for the one of `client`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Shape {
    /// One voter of a region is cut off from all other stores and from PD.
    One,
    /// The leader of a region is cut off from all other stores and from PD.
    Leader,
    /// A majority of the stores, with PD, is cut off from the others.
    Halves,
    /// Every store reaches a majority, its neighbours in a ring, and no two reach the same one. PD
    /// reaches all.
    Ring,
    /// Two halves are cut off from each other, but for one store that reaches both. PD is with one
    /// half and that store.
    Bridge,
    /// One voter hears the others and PD but is not heard, or is heard and hears none of them.
    OneWay,
    /// PD, and all stores.
    Pd,
    /// One client, and the leader of a region.
    Client,
    /// The leader of several PDs, and the others and all stores.
    PdLeader,
}

/// What happens to a log backup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BackupFault {
    /// Every write to its storage fails.
    StorageError,
    /// Its storage does not respond.
    StorageHang,
    /// Its task is paused, and then resumed.
    Pause,
    /// Its task is stopped, and then started again.
    Restart,
}

/// The operations of a disk that end with an error.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum FailingOperation {
    /// Bytes and names that are read.
    Read,
    /// Bytes and names that are written.
    Write,
    /// Syncs of files and directories.
    #[default]
    Sync,
}

/// The errors that a failing disk gives.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(inline)]
pub struct DiskErrors {
    /// The operations that fail.
    pub operation: FailingOperation,
    /// True if only the next one fails, false if all do from then on.
    pub once: bool,
}

impl DiskErrors {
    /// The kinds of errors, in an order in which neighbours differ most.
    pub(crate) const ALL: [Self; 6] = [
        Self { operation: FailingOperation::Sync, once: true },
        Self { operation: FailingOperation::Read, once: false },
        Self { operation: FailingOperation::Write, once: false },
        Self { operation: FailingOperation::Read, once: true },
        Self { operation: FailingOperation::Sync, once: false },
        Self { operation: FailingOperation::Write, once: true },
    ];

    /// The effect of such errors in words; `None` = no operation has failed.
    pub fn describe(self, failed: u64) -> Option<String> {
        let noun = match self.operation {
            FailingOperation::Read => "read",
            FailingOperation::Write => "write",
            FailingOperation::Sync => "sync",
        };
        match failed {
            0 => None,
            1 => Some(format!("1 {noun} failed")),
            _ => Some(format!("{failed} {noun}s failed")),
        }
    }
}
