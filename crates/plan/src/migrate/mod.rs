//! Reads plans of version 1. No other code knows their form.
//!
//! | Version 1 | Version 2 |
//! |---|---|
//! | `schedule`, `aims` and `named-faults` | `faults`, see `schedule` |
//! | `standard-test`, `scenario`, `interleave` and `raft-faults` | `kind` |
//! | `zones` | in `config.cluster` |
//! | `change-feed`, `boundary-values`, `txn-options` and `read-paths` | in `config.workload` |
//! | `clock-drift-percent` | in `config.nemesis` |
//! | `liveness` | in `config` |
//! | `client-retries` in `config.workload` | the client `tikv-client-stock` |
//!
//! The journal of an interrupted `shrink` identifies plans by the hashes of their old text, so
//! [`OldText`] can also write that.

mod schedule;
#[cfg(test)]
mod tests;
mod text;

pub use text::OldText;

use crate::{
    Branch, Plan,
    config::{ClientName, Config, LivenessConfig, WorkloadName, is_default},
    episodes::raft::RaftFaults,
    episodes::{Episode, admin, raw::Sequence},
    kind::scenario::ScenarioConfig,
    kind::{Admin, Interleavings, RawSequences, RunKind, StandardTest},
    run_kind::Round,
    workload::read_paths::ReadPath,
};
use schedule::{Aim, Entry, NamedFault};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// A plan of version 1. Hashes depend on the order of its fields.
#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
struct Version1 {
    #[serde(rename = "$schema", default, skip_serializing)]
    _schema: Option<String>,
    format: String,
    version: u32,
    tool_version: String,
    config: Config,
    schedule: Vec<Entry>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    aims: Vec<Aim>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    store_ids: Option<Vec<u64>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    named_faults: Vec<NamedFault>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    standard_test: Option<StandardTest>,
    #[serde(default, skip_serializing_if = "is_default")]
    zones: u32,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    scenario: Option<ScenarioConfig>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    branch: Option<Branch>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    interleave: Option<Interleave>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    raft_faults: Option<RaftFaults>,
    #[serde(default, skip_serializing_if = "is_default")]
    change_feed: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    boundary_values: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    clock_drift_percent: Option<u32>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    txn_options: transactions::Options,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    read_paths: BTreeSet<ReadPath>,
    #[serde(default, skip_serializing_if = "is_default")]
    liveness: LivenessConfig,
    #[serde(default, skip_serializing_if = "is_default")]
    strict: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    round: Option<Round>,
}

/// Three kinds of run. `admin` and the workload told them apart.
#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
struct Interleave {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    episodes: Vec<Episode>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    sequences: Vec<Sequence>,
    #[serde(skip_serializing_if = "Option::is_none")]
    admin: Option<Vec<Vec<admin::Step>>>,
    #[serde(skip_serializing_if = "is_default")]
    only_api_v1: bool,
    #[serde(skip_serializing_if = "is_default")]
    shrink: bool,
}

/// Returns the `config` of a plan of any version, without checking the rest of the plan.
pub fn config(plan: &Value) -> Result<Config, serde_json::Error> {
    let mut config = plan["config"].clone();
    replace_client_retries(&mut config);
    serde_json::from_value(config)
}

/// Converts the text of a plan of version 1. The error names the place in that text.
pub(crate) fn from_version_1(text: &[u8]) -> Result<Plan, String> {
    let old = Version1::parse(text)?;
    let faults = schedule::faults(&old)?;
    let mut config = old.config;
    config.cluster.zones = old.zones;
    config.workload.change_feed = old.change_feed;
    config.workload.boundary_values = old.boundary_values;
    config.workload.txn_options = old.txn_options;
    config.workload.read_paths = old.read_paths;
    config.nemesis.clock_drift_percent = old.clock_drift_percent;
    config.liveness = old.liveness;
    let kind = match (old.standard_test, old.scenario, old.interleave, old.raft_faults) {
        (None, None, None, None) => RunKind::Workload,
        (Some(standard), None, None, None) => RunKind::StandardTest(standard),
        (None, Some(scenario), None, None) => RunKind::Scenario(scenario),
        (None, None, Some(interleave), None) => interleave.kind(config.workload.name)?,
        (None, None, None, Some(faults)) => RunKind::RaftFaults(faults),
        _ => {
            return Err("it has more than one of standard-test, scenario, interleave and \
                        raft-faults"
                .into());
        }
    };
    Ok(Plan {
        tool_version: old.tool_version,
        kind,
        faults,
        store_ids: old.store_ids,
        branch: old.branch,
        strict: old.strict,
        round: old.round,
        ..Plan::blank(config)
    })
}

impl Version1 {
    fn parse(text: &[u8]) -> Result<Self, String> {
        let mut file: Value = serde_json::from_slice(text).map_err(|error| error.to_string())?;
        if let Some(config) = file.get_mut("config") {
            replace_client_retries(config);
        }
        serde_path_to_error::deserialize(file)
            .map_err(|error| format!("{}: {}", error.path(), error.inner()))
    }
}

impl Interleave {
    fn kind(self, workload: WorkloadName) -> Result<RunKind, String> {
        let Self { episodes, sequences, admin, only_api_v1, shrink } = self;
        let is_raw = workload == WorkloadName::Register;
        match admin {
            Some(admin) if episodes.is_empty() && sequences.is_empty() => {
                Ok(RunKind::Admin(Admin { episodes: admin, shrink }))
            }
            None if is_raw && episodes.is_empty() => {
                Ok(RunKind::RawSequences(RawSequences { sequences, only_api_v1, shrink }))
            }
            None if !is_raw && sequences.is_empty() => {
                Ok(RunKind::Interleavings(Interleavings { episodes, shrink }))
            }
            _ => Err("interleave: the workload register takes only sequences, others take only \
                      episodes, and admin excludes both"
                .into()),
        }
    }
}

fn replace_client_retries(config: &mut Value) {
    if let Some(Value::Object(workload)) = config.get_mut("workload")
        && workload.shift_remove("client-retries") == Some(json!(true))
    {
        workload.insert("client".into(), json!(ClientName::TikvClientStock));
    }
}
