//! Describes the hosts of a target to the user: before consent, and for `target-check`.

use super::{
    inventory::{self, Ability, Host},
    topology::{Instance, Topology},
};
use crate::{UnderTestError, host_shell::LEASE};
use nemesis::{Capability, FaultKind};
use plan::config::AttachConfig;

/// What works on one host.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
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
    Ok(inventory::take(attach)?.into_iter().map(check_host).collect())
}

fn check_host(Host { name: host, servers }: Host) -> HostCheck {
    let found: Vec<_> = servers.iter().filter_map(|(_, it)| it.as_ref().ok()).collect();
    let (mut works, mut missing) = (vec!["pause"], Vec::new());
    for ability in Ability::ALL {
        match found.iter().find_map(|it| Some((name(&it.instance), it.lacks(ability)?))) {
            Some((server, why)) => missing.push((ability.name(), format!("{server}: {why}"))),
            None => works.push(ability.name()),
        }
    }
    let failures = servers.iter().filter_map(|(_, it)| it.as_ref().err());
    let prefix = format!("{host}: ");
    let mut failures: Vec<String> =
        failures.map(|why| why.strip_prefix(&prefix).unwrap_or(why).into()).collect();
    failures.dedup();
    let names: Vec<String> = found.iter().map(|it| name(&it.instance)).collect();
    let works = (!found.is_empty()).then(|| format!("{}: {}", names.join(", "), works.join(", ")));
    HostCheck { host, works, missing, failures }
}

fn name(instance: &Instance) -> String {
    format!("{}-{}", instance.role.name(), instance.port)
}

/// The hosts of a target, and what faults of these kinds do there.
pub fn consent(attach: &AttachConfig, kinds: &[FaultKind]) -> Result<Vec<String>, UnderTestError> {
    let Some(source) = attach.topology() else { return Ok(Vec::new()) };
    let topology = Topology::read(&source)?;
    let user = topology.user.as_ref().map_or_else(String::new, |user| format!(" as {user}"));
    let mut lines = vec![format!("will log in to these hosts{user}, and use sudo where it can:")];
    lines.extend(topology.by_host().iter().map(|servers| {
        let names: Vec<String> = servers.iter().map(|it| name(it)).collect();
        format!("  {}: {}", servers[0].login.0, names.join(", "))
    }));
    let has = |is_it: fn(FaultKind) -> bool| kinds.iter().any(|kind| is_it(*kind));
    let effects = [
        (
            has(|it| {
                it.requires(Capability::Pause)
                    || matches!(it, FaultKind::PausePd | FaultKind::PausePdLeader)
            }),
            "will pause servers with SIGSTOP",
        ),
        (
            has(|it| it.kills() || matches!(it, FaultKind::KillPd | FaultKind::KillPdLeader)),
            "will kill servers with SIGKILL, stop their systemd units, and start them again",
        ),
        (
            has(|it| it == FaultKind::KillOne),
            "kill-host and kill-zone also kill the PD members there",
        ),
        (
            has(FaultKind::hurts_network),
            "will drop packets between the servers' ports, in nftables tables of its own",
        ),
        (
            has(FaultKind::hurts_disks),
            "will throttle servers' I/O, which can stall other programs on the same file system",
        ),
    ];
    let effects: Vec<_> = effects.into_iter().filter_map(|(has, it)| has.then_some(it)).collect();
    lines.extend(effects.iter().map(ToString::to_string));
    lines.extend((!effects.is_empty()).then(|| {
        format!("each host undoes its faults {} s after it loses the tester", LEASE.as_secs())
    }));
    Ok(lines)
}
