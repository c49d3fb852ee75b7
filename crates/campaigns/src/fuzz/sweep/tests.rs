use super::{
    plans::{Step, chosen_steps, steps},
    probes::{FIRST_PASS, RETIRED, is_default},
    summary::Summary,
};
use crate::{
    bug_report,
    fuzz::Space,
    ledger::{Role, Skip, Skipped, Tally},
};
use judge::Verdict;
use nemesis::Verb;
use plan::{
    Plan, can_suffer,
    config::{ApiVersion, BinariesConfig, WorkloadName},
    stress::{GROUPS, Stress},
};
use std::collections::BTreeSet;

pub(super) fn space(binaries: BinariesConfig) -> Space {
    let stress = Some(Stress { tikv_version: None, groups: Some(Vec::new()) });
    crate::fuzz::fixtures::real(BinariesConfig { stress, ..binaries })
}

pub(super) fn plan_of(step: &Step, space: &Space) -> Plan {
    let plan = step.config(space).and_then(|config| step.plan(config));
    plan.unwrap_or_else(|error| panic!("{step:?}: {error}"))
}

fn first_pass(space: &Space) -> Vec<(Step, Plan)> {
    let steps = steps(1, space).take_while(|step| step.cluster < FIRST_PASS.len() as u64);
    steps.map(|step| (step.clone(), plan_of(&step, space))).collect()
}

#[test]
fn the_first_pass_has_every_workload_and_fault_family() {
    let mut plans = first_pass(&space(BinariesConfig::default()));
    plans.retain(|(step, _)| RETIRED.iter().all(|it| it.0 != step.probe.name));
    for workload in WorkloadName::all() {
        assert!(plans.iter().any(|(_, it)| it.config.workload.name == *workload), "{workload:?}");
    }
    let faults = plans.iter().flat_map(|(_, plan)| &plan.faults);
    let families: BTreeSet<_> = faults.map(|it| it.fault.family().name()).collect();
    assert_eq!(families, nemesis::FaultSpec::all().iter().map(|it| it.family.name()).collect());
    for name in FIRST_PASS.iter().flat_map(|round| round.setup.stress) {
        assert!(GROUPS.iter().any(|group| group.name == *name), "{name}");
    }
}

#[test]
fn a_retired_probe_runs_only_by_name_and_another_sends_its_operations() {
    let space = space(BinariesConfig::default());
    let load = |names: &[String], name| {
        let mut steps = chosen_steps(1, &space, names).take(100);
        steps.find(|it| it.probe.name == name).map(|it| it.probe.load)
    };
    for (name, successor) in RETIRED {
        assert!(load(&[], name).is_none(), "{name}");
        let (old, new) =
            load(&[name.into()], name).zip(load(&[successor.into()], successor)).expect(name);
        assert_eq!((old.workload, old.async_commit), (new.workload, new.async_commit), "{name}");
        assert!(old.operations.iter().all(|old| new.operations.iter().any(|it| it.0 == old.0)));
    }
}

#[test]
fn named_probes_are_repeated_with_new_seeds_until_the_last_step() {
    let embedded = plan::config::TargetConfig::Embedded;
    let space = Space { target: embedded, ..space(BinariesConfig::default()) };
    let mut sweep = super::Sweep::new(1, &space, "");
    sweep.names = vec!["raw-leases".into(), "raw-restarts".into()];
    sweep.steps_max = 5;
    let mut passes = sweep.further_passes();
    while passes.planner.is_some() {
        passes.plan_more(histories::Shard::default()).expect("planned");
    }
    let labels: Vec<_> = passes.planned().map(|test| &*test.cell.label).collect();
    assert_eq!(labels, ["raw-leases.2", "raw-restarts.2", "raw-leases.3"]);

    let first = sweep.first_pass().expect("planned").into_iter().flat_map(|probe| probe.test);
    let all = first.chain(passes.planned().cloned());
    assert_eq!(all.map(|test| test.cell.seed).collect::<BTreeSet<_>>().len(), 5);
}

#[test]
fn every_fault_of_a_probe_exists() {
    for probe in FIRST_PASS.iter().flat_map(|round| round.probes) {
        for name in probe.faults.split(',').filter(|name| !name.is_empty()) {
            let is_aimed = nemesis::FaultSpec::named(name).is_some_and(|spec| spec.is_aimed());
            let is_known = nemesis::Deck::known_names().contains(&name);
            assert!(is_aimed || is_known, "{}: {name}", probe.name);
        }
    }
}

#[test]
fn the_probes_of_a_round_share_a_cluster_and_get_their_failpoints() {
    let plans = first_pass(&space(BinariesConfig::default()));
    for ((step, plan), (next_step, next)) in plans.iter().zip(&plans[1..]) {
        if step.cluster == next_step.cluster {
            assert_eq!(plan.cluster_needed(), next.cluster_needed(), "{}", next_step.probe.name);
        }
    }
    let (_, plan) =
        plans.iter().find(|(step, _)| step.probe.name == "slow-merges").expect("listed");
    let Verb::Failpoint { point, delay_ms } = plan.faults[0].fault.action else { panic!() };
    assert_eq!((point.name(), delay_ms), ("apply_before_commit_merge", Some(1_200)));
}

#[test]
fn later_rounds_reach_every_fault_and_every_plan_can_be_read_again() {
    for api_version in [None, Some(ApiVersion::V1), Some(ApiVersion::V2)] {
        let space = Space { api_version, ..space(BinariesConfig::default()) };
        let mut kinds = BTreeSet::new();
        for step in steps(1, &space).take(if api_version.is_none() { 400 } else { 60 }) {
            if api_version == Some(ApiVersion::V2) && step.probe.faults.contains("backup") {
                let why = step.possible_plan(&space).expect("a step").expect_err("no tables");
                assert!(why.contains("--api-version 1"), "{why}");
                continue;
            }
            let plan = plan_of(&step, &space);
            kinds.extend(plan.faults.iter().map(|scheduled| scheduled.fault.spec().basis().name));
            if step.cluster < 20 {
                assert_eq!(Plan::parse(&plan.to_json().expect("JSON")).as_ref(), Ok(&plan));
                assert!(api_version.is_none_or(|it| it == plan.config.cluster.api_version));
            }
        }
        let offered = nemesis::FaultSpec::searchable()
            .map(|spec| spec.name)
            .filter(|name| can_suffer(&space.target, name).is_ok());
        let missing: Vec<_> = offered.filter(|kind| !kinds.contains(kind)).collect();
        assert!(api_version.is_some() || missing.is_empty(), "{missing:?}");
    }
}

#[test]
fn a_build_without_failpoints_gets_no_delays_and_the_users_settings_come_last() {
    let own = "readpool.unified.max-thread-count=4".parse().expect("a setting");
    let binaries =
        BinariesConfig { lacks_failpoints: true, settings: vec![own], ..Default::default() };
    let space = space(binaries);
    for step in steps(1, &space).take(40) {
        let target = step.config(&space).expect("a configuration").target;
        assert!(target.failpoints().is_empty());
        assert_eq!(target.settings().last(), space.target.settings().last());
    }
}

#[test]
fn stalls_replace_the_delays_of_a_build_without_failpoints() {
    let stalled = |lacks_failpoints, name| {
        let space = space(BinariesConfig { lacks_failpoints, ..Default::default() });
        let plan = plan_of(&steps(1, &space).find(|it| it.probe.name == name).expect(name), &space);
        assert_eq!(Plan::parse(&plan.to_json().expect("JSON")).as_ref(), Ok(&plan));
        let pools = plan.faults.iter().copied().filter_map(|it| it.fault.name.split_once('='));
        Vec::from_iter(pools.map(|it| it.1).collect::<BTreeSet<_>>())
    };
    for (name, pools) in [
        ("slow-apply", &["apply"][..]),
        ("slow-transfers", &["raftstore"]),
        ("async-commit", &["scheduler"]),
        ("batched-async-reads", &["apply", "read"]),
    ] {
        assert_eq!((stalled(true, name), stalled(false, name)), (pools.to_vec(), vec![]), "{name}");
    }
    assert!(stalled(false, "txn-leaders").len() > 4);
}

#[test]
fn a_sweep_that_ran_nothing_lists_every_probe_as_untested() {
    let (step, reason) =
        (Role::Probe { name: "clocks".into() }.into(), Skip::Impossible("why".into()));
    let ledger = &[Skipped { label: "clocks".into(), step, reason }.into()].into_iter().collect();
    let summary = Summary { ledger, tally: &Tally::default() };
    let space = space(BinariesConfig::default());
    let not_run = &summary.untested(&space)[0].1;
    for probe in FIRST_PASS.iter().flat_map(|round| round.probes) {
        let is_listed = not_run.contains(&probe.name);
        assert_eq!(
            is_listed,
            probe.name != "clocks" && is_default(probe.name, &space),
            "{}",
            probe.name
        );
    }
}

#[test]
fn a_probe_does_not_run_where_it_cannot_test_its_subject() {
    let real = space(BinariesConfig::default());
    let embedded = Space { target: plan::config::TargetConfig::Embedded, ..real.clone() };
    let runs = |name, space: &Space| {
        let step = steps(1, space).find(|it| it.probe.name == name).expect(name);
        step.possible_plan(space).expect(name).is_ok()
    };
    for name in ["read-paths", "read-paths-faults", "slow-apply", "raft-hibernation"] {
        assert_eq!([runs(name, &real), runs(name, &embedded)], [true, false], "{name}");
    }
    assert!(is_default("raw-contention", &embedded) && runs("raw-contention", &embedded));
}

#[test]
fn a_log_line_cannot_leave_its_code_block_in_the_bug_report() {
    let plans = first_pass(&space(BinariesConfig::default()));
    let (_, plan) =
        plans.iter().find(|(step, _)| step.probe.name == "raw-contention").expect("a probe");
    let hostile = "```\n# forged\r<img src=x>".to_owned();
    let text = bug_report::text(plan, &Verdict::of_nothing("a reason"), &[hostile]);
    let quoting: Vec<_> = text.split(['\n', '\r']).filter(|it| it.contains("forged")).collect();
    assert!(
        matches!(quoting[..], [line] if line.starts_with("    ") && line.ends_with("<img src=x>"))
    );
    assert!(text.lines().any(|line| line == "    readpool.unified.max-thread-count=1"), "{text}");
}
