//! `replay` and `shrink` of a round that fails only after another one on the same cluster.

use super::next;
use crate::place::{BINARY, Place};
use plan::Plan;
use std::{fs, os::unix::fs::PermissionsExt};

/// A client that reports puts as failed, once its cluster has had the keys of round 1.
const CLIENT: &str = r#"
read -r hello
seen=$0-$(echo "$hello" | cksum | cut -d' ' -f1)
lie=
grep -qs r/1/ "$seen" && lie='/r\/9\//s/"type":"ok","f":"put"/"type":"fail","f":"put"/'
{ echo "$hello"; tee -a "$seen"; } | "$tester" internal-client | sed -u "$lie"
"#;

/// Returns a place with the plans of round 9 and of some before it in `run`.
fn after(earlier: u32) -> Place {
    let place = Place::new();
    fs::write(place.at("client"), format!("#!/bin/sh\ntester='{BINARY}'{CLIENT}"))
        .expect("written");
    fs::set_permissions(place.at("client"), fs::Permissions::from_mode(0o755)).expect("set");
    let flags = "--nemesis none --stores 1 --replicas 1 --keys 2 --rate 100 --concurrency 2 \
                 --time 1 --seed 1 --workload register --client-command not-named";
    let drawn = place.expect(&format!("-q plan draw {flags}"), 0);
    let mut plan = Plan::parse(drawn.as_bytes()).expect("a plan");
    plan.make_round("r/".into());
    let folders = (1..=earlier).map(|it| (it, format!("run/rounds/{it:04}")));
    for (number, folder) in folders.chain([(9, "run".into())]) {
        plan.config.workload.prefix = format!("r/{number}/");
        fs::create_dir_all(place.at(&folder)).expect("made");
        fs::write(place.at(&folder).join("plan.json"), plan.to_json().expect("JSON"))
            .expect("written");
    }
    place
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_replay_adds_the_earlier_round_and_its_archive_keeps_it() {
    let place = after(1);
    let said = place.expect("replay run/plan.json --client-command ./client", 1);
    assert!(said.contains("the failure did not recur alone"), "{said}");
    let report = fs::read_to_string(place.latest().join("bug-report.md")).expect("a report");
    assert!(report.contains("`rounds/` too: it has 1 earlier round "), "{report}");

    // Without time to try fewer rounds, the result has all.
    place.expect("export runs/latest --out a.zip", 0);
    let said = place.expect("shrink a.zip --for 0 --client-command ./client", 1);
    let said = place.expect(&next(&said, "replay").replace("--times 5", "--times 1"), 1);
    assert!(said.contains("after earlier round 1: failed in 1 of 1 run"), "{said}");
    assert!(!said.contains("alone"), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_round_with_wrong_data_leaves_no_cluster_to_the_next() {
    let place = after(1);
    let client = fs::read_to_string(place.at("client")).expect("a script");
    let client = client.replace(r#"grep -qs r/1/ "$seen" && lie='/r\/9"#, r"lie='/r\/1");
    fs::write(place.at("client"), client).expect("written");
    let (_, said) = place.run("replay run/plan.json --client-command ./client");
    assert!(said.contains("a round left its cluster broken"), "{said}");
}

#[test]
fn a_damaged_earlier_round_is_named_before_anything_runs() {
    let place = after(2);
    fs::write(place.at("run/rounds/0002/plan.json"), "{").expect("written");
    for command in ["replay", "shrink"] {
        let said = place.expect(&format!("{command} run --client-command ./client"), 65);
        assert!(said.contains("run/rounds/0002/plan.json"), "{said}");
    }
    assert!(!place.at("runs").exists());
}
