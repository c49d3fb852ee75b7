//! The status of a cluster: processes from `cluster.json` and `/proc`; leaders, regions and states
//! from PD.
//!
//! In: a cluster's directory, or the PD of a cluster that somebody else started. Out: a
//! [`ClusterStatus`], whose JSON docs/cluster.md describes. Every question has a deadline. A fact
//! that cannot be had is absent, with the reason.

use super::{
    directory::ClusterDirectory,
    spec::{Life, Spec},
};
use crate::failure::Failure;
use client::pd_http::{PdHttp, PdHttpError, PdRegion, to_hex};
use nemesis::ProcessState;
use serde::Serialize;
use std::{
    net::{SocketAddr, TcpListener},
    time::Duration,
};
use targets::{
    kinds::local_cluster::{ClusterFile, ProcessEntry},
    observe,
    process::listening,
};

/// The time that PD may take to answer: `--watch` shows a frozen PD within two seconds.
const PD_PATIENCE: Duration = Duration::from_secs(2);

/// The status of a cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct ClusterStatus {
    /// Always `jepsen-tikv cluster status`.
    pub format: &'static str,
    /// The format's version.
    pub version: u32,
    /// The cluster's tag; absent if somebody else started it.
    pub tag: Option<String>,
    /// The cluster's life: running or not.
    pub life: Life,
    /// The PID of the parent of all its processes, while it runs.
    pub supervisor_pid: Option<u32>,
    /// PD's address; those of several PDs are separated by commas.
    pub pd: Option<String>,
    /// The dashboard's address.
    pub dashboard: Option<String>,
    /// The reason why PD's view is absent.
    pub pd_error: Option<String>,
    /// PD and the stores.
    pub instances: Vec<Instance>,
    /// The regions by lower bound, as PD has them.
    pub regions: Vec<RegionStatus>,
}

/// A region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct RegionStatus {
    /// The region's id.
    pub id: u64,
    /// The bounds, readable.
    pub range: String,
    /// The lower bound, inclusive, in hexadecimal.
    pub start_key: String,
    /// The upper bound, exclusive, in hexadecimal; empty = no bound.
    pub end_key: String,
    /// The name of the store that leads it.
    pub leader: Option<String>,
    /// The names of the stores that have a replica.
    pub replicas: Vec<String>,
    /// The approximate number of keys.
    pub keys: u64,
}

/// PD or a store.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Instance {
    /// The instance's name.
    pub name: String,
    /// `pd` or `tikv`.
    pub component: &'static str,
    /// A store's id.
    pub store_id: Option<u64>,
    /// The address for clients.
    pub address: String,
    /// The address of a store's status pages.
    pub status_address: Option<String>,
    /// The PID of its process, while it has one that can be seen.
    pub pid: Option<u32>,
    /// The state of the process.
    pub process: InstanceState,
    /// The reason of its end: `killed` on purpose, or how it ended by itself.
    pub ended: Option<String>,
    /// The number of regions that a store leads, as PD has it.
    pub leaders: Option<u64>,
    /// The number of regions with a peer on a store, as PD has it.
    pub regions: Option<u64>,
    /// PD's own word: a store's state, a PD member's health.
    pub pd_state: Option<String>,
}

/// The state of a process.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum InstanceState {
    /// The process runs.
    Running,
    /// The process is paused by a signal (SIGSTOP).
    #[serde(rename = "stopped")]
    Paused,
    /// The process was killed on purpose.
    Killed,
    /// The process ended by itself, or was ended from outside.
    Ended,
    /// The cluster was ended in order.
    Down,
    /// The process cannot be seen from here.
    #[default]
    Unknown,
}

impl InstanceState {
    /// Returns the word for this state.
    pub fn name(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Paused => "stopped",
            Self::Killed => "killed",
            Self::Ended => "ended",
            Self::Down => "down",
            Self::Unknown => "-",
        }
    }

    fn of(entry: &ProcessEntry) -> Self {
        match (&entry.process, entry.ended.as_deref()) {
            (Some(process), _) => match process.state() {
                ProcessState::Running => Self::Running,
                ProcessState::Paused => Self::Paused,
                ProcessState::Gone => Self::Ended,
            },
            (None, Some("killed")) => Self::Killed,
            (None, Some(_)) => Self::Ended,
            (None, None) => Self::Down,
        }
    }
}

impl ClusterStatus {
    fn new(tag: Option<String>, life: Life) -> Self {
        Self { format: "jepsen-tikv cluster status", version: 1, tag, life, ..Self::default() }
    }

    /// Reads the status of a cluster that `cluster up` started.
    pub async fn of_cluster(directory: &ClusterDirectory) -> Result<Self, Failure> {
        let spec = Spec::read(directory)?;
        let (life, record) = Life::of(directory);
        let mut status = Self::new(Some(directory.tag().to_owned()), life);
        let started = record.as_ref().map_or(&[][..], |left| &left.record.started);
        let file = ClusterFile::read(&directory.cluster()).map(|file| file.with_processes(started));
        status.instances.extend(file.iter().flat_map(ClusterFile::processes).map(Instance::of));
        if life == Life::Foreign {
            status.instances.iter_mut().for_each(|it| it.process = InstanceState::Unknown);
        }
        // Sorted by name: names are numbered in the order in which the stores were asked for,
        // while PD gives arbitrary ids.
        status.instances.sort_by_key(|it| (it.component == "tikv", it.name.len(), it.name.clone()));
        let endpoints = file.map(|file| file.pd_endpoints());
        status.pd = endpoints.as_ref().map(|all| all.join(","));
        if life != Life::Up {
            return Ok(status);
        }
        if let Some(spec) = spec {
            status.supervisor_pid = record.map(|left| left.record.tester.pid);
            status.dashboard = spec.dashboard;
        }
        status.pd_error = match endpoints {
            None => Some("the cluster is being started".into()),
            Some(endpoints) => status.ask(&endpoints).await.err().map(|error| error.to_string()),
        };
        Ok(status)
    }

    /// Reads the status of a cluster that somebody else started, from the first of these PDs that
    /// answers.
    pub async fn of_pd(endpoints: &[String]) -> Result<Self, Failure> {
        let mut last = String::from("no address was given");
        for endpoint in endpoints {
            let mut status = Self { pd: Some(endpoint.clone()), ..Self::new(None, Life::Foreign) };
            match status.ask(std::slice::from_ref(endpoint)).await {
                Ok(()) => {
                    status.instances.iter_mut().for_each(Instance::find_process);
                    return Ok(status);
                }
                Err(error) => last = error.to_string(),
            }
        }
        Err(Failure::target_or_disk(format!(
            "cannot query PD at {}: {last}; pass the address that clients use, e.g. --pd \
             127.0.0.1:2379",
            endpoints.join(", ")
        )))
    }

    /// Adds PD's view, with stores and members that were not known before.
    async fn ask(&mut self, endpoints: &[String]) -> Result<(), PdHttpError> {
        let pd = PdHttp::of_members(endpoints, PD_PATIENCE, None)?;
        let (members, stores, regions) = tokio::join!(pd.health(), pd.stores(), pd.regions());
        let (members, stores, regions) = (members?, stores?, regions?);
        for member in members {
            let health = if member.health { "healthy" } else { "unhealthy" };
            self.instance(member.name, "pd", endpoints.join(",")).pd_state = Some(health.into());
        }
        for store in stores {
            let instance = self.instance(self.store_name(store.id), "tikv", store.address);
            instance.store_id = Some(store.id);
            instance.status_address.get_or_insert(store.status_address);
            instance.leaders = Some(store.leaders);
            instance.regions = Some(store.regions);
            instance.pd_state = Some(store.state);
        }
        self.regions = regions.iter().map(|it| RegionStatus::of(it, self)).collect();
        Ok(())
    }

    /// Returns a store's name. In clusters of the first release it differs from PD's id.
    fn store_name(&self, id: u64) -> String {
        let known = self.instances.iter().find(|it| it.store_id == Some(id));
        known.map_or_else(|| format!("store-{id}"), |it| it.name.clone())
    }

    /// Returns the instance of that name, which is added if it is new.
    fn instance(
        &mut self,
        name: String,
        component: &'static str,
        address: String,
    ) -> &mut Instance {
        match self.instances.iter().position(|it| it.name == name && it.component == component) {
            Some(known) => &mut self.instances[known],
            None => self.instances.push_mut(Instance {
                name,
                component,
                address,
                ..Instance::default()
            }),
        }
    }
}

impl RegionStatus {
    fn of(region: &PdRegion, status: &ClusterStatus) -> Self {
        let name = |store: u64| status.store_name(store);
        let end = region.end_key.as_deref();
        Self {
            id: region.id,
            range: observe::range(&region.start_key, end),
            start_key: to_hex(&region.start_key),
            end_key: to_hex(end.unwrap_or_default()),
            leader: region.leader_store().map(name),
            replicas: region.peers.iter().map(|peer| name(peer.store_id)).collect(),
            keys: region.keys,
        }
    }
}

impl Instance {
    fn of(entry: &ProcessEntry) -> Self {
        let process = InstanceState::of(entry);
        let lives = matches!(process, InstanceState::Running | InstanceState::Paused);
        Self {
            name: entry.name.clone(),
            component: if entry.store_id.is_some() { "tikv" } else { "pd" },
            store_id: entry.store_id,
            address: entry.addr.to_string(),
            status_address: entry.status_addr.as_ref().map(SocketAddr::to_string),
            pid: entry.process.as_ref().filter(|_| lives).map(|process| process.pid),
            process,
            ended: entry.ended.clone(),
            ..Self::default()
        }
    }

    /// Finds the process of an instance that we did not start, if it is visible on this machine.
    fn find_process(&mut self) {
        let Ok(addr) = self.address.parse::<SocketAddr>() else { return };
        // Only an address of this machine can be listened on.
        let is_local = TcpListener::bind((addr.ip(), 0)).is_ok();
        if !is_local {
            return;
        }
        let Ok(process) = listening::process(&[addr.ip()], addr.port()) else { return };
        self.process = match process.state() {
            ProcessState::Running => InstanceState::Running,
            ProcessState::Paused => InstanceState::Paused,
            ProcessState::Gone => return,
        };
        self.pid = Some(process.pid);
    }
}
