//! The cluster under test as its nemesis sees it: stores that are paused, killed and started, and
//! requests to PD.
//!
//! In: stores by id. Out: the observed states of their processes. Blocking calls run off the
//! runtime.

use super::{ASK_AGAIN, POLL, StorePlace, UnderTest, hosts::on_stores};
use crate::{
    UnderTestError, cluster_processes::ClusterProcesses, disks, hosts::Hosts, locks::lock,
};
use client::pd_http::{PdHttpError, PdRegion};
use disk::Lost;
use histories::Key;
use nemesis::{
    Capabilities, DiskErrors, Disturbance, Operation, PausedProcesses, Pds, Pending,
    ProcessIdentity, ProcessState, Region, RegionId, Scope, SeenProcess, Server, Signalled, Store,
    StoreId, Target, TargetError,
};
use std::{
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering},
    },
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
        let places = lock(&self.places);
        let process = |store: &StoreId| {
            let place = places.get(store).ok_or(TargetError::NoSuchStore(*store))?;
            let no_process = || TargetError::Failed(format!("store-{store} is not running"));
            place.process.clone().ok_or_else(no_process)
        };
        stores.iter().map(process).collect()
    }

    /// The processes of stores. Those of a cluster that somebody else started need not be known.
    fn known_processes(
        &self,
        stores: &[StoreId],
    ) -> Result<Vec<Option<ProcessIdentity>>, TargetError> {
        if self.attachment.is_none() {
            return Ok(self.processes(stores)?.into_iter().map(Some).collect());
        }
        let places = lock(&self.places);
        let known = |store| places.get(store).and_then(|place| place.process.clone());
        Ok(stores.iter().map(known).collect())
    }

    /// Pauses or resumes processes, off the runtime: it waits for the disk and for the processes.
    async fn signal<E: std::error::Error + Send + 'static>(
        &self,
        stores: Vec<StoreId>,
        act: impl FnOnce(&PausedProcesses, &[ProcessIdentity]) -> Result<Vec<Signalled>, E>
        + Send
        + 'static,
    ) -> Result<Vec<SeenProcess>, TargetError> {
        let processes = self.processes(&stores)?;
        let paused = Arc::clone(&self.paused);
        let (processes, states) = spawn_blocking(move || {
            let states = act(&paused, &processes);
            (processes, states)
        })
        .await
        .map_err(failed)?;
        let seen = |((store, process), it): ((StoreId, ProcessIdentity), Signalled)| SeenProcess {
            store,
            pid: Some(process.pid),
            state: it.state,
            signalled: Some(it.at),
        };
        Ok(stores.into_iter().zip(processes).zip(states.map_err(failed)?).map(seen).collect())
    }

    /// Starts or ends processes, off the runtime, and notes the new ones.
    pub(super) async fn change(
        &self,
        act: impl FnOnce(&mut dyn ClusterProcesses) -> Result<(), UnderTestError> + Send + 'static,
    ) -> Result<(), TargetError> {
        self.with_processes(|cluster, _| act(cluster)).await.map_err(failed)?.map_err(failed)
    }
}

impl Target for UnderTest {
    fn capabilities(&self) -> Capabilities {
        self.offers.faults
    }

    fn stores(&self) -> Pending<'_, Vec<Store>> {
        let store = |(id, place): (&StoreId, &StorePlace)| Store {
            id: *id,
            address: place.address.clone(),
            pid: place.process.as_ref().map(|process| process.pid).or(self.pid_on_host(*id)),
        };
        let stores = lock(&self.places).iter().map(store).collect();
        Box::pin(async { Ok(stores) })
    }

    fn regions(&self) -> Pending<'_, Vec<Region>> {
        Box::pin(async {
            if self.disturbances.has_pd_down() && lock(&self.pd_processes).len() == 1 {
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

    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        match &self.hosts {
            Some(hosts) => Box::pin(on_stores(hosts, stores, |_, server| server.pause())),
            None => Box::pin(self.signal(stores, PausedProcesses::pause)),
        }
    }

    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        match &self.hosts {
            Some(hosts) => Box::pin(on_stores(hosts, stores, |_, server| server.resume())),
            None => Box::pin(self.signal(stores, PausedProcesses::resume)),
        }
    }

    fn servers(&self) -> Pending<'_, Vec<Server>> {
        Box::pin(async { Ok(lock(&self.servers).clone()) })
    }

    fn kill(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move {
            if let Some(hosts) = &self.hosts {
                return on_stores(hosts, stores, |_, server| server.kill()).await;
            }
            let before = self.known_processes(&stores)?;
            let killed = stores.clone();
            self.change(move |cluster| cluster.kill_stores(&killed)).await?;
            Ok(seen(stores, before, ProcessState::Gone))
        })
    }

    fn cut_power(&self, stores: Vec<StoreId>) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        Box::pin(async move {
            let before = self.known_processes(&stores)?;
            // PD loses its power with the last store.
            let all = stores.len() == lock(&self.places).len();
            let _turn = if all { Some(self.disturbances.turn().await?) } else { None };
            let lost = Arc::new(Mutex::new(Lost::default()));
            let (killed, taken) = (stores.clone(), Arc::clone(&lost));
            self.change(move |cluster| {
                *lock(&taken) = cluster.cut_power(&killed)?;
                Ok(())
            })
            .await?;
            let lost = disks::describe(&lock(&lost));
            Ok((seen(stores, before, ProcessState::Gone), lost))
        })
    }

    fn fail_disks(
        &self,
        stores: Vec<StoreId>,
        errors: DiskErrors,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        Box::pin(async move {
            let before = self.known_processes(&stores)?;
            // A store that has to read its data is started anew.
            let _pd_runs = self.disturbances.with_pd().await?;
            let failed = Arc::new(AtomicU64::new(0));
            let (failing, count) = (stores.clone(), Arc::clone(&failed));
            self.change(move |cluster| {
                count.store(cluster.fail_disks(&failing, errors)?, Ordering::Relaxed);
                Ok(())
            })
            .await?;
            let description = errors.describe(failed.load(Ordering::Relaxed));
            Ok((seen(stores, before, ProcessState::Gone), description))
        })
    }

    fn start(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move {
            let started = stores.clone();
            let _pd_runs = self.disturbances.with_pd().await?;
            if let Some(hosts) = &self.hosts {
                return on_stores(hosts, stores, Hosts::start).await;
            }
            self.change(move |cluster| cluster.start_killed_stores(&started)).await?;
            let processes = self.known_processes(&stores)?;
            Ok(seen(stores, processes, ProcessState::Running))
        })
    }

    fn transfer_leader(&self, region: RegionId, to: StoreId) -> Pending<'_, ()> {
        Box::pin(until_accepted(move || self.pd.transfer_leader(region, to)))
    }

    fn move_replica(&self, region: RegionId, from: StoreId, to: StoreId) -> Pending<'_, ()> {
        Box::pin(until_accepted(move || self.pd.transfer_peer(region, from, to)))
    }

    fn remove_replica(&self, region: RegionId, from: StoreId) -> Pending<'_, ()> {
        Box::pin(until_accepted(move || self.pd.remove_peer(region, from)))
    }

    fn merge(&self, source: RegionId, target: RegionId) -> Pending<'_, ()> {
        // The caller retries the merge.
        Box::pin(async move { self.pd.merge_regions(source, target).await.map_err(failed) })
    }

    fn withdraw_request(&self, region: RegionId) -> Pending<'_, ()> {
        if self.keeps_operators.load(Ordering::Relaxed) {
            return Box::pin(async { Ok(()) });
        }
        Box::pin(async move { self.pd.cancel_admin_operator(region).await.map_err(failed) })
    }

    fn cancel_operator(&self, region: RegionId) -> Pending<'_, ()> {
        Box::pin(async move { self.pd.cancel_operator(region).await.map_err(failed) })
    }

    fn max_replicas(&self) -> Pending<'_, u32> {
        Box::pin(async { Ok(self.pd.max_replicas().await.map_err(failed)? as u32) })
    }

    fn set_max_replicas(&self, replicas: u32) -> Pending<'_, ()> {
        Box::pin(async move {
            self.change_undo(|undo| undo.leaves_replicas = false).map_err(failed)?;
            self.pd.set_max_replicas(replicas.into()).await.map_err(failed)
        })
    }

    fn split(&self, region: RegionId) -> Pending<'_, ()> {
        Box::pin(async move {
            let known = self.pd.region(region).await.map_err(failed)?;
            let known = known.ok_or_else(|| failed(format!("there is no region {region}")))?;
            let middle = middle_key(&lock(&self.keys), &known).ok_or_else(|| {
                failed(format!("region {region} has fewer than two of the workload's keys"))
            })?;
            let keys = [middle];
            until_accepted(|| self.pd.split_region(region, &keys)).await
        })
    }

    fn pds(&self) -> Pending<'_, Pds> {
        Box::pin(async {
            let count = lock(&self.pd_processes).len() as u32;
            if count < 2 {
                return Ok(Pds { count: 1, leader: Some(1) });
            }
            let leader = self.pd.pd_leader().await.map_err(failed)?;
            let leads = |member: &u32| leader == Some(self.member_name(*member));
            Ok(Pds { count, leader: (1..=count).find(leads) })
        })
    }

    fn transfer_pd_leader(&self) -> Pending<'_, Option<String>> {
        Box::pin(async {
            let Pds { count, leader } = self.pds().await?;
            let leader = leader.ok_or_else(|| failed("PD has no leader"))?;
            let (from, to) = (self.member_name(leader), self.member_name(leader % count + 1));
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

    fn disturb(&self, fault: usize, what: Disturbance) -> Pending<'_, ()> {
        Box::pin(self.begin_disturbance(fault, what))
    }

    fn disturb_within(&self, fault: usize, what: Disturbance, scope: Scope) -> Pending<'_, ()> {
        Box::pin(self.begin_aimed(fault, what, scope))
    }

    fn hits_shared_disk(&self, what: &Disturbance) -> bool {
        self.hosts.as_ref().is_some_and(|hosts| hosts.hits_shared_disk(what))
    }

    fn may_operate(&self, operation: Operation, store: Option<StoreId>) -> Pending<'_, ()> {
        Box::pin(self.check_operation(operation, store))
    }

    fn has_taken_effect(&self, fault: usize) -> Pending<'_, bool> {
        Box::pin(async move { Ok(self.is_failpoint_hit(fault) == Some(true)) })
    }

    fn end_disturbance(&self, fault: usize) -> Pending<'_, Option<String>> {
        Box::pin(self.end_aimed(fault))
    }

    fn resume_all_now(&self) {
        self.paused.resume_all();
        self.hosts.iter().for_each(|hosts| hosts.undo_now());
    }
}

/// Repeats a request for an operator, which PD rejects while the region has another one.
async fn until_accepted<F: Future<Output = Result<(), PdHttpError>>>(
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

/// The states of stores' processes. Where none is known, the cluster has confirmed `otherwise`.
fn seen(
    stores: Vec<StoreId>,
    processes: Vec<Option<ProcessIdentity>>,
    otherwise: ProcessState,
) -> Vec<SeenProcess> {
    let of = |(store, process): (StoreId, Option<ProcessIdentity>)| SeenProcess {
        store,
        pid: process.as_ref().map(|it| it.pid),
        state: process.as_ref().map_or(otherwise, ProcessIdentity::state),
        signalled: None,
    };
    stores.into_iter().zip(processes).map(of).collect()
}

pub(super) fn failed(error: impl std::fmt::Display) -> TargetError {
    TargetError::Failed(error.to_string())
}
