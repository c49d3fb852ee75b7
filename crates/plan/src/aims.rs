//! A plan's faults as values, and whether the cluster has their victims.
//!
//! The field `schedule` is their released form, which has no room for most victims. Those are in a
//! list of their own, `aims`. It names each fault by its `draw`, which shrinking and retiming keep.

mod compat;

use crate::{
    Plan, PlanError,
    config::{ClusterShape, Config, DiskMode, NetworkMode},
    faults::parsed,
    named_faults::NamedFault,
    store_ids::names_a_store,
};
use nemesis::{Deck, Fault, FaultSpec, NetworkPlace, Scheduled, Server, Verb, Who};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The victim and size of one fault of the schedule.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct ListedAim {
    /// The fault's `draw` in the schedule.
    draw: u32,
    /// Its name in `config.nemesis.faults`, such as `kill@leader`.
    fault: String,
}

impl Plan {
    /// The faults of the field `schedule`.
    pub(crate) fn faults_of_schedule(&self) -> Vec<Scheduled> {
        // Copies of an entry have the same draw, and take its aims in order.
        let mut listed: BTreeMap<u32, VecDeque<&str>> = BTreeMap::new();
        for ListedAim { draw, fault } in &self.aims {
            listed.entry(*draw).or_default().push_back(fault);
        }
        let faults = self.schedule.iter().map(|stored| {
            let aim = listed.get_mut(&stored.draw).and_then(|names| {
                let spec =
                    FaultSpec::named(names.front()?).filter(|it| !it.fault.is_stored_by_name())?;
                (spec.fault.stored_kind() == stored.kind).then(|| names.rotate_left(1))?;
                Some(spec)
            });
            let mut it = Scheduled::of_stored(stored, aim.as_ref().unwrap_or(stored.kind.spec()));
            let mut names = self.config.nemesis.faults.iter();
            it.fault.is_unnamed =
                it.fault.is_stall() && names.all(|own| own.trim() != it.fault.name);
            it
        });
        faults.collect()
    }

    /// Replaces the schedule.
    pub fn set_faults(&mut self, faults: &[Scheduled]) {
        let (named, faults): (Vec<Scheduled>, Vec<_>) =
            faults.iter().partition(|it| it.fault.is_stored_by_name());
        self.named_faults = named.iter().map(NamedFault::of).collect();
        self.schedule = faults.iter().map(Scheduled::stored).collect();
        let both = || faults.iter().zip(&self.schedule);
        // A fault without an entry could be taken for another of its kind.
        let kinds: BTreeSet<_> =
            both().filter(|it| it.0.fault.has_aim()).map(|it| it.1.kind).collect();
        let listed =
            both().filter(|it| kinds.contains(&it.1.kind) || self.liveness.has_service_bounds());
        self.aims = listed
            .map(|(it, _)| ListedAim { draw: it.draw, fault: it.fault.name.into() })
            .collect();
    }

    /// Changes the sizes or lengths of faults, each of which comes with its index.
    pub fn edit_faults(&mut self, mut edit: impl FnMut(usize, &mut Fault)) {
        let faults = self.faults();
        self.schedule.clear();
        self.named_faults.clear();
        for (index, mut it) in faults.into_iter().enumerate() {
            edit(index, &mut it.fault);
            if it.fault.is_stored_by_name() {
                self.named_faults.push(NamedFault::of(&it));
            } else {
                self.schedule.push(it.stored());
            }
        }
    }

    /// The plan without its stalls.
    #[must_use]
    pub fn without_stalls(&self) -> Self {
        self.without_faults(Fault::is_stall)
    }

    /// The plan without some faults of its schedule.
    #[must_use]
    pub fn without_faults(&self, is_dropped: impl Fn(&Fault) -> bool) -> Self {
        let (mut plan, mut faults, mut overlaps) = (self.clone(), self.faults(), true);
        // A fault that overlapped only those now waits for the earlier ones in their place.
        faults.retain_mut(|it| {
            it.overlaps &= overlaps;
            overlaps = it.overlaps || !is_dropped(&it.fault);
            !is_dropped(&it.fault)
        });
        plan.set_faults(&faults);
        plan
    }

    /// Returns true if the schedule has such a fault.
    pub fn has_fault(&self, is_it: impl Fn(&Fault) -> bool) -> bool {
        self.faults().iter().any(|it| is_it(&it.fault))
    }

    /// Returns true if a fault lasts until a region serves. Only `aims` can name such a fault.
    pub(crate) fn awaits_service(&self) -> bool {
        let mut own = FaultSpec::all().iter().filter(|it| it.fault.awaits_service());
        own.any(|spec| self.aims.iter().any(|it| it.fault == spec.name))
    }

    /// Returns true if a fault can affect PD, and so its timestamps.
    pub fn affects_pd(&self) -> bool {
        self.has_fault(Fault::risks_timestamps)
    }

    /// The servers of a cluster that the tester starts, with the numbers by which the plan names
    /// them. Their places count the stores in the order of starting.
    pub fn own_servers(&self) -> Vec<Server> {
        let mut all = servers(&self.config.cluster, self.zones);
        let stores = all.iter_mut().filter(|server| server.store().is_some());
        for (server, id) in stores.zip(self.store_ids()) {
            server.number = *id;
        }
        all
    }

    /// Warnings of aimed faults that an edit of the schedule has lost or resized, or whose size is
    /// easily misread.
    pub(crate) fn aim_warnings(&self) -> Vec<String> {
        let faults = self.faults();
        let warning = |spec: FaultSpec| {
            let name = spec.name;
            let mut own = faults.iter().enumerate().filter(|it| it.1.fault.name == name).peekable();
            if own.peek().is_some() {
                let (at, _) = own.find(|(_, it)| spec.sized(it.fault) != it.fault)?;
                Some(format!("schedule[{at}].what overrides the size in the name {name}"))
            } else if self.aims.iter().any(|it| it.fault == name) {
                Some(format!("no fault has a draw that aims lists for {name}, so it is not tested"))
            } else {
                None
            }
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

    /// The faults that `aims` may list: those that are named, and the standard test's own.
    fn allowed_aims(&self) -> Vec<FaultSpec> {
        let own = FaultSpec::all()
            .iter()
            .filter(|it| it.fault.awaits_service() && self.is_standard_test());
        own.copied().chain(self.configured_specs()).collect()
    }

    /// Gives the faults of a file without `aims` the configured names in turn.
    pub(crate) fn deal_aims(&mut self) {
        if !self.aims.is_empty() {
            return;
        }
        let mut named = self.configured_specs();
        named.retain(|it| !it.fault.is_stored_by_name());
        let groups =
            named.chunk_by(|a, b| a.basis() == b.basis()).filter(|it| it[0] != *it[0].basis());
        let mut turns: BTreeMap<_, _> =
            groups.map(|it| (it[0].fault.stored_kind(), it.iter().cycle())).collect();
        for (mut it, stored) in self.faults_of_schedule().into_iter().zip(&mut self.schedule) {
            let Some(spec) = turns.get_mut(&stored.kind).and_then(Iterator::next) else { continue };
            it.fault = spec.sized(it.fault);
            *stored = it.stored();
            self.aims.push(ListedAim { draw: it.draw, fault: spec.name.into() });
        }
    }

    /// Takes the aim from faults whose name is no longer configured.
    pub(crate) fn narrow_aims(&mut self) {
        let named = self.allowed_aims();
        for listed in &mut self.aims {
            if let Some(basis) = listed.unconfigured(&named) {
                listed.fault = basis.name.into();
            }
        }
    }

    /// Rejects zones and aimed faults that the cluster cannot have.
    pub(crate) fn check_aims(&self) -> Result<(), PlanError> {
        let (Config { target, cluster, .. }, named) = (&self.config, self.configured_specs());
        let reject = |why: String| Err(PlanError::Config(why));
        if self.zones > 0 && !target.is_started_here() {
            return reject("--zones needs --target binaries or embedded".into());
        }
        if self.zones > cluster.stores.min(26) {
            return reject("--zones must be at most 26, and at most --stores".into());
        }
        // The user confirms the configured names.
        let allowed = self.allowed_aims();
        for (index, it) in self.aims.iter().enumerate() {
            if it.unconfigured(&allowed).is_some() || Deck::parse(&[&it.fault]).is_err() {
                return reject(format!(
                    "aims[{index}]: {:?} is not in config.nemesis.faults",
                    it.fault
                ));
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

impl ListedAim {
    /// Returns its basis if it is aimed, and not among these. Stalls need no consent, because only the
    /// tester's own stores have them.
    fn unconfigured(&self, named: &[FaultSpec]) -> Option<&'static FaultSpec> {
        let spec = FaultSpec::named(&self.fault)
            .filter(|it| !named.contains(it) && !it.fault.is_stall())?;
        Some(spec.basis()).filter(|it| **it != spec)
    }
}

#[cfg(test)]
mod tests;
