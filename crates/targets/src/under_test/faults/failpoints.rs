//! The failpoints that are set in the stores of a run: those of faults, and the user's own.
//!
//! A failpoint lives in a process, so a restart removes it. The user's are then set again.

use crate::{
    UnderTestError,
    faults::failpoints::{
        FAULT_MARKER, FailpointApi, HitWatch, USER_MARKER, actions, paused::PauseWatch,
    },
    process::ProcessIdentity,
    under_test::{UnderTest, active_faults::OfFault, failed},
};
use futures::{
    FutureExt,
    future::{BoxFuture, join_all},
};
use histories::fault::ModeEffect;
use nemesis::{Capability, Failpoint, ProcessState, StoreId, TargetError, polling::poll_until};
use plan::{Plan, config::OwnFailpoint};
use std::{
    ops::ControlFlow::{Break, Continue},
    time::Duration,
};
use tokio::{sync::watch, time::timeout};

const POLL: Duration = Duration::from_millis(200);
/// The time in which a store that serves also opens its status port.
const STATUS_WITHIN: Duration = Duration::from_secs(30);

/// One of the user's failpoints in one process.
struct OfUser {
    pub(crate) store: StoreId,
    pub(crate) process: ProcessIdentity,
    pub(crate) watch: HitWatch,
}

impl UnderTest {
    /// Rejects a plan that needs failpoints if the stores have none.
    pub fn require_failpoints<'a>(
        &'a self,
        plan: &'a Plan,
    ) -> BoxFuture<'a, Result<(), UnderTestError>> {
        async move {
            let is_scheduled = plan.has_fault(|it| it.requires(Capability::Failpoints));
            let first = self.places.lock().keys().next().copied();
            let is_needed = is_scheduled || !plan.config.target.failpoints().is_empty();
            let Some(store) = first.filter(|_| is_needed) else { return Ok(()) };
            match self.await_failpoint_api(store).await {
                Ok((_, true)) => Ok(()),
                Ok((_, false)) => Err(UnderTestError::Unsuited(
                    "this tikv-server was built without failpoints, as releases are: build one \
                     with `make fail_release`, or omit --failpoint and --nemesis failpoint"
                        .into(),
                )),
                Err(error) => Err(UnderTestError::NotServing(error.to_string())),
            }
        }
        .boxed()
    }

    /// Returns true if the stores were built with failpoints.
    pub async fn has_failpoints(&self) -> bool {
        let Some(store) = self.places.lock().keys().next().copied() else { return false };
        self.await_failpoint_api(store).await.is_ok_and(|(_, exists)| exists)
    }

    /// Sets the actions of a failpoint in every store, or with `None` removes it.
    pub async fn set_failpoint_everywhere(
        &self,
        name: &str,
        actions: Option<&str>,
    ) -> Result<(), TargetError> {
        let stores: Vec<StoreId> = self.places.lock().keys().copied().collect();
        let set = async |store| {
            let api = self.failpoint_api(store)?;
            match actions {
                Some(actions) => api.set(name, actions.to_owned()).await.map_err(failed),
                None => api.remove(name).await.map_err(failed),
            }
        };
        join_all(stores.into_iter().map(set)).await.into_iter().collect()
    }

    /// Makes a store's threads wait at a failpoint until [`Self::release_failpoint`]. Returns a
    /// future that completes when one does, provided that the store pauses at no other point.
    /// Returns `None`, and sets nothing, if the store is down or its threads cannot be observed.
    pub fn pause_at_failpoint<'a>(
        &'a self,
        store: StoreId,
        name: &'a str,
    ) -> BoxFuture<'a, Option<BoxFuture<'static, ()>>> {
        async move {
            let process =
                self.process_of(store).filter(|it| it.state() == ProcessState::Running)?;
            let watch = PauseWatch::from_now(process.pid)
                .await
                .inspect_err(|error| {
                    tracing::debug!(%error, "cannot observe the threads of store-{store}");
                })
                .ok()?;
            let api = self.failpoint_api(store).ok()?;
            // The watch recognises only a point that is new.
            api.remove(name).await.ok()?;
            // After an error the point may be set too, so it needs its release.
            let _ = api.set(name, "pause".into()).await;
            Some(watch.hit().boxed())
        }
        .boxed()
    }

    /// Releases the threads that wait at a failpoint. A store that does not respond is restarted,
    /// because the checks would otherwise report the tester's own stall.
    pub fn release_failpoint<'a>(&'a self, store: StoreId, name: &'a str) -> BoxFuture<'a, ()> {
        async move {
            let Some(process) = self.process_of(store) else { return };
            if let Err(error) = self.remove_from(store, &process, name).await {
                tracing::warn!(%error, "restarting store-{store} to remove failpoint {name}");
                // A store that does not start is recorded as a crash.
                let _ = self.restart(store).await;
            }
            self.failpoints.removed.lock().insert((store, name.to_owned()));
        }
        .boxed()
    }

    /// Keeps the user's failpoints set in every store until `stop`, then removes them. Returns for
    /// each how often it was set, and how often it was then hit.
    pub fn keep_failpoints<'a>(
        &'a self,
        points: &'a [OwnFailpoint],
        stop: &'a watch::Receiver<bool>,
    ) -> BoxFuture<'a, Vec<ModeEffect>> {
        join_all(points.iter().map(|point| self.keep_failpoint(point, stop.clone()))).boxed()
    }

    async fn keep_failpoint(
        &self,
        point: &OwnFailpoint,
        mut stop: watch::Receiver<bool>,
    ) -> ModeEffect {
        let mut all: Vec<OfUser> = Vec::new();
        loop {
            let stores: Vec<StoreId> = self.places.lock().keys().copied().collect();
            let set = stores.into_iter().map(|store| self.set_if_missing(store, point, &all));
            let set = join_all(set).await;
            all.extend(set.into_iter().flatten());
            if timeout(POLL, stop.wait_for(|stop| *stop)).await.is_ok() {
                break;
            }
        }
        join_all(all.iter().map(|set| async {
            if let Err(error) = self.remove_from(set.store, &set.process, &point.name).await {
                tracing::warn!(%error, "failpoint {} remains in store-{}", point.name, set.store);
            }
        }))
        .await;
        // A marker belongs to one setting of the point, so none is counted twice.
        let times = all.iter_mut().map(|set| u64::from(set.watch.is_hit())).sum();
        ModeEffect { name: format!("--failpoint {point}"), times, tries: Some(all.len() as u64) }
    }

    /// Sets the user's point in a store whose running process does not have it.
    async fn set_if_missing(
        &self,
        store: StoreId,
        point: &OwnFailpoint,
        all: &[OfUser],
    ) -> Option<OfUser> {
        let process = self.process_of(store).filter(|it| it.state() == ProcessState::Running)?;
        let is_same = |it: &OfFault| it.store == store && it.point.name() == point.name;
        if self.failpoints.of_faults.lock().values().any(is_same) {
            return None;
        }
        let key = (store, point.name.clone());
        let was_removed = self.failpoints.removed.lock().contains(&key);
        if !was_removed && all.iter().any(|set| set.process == process) {
            return None;
        }
        let marker = format!("{USER_MARKER} {} #{}.", point.name, all.len());
        let actions = actions::of_user(point, &marker);
        let watch = self.watch_for(store, marker);
        // The status port of a new process may not be open yet: the next round tries again.
        self.failpoint_api(store).ok()?.set(&point.name, actions).await.ok()?;
        self.failpoints.removed.lock().remove(&key);
        Some(OfUser { store, process, watch })
    }

    pub(crate) async fn set_failpoint(
        &self,
        fault: usize,
        store: StoreId,
        point: Failpoint,
        delay_ms: Option<u64>,
    ) -> Result<(), TargetError> {
        let (api, _) = self.await_failpoint_api(store).await?;
        let process = self.process_of(store);
        let process =
            process.ok_or_else(|| failed(format_args!("store-{store} is not running")))?;
        let marker = format!("{FAULT_MARKER} {fault}.");
        let actions = actions::of_fault(point, delay_ms, &marker);
        let watch = self.watch_for(store, marker);
        // Noted first, so that a point is also removed if the response is lost.
        let set = OfFault { store, process, point, delay_ms, watch };
        self.failpoints.of_faults.lock().insert(fault, set);
        api.set(point.name(), actions).await.map_err(failed)
    }

    /// Returns true if the fault's point was hit; `None` if the fault has none.
    pub(crate) fn is_failpoint_hit(&self, fault: usize) -> Option<bool> {
        self.failpoints.of_faults.lock().get_mut(&fault).map(|set| set.watch.is_hit())
    }

    /// Removes the fault's point, by a restart if it was set to crash. Returns its effect.
    pub(crate) async fn end_failpoint(&self, fault: usize) -> Result<Option<String>, TargetError> {
        let Some(set) = self.failpoints.of_faults.lock().get(&fault).cloned() else {
            return Ok(None);
        };
        let OfFault { store, process, point, delay_ms, mut watch } = set;
        let name = point.name();
        let effect = if let Some(ms) = delay_ms {
            self.remove_from(store, &process, name).await?;
            self.failpoints.removed.lock().insert((store, name.to_owned()));
            format!("store-{store} was delayed by {ms} ms at {name}")
        } else {
            // Also without a hit: a panic may be under way that is not logged yet.
            self.restart(store).await?;
            format!("store-{store} crashed at {name} and was restarted")
        };
        self.failpoints.of_faults.lock().remove(&fault);
        Ok(watch.is_hit().then_some(effect))
    }

    /// Removes a point from a process, unless the process is gone.
    async fn remove_from(
        &self,
        store: StoreId,
        process: &ProcessIdentity,
        name: &str,
    ) -> Result<(), TargetError> {
        let attempt = || async {
            if process.state() == ProcessState::Gone {
                return Break(Ok(()));
            }
            match self.failpoint_api(store) {
                Ok(api) => match api.remove(name).await {
                    Ok(()) => Break(Ok(())),
                    Err(error) => Continue(Err(failed(error))),
                },
                Err(error) => Break(Err(error)),
            }
        };
        let (Break(removed) | Continue(removed)) = poll_until(STATUS_WITHIN, POLL, attempt).await;
        removed
    }

    /// Waits until a store's status port responds. Returns the API, and whether the store has it.
    async fn await_failpoint_api(
        &self,
        store: StoreId,
    ) -> Result<(FailpointApi, bool), TargetError> {
        let api = self.failpoint_api(store)?;
        match poll_until(STATUS_WITHIN, POLL, || api.exists()).await {
            Ok(exists) => Ok((api, exists)),
            Err(error) => Err(failed(format_args!("the status port of store-{store}: {error}"))),
        }
    }

    fn failpoint_api(&self, store: StoreId) -> Result<FailpointApi, TargetError> {
        let status = self.places.lock().get(&store).and_then(|place| place.status);
        FailpointApi::at(status.ok_or(TargetError::NoSuchStore(store))?).map_err(failed)
    }

    pub(crate) fn process_of(&self, store: StoreId) -> Option<ProcessIdentity> {
        self.places.lock().get(&store)?.process.clone()
    }

    fn watch_for(&self, store: StoreId, marker: String) -> HitWatch {
        let log = self.record.directory().join("logs").join(format!("store-{store}.log"));
        HitWatch::from_now(log, marker)
    }
}
