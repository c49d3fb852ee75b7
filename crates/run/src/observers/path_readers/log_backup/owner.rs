//! The owner of a log backup's task, which acts as BR and TiDB do.
//!
//! In each round it has every leader's store flush once, asks for the checkpoints, and then reads the
//! storage. A second flush before that read would repair what the first has left out.

use super::{
    faults::Faults,
    storage::{Added, Uploads},
    task::{Change, Task},
};
use crate::{observers::path_readers::servers::Cluster, recording::Recording};
use evidence::records::log_backup::{Checkpoint, LogFlush};
use histories::jsonl::Text;
use nemesis::BackupFault;
use proto::read_paths::{
    Error, LogBackup, RegionCheckpoint, Route, Servers, Table, flushed_locks, wire::Range,
};
use std::{collections::BTreeMap, slice, sync::Arc, time::Duration};
use tokio::sync::watch;

/// TiKV pauses a task once 30 flushes in a row have failed.
const BETWEEN_ROUNDS: Duration = Duration::from_millis(800);
/// The time for one store. A silent one must not hold up the flushes of the others.
const STORE_WITHIN: Duration = Duration::from_secs(3);

/// What a restore needs to know of the task.
#[derive(Debug, Clone, Default)]
pub(in crate::observers::path_readers) struct Progress {
    /// The checkpoint that all regions have reached.
    pub checkpoint: u64,
    /// The keys that pipelined transactions locked before the flush that reached it.
    pub flushed_locks: Vec<(Text, u64)>,
    /// Why the last round did not reach a checkpoint.
    pub error: Option<String>,
}

pub(super) struct Owner {
    cluster: Cluster,
    recording: Arc<Recording>,
    log: LogBackup,
    table: Table,
    has_pipelined_transactions: bool,
    faults: Arc<Faults>,
    uploads: Uploads,
    pub progress: watch::Sender<Progress>,
    task: Task,
    /// True if the task has started since the last record.
    is_task_new: bool,
    resumed_ts: u64,
    /// The last checkpoint of each region.
    reported: BTreeMap<u64, u64>,
}

impl Owner {
    pub fn new(
        mut cluster: Cluster,
        recording: Arc<Recording>,
        (log, table): (LogBackup, Table),
        faults: Arc<Faults>,
        has_pipelined_transactions: bool,
    ) -> Self {
        cluster.within = STORE_WITHIN;
        Self {
            cluster,
            recording,
            log,
            table,
            has_pipelined_transactions,
            uploads: Uploads::new(faults.storage.files()),
            faults,
            progress: watch::Sender::default(),
            task: Task::Stopped,
            is_task_new: false,
            resumed_ts: 0,
            reported: BTreeMap::new(),
        }
    }

    /// Blocks until the run is over, and then removes the task.
    pub fn run(mut self) -> Result<(), Error> {
        while !self.cluster.is_abandoned() {
            self.cluster.pause();
            self.cluster.renew_deadline();
            let error = self.steer().and_then(|()| self.round()).err().map(|it| it.to_string());
            self.progress.send_modify(|progress| progress.error = error);
            if !self.faults.rest(BETWEEN_ROUNDS) {
                break;
            }
        }
        self.cluster.insist(|cluster| self.log.stop(cluster, slice::from_ref(&self.table)))
    }

    /// Brings the task into the state that the faults ask for.
    fn steer(&mut self) -> Result<(), Error> {
        let tables = slice::from_ref(&self.table);
        let wanted = match () {
            () if self.faults.has(BackupFault::Restart) => Task::Stopped,
            () if self.faults.has(BackupFault::Pause) => Task::Paused,
            () => Task::Running,
        };
        while let Some(change) = self.task.change_towards(wanted) {
            if matches!(change, Change::Start | Change::Resume) {
                self.resumed_ts = self.cluster.timestamp()?;
            }
            let changed = match change {
                Change::Start => {
                    self.is_task_new = true;
                    self.uploads.forget_commits();
                    self.log.start(&mut self.cluster, tables)
                }
                Change::Stop => self.log.stop(&mut self.cluster, tables),
                Change::Pause => self.log.set_paused(&mut self.cluster, true),
                Change::Resume => self.log.set_paused(&mut self.cluster, false),
            };
            self.task = change.result(changed.is_ok());
            changed?;
        }
        Ok(())
    }

    fn round(&mut self) -> Result<(), Error> {
        let regions = LogBackup::regions(&mut self.cluster, &self.table)?;
        // A lock that a checkpoint passes may be gone a moment later, so this precedes the flush.
        let flushed_locks = self.flushed_locks()?;
        let mut by_store: BTreeMap<u64, Vec<(Route, Range)>> = BTreeMap::new();
        for region in regions {
            by_store.entry(region.0.leader.store_id).or_default().push(region);
        }
        let results: Vec<_> = by_store.values().flat_map(|regions| self.flush(regions)).collect();

        let Added { uploaders, commits } = self.uploads.take_new().map_err(Error::unavailable)?;
        let after_outage = self.faults.take_outage();
        self.recording.note(&LogFlush {
            new_task: std::mem::take(&mut self.is_task_new),
            resumed_ts: self.resumed_ts,
            after_outage,
            flushed_locks: flushed_locks.clone(),
            checkpoints: results.iter().flatten().map(recorded).collect(),
            uploaders,
            commits,
        });
        if after_outage && self.task == Task::Running {
            // The stores may have paused the task on purpose, so the next round resumes it.
            self.task = Task::Paused;
        }

        let reached: Vec<_> = results.into_iter().collect::<Result<_, _>>()?;
        let checkpoint = reached.iter().map(|it| it.ts).min().unwrap_or(0);
        if checkpoint > self.progress.borrow().checkpoint {
            self.cluster.renew_deadline();
            self.log.publish(&mut self.cluster, checkpoint)?;
            self.progress.send_replace(Progress { checkpoint, flushed_locks, error: None });
        }
        Ok(())
    }

    fn flushed_locks(&mut self) -> Result<Vec<(Text, u64)>, Error> {
        if !self.has_pipelined_transactions {
            return Ok(Vec::new());
        }
        let locks = flushed_locks(&mut self.cluster, &self.table)?.into_iter();
        Ok(locks.map(|(handle, start_ts)| (Text(self.table.key(handle)), start_ts)).collect())
    }

    /// Has the store that leads these regions flush, and returns their checkpoints.
    fn flush(&mut self, regions: &[(Route, Range)]) -> Vec<Result<RegionCheckpoint, Error>> {
        self.cluster.renew_deadline();
        let had_failed = self.faults.has(BackupFault::StorageError);
        match LogBackup::flush(&mut self.cluster, regions[0].0.leader) {
            Ok(true) => {}
            Ok(false) => {
                self.faults.confirm(BackupFault::Pause);
                self.faults.confirm(BackupFault::Restart);
                return vec![Err(Error::NotServed("its store runs no log backup".into()))];
            }
            Err(error) => return vec![Err(error)],
        }
        let results: Vec<_> =
            regions.iter().map(|region| LogBackup::checkpoint(&mut self.cluster, region)).collect();
        let mut has_stood_still = true;
        for it in results.iter().flatten() {
            has_stood_still &= self.reported.insert(it.region, it.ts) == Some(it.ts);
        }
        if had_failed && has_stood_still && results.iter().any(Result::is_ok) {
            self.faults.confirm(BackupFault::StorageError);
        }
        results
    }
}

fn recorded(RegionCheckpoint { store, region, range, ts }: &RegionCheckpoint) -> Checkpoint {
    let (start, end) = (Text(range.start.clone()), Text(range.end.clone()));
    Checkpoint { store: *store, region: *region, start, end, ts: *ts }
}
