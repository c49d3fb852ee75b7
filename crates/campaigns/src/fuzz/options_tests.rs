//! Every option of a plan is either searched or excluded with a reason, so that a new option cannot
//! be left out of the search by accident. The options are read from the plan's JSON Schema.

use super::{FuzzProfile, Space, Sweep, fixtures, generate};
use plan::{
    Plan,
    config::{BinariesConfig, OperationName, ReplicaRead, WorkloadName},
    options::not_searched,
};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The parts of a configuration: their type in the schema, and their place in it.
const PARTS: [(&str, &str); 5] = [
    ("ClusterShape", "/cluster"),
    ("WorkloadConfig", "/workload"),
    ("TransactionConfig", "/workload/transactions"),
    ("NemesisConfig", "/nemesis"),
    ("LivenessConfig", "/liveness"),
];

/// The options that only the probes of the sweep vary. Random plans vary the others.
const SWEPT: [&str; 8] = [
    "/liveness/checks",
    "/liveness/idle-regions",
    "/liveness/keep-operators",
    "/nemesis/polls-pd",
    "/workload/boundary-values",
    "/workload/change-feed",
    "/workload/read-paths",
    "/workload/txn-options",
];

/// Returns the configurations of random plans from a profile that allows everything.
fn drawn() -> Vec<Value> {
    let profile = FuzzProfile {
        workloads: WorkloadName::all().to_vec(),
        operations: OperationName::ALL
            .into_iter()
            .filter(|it| it.name() != "delete-range")
            .collect(),
        replica_reads: vec![
            ReplicaRead::Leader,
            ReplicaRead::Follower,
            ReplicaRead::Any,
            ReplicaRead::Former,
        ],
        ..FuzzProfile::default()
    };
    let spaces = [fixtures::embedded(), fixtures::simulated()]
        .map(|space| Space { profile: profile.clone(), ..space });
    let plans = spaces.iter().flat_map(|space| (0..100).map(|it| generate::plan(it, space, None)));
    let mut configs: Vec<Value> = Vec::new();
    for config in plans.map(|plan| plan.expect("a plan").config) {
        let mut written = json!(config);
        // A plan leaves this part out if it is the default.
        written["workload"]["transactions"] = json!(config.workload.transactions);
        configs.push(written);
    }
    configs
}

#[test]
fn every_option_is_searched_or_excluded_with_a_reason() {
    let schema: Value =
        serde_json::from_str(&Plan::json_schema().expect("a schema")).expect("JSON");
    let configs = drawn();
    let mut constant = BTreeSet::new();
    for (part, place) in PARTS {
        for option in schema["$defs"][part]["properties"].as_object().expect(part).keys() {
            let pointer = format!("{place}/{option}");
            if configs.iter().all(|it| it.pointer(&pointer) == configs[0].pointer(&pointer)) {
                constant.insert(pointer);
            }
        }
    }
    let excluded = not_searched().filter_map(|it| Some(it.strip_prefix("/config")?.into()));
    let excluded = excluded.chain(SWEPT.map(String::from)).collect();
    assert_eq!(constant, excluded, "draw the option in generate.rs, or declare it not_searched");
}

#[test]
fn the_sweep_varies_the_options_that_random_plans_do_not() {
    let space = fixtures::real(BinariesConfig::default());
    let sweep = Sweep::new(1, &space, "");
    let probes =
        [sweep.first_pass(), sweep.later(0..1)].into_iter().flat_map(|it| it.expect("a sweep"));
    let plans: Vec<Value> = probes.filter_map(|it| Some(json!(it.test.ok()?.cell.plan))).collect();
    let options = SWEPT.map(|option| format!("/config{option}"));
    let kinds = ["/kind/interleavings", "/kind/raft-faults", "/round"];
    for place in options.iter().map(String::as_str).chain(kinds) {
        let varies = plans.iter().any(|plan| plan.pointer(place) != plans[0].pointer(place));
        assert!(varies, "set {place} in sweep/plans.rs");
    }
}
