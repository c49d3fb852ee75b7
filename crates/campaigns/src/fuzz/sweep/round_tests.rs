use super::{
    background,
    overlaps::LONG_OUTAGE_MS,
    plans::{RARE_KEY_ROTATION, chosen_steps, steps},
    probes::COVERED_BY_ROUNDS,
    rounds::{CHURN, PATIENT_PEERS, PER_CLUSTER, WITHOUT_GC},
    tests::{plan_of, space},
};
use crate::fuzz::Space;
use nemesis::{Family, Pool, Verb};
use plan::{
    Plan,
    config::{ApiVersion, BinariesConfig, TargetConfig},
};
use std::collections::BTreeSet;

fn rounds(space: &Space, clusters: u64) -> Vec<Plan> {
    let rounds = steps(1, space).filter(|it| it.round.is_some());
    rounds.take((clusters * PER_CLUSTER) as usize).map(|it| plan_of(&it, space)).collect()
}

/// Returns the first rounds of each kind of cluster, for other tests.
pub(crate) fn some_rounds() -> Vec<Plan> {
    let all = rounds(&space(BinariesConfig::default()), 4);
    all.chunks(PER_CLUSTER as usize).flat_map(|it| it[..6].to_vec()).collect()
}

#[test]
fn the_rounds_of_a_cluster_can_share_it_and_be_read_again() {
    for api_version in [None, Some(ApiVersion::V1), Some(ApiVersion::V2)] {
        let plans = rounds(&Space { api_version, ..space(BinariesConfig::default()) }, 2);
        let prefixes: BTreeSet<_> = plans.iter().map(|it| &it.config.workload.prefix).collect();
        assert_eq!(prefixes.len(), plans.len());
        for cluster in plans.chunks(PER_CLUSTER as usize) {
            let is_transactional = |it: &Plan| it.config.workload.name.is_transactional();
            let kinds: BTreeSet<_> = cluster.iter().map(is_transactional).collect();
            assert_eq!(kinds.len() == 2, cluster[0].config.cluster.api_version == ApiVersion::V2);
            for plan in cluster {
                let mut short = plan.clone();
                short.shorten_round(20_000);
                for plan in [plan, &short] {
                    assert_eq!(plan.cluster_needed(), cluster[0].cluster_needed());
                    assert_eq!(Plan::parse(&plan.to_json().expect("JSON")).as_ref(), Ok(plan));
                }
            }
        }
    }
}

#[test]
fn replicas_compare_their_hashes_until_the_first_round_with_gc() {
    let plans = rounds(&space(BinariesConfig::default()), 2);
    for plan in &plans {
        assert!(
            matches!(plan.started().target, TargetConfig::Binaries(it) if it.consistency_check)
        );
        assert_eq!(plan.ends_consistency_checks(), plan.config.workload.transactions.gc);
    }
    let first = plans.iter().position(Plan::ends_consistency_checks).expect("a round with GC");
    assert!((WITHOUT_GC..PER_CLUSTER).contains(&(first as u64)), "{first}");
}

#[test]
fn no_cluster_gets_the_harsh_values_of_stress() {
    let space = space(BinariesConfig::default());
    let firsts = steps(1, &space).filter(|it| it.round.is_some()).step_by(PER_CLUSTER as usize);
    let plans: Vec<_> = firsts.take(16).map(|it| plan_of(&it, &space)).collect();
    let groups = plans.iter().flat_map(|it| it.config.target.stress_groups());
    let settings = groups.flat_map(|it| it.settings.clone());
    for milder in [RARE_KEY_ROTATION, PATIENT_PEERS] {
        let mut values: Vec<_> =
            settings.clone().filter(|it| milder.starts_with(it.key())).collect();
        values.dedup();
        assert_eq!(values, [milder.parse().expect("a setting")]);
    }
}

#[test]
fn a_probe_with_encryption_rotates_its_keys_rarely_too() {
    let space = space(BinariesConfig::default());
    let probe = steps(1, &space).find(|step| step.probe.name == "power-failures").expect("a probe");
    let config = probe.config(&space).expect("a configuration");
    let settings = config.target.stress_groups().iter().flat_map(|group| &group.settings);
    let periods: Vec<_> = settings.filter(|it| RARE_KEY_ROTATION.starts_with(it.key())).collect();
    assert_eq!(periods, [&RARE_KEY_ROTATION.parse().expect("a setting")]);
}

#[test]
fn a_round_restarts_one_store_instead_of_all() {
    let plans = rounds(&space(BinariesConfig::default()), 2);
    let has = |name| plans.iter().any(|plan| plan.faults.iter().any(|it| it.fault.name == name));
    assert!(has("restart@store") && !has("rolling-restart"));
}

#[test]
fn a_few_rounds_have_churn_a_long_outage_and_kills_of_lagging_stores() {
    let plans = &rounds(&space(BinariesConfig::default()), 1)[..5];
    let count =
        |is_it: fn(&nemesis::Fault) -> bool| plans.iter().filter(|it| it.has_fault(is_it)).count();
    assert_eq!(count(|it| it.name == CHURN), 4);
    assert_eq!(count(|it| it.length_ms == LONG_OUTAGE_MS), 1);
    assert!(plans.iter().all(Plan::affects_pd));
    assert!(
        plans.windows(2).all(|it| it[0].is_administered_round() != it[1].is_administered_round())
    );
    let kills_during = |plan: &Plan, is_cause: fn(&nemesis::Fault) -> bool| {
        let faults = plan.faults.clone();
        let mut kills = faults.iter().filter(|it| it.fault.action == Verb::Kill && it.overlaps);
        kills.any(|kill| {
            faults.iter().any(|it| {
                is_cause(&it.fault)
                    && it.fault.victim == kill.fault.victim
                    && (it.begin_ms..it.begin_ms + it.fault.length_ms).contains(&kill.begin_ms)
            })
        })
    };
    let holds_snapshots = |it: &nemesis::Fault| it.name.ends_with("=snapshot");
    assert!(plans.iter().any(|it| kills_during(it, holds_snapshots)));
    for plan in plans {
        assert!(kills_during(plan, nemesis::Fault::is_stall));
        assert!(kills_during(plan, |it| matches!(it.action, Verb::Partition(_))));
    }
}

#[test]
fn a_round_disturbs_only_the_background_work_that_it_checks() {
    let plans = rounds(&space(BinariesConfig::default()), 2);
    let stalls = |plan: &Plan, pool| plan.has_fault(|it| it.action == Verb::Stall(Some(pool)));
    for pool in [Pool::Gc, Pool::ChangeFeed, Pool::ResolvedTs] {
        let (checking, others): (Vec<_>, Vec<_>) =
            plans.iter().partition(|plan| background::pools(plan).contains(&pool));
        assert!(checking.iter().any(|plan| stalls(plan, pool)), "{pool:?}");
        assert!(!others.is_empty() && !others.iter().any(|plan| stalls(plan, pool)), "{pool:?}");
    }
    let of_log = plans.iter().filter(|it| it.has_fault(|it| it.family() == Family::LogBackup));
    let has_log: Vec<_> =
        of_log.map(|it| background::pools(it).contains(&Pool::LogBackup)).collect();
    assert!(!has_log.is_empty() && !has_log.contains(&false));
}

#[test]
fn the_probe_of_log_backups_has_each_of_their_faults_once_without_a_stall() {
    let space = space(BinariesConfig::default());
    for step in chosen_steps(1, &space, &["log-backup".into()]).take(10) {
        let faults = plan_of(&step, &space).faults;
        let is_alone = |at: usize| faults.get(at + 1).is_none_or(|next| !next.overlaps);
        for name in ["backup-storage-error", "pause-log-backup", "restart-log-backup"] {
            let first = faults.iter().position(|scheduled| scheduled.fault.name == name);
            assert!(first.is_some_and(is_alone), "{name}: {faults:?}");
        }
        assert!(faults.iter().any(|scheduled| scheduled.overlaps));
    }
}

#[test]
fn a_covered_probe_runs_only_by_name_and_the_rounds_have_its_workload_and_faults() {
    let space = space(BinariesConfig::default());
    let plans = rounds(&space, 12);
    let faults: BTreeSet<_> = plans.iter().flat_map(|it| it.planned().into_keys()).collect();
    for name in COVERED_BY_ROUNDS {
        assert!(chosen_steps(1, &space, &[]).take(70).all(|it| it.probe.name != name), "{name}");
        let probe = chosen_steps(1, &space, &[name.into()]).next().expect(name).probe;
        let mut workloads = plans.iter().map(|it| &it.config.workload);
        assert!(
            workloads
                .any(|it| (it.name, it.transactions.gc) == (probe.load.workload, probe.load.gc)),
            "{name}"
        );
        assert!(probe.load.delays.is_empty(), "{name}");
        for fault in probe.faults.split_terminator(',') {
            assert!(faults.contains(fault), "{name}: {fault}");
        }
    }
}
