//! `test --raft-faults` on the embedded cluster, and the flags that it and `--change-feed` reject.

use crate::place::{Place, history_lines, tested::is_tested};
use serde_json::Value;

#[test]
#[ignore = "long: two runs"]
fn a_correct_cluster_is_valid_and_a_damaged_replica_is_found() {
    let place = Place::new();
    let begun = || {
        let history = history_lines(&place.latest());
        history.iter().filter(|it| it["f"] == "raft-episode" && it["type"] == "invoke").count()
    };
    // A region has one episode at a time, so all but six of them are complete.
    let test = "test --raft-faults --regions 6 --rate 300 --seed 1";
    let (code, said) = place.run_until(test, |it| is_tested(it) && begun() >= 24);
    assert_eq!(code, Some(0), "{said}");
    let (code, checked) = place.run("check runs/latest --json");
    assert_eq!(code, Some(2), "{checked}");
    let checked: Value = serde_json::from_str(&checked).expect("JSON");
    assert_eq!(checked["findings"], serde_json::json!(place.judgement().findings));
    for counted in ["messages", "episodes", "filters"] {
        assert!(checked["raft-faults"]["counts"][counted].as_u64() > Some(0), "{said}");
    }

    let (code, said) =
        place.run("test --raft-faults --defect forgetful-snapshot --time 90 --fail-fast --seed 1");
    assert_eq!(code, Some(1), "{said}");
    assert_eq!(place.servers(), Vec::<String>::new());
}

#[test]
#[ignore = "long: a run"]
fn an_episode_that_needs_failpoints_does_not_pass_without_them() {
    let place = Place::new();
    let drawn = place.run("plan draw --raft-faults --regions 2 --rate 100 --time 3 --seed 1").1;
    let mut plan: Value = serde_json::from_str(&drawn).expect("JSON");
    plan["kind"]["raft-faults"] =
        serde_json::json!({"episodes": [[{"delay": ["a", 9]}, {"wait": 200}]]});
    std::fs::write(place.at("plan.json"), plan.to_string()).expect("written");
    place.expect("replay plan.json", 2);
    let judged = place.judgement();
    let names_it = |finding: &findings::Finding| finding.sentence.contains("with failpoints");
    assert!(judged.findings.iter().any(names_it), "{:?}", judged.findings);
}

#[test]
fn a_plan_is_rejected_in_a_simulation_and_with_a_malformed_step() {
    let (place, folder) = (Place::new(), tempfile::tempdir().expect("a directory"));
    let drawn = place.run("plan draw --raft-faults --seed 1").1;
    let mut plan: Value = serde_json::from_str(&drawn).expect("JSON");
    let run = |command: &str, plan: &Value| {
        let file = folder.path().join("plan.json");
        std::fs::write(&file, plan.to_string()).expect("written");
        let (code, said) = place.run(&format!("{command} {}", file.display()));
        (code, said.split_whitespace().collect::<Vec<_>>().join(" "))
    };
    let (code, said) = run("simulate", &plan);
    assert!(code == Some(64) && said.contains("cannot be simulated"), "{said}");
    plan["kind"]["raft-faults"]["episodes"] = serde_json::json!([["split", { "burst": 70_000 }]]);
    let (code, said) = run("plan check", &plan);
    assert!(code == Some(65) && said.contains(r#"{"burst":70000}"#), "{said}");
}

#[test]
fn flags_that_an_observer_cannot_honour_are_rejected() {
    let place = Place::new();
    let programs = place.programs();
    for (flags, cause) in [
        ("--raft-faults --nemesis split".to_owned(), "omit --nemesis"),
        ("--raft-faults --workload bank".to_owned(), "its own clients"),
        ("--raft-faults --keys 5".to_owned(), "at least 4 keys"),
        ("--change-feed --workload bank".to_owned(), "needs real TiKV"),
        (format!("--change-feed {programs}"), "a transactional workload"),
        (format!("--change-feed --workload bank --gc {programs}"), "omit --gc"),
        (format!("--change-feed --api-version 2 --gc {programs}"), "omit --gc"),
        (format!("--gc {programs}"), "add --api-version 2"),
        (format!("--gc --api-version 2 --1pc {programs}"), "--1pc applies to transactions"),
        ("--gc --api-version 2".to_owned(), "the embedded cluster has no GC"),
    ] {
        let (code, said) = place.run(&format!("test {flags}"));
        assert_eq!(code, Some(64), "{said}");
        assert!(said.split_whitespace().collect::<Vec<_>>().join(" ").contains(cause), "{said}");
    }
}
