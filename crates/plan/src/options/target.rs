//! The options that name the cluster under test. The parser builds a target as a whole, because
//! it has to find programs and read files, so these declarations only read it.

use super::{
    Evidence, Goal,
    declaration::{Declaration, Form, because},
    goal,
    workload::left_to_episodes,
};
use crate::{
    Plan,
    config::{AttachConfig, BinariesConfig, Config, SecurityConfig, TargetConfig},
};
use nemesis::Capability;
use serde::Serialize;
use serde_json::{Value, json};
use std::path::Path;

pub(super) const OPTIONS: &[Declaration] = &[
    Declaration::read_by("--target", |Plan { config, .. }| {
        json!(config.target.capabilities().real_tikv.then(|| config.target.name()))
    }),
    trusted("--version", |plan| match &plan.config.target {
        TargetConfig::Playground(it) => json!(it.version),
        _ => Value::Null,
    }),
    trusted("--tikv-server", |plan| started(plan, |it| shown(&it.tikv_server))),
    trusted("--pd-server", |plan| started(plan, |it| shown(&it.pd_server))),
    Declaration {
        moot: |plan| {
            let why = "no store is upgraded without --nemesis rolling-upgrade";
            because(!plan.has_fault(|it| it.requires(Capability::SecondBinary)), why)
        },
        ..trusted("--upgrade-to", |plan| started(plan, second_program))
    },
    trusted("--pd", |plan| {
        let has_inventory = plan.config.target.capabilities().inventory;
        attached(plan, |it| (!has_inventory).then(|| it.pd.clone()))
    }),
    Declaration { form: Form::Repeated, ..trusted("--ssh", |plan| access(plan, "ssh")) },
    trusted("--tiup-cluster", |plan| access(plan, "tiup-cluster")),
    trusted("--topology", |plan| access(plan, "topology")),
    trusted("--kubernetes", |plan| access(plan, "kubernetes")),
    trusted("--image", |plan| access(plan, "image")),
    Declaration {
        default: |_| Some(json!("ssh")),
        moot: |plan| {
            let target = &plan.config.target;
            let is_local =
                matches!(target, TargetConfig::Attach(attach) if attach.access.is_local());
            because(is_local || target.capabilities().pods, "no host is reached by ssh")
        },
        ..trusted("--ssh-command", |plan| attached(plan, |it| it.ssh_command.clone()))
    },
    Declaration {
        moot: without_kills,
        ..trusted("--kill-command", |plan| attached(plan, |it| it.kill_command.clone()))
    },
    Declaration {
        moot: without_kills,
        ..trusted("--start-command", |plan| attached(plan, |it| it.start_command.clone()))
    },
    trusted("--ca", |plan| certificate(plan, |it| &it.ca)),
    trusted("--cert", |plan| certificate(plan, |it| &it.cert)),
    trusted("--key", |plan| certificate(plan, |it| &it.key)),
    trusted("--allow-faults", |plan| attached(plan, |it| it.allow_faults)),
    trusted("--allow-crash", |plan| attached(plan, |it| it.allow_crash.clone())),
    trusted("--allow-mixed-apis", |plan| attached(plan, |it| it.allow_mixed_apis)),
    Declaration::read_by("--keep-keys", |plan| attached(plan, |it| it.keep_keys)),
    Declaration {
        goals: goal::splits,
        ..Declaration::read_by("--region-split-size", |plan| {
            json!(plan.config.target.region_split_size())
        })
    },
    Declaration {
        goals: |_, plan| {
            let count = plan.config.target.settings().len();
            Goal::setting(format!("server settings ({count})"), Evidence::Traffic)
                .only_if(count > 0)
        },
        form: Form::Repeated,
        ..Declaration::read_by("--set", |plan| json!(plan.config.target.settings()))
    },
    Declaration {
        moot: left_to_episodes,
        goals: |option, plan| {
            let points = plan.config.target.failpoints().iter();
            points.map(|it| Goal::counted(format!("{} {it}", option.flag))).collect()
        },
        form: Form::Repeated,
        ..Declaration::read_by("--failpoint", |plan| json!(plan.config.target.failpoints()))
    },
    Declaration {
        goals: goal::traffic,
        ..Declaration::read_by("--stress", |plan| json!(plan.config.target.stress().is_some()))
    },
];

impl TargetConfig {
    /// The flags that name the target again, one string each.
    pub fn flags(&self) -> Vec<String> {
        Plan::blank(self.alone()).printed(OPTIONS.iter())
    }

    /// The target's flags that `replay` and `shrink` need again, as words.
    pub fn named_words(&self) -> Vec<String> {
        self.alone().named_words()
    }

    fn alone(&self) -> Config {
        Config { target: self.clone(), ..Config::default() }
    }
}

fn without_kills(plan: &Plan) -> Option<String> {
    because(!plan.has_fault(|it| it.requires(Capability::Kill)), "no fault kills a store")
}

const fn trusted(flag: &'static str, get: fn(&Plan) -> Value) -> Declaration {
    Declaration { needs_trust: true, ..Declaration::read_by(flag, get) }
}

fn started<T: Serialize>(plan: &Plan, get: impl Fn(&BinariesConfig) -> T) -> Value {
    if let TargetConfig::Binaries(it) = &plan.config.target { json!(get(it)) } else { Value::Null }
}

fn attached<T: Serialize>(plan: &Plan, get: impl Fn(&AttachConfig) -> T) -> Value {
    if let TargetConfig::Attach(it) = &plan.config.target { json!(get(it)) } else { Value::Null }
}

fn second_program(it: &BinariesConfig) -> Option<String> {
    it.upgrades.then(|| it.upgrade_to.as_deref().map_or("PATH".into(), shown))
}

fn access(plan: &Plan, flag: &str) -> Value {
    attached(plan, |it| {
        let own = it.access.flags().into_iter().filter(|it| it.0 == flag);
        own.map(|it| it.1).collect::<Vec<_>>()
    })
}

/// In a pod, certificates come from the cluster's secret.
fn certificate(plan: &Plan, file: fn(&SecurityConfig) -> &Path) -> Value {
    let is_in_pod = plan.config.target.capabilities().pods;
    attached(plan, |it| it.security.as_ref().filter(|_| !is_in_pod).map(file).map(shown))
}

fn shown(path: &Path) -> String {
    path.display().to_string()
}
