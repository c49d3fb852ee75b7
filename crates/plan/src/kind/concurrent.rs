//! Runs of concurrent clients, under the faults of a schedule or of a scenario.

use super::{Reduction, RunKind, Traits};
use crate::{Plan, config::Config};
use nemesis::Deck;
use text::words::counted;

/// A description with more kinds of faults leaves out whom each is aimed at.
const AIMED_KINDS_MAX: usize = 6;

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
    let mut kinds: Vec<&str> =
        plan.planned().into_keys().filter(|it| *it != Deck::LOSE_STORE).collect();
    if kinds.len() > AIMED_KINDS_MAX {
        kinds = kinds.into_iter().map(without_aim).collect();
        kinds.sort_unstable();
        kinds.dedup();
    }
    let faults = match plan.scenario() {
        Some(scenario) => format!("scenario {}", scenario.name.name()),
        None if kinds.is_empty() => "no faults".into(),
        None => format!("{} ({})", counted(plan.faults.len() as u64, "fault"), kinds.join(", ")),
    };
    with_size(plan, &faults)
}

/// Returns `stall` for `stall@leader=apply`.
fn without_aim(fault: &str) -> &str {
    fault.split_once('@').map_or(fault, |(name, _)| name)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_short_list_of_faults_has_their_aims() {
        let config = Config { seed: 3, time_ms: 300_000, ..Config::default() };
        let mut plan = crate::Request::default().plan(config).expect("a plan");
        plan.name_its_faults();
        let long = describe(&plan);
        assert!(long.matches("stall").count() == 1 && !long.contains('@'), "{long}");
        plan.faults.retain(|scheduled| scheduled.fault.name.starts_with("stall"));
        plan.faults.truncate(2);
        assert!(describe(&plan).contains("(stall@"), "{}", describe(&plan));
    }
}
