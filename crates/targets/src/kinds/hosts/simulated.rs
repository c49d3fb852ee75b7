//! For tests: servers under systemd, each on a simulated host that has the server's name.

use super::{
    Hosts,
    inventory::{Ability, Host, Inventory},
    life_cycle::Inspected,
    server::Server,
    systemd::Systemd,
    topology::{Instance, Role},
    zones::Labels,
};
use crate::remote::host_shell::{Login, Reply, Shell, Transport, simulated};
use nemesis::{
    NetworkPlace,
    gate::{Harm, Step},
};
use plan::config::SecurityConfig;
use std::sync::Arc;

/// It asks the simulation whether killed servers would return.
#[derive(Debug)]
struct Manager;

impl Inventory for Manager {
    fn pd_endpoints(&self) -> Vec<String> {
        Vec::new()
    }

    fn security(&self) -> Result<Option<SecurityConfig>, String> {
        Ok(None)
    }

    fn inspect(&self) -> Vec<Host> {
        Vec::new()
    }

    fn abilities(&self) -> &'static [Ability] {
        &[]
    }

    fn describe(&self) -> Vec<String> {
        Vec::new()
    }

    fn describe_kills(&self) -> &'static str {
        ""
    }

    fn check_return(&self, step: &Step) -> Result<(), String> {
        let hosts = simulated::current().filter(|_| step.harm == Harm::Killed);
        hosts.map_or(Ok(()), |it| it.call("manager", &["restarts"]).map(drop))
    }
}

impl Hosts {
    /// The servers are dealt to three zones in turn.
    pub(crate) fn simulated(places: &[NetworkPlace]) -> Self {
        let server = |(index, place): (usize, &NetworkPlace)| {
            let host = place.to_string();
            let instance = Instance {
                role: if matches!(place, NetworkPlace::Store(_)) { Role::Tikv } else { Role::Pd },
                login: (host.clone(), None),
                port: 0,
                // It makes no URL, so that a request to PD fails without I/O.
                address: "no address".into(),
                peer_address: None,
                data_dir: String::new(),
                log_file: String::new(),
                labels: Labels::default(),
                is_offline: false,
            };
            // The threads that renew leases are outside the simulation, and reach nothing.
            let transport = Transport::Exec(vec!["false".into()]);
            let login = Login { host: host.clone(), transport, sudo: false, run: "run".into() };
            let inspected = Inspected {
                instance,
                shell: Arc::new(Shell::new(login).expect("a shell")),
                facts: Reply("process 1 1\n".into()),
                addresses: vec![([127, 0, 0, index as u8 + 1], 0).into()],
                life_cycle: Arc::new(Systemd::default()),
            };
            let mut server = Server::new((*place, host), inspected);
            server.zone = Some((index % 3).to_string());
            server
        };
        Self::of(places.iter().enumerate().map(server).collect(), Box::new(Manager))
    }
}
