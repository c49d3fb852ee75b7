//! Aimed faults: whether they were requested, and whether the cluster has their victims.

use super::{parsed, store_ids::names_a_store};
use crate::{
    Plan, PlanError,
    config::{ClusterShape, Config, DiskMode, NetworkMode},
};
use nemesis::{Fault, FaultSpec, NetworkPlace, Scheduled, Server, Verb, Who};

impl Plan {
    /// The servers of a cluster that the tester starts, with the numbers by which the plan names
    /// them. Their places count the stores in the order of starting.
    pub fn own_servers(&self) -> Vec<Server> {
        let mut all = servers(&self.config.cluster, self.config.cluster.zones);
        let stores = all.iter_mut().filter(|server| server.store().is_some());
        for (server, id) in stores.zip(self.store_ids()) {
            server.number = *id;
        }
        all
    }

    /// Warnings of aimed faults that an edit has resized, or whose size is easily misread.
    pub(crate) fn aim_warnings(&self) -> Vec<String> {
        let warning = |spec: FaultSpec| {
            let name = spec.name;
            let is_resized = |Scheduled { fault, .. }: &Scheduled| {
                fault.name == name && spec.sized(*fault) != *fault
            };
            let index = self.faults.iter().position(is_resized)?;
            Some(format!("faults[{index}].with overrides the size in the name {name}"))
        };
        let mild = |spec: FaultSpec| {
            let Verb::CpuPressure { percent: kept @ 51.. } = spec.fault.action else { return None };
            let (name, rest) = (spec.name, 100 - kept);
            Some(format!(
                "{name} leaves the store {kept}% of its CPU time; ={rest}% takes that much"
            ))
        };
        let aimed = self.configured_specs().into_iter().filter(FaultSpec::is_aimed);
        aimed.filter_map(|it| warning(it).or_else(|| mild(it))).collect()
    }

    /// What the configured names stand for.
    pub(crate) fn configured_specs(&self) -> Vec<FaultSpec> {
        parsed(&self.config.nemesis.faults, &self.config.target).unwrap_or_default().specs
    }

    /// Returns true if a fault has an aim that is not among the configured names, which the user
    /// confirms. Only the tester's own stores have stalls and the standard test.
    pub(super) fn is_unrequested(&self, fault: &Fault, configured: &[FaultSpec]) -> bool {
        fault.has_aim()
            && !fault.is_stall()
            && !(fault.awaits_service() && self.is_standard_test())
            && configured.iter().all(|spec| spec.name != fault.name)
    }

    /// Replaces each fault that a survey has excluded from a mix, such as `kill-zone`, by its basis.
    pub(crate) fn narrow_aims(&mut self) {
        let configured = self.configured_specs();
        for index in 0..self.faults.len() {
            let fault = self.faults[index].fault;
            if self.is_unrequested(&fault, &configured) {
                let basis = fault.spec().basis().fault;
                let action = basis.action.with_parameters(fault.action.parameters());
                self.faults[index].fault = Fault {
                    action: action.unwrap_or(basis.action),
                    ..basis.lasting(fault.length_ms)
                };
            }
        }
    }

    /// Rejects zones and aimed faults that the cluster cannot have.
    pub(crate) fn check_aims(&self) -> Result<(), PlanError> {
        let (Config { target, cluster, .. }, named) = (&self.config, self.configured_specs());
        let reject = |why: String| Err(PlanError::Config(why));
        if self.config.cluster.zones > 0 && !target.is_started_here() {
            return reject("--zones needs --target binaries or embedded".into());
        }
        if self.config.cluster.zones > cluster.stores.min(26) {
            return reject("--zones must be at most 26, and at most --stores".into());
        }
        for (index, Scheduled { fault, .. }) in self.faults.iter().enumerate() {
            if self.is_unrequested(fault, &named) {
                let name = fault.name;
                return reject(format!("faults[{index}]: {name} is not in config.nemesis.faults"));
            }
        }
        let servers = self.own_servers();
        named
            .iter()
            .try_for_each(|it| self.config.check_aim_among(it, &servers, !self.awaits_store_ids()))
    }
}

impl Config {
    /// Rejects a user's fault whose victim or size this cluster, with this many zones, cannot have.
    pub fn check_aim(&self, spec: &FaultSpec, zones: u32) -> Result<(), PlanError> {
        let knows_ids = !self.target.capabilities().real_tikv;
        self.check_aim_among(spec, &servers(&self.cluster, zones), knows_ids)
    }

    fn check_aim_among(
        &self,
        spec: &FaultSpec,
        servers: &[Server],
        knows_ids: bool,
    ) -> Result<(), PlanError> {
        let is_known = !self.target.capabilities().shared
            && spec != spec.basis()
            && (knows_ids || !names_a_store(&spec.fault));
        let absent = || spec.fault.check(servers).err().filter(|_| is_known);
        self.obstacle(&spec.fault).map(String::from).or_else(absent).map_or(Ok(()), |why| {
            Err(PlanError::Config(format!("nemesis {} cannot be used here: {why}", spec.name)))
        })
    }

    fn obstacle(&self, fault: &Fault) -> Option<&'static str> {
        let Self { target, cluster, .. } = self;
        let clients_use_proxy =
            target.capabilities().proxied_clients && cluster.network != NetworkMode::Namespaces;
        let has_fuse = target.is_started_here() && cluster.disk_faults != DiskMode::System;
        match (fault.action, target.capabilities().virtual_time) {
            (Verb::Loss { .. } | Verb::SlowNetwork { .. }, true)
                if fault.ends().any(Who::is_pd) =>
            {
                Some("a simulation loses and throttles only messages between stores: use test")
            }
            (Verb::Isolate, false) if !clients_use_proxy => Some(
                "cutting clients off needs --target binaries and --network proxy: use partition",
            ),
            (Verb::DiskDelay { .. }, false) if !has_fuse => Some(
                "a delay needs FUSE under a cluster that the tester starts: use a factor such as 10x",
            ),
            _ => None,
        }
    }
}

fn servers(shape: &ClusterShape, zones: u32) -> Vec<Server> {
    let mut all = Server::all(shape.pds, 1..=shape.stores.into());
    // A single PD is in no zone, or that zone's faults would stop the cluster.
    for server in all.iter_mut().filter(|it| it.place != NetworkPlace::Pd) {
        let zone = (server.number - 1).checked_rem(zones.into());
        server.zone = zone.and_then(|it| ('a'..='z').nth(it as usize)).map(String::from);
    }
    all
}

#[cfg(test)]
mod tests;
