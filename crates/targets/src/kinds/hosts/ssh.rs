//! The inventory of a topology file: logs in to its hosts, and inspects each server there.

use super::{
    in_parallel,
    inventory::{Ability, Host, Inventory, is_removed},
    life_cycle::Inspected,
    systemd::Systemd,
    topology::{Instance, Topology},
};
use crate::remote::{
    host_shell::{Login, Shell, Transport},
    shell::new_run,
};
use plan::config::SecurityConfig;
use std::{
    net::{IpAddr, ToSocketAddrs},
    sync::Arc,
};

const AMBIGUOUS: &str = "no-network telling its packets from those of the host's other servers \
                         needs a systemd service, cgroup v2, Linux 5.13 and nftables 0.9.9\n";

#[derive(Debug)]
pub struct SshHosts {
    pub topology: Topology,
    /// The program with the user's options.
    pub ssh: Vec<String>,
}

/// A login, and the servers that it reaches.
struct Reached<'a> {
    shell: Result<Arc<Shell>, String>,
    /// Equal for logins that reach the same host under different names.
    identity: Option<(String, Option<IpAddr>)>,
    instances: Vec<&'a Instance>,
}

impl Inventory for SshHosts {
    fn pd_endpoints(&self) -> Vec<String> {
        self.topology.pd_endpoints()
    }

    fn security(&self) -> Result<Option<SecurityConfig>, String> {
        self.topology.security()
    }

    fn inspect(&self) -> Vec<Host> {
        let logins = in_parallel(&self.topology.by_host(), |instances| {
            let shell = log_in(&self.topology, instances[0], &self.ssh).map(Arc::new);
            let identity = shell.as_ref().ok().and_then(|it| it.call(&["host_identity"]).ok());
            // Different loopback addresses stand for different hosts in a cluster on one machine.
            let loopback = ips(instances[0]).filter(IpAddr::is_loopback).min();
            let identity = identity.and_then(|it| Some((it.get("host")?.to_owned(), loopback)));
            Reached { shell, identity, instances: instances.clone() }
        });
        let mut hosts: Vec<Reached<'_>> = Vec::new();
        for login in logins {
            match hosts.iter_mut().find(|it| it.identity.is_some() && it.identity == login.identity)
            {
                Some(host) => host.instances.extend(login.instances),
                None => hosts.push(login),
            }
        }
        in_parallel(&hosts, inspect_host)
    }

    fn abilities(&self) -> &'static [Ability] {
        &[Ability::Pause, Ability::Kill, Ability::Network, Ability::Disk, Ability::Log]
    }

    fn describe(&self) -> Vec<String> {
        let user =
            self.topology.user.as_ref().map_or_else(String::new, |user| format!(" as {user}"));
        let mut lines =
            vec![format!("will log in to these hosts{user}, and use sudo where it can:")];
        lines.extend(self.topology.by_host().iter().map(|servers| {
            let names: Vec<String> = servers.iter().map(|it| it.name()).collect();
            format!("  {}: {}", servers[0].login.0, names.join(", "))
        }));
        lines
    }

    fn describe_kills(&self) -> &'static str {
        "will kill servers with SIGKILL, stop their systemd units, and start them again"
    }
}

fn inspect_host(Reached { shell, instances, .. }: &Reached<'_>) -> Host {
    let inspect = |instance: &Instance| {
        let (shell, port) = (shell.clone()?, instance.port.to_string());
        let Instance { role, data_dir, log_file, address, .. } = instance;
        let ips = ips(instance).map(|it| it.to_string()).collect::<Vec<_>>().join(" ");
        let facts =
            shell.call(&["inspect", &port, role.name(), data_dir, log_file, address, &ips])?;
        let mut addresses = Vec::new();
        for address in std::iter::once(address).chain(&instance.peer_address) {
            addresses.extend(
                address.to_socket_addrs().map_err(|_| format!("cannot resolve {address}"))?,
            );
        }
        let life_cycle = Arc::new(Systemd::default());
        Ok(Inspected { instance: instance.clone(), shell, facts, addresses, life_cycle })
    };
    let mut servers: Vec<_> = instances.iter().map(|it| ((*it).clone(), inspect(it))).collect();
    let shares_host = servers.iter().filter(|it| !is_removed(it)).count() > 1;
    for inspected in servers.iter_mut().filter_map(|(_, it)| it.as_mut().ok()) {
        if shares_host && inspected.facts.get("sockets").is_none() {
            inspected.facts.0 += AMBIGUOUS;
        }
    }
    Host { name: instances[0].login.0.clone(), servers }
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
