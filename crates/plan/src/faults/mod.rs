//! The faults of a plan: which of them the target allows, and what the cluster needs for them.

mod aims;
pub(crate) mod clock_drift;
mod experiment;
mod listed;
mod log_backup;
mod store_ids;

use crate::{
    Plan, PlanError,
    config::{
        ClientName, ClusterShape, Config, DiskMode, GroupsNeeded, NetworkMode, OperationName,
        OperationWeights, TargetConfig, TransactionMode, WorkloadConfig,
    },
    stress,
};
use nemesis::{
    Capability, Deck, FAULTS_MAX, Family, Fault, FaultSpec, FaultsError, Pace, Possible, Requests,
    Scheduled, Verb, Who,
};
use std::collections::{BTreeMap, BTreeSet};

impl Plan {
    /// Draws the faults again for another configuration, and keeps the rest of the plan.
    pub fn redrawn(&self, config: Config) -> Result<Self, PlanError> {
        let tool_version = env!("CARGO_PKG_VERSION").into();
        let mut plan = Self { tool_version, config, branch: None, ..self.clone() };
        plan.draw_faults()?;
        if plan.config.liveness.has_service_bounds() && !plan.draws_standard_faults() {
            plan.hold_faults()?;
        }
        Ok(plan)
    }

    /// Returns true if the plan has such a fault.
    pub fn has_fault(&self, is_it: impl Fn(&Fault) -> bool) -> bool {
        self.faults.iter().any(|scheduled| is_it(&scheduled.fault))
    }

    /// Returns true if a fault can affect PD, and so its timestamps.
    pub fn affects_pd(&self) -> bool {
        self.has_fault(Fault::risks_timestamps)
    }

    /// The plan without its stalls.
    #[must_use]
    pub fn without_stalls(&self) -> Self {
        self.without_faults(Fault::is_stall)
    }

    /// The plan without some of its faults.
    #[must_use]
    pub fn without_faults(&self, is_dropped: impl Fn(&Fault) -> bool) -> Self {
        let mut plan = self.clone();
        let mut overlaps = true;
        // A fault that overlapped only those now waits for the earlier ones in their place.
        plan.faults.retain_mut(|scheduled| {
            let is_kept = !is_dropped(&scheduled.fault);
            scheduled.overlaps &= overlaps;
            overlaps = scheduled.overlaps || is_kept;
            is_kept
        });
        plan
    }

    /// Sets the configured names to those of its faults, after some were added or removed.
    pub fn name_its_faults(&mut self) {
        let names: BTreeSet<_> = self.faults.iter().map(|scheduled| scheduled.fault.name).collect();
        let mut specs: Vec<_> = names.into_iter().filter_map(FaultSpec::named).collect();
        specs.sort_by_cached_key(|spec| (!spec.fault.is_background(), spec.rank()));
        let lost_store = self.loses_store().then_some(Deck::LOSE_STORE);
        let names = specs.iter().map(|spec| spec.name).chain(lost_store);
        self.config.nemesis.faults = names.map(Into::into).collect();
    }

    /// Warnings for the user before the start, in sentences.
    pub fn warnings(&self) -> Result<Vec<String>, PlanError> {
        let deck = self.configured_faults()?;
        let mut warnings = if self.is_standard_test() {
            let lacks_stalls =
                self.provokes_races() && !self.config.target.supports(Capability::Threads);
            let why = "running without stalls, which need --target binaries";
            Vec::from_iter(lacks_stalls.then(|| why.into()))
        } else {
            deck.warnings(&possible(&self.config))
        };

        if self.config.target.capabilities().build_lacks_failpoints() {
            warnings.push("this tikv-server has no failpoints, so mix skips that fault".into());
        }
        warnings.extend(self.clock_drift_warning());
        Ok(warnings)
    }

    /// Returns true if a fault cuts one client off.
    pub fn cuts_a_client(&self) -> bool {
        self.has_fault(|it| it.requires(Capability::ClientProxy))
    }

    /// Planned faults by their names in the history.
    pub fn planned(&self) -> BTreeMap<&'static str, u64> {
        let mut planned = BTreeMap::from_iter(self.loses_store().then_some((Deck::LOSE_STORE, 1)));
        for Scheduled { fault, .. } in &self.faults {
            *planned.entry(fault.recorded_name(&self.config.nemesis.faults)).or_default() += 1;
        }
        planned
    }

    /// Draws the stress settings and the faults that the configuration determines.
    pub(crate) fn draw_faults(&mut self) -> Result<(), PlanError> {
        if self.draws_standard_faults() {
            // The name of the standard test says nothing about the settings that suit it.
            let names = std::mem::take(&mut self.config.nemesis.faults);
            stress::resolve(&mut self.config)?;
            self.config.nemesis.faults = names;
            return self.deal_standard_faults();
        }
        stress::resolve(&mut self.config)?;
        self.set_drawn_faults(faults(&self.config)?.deal(&pace(&self.config)))
    }

    fn draws_standard_faults(&self) -> bool {
        self.is_standard_test() && self.config.allows_standard_test()
    }

    pub(crate) fn set_drawn_faults(&mut self, faults: Vec<Scheduled>) -> Result<(), PlanError> {
        if faults.len() > FAULTS_MAX {
            return Err(PlanError::Config(format!(
                "these flags schedule more than {FAULTS_MAX} faults: use a longer --nemesis-interval or a shorter --time"
            )));
        }
        self.faults = faults;
        Ok(())
    }

    /// Gives the cluster the proxy, file system, cgroups and clocks that the faults need.
    pub(crate) fn equip(&self, config: &mut Config, needs_proxy: bool) {
        let faults = self.possible_faults();
        let has = |capability| faults.iter().any(|it| it.requires(capability));
        if config.cluster.network == NetworkMode::Auto {
            let is_hurt = has(Capability::Network) || needs_proxy;
            config.cluster.network = if is_hurt { NetworkMode::Proxy } else { NetworkMode::Direct };
        }
        if config.cluster.disk_faults == DiskMode::Auto {
            let is_hurt = faults.iter().any(|it| it.family() == Family::Disk);
            config.cluster.disk_faults = if is_hurt { DiskMode::Fuse } else { DiskMode::Off };
        }
        let of_system = config.cluster.disk_faults == DiskMode::System;
        config.cluster.groups = GroupsNeeded {
            freezer: has(Capability::Freezer),
            memory: has(Capability::Memory),
            disk: of_system && has(Capability::SlowDisks),
        };
        config.cluster.small_disks = of_system && has(Capability::FullDisks);
        config.cluster.wall_clocks =
            config.target.capabilities().controls_tikv() && has(Capability::Clocks);
    }

    pub(crate) fn skews_clocks(&self) -> bool {
        self.possible_faults().iter().any(|it| matches!(it.action, Verb::ClockSkew { .. }))
    }

    /// A schedule may be edited, or drawn again once the target's pace is known.
    fn possible_faults(&self) -> Vec<Fault> {
        let named = faults(&self.config).unwrap_or_default().specs;
        self.faults.iter().map(|it| it.fault).chain(named.iter().map(|it| it.fault)).collect()
    }
}

pub(crate) fn pace(config: &Config) -> Pace {
    let (mut pace, nemesis) = (Pace::default(), &config.nemesis);
    (pace.replicas, pace.interval_ms) = (config.cluster.replicas, nemesis.interval_ms);
    (pace.pause_ms_min, pace.pause_ms_max) = (nemesis.pause_ms_min, nemesis.pause_ms_max);
    pace.drift_ppm_max = clock_drift::drawn_ppm_max(config);
    pace.all_clocks = config.target.supports(Capability::PdClock);
    pace.requests = requests(&config.workload);
    (pace.duration_ms, pace.seed) = (config.time_ms, config.seed);
    pace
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
    use Capability::{Clocks, Delays, Freezer, FullDisks, Fuse, Memory, Network, SlowDisks};
    let is_simulated = target.capabilities().virtual_time;
    let asks_for = |capability| is_simulated || names_fault_requiring(names, capability);
    let mut lacking = Vec::new();
    // Few users may make control groups, so `mix` alone does not ask for them.
    lacking.extend([Freezer, Memory].into_iter().filter(|group| !asks_for(*group)));
    // Clock faults change the lease and the log times of real stores, so `mix` alone omits them.
    if target.capabilities().real_tikv && !asks_for(Clocks) {
        lacking.push(Clocks);
    }
    match shape.network {
        NetworkMode::Direct => lacking.push(Network),
        NetworkMode::Namespaces => lacking.push(Delays),
        _ => {}
    }
    // A file system costs throughput and needs FUSE, so `mix` alone does not ask for it.
    let wants_disks = is_simulated || target.capabilities().inventory || names_disk_faults(names);
    match shape.disk_faults {
        DiskMode::Auto if !wants_disks => lacking.extend(Capability::OF_DISKS),
        DiskMode::Off if !is_simulated => lacking.extend(Capability::OF_DISKS),
        // Data that are in memory lie on no device that could be slow.
        DiskMode::System if asks_for(FullDisks) => lacking.extend([Fuse, SlowDisks]),
        DiskMode::System => lacking.extend([Fuse, FullDisks]),
        DiskMode::Auto | DiskMode::Fuse | DiskMode::Off => {}
    }
    let ClusterShape { stores, replicas, pds, .. } = *shape;
    Possible { capabilities: target.fault_capabilities().without(&lacking), stores, replicas, pds }
}

/// Returns true if one of these names is of a fault of disks.
pub fn names_disk_faults<S: AsRef<str>>(names: &[S]) -> bool {
    names
        .iter()
        .filter_map(|name| Fault::named(name.as_ref()))
        .any(|it| it.family() == Family::Disk)
}

/// Returns true if one of these names is of a fault that requires the capability.
pub fn names_fault_requiring<S: AsRef<str>>(names: &[S], capability: Capability) -> bool {
    let mut kinds = names.iter().filter_map(|name| Fault::named(name.as_ref()));
    kinds.any(|kind| kind.requires(capability))
}

pub(crate) fn faults(config: &Config) -> Result<Deck, PlanError> {
    let mut faults = fit(&config.nemesis.faults, &config.target, &possible(config))?;
    faults.require(|spec| {
        if fits_clients_or_is_named(
            spec.name,
            &config.nemesis.faults,
            &config.workload,
            &config.target,
        ) {
            return Ok(());
        }
        let instead = if spec.family == Family::Clock {
            "a skewed clock would expire values early: remove put-ttl from --operations"
        } else {
            "it stops clients between the phases of a commit: use --workload bank --client direct"
        };
        Err(PlanError::Config(format!(
            "--nemesis {} is incompatible with these clients, since {instead}",
            spec.name
        )))
    })?;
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
    let skews_clock = Fault::named(fault).is_some_and(|it| it.family() == Family::Clock);
    !(requires(Capability::ClientProxy) && is_transactional
        || requires(Capability::DirectTransactions) && !(is_transactional && is_direct)
        || skews_clock && workload.has_ttl())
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
    parsed(names, target)?.specs.iter().try_for_each(|it| require_places(it, target, false))?;
    fit(names, target, &possible_in(target, shape, names)).map(|_| ())
}

/// Rejects a fault that is never injected on hosts.
fn allow_on_hosts(spec: &FaultSpec) -> Result<(), FaultsError> {
    let what = match spec.fault.action.general_form() {
        Verb::SlowDisk { .. } | Verb::HungDisk => return Ok(()),
        _ if spec.family == Family::Disk => "inject faults that can destroy data",
        Verb::Delay { .. } => "delay messages between hosts",
        _ => return Ok(()),
    };
    Err(FaultsError::Unsupported { name: spec.name, what })
}

/// Rejects a fault of pods, hosts or zones on a target without them. Aimed faults get their advice
/// from [`Config::check_aim`].
fn require_places(
    spec: &FaultSpec,
    target: &TargetConfig,
    may_have_zones: bool,
) -> Result<(), FaultsError> {
    let what = match spec.fault.victim {
        _ if spec.fault.awaits_service() && target.capabilities().shared => {
            "prolong pauses or hold replica changes, which needs a cluster that the tester starts"
        }
        _ if matches!(spec.fault.action, Verb::PauseInChange(it) if it.needs_joint_consensus())
            && !target.capabilities().real_tikv =>
        {
            "use joint consensus, which needs real TiKV: use --target binaries"
        }
        _ if spec.fault.action == Verb::Churn && !target.capabilities().controls_tikv() => {
            "run PD's random schedulers, which needs real TiKV that the tester starts: use --target binaries"
        }
        _ if spec.fault.action == Verb::DeletePod && !target.capabilities().pods => {
            "delete pods, which needs --kubernetes"
        }
        Who::Zone(_) if may_have_zones => return Ok(()),
        victim if victim.is_domain() && !spec.is_aimed() && !target.capabilities().inventory => {
            "kill hosts or zones, which needs --tiup-cluster or --topology"
        }
        _ => return Ok(()),
    };
    Err(FaultsError::Unsupported { name: spec.name, what })
}

/// Parses the names of faults. `mix` has those of pods, hosts and zones only where there are any.
pub(crate) fn parsed<S: AsRef<str>>(
    names: &[S],
    target: &TargetConfig,
) -> Result<Deck, FaultsError> {
    let mut deck = Deck::parse(names)?;
    let is_named = |spec: &FaultSpec| names.iter().any(|it| it.as_ref().trim() == spec.name);
    deck.specs.retain(|it| is_named(it) || require_places(it, target, false).is_ok());
    Ok(deck)
}

/// Parses the names of faults, and fits them to a cluster as [`Deck::fit`] does.
pub(crate) fn fit<S: AsRef<str>>(
    names: &[S],
    target: &TargetConfig,
    possible: &Possible,
) -> Result<Deck, PlanError> {
    let mut faults = parsed(names, target)?;
    let mut names = names.iter().map(|name| name.as_ref().trim());
    if let Some(name) = names.find(|it| !faults.overlap && Deck::excluded(it).is_some()) {
        return Err(PlanError::Config(format!(
            "--nemesis {name} only leaves a fault out of mix: use --nemesis mix,{name}"
        )));
    }
    faults.specs.iter().try_for_each(|it| require_places(it, target, target.is_started_here()))?;
    if target.capabilities().inventory {
        faults.require(allow_on_hosts)?;
    }
    Ok(faults.fit(possible)?)
}
