//! A cluster on hosts during a run: its servers are watched, and their logs copied.

use super::{Hosts, clock_offsets, server::Server};
use crate::{
    UnderTestError,
    kinds::deployment::{Deployment, EndedProcess, StorePlace},
    process::ProcessIdentity,
    redaction::OwnKeys,
    remote::host_shell::{Shell, in_parallel},
    undo::{
        leases::{Leased, Leases},
        state::OwnRecord,
    },
};
use nemesis::{ProcessState, StoreId};
use std::{collections::BTreeMap, sync::Arc};

/// A cluster on hosts, during a run.
#[derive(Debug)]
pub struct HostCluster {
    hosts: Arc<Hosts>,
    leases: Option<Leases>,
}

impl HostCluster {
    /// Records the hosts and begins to watch them.
    pub fn begin(
        hosts: Arc<Hosts>,
        record: Arc<OwnRecord>,
        keys: &OwnKeys,
    ) -> Result<Self, UnderTestError> {
        let logs = record.directory().join("logs");
        hosts.servers.iter().for_each(|server| server.keep_logs_in(&logs, keys));
        in_parallel(&hosts.hosts(), |(host, _)| hosts.measure_clock(host, Server::has_moved));
        Ok(Self { leases: Some(Leases::begin(hosts.clone(), record)?), hosts })
    }
}

impl Hosts {
    fn on(&self, host: &Shell) -> impl Iterator<Item = &Server> {
        self.servers.iter().filter(|it| it.inspected().shell.login == host.login)
    }

    fn measure_clock(&self, host: &Shell, is_due: fn(&Server) -> bool) {
        let due: Vec<&Server> = self.on(host).filter(|it| is_due(it)).collect();
        if let Some(run) = due.first().and_then(|it| it.run()) {
            let names: Vec<&str> = due.iter().map(|it| it.name.as_str()).collect();
            clock_offsets::record(&run.clock_offsets(), host, &names);
        }
    }
}

impl Leased for Hosts {
    fn hosts(&self) -> Vec<(Arc<Shell>, BTreeMap<String, String>)> {
        let address = |it: &&Server| (it.name.clone(), it.inspected().instance.address.clone());
        let hosts = self.by_host().into_iter();
        hosts
            .map(|it| (it[0].inspected().shell.clone(), it.iter().map(address).collect()))
            .collect()
    }

    fn look(&self, host: &Shell) -> Result<(), String> {
        let running: Vec<_> =
            self.on(host).filter_map(|it| Some((it, it.process().ok()?))).collect();
        if host.exists() {
            let states = host.look(running.iter().map(|(_, process)| process))?;
            for ((server, process), state) in running.iter().zip(states) {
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
        self.on(host).for_each(Server::find_successor);
        self.measure_clock(host, Server::has_moved);
        Ok(())
    }

    fn copy_logs(&self, host: &Shell) {
        self.on(host).for_each(Server::copy_logs);
        // The clock may have drifted since the start.
        self.measure_clock(host, |_| true);
    }
}

impl Deployment for HostCluster {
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

    fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        self.hosts.servers.iter().flat_map(Server::take_exits).collect()
    }

    fn terminate(&mut self) {
        self.leases = None;
    }
}
