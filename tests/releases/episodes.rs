//! The releases' files of interleavings, Raft faults, the change feed, liveness checks and hosts.

use super::{WITH_EPISODES, fixture::Fixture, json_fields::assert_documented_kept};
use plan::{
    Plan,
    config::{Access, TargetConfig},
};
use serde_json::{Value, json};

/// Checks a run again. It must get the recorded exit code, and the fields of the recorded verdict.
#[track_caller]
pub fn assert_same_verdict(fixture: &Fixture, run: &str, code: i32, old: &str) -> Value {
    let new = fixture.run(&format!("check {run} --json"), code);
    // Only a run adds the servers' log lines, not `check`. These runs are no scenarios, so their
    // `experiment` had only copies of violations.
    assert_documented_kept(run, old, &new, &[".servers", ".experiment"]);
    serde_json::from_str(&new).expect("JSON")
}

#[test]
fn old_episodes_and_liveness_records_get_the_same_verdict_and_a_report() {
    for release in WITH_EPISODES {
        for (folder, part) in
            [("interleavings", "interleavings"), ("raft", "raft-faults"), ("real", "liveness")]
        {
            let fixture = Fixture::of(release, folder);
            let old = fixture.text("runs/latest/verdict.json");
            let new =
                assert_same_verdict(&fixture, "runs/latest", fixture.recorded_code("run"), &old);
            assert!(new[part].is_object(), "{folder}: {new}");
            fixture.run("report runs/latest", 0);
        }
    }
}

#[test]
fn old_change_feeds_get_the_same_verdict() {
    for release in WITH_EPISODES {
        let fixture = Fixture::of(release, "feed");
        for run in ["complete", "missed"] {
            let old = fixture.text(format!("{run}.out"));
            assert_same_verdict(&fixture, run, fixture.recorded_code(run), &old);
        }
    }
}

#[test]
fn old_plans_keep_their_episodes_and_options() {
    for release in WITH_EPISODES {
        for (folder, file, part) in [
            ("interleavings", "runs/latest/episode-1.json", "/interleave/episodes/0"),
            ("raft", "runs/latest/raft-corpus.json", "/raft-faults/episodes/0"),
            ("plans", "options.out", "/liveness/idle-regions"),
        ] {
            // No other release wrote a corpus.
            if folder == "raft" && *release != "f8bc7652" {
                continue;
            }
            super::plans::assert_kept_with(&Fixture::of(release, folder), file, part);
        }
    }
}

#[test]
fn old_plans_keep_their_topology() {
    for release in WITH_EPISODES {
        let fixture = Fixture::of(release, "plans");
        for (file, topology) in [
            ("topology.out", Access::Topology("/hosts.yaml".into())),
            ("tiup-cluster.out", Access::TiupCluster("old".into())),
        ] {
            let plan = Plan::read(&fixture.at(file)).expect(file);
            let TargetConfig::Attach(attach) = &plan.config.target else { panic!("{file}") };
            assert_eq!(attach.access, topology);
            // The release's kills took the scopes in turn.
            let names: Vec<_> = plan.faults[..4].iter().map(|it| it.fault.name).collect();
            assert_eq!(json!(names), json!(["kill-host", "kill-zone", "kill-one", "kill-host"]));
            assert_eq!(Plan::parse(&plan.to_json().expect("JSON")), Ok(plan));
        }
    }
}
