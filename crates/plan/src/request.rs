//! The one way from what a user or a probe asks for to a checked plan.
//!
//! A value comes from the first of these that has it:
//!
//! 1. the command line, a nightly cell or a probe;
//! 2. the environment;
//! 3. the `--config` file;
//! 4. what the kind's flag [implies](Kind::implies), and the user's server settings;
//! 5. the stored plan, if the command takes one, and otherwise the kind's defaults;
//! 6. the built-in defaults.
//!
//! The parser of flags merges the first four into a [`Request`], which adds the rest. Drawn and
//! stored plans pass the same checks: [`Config::check`] and [`Plan::check_options`].

use crate::{
    Execution, LivenessConfig, Plan, PlanError,
    config::{
        ApiVersion, AtomicMode, ClientName, ClusterShape, Config, FaultTimes, ReplicaRead,
        TargetConfig, Transport, WorkloadName, default_name,
    },
    kind::{Kind, SCHEDULE},
    read_paths::ReadPath,
    scenario::ScenarioConfig,
};
use nemesis::Deck;
use script::TransactionOption;
use std::{collections::BTreeSet, path::Path};

/// The standard test's operations per simulated second. A simulation's cost grows with its
/// operations, and what it finds with its faults.
const SIMULATED_RATE: u64 = 200;

/// The values whose defaults depend on others, and the options outside a [`Config`].
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
#[expect(missing_docs, reason = "they are the flags of the same names")]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub struct Request {
    pub kind: Option<&'static Kind>,
    pub scenario: Option<ScenarioConfig>,
    pub simulate: bool,
    pub name: Option<String>,
    pub seed: Option<u64>,
    pub replicas: Option<u32>,
    pub api_version: Option<ApiVersion>,
    pub workload: Option<WorkloadName>,
    pub keys: Option<u64>,
    pub client: Option<ClientName>,
    pub atomic: Option<AtomicMode>,
    pub idle_clients: Option<u32>,
    pub rate: Option<u64>,
    pub interval_ms: Option<u64>,
    pub pause_ms_min: Option<u64>,
    pub pause_ms_max: Option<u64>,
    pub clock_drift: Option<u32>,
    pub zones: u32,
    pub txn_options: Vec<String>,
    pub read_paths: Vec<String>,
    pub change_feed: bool,
    pub boundary_values: bool,
    pub liveness: LivenessConfig,
    pub execution: Execution,
    /// See [`Plan::strict`].
    pub strict: bool,
    /// True if the standard test may choose the number of regions.
    #[doc(hidden)]
    pub free_regions: bool,
}

impl Request {
    /// Completes and checks a configuration that has the values for which a request has no field.
    pub fn config(&self, mut config: Config) -> Result<Config, PlanError> {
        // Before a name is derived from them, which would be rejected instead.
        Deck::parse(&config.nemesis.faults)?;
        self.set_defaults(&mut config);
        (self.kind().defaults)(&mut config);
        self.set_given(&mut config)?;
        config.check()?;
        Ok(config)
    }

    /// Draws and checks the plan of a checked configuration, which a survey may have updated.
    pub fn plan(&self, mut config: Config) -> Result<Plan, PlanError> {
        let mut plan = match &self.scenario {
            Some(scenario) => Plan::of_scenario(config, scenario.clone())?,
            None if self.is_standard_test(&config) => {
                if config.target.capabilities().virtual_time {
                    config.workload.rate.get_or_insert(SIMULATED_RATE);
                }
                Plan::draw_standard(config, self.workload.is_none())?
            }
            None => Plan::draw(config)?,
        };
        if let Some(percent) = self.clock_drift {
            plan = plan.with_clock_drift(percent)?;
        }
        (self.kind().adopt)(&mut plan);
        self.set_options(&mut plan);
        // These schedules depend on the options.
        if plan.is_standard_test() {
            if self.free_regions {
                plan.config.cluster.regions = plan.default_regions();
            }
            plan = plan.redrawn(plan.config.clone())?;
        } else if plan.liveness.has_service_bounds() {
            plan =
                plan.into_experiment(self.interval_ms, self.pause_ms_max.or(self.pause_ms_min))?;
        }
        plan.check_change_feed()?;
        plan.check_options()?;
        if self.simulate { simulated(plan) } else { Ok(plan) }
    }

    /// Reads and checks a stored plan. Only `seed`, `simulate` and `execution` override it, and its
    /// faults stay as they are written.
    pub fn stored(&self, path: &Path) -> Result<Plan, PlanError> {
        let mut plan = Plan { execution: self.execution, ..Plan::named(path)? };
        plan.config.seed = self.seed.unwrap_or(plan.config.seed);
        if self.simulate { simulated(plan) } else { Ok(plan) }
    }

    fn kind(&self) -> &'static Kind {
        self.kind.unwrap_or(&SCHEDULE)
    }

    /// Returns true if `pause-two` stands for the standard test, and not for its released meaning.
    fn is_standard_test(&self, config: &Config) -> bool {
        // PD's configuration file can set the replicas too.
        let ClusterShape { stores, replicas, .. } = config.cluster;
        config.allows_standard_test()
            && self.replicas.is_none()
            && replicas.min(stores) == ClusterShape::default().replicas.min(stores)
            && !self.liveness.has_service_bounds()
    }

    fn set_defaults(&self, config: &mut Config) {
        if self.is_standard_test(config) {
            config.cluster.replicas = config.cluster.replicas.min(config.cluster.stores);
        }
        let Config { name, cluster, workload, nemesis, .. } = config;
        workload.name = self.workload.unwrap_or(workload.name);
        *name = match (&self.scenario, self.kind().flag) {
            (Some(scenario), _) => Config::of_scenario(scenario.name).name,
            (_, Some(flag)) => flag.into(),
            _ => default_name(workload.name, &nemesis.faults),
        };
        (workload.keys, workload.atomic) = (workload.name.default_keys(), workload.name.atomic());
        workload.idle_clients = workload.concurrency / 4;
        // Under service bounds, a client that is slow to fail over would be taken for a slow cluster.
        let needs_direct = workload.name.is_transactional()
            || workload.transport == Transport::Batch
            || workload.replica_read != ReplicaRead::Leader
            || self.liveness.has_service_bounds();
        workload.client = if needs_direct { ClientName::Direct } else { ClientName::TikvClient };
        let times = FaultTimes::of_profile(cluster.profile);
        (nemesis.interval_ms, nemesis.pause_ms_min) = (times.interval_ms, times.pause_ms_min);
        nemesis.pause_ms_max = times.pause_ms_max.max(self.pause_ms_min.unwrap_or(0));
    }

    fn set_given(&self, config: &mut Config) -> Result<(), PlanError> {
        let Config { name, seed, cluster, workload, nemesis, .. } = config;
        *name = self.name.as_ref().unwrap_or(name).clone();
        *seed = self.seed.unwrap_or(*seed);
        cluster.replicas = self.replicas.unwrap_or(cluster.replicas);
        workload.keys = self.keys.unwrap_or(workload.keys);
        workload.atomic = self.atomic.unwrap_or(workload.atomic);
        workload.idle_clients = self.idle_clients.unwrap_or(workload.idle_clients);
        workload.rate = self.rate.or(workload.rate);
        nemesis.interval_ms = self.interval_ms.unwrap_or(nemesis.interval_ms);
        nemesis.pause_ms_min = self.pause_ms_min.unwrap_or(nemesis.pause_ms_min);
        nemesis.pause_ms_max = self.pause_ms_max.unwrap_or(nemesis.pause_ms_max);
        let program = workload.client_command.as_ref().map(|_| ClientName::Command);
        workload.client = self.client.or(program).unwrap_or(workload.client);
        if std::mem::take(&mut workload.client_retries) {
            if matches!(workload.client, ClientName::Direct | ClientName::Command) {
                let why = "applies to tikv-client only, and this run uses another client";
                return Err(PlanError::Config(format!("--client-retries on {why}")));
            }
            workload.client = ClientName::TikvClientStock;
        }
        Ok(())
    }

    fn set_options(&self, plan: &mut Plan) {
        let options = (TransactionOption::ALL, TransactionOption::name);
        plan.txn_options = chosen(&self.txn_options, options, plan.all_txn_options());
        plan.read_paths =
            chosen(&self.read_paths, (ReadPath::ALL, ReadPath::name), plan.all_read_paths());
        (plan.change_feed, plan.boundary_values) = (self.change_feed, self.boundary_values);
        (plan.zones, plan.execution, plan.strict) = (self.zones, self.execution, self.strict);
        plan.liveness = self.liveness.clone();
        if self.api_version == Some(ApiVersion::V1) {
            plan.require_api_v1();
        }
    }
}

/// Returns the known values with these names. `all` stands for those that fit.
fn chosen<T: Copy + Ord>(
    names: &[String],
    (known, name): (&[T], impl Fn(T) -> &'static str),
    fitting: impl Iterator<Item = T>,
) -> BTreeSet<T> {
    let has = |name: &str| names.iter().any(|it| it == name);
    known
        .iter()
        .copied()
        .filter(|it| has(name(*it)))
        .chain(fitting.filter(|_| has("all")))
        .collect()
}

/// Converts a plan to virtual time. It gets the direct client, since tikv-client brings sockets of
/// its own.
fn simulated(mut plan: Plan) -> Result<Plan, PlanError> {
    let paths =
        plan.read_paths.first().and(Some("read paths need real TiKV and cannot be simulated"));
    if let Some(why) = plan.kind().not_simulated.or(paths) {
        return Err(PlanError::Config(why.into()));
    }
    let Config { target, workload, .. } = &mut plan.config;
    let dropped = [
        workload.client_command.as_ref().and(Some("--client-command")),
        workload.lie.and(Some("--lie")),
        (workload.transport != Transport::Unary).then_some("--transport"),
    ];
    for flag in dropped.into_iter().flatten() {
        terminal::note(format_args!("warning: a simulation ignores {flag}"));
    }
    (*target, workload.client) = (TargetConfig::Simulated, ClientName::Direct);
    (workload.client_command, workload.lie, workload.transport) = (None, None, Transport::Unary);
    Ok(plan)
}
