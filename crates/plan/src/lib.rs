//! The plan: everything that determines a run except the outside world's timing.
//!
//! In: a [`Config`] and the target's capabilities. Out: `plan.json`, version 1: a JSON object with
//! `format` ("jepsen-tikv plan"), `version`, `tool-version`, `config` (the flags, units in the
//! names) and `schedule` (the faults in the order of their begins), or a `scenario`. Its hash
//! stands in the history's header. People may edit it: the schedule is carried out as written
//! (`reading` refuses plans that make no sense). `docs/plan.schema.json` is its schema.
//!
//! Decisions: every number has an upper bound in one table, `config/bounds.rs`, whether it comes
//! from a flag, a plan or go-ycsb's properties. A plan that needs something its target does not
//! offer is refused before anything starts.

mod aims;
mod change_feed;
mod clock_drift;
pub mod config;
mod error;
mod execution;
mod experiment;
#[cfg(test)]
mod fixtures;
mod interleave;
pub mod key_range;
mod limits;
mod liveness;
pub mod numbered;
pub mod raft;
pub mod read_paths;
mod reading;
pub mod scenario;
mod standard;
pub mod times;

pub use config::stress;
pub use error::PlanError;
pub use execution::{Execution, Unstored};
pub use interleave::Interleave;
pub use liveness::LivenessConfig;
pub use nemesis::{Confirmation, FaultKind};

use crate::{
    config::{
        ClientName, ClusterShape, Config, DiskMode, GroupsNeeded, NetworkMode, OperationName,
        OperationWeights, TargetConfig, TransactionMode, WorkloadConfig, shell_word, topology::fit,
    },
    scenario::{ScenarioConfig, ScenarioName},
};
use nemesis::{
    AimedFault, BendableClocks, Capabilities, Capability, DisksToHurt, FAULTS_MAX, Faults,
    PlannedFault, Possible, Requests, ScheduleConfig, schedule,
};
use run_directory::RunDirectory;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

/// The format's name.
const FORMAT: &str = "jepsen-tikv plan";
/// The format's version.
const VERSION: u32 = 1;

/// The complete plan of a run.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Plan {
    /// The location of this schema, for editors. It is ignored.
    #[serde(rename = "$schema", default, skip_serializing_if = "Option::is_none")]
    schema: Option<String>,
    format: String,
    version: u32,
    tool_version: String,
    /// The flags.
    pub config: Config,
    /// The faults, ordered by start time.
    pub schedule: Vec<PlannedFault>,
    /// The victims and sizes of the schedule's aimed faults. Without a list, the faults take those
    /// of `config.nemesis.faults` in turn.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    aims: Vec<aims::ListedAim>,
    /// The additions of the standard test.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    standard_test: Option<standard::StandardTest>,
    /// The number of zones of a cluster that the tester starts.
    #[serde(default, skip_serializing_if = "liveness::is_default")]
    pub zones: u32,
    /// The scenario that replaces a schedule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scenario: Option<ScenarioConfig>,
    /// The point at which a simulated run continues with another seed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub branch: Option<Branch>,
    /// The interleavings that replace the workload and the faults.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interleave: Option<Interleave>,
    /// The faults on Raft messages that replace the schedule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub raft_faults: Option<raft::RaftFaults>,
    /// True if subscribers follow the change feed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub change_feed: bool,
    /// True if some sizes, limits and TTLs of the workload are at their boundaries.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub boundary_values: bool,
    /// The largest drift that `clock-skew` draws, instead of what leases tolerate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    clock_drift_percent: Option<u32>,
    /// The options from which transactions draw. Interleavings draw from all if none is given.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub txn_options: script::Options,
    /// The ways of reading besides get and scan.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub read_paths: BTreeSet<read_paths::ReadPath>,
    /// The liveness checks.
    #[serde(default, skip_serializing_if = "liveness::is_default")]
    pub liveness: LivenessConfig,
    /// The choices for this execution, which are never in a file.
    #[serde(skip)]
    pub execution: Execution,
}

/// A point at which a simulated run continues with another seed: delays, losses and disk latencies
/// differ from then on. The workload and the faults stay the same.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Branch {
    /// The moment, microseconds since the run's start.
    pub at_us: u64,
    /// The other seed.
    pub seed: u64,
}

/// Settings with which TiKV removes old versions as soon as it has a new safe point. By default it
/// waits for a compaction, which a short run never has. `--stress` draws its own.
const PROMPT_GC: [&str; 2] = ["gc.enable-compaction-filter=false", "gc.ratio-threshold=0.9"];

/// Returns true if replicas hold the same bytes at the same log index, as TiKV's consistency check
/// assumes. Each replica drops expired values and old versions when it compacts, and deleting a
/// range removes files from under the snapshot that is being hashed.
fn replicas_stay_identical(workload: &WorkloadConfig) -> bool {
    let mut weights = workload.operations.iter().flat_map(OperationWeights::weights);
    !workload.has_ttl()
        && !workload.transactions.gc
        && !weights.any(|(name, weight)| name == OperationName::DeleteRange && weight > 0)
}

impl Plan {
    /// Draws a plan. Refuses faults that are unknown or that the target does not support.
    pub fn draw(config: Config) -> Result<Self, PlanError> {
        Self::draw_with(config, None)
    }

    fn draw_with(mut config: Config, clock_drift_percent: Option<u32>) -> Result<Self, PlanError> {
        stress::resolve(&mut config)?;
        let schedule = schedule(&schedule_config(&config, clock_drift_percent)?);
        limit_faults(&schedule)?;
        let mut plan = Self {
            format: FORMAT.into(),
            version: VERSION,
            schema: None,
            tool_version: env!("CARGO_PKG_VERSION").into(),
            config,
            schedule,
            aims: Vec::new(),
            standard_test: None,
            zones: 0,
            scenario: None,
            branch: None,
            interleave: None,
            raft_faults: None,
            change_feed: false,
            boundary_values: false,
            clock_drift_percent,
            txn_options: BTreeSet::new(),
            read_paths: BTreeSet::new(),
            liveness: LivenessConfig::default(),
            execution: Execution::default(),
        };
        plan.deal_aims();
        Ok(plan)
    }

    /// Rejects options that do not fit the rest of the plan, whether flags or a file gave them.
    pub fn check_options(&self) -> Result<(), PlanError> {
        self.check_change_feed_fits()?;
        self.check_raft_faults()?;
        self.check_clock_drift()?;
        self.check_read_paths()?;
        self.check_transactions()?;
        self.check_aims()?;
        self.check_experiment()?;
        self.check_liveness()
    }

    /// The flags of `test` for the options outside `config`, one string each.
    fn option_flags(&self) -> Vec<String> {
        let switches =
            [(self.change_feed, "--change-feed"), (self.boundary_values, "--boundary-values")];
        let switches = switches.into_iter().filter(|(is_on, _)| *is_on);
        let drift = self.clock_drift_percent.map(|it| format!("--clock-drift {it}"));
        let zones = (self.zones > 0).then(|| format!("--zones {}", self.zones));
        let switches = switches
            .map(|(_, flag)| flag.to_owned())
            .chain(drift)
            .chain(zones)
            .chain(self.read_paths_flag());
        self.txn_options_flag().into_iter().chain(switches).chain(self.liveness_flags()).collect()
    }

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

    /// The plan of a scenario, which has a script instead of a schedule. Refuses a scenario that
    /// the target does not support.
    pub fn of_scenario(config: Config, scenario: ScenarioConfig) -> Result<Self, PlanError> {
        if config.target.stress().is_some() {
            return Err(PlanError::Config(
                "--stress changes the timing and the regions that a scenario relies on: use it with test"
                    .into(),
            ));
        }
        fits(&config, &scenario)?;
        Ok(Self { scenario: Some(scenario), ..Self::draw(config)? })
    }

    /// The command that repeats the plan, without flags at their defaults.
    pub fn command_line(&self) -> Result<String, PlanError> {
        let Some(scenario) = &self.scenario else {
            return Ok(self.test_command());
        };
        let defaults = Config::of_scenario(scenario.name);
        let mut flags = scenario.flags(&ScenarioConfig::of(scenario.name));
        // A scenario has no scheduled faults, and ends by itself.
        let drawn = |flag: &String| flag.starts_with("--nemesis ") || flag.starts_with("--time ");
        flags.extend(self.config.flags(&defaults).into_iter().filter(|flag| !drawn(flag)));
        Ok(format!("jepsen-tikv scenario {} {}", scenario.name.name(), flags.join(" ")))
    }

    /// The command that repeats the plan, or, if no flags draw its schedule, the one that replays
    /// the file.
    pub fn repeated_by(&self, file: &Path) -> Result<String, PlanError> {
        let is_edited = || -> Result<bool, PlanError> {
            if self.is_standard_test() && !self.config.allows_standard_test() {
                return Ok(true);
            }
            let drawn = self.redrawn(self.config.clone())?;
            Ok(drawn.schedule != self.schedule
                || drawn.aims() != self.aims()
                || stress::is_edited(&self.config)?)
        };
        let has_episodes = self.interleave.as_ref().is_some_and(|it| !it.episodes.is_empty())
            || self.raft_faults.as_ref().is_some_and(|it| *it != raft::RaftFaults::default());
        if has_episodes || self.branch.is_some() || self.scenario.is_none() && is_edited()? {
            return Ok(format!("jepsen-tikv replay {}", self.named_again(file)));
        }
        self.command_line()
    }

    /// The file's path with the flags for settings that a file may not choose.
    pub fn named_again(&self, file: &Path) -> String {
        let file = run_directory::shown_path(file);
        // It must not be taken for a flag.
        let file = if file.starts_with('-') { format!("./{file}") } else { file };
        let words = std::iter::once(file).chain(self.config.named_words());
        words.map(|word| shell_word(&word)).collect::<Vec<_>>().join(" ")
    }

    /// The plan with its configuration updated by `survey`, which looks at the target.
    pub fn on<E: From<PlanError>>(
        mut self,
        survey: impl FnOnce(&Config) -> Result<Config, E>,
    ) -> Result<Self, E> {
        self.config = survey(&self.config)?;
        self.configured_faults()?;
        self.narrow_aims();
        Ok(self)
    }

    /// Checks that the plan makes sense. The error names the field's path.
    pub fn check(&self) -> Result<(), String> {
        reading::makes_sense(self)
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

    /// The plan's size in words, for people who compare plans.
    pub fn describe(&self) -> String {
        let Config { cluster, workload, time_ms, .. } = &self.config;
        if let Some(Interleave { episodes, .. }) = &self.interleave {
            let what = match episodes.len() {
                0 => format!("interleavings for {:.0} s", *time_ms as f64 / 1e3),
                number => counted(number as u64, "episode"),
            };
            return format!("{what}, {}", counted(cluster.stores.into(), "store"));
        }
        let kinds: Vec<&str> =
            self.planned().into_keys().filter(|it| *it != Faults::LOSE_STORE).collect();
        let faults = match (&self.scenario, kinds.as_slice()) {
            (Some(scenario), _) => format!("scenario {}", scenario.name.name()),
            (None, []) => match self.raft_faults.as_ref().map(|it| &it.episodes[..]) {
                None => "no faults".into(),
                Some([]) => "Raft faults".into(),
                Some(all) => {
                    let steps = counted(all.iter().map(|it| it.len() as u64).sum(), "step");
                    format!("Raft faults ({}, {steps})", counted(all.len() as u64, "episode"))
                }
            },
            (None, kinds) => {
                format!("{} ({})", counted(self.schedule.len() as u64, "fault"), kinds.join(", "))
            }
        };
        let stress = match self.config.target.stress_groups().len() {
            0 => String::new(),
            groups => format!(", {}", counted(groups as u64, "stress group")),
        };
        format!(
            "{faults}, {} ({} idle), {}, {}, {}, {}{stress}, {:.1} s",
            counted(workload.concurrency.into(), "client"),
            workload.idle_clients,
            counted(cluster.stores.into(), "store"),
            counted(cluster.replicas.into(), "replica"),
            counted(cluster.regions.into(), "region"),
            counted(workload.keys, "key"),
            *time_ms as f64 / 1e3
        )
    }

    /// Returns true if the plan injects faults or changes the cluster beyond its own keys.
    pub fn is_destructive(&self) -> bool {
        self.scenario.is_some()
            || !self.schedule.is_empty()
            || self.config.cluster.regions > 1
            || self.raft_faults.is_some()
            || self.confines_change_feed()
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

    /// The configuration with which the cluster is started: with the plan's faults, `auto` becomes
    /// a proxy or none, and a file system of the tester's or none.
    pub fn started(&self) -> Config {
        let mut config = self.config.clone();
        if !config.target.is_started_here() {
            return config;
        }
        // A schedule may be edited, or drawn again once the target's pace is known.
        let kinds = faults(&config).map_or_else(|_| Vec::new(), |faults| faults.kinds);
        let kinds: Vec<FaultKind> =
            self.schedule.iter().map(|fault| fault.kind).chain(kinds).collect();
        let has = |hurts: fn(FaultKind) -> bool| kinds.iter().any(|kind| hurts(*kind));
        if config.cluster.network == NetworkMode::Auto {
            let is_hurt = has(FaultKind::hurts_network) || self.raft_faults.is_some();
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
        if let TargetConfig::Binaries(binaries) = &mut config.target {
            binaries.consistency_check = self.interleave.is_none()
                && self.liveness.idle_regions == 0
                && replicas_stay_identical(&config.workload);
            let own = interleave::SETTINGS.iter().filter(|_| self.interleave.is_some());
            let own: Vec<&str> = own
                .copied()
                .chain(self.raft_settings())
                .chain(self.read_path_settings())
                .chain(self.liveness_settings())
                .chain(self.change_feed.then_some(change_feed::SETTING))
                .collect();
            binaries.settings.splice(0..0, own.iter().filter_map(|it| it.parse().ok()));
            if has(|kind| kind == FaultKind::ClockSkew) {
                binaries.settings.splice(0..0, clock_drift::lease_setting(&self.config));
            }
            if config.workload.transactions.gc && binaries.stress.is_none() {
                // They come first, so that the user's settings win.
                binaries.settings.splice(0..0, PROMPT_GC.iter().filter_map(|it| it.parse().ok()));
            }
        }
        config
    }

    /// The cluster that a run of the plan needs. Plans that need equal ones can share it.
    pub fn cluster_needed(&self) -> (TargetConfig, ClusterShape) {
        let Config { mut target, cluster, .. } = self.started();
        // Each run sets and removes its own failpoints.
        if let Some(failpoints) = target.failpoints_mut() {
            failpoints.clear();
        }
        // Each run splits its own keys.
        (target, ClusterShape { regions: 1, ..cluster })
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

    /// Reads a plan again, and checks it as flags are checked.
    pub fn read(path: &Path) -> Result<Self, PlanError> {
        reading::read(path)
    }

    /// Reads the plan at the path that the user gave: a run directory or a file. A run of
    /// interleavings stands for its findings.
    pub fn named(path: &Path) -> Result<Self, PlanError> {
        let plan = reading::named(path)?;
        if path.is_dir() { plan.of_findings(&RunDirectory::at(path.to_owned())) } else { Ok(plan) }
    }

    /// Parses a plan. The error says what is wrong with the text.
    pub fn parse(text: &[u8]) -> Result<Self, String> {
        reading::parse(text)
    }

    /// The format as a JSON Schema, kept in `docs/plan.schema.json`.
    pub fn json_schema() -> Result<String, PlanError> {
        let schema = schemars::schema_for!(Self);
        let text = serde_json::to_string_pretty(&schema)?;
        Ok(text + "\n")
    }

    /// The contents of plan.json.
    pub fn to_json(&self) -> Result<Vec<u8>, PlanError> {
        let mut text = serde_json::to_vec_pretty(self)?;
        text.push(b'\n');
        Ok(text)
    }
}

fn limit_faults(schedule: &[PlannedFault]) -> Result<(), PlanError> {
    if schedule.len() > FAULTS_MAX {
        return Err(PlanError::Config(format!(
            "these flags schedule more than {FAULTS_MAX} faults: use a longer --nemesis-interval or a shorter --time"
        )));
    }
    Ok(())
}

fn schedule_config(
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

fn possible(config: &Config) -> Possible {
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

fn faults(config: &Config) -> Result<Faults, PlanError> {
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
fn fits(config: &Config, scenario: &ScenarioConfig) -> Result<(), PlanError> {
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

fn counted(number: u64, what: &str) -> String {
    format!("{number} {what}{}", if number == 1 { "" } else { "s" })
}

/// A short name for a file's contents: equal plans have equal hashes.
pub fn hash(contents: &[u8]) -> String {
    format!("{:08x}", crc32fast::hash(contents))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn drawn(seed: u64) -> Plan {
        let mut config = Config { seed, ..Config::default() };
        config.nemesis.faults = vec!["mix".into()];
        Plan::draw(config).expect("can be drawn")
    }

    #[test]
    fn a_plan_is_the_same_after_it_was_written_and_read() {
        let file = tempfile::NamedTempFile::new().expect("a file");
        let plan = drawn(7);
        std::fs::write(file.path(), plan.to_json().expect("written")).expect("written");
        assert_eq!(Plan::read(file.path()).expect("read"), plan);
    }

    #[test]
    fn a_printed_command_has_the_words_of_the_plan_whatever_they_contain() {
        for text in ["/opt/x;echo${IFS}mk", "it's a b", "$(id)`id`", "a\nb", "*", "~", "a\\"] {
            let mut plan = drawn(1);
            let (tikv_server, pd_server) = (text.into(), "pd".into());
            let binaries = config::BinariesConfig { tikv_server, pd_server, ..Default::default() };
            plan.config.target = TargetConfig::Binaries(binaries);
            let script = format!("printf '%s\\0' {}", plan.named_again(Path::new(text)));
            let printed = std::process::Command::new("sh").args(["-c", &script]).output();
            let words = [text, "--tikv-server", text, "--pd-server", "pd", ""].join("\0");
            assert_eq!(String::from_utf8_lossy(&printed.expect("sh runs").stdout), words);
        }
        assert_eq!(drawn(1).named_again(Path::new("--version")), "./--version");
    }

    #[test]
    fn the_seed_determines_the_plan() {
        assert_eq!(drawn(1), drawn(1));
        assert_ne!(drawn(1).schedule, drawn(2).schedule);
        assert!(!drawn(1).schedule.is_empty());
    }

    #[test]
    fn the_schema_in_the_documentation_is_that_of_this_version() {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/plan.schema.json");
        let written = std::fs::read_to_string(&path).unwrap_or_default();
        let schema = Plan::json_schema().expect("written");
        assert!(
            written == schema,
            "write it again: jepsen-tikv plan schema > docs/plan.schema.json"
        );
    }

    #[test]
    fn what_is_no_plan_is_refused() {
        let file = tempfile::NamedTempFile::new().expect("a file");
        for text in ["", "{}", "[1]", r#"{"format":"jepsen-tikv history","version":1}"#] {
            std::fs::write(file.path(), text).expect("written");
            assert!(matches!(
                Plan::read(file.path()).expect_err("refused"),
                PlanError::Malformed(..)
            ));
        }
        let absent = Plan::read(Path::new("/no/such/plan.json")).expect_err("refused");
        assert!(matches!(absent, PlanError::Unreadable(..)));
    }
}
