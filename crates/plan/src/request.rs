//! The one way from what a user or a probe asks for to a checked plan.
//!
//! A value comes from the first of these that has it:
//!
//! 1. the command line, a nightly cell or a probe;
//! 2. the environment;
//! 3. the `--config` file;
//! 4. what the kind's flag [implies](crate::kind::Traits::implies), and the user's server settings;
//! 5. the stored plan, if the command takes one, and otherwise the option's declared default;
//! 6. the built-in defaults.
//!
//! The parser of flags merges the first four into a [`Request`], which adds the rest. Drawn and
//! stored plans pass the same checks: [`Config::check`] and [`Plan::check_options`].

use crate::{
    Execution, Plan, PlanError,
    config::{ApiVersion, ClientName, Config, TargetConfig, Transport, WorkloadName},
    kind::{RunKind, StandardTest},
    options::{Given, Untested},
};
use nemesis::{Deck, Verb};
use std::path::Path;

/// What a user or a probe asks for.
#[derive(Debug, Clone, Default)]
pub struct Request {
    /// The options that were given. The others get their defaults.
    pub given: Given,
    /// The kind of run.
    pub kind: RunKind,
    /// True to run in virtual time.
    pub simulate: bool,
    /// See [`Plan::execution`].
    pub execution: Execution,
    /// See [`Plan::strict`].
    pub strict: bool,
    /// True if `pause-two` only pauses two followers, and never stands for the standard test.
    pub is_literal: bool,
}

impl Request {
    /// Gives a configuration the given values and the defaults that follow from them, and checks it.
    pub fn config(&self, config: Config) -> Result<Config, PlanError> {
        let mut plan = Plan { kind: self.kind.clone(), ..Plan::blank(config) };
        self.given.write(&mut plan)?;
        let mut draft = self.draft(plan.config)?;
        // Before a name is derived from them, which would be rejected instead.
        Deck::parse(&draft.config.nemesis.faults)?;
        self.given.complete(&mut draft)?;
        if self.given.get("client-retries")? == Some(true) {
            use_client_retries(&mut draft.config.workload.client)?;
        }
        draft.config.check()?;
        Ok(draft.config)
    }

    /// Draws and checks the plan of a checked configuration, which a survey may have updated.
    pub fn plan(&self, config: Config) -> Result<Plan, PlanError> {
        let given = &self.given;
        let mut plan = self.draft(config)?;
        plan.check_scenario()?;
        plan.draw_faults()?;
        if plan.config.nemesis.clock_drift_percent.is_some() && !plan.skews_clocks() {
            return Err(PlanError::Config("--clock-drift needs clock-skew in --nemesis".into()));
        }
        // These schedules depend on defaults that the target decides.
        if plan.is_standard_test() {
            given.complete_standard_test(&mut plan)?;
            plan.draw_faults()?;
        } else if plan.config.liveness.has_service_bounds() {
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

    /// Reads and checks a stored plan. Only the seed, `simulate` and `execution` override it, and its
    /// faults stay as they are written.
    pub fn stored(&self, path: &Path) -> Result<Plan, PlanError> {
        let mut plan = Plan { execution: self.execution, ..Plan::named(path)? };
        plan.config.seed = self.given.get("seed")?.unwrap_or(plan.config.seed);
        if self.simulate { simulated(plan) } else { Ok(plan) }
    }

    /// Returns the plan without its faults, which is all that a default depends on.
    fn draft(&self, config: Config) -> Result<Plan, PlanError> {
        let mut draft = Plan {
            kind: self.kind.clone(),
            execution: self.execution,
            strict: self.strict,
            ..Plan::blank(config)
        };
        let is_standard = !self.is_literal && draft.flags_give_standard_test();
        match &mut draft.kind {
            RunKind::Workload if is_standard => {
                let contended_keys = draft.config.workload.name == WorkloadName::YcsbA;
                draft.kind = RunKind::StandardTest(StandardTest::new(contended_keys));
            }
            RunKind::RawSequences(search) => {
                search.only_api_v1 = self.given.get("api-version")? == Some(ApiVersion::V1);
            }
            _ => {}
        }
        Ok(draft)
    }
}

/// `--client-retries on` is another way to choose the stock client.
fn use_client_retries(client: &mut ClientName) -> Result<(), PlanError> {
    if matches!(client, ClientName::Direct | ClientName::Command) {
        let why = "applies to tikv-client only, and this run uses another client";
        return Err(PlanError::Config(format!("--client-retries on {why}")));
    }
    *client = ClientName::TikvClientStock;
    Ok(())
}

/// Converts a plan to virtual time. It gets the direct client, since tikv-client brings sockets of
/// its own.
fn simulated(mut plan: Plan) -> Result<Plan, PlanError> {
    let has_paths = !plan.config.workload.read_paths.is_empty();
    let paths = has_paths.then_some("read paths need real TiKV and cannot be simulated");
    let churn = plan.has_fault(|fault| fault.action == Verb::Churn);
    let churn = churn.then_some("churn needs real TiKV and cannot be simulated");
    if let Some(why) = plan.traits().not_simulated.or(paths).or(churn) {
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
