//! Writes a plan as an earlier release did, byte for byte, so that it has the same hash.

use super::{Interleave, Version1, schedule};
use crate::{
    Plan, PlanError,
    config::{Access, ClientName, TargetConfig},
    kind::{Admin, Interleavings, RawSequences, RunKind},
};
use nemesis::Who;
use serde_json::{Value, json};
use std::{collections::BTreeMap, mem::take};

/// The way in which an earlier release wrote one plan, and the plans that it derived from it.
#[derive(Debug, Clone)]
pub struct OldText {
    release: Release,
    stored_victims: BTreeMap<u32, Who>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Release {
    /// Up to 4468dfc0, commands had their arguments.
    WithArguments,
    /// The first release had `client-retries` after `client`.
    WithClientRetries,
    /// f8bc7652 had the topology in `ssh`, and no `aims`.
    WithTopologyInSsh,
    /// The last builds with version 1.
    WithoutArguments,
}

impl OldText {
    /// Returns the old text in which a plan has this hash, if there is one. `file` is the text that
    /// the plan was read from.
    pub fn with_hash(plan: &Plan, file: &[u8], hash: &str) -> Result<Option<Self>, PlanError> {
        let stored = Version1::parse(file);
        let stored_victims = stored.as_ref().map_or_default(schedule::stored_victims);
        for release in [
            Release::WithArguments,
            Release::WithClientRetries,
            Release::WithTopologyInSsh,
            Release::WithoutArguments,
        ] {
            let text = Self { release, stored_victims: stored_victims.clone() };
            if crate::hash(&text.of(plan)?) == hash {
                return Ok(Some(text));
            }
        }
        Ok(None)
    }

    /// Returns the text of a plan.
    pub fn of(&self, plan: &Plan) -> Result<Vec<u8>, PlanError> {
        let mut file = serde_json::to_value(self.version_1(plan))?;
        if let TargetConfig::Attach(attach) = &plan.config.target {
            self.replace_access(&attach.access, &mut file["config"]["target"]);
        }
        match self.release {
            Release::WithArguments => add_arguments(plan, &mut file["config"]),
            Release::WithClientRetries => add_client_retries(&mut file["config"]["workload"]),
            Release::WithTopologyInSsh | Release::WithoutArguments => {}
        }
        Ok(format!("{file:#}\n").into_bytes())
    }

    fn version_1(&self, plan: &Plan) -> Version1 {
        let mut config = plan.config.clone();
        let mut old = Version1 {
            format: plan.format.clone(),
            version: 1,
            tool_version: plan.tool_version.clone(),
            store_ids: plan.store_ids.clone(),
            zones: take(&mut config.cluster.zones),
            branch: plan.branch,
            change_feed: take(&mut config.workload.change_feed),
            boundary_values: take(&mut config.workload.boundary_values),
            clock_drift_percent: take(&mut config.nemesis.clock_drift_percent),
            txn_options: take(&mut config.workload.txn_options),
            read_paths: take(&mut config.workload.read_paths),
            liveness: take(&mut config.liveness),
            strict: plan.strict,
            round: plan.round.clone(),
            config,
            ..Version1::default()
        };
        let blank = Interleave::default();
        match plan.kind.clone() {
            RunKind::Workload => {}
            RunKind::StandardTest(test) => old.standard_test = Some(test),
            RunKind::Scenario(scenario) => old.scenario = Some(scenario),
            RunKind::RaftFaults(faults) => old.raft_faults = Some(faults),
            RunKind::Interleavings(Interleavings { episodes, shrink }) => {
                old.interleave = Some(Interleave { episodes, shrink, ..blank });
            }
            RunKind::RawSequences(RawSequences { sequences, only_api_v1, shrink }) => {
                old.interleave = Some(Interleave { sequences, only_api_v1, shrink, ..blank });
            }
            RunKind::Admin(Admin { episodes, shrink }) => {
                old.interleave = Some(Interleave { admin: Some(episodes), shrink, ..blank });
            }
        }
        schedule::store(plan, &self.stored_victims, &mut old);
        if self.release == Release::WithTopologyInSsh {
            old.aims.clear();
        }
        old
    }

    /// Writes `ssh` or `topology` in the place of `access`, after `kind` and `pd`.
    fn replace_access(&self, access: &Access, target: &mut Value) {
        let Some(target) = target.as_object_mut() else { return };
        let Some(stored) = target.shift_remove("access") else { return };
        let (field, value) = match access {
            Access::Ssh(destinations) => ("ssh", json!(destinations)),
            _ if self.release == Release::WithTopologyInSsh => {
                let (flags, values): (Vec<_>, Vec<_>) = access.flags().into_iter().unzip();
                ("ssh", json!([format!("{}={}", flags[0], values.join(" "))]))
            }
            Access::Topology(file) => ("topology", json!({ "file": file })),
            _ => ("topology", stored),
        };
        target.shift_insert(2, field.into(), value);
    }
}

fn add_arguments(plan: &Plan, config: &mut Value) {
    for (flag, command) in plan.config.user_commands() {
        let section = if flag == "--client-command" { "workload" } else { "target" };
        let field = &mut config[section][flag.trim_start_matches('-')];
        let whole = command.reveal();
        *field = if field.is_array() { whole.split_whitespace().collect() } else { whole.into() };
    }
}

fn add_client_retries(workload: &mut Value) {
    let retries = workload["client"] == json!(ClientName::TikvClientStock);
    if retries {
        workload["client"] = json!(ClientName::TikvClient);
    }
    if let Some(fields) = workload.as_object_mut()
        && let Some(client) = fields.keys().position(|field| field == "client")
    {
        fields.shift_insert(client + 1, "client-retries".into(), json!(retries));
    }
}
