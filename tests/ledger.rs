//! `fuzz`, `replay --times`, `simulate --runs` and `nightly` report the same run in the same way.

use crate::place::Place;
use serde_json::{Value, json};
use std::fs;

fn read(place: &Place, file: &str) -> Value {
    serde_json::from_slice(&fs::read(place.at(file)).expect(file)).expect("JSON")
}

#[test]
#[ignore = "long: has a nightly run"]
fn a_history_with_several_anomalies_is_the_same_bug_in_all_four_commands() {
    let place = Place::new();
    let profile =
        "stores = 3\nrate = 200\nkeys = 3\nclients = 8\ntime-ms = '5s'\nworkloads = ['register']";
    fs::write(place.at("small.toml"), profile).expect("written");
    let flags = "--nemesis none --defect failed-cas-writes,cas-race --seed 1";
    let one = "--runs 1 --shard 1/2";
    let fuzz = place.expect(&format!("fuzz --simulate --fuzz-profile small.toml {flags} {one}"), 1);
    let findings = read(&place, "runs/latest/verdict.json")["findings"].clone();
    assert!(
        findings.as_array().is_some_and(|all| all.iter().any(|it| it["kind"] != all[0]["kind"]))
    );
    let record = &read(&place, "runs/seeds-1-of-2.json")["records"][0];
    let title = record["findings"][0]["title"].as_str().expect("a bug");
    assert!(
        fuzz.contains("found    1 new bug\n") && fuzz.contains("1 run: 0 valid, 1 failed"),
        "{fuzz}"
    );

    // A simulation is deterministic, so each command gets the same history from this plan.
    let (plan, seed) = ("nights/failing-plans/same-1.plan.json", &record["seed"]);
    fs::create_dir_all(place.at("nights/failing-plans")).expect("created");
    fs::copy(place.latest().join("plan.json"), place.at(plan)).expect("copied");
    for command in
        [format!("replay {plan} --times 1"), format!("simulate {plan} --seed {seed} {one}")]
    {
        let said = place.expect(&command, 1);
        assert!(said.contains(&format!("failed in 1 of 1 run: {title}\n")), "{said}");
    }
    assert_eq!(
        read(&place, "runs/seeds-1-of-2.json")["records"][0]["findings"],
        record["findings"]
    );

    let cell = "time-limit = 300\ntime = 3\nworkloads = ['register']\nnemeses = ['none']\n\
        targets = ['embedded --stores 3']\nprofiles = ['fast']\nclients = ['direct']";
    fs::write(place.at("nightly.toml"), cell).expect("written");
    let night = place.expect("nightly --config nightly.toml", 1);
    assert!(night.contains("1 new bug") && night.contains("2 runs: 1 valid, 1 failed"), "{night}");
    let mut expected = record["findings"].clone();
    (expected[0]["runs"], expected[0]["last-seen"]) = (json!(["again.same-1"]), Value::Null);
    assert_eq!(read(&place, "nights/latest/summary.json")["findings"], expected);
}
