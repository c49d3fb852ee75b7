//! `test --interleave` on the embedded cluster.

use crate::place::Place;
use serde_json::Value;
use std::fs;

/// Replays episodes on one store of these programs. The output has their requests and responses.
pub fn replay_episodes(
    place: &Place,
    programs: &str,
    flags: &str,
    episodes: &[Value],
) -> (Option<i32>, String) {
    let (_, drawn) = place.run(&format!(
        "plan draw --interleave --target binaries {programs} --stores 1 --seed 1 {flags}"
    ));
    let mut plan: Value = serde_json::from_str(&drawn).expect(&drawn);
    plan["kind"]["interleavings"]["episodes"] = episodes.into();
    fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
    place.run(&format!("replay plan.json -v {programs}"))
}

#[test]
#[ignore = "long: two searches"]
fn a_correct_cluster_is_valid_under_late_requests_and_leader_transfers() {
    for (stores, event) in [(1, "late requests"), (2, "leader transfers")] {
        let place = Place::new();
        let (code, said) =
            place.run(&format!("test --interleave --stores {stores} --time 15 --seed 1"));
        assert_eq!(code, Some(0), "{said}");
        let events = place.verdict_json()["interleavings"]["events"].take();
        for event in [event, "injected errors"] {
            assert!(events[event].as_u64() > Some(0), "{event}: {said}");
        }
        assert_eq!(place.servers(), Vec::<String>::new());
    }
}

#[test]
fn a_finding_is_checked_again_replayed_and_shrunk() {
    let place = Place::new();
    let (code, said) = place
        .run("test --interleave --defect secondary-commits-early --time 120 --fail-fast --seed 1");
    assert_eq!(code, Some(1), "{said}");
    let found = place.verdict_json()["interleavings"]["findings"][0].take();
    assert_eq!(found["severity"], "wrong-data");
    let page = fs::read_to_string(place.latest().join("report.html")).expect("a report");
    assert!(page.contains(found["symptom"].as_str().expect("a symptom")));

    let (code, checked) = place.run("check runs/latest --json");
    assert_eq!(code, Some(1), "{checked}");
    let checked: Value = serde_json::from_str(&checked).expect("JSON");
    assert_eq!(checked["interleavings"]["findings"][0], found);

    // The search has shrunk the episode already, so add a client that the failure does not need.
    let plan_of = |finding: &Value| {
        let path = place.latest().join(format!("episode-{}.json", finding["number"]));
        let plan = serde_json::from_slice::<Value>(&fs::read(&path).expect("a plan"));
        (path, plan.expect("JSON"))
    };
    let (path, mut plan) = plan_of(&found);
    let clients =
        plan["kind"]["interleavings"]["episodes"][0]["clients"].as_array_mut().expect("clients");
    let needed = clients.len();
    clients.push(serde_json::json!({"kind": "optimistic"}));
    fs::write(&path, plan.to_string()).expect("a writable plan");

    let (code, said) = place.run(&format!("shrink runs/latest/episode-{}.json", found["number"]));
    assert_eq!(code, Some(1), "{said}");
    place.follow_newest();
    let mut shrunk = place.verdict_json()["interleavings"]["findings"][0].take();
    assert_eq!(shrunk["symptom"], found["symptom"], "{said}");
    let clients = plan_of(&shrunk).1["kind"]["interleavings"]["episodes"][0]["clients"].take();
    assert!(clients.as_array().expect("clients").len() <= needed, "{said}");
    let shrunk = shrunk["sequence"].take();

    let (code, said) = place.run("replay runs/latest");
    assert_eq!(code, Some(1), "{said}");
    place.follow_newest();
    assert_eq!(place.verdict_json()["interleavings"]["findings"][0]["sequence"], shrunk);
}

#[test]
fn flags_that_interleavings_cannot_honour_are_rejected() {
    let place = Place::new();
    for (flags, cause) in [
        ("--nemesis split", "omit --nemesis"),
        ("--txn-options shared-locks", "real TiKV"),
        ("--read-paths coprocessor", "real TiKV"),
        ("--stores 3 --replicas 1", "--replicas"),
    ] {
        let (code, said) = place.run(&format!("test --interleave {flags}"));
        assert_eq!(code, Some(64), "{said}");
        assert!(said.contains(cause), "{said}");
    }
}
