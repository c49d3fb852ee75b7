//! Which faults of a schedule are aimed, and whether the target allows them.
//!
//! Released programs match [`FaultKind`] and [`nemesis::PlannedFault`] exhaustively, so the aims are
//! a list of their own. It names each fault by its `draw`, which shrinking and retiming keep.

use crate::{
    Plan, PlanError,
    config::{Config, DiskMode, NetworkMode},
};
use nemesis::{AimedFault, Aims, FaultKind, Faults, NetworkPlace, Server};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};

/// The victim and size of one fault of the schedule.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct ListedAim {
    /// The fault's `draw` in the schedule.
    pub(crate) draw: u32,
    /// Its name in `config.nemesis.faults`, such as `kill@leader`.
    pub(crate) fault: String,
}

/// The names that the faults of a kind take in turn.
pub(crate) fn names_of(kind: FaultKind, config: &Config) -> Vec<&str> {
    let named = config.nemesis.faults.iter().map(|it| it.trim());
    let has = |name: &str| named.clone().any(|it| it == name);
    let is_mixed = |name| has("mix") && !has(&Faults::exclusion(name));
    let is_possible = |name| match name {
        Faults::DELETE_POD => config.target.has_pods(),
        _ => config.target.has_topology(),
    };
    let domains = Faults::SHORTHANDS
        .iter()
        .copied()
        .filter(|it| kind == FaultKind::KillOne && (has(it) || is_possible(*it) && is_mixed(*it)));
    let aimed = named.clone().filter(|it| it.contains('@') && FaultKind::named(it) == Some(kind));
    domains.chain(aimed).chain(Some(kind.name()).filter(|it| has(it) || is_mixed(it))).collect()
}

impl Plan {
    /// The aimed faults of the schedule.
    pub fn aims(&self) -> Aims {
        // Copies of an entry have the same draw, and take its aims in order.
        let mut listed: BTreeMap<u32, VecDeque<&str>> = BTreeMap::new();
        for ListedAim { draw, fault } in &self.aims {
            listed.entry(*draw).or_default().push_back(fault);
        }
        let aims = self.schedule.iter().enumerate().filter_map(|(index, fault)| {
            let names = listed.get_mut(&fault.draw)?;
            let name = *names.front()?;
            let aim = name.parse::<AimedFault>().ok();
            let kind = aim.as_ref().map(AimedFault::kind).or(FaultKind::named(name));
            kind.filter(|it| *it == fault.kind)?;
            names.rotate_left(1);
            Some((index, aim?))
        });
        aims.collect()
    }

    /// Returns true if a fault can affect PD, and so its timestamps.
    pub fn affects_pd(&self) -> bool {
        self.schedule.iter().any(|it| it.kind.hurts_timestamps())
            || self.aims().values().any(|it| it.kind_on_pd().is_some())
    }

    /// The servers of a cluster that the tester starts. Stores have their numbers for ids.
    pub fn own_servers(&self) -> Vec<Server> {
        let shape = &self.config.cluster;
        let member = |it| if shape.pds == 1 { NetworkPlace::Pd } else { NetworkPlace::Member(it) };
        let stores = (1..=shape.stores.into()).map(NetworkPlace::Store);
        let mut all: Vec<_> = (1..=shape.pds).map(member).chain(stores).map(Server::new).collect();
        // A single PD is in no zone, or that zone's faults would stop the cluster.
        for server in all.iter_mut().filter(|it| it.place != NetworkPlace::Pd) {
            let zone = (server.number - 1).checked_rem(self.zones.into());
            server.zone = zone.and_then(|it| ('a'..='z').nth(it as usize)).map(String::from);
        }
        all
    }

    /// Gives the faults their names in turn, unless the plan lists aims. Earlier releases did so
    /// during the run, so this also migrates their plans.
    pub(crate) fn deal_aims(&mut self) {
        if !self.aims.is_empty() {
            return;
        }
        let all = FaultKind::ALL.into_iter().map(|kind| (kind, names_of(kind, &self.config)));
        let aimed = all.filter(|(kind, names)| *names != [kind.name()]);
        let mut turns: BTreeMap<_, _> = aimed.map(|it| (it.0, it.1.into_iter().cycle())).collect();
        for fault in &mut self.schedule {
            let Some(name) = turns.get_mut(&fault.kind).and_then(Iterator::next) else { continue };
            fault.what = name.parse().map_or(fault.what, |it: AimedFault| it.sized(fault.what));
            self.aims.push(ListedAim { draw: fault.draw, fault: name.into() });
        }
    }

    /// Takes the aim from faults whose name is no longer configured.
    pub(crate) fn narrow_aims(&mut self) {
        for listed in &mut self.aims {
            if let Some(kind) = listed.unconfigured(&self.config) {
                listed.fault = kind.name().into();
            }
        }
    }

    /// Rejects zones and aimed faults that the cluster cannot have.
    pub(crate) fn check_aims(&self) -> Result<(), PlanError> {
        let Config { target, cluster, nemesis, .. } = &self.config;
        let reject = |why: String| Err(PlanError::Config(why));
        if self.zones > 0 && !target.is_started_here() {
            return reject("--zones needs --target binaries or embedded".into());
        }
        if self.zones > cluster.stores.min(26) {
            return reject("--zones must be at most 26, and at most --stores".into());
        }
        // The user confirms the configured names.
        for (index, it) in self.aims.iter().enumerate() {
            if it.unconfigured(&self.config).is_some() || Faults::parse(&[&it.fault]).is_err() {
                return reject(format!(
                    "aims[{index}]: {:?} is not in config.nemesis.faults",
                    it.fault
                ));
            }
        }
        for aim in nemesis.faults.iter().filter_map(|it| it.trim().parse::<AimedFault>().ok()) {
            let is_attached = target.capabilities().shared;
            let absent = || aim.check(&self.own_servers()).err().filter(|_| !is_attached);
            if let Some(why) = self.obstacle(&aim).map(String::from).or_else(absent) {
                return reject(format!("nemesis {} cannot be used here: {why}", aim.text()));
            }
        }
        Ok(())
    }

    /// What keeps an aimed fault from working where its kind does.
    fn obstacle(&self, aim: &AimedFault) -> Option<&'static str> {
        let Config { target, cluster, nemesis, .. } = &self.config;
        let clients_use_proxy =
            target.capabilities().proxied_clients && cluster.network != NetworkMode::Namespaces;
        let has_fuse = target.is_started_here() && cluster.disk_faults != DiskMode::System;
        let is_mixed = aim.text().contains('@') && nemesis.faults.iter().any(|it| it == "mix");
        let obstacles = [
            (
                target.capabilities().virtual_time,
                "a simulation has only the named faults of `jepsen-tikv nemeses`: use test",
            ),
            (is_mixed, "mix chooses its own victims: list the faults instead"),
            (
                aim.cuts_clients() && !clients_use_proxy,
                "cutting clients off needs --target binaries and --network proxy: use partition",
            ),
            (
                aim.disk_delay_ms().is_some() && !has_fuse,
                "a delay needs FUSE under a cluster that the tester starts: use a factor such as 10x",
            ),
        ];
        obstacles.into_iter().find_map(|(applies, why)| applies.then_some(why))
    }
}

impl ListedAim {
    /// Returns its kind if it is aimed, and the configuration does not name it.
    fn unconfigured(&self, config: &Config) -> Option<FaultKind> {
        let kind = self.fault.parse::<AimedFault>().ok()?.kind();
        (!names_of(kind, config).contains(&&*self.fault)).then_some(kind)
    }
}

#[cfg(test)]
mod tests;
