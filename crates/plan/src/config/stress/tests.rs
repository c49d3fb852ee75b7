//! The draw: reproducible, within its conditions, and behind the user's settings.

use super::*;
use crate::{
    Plan,
    config::{ApiVersion, WorkloadName},
    fixtures::binaries,
};
use std::{collections::BTreeSet, path::Path};

fn config(seed: u64, settings: &[&str]) -> Config {
    let target = binaries(settings, Some(Stress::default()));
    Config { seed, target, ..Config::default() }
}

/// The names of all groups that some seed draws.
fn reachable(config: &Config) -> BTreeSet<String> {
    let groups = (0..40).flat_map(|seed| draw(&Config { seed, ..config.clone() }).expect("drawn"));
    groups.map(|group| group.name).collect()
}

#[test]
fn every_group_has_a_name_of_its_own_and_settings_that_a_plan_may_hold() {
    let names: BTreeSet<&str> = GROUPS.iter().map(|group| group.name).collect();
    assert_eq!(names.len(), GROUPS.len());
    for variant in GROUPS.iter().flat_map(|group| group.variants) {
        assert!(!parsed("", variant).expect(variant).is_empty());
    }
}

#[test]
fn a_plan_keeps_its_groups_and_is_replayed_once_they_differ_from_the_seeds() {
    let mut stressed = config(1, &[]);
    // As a flag, the default fault stands for the standard test, which is another plan.
    stressed.nemesis.faults = vec!["pause-one".into()];
    let plan = Plan::draw(stressed.clone()).expect("a plan");
    assert!(!plan.config.target.stress_groups().is_empty());
    let read = Plan::parse(&plan.to_json().expect("JSON")).expect("read");
    assert_eq!(read, plan);
    assert!(plan.repeated_by(Path::new("p")).expect("a command").ends_with(" --stress"));
    let unstressed =
        Plan::draw(Config { target: Config::default().target, ..stressed }).expect("a plan");
    assert_eq!(unstressed.faults, plan.faults);

    let reseeded = Plan::draw(Config { seed: 2, ..plan.config.clone() }).expect("a plan");
    assert_eq!(reseeded.config.target, plan.config.target);
    assert!(reseeded.repeated_by(Path::new("p")).expect("a command").contains(" replay "));
}

#[test]
fn groups_are_drawn_only_where_they_are_legal() {
    let all = reachable(&config(0, &[]));
    let lost =
        |config: &Config| -> Vec<String> { all.difference(&reachable(config)).cloned().collect() };
    let mut v2 = config(0, &[]);
    v2.cluster.api_version = ApiVersion::V2;
    assert_eq!(lost(&v2), ["titan"]);
    assert_eq!(lost(&config(0, &["2:raftstore.merge-max-log-gap=500"])), ["log-compaction"]);
    let slow = config(0, &["raftstore.raft-base-tick-interval=1s"]);
    assert_eq!(lost(&slow), ["hibernation", "lease", "stale-peers"]);

    let mut old = config(0, &[]);
    old.target.stress_mut().expect("stress").tikv_version =
        Version::printed("TiKV \nRelease Version:   8.1.2-beta.1\n");

    assert_eq!(lost(&old), ["snapshot-ingestion"]);

    let mut bank = config(0, &[]);
    bank.workload.name = WorkloadName::Bank;
    assert!(reachable(&bank).contains("resolved-ts") && !all.contains("resolved-ts"));
}

#[test]
fn a_run_with_gc_always_compacts_and_has_no_consistency_check() {
    let is_checked = |config: &Config| {
        let started = Plan::draw(config.clone()).expect("a plan").started();
        matches!(started.target, TargetConfig::Binaries(it) if it.consistency_check)
    };
    let mut bank = config(0, &[]);
    (bank.workload.name, bank.workload.keys) = (WorkloadName::Bank, 10);
    assert!(is_checked(&bank));
    for operation in ["put-ttl", "delete-range"] {
        let mut workload = Config::default().workload;
        assert!(workload.replicas_stay_identical());
        let weights = serde_json::json!({ "get": 1, "put": 1, operation: 1 });
        workload.operations = Some(serde_json::from_value(weights).expect("weights"));
        assert!(!workload.replicas_stay_identical(), "{operation}");
    }
    let mut idle = Plan::draw(bank.clone()).expect("a plan");
    idle.config.liveness.idle_regions = 10;
    assert!(matches!(idle.started().target, TargetConfig::Binaries(it) if !it.consistency_check));
    bank.workload.transactions.gc = true;
    assert!(!is_checked(&bank));
    for seed in 0..20 {
        let groups = draw(&Config { seed, ..bank.clone() }).expect("drawn");
        for name in ["memtables", "gc-threshold", "gc-path", "gc-compaction"] {
            assert!(groups.iter().any(|group| group.name == name), "{seed}: {name}");
        }
    }
}
