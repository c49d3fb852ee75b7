//! The lifetime of a run on hosts: records them for `heal`, renews their leases, watches their
//! servers, and undoes everything at the end.

use super::{
    Hosts, in_parallel,
    server::{Server, state_named},
};
use crate::{
    UnderTestError,
    deployment::{ClusterProcesses, EndedProcess, StorePlace},
    host_shell::RecordedHost,
    machines::{Control, Machines},
    state::OwnRecord,
};
use nemesis::{NetworkPlace, ProcessIdentity, ProcessState, StoreId};
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        mpsc::{self, RecvTimeoutError, Sender},
    },
    thread::JoinHandle,
    time::Duration,
};

/// The time between two renewals of a lease, each of which also looks at the servers.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// A cluster on hosts, during a run.
#[derive(Debug)]
pub struct HostCluster {
    hosts: Arc<Hosts>,
    record: Arc<OwnRecord>,
    /// A thread for each server, since pods move. That of a host's first server watches the host.
    /// It ends when its sender is dropped.
    watchers: Vec<(Sender<()>, JoinHandle<()>)>,
}

impl HostCluster {
    /// Records the hosts and begins to watch them.
    pub fn begin(hosts: Arc<Hosts>, record: Arc<OwnRecord>) -> Result<Self, UnderTestError> {
        record.note_hosts(hosts.by_host().iter().map(|servers| recorded(servers)).collect())?;
        let logs = record.directory().join("logs");
        hosts.servers.iter().for_each(|server| server.keep_logs_in(&logs));
        let watch = |index: usize| {
            let (hosts, (stop, stopped)) = (Arc::clone(&hosts), mpsc::channel());
            let thread = std::thread::Builder::new().spawn(move || {
                while stopped.recv_timeout(LOOK_EVERY) == Err(RecvTimeoutError::Timeout) {
                    let place = hosts.servers[index].place;
                    hosts
                        .by_host()
                        .iter()
                        .filter(|it| it[0].place == place)
                        .for_each(|it| look(it));
                }
            });
            Ok((stop, thread.map_err(UnderTestError::System)?))
        };
        let watchers =
            (0..hosts.servers.len()).map(watch).collect::<Result<_, UnderTestError>>()?;
        Ok(Self { hosts, record, watchers })
    }

    fn control(&self, how: Control, stores: &[StoreId]) -> Result<(), UnderTestError> {
        let stores: Vec<_> = stores.iter().copied().map(NetworkPlace::Store).collect();
        self.hosts.control(how, &stores).map(drop).map_err(UnderTestError::Process)
    }
}

fn recorded(servers: &[&Server]) -> RecordedHost {
    let address = |it: &&Server| (it.name.clone(), it.inspected().instance.address.clone());
    let login = servers[0].inspected().shell.login.clone();
    RecordedHost { login, servers: servers.iter().map(address).collect() }
}

/// Renews a host's lease, and notes the states of its servers.
fn look(servers: &[&Server]) {
    let running: Vec<_> = servers.iter().filter_map(|it| Some((it, it.process().ok()?))).collect();
    let processes = running.iter().flat_map(|(_, it)| [it.pid.as_str(), it.start.as_str()]);
    if servers[0].inspected().shell.exists() {
        let words: Vec<_> = std::iter::once("look").chain(processes).collect();
        let reply = match servers[0].call(&words) {
            Ok(reply) => reply,
            Err(error) => return tracing::warn!(%error, "cannot reach a host"),
        };
        for ((server, process), state) in
            running.iter().zip(reply.0.lines().filter_map(state_named))
        {
            server.observe(process, state);
        }
    } else {
        for (server, process) in &running {
            let at = server.inspected();
            if at.life_cycle.has_ended(&at) {
                server.observe(process, ProcessState::Gone);
            }
        }
    }
    for server in servers {
        server.find_successor();
    }
}

impl ClusterProcesses for HostCluster {
    fn pd_endpoints(&self) -> Vec<String> {
        self.hosts.pd_endpoints()
    }

    fn stores(&self) -> BTreeMap<StoreId, StorePlace> {
        let place = |it: &Server| {
            Some((
                it.store()?,
                StorePlace { address: it.known_as.clone(), status: None, process: None },
            ))
        };
        self.hosts.servers.iter().filter_map(place).collect()
    }

    fn pds(&self) -> Vec<Option<ProcessIdentity>> {
        self.hosts.members().map(|_| None).collect()
    }

    fn kill_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        self.control(Control::Kill, stores)
    }

    fn start_killed_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        self.control(Control::Start, stores)
    }

    fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        self.hosts.servers.iter().flat_map(Server::take_exits).collect()
    }

    fn terminate(&mut self) {
        if self.watchers.is_empty() {
            return;
        }
        let threads: Vec<_> = self.watchers.drain(..).map(|(_stop, thread)| thread).collect();
        let left = in_parallel(&self.hosts.by_host(), |servers| {
            let host = recorded(servers);
            let undone = host.undo_through(&servers[0].inspected().shell).and_then(|undone| {
                undone.iter().for_each(terminal::note);
                for server in servers {
                    server.copy_logs();
                }
                host.await_servers(&undone)
            });
            let why = undone.err()?;
            terminal::note(format_args!("{why}; run `jepsen-tikv heal` to retry"));
            Some(host)
        });
        for thread in threads {
            drop(thread.join());
        }
        terminal::complain(self.record.note_hosts(left.into_iter().flatten().collect()));
    }
}

impl Drop for HostCluster {
    fn drop(&mut self) {
        self.terminate();
    }
}
