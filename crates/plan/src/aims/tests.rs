use super::*;
use crate::config::{Access, AttachConfig, TargetConfig};
use nemesis::{AimedFault, FaultKind};
use serde_json::json;

fn on(target: TargetConfig, faults: &str) -> Plan {
    let mut config = Config { target, time_ms: 3_600_000, ..Config::default() };
    config.nemesis.faults = faults.split(',').map(String::from).collect();
    Plan::draw(config).expect("a plan")
}

fn drawn(faults: &str) -> Plan {
    let mut attach = AttachConfig::local("127.0.0.1:1");
    attach.access = Access::TiupCluster("a".into());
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
        (embedded("pause@pd-follower"), "--pd-count 3"),
        (embedded("isolate@leader"), "use partition"),
        (on(TargetConfig::Simulated, "loss@pd"), "between stores"),
        (drawn("slow-disk@leader=5ms"), "such as 10x"),
        (Plan { zones: 3, ..drawn("kill-zone") }, "--target binaries"),
    ] {
        let error = plan.check().expect_err(advice);
        assert!(error.contains(advice), "{error}");
    }
    assert_eq!(Plan { zones: 3, ..embedded("kill@zone-c") }.check(), Ok(()));
}

#[test]
fn an_aimed_fault_joins_a_mix_and_a_simulation() {
    let plan = stored(&on(TargetConfig::Simulated, "mix,kill@leader"));
    assert_eq!(plan.faults()[0].fault.name, "kill@leader");
    assert_eq!(first_kills(&plan), "kill@leader,one,kill@leader");
}

#[test]
fn the_size_in_the_schedule_counts_and_a_name_with_another_gets_a_warning() {
    for (name, field, expected) in [
        ("delay@leader=50ms", "delay_ms_max", Verb::Delay { ms: 7 }),
        ("cpu-pressure@leader=10%", "percent", Verb::CpuPressure { percent: 7 }),
        ("slow-network@leader=1MB", "kib_per_s", Verb::SlowNetwork { kib_per_s: 7 }),
        ("clock-jump@leader=-5s", "wall_offset_ms", Verb::ClockJump { ms: 7 }),
        ("slow-disk@leader=50ms", "times", Verb::SlowDisk { times: 7 }),
    ] {
        let drawn = on(TargetConfig::Embedded, name);
        assert_eq!(drawn.aim_warnings(), [""; 0]);
        let mut file = json!(drawn);
        file["schedule"][1]["what"][field] = json!(7);
        let plan = Plan::parse(file.to_string().as_bytes()).expect("a plan");
        assert!(plan.faults()[1].fault.is(expected, Who::Leader), "{name}");
        assert_eq!(plan.faults()[0], drawn.faults()[0]);
        assert!(plan.aim_warnings()[0].starts_with("schedule[1]"));
    }
}

#[test]
fn an_aim_that_an_edit_has_detached_gets_a_warning() {
    let mut plan = drawn("kill@leader");
    plan.schedule.truncate(1);
    plan.schedule[0].draw ^= 1;
    assert!(stored(&plan).aim_warnings()[0].starts_with("no fault has a draw"));
}

#[test]
fn mild_cpu_pressure_gets_a_warning() {
    let warnings = on(TargetConfig::Embedded, "cpu-pressure@leader=90%").aim_warnings();
    assert!(warnings[0].ends_with("=10% takes that much"), "{warnings:?}");
}
