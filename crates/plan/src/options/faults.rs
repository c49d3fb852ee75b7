//! The options that size and space the faults.

use super::{
    declaration::{Declaration, Form, Printed, because, field},
    goal,
};
use crate::{Execution, Plan, config::FaultTimes};
use nemesis::Verb;
use serde_json::json;

pub(super) const NO_FAULT: &str = "no fault is scheduled";

pub(super) const OPTIONS: &[Declaration] = &[
    Declaration {
        default: |plan| Some(json!(usual(plan).interval_ms)),
        moot: without_schedule,
        form: Form::Time,
        printed: |plan| if_pinned(plan, plan.execution.free_interval),
        ..field!("--nemesis-interval", config.nemesis.interval_ms, goal::none)
    },
    // The parser turns it into the next two.
    Declaration {
        default: |plan| Some(json!([usual(plan).pause_ms_min, usual(plan).pause_ms_max])),
        moot: without_lengths,
        printed: |_| Printed::Never,
        ..Declaration::read_by("--fault-length", |Plan { config, .. }| {
            json!([config.nemesis.pause_ms_min, config.nemesis.pause_ms_max])
        })
    },
    Declaration {
        default: |plan| Some(json!(usual(plan).pause_ms_min)),
        moot: without_lengths,
        // Under service bounds all faults have the longest length.
        printed: |plan| {
            let default_fits = usual(plan).pause_ms_min <= plan.config.nemesis.pause_ms_max;
            Printed::never_if(plan.config.liveness.has_service_bounds() && default_fits)
        },
        ..field!("--pause-ms-min", config.nemesis.pause_ms_min, goal::none)
    },
    Declaration {
        default: |plan| Some(json!(usual(plan).pause_ms_max.max(plan.config.nemesis.pause_ms_min))),
        moot: without_lengths,
        printed: |plan| if_pinned(plan, plan.execution.free_pause_max),
        ..field!("--pause-ms-max", config.nemesis.pause_ms_max, goal::none)
    },
    Declaration {
        moot: |plan| {
            let skews = plan.has_fault(|it| matches!(it.action, Verb::ClockSkew { .. }));
            because(!skews, "no clock-skew is scheduled")
        },
        ..field!("--clock-drift", config.nemesis.clock_drift_percent, goal::none)
            .not_searched("more drift than leases tolerate fails a correct cluster")
    },
];

fn usual(plan: &Plan) -> FaultTimes {
    FaultTimes::of_profile(plan.config.cluster.profile)
}

fn without_schedule(plan: &Plan) -> Option<String> {
    let is_calm = plan.config.nemesis.faults.is_empty() && plan.faults.is_empty();
    because(is_calm && plan.scenario().is_none(), NO_FAULT)
}

fn without_lengths(plan: &Plan) -> Option<String> {
    let has_length = |action: &Verb| {
        !matches!(
            action,
            Verb::TransferLeader
                | Verb::TransferPdLeader
                | Verb::MoveReplica
                | Verb::Split
                | Verb::Merge
        )
    };
    // Under service bounds, the length is also the time for which a fault's effect is measured.
    let is_used = plan.scenario().is_some()
        || plan.config.liveness.has_service_bounds()
        || plan.has_fault(|fault| has_length(&fault.action))
        || plan.requested_faults().iter().any(|(spec, _)| has_length(&spec.fault.action));
    without_schedule(plan).or_else(|| because(!is_used, "none of these faults has a length"))
}

/// Without its flag, a time follows the run's length under service bounds, and the servers' timers
/// on real TiKV. A plan from a file does not say whether it had the flag.
fn if_pinned(plan: &Plan, is_free: bool) -> Printed {
    let is_paced = plan.config.target.capabilities().real_tikv && !plan.faults.is_empty();
    let is_pinned = !is_free && plan.execution != Execution::default();
    Printed::always_if(plan.config.liveness.has_service_bounds() || is_paced && is_pinned)
}
