//! What a plan stores for its kind of run. [`crate::kind`] has what each kind needs and allows.

use crate::{
    config::is_default,
    episodes::{Episode, admin::Step, raft::RaftFaults, raw::Sequence},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A kind of run.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RunKind {
    /// Concurrent clients run the configured workload under the plan's faults.
    #[default]
    Workload,
    /// The same, with the additions of the standard test.
    StandardTest(StandardTest),
    /// The workload runs under a script instead of listed faults.
    Scenario(ScenarioConfig),
    /// The workload runs under faults on Raft messages.
    RaftFaults(RaftFaults),
    /// A scheduler interleaves a few transactions.
    Interleavings(Interleavings),
    /// Sequences of raw calls and background work run on their own keys.
    RawSequences(RawSequences),
    /// Clients administer the cluster.
    Admin(Admin),
}

/// What the standard test does besides its schedule. Leaders also rotate, and idle clients send
/// requests to each paused leader.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct StandardTest {
    /// True if some clients send every kind of raw operation to a few extra keys.
    pub(crate) contended_keys: bool,
    /// The `draw` of the pause during which the keys are counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) count_during: Option<u32>,
    /// True if overlapping faults hit the same stores, and clients chase the writes around them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) races: bool,
}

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

/// Episodes of a few transactions whose every step is scheduled.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Interleavings {
    /// The episodes to run once each. If there are none, the seed generates them for `time-ms`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub episodes: Vec<Episode>,
    /// True to shrink the episodes that fail, each for at most `time-ms`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shrink: bool,
}

/// Sequences of raw calls and background work. They need the workload `register`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct RawSequences {
    /// The sequences to run once each. If there are none, the seed generates them for `time-ms`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub sequences: Vec<Sequence>,
    /// True if a search keeps to API V1, instead of taking each format in turn.
    #[serde(skip_serializing_if = "is_default")]
    pub only_api_v1: bool,
    /// True to shrink the sequences that fail, each for at most `time-ms`.
    #[serde(skip_serializing_if = "is_default")]
    pub shrink: bool,
}

/// Episodes of changes to settings, rules, schedulers and stores.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Admin {
    /// The episodes to run once each. If there are none, the seed generates them for `time-ms`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub episodes: Vec<Vec<Step>>,
    /// True to shrink the episodes that fail, each for at most `time-ms`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub shrink: bool,
}

/// What a round shares with the other rounds on its cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct Round {
    /// The beginning of the keys of all rounds.
    pub(crate) prefix: String,
    /// True if an operator makes harmless changes to the cluster during this round.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) admin: bool,
}
