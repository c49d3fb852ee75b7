//! Installs and removes the rules of network faults, in each network namespace that has servers.

use super::{
    Hosts, in_parallel,
    inventory::Ability,
    rules::{self, Active, Peer},
    server::Server,
};
use crate::remote::host_shell::waiting::retried;
use nemesis::Disturbance;
use std::collections::BTreeSet;
use text::words::counted;

impl Hosts {
    pub(super) fn filter(&self, fault: usize, active: &Active) -> Result<(), String> {
        self.servers.iter().try_for_each(|server| server.require(Ability::Network))?;
        let mut filters = self.filters.lock();
        filters.insert(fault, active.clone());
        self.install(fault, active)
    }

    /// Updates the active rules after a restart, which changes a server's cgroup or address.
    pub(super) fn renew_filters(&self) {
        for (fault, active) in &*self.filters.lock() {
            if let Err(error) = self.install(*fault, active) {
                tracing::warn!(%error, "cannot update a network fault after a restart");
            }
        }
    }

    fn install(&self, fault: usize, active: &Active) -> Result<(), String> {
        let all: Vec<_> = self.servers.iter().map(|it| (it.place, it.inspected())).collect();
        let peers = all.iter().map(|(place, it)| Peer { place: *place, addresses: &it.addresses });
        let peers: Vec<_> = peers.collect();
        let install = |servers: &Vec<&Server>| {
            let [name, table, netns] = location(servers[0], fault);
            let rules = servers.iter().map(|it| {
                let sockets = it.fact("sockets");
                let rules = rules::of_server((&table, active), (it.place, &sockets), &peers);
                [if sockets.is_empty() { sockets } else { it.fact("cgroup") }, rules]
            });
            let rules: Vec<String> =
                rules.filter(|[_, rules]| !rules.is_empty()).flatten().collect();
            if rules.is_empty() {
                return Ok(());
            }
            let definition = rules::definition(&table);
            let mut words = vec!["filter", &name, &table, &netns, &definition];
            words.extend(rules.iter().map(String::as_str));
            // An overlapping kill can remove a cgroup between the script's check and nft's.
            servers[0].call(&words).or_else(|_| servers[0].call(&words)).map(drop)
        };
        in_parallel(&self.by_namespace(), install).into_iter().collect()
    }

    pub(super) fn unfilter(
        &self,
        fault: usize,
        what: &Disturbance,
    ) -> Result<Option<String>, String> {
        self.filters.lock().remove(&fault);
        let unfilter = |servers: &Vec<&Server>| {
            let [name, table, netns] = location(servers[0], fault);
            let reply = retried(|| servers[0].call(&["unfilter", &name, &table, &netns]));
            reply.map(|reply| (servers[0].host(), reply.number("packets").unwrap_or(0)))
        };
        let (mut packets, mut hosts) = (0, BTreeSet::new());
        for dropped in in_parallel(&self.by_namespace(), unfilter) {
            let (host, count) = dropped?;
            packets += count;
            hosts.extend((count > 0).then_some(host));
        }
        let limit = match what {
            Disturbance::SlowNetwork { kib_per_s } => format!(" above {kib_per_s} KiB/s"),
            _ => String::new(),
        };
        let hosts = counted(hosts.len(), "host");
        Ok((packets > 0)
            .then(|| format!("dropped {}{limit} on {hosts}", counted(packets, "packet"))))
    }

    fn by_namespace(&self) -> Vec<Vec<&Server>> {
        self.grouped(|it| (it.inspected().shell.login.clone(), it.fact("netns")))
    }
}

/// A fault's name on the host, its table, and the namespace of that table.
fn location(server: &Server, fault: usize) -> [String; 3] {
    let table = format!("jepsen_tikv_{}_{fault}", server.inspected().shell.login.run);
    [format!("{fault}-{}", server.name), table, server.fact("netns")]
}
