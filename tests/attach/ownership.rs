//! A run writes and deletes only its own part of the prefix, whatever its plan says.

use crate::{
    excerpt,
    place::{Place, cluster::Cluster, tested::is_tested},
};
use serde_json::Value;
use std::{fs, thread};

const SMALL: &str = "--nemesis none --keys 10 --concurrency 2 --rate 20 --seed 1";

fn json(place: &Place, file: &str) -> Value {
    let text = fs::read_to_string(place.latest().join(file)).expect(file);
    serde_json::from_str(&text).expect("JSON")
}

#[test]
fn concurrent_runs_with_one_seed_keep_to_their_own_keys() {
    let cluster = Cluster::up("--kv 1 --replicas 1");
    let test = format!("test --target attach --pd {} {SMALL}", cluster.pd);
    let places = [Place::new(), Place::new()];
    thread::scope(|scope| {
        for (place, flags) in places.iter().zip(["", "--keep-keys"]) {
            let line = format!("{test} {flags}");
            scope.spawn(move || {
                let (code, output) = place.run_until(&line, is_tested);
                assert_eq!(code, Some(0), "{output}");
            });
        }
    });
    let parts = places.each_ref().map(|place| json(place, "attached.json")["prefix"].clone());
    let counts = parts.each_ref().map(|part| {
        let part = part.as_str().expect("a prefix");
        places[0].expect(&format!("count --pd {} --prefix {part}", cluster.pd), 0)
    });
    // The kept run has its ten keys, and the one that is put after the faults.
    assert_eq!(counts.each_ref().map(|count| count.trim()), ["0", "11"], "{parts:?}");
    assert_eq!(json(&places[0], "plan.json")["config"]["workload"]["prefix"], "jepsen-tikv/");
}

#[test]
fn a_plan_without_a_prefix_is_rejected_before_the_cluster_is_contacted() {
    let place = Place::new();
    let drawn = place.expect(&format!("plan draw {SMALL}"), 0);
    let mut plan: Value = serde_json::from_str(&drawn).expect("a plan");
    let target =
        plan::config::TargetConfig::Attach(plan::config::AttachConfig::local("127.0.0.1:1"));
    plan["config"]["target"] = serde_json::to_value(target).expect("JSON");
    fs::write(place.at("plan.json"), plan.to_string()).expect("written");
    let output = place.expect("replay plan.json --pd 127.0.0.1:1", 64);
    assert!(excerpt::unwrapped(&output).contains("config.workload.prefix"), "{output}");
}
