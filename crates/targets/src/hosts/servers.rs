//! The servers of a cluster on hosts, and the faults that are active on them.

use super::{in_parallel, rules::covers, server::Server};
use nemesis::{Disturbance, NetworkPlace, StoreId};
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
};

/// The servers of a cluster on hosts.
#[derive(Debug)]
pub struct Hosts {
    /// PD's members in the order of their numbers, then the stores.
    pub(crate) servers: Vec<Server>,
    /// The disturbance of each fault; `None` if it was rejected.
    pub(super) active: Mutex<BTreeMap<usize, Option<Disturbance>>>,
}

impl Hosts {
    pub(super) fn of(servers: Vec<Server>) -> Self {
        Self { servers, active: Mutex::default() }
    }

    pub(crate) fn server(&self, place: NetworkPlace) -> Result<&Server, String> {
        let server = self.servers.iter().find(|it| covers(place, it.place));
        server.ok_or_else(|| format!("there is no {place}"))
    }

    pub(crate) fn members(&self) -> impl Iterator<Item = &Server> {
        self.servers.iter().filter(|it| it.store().is_none())
    }

    pub(crate) fn pd_endpoints(&self) -> Vec<String> {
        self.members().map(|it| it.inspected.instance.address.clone()).collect()
    }

    /// The servers of each host; no list is empty.
    pub(super) fn by_host(&self) -> Vec<Vec<&Server>> {
        let mut hosts: Vec<Vec<&Server>> = Vec::new();
        for server in &self.servers {
            let shell = &server.inspected.shell;
            match hosts.iter_mut().find(|host| Arc::ptr_eq(&host[0].inspected.shell, shell)) {
                Some(host) => host.push(server),
                None => hosts.push(vec![server]),
            }
        }
        hosts
    }

    /// Acts on stores at the same time. Returns the first error once all are done.
    pub(crate) fn each_store<T: Send>(
        &self,
        stores: &[StoreId],
        act: impl Fn(&Server) -> Result<T, String> + Sync,
    ) -> Result<Vec<T>, String> {
        let act = |store: &StoreId| act(self.server(NetworkPlace::Store(*store))?);
        in_parallel(stores, act).into_iter().collect()
    }
}
