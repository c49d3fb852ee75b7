//! The stores on the hosts of `--ssh`, which are found by their ports and paused by the hosts'
//! scripts.
//!
//! Unlike a topology's, these logins use no sudo and set no `ControlPath`, because the user's own
//! shared connection may be the only way in without a password.

use super::{addresses, host_and_port};
use crate::{
    remote::{
        host_shell::{Login, Process, Shell, Transport},
        shell::{self, new_run},
    },
    undo::leases::Leased,
};
use nemesis::{ProcessState, StoreId};
use parking_lot::Mutex;
use std::{collections::BTreeMap, net::IpAddr, sync::Arc};

#[derive(Debug, Default)]
pub struct SshStores {
    /// Each host, with the name and the addresses that stores may have there.
    hosts: Vec<(Arc<Shell>, String, Vec<IpAddr>)>,
    /// The reason for each host that could not resume a store by itself.
    without_timer: BTreeMap<String, String>,
    stores: Mutex<BTreeMap<StoreId, SshStore>>,
    /// Set before the last undoing, and locked during a pause, so that none comes after it.
    pub(super) is_closed: Mutex<bool>,
}

/// A store as it was last seen.
#[derive(Debug, Clone)]
pub struct SshStore {
    pub id: StoreId,
    pub shell: Arc<Shell>,
    pub address: String,
    pub process: Process,
    pub state: ProcessState,
}

impl SshStores {
    /// Logs in to each host.
    pub fn reach(ssh: &[String], destinations: &[String]) -> Result<Self, String> {
        let mut without_timer = BTreeMap::new();
        let reach = |host: &String| {
            let transport = Transport::Exec(shell::ssh(ssh, host));
            let login = Login { host: host.clone(), transport, sudo: false, run: new_run() };
            let shell = Arc::new(Shell::new(login)?);
            let why_no_timer = shell.why_no_timer().map_err(|why| {
                format!("ssh {why}; --ssh needs a host that ssh can log in to without a password")
            })?;
            without_timer.extend(why_no_timer.map(|why| (host.clone(), why)));
            let name = shell::hostname(ssh, host).unwrap_or_else(|| host.clone());
            Ok((shell, name.clone(), addresses(&name)))
        };
        let hosts = destinations.iter().map(reach).collect::<Result<_, String>>()?;
        Ok(Self { hosts, without_timer, ..Self::default() })
    }

    /// Returns the reason why a store's host could not resume it without the tester.
    pub fn why_no_timer(&self, id: StoreId) -> Option<&String> {
        self.without_timer.get(&self.get(id)?.shell.login.host)
    }

    /// Finds a store's current process. Returns false if its address is on none of the hosts.
    pub fn find(&self, id: StoreId, address: &str) -> Result<bool, String> {
        let (host, port) = host_and_port(address)?;
        let (at, mut hosts) = (addresses(host), self.hosts.iter());
        let found =
            hosts.find(|(_, name, ips)| name == host || ips.iter().any(|it| at.contains(it)));
        let Some((shell, ..)) = found.cloned() else { return Ok(false) };
        let (reply, host) = (shell.call(&["find_by_port", &port.to_string()])?, &shell.login.host);
        if reply.processes().count() > 1 {
            return Err(format!("several processes on {host} listen on port {port}"));
        }
        let process = reply.processes().next().ok_or_else(|| {
            format!(
                "no process on {host} listens on port {port}, or it is visible only to its owner \
                 and root"
            )
        })?;
        let (address, state) = (address.into(), ProcessState::Running);
        self.stores.lock().insert(id, SshStore { id, shell, address, process, state });
        Ok(true)
    }

    pub fn get(&self, id: StoreId) -> Option<SshStore> {
        self.stores.lock().get(&id).cloned()
    }

    /// Asks a store's host for its state, which is as last seen if the host does not respond.
    pub fn check(&self, id: StoreId) -> Option<ProcessState> {
        let _ = self.look(&self.get(id)?.shell);
        Some(self.get(id)?.state)
    }

    /// Calls `pause` or `resume` once for those of the stores that are on a host.
    pub fn signal(
        &self,
        host: &Shell,
        function: &str,
        ids: &[StoreId],
    ) -> Result<Vec<(StoreId, ProcessState)>, String> {
        let stores: Vec<_> = self.on(host).into_iter().filter(|it| ids.contains(&it.id)).collect();
        if stores.is_empty() {
            return Ok(Vec::new());
        }
        let names: Vec<_> = stores.iter().map(|it| format!("store-{}", it.id)).collect();
        let servers: Vec<_> = names.iter().zip(stores.iter().map(|it| &it.process)).collect();
        if function == "pause"
            && let Some(why) = self.without_timer.get(&host.login.host)
        {
            return Err(why.clone());
        }
        let states = host.signal(function, servers)?;
        self.note(&stores, &states);
        Ok(stores.iter().map(|it| it.id).zip(states).collect())
    }

    fn on(&self, host: &Shell) -> Vec<SshStore> {
        self.stores.lock().values().filter(|it| it.shell.login == host.login).cloned().collect()
    }

    /// Notes the reported states, except of stores that have changed since they were asked about.
    fn note(&self, asked: &[SshStore], states: &[ProcessState]) {
        for (asked, state) in asked.iter().zip(states) {
            if let Some(it) = self.stores.lock().get_mut(&asked.id)
                && (&it.process, it.state) == (&asked.process, asked.state)
            {
                it.state = *state;
            }
        }
    }
}

impl Leased for SshStores {
    fn hosts(&self) -> Vec<(Arc<Shell>, BTreeMap<String, String>)> {
        let address = |it: SshStore| (format!("store-{}", it.id), it.address);
        let hosts = self.hosts.iter().map(|(shell, ..)| (Arc::clone(shell), self.on(shell)));
        let used = hosts.filter(|(_, stores)| !stores.is_empty());
        used.map(|(shell, stores)| (shell, stores.into_iter().map(address).collect())).collect()
    }

    fn look(&self, host: &Shell) -> Result<(), String> {
        let stores = self.on(host);
        self.note(&stores, &host.look(stores.iter().map(|it| &it.process))?);
        Ok(())
    }
}
