//! Runs of concurrent clients, under the faults of a schedule or of a scenario.

use super::{Kind, Reduction};
use crate::{
    Plan,
    config::{ClientName, Config},
    counted,
    scenario::ScenarioConfig,
};
use nemesis::Deck;

/// Concurrent clients under scheduled faults. The other kinds say how they differ from it.
pub const SCHEDULE: Kind = Kind {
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
    defaults: |_| (),
    adopt: |_| (),
    check: |_| Ok(()),
    settings: |_| Vec::new(),
    describe,
    command,
    found: |_, _| Ok(None),
};

/// Concurrent clients under the script of a scenario.
pub const SCENARIO: Kind = Kind {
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
    let faults = match &plan.scenario {
        Some(scenario) => format!("scenario {}", scenario.name.name()),
        None if kinds.is_empty() => "no faults".into(),
        None => format!("{} ({})", counted(plan.schedule.len() as u64, "fault"), kinds.join(", ")),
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
        counted(workload.concurrency.into(), "client"),
        workload.idle_clients,
        counted(cluster.stores.into(), "store"),
        counted(cluster.replicas.into(), "replica"),
        counted(cluster.regions.into(), "region"),
        counted(workload.keys, "key"),
        *time_ms as f64 / 1e3
    )
}

fn command(plan: &Plan) -> String {
    let Some(scenario) = &plan.scenario else { return test_command(plan, Config::default()) };
    let defaults = Config::of_scenario(scenario.name);
    let mut flags = scenario.flags(&ScenarioConfig::of(scenario.name));
    // A scenario has no scheduled faults, and ends by itplan.
    let drawn = |flag: &String| flag.starts_with("--nemesis ") || flag.starts_with("--time ");
    flags.extend(plan.config.flags(&defaults).into_iter().filter(|flag| !drawn(flag)));
    format!("jepsen-tikv scenario {} {}", scenario.name.name(), flags.join(" "))
}

/// The `test` command that repeats a plan, without the flags that have these defaults.
pub(super) fn test_command(plan: &Plan, mut defaults: Config) -> String {
    let mut words = Vec::from_iter(plan.kind().flag.map(|flag| format!("--{flag}")));
    if plan.liveness.has_service_bounds() {
        // These have other defaults then.
        defaults.workload.client = ClientName::Direct;
        (defaults.nemesis.interval_ms, defaults.nemesis.pause_ms_max) = (u64::MAX, u64::MAX);
        defaults.nemesis.pause_ms_min = plan.config.nemesis.pause_ms_min;
    }
    if let Some(standard) = plan.standard() {
        // `--replicas` turns the standard test off, and `--workload` its contended keys.
        defaults.cluster.replicas = plan.config.cluster.replicas;
        defaults.cluster.regions = plan.default_regions();
        let is_default = plan.config.workload.name == defaults.workload.name;
        words.extend((is_default && !standard.contended_keys).then(|| "--workload ycsb-a".into()));
    } else if plan.config.allows_standard_test() {
        defaults.cluster.replicas = 0;
    }
    words.extend(plan.option_flags());
    words.insert(0, plan.config.command_line(&defaults));
    words.join(" ")
}
