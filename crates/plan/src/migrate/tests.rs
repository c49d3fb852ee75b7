use super::*;
use nemesis::{Verb, Who};

/// A plan of version 1 with these names in `config.nemesis.faults`, and this schedule.
fn old(names: &str, schedule: &[(&str, Value)]) -> Value {
    let mut config = json!(Config::default());
    config["nemesis"]["faults"] = names.split(',').collect();
    let entry = |(draw, (kind, what)): (u32, &(&str, Value))| {
        json!({"begin-ms": draw * 1_000, "kind": kind, "what": what, "overlaps": false,
               "required": false, "draw": draw})
    };
    let schedule: Vec<Value> = (1..).zip(schedule).map(entry).collect();
    json!({"format": "jepsen-tikv plan", "version": 1, "tool-version": "0.1.0", "config": config,
           "schedule": schedule})
}

fn kill() -> (&'static str, Value) {
    ("kill-one", json!({"action": "kill", "whom": "one", "length_ms": 9}))
}

fn read(file: &Value) -> Result<Plan, String> {
    Plan::parse(file.to_string().as_bytes())
}

fn names(file: &Value) -> Vec<&'static str> {
    read(file).expect("a plan").faults.iter().map(|scheduled| scheduled.fault.name).collect()
}

#[test]
fn faults_take_their_aims_by_their_draws_or_else_the_configured_ones_in_turn() {
    let mut file = old("kill@leader,kill@follower,kill-one", &[kill(), kill(), kill(), kill()]);
    assert_eq!(names(&file), ["kill@leader", "kill@follower", "kill-one", "kill@leader"]);
    file["aims"] =
        json!([{"draw": 2, "fault": "kill@leader"}, {"draw": 3, "fault": "pause@leader"}]);
    assert_eq!(names(&file), ["kill-one", "kill@leader", "kill-one", "kill-one"]);
}

#[test]
fn an_edited_entry_keeps_the_action_that_ran() {
    let slow = json!({"action": "slow-disk", "whom": "one", "times": 7, "length_ms": 9});
    let halves = json!({"action": "partition", "shape": "halves", "length_ms": 9});
    let mut file = old("slow-disk@leader=50ms", &[("slow-disk", slow), ("kill-one", halves)]);
    file["aims"] = json!([{"draw": 1, "fault": "slow-disk@leader=50ms"}]);
    assert_eq!(names(&file), ["slow-disk@leader", "partition-halves"]);
    let plan = read(&file).expect("a plan");
    assert!(plan.faults[0].fault.is(Verb::SlowDisk { times: 7 }, Who::Leader));
    assert_eq!(Plan::parse(&plan.to_json().expect("JSON")), Ok(plan));
}

#[test]
fn an_edited_victim_gets_a_name_that_is_true() {
    for (kind, action, whom, name, victim) in [
        ("kill-one", "kill", "leader", "kill-one", Who::Leader),
        ("kill-one", "kill", "all", "kill-all", Who::All),
        ("kill-one", "kill", "two-followers", "kill-two", Who::TwoFollowers),
        ("pause-leader", "pause", "two-followers", "pause-two", Who::TwoFollowers),
        ("pause-leader", "pause", "all", "pause@stores", Who::All),
        ("hung-pd-disk", "hung-disk", "leader", "hung-disk", Who::Leader),
    ] {
        let what = json!({"action": action, "whom": whom, "length_ms": 9});
        let plan = read(&old(kind, &[(kind, what)])).expect(name);
        assert_eq!((plan.faults[0].fault.name, plan.faults[0].fault.victim), (name, victim));
        assert_eq!(Plan::parse(&plan.to_json().expect("JSON")), Ok(plan));
    }
}

#[test]
fn an_error_has_its_place_in_the_old_file() {
    let with = |what: Value| old("kill-one", &[("kill-one", what)]);
    let mut two_kinds = old("none", &[]);
    two_kinds["interleave"] = json!({});
    two_kinds["raft-faults"] = json!({});
    for (file, expected) in [
        (old("kill-one", &[("quake", kill().1)]), "schedule[0].kind: unknown fault"),
        (with(json!({"action": "melt"})), "schedule[0].what: unknown action"),
        (with(json!({"action": "kill", "length_ms": 1})), "schedule[0].what: missing field `whom`"),
        (with(json!({"action": "kill", "whom": "one"})), "schedule[0].what: length_ms: "),
        (with(json!({"action": "split", "length_ms": 1})), "schedule[0].what: "),
        (two_kinds, "it has more than one of"),
    ] {
        let error = read(&file).expect_err(expected);
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn client_retries_become_the_stock_client() {
    let mut file = old("none", &[]);
    file["config"]["workload"]["client-retries"] = json!(true);
    assert_eq!(read(&file).expect("a plan").config.workload.client, ClientName::TikvClientStock);
    assert_eq!(config(&file).expect("a config").workload.client, ClientName::TikvClientStock);
}

#[track_caller]
fn assert_hash_is_recognised(plan: &Plan, file: &Value) {
    let text = format!("{file:#}\n");
    let found = OldText::with_hash(plan, text.as_bytes(), &crate::hash(text.as_bytes()));
    assert!(found.expect("JSON").is_some(), "{text}");
}

#[test]
fn the_hash_of_a_plan_with_the_arguments_of_its_client_is_recognised() {
    let mut file = old("none", &[]);
    let mut config = Config::default();
    config.workload.client = ClientName::Command;
    config.workload.client_command = Some("worker 1".into());
    file["config"] = json!(config);
    file["config"]["workload"]["client-command"] = json!("worker 1");
    assert_hash_is_recognised(&Plan { config, ..read(&file).expect("a plan") }, &file);
}

#[test]
fn the_hash_of_a_plan_with_the_topology_in_ssh_is_recognised() {
    let mut file = old("kill-zone", &[kill()]);
    file["config"]["target"] = json!({"kind": "attach", "pd": ["127.0.0.1:1"],
        "ssh": ["topology=hosts.yaml"], "ssh-command": ["ssh"], "keep-keys": false});
    assert_hash_is_recognised(&read(&file).expect("a plan"), &file);
}

#[test]
fn the_hash_of_a_plan_with_an_aim_over_a_drawn_victim_is_recognised() {
    let freeze = json!({"action": "freeze", "whom": "leader", "length_ms": 9});
    let mut file = old("freeze@follower", &[("freeze", freeze)]);
    file["aims"] = json!([{"draw": 1, "fault": "freeze@follower"}]);
    assert_hash_is_recognised(&read(&file).expect("a plan"), &file);
}
