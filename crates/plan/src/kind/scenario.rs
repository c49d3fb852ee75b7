//! The settings of a scenario: part of the plan, and of the history's header, by which it is
//! judged.

pub use crate::run_kind::{ScenarioConfig, ScenarioName};

use crate::{Plan, PlanError, config::Config, faults::possible};
use cluster_settings::profile::Profile;
use nemesis::Deck;

/// The timeout of a step with the profile `fast`, and with TiKV's default timers.
const FAST_PATIENCE_MS: u64 = 60_000;
const SLOW_PATIENCE_MS: u64 = 300_000;

impl ScenarioName {
    /// The scenario's name on the command line and in a history.
    pub fn name(self) -> &'static str {
        match self {
            Self::OneStore => "one-store",
            Self::TwoStores => "two-stores",
        }
    }

    /// The effect of the scenario on a cluster, in words.
    pub fn hurts(self) -> &'static str {
        match self {
            Self::OneStore => "pauses the store that leads these keys",
            Self::TwoStores => "raises max-replicas to 5 and pauses two stores simultaneously",
        }
    }
}

impl ScenarioConfig {
    /// The scenario without any flags, with the profile `fast`.
    pub fn of(name: ScenarioName) -> Self {
        Self {
            name,
            window_ms: 10_000,
            wait: true,
            gap_max_ms: 1_000,
            ops_back_percent: 80,
            patience_ms: FAST_PATIENCE_MS,
        }
    }

    /// The default of `patience_ms`. No profile shortens the timers of an attached cluster.
    pub fn usual_patience_ms(config: &Config) -> u64 {
        let is_fast =
            config.cluster.profile == Profile::Fast && !config.target.capabilities().shared;
        if is_fast { FAST_PATIENCE_MS } else { SLOW_PATIENCE_MS }
    }
}

impl Config {
    /// The configuration of a scenario without any flags: no scheduled faults, and seed 0.
    pub fn of_scenario(name: ScenarioName) -> Self {
        let mut config = Self { name: format!("scenario-{}", name.name()), ..Self::default() };
        config.nemesis.faults = Vec::new();
        config
    }
}

impl Plan {
    /// Rejects a scenario that the target or its settings do not allow.
    pub(crate) fn check_scenario(&self) -> Result<(), PlanError> {
        let Some(scenario) = self.scenario() else { return Ok(()) };
        if self.config.target.stress().is_some() {
            return Err(PlanError::Config(
                "--stress changes the timing and the regions that a scenario relies on: use it with test"
                    .into(),
            ));
        }
        fits(&self.config, scenario)
    }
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
    let faults = Deck::parse(like).and_then(|faults| faults.fit(&possible(config)));
    faults
        .map(|_| ())
        .map_err(|error| PlanError::Scenario(format!("scenario {}: {error}", scenario.name.name())))
}
