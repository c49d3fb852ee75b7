//! The settings of a scenario: part of the plan, and of the history's header, by which it is
//! judged.

use cluster_settings::profile::Profile;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The scenario.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum ScenarioName {
    /// The store of the leader is paused, another one takes over
    OneStore,
    /// Two stores of five replicas are paused at once, and clients are unaffected
    TwoStores,
}

/// The settings of a scenario, and the limits that it is checked against.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct ScenarioConfig {
    /// The scenario's name.
    pub name: ScenarioName,
    /// The time over which each load measurement runs, milliseconds.
    pub window_ms: u64,
    /// True if `two-stores` waits until every region has its voters before it pauses any store.
    pub wait: bool,
    /// The longest gap in service that `two-stores` allows, milliseconds.
    pub gap_max_ms: u64,
    /// The throughput that must recover in `one-store`, percent of the baseline.
    pub ops_back_percent: u64,
    /// The timeout of each step, milliseconds.
    pub patience_ms: u64,
}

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
            patience_ms: Self::usual_patience_ms(Profile::Fast),
        }
    }

    /// The default of `patience_ms`.
    pub fn usual_patience_ms(profile: Profile) -> u64 {
        match profile {
            Profile::Fast => 60_000,
            Profile::Tikv => 300_000,
        }
    }
}
