//! The cluster under test, as seen by a run and its nemesis: PD's view of it, and its processes.
//!
//! In: a started cluster and the range of the workload's keys. Out: an [`ObservedCluster`], and (in
//! `faults`) a [`nemesis::Cluster`]. Everything is bounded in time. It knows
//! nothing of workloads or verdicts. The kind of the cluster matters only for starting and ending
//! its processes (`deployment`).

mod active_faults;
mod attachment;
pub(crate) mod client_programs;
mod diverged;
mod faults;
#[cfg(test)]
mod gate_tests;
mod lacks;
pub(crate) mod own_processes;
mod panics;
mod progress;
mod revival;

pub use active_faults::BackupTask;

use crate::{
    UnderTestError,
    faults::{
        cgroups::{Groups, refuse_without_groups},
        churn::Churner,
        clocks::{Clocks, refuse_without_library},
        cpu_pressure::ProcessorPressure,
        disks::Disks,
        lies::Lies,
        network::{Network, refuse_without_namespaces},
        pauses::PausedProcesses,
        prerequisites::refuse_without_disks,
        small_disks::SmallDisks,
    },
    kinds::{
        attached::SshMachines,
        deployment::{EndedProcess, StorePlace},
        local_cluster::LocalCluster,
        machines::Machines,
        parts::{Parts, Remote},
        playground::Playground,
    },
    observe::{
        ProcessSeen, Processes, health,
        observed_cluster::{Bounds, NEW_CLUSTER_REGIONS, ObservedCluster},
    },
    redaction::OwnKeys,
    shared,
    undo::state::OwnRecord,
};
use active_faults::{Disturbances, Failpoints, LogBackup, Operations, Stalls};
use client::{
    Abandoning, Security, StartProgram,
    direct::{BatchCounts, Dial},
    pd_http::{PdHttp, PdHttpError, ServerBuild},
};
use futures::{FutureExt, future::BoxFuture};
use histories::Key;
use nemesis::{Capabilities, Capability, NetworkPlace, ProcessState, StoreId, TargetError};
use own_processes::OwnProcesses;
use parking_lot::Mutex;
use plan::config::{ClusterShape, Config, Lie, TargetConfig};
use run_directory::RunDirectory;
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    path::PathBuf,
    sync::{Arc, OnceLock, atomic::AtomicBool},
    time::Duration,
};
use tokio::task::{JoinError, spawn_blocking};
use workload::Workload;

/// The deadline of an answer of PD.
const PD_PATIENCE: Duration = Duration::from_secs(5);
/// The time between two looks at PD.
const POLL: Duration = Duration::from_millis(50);
/// The additional time between two looks at a PD that serves others too.
const SHARED_POLL: Duration = Duration::from_millis(450);
/// The time after which PD is asked again for something that it has not done yet.
const ASK_AGAIN: Duration = Duration::from_secs(1);

/// A cluster under test.
#[derive(Debug)]
pub struct UnderTest {
    own: Arc<OwnProcesses>,
    capabilities: Capabilities,
    is_embedded: bool,
    pd: PdHttp,
    pd_endpoints: Vec<String>,
    places: Arc<Mutex<BTreeMap<StoreId, StorePlace>>>,
    machines: Arc<dyn Machines>,
    /// The servers that aimed faults can name.
    servers: Mutex<Vec<nemesis::Server>>,
    disturbances: Disturbances,
    failpoints: Failpoints,
    operations: Operations,
    /// The network between the processes, where it can be disturbed, and that of the one client
    /// that can be cut off.
    network: Arc<Network>,
    /// The clocks of the processes, if they can be bent.
    clocks: Option<Arc<Clocks>>,
    disks: Disks,
    small_disks: SmallDisks,
    groups: Arc<Groups>,
    processor: Arc<ProcessorPressure>,
    stalls: Stalls,
    log_backup: LogBackup,
    churner: Churner,
    abandoning: Arc<Abandoning>,
    keeps_operators: AtomicBool,
    batch_counts: Arc<BatchCounts>,
    range: Mutex<(Key, Key)>,
    /// The workload's keys as regions have them, in order: the places for splits.
    keys: Mutex<Vec<Key>>,
    /// The number of regions to wait for until the cluster was first healthy.
    regions_min: Mutex<usize>,
    builds: Mutex<Vec<ServerBuild>>,
    lacks: Mutex<Vec<crate::servers::lacks::Lack>>,
    security: Option<Security>,
    /// The proxy that lies to the clients, if there is one.
    lies: OnceLock<Lies>,
    /// The processes that ended though nobody here killed them, as far as observed.
    ended: Mutex<Ended>,
    /// Present on a cluster that somebody else started.
    attachment: Option<attachment::Attachment>,
    ledger: nemesis::gate::Ledger,
    /// The record for `heal`. Dropped last, when nothing is paused or runs any more.
    record: Arc<OwnRecord>,
}

/// The processes that ended though nobody here killed them.
#[derive(Debug, Default)]
struct Ended {
    all: Vec<EndedProcess>,
    /// The number of them already returned.
    reported: usize,
}

impl UnderTest {
    /// Starts the target of a configuration, or finds it. Its processes serve when this returns;
    /// [`ObservedCluster::await_healthy`] waits for the rest. The caller must pass every
    /// configuration through [`Self::confine`] before it derives keys from it.
    pub fn start<'a>(
        config: &'a Config,
        run: &'a RunDirectory,
    ) -> BoxFuture<'a, Result<Self, UnderTestError>> {
        async move {
            let (shape, run_path) = (config.cluster.clone(), run.path().to_owned());
            let range = Workload::prefix_range_of_regions(config);
            crate::process::programs::hold(config)?;
            crate::process::programs::require_client(config)?;
            refuse_without_disks(config)?;
            refuse_without_library(config)?;
            refuse_without_namespaces(config)?;
            refuse_without_groups(config, Some(run.path()))?;
            match &config.target {
            TargetConfig::Embedded => Self::start_embedded(&shape, run, range).await,
            TargetConfig::Simulated => Err(UnderTestError::Unsuited(
                "this plan is for a simulated cluster, which has no processes: use jepsen-tikv \
                 simulate".into(),
            )),
            TargetConfig::Binaries(programs) => {
                let (programs, record) = (programs.clone(), OwnRecord::of_run(&run_path)?);
                let own = Arc::clone(&record);
                let start = move || LocalCluster::start_binaries(&programs, &shape, &run_path, own);
                let target = Self::of_local(&config.target, record, range, start).await?;
                crate::servers::debug_information::await_loaded(&target.real_stores_here()).await;
                Ok(target)
            }
            TargetConfig::Playground(playground) => {
                let record = OwnRecord::of_run(&run_path)?;
                let own = Arc::clone(&record);
                let cluster = Playground::start(playground, &shape, &run_path, own).await?;
                Self::around(&config.target, record, range, Box::new(|| Ok(Parts::of(cluster)))).await
            }
            TargetConfig::Attach(attach) => Self::attach(attach, config, run).await,
        }
        }
        .boxed()
    }

    /// Sets the keys at which the nemesis may split: ordered, and as regions have them.
    pub fn set_split_keys(&self, keys: Vec<Key>) {
        *self.keys.lock() = keys;
    }

    /// Asks PD for the builds of real servers. A run goes on without them.
    pub async fn read_builds(&self) {
        if self.is_embedded() {
            return;
        }
        match self.pd.builds().await {
            Ok(builds) => *self.builds.lock() = builds,
            Err(error) => tracing::warn!(%error, "the versions of TiKV and PD are unknown"),
        }
    }

    /// The builds that [`Self::read_builds`] found.
    pub fn builds(&self) -> Vec<ServerBuild> {
        self.builds.lock().clone()
    }

    /// The number of lies since the last call.
    pub fn take_lie_count(&self) -> u64 {
        self.lies.get().map_or(0, Lies::take_count)
    }

    /// The range of the workload's keys, whose regions the faults hit.
    fn range(&self) -> (Key, Key) {
        self.range.lock().clone()
    }

    /// Takes another range, for the next run on the same cluster.
    pub fn set_range(&self, range: (Key, Key)) {
        *self.range.lock() = range;
    }

    /// Puts a lying proxy between the clients and the cluster, unless an earlier run has.
    pub fn begin_lies(&self, lie: Lie, seed: u64) -> BoxFuture<'_, Result<(), UnderTestError>> {
        async move {
            if self.security.is_some() {
                return Err(UnderTestError::Unsuited(
                    "--lie: the proxy does not support TLS: omit the flag for this cluster".into(),
                ));
            }
            if self.lies.get().is_some() {
                return Ok(());
            }
            let lie_log = self.record.directory().join("lies.jsonl");
            let lies = Lies::begin(&self.pd_endpoints, lie, seed, &lie_log).await?;
            let _ = self.lies.set(lies);
            Ok(())
        }
        .boxed()
    }

    /// The addresses at which the clients under test find PD: those of its members, or a proxy's.
    pub fn client_endpoints(&self) -> Vec<String> {
        self.lies.get().map_or_else(|| self.pd_endpoints.clone(), |lies| vec![lies.pd()])
    }

    /// Returns how a process of a client's program is started, and its log, which is beside those
    /// of the cluster's processes.
    pub fn client_program(&self, config: &Config) -> (StartProgram, PathBuf) {
        let log = self.record.directory().join("logs").join("clients.log");
        let mut servers = self.pd_endpoints.clone();
        servers.extend(self.places.lock().values().map(|place| place.address.clone()));
        (client_programs::starter(config, log.clone(), servers), log)
    }

    /// The certificates of a cluster with TLS.
    pub fn security(&self) -> Option<&Security> {
        self.security.as_ref()
    }

    /// The switch by which faults let clients stop between the phases of their commits.
    pub fn abandoning(&self) -> Arc<Abandoning> {
        Arc::clone(&self.abandoning)
    }

    /// The traffic of all clients on `BatchCommands` streams.
    pub fn batch_counts(&self) -> Arc<BatchCounts> {
        Arc::clone(&self.batch_counts)
    }

    /// The network through which the one client goes that can be cut off.
    pub fn dial(&self) -> Arc<dyn Dial> {
        self.network.clone()
    }

    /// The address at which each store listens behind the network's proxy, if there is one.
    pub fn stores_behind_gates(&self) -> Vec<(StoreId, SocketAddr)> {
        self.network.stores_behind_gates()
    }

    /// Makes stores that call one of these addresses reach another, and resets their connections.
    pub fn divert_stores(&self, detours: BTreeMap<SocketAddr, SocketAddr>) {
        self.network.divert(detours);
    }

    /// Terminates a store that was started here with SIGTERM, and waits for its exit.
    pub async fn stop_gracefully(&self, store: StoreId) -> Result<(), nemesis::TargetError> {
        self.on_local(move |cluster| cluster.stop_store(store)).await.map(drop)
    }

    /// Returns true if faults that require this capability can run on it.
    pub fn supports(&self, capability: Capability) -> bool {
        self.capabilities.has(capability)
    }

    /// Returns true for the embedded cluster, and false for real TiKV.
    pub fn is_embedded(&self) -> bool {
        self.is_embedded
    }

    /// PD's admin API.
    pub fn pd(&self) -> &PdHttp {
        &self.pd
    }

    /// Starts an embedded cluster.
    pub(crate) fn start_embedded<'a>(
        shape: &'a ClusterShape,
        run: &'a RunDirectory,
        range: (Key, Key),
    ) -> BoxFuture<'a, Result<Self, UnderTestError>> {
        async move {
            let (shape, run_path) = (shape.clone(), run.path().to_owned());
            let record = OwnRecord::of_run(&run_path)?;
            let own = Arc::clone(&record);
            Self::of_local(&TargetConfig::Embedded, record, range, move || {
                LocalCluster::start(&shape, &run_path, own)
            })
            .await
        }
        .boxed()
    }

    /// Builds the target from the cluster that `start` makes, which may block.
    pub async fn of_local(
        target: &TargetConfig,
        record: Arc<OwnRecord>,
        range: (Key, Key),
        start: impl FnOnce() -> Result<LocalCluster, UnderTestError> + Send + 'static,
    ) -> Result<Self, UnderTestError> {
        Self::around(target, record, range, Box::new(|| start().map(Parts::local))).await
    }

    async fn around(
        target: &TargetConfig,
        record: Arc<OwnRecord>,
        range: (Key, Key),
        start: Box<dyn FnOnce() -> Result<Parts, UnderTestError> + Send>,
    ) -> Result<Self, UnderTestError> {
        let paused = PausedProcesses::create(&record.journal())
            .map_err(|error| UnderTestError::StateDirectory(error.to_string()))?;
        let own = Arc::new(OwnProcesses::new(spawn_blocking(start).await??, paused));
        let pd_endpoints = own.cluster.deployment.lock().pd_endpoints();
        let pd = PdHttp::of_members(&pd_endpoints, PD_PATIENCE, None)?;
        let (network, clocks, disks, small_disks, groups) =
            own.cluster.local.as_deref().map(Mutex::lock).map_or_default(|it| {
                (it.network(), Some(it.clocks()), it.disks(), it.small_disks(), it.groups())
            });
        let network = network.map_or_else(Network::start, Ok).map_err(UnderTestError::System)?;
        for (store, place) in own.places.lock().iter() {
            network.note_called(*store, &place.address);
        }
        let machines: Arc<dyn Machines> = match &own.cluster.remote {
            None => own.clone(),
            Some(Remote::Listed(hosts)) => Arc::clone(hosts),
            Some(Remote::Ssh(it)) => {
                Arc::new(SshMachines { stores: it.clone(), here: own.clone() })
            }
        };
        let is_embedded = !target.capabilities().real_tikv;
        Ok(Self {
            capabilities: target.fault_capabilities(),
            is_embedded,
            churner: Churner::new(pd.clone(), pd_endpoints.clone()),
            pd,
            pd_endpoints,
            places: Arc::clone(&own.places),
            machines,
            own,
            servers: Mutex::default(),
            disturbances: Disturbances::default(),
            failpoints: Failpoints::default(),
            operations: Operations::default(),
            network,
            clocks,
            disks: Disks::of(disks),
            small_disks: SmallDisks::of(small_disks),
            groups: Arc::new(Groups::of(groups)),
            processor: Arc::default(),
            stalls: Stalls::default(),
            log_backup: LogBackup::default(),
            abandoning: Arc::default(),
            keeps_operators: AtomicBool::new(false),
            batch_counts: Arc::default(),
            range: Mutex::new(range),
            keys: Mutex::default(),
            // Only the embedded PD guarantees a number; for real ones it depends on the version.
            regions_min: Mutex::new(if is_embedded { NEW_CLUSTER_REGIONS } else { 0 }),
            builds: Mutex::default(),
            lacks: Mutex::default(),
            security: None,
            lies: OnceLock::new(),
            ended: Mutex::default(),
            attachment: None,
            ledger: nemesis::gate::Ledger::default(),
            record,
        })
    }

    /// Acts on the processes and the journal of pauses, off the runtime, and notes new processes.
    /// Returns `None` if the tester did not start them itself.
    pub async fn with_local<T: Send + 'static>(
        &self,
        act: impl FnOnce(&mut LocalCluster, &PausedProcesses) -> T + Send + 'static,
    ) -> Result<Option<T>, JoinError> {
        let own = Arc::clone(&self.own);
        let Some(local) = own.cluster.local.clone() else { return Ok(None) };
        spawn_blocking(move || Some(own.change(&local, |it| act(it, &own.paused)))).await
    }

    /// The addresses of PD's members, `host:port`.
    pub fn pd_endpoints(&self) -> &[String] {
        &self.pd_endpoints
    }

    /// The processes that ended though nobody here killed them; each is returned once.
    pub fn newly_ended(&self) -> Vec<EndedProcess> {
        self.look_for_ended();
        let mut ended = self.ended.lock();
        let newly = ended.all[ended.reported..].to_vec();
        ended.reported = ended.all.len();
        newly
    }

    /// The processes that ended by themselves since the start and do not run again.
    pub fn lost_processes(&self) -> Vec<EndedProcess> {
        self.look_for_ended();
        // The machines share `places`, so no lock is held while they are asked.
        let mut lost = self.ended.lock().all.clone();
        let places = self.places.lock().clone();
        let runs = |ended: &EndedProcess| {
            let place = ended.store.and_then(|store| places.get(&store));
            let process = place.and_then(|place| place.process.as_ref());
            process.is_some_and(|process| process.state() != ProcessState::Gone)
                || self.machines.has_restarted(&ended.name)
        };
        lost.retain(|ended| !runs(ended) && !ended.is_repaired());
        lost
    }

    /// The names of processes that a signal has stopped. Nobody here does that between faults.
    pub async fn paused(&self) -> Vec<String> {
        let own = Arc::clone(&self.own);
        spawn_blocking(move || own.cluster.deployment.lock().paused()).await.unwrap_or_default()
    }

    fn look_for_ended(&self) {
        // Starting or killing holds the lock, perhaps for long. The next look will do.
        if let Some(mut cluster) = self.own.cluster.deployment.try_lock() {
            let ended = cluster.ended_by_themselves();
            self.ended.lock().all.extend(ended);
        }
    }

    async fn look(&self) -> Result<Option<String>, PdHttpError> {
        if let Some(range) = self.shared_range() {
            let problem = shared::health::problem(&self.pd, &range).await;
            if !matches!(problem, Ok(None)) {
                tokio::time::sleep(SHARED_POLL).await;
            }
            return problem;
        }
        let stores = self.pd.stores().await?;
        let regions = self.pd.regions().await?;
        let replicas = self.pd.max_replicas().await?;
        let stores_wanted = self.places.lock().len();
        let mut regions_min = self.regions_min.lock();
        let missing = health::missing(&stores, &regions, stores_wanted, *regions_min, replicas);
        if missing.is_none() {
            *regions_min = 0;
        }
        Ok(missing)
    }

    /// Like [`Self::terminate`], but kills the processes that were started here, which is faster.
    pub async fn discard(&self) {
        // Other targets have no such processes.
        let kill = self.on_local(|cluster| {
            cluster.kill_all();
            Ok(())
        });
        let _ = kill.await;
        self.terminate().await;
    }

    /// Terminates every process in order, paused ones too.
    pub fn terminate(&self) -> BoxFuture<'_, ()> {
        async move {
            let own = Arc::clone(&self.own);
            let terminated = spawn_blocking(move || {
                own.paused.resume_all();
                own.cluster.deployment.lock().terminate();
            });
            if let Err(error) = terminated.await {
                tracing::error!(%error, "the cluster did not shut down cleanly");
            }
            self.detach().await;
        }
        .boxed()
    }
}

impl Processes for UnderTest {
    fn shared_range(&self) -> Option<(Key, Key)> {
        self.attachment.as_ref().map(|_| self.range())
    }

    fn own_keys(&self) -> Option<&OwnKeys> {
        self.attachment.as_ref().map(|attachment| &attachment.keys)
    }

    fn look(&self) -> Vec<ProcessSeen> {
        let stores: Vec<StoreId> = self.places.lock().keys().copied().collect();
        let seen = |store| ProcessSeen {
            store,
            pid: self.machines.pid(NetworkPlace::Store(store)),
            state: self.machines.state(NetworkPlace::Store(store)).into(),
        };
        stores.into_iter().map(seen).collect()
    }
}

impl ObservedCluster for UnderTest {
    const LOOK_EVERY: Duration = POLL;
    const LOOK_AT_SPLITS_EVERY: Duration = POLL;

    async fn missing(&self) -> Option<String> {
        self.look().await.unwrap_or_else(|error| Some(error.to_string()))
    }

    fn lost(&self) -> Option<String> {
        self.lost_processes().first().map(EndedProcess::in_full)
    }

    fn describe_unhealthy(&self, waited: Duration, missing: &str) -> String {
        format!("the cluster is not healthy after {} s: {missing}", waited.as_secs())
    }

    async fn bounds(&self) -> Result<Vec<Bounds>, UnderTestError> {
        let regions = match self.shared_range() {
            Some((start, end)) => self.pd.regions_of_range(&start, Some(&end)).await?,
            None => self.pd.regions().await?,
        };
        let regions = regions.into_iter();
        Ok(regions
            .map(|it| Bounds { region: it.id, start: it.start_key, end: it.end_key })
            .collect())
    }

    async fn split_region(&self, region: u64, keys: Vec<Key>) {
        split_region(&self.pd, region, &keys).await;
    }
}

/// Asks PD to split a region.
async fn split_region(pd: &PdHttp, region: u64, keys: &[Key]) {
    if let Err(error) = pd.split_region(region, keys).await {
        tracing::debug!(region, %error, "not split yet");
    }
}

fn failed(error: impl std::fmt::Display) -> TargetError {
    TargetError::Failed(error.to_string())
}
