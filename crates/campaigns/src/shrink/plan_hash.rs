//! The hashes by which a shrink journal identifies plans.
//!
//! A hash covers the text of `plan.json`, which differs between releases by a few fields. A journal
//! is continued with the hashes that it was begun with, so that its steps are found again.

use crate::CampaignError;
use plan::{
    Plan,
    config::{Access, ClientName, TargetConfig},
};
use serde_json::{Value, json};

/// The text that a journal's hashes cover.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlanText {
    /// The plan as it is written now.
    Current,
    /// The plan as the first release wrote it, with `client-retries` after `client`.
    WithClientRetries,
    /// The plan as f8bc7652 wrote it, with the topology in `ssh`, and no `aims`.
    WithTopologyInSsh,
    /// The plan as 4468dfc0 wrote it, with the arguments of its commands.
    WithArguments,
}

impl PlanText {
    /// Returns the text of `plan` that has this hash, or the current one if none has.
    pub fn with_hash(plan: &Plan, hash: &str) -> Result<Self, CampaignError> {
        for text in
            [Self::Current, Self::WithClientRetries, Self::WithTopologyInSsh, Self::WithArguments]
        {
            if text.hash(plan)? == hash {
                return Ok(text);
            }
        }
        Ok(Self::Current)
    }

    /// Returns the hash of a plan.
    pub fn hash(self, plan: &Plan) -> Result<String, CampaignError> {
        if self == Self::Current {
            return Ok(plan::hash(&plan.to_json()?));
        }
        if self == Self::WithArguments {
            return Ok(plan::hash(with_arguments(plan)?.as_bytes()));
        }
        if self == Self::WithTopologyInSsh {
            return Ok(plan::hash(with_topology_in_ssh(plan)?.as_bytes()));
        }
        let (client, retries) = match plan.config.workload.client {
            ClientName::TikvClientStock => (ClientName::TikvClient, true),
            other => (other, false),
        };
        let field = |client| serde_json::to_string(&client).map(|it| format!("\"client\": {it},"));
        let old = format!("{}\n      \"client-retries\": {retries},", field(client)?);
        let text = serde_json::to_string_pretty(&without_access(plan)?)? + "\n";
        Ok(plan::hash(text.replacen(&field(plan.config.workload.client)?, &old, 1).as_bytes()))
    }
}

/// Returns the plan's file with the field `ssh` or `topology` in the place of `access`.
fn without_access(plan: &Plan) -> Result<Value, CampaignError> {
    let mut file = serde_json::to_value(plan)?;
    if let (TargetConfig::Attach(attach), Value::Object(target)) =
        (&plan.config.target, &mut file["config"]["target"])
        && let Some(access) = target.shift_remove("access")
    {
        let (field, value) = match &attach.access {
            Access::Ssh(destinations) => ("ssh", json!(destinations)),
            Access::Topology(file) => ("topology", json!({ "file": file })),
            _ => ("topology", access),
        };
        target.shift_insert(2, field.into(), value);
    }
    Ok(file)
}

fn with_arguments(plan: &Plan) -> Result<String, CampaignError> {
    let mut file = without_access(plan)?;
    for (flag, command) in plan.config.user_commands() {
        let section = if flag == "--client-command" { "workload" } else { "target" };
        let field = &mut file["config"][section][flag.trim_start_matches('-')];
        let whole = command.reveal();
        *field = if field.is_array() { whole.split_whitespace().collect() } else { whole.into() };
    }
    Ok(serde_json::to_string_pretty(&file)? + "\n")
}

fn with_topology_in_ssh(plan: &Plan) -> Result<String, CampaignError> {
    let mut file = without_access(plan)?;
    file.as_object_mut().map(|it| it.shift_remove("aims"));
    if let (TargetConfig::Attach(attach), Value::Object(target)) =
        (&plan.config.target, &mut file["config"]["target"])
        && target.shift_remove("topology").is_some()
    {
        let (flags, values): (Vec<_>, Vec<_>) = attach.access.flags().into_iter().unzip();
        let ssh = json!([format!("{}={}", flags[0], values.join(" "))]);
        // It followed `kind` and `pd`.
        target.shift_insert(2, "ssh".into(), ssh);
    }
    Ok(serde_json::to_string_pretty(&file)? + "\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::Config;

    #[test]
    fn a_journal_of_a_plan_with_the_arguments_of_its_client_is_recognised() {
        let mut config = Config::default();
        config.workload.client = ClientName::Command;
        config.workload.client_command = Some("worker 1".into());
        let plan = Plan::draw(config).expect("a plan");
        let mut old = json!(plan);
        old["config"]["workload"]["client-command"] = json!("worker 1");
        let text = PlanText::with_hash(&plan, &plan::hash(format!("{old:#}\n").as_bytes()));
        assert_eq!(text.ok(), Some(PlanText::WithArguments));
    }

    #[test]
    fn a_journal_of_a_plan_with_the_topology_in_ssh_is_recognised() {
        let mut config = Config::default();
        config.nemesis.faults = vec!["kill-one".into()];
        let mut old = json!(Plan::draw(config).expect("a plan"));
        old["config"]["nemesis"]["faults"] = json!(["kill-zone"]);
        old["config"]["target"] = json!({"kind": "attach", "pd": ["127.0.0.1:1"],
            "ssh": ["topology=hosts.yaml"], "ssh-command": ["ssh"], "keep-keys": false});
        let old = format!("{old:#}\n");
        let plan = Plan::parse(old.as_bytes()).expect("a plan");
        let text = PlanText::with_hash(&plan, &plan::hash(old.as_bytes()));
        assert_eq!(text.ok(), Some(PlanText::WithTopologyInSsh));
    }
}
