//! The cluster under test as its nemesis sees it: stores that are paused, killed and started, and
//! requests to PD.
//!
//! In: stores by id. Out: the observed states of their processes. Blocking calls run off the
//! runtime.

mod aims;
mod change_steps;
mod churn;
pub(crate) mod disturbances;
pub(crate) mod failpoints;
mod full_disks;
mod guard;
mod late_exits;
mod log_backup;
pub(crate) mod operations;
pub(crate) mod stalls;
mod vm_pauses;

use super::{ASK_AGAIN, POLL, StorePlace, UnderTest, failed};
use crate::{
    faults::disks,
    kinds::machines::{Control, Machines, Observed},
    process::ProcessIdentity,
};
use client::pd_http::{PdHttpError, PdRegion};
use histories::Key;
use nemesis::{
    ChangeSteps, Churn, Cluster, Disturbance, NetworkPlace, Operation, Pds, Pending, Region,
    RegionId, Scope, SeenProcess, Server, Store, StoreId, TargetError, Verb, gate::Guarded,
};
use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};
use tokio::task::spawn_blocking;

/// Requests to PD that it may refuse while it changes the region in another way.
const REFUSALS_MAX: u32 = 5;
/// The longest time in which another PD may take over on request.
const TRANSFER_WITHIN: Duration = Duration::from_secs(10);

impl UnderTest {
    /// The processes of stores; a chosen store without one is a bug.
    fn processes(&self, stores: &[StoreId]) -> Result<Vec<ProcessIdentity>, TargetError> {
        self.require_stores(stores)?;
        stores.iter().map(|it| self.own.process(NetworkPlace::Store(*it)).map_err(failed)).collect()
    }

    fn require_stores(&self, stores: &[StoreId]) -> Result<(), TargetError> {
        let unknown = stores.iter().find(|it| !self.places.lock().contains_key(it));
        unknown.map_or(Ok(()), |it| Err(TargetError::NoSuchStore(*it)))
    }

    /// Calls the machines, off the runtime.
    pub(super) async fn on_machines<T: Send + 'static>(
        &self,
        act: impl FnOnce(&dyn Machines) -> Result<T, String> + Send + 'static,
    ) -> Result<T, TargetError> {
        let machines = Arc::clone(&self.machines);
        spawn_blocking(move || act(&*machines)).await.map_err(failed)?.map_err(failed)
    }

    fn control(&self, how: Control, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        if let Err(error) = self.require_stores(&stores) {
            return Box::pin(async { Err(error) });
        }
        Box::pin(self.on_machines(move |machines| {
            let places: Vec<_> = stores.iter().copied().map(NetworkPlace::Store).collect();
            let seen = |(store, Observed { pid, state, signalled })| SeenProcess {
                store,
                pid,
                state,
                signalled,
            };
            Ok(stores.into_iter().zip(machines.control(how, &places)?).map(seen).collect())
        }))
    }
}

impl Cluster for UnderTest {
    fn stores(&self) -> Pending<'_, Vec<Store>> {
        let store = |(id, place): (&StoreId, &StorePlace)| Store {
            id: *id,
            address: place.address.clone(),
            pid: self.machines.pid(NetworkPlace::Store(*id)),
        };
        let places = self.places.lock().clone();
        let stores = places.iter().map(store).collect();
        Box::pin(async { Ok(stores) })
    }

    fn regions(&self) -> Pending<'_, Vec<Region>> {
        Box::pin(async {
            if self.disturbances.has_pd_down() && self.own.pds.lock().len() == 1 {
                // A fault would only wait until the question is given up.
                return Err(failed("PD is down"));
            }
            let (start, end) = self.range();
            let regions = self.pd.regions_of_range(&start, Some(&end)).await.map_err(failed)?;
            let region = |region: PdRegion| Region {
                id: region.id,
                start_key: region.start_key.clone(),
                end_key: region.end_key.clone().unwrap_or_default(),
                version: region.epoch.version,
                leader: region.leader_store(),
                voters: region.voter_stores(),
                learners: region.learner_stores(),
            };
            Ok(regions.into_iter().map(region).collect())
        })
    }

    fn pds(&self) -> Pending<'_, Pds> {
        Box::pin(async {
            let count = self.own.pds.lock().len() as u32;
            if count < 2 {
                return Ok(Pds { count: 1, leader: Some(1) });
            }
            let leader = self.pd.pd_leader().await.map_err(failed)?;
            let leads = |member: &u32| leader == Some(self.machines.member_name(*member));
            Ok(Pds { count, leader: (1..=count).find(leads) })
        })
    }

    fn servers(&self) -> Pending<'_, Vec<Server>> {
        Box::pin(async { Ok(self.servers.lock().clone()) })
    }

    fn resume_all_now(&self) {
        self.end_all_stalls();
        self.machines.undo_now();
    }

    fn guarded(&self) -> Option<&dyn Guarded> {
        self.attachment.is_some().then_some(self)
    }

    fn change_steps(&self) -> Result<&dyn ChangeSteps, TargetError> {
        match self.attachment {
            Some(_) => Err(TargetError::Unsupported("hold a replica change")),
            None => Ok(self),
        }
    }

    fn churn(&self) -> Result<&dyn Churn, TargetError> {
        if self.attachment.is_some() || self.is_embedded() {
            return Err(TargetError::Unsupported("run PD's random schedulers"));
        }
        Ok(self)
    }

    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.control(Control::Pause, stores)
    }

    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.control(Control::Resume, stores)
    }

    fn resume_vms(
        &self,
        stores: Vec<StoreId>,
        missed: Duration,
    ) -> Pending<'_, (Vec<SeenProcess>, bool)> {
        Box::pin(self.resume_without_pause(stores, missed))
    }

    fn kill(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.control(Control::Kill, stores)
    }

    fn end_by(
        &self,
        action: Verb,
        stores: Vec<StoreId>,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        Box::pin(async move {
            if action == Verb::DeletePod {
                return Ok((self.control(Control::DeletePod, stores).await?, None));
            }
            let before = self.processes(&stores)?;
            match action {
                Verb::PowerFailure => {
                    // PD loses its power with the last store.
                    let all = stores.len() == self.places.lock().len();
                    let _turn = if all { Some(self.disturbances.turn().await?) } else { None };
                    let killed = stores.clone();
                    let lost =
                        disks::describe(&self.on_local(move |it| it.cut_power(&killed)).await?);
                    Ok((seen(stores, before), lost))
                }
                Verb::DiskError(errors) => {
                    // A store that has to read its data is started anew.
                    let _pd_runs = self.disturbances.with_pd().await?;
                    let failing = stores.clone();
                    let failed = self.on_local(move |it| it.fail_disks(&failing, errors)).await?;
                    Ok((seen(stores, before), errors.describe(failed)))
                }
                _ => Err(TargetError::Unsupported("end stores in this way")),
            }
        })
    }

    fn start(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move {
            if self.disturbances.withholds_pd() {
                // The stores then meet PD in the moment at which it begins to serve again.
                let early = stores.clone();
                let launch = self.with_local(move |it, _| it.launch_without_pd(&early)).await;
                launch.map_err(failed)?.transpose().map_err(failed)?;
            }
            let _pd_runs = self.disturbances.with_pd().await?;
            self.control(Control::Start, stores).await
        })
    }

    fn transfer_leader(&self, region: RegionId, to: StoreId) -> Pending<'_, ()> {
        Box::pin(until_accepted(move || self.pd.transfer_leader(region, to)))
    }

    fn move_replica(&self, region: RegionId, from: StoreId, to: StoreId) -> Pending<'_, ()> {
        Box::pin(until_accepted(move || self.pd.transfer_peer(region, from, to)))
    }

    fn split(&self, region: RegionId) -> Pending<'_, ()> {
        Box::pin(async move {
            let known = self.pd.region(region).await.map_err(failed)?;
            let known = known.ok_or_else(|| failed(format!("there is no region {region}")))?;
            let middle = middle_key(&self.keys.lock(), &known).ok_or_else(|| {
                failed(format!("region {region} has fewer than two of the workload's keys"))
            })?;
            let keys = [middle];
            until_accepted(|| self.pd.split_region(region, &keys)).await
        })
    }

    fn merge(&self, source: RegionId, target: RegionId) -> Pending<'_, ()> {
        // The caller retries the merge.
        Box::pin(async move { self.pd.merge_regions(source, target).await.map_err(failed) })
    }

    fn cancel_operator(&self, region: RegionId) -> Pending<'_, ()> {
        Box::pin(async move { self.pd.cancel_operator(region).await.map_err(failed) })
    }

    fn withdraw_request(&self, region: RegionId) -> Pending<'_, ()> {
        if self.keeps_operators.load(Ordering::Relaxed) {
            return Box::pin(async { Ok(()) });
        }
        Box::pin(async move { self.pd.cancel_admin_operator(region).await.map_err(failed) })
    }

    fn max_replicas(&self) -> Pending<'_, u32> {
        Box::pin(async { Ok(self.pd.max_replicas().await.map_err(failed)? as u32) })
    }

    fn set_max_replicas(&self, replicas: u32) -> Pending<'_, ()> {
        Box::pin(self.change_max_replicas(replicas.into()))
    }

    fn transfer_pd_leader(&self) -> Pending<'_, Option<String>> {
        Box::pin(async {
            let Pds { count, leader } = self.pds().await?;
            let leader = leader.ok_or_else(|| failed("PD has no leader"))?;
            let (from, to) =
                (self.machines.member_name(leader), self.machines.member_name(leader % count + 1));
            self.pd.transfer_pd_leader(&to).await.map_err(failed)?;
            let moved = async {
                while self.pd.pd_leader().await.ok().flatten().as_ref() != Some(&to) {
                    tokio::time::sleep(POLL).await;
                }
            };
            let moved = tokio::time::timeout(TRANSFER_WITHIN, moved).await;
            Ok(moved.ok().map(|()| format!("{to} leads PD instead of {from}")))
        })
    }

    fn disturb(&self, fault: usize, what: Disturbance, scope: Option<Scope>) -> Pending<'_, ()> {
        match scope {
            Some(scope) => Box::pin(self.begin_aimed(fault, what, scope)),
            None => Box::pin(self.begin_disturbance(fault, what)),
        }
    }

    fn pools(&self) -> Vec<nemesis::Pool> {
        self.stallable_pools().unwrap_or_default()
    }

    fn hits_shared_disk(&self, what: &Disturbance) -> bool {
        self.machines.hits_shared_disk(what)
    }

    fn end_disturbance(&self, fault: usize) -> Pending<'_, Option<String>> {
        Box::pin(self.end_aimed(fault))
    }

    fn may_operate(&self, operation: Operation, store: Option<StoreId>) -> Pending<'_, ()> {
        Box::pin(self.check_operation(operation, store))
    }

    fn remove_replica(&self, region: RegionId, from: StoreId) -> Pending<'_, ()> {
        Box::pin(until_accepted(move || self.pd.remove_peer(region, from)))
    }

    fn has_taken_effect(&self, fault: usize) -> Pending<'_, bool> {
        Box::pin(async move { Ok(self.is_failpoint_hit(fault) == Some(true)) })
    }
}

/// Repeats a request for an operator, which PD rejects while the region has another one.
pub(super) async fn until_accepted<F: Future<Output = Result<(), PdHttpError>>>(
    request: impl Fn() -> F,
) -> Result<(), TargetError> {
    for _ in 0..REFUSALS_MAX {
        match request().await {
            Err(PdHttpError::Refused { .. }) => tokio::time::sleep(ASK_AGAIN / 2).await,
            response => return response.map_err(failed),
        }
    }
    request().await.map_err(failed)
}

/// The middle one of the ordered keys that lie in a region, if there are at least two. TiKV's own
/// choice would be none in a small region, and another application's key in a shared one.
fn middle_key(keys: &[Key], region: &PdRegion) -> Option<Key> {
    let first = keys.partition_point(|key| *key < region.start_key);
    let end = keys.partition_point(|key| region.end_key.as_ref().is_none_or(|end| key < end));
    (end >= first + 2).then(|| keys[first.midpoint(end)].clone())
}

/// The states of stores' processes.
fn seen(stores: Vec<StoreId>, processes: Vec<ProcessIdentity>) -> Vec<SeenProcess> {
    let of = |(store, process): (StoreId, ProcessIdentity)| SeenProcess {
        store,
        pid: Some(process.pid),
        state: process.state(),
        signalled: None,
    };
    stores.into_iter().zip(processes).map(of).collect()
}
