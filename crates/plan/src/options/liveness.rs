//! The options of the liveness checks.

use super::{
    Evidence, Goal,
    cluster::in_simulation,
    declaration::{Declaration, Form, because, field},
    faults::NO_FAULT,
    goal,
};
use crate::Plan;
use findings::Topic;
use nemesis::Who;

pub(super) const OPTIONS: &[Declaration] = &[
    // The checks add their own goals.
    Declaration { form: Form::OnOrOff, ..field!("--liveness", config.liveness.checks, goal::none) },
    Declaration {
        moot: |plan| {
            without_faults(plan)
                .or_else(|| because(spares_leaders(plan), "the faults hit only followers"))
                .or_else(|| beyond_the_run(plan, plan.config.liveness.failover_max_ms?))
        },
        form: Form::Time,
        ..field!("--failover-max", config.liveness.failover_max_ms, bound)
            .not_searched("only the user may replace the bound that the timers give")
    },
    Declaration {
        form: Form::Unit("%"),
        ..field!("--throughput-min", config.liveness.throughput_min_percent, bound)
            .not_searched("the user's own criterion")
    },
    Declaration {
        moot: |plan| {
            without_faults(plan).or_else(|| beyond_the_run(plan, plan.config.liveness.p99_max_ms?))
        },
        form: Form::Unit("ms"),
        ..field!("--p99-max", config.liveness.p99_max_ms, bound)
            .not_searched("the user's own criterion")
    },
    Declaration {
        form: Form::Time,
        ..field!("--recovery-max", config.liveness.recovery_max_ms, bound)
            .not_searched("the user's own criterion")
    },
    field!("--idle-regions", config.liveness.idle_regions, goal::traffic),
    Declaration {
        moot: |plan| in_simulation(plan).or(without_faults(plan)),
        ..field!("--keep-operators", config.liveness.keep_operators, goal::none)
    },
];

fn bound(option: &Declaration, plan: &Plan) -> Vec<Goal> {
    let goal = Goal::new(Topic::Bound, option.flag, Evidence::Answer);
    goal.required_if(true).only_if(option.is_set(plan))
}

fn without_faults(plan: &Plan) -> Option<String> {
    because(plan.traits().has_schedule && plan.faults.is_empty() && !plan.loses_store(), NO_FAULT)
}

fn spares_leaders(plan: &Plan) -> bool {
    plan.traits().has_schedule
        && plan.config.cluster.regions == 1
        && !plan.loses_store()
        && !plan.has_fault(|it| it.ends().any(|who| who != Who::Follower))
}

fn beyond_the_run(plan: &Plan, bound_ms: u64) -> Option<String> {
    let [bound, run] = [bound_ms, plan.config.time_ms].map(|it| it as f64 / 1e3);
    (bound >= run).then(|| format!("a run of {run} s cannot exceed {bound} s"))
}
