//! A cluster that somebody else started: its stores as PD names them, and their processes, where
//! they can be found.
//!
//! In: PD's members, and the ssh access to other hosts. Out: places and processes, and the reasons
//! why processes are not known. It kills and starts stores only by commands of the user's, and ends
//! nothing.

pub(crate) mod attached_logs;
mod commands;
mod local_timer;
mod machines;
mod ssh;
#[cfg(test)]
mod tests;

pub use local_timer::LocalTimer;
pub use machines::SshMachines;
pub use ssh::SshStores;

use crate::{
    UnderTestError,
    kinds::{
        attached::attached_logs::AttachedLog,
        deployment::{Deployment, EndedProcess, Restarts, StorePlace},
    },
    process::{ProcessIdentity, listening},
    redaction::OwnKeys,
    undo::{
        leases::{Leased, Leases},
        state::OwnRecord,
    },
};
use client::{PdHttp, Security, pd_http::PdStore};
use futures::{FutureExt, future::BoxFuture};
use local_timer::TimedHosts;
use nemesis::{ProcessState, StoreId};
use plan::config::{Access, AttachConfig};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::{IpAddr, ToSocketAddrs, UdpSocket},
    sync::Arc,
    time::Duration,
};

/// The deadline of one question to PD.
const PD_PATIENCE: Duration = Duration::from_secs(5);

/// The stores of a cluster that somebody else started.
#[derive(Debug, Default)]
pub struct AttachedCluster {
    pd_endpoints: Vec<String>,
    stores: BTreeMap<StoreId, StorePlace>,
    reported: BTreeSet<StoreId>,
    ssh: Arc<SshStores>,
    /// This machine's undo timer, or why it has none. `None` until the cluster is found.
    timer: Option<Result<Arc<LocalTimer>, String>>,
    leases: Option<Leases>,
    /// The user's commands that kill a store and start it again.
    commands: Option<[Vec<String>; 2]>,
    /// The stores that these killed, and whether their processes were known.
    killed: BTreeMap<StoreId, bool>,
    /// The record for `heal`.
    record: Option<Arc<OwnRecord>>,
    /// The stores' logs on this machine.
    logs: Vec<AttachedLog>,
    /// The reasons why stores' processes are not known.
    pub unknown: Vec<String>,
}

impl AttachedCluster {
    /// Asks PD for members and stores, and looks for the stores' processes.
    pub fn find<'a>(
        config: &'a AttachConfig,
        security: Option<&'a Security>,
    ) -> BoxFuture<'a, Result<Self, UnderTestError>> {
        async move {
            let pd = PdHttp::of_members(&config.pd, PD_PATIENCE, security)?;
            let pd_endpoints = members(&pd, &config.pd).await?;
            let stores = pd.tikv_stores().await?;
            let mut cluster =
                Self { pd_endpoints, commands: config.commands()?, ..Self::default() };
            let (access, ssh) = (config.access.clone(), config.ssh_words());
            let find = move || {
                if let Access::Ssh(destinations) = access {
                    let reached = SshStores::reach(&ssh, &destinations);
                    cluster.ssh = Arc::new(reached.map_err(UnderTestError::Process)?);
                }
                cluster.timer = Some(LocalTimer::new().map(Arc::new));
                if cluster.commands.is_some()
                    && let Err(why) = cluster.timer()
                {
                    return Err(UnderTestError::MissingPrerequisite(format!(
                        "killed stores could not restart without the tester on {why}; or omit \
                         --kill-command"
                    )));
                }
                for store in stores {
                    cluster.add(store);
                }
                Ok(cluster)
            };
            tokio::task::spawn_blocking(find).await?
        }
        .boxed()
    }

    fn add(&mut self, PdStore { id, address, state, regions, .. }: PdStore) {
        // These may exit at any time, or have already: that is no finding and no obstacle.
        if state == "Offline" || state == "Down" {
            self.reported.insert(id);
        }
        let process = match self.find_process(id, &address) {
            Ok(process) => process,
            Err(_) if state == "Down" || state == "Offline" && regions == 0 => return,
            Err(reason) => {
                self.unknown.push(format!("store-{id} at {address}: {reason}"));
                None
            }
        };
        self.logs.extend(process.as_ref().and_then(|it| AttachedLog::of(id, it)));
        self.stores.insert(id, StorePlace { address, status: None, process });
    }

    /// Finds a store's process, and returns it unless it is behind ssh.
    fn find_process(&self, id: StoreId, address: &str) -> Result<Option<ProcessIdentity>, String> {
        if self.ssh.find(id, address)? {
            return Ok(None);
        }
        let (host, port) = host_and_port(address)?;
        let at = addresses(host);
        // An address is this machine's if a socket can be bound to it.
        if at.iter().any(|address| UdpSocket::bind((*address, 0)).is_ok()) {
            return listening::process(&at, port).map(Some);
        }
        Err(format!("it is on another host: pass --ssh USER@{host}"))
    }

    /// Looks at a store's process, if it is known.
    fn state(&self, id: StoreId) -> Option<ProcessState> {
        self.ssh.check(id).or_else(|| Some(self.stores.get(&id)?.process.as_ref()?.state()))
    }

    /// Returns the reason why not every store can be paused, if there is one.
    pub fn why_no_pauses(&self) -> Option<String> {
        let here = match &self.timer {
            Some(Err(why)) if self.stores.values().any(|place| place.process.is_some()) => {
                Some(why)
            }
            _ => None,
        };
        let why_no_timer =
            here.or_else(|| self.stores.keys().find_map(|id| self.ssh.why_no_timer(*id)));
        let helpless =
            why_no_timer.map(|why| format!("stores could not resume without the tester on {why}"));
        self.unknown.first().cloned().or(helpless)
    }

    /// Returns this machine's undo timer, or why it has none.
    pub fn timer(&self) -> Result<Arc<LocalTimer>, String> {
        self.timer.clone().unwrap_or_else(|| Err("the cluster has not been found".into()))
    }

    /// Keeps all other keys out of what is taken from the stores' logs.
    pub fn redact_logs(&mut self, keys: &OwnKeys) {
        for log in &mut self.logs {
            log.own_keys = Some(keys.clone());
        }
    }

    /// Begins a run, whose changes go into this record. Returns the stores behind ssh, if any.
    pub fn join(
        &mut self,
        record: Arc<OwnRecord>,
    ) -> Result<Option<Arc<SshStores>>, UnderTestError> {
        let local_stores = self.stores.iter().filter(|(_, place)| place.process.is_some());
        let mut addresses: BTreeMap<String, String> = local_stores
            .map(|(id, place)| (format!("store-{id}"), place.address.clone()))
            .collect();
        // Only the lease of a host with a server is renewed.
        if addresses.is_empty() {
            addresses.insert("tester".into(), String::new());
        }
        let local = self.timer().ok().map(|timer| (timer, addresses));
        let hosts = TimedHosts { ssh: Arc::clone(&self.ssh), local };
        self.leases = Some(Leases::begin(Arc::new(hosts), Arc::clone(&record))?);
        self.record = Some(record);
        Ok((!self.ssh.hosts().is_empty()).then(|| Arc::clone(&self.ssh)))
    }
}

/// The addresses of PD's members: the given ones first, then others that PD names, so that a leader
/// may move.
async fn members(pd: &PdHttp, given: &[String]) -> Result<Vec<String>, UnderTestError> {
    let bare = |url: &str| {
        let bare = url.rsplit_once("://").map_or(url, |(_, bare)| bare);
        bare.trim_end_matches('/').to_owned()
    };
    let mut all: Vec<String> = given.iter().map(|it| bare(it)).collect();
    for member in pd.members().await? {
        let urls: Vec<String> = member.client_urls.iter().map(|url| bare(url)).collect();
        // A member that listens on all interfaces cannot be reached by that name.
        let reachable = urls.into_iter().find(|url| !url.starts_with("0.0.0.0:"));
        all.extend(reachable.filter(|url| !all.contains(url)));
    }
    Ok(all)
}

fn host_and_port(address: &str) -> Result<(&str, u16), &'static str> {
    let parts = address.rsplit_once(':');
    let parts =
        parts.and_then(|(host, port)| Some((host.trim_matches(['[', ']']), port.parse().ok()?)));
    parts.ok_or("its address has no port")
}

/// The addresses of a host name; none if it has none.
pub(crate) fn addresses(host: &str) -> Vec<IpAddr> {
    let found = (host, 0).to_socket_addrs();
    found.map_or_default(|found| found.map(|address| address.ip()).collect())
}

impl Deployment for AttachedCluster {
    fn pd_endpoints(&self) -> Vec<String> {
        self.pd_endpoints.clone()
    }

    fn stores(&self) -> BTreeMap<StoreId, StorePlace> {
        self.stores.clone()
    }

    fn paused(&self) -> Vec<String> {
        let paused = self.stores.keys().filter(|id| self.state(**id) == Some(ProcessState::Paused));
        paused.map(|id| format!("store-{id}")).collect()
    }

    fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        let mut ended = Vec::new();
        for (id, place) in &self.stores {
            // PD reports whether the stores on other hosts are there.
            let Some(process) = &place.process else { continue };
            if process.state() == ProcessState::Gone && self.reported.insert(*id) {
                let log = self.logs.iter().find(|log| log.store == *id);
                ended.push(EndedProcess {
                    name: format!("store-{id}"),
                    store: Some(*id),
                    status: format!("{process} is gone"),
                    log: log.map(|_| format!("logs/store-{id}.log").into()),
                    exit: log.and_then(AttachedLog::exit),
                });
            }
        }
        ended
    }

    fn terminate(&mut self) {
        *self.ssh.is_closed.lock() = true;
        // The timer must outlast every kill.
        let left: Vec<StoreId> = self.killed.keys().copied().collect();
        if let Err(failure) = self.start_stores(&left) {
            text::note(format_args!("{failure}; run `jepsen-tikv heal` to retry"));
        }
        self.leases = None;
        if let Some(record) = &self.record {
            let folder = record.directory().join("logs");
            for kept in self.logs.drain(..).map(|log| log.keep(&folder)) {
                if let Err(error) = kept {
                    tracing::warn!(%error, "cannot save a store's log");
                }
            }
        }
    }
}
