//! Aimed faults on the embedded cluster, and service bounds on runs that were recorded on real TiKV.

use crate::place::{
    Place,
    tested::{has_confirmed, is_tested},
};
use serde_json::{Value, json};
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
        ("test --p99-max 200", "200ms"),
        ("simulate --nemesis kill@leader", "simulation"),
        ("fuzz --nemesis kill@leader", "victims"),
    ] {
        let (code, said) = place.run(flags);
        assert!(code == Some(64) && said.contains(advice), "{flags}: {said}");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn aimed_faults_hit_their_victims_and_leave_a_correct_cluster_valid() {
    let place = Place::new();
    let faults = [
        ("kill@zone-a", "pd1 was down", json!([1, 4])),
        ("pause@pd-2", "pd2 was paused", json!([])),
        ("partition@store-2/pd", "held back ", json!([2])),
        ("delay@store-3=400ms", " ms longer on average", json!([3])),
    ];
    let names = faults.each_ref().map(|it| it.0).join(",");
    let test = format!(
        "test --nemesis {names} --stores 4 --zones 3 --pd 3 --keys 20 --rate 50 --concurrency 4 \
         --pause-ms-min 2500 --pause-ms-max 3000 --seed 1"
    );
    let (code, said) = place.run_until(&test, |it| {
        is_tested(it) && faults.iter().all(|(name, effect, _)| has_confirmed(it, name, effect))
    });
    assert_eq!(code, Some(0), "{said}");
    for (name, _, stores) in faults {
        let seen = place.faults().into_iter().find(|it| it["name"] == name).expect(name);
        assert_eq!(seen["stores"], stores, "{name}");
    }
    let mut faults = place.judgement().judgement.faults.into_iter().map(|it| it.seen);
    let zone = faults.find(|it| it.name == "kill@zone-a").expect("it was confirmed");
    assert_eq!(zone.leaves_majority(), Some(true), "{said}");
    assert!(verdict(&place)["liveness"]["service"][0]["memory-mib"]["2"].is_array(), "{said}");
    assert_eq!(place.servers(), Vec::<String>::new());
}

/// Both runs killed the leader. In one, followers waited 13 s before an election.
#[test]
fn each_bound_passes_on_an_ordinary_cluster_and_fails_on_a_slow_one() {
    const RECORDED: &str =
        r#"{"throughput-min-percent":null,"p99-max-ms":null,"recovery-max-ms":8000}"#;
    for (name, expected) in [("ordinary", 0), ("slow-elections", 3)] {
        let file =
            format!("{}/crates/liveness/recorded/{name}.jsonl.zst", env!("CARGO_MANIFEST_DIR"));
        let bytes = zstd::decode_all(fs::File::open(file).expect(name)).expect("compressed");
        let history = String::from_utf8(bytes).expect("text");
        for (from, to, expected) in [
            (RECORDED, RECORDED, expected),
            (RECORDED, r#"{"throughput-min-percent":50}"#, expected),
            (RECORDED, r#"{"p99-max-ms":3000}"#, expected),
            // The fault had no effect.
            (r#""state":"gone""#, r#""state":"running""#, 2),
        ] {
            assert!(history.contains(from), "{from}");
            let folder = tempfile::tempdir().expect("a directory");
            let file = folder.path().join("history.jsonl");
            fs::write(&file, history.replace(from, to)).expect("written");
            let (code, said) = Place::new().run(&format!("check {}", file.display()));
            assert!(code == Some(expected) && said.contains("kill@leader"), "{name} {to}: {said}");
        }
    }
}
