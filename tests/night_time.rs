//! A nightly run keeps no cluster that it does not need, and reports where its time went.

use crate::place::Place;
use serde_json::Value;
use std::{fs, path::Path};

fn json(file: &Path) -> Value {
    serde_json::from_slice(&fs::read(file).expect("a file")).expect("JSON")
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_standard_test_ends_its_cluster_and_its_phases_are_measured() {
    let place = Place::new();
    let settings = "time-limit = '30s'\nself-test = 'short'\nkeep = 'all'\n";
    fs::write(place.at("nightly.toml"), settings).expect("written");
    let (_, said) = place.run("nightly --config nightly.toml --seed 7");
    assert!(said.contains("to clients and faults"), "{said}");

    let night = place.at("nights/latest");
    let summary = json(&night.join("summary.json"));
    let rows = summary["rows"].as_array().expect("rows");
    let row = rows.iter().find(|row| row["step"]["role"] == "standard-test").expect(&said);
    let seconds = |value: &Value| value.as_f64().expect("seconds");
    for phase in ["starting-s", "working-s", "healing-s"] {
        let took = seconds(&row["phases"][phase]);
        assert!(took > 0.0 && took < seconds(&row["seconds"]), "{phase}: {row}");
    }
    let time = summary["time"].as_object().expect("the time");
    let parts = time.iter().filter(|(name, _)| *name != "all-s").map(|(_, part)| seconds(part));
    assert!((parts.sum::<f64>() - seconds(&time["all-s"])).abs() < 0.01, "{time:?}");

    // A cluster that is kept for the next run leaves its processes in this file.
    let cluster = json(&night.join(row["run"].as_str().expect("a run")).join("cluster.json"));
    let stores = cluster["stores"].as_array().expect("stores");
    assert!(stores.iter().all(|store| store["process"].is_null()), "{cluster}");
    assert!(place.all_processes().is_empty());
}
