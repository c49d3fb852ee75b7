//! Passes the faults of a log backup to the part of the run that owns its task.

use crate::under_test::{BackupTask, UnderTest, failed};
use nemesis::{BackupFault, TargetError};
use std::sync::Arc;
use tokio::task::spawn_blocking;

impl UnderTest {
    /// Sets the task that later faults disturb. An active fault still ends on the earlier task.
    pub fn set_backup_task(&self, task: Option<Arc<dyn BackupTask>>) {
        *self.log_backup.task.lock() = task;
    }

    pub(super) async fn begin_backup_fault(
        &self,
        fault: usize,
        what: BackupFault,
    ) -> Result<(), TargetError> {
        let task = self.log_backup.task.lock().clone();
        let task = task.ok_or_else(|| failed("no log backup is running"))?;
        // The fault is noted first, so that a half-applied one is undone too.
        self.log_backup.active.lock().insert(fault, (what, Arc::clone(&task)));
        spawn_blocking(move || task.begin(what)).await.map_err(failed)?.map_err(failed)
    }

    pub(super) fn is_backup_fault(&self, fault: usize) -> bool {
        self.log_backup.active.lock().contains_key(&fault)
    }

    /// A fault that could not be ended stays active, so that healing tries again.
    pub(super) async fn end_backup_fault(
        &self,
        fault: usize,
    ) -> Result<Option<String>, TargetError> {
        let Some((what, task)) = self.log_backup.active.lock().get(&fault).cloned() else {
            return Ok(None);
        };
        let effect =
            spawn_blocking(move || task.end(what)).await.map_err(failed)?.map_err(failed)?;
        self.log_backup.active.lock().remove(&fault);
        Ok(effect)
    }
}
