//! Executes the operations of an administrator on a cluster that was started here.
//!
//! An operation has a beginning and a completion. Healing calls the completion, also when the run
//! ends early, and calls it again if it fails, so it must be safe to repeat.

mod compaction;
mod membership;

use crate::{
    UnderTestError,
    kinds::local_cluster::LocalCluster,
    under_test::{UnderTest, active_faults::UnderWay, failed},
};
use nemesis::{Operation, ProcessState, StoreId, TargetError};

impl UnderTest {
    pub(crate) async fn check_operation(
        &self,
        operation: Operation,
        store: Option<StoreId>,
    ) -> Result<(), TargetError> {
        if let Some(store) = store.filter(|store| !self.places.lock().contains_key(store)) {
            return Err(TargetError::NoSuchStore(store));
        }
        match operation {
            Operation::Restart | Operation::Compact | Operation::Decommission => {
                self.on_local(|_| Ok(())).await
            }
            Operation::Add => self.check_room_for_store().await,
            Operation::Replace => self.check_redundancy().await,
            Operation::Upgrade => {
                let can = self.on_local(move |it| Ok(store.is_some_and(|id| it.can_upgrade(id))));
                can.await?.then_some(()).ok_or_else(|| failed("no store is left to upgrade"))
            }
        }
    }

    pub(crate) async fn begin_operation(
        &self,
        fault: usize,
        operation: Operation,
        store: Option<StoreId>,
    ) -> Result<(), TargetError> {
        self.check_operation(operation, store).await?;
        let note = |store, achieved| {
            self.operations.0.lock().insert(fault, UnderWay { operation, store, achieved });
        };
        let store = match store {
            Some(store) => store,
            None => self.add_store(None).await?,
        };
        // Noted first, so that a half-done operation is completed too.
        note(store, None);
        let achieved = match operation {
            Operation::Restart => self.stop_store(store).await?,
            Operation::Compact => self.compact(store).await?,
            Operation::Upgrade => {
                let old = self.executable_of(store);
                self.stop_store(store).await?;
                self.on_local(move |cluster| {
                    cluster.upgrade(store);
                    Ok(())
                })
                .await?;
                old
            }
            Operation::Add => None,
            Operation::Decommission => self.begin_decommission(store).await.map(|()| None)?,
            Operation::Replace => {
                self.on_local(move |cluster| cluster.retire_store(store)).await.map(|()| None)?
            }
        };
        note(store, achieved);
        Ok(())
    }

    /// Completes a fault's operation, and returns its result in words; `None` = it had none.
    pub(crate) async fn complete_operation(
        &self,
        fault: usize,
    ) -> Result<Option<String>, TargetError> {
        let Some(under_way) = self.operations.0.lock().get(&fault).cloned() else {
            return Ok(None);
        };
        let UnderWay { operation, store, achieved } = under_way;
        let result = match operation {
            Operation::Restart => {
                let runs = self.start_stopped(store).await?;
                achieved.filter(|_| runs).map(|stopped| stopped + " and was restarted")
            }
            Operation::Upgrade => {
                self.start_stopped(store).await?;
                let change =
                    achieved.zip(self.executable_of(store)).filter(|(old, new)| old != new);
                change.map(|(_, new)| format!("store-{store} now runs {new}"))
            }
            Operation::Compact => achieved,
            Operation::Add => self.joined(store).await,
            Operation::Decommission => self.complete_decommission(store).await?,
            Operation::Replace => self.rebuilt(store, self.replace(store).await?).await,
        };
        self.operations.0.lock().remove(&fault);
        Ok(result)
    }

    /// Terminates a store. Returns its clean exit in words, if it had one.
    async fn stop_store(&self, store: StoreId) -> Result<Option<String>, TargetError> {
        // A store that shuts down waits for PD, and nothing could start PD meanwhile.
        let _pd_runs = self.disturbances.with_pd().await?;
        let took = self.on_local(move |cluster| cluster.stop_store(store)).await?;
        Ok(took.map(|it| format!("store-{store} exited {:.1} s after SIGTERM", it.as_secs_f64())))
    }

    /// Returns the path of the executable that a store runs, as the kernel has it.
    fn executable_of(&self, store: StoreId) -> Option<String> {
        let process = procfs::process::Process::new(self.process_of(store)?.pid.cast_signed());
        Some(process.ok()?.exe().ok()?.display().to_string())
    }

    /// Starts a stopped store. Returns false if a disk fault keeps it down.
    async fn start_stopped(&self, store: StoreId) -> Result<bool, TargetError> {
        self.restart(store).await?;
        Ok(self.process_of(store).is_some_and(|it| it.state() != ProcessState::Gone))
    }

    pub(crate) async fn on_local<T: Send + 'static>(
        &self,
        act: impl FnOnce(&mut LocalCluster) -> Result<T, UnderTestError> + Send + 'static,
    ) -> Result<T, TargetError> {
        let done = self.with_local(|cluster, _| act(cluster)).await;
        let unsupported = TargetError::Unsupported("manage stores that it did not start");
        done.map_err(failed)?.ok_or(unsupported)?.map_err(failed)
    }
}
