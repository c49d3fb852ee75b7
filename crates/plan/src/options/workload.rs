//! The options of the workload and its clients.

use super::{
    Evidence, Goal,
    declaration::{Declaration, Form, because, field, when},
    goal,
};
use crate::{
    Plan,
    config::{
        ATTACHED_PREFIX, ClientName, Config, Lie, OperationName, OperationWeights, ReplicaRead,
        Transport,
    },
    workload::read_paths::ATTACHED_TABLE,
};
use findings::Topic;
use nemesis::Verb;
use serde_json::json;
use std::path::Path;

/// The standard test's operations per simulated second. A simulation's cost grows with its
/// operations, and what it finds with its faults.
const SIMULATED_RATE: u64 = 200;
/// The keys and the operations per second of a region that has clients of its own.
const KEYS_PER_REGION: u64 = 16;
const RATE_PER_REGION: u64 = 8;
/// An unoptimised TiKV responds slowly.
const DEBUG_BUILD_TIMEOUT_MS: u64 = 5_000;

pub(super) const OPTIONS: &[Declaration] = &[
    Declaration {
        get: |plan| match plan.traits().flag.and_then(|it| it.strip_prefix("workload ")) {
            Some(kind) => json!(kind),
            None => json!(plan.config.workload.name),
        },
        ..field!("--workload", config.workload.name, |it, plan| {
            it.goal(plan, Evidence::Traffic).only_if(plan.traits().runs_workload())
        })
    },
    Declaration {
        get: |plan| json!(plan.config.workload.operations.as_ref().map(ToString::to_string)),
        ..field!("--operations", config.workload.operations, named_operations)
    },
    Declaration {
        default: |plan| {
            let usual = plan.config.workload.name.default_keys();
            Some(json!(per_region(plan, KEYS_PER_REGION).unwrap_or(usual)))
        },
        moot: left_to_episodes,
        ..field!("--keys", config.workload.keys, goal::none)
    },
    Declaration {
        moot: left_to_episodes,
        ..field!("--distribution", config.workload.distribution, goal::none)
    },
    Declaration {
        moot: |plan| left_to_episodes(plan).or(has_lists(plan)),
        ..field!("--value-bytes", config.workload.value_bytes, goal::none)
    },
    Declaration {
        default: |plan| when(wants_boundary_values(plan), true),
        moot: has_lists,
        form: Form::SwitchOrOff,
        ..field!("--boundary-values", config.workload.boundary_values, |it, plan| {
            it.goal(plan, Evidence::Traffic).only_if(plan.config.workload.boundary_values)
        })
    },
    Declaration {
        needs_trust: true,
        // Deserializing would drop the arguments.
        set: |plan, value| {
            plan.config.workload.client_command = value.as_str().map(Into::into);
            Ok(())
        },
        ..field!("--client-command", config.workload.client_command, |it, plan| {
            Goal::setting(it.flag, Evidence::Traffic).only_if(it.is_set(plan))
        })
        .not_searched("only the user may name a program")
    },
    Declaration {
        default: |plan| Some(json!(client(plan))),
        ..field!("--client", config.workload.client, |it, plan| {
            let is_library = plan.config.workload.client != ClientName::Command;
            it.goal(plan, Evidence::Traffic).only_if(is_library && plan.traits().uses_keys)
        })
    },
    // A request turns it into the client.
    Declaration {
        form: Form::OnOrOff,
        ..Declaration::read_by("--client-retries", |_| json!(false))
    },
    Declaration {
        moot: without_writes_to_lie_about,
        ..field!("--lie", config.workload.lie, goal::counted)
            .not_searched("makes a correct cluster look wrong on purpose")
    },
    Declaration {
        default: |plan| Some(json!(plan.config.workload.name.atomic())),
        moot: without_keys,
        ..field!("--atomic", config.workload.atomic, goal::traffic)
    },
    Declaration {
        moot: |plan| {
            let adds_replicas = plan.has_fault(|it| matches!(it.action, Verb::MaxReplicas { .. }));
            let has_followers = plan.config.cluster.replicas > 1 || adds_replicas;
            let asks_former_leaders = plan.config.workload.replica_read == ReplicaRead::Former;
            because(!has_followers && !asks_former_leaders, "a single replica has no follower")
        },
        ..field!("--replica-read", config.workload.replica_read, |it, plan| {
            Goal::counted(it.flag.into()).only_if(it.is_set(plan))
        })
    },
    field!("--transport", config.workload.transport, goal::counted)
        .not_searched("simulations lack it, and drawing it would change existing seeds"),
    Declaration {
        default: |plan| {
            let prefix = if plan.config.workload.read_paths.is_empty() {
                ATTACHED_PREFIX
            } else {
                ATTACHED_TABLE
            };
            when(plan.config.target.capabilities().shared, prefix)
        },
        moot: without_keys,
        ..field!("--prefix", config.workload.prefix, goal::none)
            .not_searched("the user chooses where keys may be written")
    },
    Declaration {
        moot: left_to_episodes,
        ..field!("--concurrency", config.workload.concurrency, goal::none)
    },
    Declaration {
        default: |plan| {
            let quarter = plan.config.workload.concurrency / 4;
            Some(json!(if plan.traits().has_clients_per_region { 0 } else { quarter }))
        },
        moot: |plan| {
            let why = "each region has its own busy clients";
            left_to_episodes(plan).or(because(plan.traits().has_clients_per_region, why))
        },
        ..field!("--idle-clients", config.workload.idle_clients, goal::none)
    },
    Declaration {
        default: |plan| per_region(plan, RATE_PER_REGION).map(Into::into),
        standard_default: |plan| {
            when(plan.config.target.capabilities().virtual_time, SIMULATED_RATE)
        },
        moot: left_to_episodes,
        ..field!("--rate", config.workload.rate, goal::none)
    },
    Declaration {
        default: |plan| when(has_debug_build(plan), DEBUG_BUILD_TIMEOUT_MS),
        moot: |plan| left_to_episodes(plan).filter(|_| !plan.traits().records_operations),
        form: Form::Time,
        ..field!("--op-timeout", config.workload.op_timeout_ms, goal::none)
            .not_searched("the lengths of faults vary around it instead")
    },
    field!("--change-feed", config.workload.change_feed, |it, plan| {
        let shown_by = if plan.traits().runs_workload() {
            Evidence::Check(it.name().into())
        } else {
            Evidence::Episodes("subscriptions".into())
        };
        it.goal(plan, shown_by).required_if(true).only_if(plan.config.workload.change_feed)
    }),
];

pub(super) fn left_to_episodes(plan: &Plan) -> Option<String> {
    because(!plan.traits().runs_workload(), "episodes choose their own keys, values and delays")
}

fn without_keys(plan: &Plan) -> Option<String> {
    because(!plan.traits().uses_keys, "this run reads and writes no keys")
}

fn without_writes_to_lie_about(plan: &Plan) -> Option<String> {
    use OperationName::{Delete, Put, PutTtl};
    let workload = &plan.config.workload;
    let needed: &[OperationName] = match workload.lie? {
        Lie::ForgetWrite | Lie::StaleRead | Lie::RepeatWrite => &[Put, PutTtl],
        Lie::DenyWrite => &[Put, PutTtl, Delete],
        Lie::SwapAnswers | Lie::LoseAnswer | Lie::DelayAnswer => return None,
    };
    let weights = workload.operations.as_ref()?.weights();
    let has_one = weights.iter().any(|(name, weight)| *weight > 0 && needed.contains(name));
    because(!has_one, "it is about single puts, and --operations has none")
}

fn has_lists(plan: &Plan) -> Option<String> {
    because(plan.config.workload.name.spec().lists, "the elements of lists stay short")
}

/// Without boundary values, no scan would reach its limit. They are left out where the subject is
/// the tester itself, and where a bound on latency needs requests of an even size.
fn wants_boundary_values(plan: &Plan) -> bool {
    let Config { target, workload, liveness, .. } = &plan.config;
    let has_scans = workload.name.spec().weighted_operations && plan.traits().runs_workload();
    let is_real = target.capabilities().real_tikv || workload.client_command.is_some();
    has_scans && is_real && workload.lie.is_none() && !liveness.has_service_bounds()
}

/// Both `cargo build` and `make build` write to a directory named `debug`. The server's `--version`
/// has the profile only after the latter.
fn has_debug_build(plan: &Plan) -> bool {
    let directory = plan.config.target.tikv_server().and_then(Path::parent);
    directory.is_some_and(|directory| directory.ends_with("debug"))
}

fn per_region(plan: &Plan, each: u64) -> Option<u64> {
    plan.traits().has_clients_per_region.then(|| each * u64::from(plan.config.cluster.regions))
}

fn client(plan: &Plan) -> ClientName {
    let it = &plan.config.workload;
    // Under service bounds, a client that is slow to fail over would be taken for a slow cluster.
    let needs_direct = plan.traits().prefers_direct_client
        || it.name.is_transactional()
        || it.transport == Transport::Batch
        || it.replica_read != ReplicaRead::Leader
        || plan.config.liveness.has_service_bounds();
    match it.client_command {
        Some(_) => ClientName::Command,
        None if needs_direct => ClientName::Direct,
        None => ClientName::TikvClient,
    }
}

/// The check adds the operations that a workload has by default.
fn named_operations(_: &Declaration, plan: &Plan) -> Vec<Goal> {
    let weights = plan.config.workload.operations.iter().flat_map(OperationWeights::weights);
    let named = weights.filter(|it| it.1 > 0).map(|it| it.0.name());
    named.map(|it| Goal::new(Topic::Operation, it, Evidence::Operation).required_if(true)).collect()
}
