//! [`Machines`] for servers on hosts and in pods.

use super::{Hosts, in_parallel, rules::Active, server::Server};
use crate::{
    kinds::machines::{Control, Machines, Observed},
    remote::host_shell::waiting::retried,
    undo::leases::Leased,
};
use nemesis::{Disturbance, NetworkPlace, ProcessState, Scope, gate::Step};

impl Machines for Hosts {
    fn control(&self, how: Control, servers: &[NetworkPlace]) -> Result<Vec<Observed>, String> {
        let control = |place: &NetworkPlace| {
            let server = self.server(*place)?;
            let before = server.pid();
            let state = match how {
                Control::Pause => server.pause(),
                Control::Resume => retried(|| server.resume()),
                Control::Kill => server.kill(),
                Control::DeletePod => server.delete_pod(),
                Control::Start => server.start(),
            }?;
            Ok(Observed { pid: server.pid().or(before), state, signalled: None })
        };
        let observed = in_parallel(servers, control);
        if how == Control::Start {
            self.renew_filters();
        }
        observed.into_iter().collect()
    }

    fn check(&self, server: NetworkPlace) -> Result<ProcessState, String> {
        self.server(server)?.check()
    }

    fn probe(&self, server: NetworkPlace) -> Option<Result<ProcessState, String>> {
        Some(self.server(server).ok()?.probe())
    }

    fn check_return(&self, step: &Step) -> Result<(), String> {
        self.inventory.check_return(step)
    }

    fn state(&self, server: NetworkPlace) -> ProcessState {
        self.server(server).map_or(ProcessState::Gone, Server::state)
    }

    fn pid(&self, server: NetworkPlace) -> Option<u32> {
        self.server(server).ok()?.pid()
    }

    fn undo_now(&self) {
        self.undo_all();
    }

    /// A server without a zone of its own has that of its host.
    fn victims(&self) -> Option<Vec<nemesis::Server>> {
        let of_host = |host: Vec<&Server>| {
            let victim = |it: &&Server| {
                let mut victim = nemesis::Server::new(it.place);
                victim.host = Some(host[0].host());
                victim.zone =
                    it.zone.clone().or_else(|| host.iter().find_map(|it| it.zone.clone()));
                victim
            };
            host.iter().map(victim).collect::<Vec<_>>()
        };
        Some(self.by_host().into_iter().flat_map(of_host).collect())
    }

    fn describe(&self, server: NetworkPlace) -> String {
        self.server(server).map_or_else(|_| server.to_string(), Server::describe)
    }

    fn member_name(&self, member: u32) -> String {
        self.server(NetworkPlace::Member(member)).map_or_default(|it| it.known_as.clone())
    }

    fn has_restarted(&self, name: &str) -> bool {
        self.servers.iter().any(|it| it.name == name && (it.process().is_ok() || it.is_killed()))
    }

    fn injects(&self, what: &Disturbance) -> bool {
        match what {
            Disturbance::Cut(cuts) => {
                cuts.iter().all(|cut| ![cut.0, cut.1].contains(&NetworkPlace::Client))
            }
            Disturbance::Lose { .. }
            | Disturbance::SlowNetwork { .. }
            | Disturbance::SlowDisk { .. }
            | Disturbance::HungDisk { .. } => true,
            _ => false,
        }
    }

    fn disturb(&self, fault: usize, what: Disturbance, scope: Option<Scope>) -> Result<(), String> {
        self.inject(fault, &Active { what, scope })
    }

    fn has(&self, fault: usize) -> bool {
        self.active.lock().contains_key(&fault)
    }

    fn end(&self, fault: usize) -> Result<Option<String>, String> {
        self.heal(fault)
    }

    fn hits_shared_disk(&self, what: &Disturbance) -> bool {
        self.shares_disk(what)
    }
}
