//! The faults that are active in the cluster under test, with what healing needs to undo each.
//! `faults` begins and ends them.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    path::PathBuf,
    sync::{Arc, OnceLock},
};

use nemesis::{BackupFault, Failpoint, NetworkPlace, Operation, Pool, StoreId};
use parking_lot::Mutex;
use tokio::sync::{OwnedRwLockWriteGuard, RwLock};

use crate::{
    faults::{failpoints::HitWatch, stopped_threads::StoppedThreads},
    kinds::machines::Control,
    process::ProcessIdentity,
};

/// The faults that have PD down; one at most.
#[derive(Debug, Default)]
pub(crate) struct Disturbances {
    pub(super) down: Mutex<BTreeMap<usize, PdDown>>,
    /// The fault that lets the disk of a PD hang.
    pub(super) hung: Mutex<BTreeMap<usize, Option<OwnedRwLockWriteGuard<()>>>>,
    /// The servers of each aimed fault.
    pub(crate) victims: Mutex<BTreeMap<usize, Vec<NetworkPlace>>>,
    /// The faults that have filled a disk.
    pub(crate) full: Mutex<BTreeMap<usize, UsageLog>>,
    pub(super) turns: Arc<RwLock<()>>,
}

/// PD, while a fault has it down.
#[derive(Debug)]
pub(super) struct PdDown {
    pub(super) place: NetworkPlace,
    pub(super) how: Control,
    pub(super) _turn: Option<OwnedRwLockWriteGuard<()>>,
}

impl Disturbances {
    /// Returns true if a fault has PD down.
    pub(crate) fn has_pd_down(&self) -> bool {
        !self.down.lock().is_empty() || !self.hung.lock().is_empty()
    }
}

/// The part of a store's log that was written since its disk was filled.
#[derive(Debug, Clone)]
pub(crate) struct UsageLog {
    pub(super) store: StoreId,
    pub(super) path: PathBuf,
    pub(super) offset: u64,
}

/// The failpoints that are set now.
#[derive(Debug, Default)]
pub(crate) struct Failpoints {
    pub(super) of_faults: Mutex<BTreeMap<usize, OfFault>>,
    /// The points that a fault has replaced and removed, which the user may have set too.
    pub(super) removed: Mutex<BTreeSet<(StoreId, String)>>,
}

#[derive(Debug, Clone)]
pub(super) struct OfFault {
    pub(super) store: StoreId,
    pub(super) process: ProcessIdentity,
    pub(super) point: Failpoint,
    pub(super) delay_ms: Option<u64>,
    pub(super) watch: HitWatch,
}

/// The operations under way, by fault.
#[derive(Debug, Default)]
pub(crate) struct Operations(pub(super) Mutex<BTreeMap<usize, UnderWay>>);

#[derive(Debug, Clone)]
pub(super) struct UnderWay {
    pub(super) operation: Operation,
    pub(super) store: StoreId,
    /// What the beginning achieved in words, or the old executable of an upgrade.
    pub(super) achieved: Option<String>,
}

impl Operations {
    pub(crate) fn has(&self, fault: usize) -> bool {
        self.0.lock().contains_key(&fault)
    }

    pub(super) fn count(&self, operation: Operation) -> usize {
        self.0.lock().values().filter(|it| it.operation == operation).count()
    }
}

/// The task of a log backup, as faults reach it. Its methods may block, and faults may overlap.
pub trait BackupTask: Send + Sync {
    /// Injects a fault. [`Self::end`] is called even if this fails.
    fn begin(&self, fault: BackupFault) -> Result<(), String>;

    /// Heals a fault, and returns its observed effect in words. It is called again if it fails.
    fn end(&self, fault: BackupFault) -> Result<Option<String>, String>;
}

impl fmt::Debug for dyn BackupTask {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("BackupTask")
    }
}

/// A fault of a log backup, with the task that it hit.
type ActiveBackupFault = (BackupFault, Arc<dyn BackupTask>);

/// The run's log backup, and its faults.
#[derive(Debug, Default)]
pub(crate) struct LogBackup {
    pub(super) task: Mutex<Option<Arc<dyn BackupTask>>>,
    pub(super) active: Mutex<BTreeMap<usize, ActiveBackupFault>>,
}

/// The stalls of a cluster.
#[derive(Debug, Default)]
pub(crate) struct Stalls {
    pub(super) active: Arc<Mutex<BTreeMap<usize, Stall>>>,
    pub(super) pools: OnceLock<Result<Vec<Pool>, String>>,
}

#[derive(Debug)]
pub(super) struct Stall {
    pub(super) victim: (StoreId, Pool),
    pub(super) threads: StoppedThreads,
    /// The threads in words.
    pub(super) subject: String,
}
