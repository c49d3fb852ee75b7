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

/// The parts of a configuration: their type in the schema, and their place in a plan.
const PARTS: [(&str, &str); 4] = [
    ("ClusterShape", "/cluster"),
    ("WorkloadConfig", "/workload"),
    ("TransactionConfig", "/workload/transactions"),
    ("NemesisConfig", "/nemesis"),
];

/// The fields of a plan, other than its options, that the probes of the sweep never vary.
const NOT_SWEPT: [(&str, &str); 9] = [
    ("/$schema", "describes the file"),
    ("/branch", "only `when` branches a simulation"),
    ("/format", "describes the file"),
    ("/store-ids", "a probe counts stores in the order of starting"),
    ("/strict", "a search as a whole must test what the user named"),
    ("/standard-test", "a probe has its own short schedule"),
    ("/scenario", "has a command of its own"),
    ("/tool-version", "describes the file"),
    ("/version", "describes the file"),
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
    let excluded =
        not_searched().filter_map(|it| Some(it.strip_prefix("/config")?.into())).collect();
    assert_eq!(constant, excluded, "draw the option in generate.rs, or declare it not_searched");
}

#[test]
fn every_option_of_the_plan_itself_is_swept_or_excluded_with_a_reason() {
    let schema: Value =
        serde_json::from_str(&Plan::json_schema().expect("a schema")).expect("JSON");
    let space = fixtures::real(BinariesConfig::default());
    let sweep = Sweep::new(1, &space, "");
    let probes =
        [sweep.first_pass(), sweep.later(0..1)].into_iter().flat_map(|it| it.expect("a sweep"));
    let plans: Vec<Value> = probes.filter_map(|it| Some(json!(it.test.ok()?.cell.plan))).collect();
    let mut constant = BTreeSet::new();
    for (name, field) in schema["properties"].as_object().expect("fields") {
        // A group of options that every plan has is compared option by option.
        let group = field["$ref"].as_str().and_then(|it| schema.pointer(&it[1..]));
        let pointers = match group.and_then(|it| it["properties"].as_object()) {
            _ if name == "config" => Vec::new(),
            Some(options) => options.keys().map(|option| format!("/{name}/{option}")).collect(),
            None => vec![format!("/{name}")],
        };
        let is_constant =
            |at: &String| plans.iter().all(|it| it.pointer(at) == plans[0].pointer(at));
        constant.extend(pointers.into_iter().filter(is_constant));
    }
    let options = not_searched().filter(|it| !it.starts_with("/config/"));
    let excluded = options.chain(NOT_SWEPT.map(|it| it.0.to_owned())).collect();
    assert_eq!(constant, excluded, "set the option in sweep/plans.rs, or declare it not_searched");
}
