//! Where a cluster's servers are, and what can be done to each. It changes nothing and needs no PD.

use super::{life_cycle::Inspected, topology::Instance};
use nemesis::gate::Step;
use plan::config::SecurityConfig;

/// A list of servers, such as a topology file or the pods of a namespace.
pub trait Inventory: Send + Sync + std::fmt::Debug {
    fn pd_endpoints(&self) -> Vec<String>;

    /// A client's certificates, if the cluster has TLS.
    fn security(&self) -> Result<Option<SecurityConfig>, String>;

    /// Connects to every host, and inspects its servers.
    fn inspect(&self) -> Vec<Host>;

    /// What works if nothing is missing.
    fn abilities(&self) -> &'static [Ability];

    /// The hosts and their servers, for the user's consent.
    fn describe(&self) -> Vec<String>;

    fn describe_kills(&self) -> &'static str;

    /// What it means that PD knows a server that is not listed.
    fn describe_unlisted(&self) -> &'static str {
        "is not in the topology: add it"
    }

    /// How to give a zone to a PD member whose host has no store.
    fn describe_pd_zones(&self) -> &'static str {
        "give its zone under config.labels"
    }

    /// True if the cluster's manager moves the leaders off a store whose pod is deleted.
    fn evicts_leaders(&self) -> bool {
        false
    }

    /// True if something on each host undoes its faults when the tester is gone.
    fn has_watchdogs(&self) -> bool {
        true
    }

    /// Finds out if the cluster's manager replaces a server that is down for long.
    fn can_fail_over(&self) -> Result<bool, String> {
        Ok(false)
    }

    /// Fails if this step would do so now, or if the manager would not bring its victims back.
    fn check_return(&self, _step: &Step) -> Result<(), String> {
        Ok(())
    }
}

/// Something that may be impossible for a server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ability {
    Pause,
    Kill,
    DeletePod,
    Network,
    Disk,
    Log,
}

/// One host.
#[derive(Debug)]
pub struct Host {
    pub name: String,
    pub servers: Vec<(Instance, Result<Inspected, String>)>,
}

impl Ability {
    pub fn name(self) -> &'static str {
        match self {
            Self::Pause => "pause",
            Self::Kill => "kill",
            Self::DeletePod => "delete-pod",
            Self::Network => "network",
            Self::Disk => "disk",
            Self::Log => "log",
        }
    }
}

impl Inspected {
    /// Empty if there is no such fact.
    pub(crate) fn fact(&self, key: &str) -> &str {
        self.facts.get(key).unwrap_or_default()
    }

    pub fn name(&self) -> String {
        self.facts.get("pod").map_or_else(|| self.instance.name(), String::from)
    }

    /// Returns the reason why the server lacks an ability.
    pub(crate) fn lacks(&self, ability: Ability) -> Option<&str> {
        self.facts.get(&format!("no-{}", ability.name()))
    }
}

/// Returns true for a store that was scaled in and is gone.
pub fn is_removed((instance, inspected): &(Instance, Result<Inspected, String>)) -> bool {
    instance.is_offline && inspected.is_err()
}
