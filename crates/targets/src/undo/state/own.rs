//! This tester's own record: begun before anything is started, updated at every change, and removed
//! once nothing is left.
//!
//! In: the processes that the tester starts and ends, and its changes. Out: `record.json` on disk
//! before the next step. If entries are left when this is dropped, the file stays for `heal`.

use super::{
    directory::{self, StateDirectory},
    record::{LOCK, Started, TesterRecord, remove},
};
use crate::{
    UnderTestError, process::killed_store::KilledStore, remote::host_shell::RecordedHost,
    undo::changes::Undo,
};
use nemesis::StoreId;
use parking_lot::Mutex;
use std::{
    fs::{DirBuilder, File, OpenOptions},
    io::ErrorKind,
    os::unix::fs::{DirBuilderExt, OpenOptionsExt},
    path::{Path, PathBuf},
    sync::Arc,
};

/// The number of names tried for a record.
const NAME_TRIES_MAX: u32 = 1_000;

/// The record of this tester.
#[derive(Debug)]
pub struct OwnRecord {
    folder: PathBuf,
    record: Mutex<TesterRecord>,
    /// The lock, held as long as this lives.
    _lock: File,
}

impl OwnRecord {
    /// Begins the record of a run in this directory.
    pub(crate) fn of_run(directory: &Path) -> Result<Arc<Self>, UnderTestError> {
        Self::begin(&StateDirectory::make()?, TesterRecord::begin(directory, false)?)
    }

    /// Begins the record of a cluster in this directory, which stays as long as the directory does.
    pub fn of_cluster(directory: &Path) -> Result<Arc<Self>, UnderTestError> {
        super::forget(directory);
        Self::begin(&StateDirectory::make()?, TesterRecord::begin(directory, true)?)
    }

    #[expect(clippy::disallowed_methods, reason = "the date names the record")]
    pub(super) fn begin(
        state: &StateDirectory,
        record: TesterRecord,
    ) -> Result<Arc<Self>, UnderTestError> {
        let cannot = |error: std::io::Error| UnderTestError::NotNoted(state.path().into(), error);
        state.tidy();
        let _changing = directory::changing(state.path()).map_err(cannot)?;
        let stamp = jiff::Timestamp::now().strftime("%Y%m%dT%H%M%S%.3fZ").to_string();
        let mut name = format!("{stamp}-{}", std::process::id());
        let mut tries = 0;
        let hidden = loop {
            let hidden = state.path().join(format!(".{name}"));
            match DirBuilder::new().mode(0o700).create(&hidden) {
                Ok(()) if !state.path().join(&name).exists() => break hidden,
                Err(error) if error.kind() != ErrorKind::AlreadyExists => {
                    return Err(cannot(error));
                }
                _ if tries >= NAME_TRIES_MAX => {
                    return Err(cannot(ErrorKind::AlreadyExists.into()));
                }
                Ok(()) => std::fs::remove_dir(&hidden).map_err(cannot)?,
                Err(_) => {}
            }
            tries += 1;
            name = format!("{stamp}-{}-{tries}", std::process::id());
        };
        let mut options = OpenOptions::new();
        let lock = options.append(true).create_new(true).mode(0o600).open(hidden.join(LOCK));
        let lock = lock.map_err(cannot)?;
        lock.try_lock().map_err(|error| cannot(error.into()))?;
        record.write(&hidden)?;
        // The record gets its final name once it is whole and locked.
        let folder = state.path().join(name);
        std::fs::rename(&hidden, &folder).map_err(cannot)?;
        File::open(state.path()).and_then(|it| it.sync_all()).map_err(cannot)?;
        Ok(Arc::new(Self { folder, record: Mutex::new(record), _lock: lock }))
    }

    /// The directory of the run or the cluster.
    pub fn directory(&self) -> PathBuf {
        self.record.lock().directory.clone()
    }

    /// The record's name, by which run directories refer to it.
    pub fn id(&self) -> String {
        self.folder.file_name().unwrap_or_default().to_string_lossy().into_owned()
    }

    /// The path of the journal of paused processes.
    pub fn journal(&self) -> PathBuf {
        self.folder.join("nemesis.journal")
    }

    /// Notes our running processes.
    pub(crate) fn note_started(&self, started: Vec<Started>) -> Result<(), UnderTestError> {
        self.change(|record| record.started = started)
    }

    /// Notes the directories of control groups that are about to be made, or are left.
    pub(crate) fn note_groups(&self, groups: Vec<PathBuf>) -> Result<(), UnderTestError> {
        self.change(|record| record.groups = groups)
    }

    /// Notes the directories over which small disks are about to be mounted, or are left.
    pub(crate) fn note_mounts(&self, mounts: Vec<PathBuf>) -> Result<(), UnderTestError> {
        self.change(|record| record.mounts = mounts)
    }

    /// Notes the hosts on which faults are about to be injected, or are left.
    pub(crate) fn note_hosts(&self, hosts: Vec<RecordedHost>) -> Result<(), UnderTestError> {
        self.change(|record| record.hosts = hosts)
    }

    /// Notes the changes to undo; `None` = they are undone.
    pub(crate) fn note_undo(&self, undo: Option<Undo>) -> Result<(), UnderTestError> {
        self.change(|record| record.attached = undo)
    }

    /// Notes a store that the user's command has killed, or is about to.
    pub(crate) fn note_killed(&self, killed: KilledStore) -> Result<(), UnderTestError> {
        self.change(|record| {
            record.killed.retain(|other| other.store != killed.store);
            record.killed.push(killed);
        })
    }

    /// Notes a killed store that runs again.
    pub(crate) fn note_runs_again(&self, store: StoreId) -> Result<(), UnderTestError> {
        self.change(|record| record.killed.retain(|it| it.store != store))
    }

    fn change(&self, change: impl FnOnce(&mut TesterRecord)) -> Result<(), UnderTestError> {
        let mut record = self.record.lock();
        let mut changed = record.clone();
        change(&mut changed);
        if changed == *record {
            return Ok(());
        }
        changed.write(&self.folder)?;
        *record = changed;
        Ok(())
    }
}

impl Drop for OwnRecord {
    fn drop(&mut self) {
        let record = self.record.lock().clone();
        let paused =
            crate::faults::pauses::journal::left_paused(&self.journal()).unwrap_or_default();
        if record.keeps && record.directory.exists() || !record.is_settled() || !paused.is_empty() {
            return;
        }
        if let Err(failure) = remove(&self.folder) {
            tracing::warn!(%failure, "cannot remove an empty record");
        }
    }
}

#[cfg(test)]
impl OwnRecord {
    /// The record of a run in a folder that also holds the state directory.
    pub(crate) fn in_folder(folder: &Path) -> Arc<Self> {
        let state = StateDirectory::make_at(folder.join("state")).expect("a state directory");
        Self::begin(&state, TesterRecord::begin(folder, false).expect("a record")).expect("written")
    }
}
