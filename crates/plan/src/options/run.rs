//! The options that say what kind of run it is, and for how long it runs.

use super::{
    Evidence, Goal, Untested,
    declaration::{Declaration, Form, Printed, because, field, typed},
    goal, requested_faults,
};
use crate::{
    Plan,
    config::{Config, default_name},
    kind::scenario::{ScenarioConfig, ScenarioName},
};
use serde::Serialize;
use serde_json::{Value, json};

pub(super) const OPTIONS: &[Declaration] = &[
    Declaration {
        get: |plan| match &plan.config.nemesis.faults[..] {
            [] => json!("none"),
            faults => json!(faults),
        },
        set: |plan, names| {
            let mut faults: Vec<String> = typed("--nemesis", names)?;
            let has_none = faults.iter().any(|name| name == "none");
            faults.retain(|name| name != "none");
            if let Some(other) = faults.first().filter(|_| has_none) {
                let reason = format!("{other} is named too; omit one of them");
                return Err(Untested::new("nemesis none", reason).into());
            }
            plan.config.nemesis.faults = faults;
            Ok(())
        },
        printed: unless_scripted,
        ..field!("--nemesis", config.nemesis.faults, |_, plan| requested_faults::goals(plan))
    },
    Declaration {
        form: Form::Time,
        printed: unless_scripted,
        ..field!("--time", config.time_ms, goal::none)
    },
    Declaration { printed: |_| Printed::Always, ..field!("--seed", config.seed, goal::none) },
    Declaration {
        default: |plan| Some(json!(name(plan))),
        // It only chooses the directory.
        printed: |_| Printed::Never,
        ..field!("--name", config.name, goal::none)
    },
];

pub(super) const KINDS: &[Declaration] = &[
    Declaration {
        goals: own_check,
        ..Declaration::read_by("--interleave", |plan| {
            json!(plan.traits().flag == Some("interleave"))
        })
    },
    Declaration {
        goals: own_check,
        ..Declaration::read_by("--raft-faults", |plan| {
            json!(plan.traits().flag == Some("raft-faults"))
        })
    },
];

pub(super) const SCENARIO: &[Declaration] = &[
    Declaration {
        form: Form::Time,
        ..Declaration::read_by("--window", |plan| scripted(plan, |it| it.window_ms))
    },
    Declaration {
        moot: |plan| only_in(ScenarioName::TwoStores, plan),
        form: Form::Time,
        ..Declaration::read_by("--gap-max", |plan| scripted(plan, |it| it.gap_max_ms))
    },
    Declaration {
        default: |plan| Some(json!(ScenarioConfig::usual_patience_ms(&plan.config))),
        form: Form::Time,
        ..Declaration::read_by("--patience", |plan| scripted(plan, |it| it.patience_ms))
    },
    Declaration {
        moot: |plan| only_in(ScenarioName::OneStore, plan),
        ..Declaration::read_by("--ops-back", |plan| scripted(plan, |it| it.ops_back_percent))
    },
    Declaration {
        moot: |plan| only_in(ScenarioName::TwoStores, plan),
        ..Declaration::read_by("--no-wait", |plan| scripted(plan, |it| !it.wait))
    },
];

fn only_in(name: ScenarioName, plan: &Plan) -> Option<String> {
    let is_other = plan.scenario().is_some_and(|scenario| scenario.name != name);
    because(is_other, &format!("only the scenario {} has it", name.name()))
}

fn scripted<T: Serialize>(plan: &Plan, get: fn(&ScenarioConfig) -> T) -> Value {
    json!(plan.scenario().map(get))
}

/// A scenario has no scheduled faults, and ends by itself.
fn unless_scripted(plan: &Plan) -> Printed {
    if plan.scenario().is_some() { Printed::Never } else { Printed::Always }
}

fn name(plan: &Plan) -> String {
    match (plan.scenario(), plan.traits().run_name) {
        (Some(scenario), _) => Config::of_scenario(scenario.name).name,
        (_, Some(name)) => name.into(),
        _ => default_name(plan.config.workload.name, &plan.config.nemesis.faults),
    }
}

fn own_check(option: &Declaration, plan: &Plan) -> Vec<Goal> {
    let check = plan.traits().own_workload.unwrap_or(option.name());
    option.goal(plan, Evidence::Check(check.into())).only_if(option.is_set(plan))
}
