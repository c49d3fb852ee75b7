//! Runs of concurrent clients, under the faults of a schedule or of a scenario.

use super::{Reduction, RunKind, Traits};
use crate::{Plan, config::Config};
use nemesis::Deck;
use text::words::counted;

/// Concurrent clients under scheduled faults. The other kinds say how they differ from it.
pub const SCHEDULE: Traits = Traits {
    flag: None,
    implies: &[],
    own_workload: None,
    has_schedule: true,
    schedules_transactions: false,
    records_operations: true,
    continues_after_failure: false,
    leaves_cluster_reusable: true,
    tolerates_stress: true,
    repetition: "real processes repeat the schedule, not the interleaving",
    reduction: Reduction::OfSchedule,
    lists_episodes: |_| false,
    is_destructive: false,
    needs_proxy: false,
    allows_liveness: true,
    allows_read_paths: true,
    not_simulated: None,
    run_name: None,
    has_clients_per_region: false,
    prefers_direct_client: false,
    uses_keys: true,
    requested: || RunKind::Workload,
    check: |_| Ok(()),
    settings: |_| Vec::new(),
    describe,
    found: |_, _| Ok(None),
};

/// Concurrent clients under the script of a scenario.
pub const SCENARIO: Traits = Traits {
    has_schedule: false,
    tolerates_stress: false,
    reduction: Reduction::Never("a scenario is a fixed script and cannot be shrunk"),
    is_destructive: true,
    allows_liveness: false,
    not_simulated: Some(
        "a scenario needs real processes and cannot be simulated: use test or scenario",
    ),
    ..SCHEDULE
};

fn describe(plan: &Plan) -> String {
    let kinds: Vec<&str> =
        plan.planned().into_keys().filter(|it| *it != Deck::LOSE_STORE).collect();
    let faults = match plan.scenario() {
        Some(scenario) => format!("scenario {}", scenario.name.name()),
        None if kinds.is_empty() => "no faults".into(),
        None => format!("{} ({})", counted(plan.faults.len() as u64, "fault"), kinds.join(", ")),
    };
    with_size(plan, &faults)
}

/// Adds the size of the workload and the cluster to a description of the faults.
pub(super) fn with_size(plan: &Plan, faults: &str) -> String {
    let Config { cluster, workload, time_ms, .. } = &plan.config;
    let stress = match plan.config.target.stress_groups().len() {
        0 => String::new(),
        groups => format!(", {}", counted(groups as u64, "stress group")),
    };
    format!(
        "{faults}, {} ({} idle), {}, {}, {}, {}{stress}, {:.1} s",
        counted(workload.concurrency, "client"),
        workload.idle_clients,
        counted(cluster.stores, "store"),
        counted(cluster.replicas, "replica"),
        counted(cluster.regions, "region"),
        counted(workload.keys, "key"),
        *time_ms as f64 / 1e3
    )
}
