//! The log backup of a concurrent run. Its owner records each checkpoint together with what the
//! storage holds, the nemesis disturbs it, and the client of the read path restores from it.

mod faults;
mod owner;
mod storage;
mod task;

pub(super) use owner::Progress;

use super::servers::Cluster;
use crate::stage::{session::Session, transaction_features};
use faults::Faults;
use owner::Owner;
use proto::read_paths::{Error, LogBackup, Reader};
use std::{path::Path, sync::Arc};
use targets::{faults::backup_storage::BackupStorage, under_test::UnderTest};
use tokio::{
    sync::watch,
    task::{JoinHandle, spawn_blocking},
};
use transactions::TransactionOption::Pipelined;

/// A task that is ready to start.
pub(super) struct Prepared {
    owner: Owner,
    faults: Arc<Faults>,
    target: Arc<UnderTest>,
}

/// A task whose owner works. Dropping it ends the owner.
pub(super) struct Running {
    owner: JoinHandle<Result<(), Error>>,
    faults: Arc<Faults>,
    target: Arc<UnderTest>,
}

impl Prepared {
    /// Prepares a task for the reader's table, and lets the reader restore from it.
    pub fn new(
        session: &Session<'_>,
        cluster: Cluster,
        reader: &mut Reader,
    ) -> Result<Self, Error> {
        let stage = session.stage;
        let storage = BackupStorage::new()
            .map_err(|error| Error::Unavailable(format!("no directory for backups: {error}")))?;
        let text = |path: &Path| path.to_string_lossy().into_owned();
        let log = LogBackup::new(text(storage.link()), text(storage.files()), reader.created_ts());
        reader.restore_from(log.clone());
        let faults = Arc::new(Faults::new(storage));
        let options = transaction_features::options(stage.plan, &stage.cluster.builds());
        let owner = Owner::new(
            cluster,
            Arc::clone(session.recording),
            (log, reader.tables()[0].clone()),
            Arc::clone(&faults),
            options.contains(&Pipelined),
        );
        Ok(Self { owner, faults, target: Arc::clone(&stage.cluster) })
    }

    pub fn progress(&self) -> watch::Receiver<Progress> {
        self.owner.progress.subscribe()
    }

    /// Starts the task, and lets the nemesis reach it.
    pub fn start(self) -> Running {
        let Self { owner, faults, target } = self;
        target.set_backup_task(Some(Arc::clone(&faults) as _));
        Running { owner: spawn_blocking(|| owner.run()), faults, target }
    }
}

impl Running {
    /// Removes the task from the cluster.
    pub async fn stop(mut self) -> Result<(), Error> {
        self.faults.close();
        (&mut self.owner).await.map_err(Error::unavailable)?
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.faults.close();
        self.target.set_backup_task(None);
    }
}
