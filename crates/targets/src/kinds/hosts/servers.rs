//! The servers of a cluster on hosts, and the faults that are active on them.

use super::{
    inventory::Inventory,
    rules::{Active, covers},
    server::Server,
};
use nemesis::NetworkPlace;
use parking_lot::Mutex;
use std::collections::BTreeMap;

/// The servers of a cluster on hosts.
#[derive(Debug)]
pub struct Hosts {
    /// PD's members in the order of their numbers, then the stores.
    pub(crate) servers: Vec<Server>,
    /// The disturbance of each fault; `None` if it was rejected.
    pub(super) active: Mutex<BTreeMap<usize, Option<Active>>>,
    /// The network faults among them. It is locked while rules are installed, so that none are
    /// installed after their fault has ended.
    pub(super) filters: Mutex<BTreeMap<usize, Active>>,
    pub(super) inventory: Box<dyn Inventory>,
}

impl Hosts {
    pub(super) fn of(servers: Vec<Server>, inventory: Box<dyn Inventory>) -> Self {
        Self { servers, active: Mutex::default(), filters: Mutex::default(), inventory }
    }

    pub(crate) fn server(&self, place: NetworkPlace) -> Result<&Server, String> {
        let server = self.servers.iter().find(|it| covers(place, it.place));
        server.ok_or_else(|| format!("there is no {place}"))
    }

    pub(crate) fn members(&self) -> impl Iterator<Item = &Server> {
        self.servers.iter().filter(|it| it.store().is_none())
    }

    pub(crate) fn pd_endpoints(&self) -> Vec<String> {
        self.members().map(|it| it.inspected().instance.address.clone()).collect()
    }

    /// The servers of each host; no list is empty.
    pub(super) fn by_host(&self) -> Vec<Vec<&Server>> {
        self.grouped(|it| it.inspected().shell.login.clone())
    }

    pub(super) fn grouped<K: PartialEq>(&self, key: impl Fn(&Server) -> K) -> Vec<Vec<&Server>> {
        let mut groups: Vec<(K, Vec<&Server>)> = Vec::new();
        for server in &self.servers {
            let key = key(server);
            match groups.iter_mut().find(|it| it.0 == key) {
                Some((_, group)) => group.push(server),
                None => groups.push((key, vec![server])),
            }
        }
        groups.into_iter().map(|it| it.1).collect()
    }

    /// Returns true if every store has a zone.
    pub(super) fn has_zones(&self) -> bool {
        self.servers.iter().all(|it| it.store().is_none() || it.zone.is_some())
    }
}
