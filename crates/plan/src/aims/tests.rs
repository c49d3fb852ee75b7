use super::*;
use crate::config::{AttachConfig, TargetConfig, TopologySource};
use serde_json::json;

fn on(target: TargetConfig, faults: &str) -> Plan {
    let mut config = Config { target, time_ms: 3_600_000, ..Config::default() };
    config.nemesis.faults = faults.split(',').map(String::from).collect();
    Plan::draw(config).expect("a plan")
}

fn drawn(faults: &str) -> Plan {
    let mut attach = AttachConfig::local("127.0.0.1:1");
    attach.set_topology(&TopologySource::TiupCluster("a".into()));
    on(TargetConfig::Attach(attach), faults)
}

fn first_kills(plan: &Plan) -> String {
    let (aims, all) = (plan.aims(), plan.schedule.iter().enumerate());
    let kills = all.filter(|it| it.1.kind == FaultKind::KillOne).take(3);
    kills.map(|it| aims.get(&it.0).map_or("one", AimedFault::text)).collect::<Vec<_>>().join(",")
}

fn stored(plan: &Plan) -> Plan {
    Plan::parse(&plan.to_json().expect("JSON")).expect("a plan")
}

#[test]
fn faults_take_the_aims_that_are_named_and_not_excluded_in_turn() {
    assert_eq!(first_kills(&drawn("mix")), "kill-host,kill-zone,one");
    assert_eq!(first_kills(&drawn("mix,no-kill-host")), "kill-zone,one,kill-zone");
    assert_eq!(
        first_kills(&drawn("kill@leader,pause-one,kill-one")),
        "kill@leader,one,kill@leader"
    );
    assert_eq!(json!(drawn("kill-one")).get("aims"), None);
}

#[test]
fn a_fault_keeps_its_aim_when_others_are_removed() {
    let mut plan = drawn("kill-host,kill@zone-b");
    plan.schedule = vec![plan.schedule[1]];
    plan.name_its_faults();
    assert_eq!(plan.config.nemesis.faults, ["kill@zone-b"]);
    assert_eq!(first_kills(&stored(&plan)), "kill@zone-b");
}

#[test]
fn a_plan_without_aims_gets_them_in_turn_even_if_its_faults_are_copies() {
    let mut plan = drawn("kill-host,kill-zone,kill-one");
    (plan.schedule, plan.aims) = (vec![plan.schedule[0]; 3], Vec::new());
    assert_eq!(first_kills(&stored(&plan)), "kill-host,kill-zone,one");
}

#[test]
fn an_aim_must_be_among_the_configured_faults() {
    let mut unnamed = drawn("kill-zone");
    unnamed.config.nemesis.faults = vec!["kill-one".into()];
    assert!(unnamed.check().expect_err("rejected").starts_with("aims[0]"));
    let without_zones = drawn("mix").on(|config| {
        let mut config = config.clone();
        config.nemesis.faults.push("no-kill-zone".into());
        Ok::<_, PlanError>(config)
    });
    assert_eq!(first_kills(&without_zones.expect("a plan")), "kill-host,one,one");
}

#[test]
fn an_aim_that_the_target_cannot_have_is_rejected_with_advice() {
    let embedded = |faults| on(TargetConfig::Embedded, faults);
    for (plan, advice) in [
        (embedded("kill-zone"), "--zones 3"),
        (embedded("pause@pd-follower"), "--pd 3"),
        (embedded("isolate@leader"), "use partition"),
        (embedded("mix,kill@leader"), "list the faults"),
        (on(TargetConfig::Simulated, "kill@leader"), "named faults"),
        (drawn("slow-disk@leader=5ms"), "such as 10x"),
        (Plan { zones: 3, ..drawn("kill-zone") }, "--target binaries"),
    ] {
        let error = plan.check().expect_err(advice);
        assert!(error.contains(advice), "{error}");
    }
    assert_eq!(Plan { zones: 3, ..embedded("kill@zone-c") }.check(), Ok(()));
}
