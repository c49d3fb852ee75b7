//! The hosts and zones of the servers, by which faults name their victims.

use super::{Hosts, server::Server};

impl Hosts {
    /// Returns true if every store has a zone.
    pub fn has_zones(&self) -> bool {
        self.servers.iter().all(|it| it.store().is_none() || it.zone.is_some())
    }

    /// A server without a zone of its own has that of its host.
    pub(crate) fn victims(&self) -> Vec<nemesis::Server> {
        let of_host = |host: Vec<&Server>| {
            let victim = |it: &&Server| {
                let mut victim = nemesis::Server::new(it.place);
                victim.host = Some(host[0].host().to_owned());
                victim.zone =
                    it.zone.clone().or_else(|| host.iter().find_map(|it| it.zone.clone()));
                victim
            };
            host.iter().map(victim).collect::<Vec<_>>()
        };
        self.by_host().into_iter().flat_map(of_host).collect()
    }
}
