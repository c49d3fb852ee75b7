//! Aimed faults on the embedded cluster, and service bounds on runs that were recorded on real TiKV.

use crate::place::Place;
use serde_json::Value;
use std::fs;

fn verdict(place: &Place) -> Value {
    let verdict = fs::read(place.latest().join("verdict.json")).expect("a verdict");
    serde_json::from_slice(&verdict).expect("JSON")
}

#[test]
fn combinations_that_cannot_work_are_rejected_with_those_that_can() {
    let place = Place::new();
    for (flags, advice) in [
        ("test --nemesis freeze@pd-leader", "hung-disk"),
        ("test --nemesis kill@store-7", "store-6"),
        ("test --nemesis partition@zone-a", "--zones"),
        ("test --nemesis kill@leader --recovery-max 60s", "140"),
        ("test --nemesis mix --p99-max 1s", "kill@leader"),
        ("test --throughput-min 0.8", "80%"),
        ("simulate --nemesis kill@leader", "simulation"),
        ("fuzz --nemesis kill@leader", "victims"),
    ] {
        let (code, said) = place.run(flags);
        assert!(code == Some(64) && said.contains(advice), "{flags}: {said}");
    }
}
