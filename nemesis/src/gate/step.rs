//! The steps of faults and the outages of servers, as the gate sees them.

use crate::{Disturbance, NetworkPlace, Scope, StoreId, disturbance::down::Down};

/// What a step does to its victims.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Harm {
    /// Their processes are paused.
    Paused,
    /// Their processes end, and have to be started again.
    Killed,
    /// Their disks hang.
    Hung,
    /// They run on with a fault, for example of their network.
    Impaired,
}

/// One change that a fault makes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// The fault's index in its schedule.
    pub fault: usize,
    /// What it does.
    pub harm: Harm,
    /// The servers that it hits. A request to PD has none.
    pub victims: Vec<NetworkPlace>,
}

/// How an outage is known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Evidence {
    /// The server's process or port shows it.
    Direct,
    /// PD reports it, which a network or disk fault can cause too.
    Reported,
    /// PD does not respond, so that any server may be down.
    Missing,
}

/// A server that is down.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outage {
    /// The server. A member that faults cannot reach is [`NetworkPlace::Pd`].
    pub server: NetworkPlace,
    /// How it is known.
    pub evidence: Evidence,
    /// Its name, address and state, for the user.
    pub sentence: String,
}

impl Outage {
    /// The outage of a server.
    pub fn new(server: NetworkPlace, evidence: Evidence, sentence: String) -> Self {
        Self { server, evidence, sentence }
    }

    /// Returns true for a store, and false for PD.
    pub(crate) fn is_of_store(&self) -> bool {
        is_store(self.server)
    }
}

fn is_store(place: NetworkPlace) -> bool {
    matches!(place, NetworkPlace::Store(_))
}

impl Step {
    /// A request to PD, such as a split.
    pub fn request(fault: usize) -> Self {
        Self::on_stores(fault, Harm::Impaired, &[])
    }

    /// A step that hits stores.
    pub fn on_stores(fault: usize, harm: Harm, stores: &[StoreId]) -> Self {
        Self { fault, harm, victims: stores.iter().copied().map(NetworkPlace::Store).collect() }
    }

    pub(crate) fn disturbing(fault: usize, what: &Disturbance, scope: Option<&Scope>) -> Self {
        let (harm, mut victims) = match what {
            Disturbance::PdPaused(place) => (Harm::Paused, vec![*place]),
            Disturbance::PdKilled(place) => (Harm::Killed, vec![*place]),
            Disturbance::HungDisk { place } => (Harm::Hung, vec![*place]),
            Disturbance::SlowDisk { place, .. } => (Harm::Impaired, vec![*place]),
            Disturbance::Cut(cuts) => {
                let links = cuts.iter().map(|it| [it.0, it.1]);
                let of_servers = links.filter(|it| !it.contains(&NetworkPlace::Client));
                (Harm::Impaired, of_servers.flatten().collect())
            }
            _ => (Harm::Impaired, scope.map_or_default(|it| it.others.clone())),
        };
        victims.extend(scope.iter().flat_map(|it| &it.victims));
        victims.sort_unstable();
        victims.dedup();
        Self { fault, harm, victims }
    }

    /// Returns true if a member of PD is among its victims.
    pub fn hits_pd(&self) -> bool {
        !self.victims.iter().copied().all(is_store)
    }

    pub(super) fn hits(&self, server: NetworkPlace) -> bool {
        let has = |place| self.victims.contains(&place);
        has(server) || !is_store(server) && has(NetworkPlace::Pd)
    }

    pub(super) fn takes_down(&self) -> bool {
        matches!(self.harm, Harm::Paused | Harm::Killed)
    }

    pub(super) fn stops_pd(&self) -> bool {
        self.harm != Harm::Impaired && self.hits_pd()
    }

    pub(super) fn explains(&self, outage: &Outage) -> bool {
        self.hits(outage.server) && (self.takes_down() || outage.evidence == Evidence::Reported)
    }
}

impl Down {
    pub(crate) fn harm(self) -> Harm {
        if self == Self::Paused { Harm::Paused } else { Harm::Killed }
    }
}
