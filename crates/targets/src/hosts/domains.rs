//! Widens `kill-one` to a whole host or zone, for `kill-host` and `kill-zone`.

use super::{Hosts, server::Server};
use crate::locks::lock;
use nemesis::{FailureDomain, FaultKind, Faults, NetworkPlace, StoreId};

/// The servers that are killed together with a store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    Store,
    Host,
    Zone,
}

impl Scope {
    /// The scopes that a run's faults ask for, which its kills take in turn.
    pub fn of(faults: &[String], has_zones: bool) -> Vec<Self> {
        let has = |name: &str| faults.iter().any(|it| it == name);
        let wanted = |name: &str| has(name) || has("mix") && !has(&Faults::exclusion(name));
        let scopes = [
            (Self::Host, wanted(Faults::KILL_HOST)),
            (Self::Zone, wanted(Faults::KILL_ZONE) && has_zones),
            (Self::Store, wanted(FaultKind::KillOne.name())),
        ];
        scopes.into_iter().filter_map(|(scope, is_wanted)| is_wanted.then_some(scope)).collect()
    }
}

impl Hosts {
    /// Returns true if every store has a zone.
    pub fn has_zones(&self) -> bool {
        self.servers.iter().all(|it| it.store().is_none() || it.zone.is_some())
    }

    /// Returns the servers that a fault kills together with a store.
    pub fn failure_domain(&self, fault: usize, store: StoreId) -> Option<FailureDomain> {
        let scope = {
            let mut scopes = lock(&self.scopes);
            let scope = *scopes.first()?;
            scopes.rotate_left(1);
            scope
        };
        let victim = self.server(NetworkPlace::Store(store)).ok()?;
        let mut hosts = self.by_host();
        let name = match scope {
            Scope::Store => return None,
            Scope::Host => {
                hosts.retain(|host| host.iter().any(|it| it.place == victim.place));
                format!("host {}", victim.host())
            }
            Scope::Zone => {
                hosts.retain(|host| host.iter().any(|it| it.zone == victim.zone));
                format!("zone {}", victim.zone.as_ref()?)
            }
        };
        let (stores, members): (Vec<&Server>, Vec<&Server>) =
            hosts.into_iter().flatten().partition(|it| it.store().is_some());
        let members: Vec<NetworkPlace> = members.iter().map(|it| it.place).collect();
        let stores = stores.iter().filter_map(|it| it.store()).collect();
        let domain = FailureDomain::new(name, stores, members.first().copied());
        if !members.is_empty() {
            lock(&self.domains).insert(fault, members);
        }
        Some(domain)
    }
}

#[cfg(test)]
mod tests {
    use super::{Scope::*, *};

    #[test]
    fn mix_has_every_scope_that_is_possible_and_not_excluded() {
        let of = |names: &str, has_zones| {
            Scope::of(&names.split(',').map(String::from).collect::<Vec<_>>(), has_zones)
        };
        assert_eq!(of("mix", true), [Host, Zone, Store]);
        assert_eq!(of("mix,no-kill-host", false), [Store]);
        assert_eq!(of("kill-zone,pause-one", true), [Zone]);
    }
}
