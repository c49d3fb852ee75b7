//! Finds the servers of a store's host or zone, for the kills to which the plan gives such a scope.

use super::{Hosts, server::Server};
use crate::locks::lock;
use nemesis::{FailureDomain, NetworkPlace, StoreId};
use plan::KillScope;
use std::collections::BTreeMap;

/// The most stores that a kill of each scope takes down.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct DomainSizes {
    pub(crate) host: u32,
    pub(crate) zone: u32,
}

impl DomainSizes {
    pub(crate) fn of(self, scope: KillScope) -> u32 {
        match scope {
            KillScope::Host => self.host.max(1),
            KillScope::Zone => self.zone.max(1),
            _ => 1,
        }
    }
}

impl Hosts {
    /// Returns true if every store has a zone.
    pub fn has_zones(&self) -> bool {
        self.servers.iter().all(|it| it.store().is_none() || it.zone.is_some())
    }

    /// Sets the scopes of the next run's kills, by fault.
    pub fn set_kill_scopes(&self, scopes: BTreeMap<usize, KillScope>) {
        *lock(&self.scopes) = scopes;
        lock(&self.domains).clear();
    }

    pub(crate) fn domain_sizes(&self) -> DomainSizes {
        let largest = |scope| {
            let domains = self.servers.iter().filter_map(|it| self.domain_of(it, scope));
            let sizes = domains.map(|(_, all)| all.iter().filter_map(|it| it.store()).count());
            sizes.max().unwrap_or_default() as u32
        };
        DomainSizes { host: largest(KillScope::Host), zone: largest(KillScope::Zone) }
    }

    /// Returns the servers that a fault kills together with a store.
    pub fn failure_domain(&self, fault: usize, store: StoreId) -> Option<FailureDomain> {
        let scope = *lock(&self.scopes).get(&fault)?;
        let victim = self.server(NetworkPlace::Store(store)).ok()?;
        let (name, servers) = self.domain_of(victim, scope)?;
        let (stores, members): (Vec<&Server>, Vec<&Server>) =
            servers.into_iter().partition(|it| it.store().is_some());
        let members: Vec<NetworkPlace> = members.iter().map(|it| it.place).collect();
        let stores = stores.iter().filter_map(|it| it.store()).collect();
        let domain = FailureDomain::new(name, stores, members.first().copied());
        if !members.is_empty() {
            lock(&self.domains).insert(fault, members);
        }
        Some(domain)
    }

    fn domain_of(&self, victim: &Server, scope: KillScope) -> Option<(String, Vec<&Server>)> {
        let mut hosts = self.by_host();
        let name = match scope {
            KillScope::Host => {
                hosts.retain(|host| host.iter().any(|it| it.place == victim.place));
                format!("host {}", victim.host())
            }
            KillScope::Zone => {
                hosts.retain(|host| host.iter().any(|it| it.zone == victim.zone));
                format!("zone {}", victim.zone.as_ref()?)
            }
            _ => return None,
        };
        Some((name, hosts.concat()))
    }
}
