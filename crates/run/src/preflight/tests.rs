//! The decisions before a run, on literal surveys: a safe one, risky ones, and missing evidence.

use super::{announcement::Announcement, *};
use client::pd_http::ServerBuild;
use liveness::Timing;
use nemesis::{
    Fault, NetworkPlace, Pool, Server,
    gate::{Evidence, Outage},
};
use plan::config::{Access, AttachConfig, Config, ReplicaRead, TargetConfig};
use targets::{UnderTestError, kinds::hosts::HostSurvey};

const FOLLOWER_PANIC: &str = "follower-read-index-panic";
/// A release that does not have that bug, and one that does.
const SAFE: &str = "6.5.11";
const AFFECTED: &str = "8.5.7";

fn plan_on(target: TargetConfig, faults: &str) -> Plan {
    let mut config = Config { target, time_ms: 3_600_000, seed: 1, ..Config::default() };
    config.nemesis.faults = vec![faults.into()];
    let mut plan = Plan::draw(config).expect("a plan");
    plan.strict = true;
    plan
}

fn attached(faults: &str) -> Plan {
    plan_on(fixtures::attached(), faults)
}

fn on_hosts(faults: &str) -> Plan {
    let access = Access::TiupCluster("a".into());
    plan_on(TargetConfig::Attach(AttachConfig { access, ..AttachConfig::local("pd:1") }), faults)
}

fn follower_reads() -> Plan {
    let mut plan = attached("none");
    plan.config.workload.replica_read = ReplicaRead::Follower;
    plan
}

/// A healthy cluster of six stores with TiKV's default timers.
fn healthy(version: &str) -> Survey {
    let build = ServerBuild { component: "tikv", version: version.into(), commit: "abc".into() };
    Survey {
        builds: vec![build],
        timing: Some(Timing::read(&[], &serde_json::Value::Null)),
        servers: (1..=6).map(NetworkPlace::Store).map(Server::new).collect(),
        ..Survey::default()
    }
}

fn announce(plan: &Plan, survey: &Survey) -> Result<Announcement, UnderTestError> {
    let TargetConfig::Attach(attach) = &plan.config.target else { panic!("not attached") };
    Announcement::of(plan, attach, &mut std::iter::once(Ok(plan.clone())), survey)
}

fn unaccepted(plan: &Plan, survey: &Survey) -> Vec<&'static str> {
    let announcement = announce(plan, survey).expect("an announcement");
    announcement.unaccepted_risks.iter().map(|risk| risk.name).collect()
}

#[test]
fn only_faults_without_the_flag_need_confirmation() {
    let needs_confirmation =
        |plan: &Plan| announce(plan, &healthy(SAFE)).expect("announced").needs_confirmation;
    assert!(!needs_confirmation(&attached("none")));
    assert!(needs_confirmation(&attached("pause-one")));
    let allowed = AttachConfig { allow_faults: true, ..AttachConfig::local("pd:1") };
    assert!(!needs_confirmation(&plan_on(TargetConfig::Attach(allowed), "pause-one")));
}

#[test]
fn a_crash_is_a_risk_on_an_affected_or_unknown_build() {
    let mut plan = follower_reads();
    assert!(unaccepted(&plan, &healthy(SAFE)).is_empty());
    assert_eq!(fit(plan.clone(), &healthy(SAFE)).expect("safe").plan, plan);
    for survey in [healthy(AFFECTED), Survey::default()] {
        assert_eq!(unaccepted(&plan, &survey), [FOLLOWER_PANIC]);
        let error = fit(plan.clone(), &survey).expect_err("risky").to_string();
        assert!(error.contains("--allow-crash follower-read-index-panic"), "{error}");
    }

    plan.config.target.accept_crashes(vec![FOLLOWER_PANIC.into()]);
    let announcement = announce(&plan, &healthy(AFFECTED)).expect("announced");
    assert!(announcement.unaccepted_risks.is_empty());
    assert!(announcement.lines.iter().any(|line| line.starts_with("risk: --replica-read")));
    assert_eq!(fit(plan.clone(), &healthy(AFFECTED)).expect("accepted").plan, plan);
}

#[test]
fn a_risk_that_the_tester_chose_is_left_out() {
    let mut plan = follower_reads();
    plan.strict = false;
    let fitted = fit(plan, &healthy(AFFECTED)).expect("fitted");
    assert_eq!(fitted.plan.config.workload.replica_read, ReplicaRead::Leader);
    assert!(fitted.lines[0].contains("so it is left out"), "{:?}", fitted.lines);
}

#[test]
fn a_hang_is_a_risk_only_if_a_store_would_exit() {
    let mut plan = on_hosts("hung-disk");
    let mut impatient = healthy(SAFE);
    impatient.timing.as_mut().expect("timers").disk_hang_ms = Some(5_001);
    assert!(unaccepted(&plan, &healthy(SAFE)).is_empty());
    assert_eq!(unaccepted(&plan, &impatient), [pace::FATAL_HANG]);
    fit(plan.clone(), &impatient).expect_err("the user named it");

    plan.strict = false;
    let fitted = fit(plan, &impatient).expect("left out");
    assert!(!fitted.plan.has_fault(|fault| fault.action == Verb::HungDisk));
}

#[test]
fn lengths_follow_the_timers_and_stay_without_them() {
    let mut plan = attached("pause-leader");
    plan.execution.free_pause_max = true;
    let paced = fit(plan.clone(), &healthy(SAFE)).expect("paced").plan;
    assert_eq!(paced.config.nemesis.pause_ms_max, 30_000);
    let without_timers = Survey { timing: None, ..healthy(SAFE) };
    assert_eq!(fit(plan.clone(), &without_timers).expect("unchanged").plan, plan);
}

#[test]
fn an_impossible_stall_is_rejected_if_named_and_left_out_otherwise() {
    let mut plan = plan_on(fixtures::binaries(), "stall");
    let with = |pools| Survey { stallable_pools: Some(pools), ..healthy(SAFE) };
    let possible = fit(plan.clone(), &with(Ok(Pool::ALL.into()))).expect("possible");
    assert!(possible.plan.has_fault(Fault::is_stall));

    let forbidden = with(Err("ptrace is forbidden".into()));
    let error = fit(plan.clone(), &forbidden).expect_err("named").to_string();
    assert!(error.contains("ptrace is forbidden"), "{error}");
    plan.strict = false;
    assert!(!fit(plan, &forbidden).expect("left out").plan.has_fault(Fault::is_stall));
}

#[test]
fn only_an_outage_that_was_announced_is_accepted() {
    let plan = attached("pause-one");
    let limits = announce(&plan, &healthy(SAFE)).expect("announced").limits;
    assert_eq!((limits.stores_down, limits.stores_down_before), (1, 0));

    let outage = Outage::new(NetworkPlace::Store(2), Evidence::Reported, "store-2 is Down".into());
    let degraded = Survey { outages: vec![outage], ..healthy(SAFE) };
    let announcement = announce(&plan, &degraded).expect("announced");
    assert_eq!(announcement.limits.stores_down_before, 1);
    assert!(announcement.lines.contains(&"already down: store-2 is Down".to_owned()));
}

#[test]
fn a_victim_must_be_among_the_servers() {
    let plan = attached("pause@store-2");
    announce(&plan, &healthy(SAFE)).expect("it is there");
    let mut survey = healthy(SAFE);
    survey.servers.remove(1);
    let error = announce(&plan, &survey).expect_err("absent").to_string();
    assert!(error.contains("pause@store-2 cannot be used here"), "{error}");
}

#[test]
fn a_long_fault_needs_evidence_that_no_operator_fails_over() {
    let mut config = on_hosts("pause-one").config;
    config.nemesis.pause_ms_min = 200_000;
    config.nemesis.pause_ms_max = 200_000;
    let plan = Plan::draw(config).expect("a plan");
    for (can_fail_over, is_allowed) in
        [(Ok(false), true), (Ok(true), false), (Err("kubectl failed".into()), false)]
    {
        let hosts = HostSurvey {
            description: Vec::new(),
            kills: "",
            evicts_leaders: false,
            has_watchdogs: true,
            can_fail_over,
        };
        let survey = Survey { hosts: Some(hosts), ..healthy(SAFE) };
        assert_eq!(announce(&plan, &survey).is_ok(), is_allowed);
    }
}
