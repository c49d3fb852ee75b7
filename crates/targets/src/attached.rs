//! A cluster that somebody else started: its stores as PD names them, and their processes, where
//! they can be found.
//!
//! In: PD's members, and the ssh access to other hosts. Out: places and processes, and the reasons
//! why processes are not known. It kills and starts stores only by commands of the user's, and ends
//! nothing.

use super::{
    attached_logs::AttachedLog,
    deployment::{ClusterProcesses, EndedProcess, StorePlace},
    listening,
    state::OwnRecord,
    user_commands::{self, KilledStore},
};
use crate::UnderTestError;
use client::{PdHttp, Security, pd_http::PdStore};
use futures::{FutureExt, future::BoxFuture};
use nemesis::{ProcessIdentity, ProcessState, RemoteHost, StoreId};
use plan::config::AttachConfig;
use std::{
    collections::{BTreeMap, BTreeSet},
    net::{IpAddr, ToSocketAddrs, UdpSocket},
    sync::Arc,
    time::Duration,
};

/// The deadline of one question to PD.
const PD_PATIENCE: Duration = Duration::from_secs(5);
/// The time in which a killed store must be gone, and in which a started one must serve.
const GONE_WITHIN: Duration = Duration::from_secs(30);
const SERVES_WITHIN: Duration = Duration::from_mins(2);

/// The stores of a cluster that somebody else started.
#[derive(Debug)]
pub struct AttachedCluster {
    pd_endpoints: Vec<String>,
    stores: BTreeMap<StoreId, StorePlace>,
    reported: BTreeSet<StoreId>,
    hosts: Hosts,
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

/// A store's process, or the reason why it is not known.
type Found = Result<ProcessIdentity, String>;

/// The hosts that ssh reaches, by the addresses that stores may have there.
#[derive(Debug)]
struct Hosts {
    hosts: Vec<(RemoteHost, String, Vec<IpAddr>)>,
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
            // These may exit at any time, or have already: that is no finding and no obstacle.
            let is_leaving = |store: &&PdStore| matches!(store.state.as_str(), "Offline" | "Down");
            let leaving: BTreeSet<StoreId> =
                stores.iter().filter(is_leaving).map(|it| it.id).collect();
            let commands = config.commands()?;
            let config = config.clone();
            let found = tokio::task::spawn_blocking(move || {
                let hosts = Hosts::reach(&config)?;
                let processes = stores.iter().map(|store| hosts.process(&store.address)).collect();
                Ok::<_, UnderTestError>((processes, stores, hosts))
            });
            let (processes, stores, hosts): (Vec<Found>, Vec<PdStore>, Hosts) = found.await??;
            let mut unknown = Vec::new();
            let mut place = |(store, process): (PdStore, Found)| {
                let process = process.map_err(|reason| {
                    unknown.push(format!("store-{} at {}: {reason}", store.id, store.address));
                });
                (
                    store.id,
                    StorePlace { address: store.address, status: None, process: process.ok() },
                )
            };
            let is_relevant = |(store, process): &(PdStore, Found)| {
                process.is_ok()
                    || store.regions > 0 && store.state == "Offline"
                    || !leaving.contains(&store.id)
            };
            let stores: BTreeMap<StoreId, StorePlace> =
                stores.into_iter().zip(processes).filter(is_relevant).map(&mut place).collect();
            let logs =
                stores.iter().filter_map(|(id, it)| AttachedLog::of(*id, it.process.as_ref()?));
            Ok(Self {
                logs: logs.collect(),
                pd_endpoints,
                stores,
                reported: leaving,
                hosts,
                commands,
                killed: BTreeMap::new(),
                record: None,
                unknown,
            })
        }
        .boxed()
    }

    /// Notes killed stores in this record from now on.
    pub fn keep_record(&mut self, record: Arc<OwnRecord>) {
        self.record = Some(record);
    }

    /// The commands for these stores: one that kills, and one that starts it again.
    fn commands_for(
        &self,
        stores: &[StoreId],
    ) -> Result<Vec<(KilledStore, Vec<String>)>, UnderTestError> {
        let no_command = "attached stores can only be killed and restarted with your own \
                          commands: pass --kill-command and --start-command";
        let [kill, start] =
            self.commands.as_ref().ok_or_else(|| UnderTestError::Unsuited(no_command.into()))?;
        let of = |store: &StoreId| {
            let address = self.stores.get(store).map(|place| place.address.clone());
            let address = address.ok_or_else(|| format!("there is no store-{store}"))?;
            let filled = |words| user_commands::filled(words, *store, &address);
            let (kill, start) = (filled(kill)?, filled(start)?);
            Ok((KilledStore { store: *store, address, start }, kill))
        };
        let all: Result<_, String> = stores.iter().map(of).collect();
        all.map_err(UnderTestError::Process)
    }

    /// Waits until a store is gone: its process, where that is known, or else its listener.
    fn await_gone(&self, it: &KilledStore) -> Result<(), String> {
        let process = self.stores.get(&it.store).and_then(|place| place.process.as_ref());
        let gone = match process {
            Some(process) => {
                let gone = |state| state == ProcessState::Gone;
                gone(process.await_state(gone, GONE_WITHIN))
            }
            None => user_commands::await_serving(&it.address, false, GONE_WITHIN),
        };
        let seconds = GONE_WITHIN.as_secs();
        gone.then_some(()).ok_or_else(|| {
            format!("store-{} is still running {seconds} s after --kill-command", it.store)
        })
    }
}

/// Does something for each store at the same time. The first error counts.
fn side_by_side<T: Sync>(
    all: &[T],
    act: impl Fn(&T) -> Result<(), String> + Sync,
) -> Result<(), UnderTestError> {
    let act = &act;
    let done: Result<Vec<()>, String> = std::thread::scope(|scope| {
        let threads: Vec<_> = all.iter().map(|it| scope.spawn(move || act(it))).collect();
        let panicked = |_| Err("a thread panicked".to_owned());
        threads.into_iter().map(|it| it.join().unwrap_or_else(panicked)).collect()
    });
    done.map(|_| ()).map_err(UnderTestError::Process)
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

impl Hosts {
    fn reach(config: &AttachConfig) -> Result<Self, UnderTestError> {
        let reach = |destination: &String| {
            let host = RemoteHost::reach(&config.ssh_command, destination).map_err(|reason| {
                UnderTestError::Process(format!(
                    "{reason}; --ssh needs a host that ssh can log in to without a password"
                ))
            })?;
            let name = RemoteHost::hostname(&config.ssh_command, destination);
            let name = name.unwrap_or_else(|| destination.clone());
            let addresses = addresses(&name);
            Ok((host, name, addresses))
        };
        Ok(Self { hosts: config.ssh.iter().map(reach).collect::<Result<_, UnderTestError>>()? })
    }

    /// The process behind a store's address: on a host given for ssh, or on this machine.
    fn process(&self, address: &str) -> Result<ProcessIdentity, String> {
        let (host, port) = address.rsplit_once(':').ok_or("its address has no port")?;
        let host = host.trim_start_matches('[').trim_end_matches(']');
        let port: u16 = port.parse().map_err(|_| "its address has no port".to_owned())?;
        let at = addresses(host);
        let remote = self.hosts.iter().find(|(_, name, known)| {
            name == host || known.iter().any(|address| at.contains(address))
        });
        if let Some((remote, ..)) = remote {
            let mut found = remote.listeners(port)?;
            return match (found.pop(), found.is_empty()) {
                (Some(process), true) => Ok(process),
                (None, _) => Err(format!(
                    "no process on {remote} listens on port {port}, or it is visible only to its \
                     owner and root"
                )),
                (Some(_), false) => {
                    Err(format!("several processes on {remote} listen on port {port}"))
                }
            };
        }
        // An address is this machine's if a socket can be bound to it.
        if at.iter().any(|address| UdpSocket::bind((*address, 0)).is_ok()) {
            return listening::process(&at, port);
        }
        Err(format!("it is on another host: pass --ssh USER@{host}"))
    }
}

/// The addresses of a host name; none if it has none.
pub(super) fn addresses(host: &str) -> Vec<IpAddr> {
    let found = (host, 0).to_socket_addrs();
    found.map(|found| found.map(|address| address.ip()).collect()).unwrap_or_default()
}

impl ClusterProcesses for AttachedCluster {
    fn pd_endpoints(&self) -> Vec<String> {
        self.pd_endpoints.clone()
    }

    fn stores(&self) -> BTreeMap<StoreId, StorePlace> {
        self.stores.clone()
    }

    fn kill_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        let commands = self.commands_for(stores)?;
        for (it, _) in &commands {
            let process = self.stores.get(&it.store).and_then(|place| place.process.as_ref());
            let runs = match process {
                Some(process) => process.state() != ProcessState::Gone,
                None => user_commands::serves(&it.address),
            };
            if !runs {
                let (store, address) = (it.store, &it.address);
                return Err(UnderTestError::Process(format!(
                    "store-{store} is not serving at {address}, so it was not killed"
                )));
            }
        }
        // The fault is noted first, so that a half-applied one is undone too.
        if let Some(record) = &self.record {
            record.note_killing(commands.iter().map(|(it, _)| it.clone()).collect())?;
        }
        for (it, _) in &commands {
            let place = self.stores.get(&it.store);
            self.killed.insert(it.store, place.is_some_and(|place| place.process.is_some()));
        }
        side_by_side(&commands, |(_, kill)| user_commands::carry_out(kill))?;
        side_by_side(&commands, |(it, _)| self.await_gone(it))?;
        for store in stores {
            if let Some(place) = self.stores.get_mut(store) {
                place.process = None;
            }
        }
        Ok(())
    }

    fn start_killed_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        let killed: Vec<StoreId> =
            stores.iter().copied().filter(|store| self.killed.contains_key(store)).collect();
        if killed.is_empty() {
            return Ok(());
        }
        let commands = self.commands_for(&killed)?;
        side_by_side(&commands, |(it, _)| {
            // A store that was not killed after all need not be started.
            let runs = || user_commands::serves(&it.address);
            user_commands::carry_out(&it.start).or_else(|why| runs().then_some(()).ok_or(why))?;
            let serves = user_commands::await_serving(&it.address, true, SERVES_WITHIN);
            serves.then_some(()).ok_or_else(|| {
                let (store, address) = (it.store, &it.address);
                format!("store-{store} is not serving at {address} after --start-command")
            })
        })?;
        for (it, _) in commands {
            let was_known = self.killed.get(&it.store).copied().unwrap_or_default();
            if was_known && let Some(place) = self.stores.get_mut(&it.store) {
                place.process =
                    Some(self.hosts.process(&it.address).map_err(UnderTestError::Process)?);
            }
            if let Some(record) = &self.record {
                record.note_runs_again(it.store)?;
            }
            self.killed.remove(&it.store);
        }
        Ok(())
    }

    fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        let mut ended = Vec::new();
        for (id, place) in &self.stores {
            let Some(process) = place.process.as_ref().filter(|it| it.host.is_none()) else {
                // Another host would cost a connection; PD tells if its store is there.
                continue;
            };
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
        if let Some(record) = &self.record {
            let folder = record.directory().join("logs");
            for kept in self.logs.drain(..).map(|log| log.keep(&folder)) {
                if let Err(error) = kept {
                    tracing::warn!(%error, "cannot save a store's log");
                }
            }
        }
        let left: Vec<StoreId> = self.killed.keys().copied().collect();
        if let Err(failure) = self.start_killed_stores(&left) {
            terminal::note(format_args!("{failure}; run `jepsen-tikv heal` to retry"));
        }
    }
}
