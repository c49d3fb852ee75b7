//! The simulated cluster under test, and as a target of the nemesis.
//!
//! In: stores by id. Out: changes of their simulated processes. Every request takes effect at once.

use super::{disturbances::Disturbances, wire::Simulated as Wire};
use crate::{
    stage::{ClusterUnderTest, transactional_options},
    workers::replica_read,
};
use client::{Abandoning, DirectClient, DirectOptions, DirectTransactions, RawKv};
use cluster::simulation::{
    NetworkNode, SimulatedProcessState as Simulated, SimulatedRegion, Simulation, pd_address,
    store_address,
};
use cluster_settings::profile::Profile;
use histories::Key;
use nemesis::{
    ChangeSteps, Cluster, DiskErrors, Disturbance, FailingOperation, Pds, Pending, ProcessState,
    Region, RegionId, Scope, SeenProcess, Server, Store, StoreId, TargetError, Verb,
};
use parking_lot::Mutex;
use plan::config::{AtomicMode, Config};
use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};
use targets::{
    UnderTestError,
    observe::observed_cluster::{Bounds, NEW_CLUSTER_REGIONS, ObservedCluster},
};
use tokio::time::{sleep, timeout};
use workload::Workload;

/// The time to wait for a disk error, and the time between two looks at the disk.
const DISK_FAILS_WITHIN: Duration = Duration::from_secs(2);
const LOOK_EVERY: Duration = Duration::from_millis(10);
/// The longest wait until another PD leads.
const PD_MOVES_WITHIN: Duration = Duration::from_secs(10);
/// Virtual time in which the cluster must become whole, with the profile `fast`.
const WHOLE_WITHIN: Duration = Duration::from_mins(10);

/// The factor by which a profile is slower than `fast`.
pub fn slower_by(profile: Profile) -> u32 {
    match profile {
        Profile::Tikv => 10,
        Profile::Fast => 1,
    }
}

/// A simulated cluster, and where the workload's keys lie in it.
pub struct SimulatedTarget {
    simulation: Simulation,
    range: (Key, Key),
    /// The workload's keys as regions have them, in order.
    keys: Vec<Key>,
    disturbances: Mutex<Disturbances>,
    abandoning: Arc<Abandoning>,
    /// The number of splits made at the start.
    splits: AtomicUsize,
    /// The number of merges that PD was asked for.
    merges: AtomicUsize,
    /// The numbers by which the plan names the stores. They differ in a plan from a real run.
    pub(super) store_numbers: Vec<u64>,
}

impl SimulatedTarget {
    /// The target of a simulation.
    pub fn new(simulation: Simulation, workload: &Workload) -> Self {
        let keys = workload.keys_of_regions();
        Self {
            simulation,
            range: workload.range(),
            keys,
            disturbances: Mutex::default(),
            abandoning: Arc::default(),
            splits: AtomicUsize::new(0),
            merges: AtomicUsize::new(0),
            store_numbers: Vec::new(),
        }
    }

    /// The simulation.
    pub fn simulation(&self) -> &Simulation {
        &self.simulation
    }

    fn end_by_disk_errors(
        &self,
        stores: Vec<StoreId>,
        errors: DiskErrors,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        Box::pin(async move {
            for store in &stores {
                match errors.operation {
                    FailingOperation::Read => self.simulation.fail_reads(*store),
                    // Each write is synced, and the first error ends the store.
                    FailingOperation::Write | FailingOperation::Sync => {
                        self.simulation.fail_disk(NetworkNode::Store(*store));
                    }
                }
            }
            for _ in 0..DISK_FAILS_WITHIN.div_duration_f64(LOOK_EVERY) as u64 {
                if self.seen(&stores).iter().all(|seen| seen.state == ProcessState::Gone) {
                    break;
                }
                sleep(LOOK_EVERY).await;
            }
            let seen = self.seen(&stores);
            let ended = seen.iter().filter(|seen| seen.state == ProcessState::Gone).count();
            Ok((seen, errors.describe(ended as u64)))
        })
    }

    fn seen(&self, stores: &[StoreId]) -> Vec<SeenProcess> {
        let states = self.simulation.stores();
        let state = |id: StoreId| states.iter().find(|(other, _)| *other == id);
        let state = |id| state(id).map_or(Simulated::Dead, |(_, state)| *state);
        let seen = |id: &StoreId| SeenProcess {
            store: *id,
            pid: None,
            state: named(state(*id)),
            signalled: None,
        };
        stores.iter().map(seen).collect()
    }
}

fn named(state: Simulated) -> ProcessState {
    match state {
        Simulated::Running => ProcessState::Running,
        Simulated::Paused => ProcessState::Paused,
        Simulated::Dead => ProcessState::Gone,
    }
}

/// A region as a nemesis sees it.
fn region(known: &SimulatedRegion) -> Region {
    let stores = |wanted: fn(i32) -> bool| {
        let peers = known.region.peers.iter();
        peers.filter(|peer| wanted(peer.role)).map(|peer| peer.store_id).collect()
    };
    // Role 1 is a learner's.
    let (voters, learners) = (stores(|role| role != 1), stores(|role| role == 1));
    Region {
        id: known.region.id,
        start_key: known.region.start_key.clone(),
        end_key: known.region.end_key.clone(),
        version: known.region.region_epoch.unwrap_or_default().version,
        leader: known.leader,
        voters,
        learners,
    }
}

/// A future that is ready at once.
fn at_once<T: Send + 'static>(answer: Result<T, TargetError>) -> Pending<'static, T> {
    Box::pin(std::future::ready(answer))
}

/// Awaits PD's answer to an order.
fn obeyed<'a>(order: impl Future<Output = Result<(), String>> + Send + 'a) -> Pending<'a, ()> {
    Box::pin(async { order.await.map_err(TargetError::Failed) })
}

impl Cluster for SimulatedTarget {
    fn is_simulated(&self) -> bool {
        true
    }

    fn stores(&self) -> Pending<'_, Vec<Store>> {
        let store = |(id, _)| Store { id, address: store_address(id), pid: None };
        at_once(Ok(self.simulation.stores().into_iter().map(store).collect()))
    }

    fn regions(&self) -> Pending<'_, Vec<Region>> {
        let (start, end) = &self.range;
        let overlaps = |known: &SimulatedRegion| {
            let (lower, upper) = (&known.region.start_key, &known.region.end_key);
            lower < end && (upper.is_empty() || start < upper)
        };
        let known = self.simulation.regions();
        at_once(Ok(known.iter().filter(|it| overlaps(it)).map(region).collect()))
    }

    fn pds(&self) -> Pending<'_, Pds> {
        let (count, leader) = (self.simulation.pds(), self.simulation.pd_leader());
        at_once(Ok(Pds { count, leader: if count == 1 { Some(1) } else { leader } }))
    }

    fn servers(&self) -> Pending<'_, Vec<Server>> {
        let stores = self.simulation.stores().into_iter().map(|it| it.0);
        let mut servers = Server::all(self.simulation.pds(), stores);
        let stores = servers.iter_mut().filter(|server| server.store().is_some());
        for (server, number) in stores.zip(&self.store_numbers) {
            server.number = *number;
        }
        at_once(Ok(servers))
    }

    fn resume_all_now(&self) {
        let all: Vec<StoreId> = self.simulation.stores().into_iter().map(|(id, _)| id).collect();
        self.simulation.resume(&all);
    }

    fn change_steps(&self) -> Result<&dyn ChangeSteps, TargetError> {
        Ok(self)
    }

    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.simulation.pause(&stores);
        at_once(Ok(self.seen(&stores)))
    }

    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.simulation.resume(&stores);
        at_once(Ok(self.seen(&stores)))
    }

    fn kill(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.simulation.kill(&stores);
        at_once(Ok(self.seen(&stores)))
    }

    fn end_by(
        &self,
        action: Verb,
        stores: Vec<StoreId>,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        match action {
            Verb::DiskError(errors) => self.end_by_disk_errors(stores, errors),
            // A simulated kill takes what was not synced anyway.
            Verb::PowerFailure => Box::pin(async { Ok((self.kill(stores).await?, None)) }),
            _ => at_once(Err(TargetError::Unsupported("end stores in this way"))),
        }
    }

    fn start(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        // A started store gets a disk that works.
        for store in &stores {
            self.simulation.spare_disk(NetworkNode::Store(*store));
        }
        self.simulation.start(&stores);
        at_once(Ok(self.seen(&stores)))
    }

    fn transfer_leader(&self, region: RegionId, to: StoreId) -> Pending<'_, ()> {
        obeyed(self.simulation.transfer_leader(region, to))
    }

    fn move_replica(&self, region: RegionId, from: StoreId, to: StoreId) -> Pending<'_, ()> {
        obeyed(self.simulation.move_replica(region, from, to))
    }

    fn split(&self, region: RegionId) -> Pending<'_, ()> {
        let regions = self.simulation.regions();
        let Some(known) = regions.iter().find(|known| known.region.id == region) else {
            return at_once(Err(TargetError::Failed(format!("there is no region {region}"))));
        };
        let (start, end) = (&known.region.start_key, &known.region.end_key);
        let inside = |key: &&Key| *key > start && (end.is_empty() || *key < end);
        let inside: Vec<&Key> = self.keys.iter().filter(inside).collect();
        // A region with fewer than two keys stays whole, as in a real store.
        match inside.get(inside.len() / 2).filter(|_| inside.len() >= 2) {
            Some(middle) => obeyed(self.simulation.split(region, vec![(*middle).clone()])),
            None => at_once(Ok(())),
        }
    }

    fn merge(&self, source: RegionId, target: RegionId) -> Pending<'_, ()> {
        Box::pin(async move {
            obeyed(self.simulation.merge(source, target)).await?;
            self.merges.fetch_add(1, Ordering::Relaxed);
            Ok(())
        })
    }

    fn cancel_operator(&self, region: RegionId) -> Pending<'_, ()> {
        Box::pin(async move {
            self.simulation.cancel_operator(region).await;
            Ok(())
        })
    }

    fn max_replicas(&self) -> Pending<'_, u32> {
        at_once(Ok(self.simulation.max_replicas()))
    }

    fn set_max_replicas(&self, replicas: u32) -> Pending<'_, ()> {
        obeyed(self.simulation.set_max_replicas(replicas))
    }

    fn transfer_pd_leader(&self) -> Pending<'_, Option<String>> {
        Box::pin(async {
            let failed = || TargetError::Failed("PD has no leader".into());
            let leader = self.simulation.pd_leader().ok_or_else(failed)?;
            let to = leader % self.simulation.pds() + 1;
            self.simulation.hand_pd_over(to);
            let moved = async {
                while self.simulation.pd_leader() != Some(to) {
                    sleep(LOOK_EVERY).await;
                }
            };
            let moved = timeout(PD_MOVES_WITHIN, moved).await;
            Ok(moved.ok().map(|()| format!("pd{to} leads PD instead of pd{leader}")))
        })
    }

    fn disturb(&self, fault: usize, what: Disturbance, scope: Option<Scope>) -> Pending<'_, ()> {
        match what {
            Disturbance::AbandonTransactions => self.abandoning.begin(fault),
            of_cluster => {
                self.disturbances.lock().begin(
                    &self.simulation,
                    fault,
                    &of_cluster,
                    scope.as_ref(),
                );
            }
        }
        at_once(Ok(()))
    }

    fn end_disturbance(&self, fault: usize) -> Pending<'_, Option<String>> {
        if self.abandoning.has(fault) {
            return at_once(Ok(self.abandoning.end(fault)));
        }
        at_once(Ok(self.disturbances.lock().end(&self.simulation, fault)))
    }
}

impl ChangeSteps for SimulatedTarget {
    fn repair_limit(&self) -> Pending<'_, u64> {
        at_once(Ok(self.simulation.repair_limit()))
    }

    fn limit_repairs(&self, limit: u64) -> Pending<'_, ()> {
        obeyed(self.simulation.limit_repairs(limit))
    }

    fn add_replica(&self, region: RegionId, store: StoreId, votes: bool) -> Pending<'_, ()> {
        obeyed(self.simulation.add_peer(region, store, votes))
    }
}

impl ObservedCluster for SimulatedTarget {
    const LOOK_EVERY: Duration = Duration::from_millis(200);
    const LOOK_AT_SPLITS_EVERY: Duration = Duration::from_secs(1);

    #[expect(clippy::unused_async_trait_impl, reason = "reads the simulation when polled")]
    async fn missing(&self) -> Option<String> {
        let replicas = self.simulation.max_replicas() as usize;
        let regions = self.simulation.regions();
        let wanted = (NEW_CLUSTER_REGIONS + self.splits.load(Ordering::Relaxed))
            .saturating_sub(self.merges.load(Ordering::Relaxed));
        if regions.len() < wanted {
            return Some(format!("PD reports {} of {wanted} regions", regions.len()));
        }
        let missing = |known: &SimulatedRegion| {
            let (id, peers) = (known.region.id, &known.region.peers);
            let voters = peers.iter().filter(|peer| peer.role == 0).count();
            if voters != replicas || peers.len() != replicas {
                let (peers, wanted) = (peers.len(), replicas);
                return Some(format!(
                    "region {id} has {peers} replicas, {voters} of them voters, instead of {wanted}"
                ));
            }
            if known.leader.is_none() {
                return Some(format!("region {id} has no leader"));
            }
            known.pending.then(|| format!("region {id} has a lagging replica"))
        };
        regions.iter().find_map(missing).or_else(|| {
            let conditions = self.simulation.store_conditions();
            let down = conditions.iter().find(|(_, condition)| *condition != "Up")?;
            Some(format!("store-{} is {}", down.0, down.1))
        })
    }

    fn describe_unhealthy(&self, waited: Duration, missing: &str) -> String {
        let seconds = waited.as_secs();
        format!("the simulated cluster is not healthy after {seconds} s of virtual time: {missing}")
    }

    #[expect(clippy::unused_async_trait_impl, reason = "reads the simulation when polled")]
    async fn bounds(&self) -> Result<Vec<Bounds>, UnderTestError> {
        let bounds = |known: SimulatedRegion| {
            let (start, end) = (known.region.start_key, known.region.end_key);
            Bounds { region: known.region.id, start, end: Some(end).filter(|it| !it.is_empty()) }
        };
        Ok(self.simulation.regions().into_iter().map(bounds).collect())
    }

    async fn split_region(&self, region: u64, keys: Vec<Key>) {
        let _ = self.simulation.split(region, keys).await;
    }

    fn note_splits(&self, splits: usize) {
        self.splits.store(splits, Ordering::Relaxed);
    }
}

impl ClusterUnderTest for SimulatedTarget {
    fn kind(&self, _: &Config) -> String {
        "simulated cluster".to_owned()
    }

    fn whole_within(&self, config: &Config) -> Duration {
        WHOLE_WITHIN * slower_by(config.cluster.profile)
    }

    // The crate tikv-client brings its own sockets, so simulated plans use the direct client.
    fn library(&self, config: &Config, op_timeout: Duration) -> Arc<dyn RawKv> {
        let client = self.direct_library(config);
        if config.workload.name.is_transactional() {
            let options = transactional_options(config, op_timeout);
            let abandoning = Arc::clone(&self.abandoning);
            let features = crate::stage::transaction_features::of(config, &[]);
            return Arc::new(DirectTransactions::with_features(
                client, options, abandoning, features,
            ));
        }
        Arc::new(client)
    }

    fn direct_library(&self, config: &Config) -> DirectClient {
        self.connected(NetworkNode::Clients, config)
    }

    fn lone_library(&self, config: &Config) -> DirectClient {
        self.connected(NetworkNode::OneClient, config)
    }
}

impl SimulatedTarget {
    fn connected(&self, caller: NetworkNode, config: &Config) -> DirectClient {
        let connector = Arc::new(Wire { simulation: self.simulation.clone(), caller });
        let workload = &config.workload;
        let atomic = workload.atomic == AtomicMode::On;
        let replica_read = replica_read(workload.replica_read);
        let options = DirectOptions {
            atomic,
            replica_read,
            connector,
            api_version: config.cluster.api_version.into(),
            ..DirectOptions::default()
        };
        let members = 1..=self.simulation.pds();
        DirectClient::new(members.map(pd_address).collect(), options)
    }
}
