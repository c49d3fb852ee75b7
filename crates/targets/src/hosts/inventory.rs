//! Logs in to the hosts of a topology, and finds out what can be done to each server.
//!
//! In: a topology and the user's ssh command. Out: a connection to each host and the facts about
//! its servers, or the reason why there are none. Changes nothing, and does not need PD.

use super::{
    in_parallel,
    topology::{Instance, Topology},
};
use crate::{
    UnderTestError,
    host_shell::{Login, Reply, Shell, Transport, new_run},
};
use plan::config::AttachConfig;
use std::{
    net::{IpAddr, ToSocketAddrs},
    sync::Arc,
};

/// Something that may be impossible for a server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ability {
    Kill,
    Network,
    Disk,
    Log,
}

/// A server of the topology, as its host describes it.
#[derive(Debug, Clone)]
pub struct Inspected {
    pub instance: Instance,
    pub shell: Arc<Shell>,
    /// The output of `inspect.sh`.
    pub facts: Reply,
    shares_host: bool,
}

/// One host.
#[derive(Debug)]
pub struct Host {
    pub name: String,
    pub servers: Vec<(Instance, Result<Inspected, String>)>,
}

impl Ability {
    pub const ALL: [Self; 4] = [Self::Kill, Self::Network, Self::Disk, Self::Log];

    pub fn name(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::Network => "network",
            Self::Disk => "disk",
            Self::Log => "log",
        }
    }
}

impl Inspected {
    /// Returns the reason why the server lacks an ability.
    pub fn lacks(&self, ability: Ability) -> Option<&str> {
        let is_ambiguous =
            ability == Ability::Network && self.shares_host && self.facts.get("sockets").is_none();
        self.facts.get(&format!("no-{}", ability.name())).or(is_ambiguous.then_some(
            "telling its packets from those of the host's other servers needs a systemd service, \
             cgroup v2, Linux 5.13 and nftables 0.9.9",
        ))
    }
}

/// A login, and the servers that it reaches.
struct Reached<'a> {
    shell: Result<Arc<Shell>, String>,
    /// Equal for logins that reach the same host under different names.
    identity: Option<(String, Option<IpAddr>)>,
    instances: Vec<&'a Instance>,
}

/// Like [`take_all`], without the stores that were scaled in and are gone.
pub fn take(attach: &AttachConfig) -> Result<Vec<Host>, UnderTestError> {
    let mut hosts = take_all(attach)?;
    for host in &mut hosts {
        for (instance, _) in host.servers.extract_if(.., |it| is_removed(it)) {
            let address = instance.address;
            terminal::note(format_args!("note: skipping {address}, which is marked offline"));
        }
    }
    hosts.retain(|host| !host.servers.is_empty());
    Ok(hosts)
}

/// Inspects every host of a target that has a topology.
pub fn take_all(attach: &AttachConfig) -> Result<Vec<Host>, UnderTestError> {
    let Some(source) = attach.topology() else { return Ok(Vec::new()) };
    if attach.ssh_command.is_empty() {
        return Err(UnderTestError::Unsuited("--ssh-command is empty".into()));
    }
    let topology = Topology::read(&source)?;
    let logins = in_parallel(&topology.by_host(), |instances| {
        let shell = log_in(&topology, instances[0], &attach.ssh_command).map(Arc::new);
        let identity = shell.as_ref().ok().and_then(|it| it.call(&["host_identity"]).ok());
        // Different loopback addresses stand for different hosts in a cluster on one machine.
        let loopback = ips(instances[0]).filter(IpAddr::is_loopback).min();
        let identity = identity.and_then(|it| Some((it.get("host")?.to_owned(), loopback)));
        Reached { shell, identity, instances: instances.clone() }
    });
    let mut hosts: Vec<Reached<'_>> = Vec::new();
    for login in logins {
        match hosts.iter_mut().find(|it| it.identity.is_some() && it.identity == login.identity) {
            Some(host) => host.instances.extend(login.instances),
            None => hosts.push(login),
        }
    }
    Ok(in_parallel(&hosts, inspect_host))
}

fn inspect_host(Reached { shell, instances, .. }: &Reached<'_>) -> Host {
    let inspect = |instance: &Instance| {
        let (shell, port) = (shell.clone()?, instance.port.to_string());
        let Instance { role, data_dir, log_file, address, .. } = instance;
        let ips = ips(instance).map(|it| it.to_string()).collect::<Vec<_>>().join(" ");
        let facts =
            shell.call(&["inspect", &port, role.name(), data_dir, log_file, address, &ips])?;
        Ok(Inspected { instance: instance.clone(), shell, facts, shares_host: false })
    };
    let mut servers: Vec<_> = instances.iter().map(|it| ((*it).clone(), inspect(it))).collect();
    let shares_host = servers.iter().filter(|it| !is_removed(it)).count() > 1;
    for inspected in servers.iter_mut().filter_map(|(_, it)| it.as_mut().ok()) {
        inspected.shares_host = shares_host;
    }
    Host { name: instances[0].login.0.clone(), servers }
}

fn is_removed((instance, inspected): &(Instance, Result<Inspected, String>)) -> bool {
    instance.is_offline && inspected.is_err()
}

fn ips(instance: &Instance) -> impl Iterator<Item = IpAddr> {
    instance.address.to_socket_addrs().into_iter().flatten().map(|it| it.ip())
}

fn log_in(topology: &Topology, instance: &Instance, ssh: &[String]) -> Result<Shell, String> {
    let (host, port) = instance.login.clone();
    let options = [
        ("-l", topology.user.clone()),
        ("-p", port.map(|port| port.to_string())),
        ("-i", topology.key.as_ref().map(|key| key.display().to_string())),
    ];
    let options = options.into_iter().filter_map(|(flag, value)| Some([flag.into(), value?]));
    let transport = if topology.is_local {
        Transport::Local
    } else {
        Transport::Ssh(ssh.iter().cloned().chain(options.flatten()).collect())
    };
    let mut shell = Shell::new(Login { host, transport, sudo: false, run: new_run() })?;
    let privileges = shell.call(&["privileges"]).map_err(|why| {
        // tiup does not record host keys.
        let advice = if why.contains("Host key") {
            "log in once with ssh, or pass --ssh-command 'ssh -o StrictHostKeyChecking=accept-new'"
        } else if why.contains("Connection") {
            "check its address and ssh_port"
        } else {
            "ssh must be able to log in without a password"
        };
        format!("{}; {advice}", why.trim_end_matches('.'))
    })?;
    shell.login.sudo = privileges.0.lines().any(|line| line == "sudo");
    Ok(shell)
}
