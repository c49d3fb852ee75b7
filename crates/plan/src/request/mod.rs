//! The one way from what a user or a probe asks for to a checked plan.
//!
//! A value comes from the first of these that has it:
//!
//! 1. the command line, a nightly cell or a probe;
//! 2. the environment;
//! 3. the `--config` file;
//! 4. what the kind's flag [implies](Kind::implies), and the user's server settings;
//! 5. the stored plan, if the command takes one, and otherwise the option's declared default;
//! 6. the built-in defaults.
//!
//! The parser of flags merges the first four into a [`Request`], which adds the rest. Drawn and
//! stored plans pass the same checks: [`Config::check`] and [`Plan::check_options`].

mod compat;

use crate::{
    Execution, LivenessConfig, Plan, PlanError,
    config::{
        ApiVersion, AtomicMode, ClientName, Config, TargetConfig, Transport, WorkloadConfig,
        WorkloadName,
    },
    kind::{Kind, SCHEDULE},
    options::{Given, Untested},
    scenario::ScenarioConfig,
    standard::StandardTest,
};
use nemesis::Deck;
use std::path::Path;

/// The values whose defaults depend on others, and the options outside a [`Config`].
#[derive(Debug, Clone, Default)]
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
    /// True if `pause-two` only pauses two followers, and never stands for the standard test.
    pub is_literal: bool,
    /// The options. If they are present, they replace the fields from `name` to `liveness`.
    pub given: Option<Given>,
}

impl Request {
    pub fn of(given: Given) -> Self {
        Self { given: Some(given), ..Self::default() }
    }

    /// Completes and checks a configuration that has the values for which a request has no field.
    pub fn config(&self, config: Config) -> Result<Config, PlanError> {
        let given = self.given(&config)?;
        let mut draft = self.draft(given.applied_to(config)?, &given)?;
        // Before a name is derived from them, which would be rejected instead.
        Deck::parse(&draft.config.nemesis.faults)?;
        given.complete(&mut draft)?;
        use_client_retries(&mut draft.config.workload)?;
        draft.config.check()?;
        Ok(draft.config)
    }

    /// Draws and checks the plan of a checked configuration, which a survey may have updated.
    pub fn plan(&self, config: Config) -> Result<Plan, PlanError> {
        let given = self.given(&config)?;
        let Plan { config, scenario, standard_test, clock_drift_percent, .. } =
            self.draft(config, &given)?;
        let mut plan = match (scenario, standard_test) {
            (Some(scenario), _) => Plan::of_scenario(config, scenario)?,
            (_, Some(_)) => {
                let contended_keys = config.workload.name == WorkloadName::YcsbA;
                Plan::draw_standard(config, contended_keys)?
            }
            _ => Plan::draw(config)?,
        };
        if let Some(percent) = clock_drift_percent {
            plan = plan.with_clock_drift(percent)?;
        }
        self.set_options(&mut plan, &given)?;
        // These schedules depend on the options.
        if plan.is_standard_test() {
            given.complete_standard_test(&mut plan)?;
            plan = plan.redrawn(plan.config.clone())?;
        } else if plan.liveness.has_service_bounds() {
            let length_ms = given.get("pause-ms-max")?.or(given.get("pause-ms-min")?);
            plan = plan.into_experiment(given.get("nemesis-interval")?, length_ms)?;
        }
        if self.strict && !self.simulate {
            plan.name_stores_by_id();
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

    fn given(&self, config: &Config) -> Result<Given, PlanError> {
        self.given.clone().map_or_else(|| self.given_by_fields(config), Ok)
    }

    /// Returns the plan without its faults, which is all that a default depends on.
    fn draft(&self, config: Config, given: &Given) -> Result<Plan, PlanError> {
        let mut draft = Plan { scenario: self.scenario.clone(), ..Plan::blank(config) };
        self.set_options(&mut draft, given)?;
        if !self.is_literal && draft.flags_give_standard_test() {
            draft.standard_test = Some(StandardTest::default());
        }
        Ok(draft)
    }

    fn set_options(&self, plan: &mut Plan, given: &Given) -> Result<(), PlanError> {
        (self.kind.unwrap_or(&SCHEDULE).adopt)(plan);
        (plan.execution, plan.strict) = (self.execution, self.strict);
        if given.get("api-version")? == Some(ApiVersion::V1) {
            plan.require_api_v1();
        }
        given.write_outside_config(plan)
    }
}

/// `--client-retries on` is another way to choose the stock client.
fn use_client_retries(workload: &mut WorkloadConfig) -> Result<(), PlanError> {
    if std::mem::take(&mut workload.client_retries) {
        if matches!(workload.client, ClientName::Direct | ClientName::Command) {
            let why = "applies to tikv-client only, and this run uses another client";
            return Err(PlanError::Config(format!("--client-retries on {why}")));
        }
        workload.client = ClientName::TikvClientStock;
    }
    Ok(())
}

/// Converts a plan to virtual time. It gets the direct client, since tikv-client brings sockets of
/// its own.
fn simulated(mut plan: Plan) -> Result<Plan, PlanError> {
    let paths =
        plan.read_paths.first().and(Some("read paths need real TiKV and cannot be simulated"));
    let churn = plan.has_fault(|it| it.action == nemesis::Verb::Churn);
    let churn = churn.then_some("churn needs real TiKV and cannot be simulated");
    if let Some(why) = plan.kind().not_simulated.or(paths).or(churn) {
        return Err(PlanError::Config(why.into()));
    }
    let Config { target, workload, .. } = &mut plan.config;
    let of_real_clients = [
        ("client-command", workload.client_command.is_some()),
        ("lie", workload.lie.is_some()),
        ("transport", workload.transport != Transport::Unary),
    ];
    if let Some((flag, _)) = of_real_clients.into_iter().find(|(_, is_set)| *is_set) {
        let reason = "it cannot be simulated; use jepsen-tikv replay, or remove it from the plan";
        return Err(Untested::new(flag, reason).into());
    }
    *target = TargetConfig::Simulated;
    workload.client = ClientName::Direct;
    Ok(plan)
}
