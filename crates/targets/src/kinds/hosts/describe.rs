//! Describes the hosts of a target to the user: before consent, and for `target-check`.

use super::{
    Hosts,
    inventory::{Ability, Host, is_removed},
    inventory_of,
};
use crate::{
    UnderTestError,
    remote::{kubernetes::failover, shell::LEASE},
};
use nemesis::{Capability, Family, Fault, Verb};
use plan::config::AttachConfig;

/// What works on one host.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HostCheck {
    /// The host's name in the topology.
    pub host: String,
    /// Its servers and what works for all of them; `None` if no server was found.
    pub works: Option<String>,
    /// What does not work, each with the missing privilege or program.
    pub missing: Vec<(&'static str, String)>,
    /// The reasons why the host or a server was not reached.
    pub failures: Vec<String>,
}

/// Inspects each host of a target, and changes nothing. A target without a topology has none.
pub fn check(attach: &AttachConfig) -> Result<Vec<HostCheck>, UnderTestError> {
    let Some(inventory) = inventory_of(attach)? else { return Ok(Vec::new()) };
    let mut hosts = inventory.inspect();
    for host in &mut hosts {
        for (instance, _) in host.servers.extract_if(.., |it| is_removed(it)) {
            let address = instance.address;
            text::note(format_args!("note: skipping {address}, which is marked offline"));
        }
    }
    hosts.retain(|host| !host.servers.is_empty());
    Ok(hosts.into_iter().map(|it| check_host(it, inventory.abilities())).collect())
}

fn check_host(Host { name: host, servers }: Host, abilities: &[Ability]) -> HostCheck {
    let found: Vec<_> = servers.iter().filter_map(|(_, it)| it.as_ref().ok()).collect();
    let (mut works, mut missing) = (Vec::new(), Vec::new());
    for &ability in abilities {
        match found.iter().find_map(|it| Some((it.name(), it.lacks(ability)?))) {
            Some((server, why)) => missing.push((ability.name(), format!("{server}: {why}"))),
            None => works.push(ability.name()),
        }
    }
    let failures = servers.iter().filter_map(|(_, it)| it.as_ref().err());
    let prefix = format!("{host}: ");
    let mut failures: Vec<String> =
        failures.map(|why| why.strip_prefix(&prefix).unwrap_or(why).into()).collect();
    failures.dedup();
    let names: Vec<String> = found.iter().map(|it| it.name()).collect();
    let works = (!found.is_empty()).then(|| format!("{}: {}", names.join(", "), works.join(", ")));
    HostCheck { host, works, missing, failures }
}

/// What a survey found in a cluster's inventory.
#[derive(Debug, Clone)]
pub struct HostSurvey {
    /// The lines that list the hosts and their servers.
    pub description: Vec<String>,
    /// The line that says how servers are killed.
    pub kills: &'static str,
    /// True if the cluster's manager moves the leaders off a store whose pod is deleted.
    pub evicts_leaders: bool,
    /// True if something on each host undoes its faults when the tester is gone.
    pub has_watchdogs: bool,
    /// True if the cluster's manager replaces a server that is down for long, or why that is unknown.
    pub can_fail_over: Result<bool, String>,
}

impl HostSurvey {
    pub(crate) fn of(hosts: &Hosts) -> Self {
        let inventory = &hosts.inventory;
        Self {
            description: inventory.describe(),
            kills: inventory.describe_kills(),
            evicts_leaders: inventory.evicts_leaders(),
            has_watchdogs: inventory.has_watchdogs(),
            can_fail_over: inventory.can_fail_over(),
        }
    }

    /// Rejects faults that are too long for the cluster's manager.
    pub fn reject_outage(&self, length_ms: u64) -> Result<(), UnderTestError> {
        failover::reject_outage(&self.can_fail_over, length_ms).map_err(UnderTestError::Unsuited)
    }

    /// Lists the hosts, and says what these faults do there.
    pub fn describe(&self, faults: &[Fault]) -> Vec<String> {
        let mut lines = self.description.clone();
        let has = |is_it: fn(&Fault) -> bool| faults.iter().any(is_it);
        let effects = [
            (
                has(|it| it.action == Verb::Pause || it.requires(Capability::Pause)),
                "will pause servers with SIGSTOP",
            ),
            (
                has(|it| it.action.general_form() == Verb::Kill || it.requires(Capability::Kill)),
                self.kills,
            ),
            (
                has(|it| it.family() == Family::Network),
                "will drop packets between the servers' ports, in nftables tables of its own",
            ),
            (
                has(|it| it.family() == Family::Disk),
                "will throttle servers' I/O, which can stall other programs on the same file system",
            ),
        ];
        let effects: Vec<_> =
            effects.into_iter().filter_map(|(has, it)| has.then_some(it)).collect();
        lines.extend(effects.iter().map(ToString::to_string));
        if has(|it| it.action == Verb::DeletePod && !it.victim.is_pd()) && self.evicts_leaders {
            lines.push(
            "tidb-operator moves leaders off a deleted store first: delete-pod tests a handover, \
             and kill a failover"
                .into(),
        );
        }
        lines.extend((!effects.is_empty() && self.has_watchdogs).then(|| {
            format!("each host undoes its faults {} s after it loses the tester", LEASE.as_secs())
        }));
        lines
    }
}
