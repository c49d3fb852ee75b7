use crate::{
    Plan, PlanError,
    config::{Access, AttachConfig, Config, TargetConfig},
};
use nemesis::{Verb, Who};
use serde_json::json;

fn on(target: TargetConfig, faults: &str) -> Plan {
    let mut config = Config { target, time_ms: 3_600_000, ..Config::default() };
    config.nemesis.faults = faults.split(',').map(String::from).collect();
    Plan::draw(config).expect("a plan")
}

fn drawn(faults: &str) -> Plan {
    let access = Access::TiupCluster("a".into());
    on(TargetConfig::Attach(AttachConfig { access, ..AttachConfig::local("127.0.0.1:1") }), faults)
}

fn first_kills(plan: &Plan) -> Vec<&'static str> {
    let faults = plan.faults.iter().map(|scheduled| scheduled.fault);
    let kills = faults.filter(|fault| fault.spec().basis().name == "kill-one");
    kills.take(3).map(|fault| fault.name).collect()
}

fn stored(plan: &Plan) -> Plan {
    Plan::parse(&plan.to_json().expect("JSON")).expect("a plan")
}

fn in_three_zones(mut plan: Plan) -> Plan {
    plan.config.cluster.zones = 3;
    plan
}

#[test]
fn faults_take_the_aims_that_are_named_and_not_excluded_in_turn() {
    assert_eq!(first_kills(&drawn("mix")), ["kill-host", "kill-zone", "kill-one"]);
    assert_eq!(first_kills(&drawn("mix,no-kill-host")), ["kill-zone", "kill-one", "kill-zone"]);
    assert_eq!(
        first_kills(&drawn("kill@leader,pause-one,kill-one")),
        ["kill@leader", "kill-one", "kill@leader"]
    );
}

#[test]
fn a_fault_keeps_its_aim_when_others_are_removed() {
    let mut plan = drawn("kill-host,kill@zone-b");
    plan.faults = vec![plan.faults[1]];
    plan.name_its_faults();
    assert_eq!(plan.config.nemesis.faults, ["kill@zone-b"]);
    assert_eq!(first_kills(&stored(&plan)), ["kill@zone-b"]);
}

#[test]
fn an_aim_must_be_among_the_configured_faults() {
    let mut unnamed = drawn("kill-zone");
    unnamed.config.nemesis.faults = vec!["kill-one".into()];
    assert!(unnamed.check().expect_err("rejected").starts_with("faults[0]"));
    let without_zones = drawn("mix").on(|config| {
        let mut config = config.clone();
        config.nemesis.faults.push("no-kill-zone".into());
        Ok::<_, PlanError>(config)
    });
    assert_eq!(first_kills(&without_zones.expect("a plan")), ["kill-host", "kill-one", "kill-one"]);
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
        (in_three_zones(drawn("kill-zone")), "--target binaries"),
    ] {
        let error = plan.check().expect_err(advice);
        assert!(error.contains(advice), "{error}");
    }
    assert_eq!(in_three_zones(embedded("kill@zone-c")).check(), Ok(()));
}

#[test]
fn an_aimed_fault_joins_a_mix_and_a_simulation() {
    let plan = stored(&on(TargetConfig::Simulated, "mix,kill@leader"));
    assert_eq!(plan.faults[0].fault.name, "kill@leader");
    assert_eq!(first_kills(&plan), ["kill@leader", "kill-one", "kill@leader"]);
}

#[test]
fn the_size_in_an_entry_counts_and_a_name_with_another_gets_a_warning() {
    for (name, field, expected) in [
        ("delay@leader=50ms", "delay-ms-max", Verb::Delay { ms: 7 }),
        ("cpu-pressure@leader=10%", "percent", Verb::CpuPressure { percent: 7 }),
        ("slow-network@leader=1MB", "kib-per-s", Verb::SlowNetwork { kib_per_s: 7 }),
        ("clock-jump@leader=-5s", "wall-offset-ms", Verb::ClockJump { ms: 7 }),
        ("slow-disk@leader=50ms", "delay-ms", Verb::DiskDelay { ms: 7 }),
    ] {
        let drawn = on(TargetConfig::Embedded, name);
        assert_eq!(drawn.aim_warnings(), [""; 0]);
        let mut file = json!(drawn);
        file["faults"][1]["with"][field] = json!(7);
        let plan = Plan::parse(file.to_string().as_bytes()).expect("a plan");
        assert!(plan.faults[1].fault.is(expected, Who::Leader), "{name}");
        assert_eq!(plan.faults[0], drawn.faults[0]);
        assert!(plan.aim_warnings()[0].starts_with("faults[1]"));
    }
}

#[test]
fn mild_cpu_pressure_gets_a_warning() {
    let warnings = on(TargetConfig::Embedded, "cpu-pressure@leader=90%").aim_warnings();
    assert!(warnings[0].ends_with("=10% takes that much"), "{warnings:?}");
}

#[test]
fn churn_changes_no_other_fault_and_needs_real_tikv() {
    let real = |names| on(crate::fixtures::binaries(&[], None), names);
    let plan = real("churn,pause@follower");
    let without = real("pause@follower");
    assert_eq!(plan.faults[0].fault.name, "churn");
    assert_eq!(plan.faults[1..], without.faults);
    assert_eq!(plan.cluster_needed(), without.cluster_needed());
    for names in ["churn", "mix,churn"] {
        let config = Config { target: TargetConfig::Embedded, ..real(names).config };
        let error = Plan::draw(config).expect_err(names).to_string();
        assert!(error.ends_with("use --target binaries"), "{error}");
    }
}
