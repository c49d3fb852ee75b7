//! The faults of a plan: which of them the target allows, and what the cluster needs for them.

use crate::{
    Plan, PlanError, aims, clock_drift,
    config::{
        ClientName, ClusterShape, Config, DiskMode, GroupsNeeded, NetworkMode, OperationName,
        OperationWeights, TargetConfig, TransactionMode, WorkloadConfig,
    },
    scenario::{ScenarioConfig, ScenarioName},
    standard,
};
use nemesis::{
    AimedFault, BendableClocks, Capabilities, Capability, DisksToHurt, FAULTS_MAX, FaultKind,
    Faults, FaultsError, PlannedFault, Possible, Requests, ScheduleConfig, schedule,
};
use std::collections::{BTreeMap, BTreeSet};

impl Plan {
    /// Draws the schedule again for another configuration, and keeps the rest of the plan.
    pub fn redrawn(&self, config: Config) -> Result<Self, PlanError> {
        let is_standard = self.is_standard_test() && config.allows_standard_test();
        let names = config.nemesis.faults.clone();
        let config = if is_standard { standard::without_faults(config) } else { config };
        let Self { tool_version, config, schedule, aims, .. } =
            Self::draw_with(config, self.clock_drift_percent)?;
        let (scenario, branch) = (None, None);
        let mut plan =
            Self { tool_version, config, schedule, aims, scenario, branch, ..self.clone() };
        if is_standard {
            plan.config.nemesis.faults = names;
            plan.deal_standard_faults()?;
        } else if plan.liveness.has_service_bounds() {
            plan.hold_faults()?;
        }
        Ok(plan)
    }

    /// Sets the configured faults to the kinds in the schedule, from which some were removed.
    pub fn name_its_faults(&mut self) {
        let aims = self.aims();
        let name = |(index, fault): (usize, &PlannedFault)| {
            (fault.kind, aims.get(&index).map_or(fault.kind.name(), AimedFault::text))
        };
        let names: BTreeSet<_> = self.schedule.iter().enumerate().map(name).collect();
        let names = names
            .into_iter()
            .map(|it| it.1)
            .chain(self.loses_store().then_some(Faults::LOSE_STORE));
        self.config.nemesis.faults = names.map(Into::into).collect();
        self.narrow_aims();
    }

    /// Warnings for the user before the start, in sentences.
    pub fn warnings(&self) -> Result<Vec<String>, PlanError> {
        let (mut faults, planned) = (self.configured_faults()?, self.planned());
        if self.is_standard_test() {
            faults.kinds.clear();
        }
        // A kind says nothing about the victims of an aimed fault.
        faults
            .kinds
            .retain(|kind| aims::names_of(*kind, &self.config).iter().any(|it| !it.contains('@')));
        let mut warnings = faults.warnings(&possible(&self.config));
        let names = self.config.nemesis.faults.iter().map(|it| it.trim());
        let left_out = names.filter(|it| it.contains('@') && !planned.contains_key(it));
        warnings.extend(
            left_out.map(|it| format!("--time leaves no room for {it}, so it is not tested")),
        );
        if self.config.target.capabilities().build_lacks_failpoints() {
            warnings.push("this tikv-server has no failpoints, so mix skips that fault".into());
        }
        warnings.extend(self.clock_drift_warning());
        Ok(warnings)
    }

    /// Returns true if a fault cuts one client off.
    pub fn cuts_a_client(&self) -> bool {
        self.schedule.iter().any(|fault| fault.kind.requires(Capability::ClientProxy))
    }

    /// Planned faults by the name of their kind.
    pub fn planned(&self) -> BTreeMap<&'static str, u64> {
        let mut planned =
            BTreeMap::from_iter(self.loses_store().then_some((Faults::LOSE_STORE, 1)));
        let aims = self.aims();
        for (index, fault) in self.schedule.iter().enumerate() {
            *planned
                .entry(aims.get(&index).map_or(fault.kind.name(), AimedFault::name))
                .or_default() += 1;
        }
        planned
    }

    /// Draws the schedule that the configuration determines.
    pub(crate) fn deal_faults(&mut self) -> Result<(), PlanError> {
        self.schedule = schedule(&schedule_config(&self.config, self.clock_drift_percent)?);
        self.deal_aims();
        limit_faults(&self.schedule)
    }

    /// Gives the cluster the proxy, file system, cgroups and clocks that the faults need.
    pub(crate) fn equip(&self, config: &mut Config, needs_proxy: bool) {
        let kinds = self.kinds();
        let has = |hurts: fn(FaultKind) -> bool| kinds.iter().any(|kind| hurts(*kind));
        if config.cluster.network == NetworkMode::Auto {
            let is_hurt = has(FaultKind::hurts_network) || needs_proxy;
            config.cluster.network = if is_hurt { NetworkMode::Proxy } else { NetworkMode::Direct };
        }
        if config.cluster.disk_faults == DiskMode::Auto {
            let is_hurt = has(FaultKind::hurts_disks);
            config.cluster.disk_faults = if is_hurt { DiskMode::Fuse } else { DiskMode::Off };
        }
        let of_system = config.cluster.disk_faults == DiskMode::System;
        config.cluster.groups = GroupsNeeded {
            freezer: has(|kind| kind.requires(Capability::Freezer)),
            memory: has(|kind| kind.requires(Capability::Memory)),
            disk: of_system && has(|kind| kind.requires(Capability::SlowDisks)),
        };
        config.cluster.small_disks = of_system && has(|kind| kind.requires(Capability::FullDisks));
        let clocks = config.target.offers().faults.clocks;
        config.cluster.wall_clocks =
            clocks == BendableClocks::WallClocksOfStores && has(FaultKind::hurts_clocks);
    }

    pub(crate) fn skews_clocks(&self) -> bool {
        self.kinds().contains(&FaultKind::ClockSkew)
    }

    /// A schedule may be edited, or drawn again once the target's pace is known.
    fn kinds(&self) -> Vec<FaultKind> {
        let kinds = faults(&self.config).map_or_else(|_| Vec::new(), |faults| faults.kinds);
        self.schedule.iter().map(|fault| fault.kind).chain(kinds).collect()
    }
}

pub(crate) fn limit_faults(schedule: &[PlannedFault]) -> Result<(), PlanError> {
    if schedule.len() > FAULTS_MAX {
        return Err(PlanError::Config(format!(
            "these flags schedule more than {FAULTS_MAX} faults: use a longer --nemesis-interval or a shorter --time"
        )));
    }
    Ok(())
}

pub(crate) fn schedule_config(
    config: &Config,
    clock_drift_percent: Option<u32>,
) -> Result<ScheduleConfig, PlanError> {
    let mut faults = faults(config)?;
    // Aimed faults of one kind each get a turn.
    for kind in faults.kinds.clone() {
        let names = aims::names_of(kind, config);
        if names.iter().any(|it| it.contains('@')) {
            faults.kinds.extend(vec![kind; names.len() - 1]);
        }
    }
    Ok(ScheduleConfig {
        faults,
        replicas: config.cluster.replicas,
        interval_ms: config.nemesis.interval_ms,
        pause_ms_min: config.nemesis.pause_ms_min,
        pause_ms_max: config.nemesis.pause_ms_max,
        drift_ppm_max: clock_drift::drawn_ppm_max(config, clock_drift_percent),
        all_clocks: possible(config).clocks == BendableClocks::All,
        requests: requests(&config.workload),
        duration_ms: config.time_ms,
        seed: config.seed,
    })
}

fn requests(workload: &WorkloadConfig) -> Requests {
    let (transactions, how) = (workload.name.is_transactional(), &workload.transactions);
    let has_cas = |weights: &OperationWeights| {
        weights.weights().iter().any(|(name, weight)| *name == OperationName::Cas && *weight > 0)
    };
    Requests {
        compare_and_swap: workload.name.uses_cas()
            && workload.operations.as_ref().is_none_or(has_cas),
        transactions,
        async_commit: transactions && (how.async_commit || how.one_pc),
        pessimistic_locks: transactions && how.mode != TransactionMode::Optimistic,
    }
}

pub(crate) fn possible(config: &Config) -> Possible {
    possible_in(&config.target, &config.cluster, &config.nemesis.faults)
}

fn possible_in<S: AsRef<str>>(
    target: &TargetConfig,
    shape: &ClusterShape,
    names: &[S],
) -> Possible {
    let Capabilities { pause, kill, schedule, max_replicas, pd, network, clocks, .. } =
        target.offers().faults;
    let Capabilities { disks, processor, groups, simulated, .. } = target.offers().faults;
    let ClusterShape { stores, replicas, pds, .. } = *shape;
    // Few users may make control groups, so `mix` alone does not ask for them.
    let asks_for = |capability| simulated || names_fault_requiring(names, capability);
    let freezer = groups && asks_for(Capability::Freezer);
    let memory = groups && asks_for(Capability::Memory);
    // Clock faults change the lease and the log times of real stores, so `mix` alone omits them.
    let clocks = match clocks {
        BendableClocks::WallClocksOfStores if !asks_for(Capability::Clocks) => BendableClocks::None,
        clocks => clocks,
    };
    let network = network && shape.network != NetworkMode::Direct;
    let delays = shape.network != NetworkMode::Namespaces;
    // A file system costs throughput and needs FUSE, so `mix` alone does not ask for it.
    let is_requested = || simulated || target.has_topology() || names_disk_faults(names);
    let disks = match shape.disk_faults {
        _ if !disks => DisksToHurt::Untouched,
        DiskMode::Auto if !is_requested() => DisksToHurt::Untouched,
        DiskMode::Off if !simulated => DisksToHurt::Untouched,
        // Data that are in memory lie on no device that could be slow.
        DiskMode::System if asks_for(Capability::FullDisks) => DisksToHurt::Full,
        DiskMode::System => DisksToHurt::Slow,
        DiskMode::Auto | DiskMode::Fuse | DiskMode::Off => DisksToHurt::All,
    };
    Possible {
        pause,
        kill,
        schedule,
        max_replicas,
        pd,
        network,
        delays,
        clocks,
        disks,
        processor,
        freezer,
        memory,
        binaries: target.capabilities().controls_tikv(),
        failpoints: target.capabilities().failpoints,
        second_binary: target.capabilities().upgrades,
        stores,
        replicas,
        pds,
    }
}

/// Returns true if one of these names is of a fault of disks.
pub fn names_disk_faults<S: AsRef<str>>(names: &[S]) -> bool {
    names.iter().filter_map(|name| FaultKind::named(name.as_ref())).any(FaultKind::hurts_disks)
}

/// Returns true if one of these names is of a fault that requires the capability.
pub fn names_fault_requiring<S: AsRef<str>>(names: &[S], capability: Capability) -> bool {
    let mut kinds = names.iter().filter_map(|name| FaultKind::named(name.as_ref()));
    kinds.any(|kind| kind.requires(capability))
}

pub(crate) fn faults(config: &Config) -> Result<Faults, PlanError> {
    let mut faults = fit(&config.nemesis.faults, &config.target, &possible(config))?;
    let is_unfit = |kind: FaultKind| {
        !fits_clients_or_is_named(
            kind.name(),
            &config.nemesis.faults,
            &config.workload,
            &config.target,
        )
    };
    if let Some(kind) = faults.kinds.iter().find(|kind| !faults.overlap && is_unfit(**kind)) {
        let instead = if kind.hurts_clocks() {
            "a skewed clock would expire values early: remove put-ttl from --operations"
        } else {
            "it stops clients between the phases of a commit: use --workload bank --client direct"
        };
        return Err(PlanError::Config(format!(
            "--nemesis {} is incompatible with these clients, since {instead}",
            kind.name()
        )));
    }
    faults.kinds.retain(|kind| !is_unfit(*kind));
    Ok(faults)
}

/// Like [`fits_clients`], but `partition-client` goes with any workload if the user `named` it.
pub fn fits_clients_or_is_named(
    fault: &str,
    named: &[String],
    workload: &WorkloadConfig,
    target: &TargetConfig,
) -> bool {
    fits_clients(fault, workload, target)
        || names_fault_requiring(&[fault], Capability::ClientProxy)
            && named.iter().any(|name| name == fault)
}

/// Returns true if a fault may be drawn for the workload and its clients. Only the direct client
/// can abandon a commit, and a wrong clock expires values early. `partition-client` is not drawn
/// for transactions, because that would change the plans that saved seeds stand for.
pub fn fits_clients(fault: &str, workload: &WorkloadConfig, target: &TargetConfig) -> bool {
    let is_transactional = workload.name.is_transactional();
    let is_direct = workload.client == ClientName::Direct || target.capabilities().virtual_time;
    let requires = |capability| names_fault_requiring(&[fault], capability);
    !(requires(Capability::ClientProxy) && is_transactional
        || requires(Capability::DirectTransactions) && !(is_transactional && is_direct)
        || requires(Capability::Clocks) && workload.has_ttl())
}

/// Checks that a large enough cluster of this kind supports a fault.
pub fn can_suffer(target: &TargetConfig, name: &str) -> Result<(), PlanError> {
    let shape = ClusterShape { stores: 100, replicas: 3, pds: 3, ..ClusterShape::default() };
    fits_cluster(target, &shape, &[name])
}

/// Checks that this cluster supports these faults in one run.
pub fn fits_cluster<S: AsRef<str>>(
    target: &TargetConfig,
    shape: &ClusterShape,
    names: &[S],
) -> Result<(), PlanError> {
    // Only a plan has zones of its own.
    let is_named = |domain: &&str| names.iter().any(|it| it.as_ref().trim() == *domain);
    if let Some(name) =
        Faults::DOMAINS.into_iter().find(is_named).filter(|_| !target.has_topology())
    {
        let what = "kill hosts or zones, which needs --tiup-cluster or --topology";
        return Err(nemesis::FaultsError::Unsupported { name, what }.into());
    }
    fit(names, target, &possible_in(target, shape, names)).map(|_| ())
}

/// Refuses a scenario that needs more than the target has.
pub(crate) fn fits(config: &Config, scenario: &ScenarioConfig) -> Result<(), PlanError> {
    if config.workload.name.is_transactional() {
        return Err(PlanError::Scenario(format!(
            "scenario {} needs a raw workload to count keys: use --workload ycsb-a",
            scenario.name.name()
        )));
    }
    let like: &[&str] = match scenario.name {
        ScenarioName::OneStore => &["pause-leader"],
        ScenarioName::TwoStores => &["replicas", "pause-two"],
    };
    let faults = Faults::parse(like).and_then(|faults| faults.fit(&possible(config)));
    faults
        .map(|_| ())
        .map_err(|error| PlanError::Scenario(format!("scenario {}: {error}", scenario.name.name())))
}

/// Returns what hosts cannot do if a fault is never injected on them.
fn withheld(kind: FaultKind) -> Option<&'static str> {
    match kind {
        FaultKind::SlowDisk
        | FaultKind::SlowPdDisk
        | FaultKind::HungDisk
        | FaultKind::HungPdDisk => None,
        _ if kind.hurts_disks() => Some("inject faults that can destroy data"),
        _ if kind.requires(Capability::Delays) => Some("delay messages between hosts"),
        _ => None,
    }
}

/// Parses the names of faults, and fits them to a cluster as [`Faults::fit`] does.
pub(crate) fn fit<S: AsRef<str>>(
    names: &[S],
    target: &TargetConfig,
    possible: &Possible,
) -> Result<Faults, PlanError> {
    let mut faults = Faults::parse(names)?;
    let mut names = names.iter().map(|name| name.as_ref().trim());
    if let Some(name) = names.clone().find(|it| !faults.overlap && Faults::excluded(it).is_some()) {
        return Err(PlanError::Config(format!(
            "--nemesis {name} only leaves a fault out of mix: use --nemesis mix,{name}"
        )));
    }
    let deletes_pods = |name: &str| name.split('@').next() == Some(Faults::DELETE_POD);
    if names.clone().any(deletes_pods) && !target.has_pods() {
        let what = "delete pods, which needs --kubernetes";
        return Err(FaultsError::Unsupported { name: Faults::DELETE_POD, what }.into());
    }
    if !target.has_topology() {
        let is_possible = |name| name == Faults::KILL_ZONE && target.is_started_here();
        let domain =
            |name| Faults::DOMAINS.into_iter().find(|it| *it == name && !is_possible(name));
        if let Some(name) = names.find_map(domain) {
            let what = "kill hosts or zones, which needs --tiup-cluster or --topology";
            return Err(FaultsError::Unsupported { name, what }.into());
        }
    } else if faults.overlap {
        faults.kinds.retain(|kind| withheld(*kind).is_none());
    } else if let Some((kind, what)) = faults.kinds.iter().find_map(|it| Some((it, withheld(*it)?)))
    {
        return Err(FaultsError::Unsupported { name: kind.name(), what }.into());
    }
    Ok(faults.fit(possible)?)
}
