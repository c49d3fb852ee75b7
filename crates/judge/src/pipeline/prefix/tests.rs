//! The checks of a growing history, on the samples of every check.

use super::*;
use crate::{
    RunVerdict,
    checks::tests::samples::{self, Run, liveness, nemesis, stall, traffic},
};
use serde_json::json;

/// The failure at which a run stops, if its last `previewed` events are not recorded yet.
pub(crate) fn stop(run: &Run, previewed: usize, includes_known: bool) -> Option<Finding> {
    let folder = run.write();
    let history = folder.path().join("history.jsonl");
    let reader = histories::jsonl::open(&history).expect("a header");
    let mut prefix = Prefix::new(evidence::Header::read(reader.header()), &history, includes_known);
    let mut events: Vec<Event> = reader.collect::<Result<_, _>>().expect("well formed");
    let previews: Vec<What> = events.drain(events.len() - previewed..).map(|it| it.what).collect();
    let mut operations = checker::Collector::new();
    for event in events {
        prefix.record(&event);
        operations.push(event).expect("well formed");
    }
    let checked = checker::check(&operations.finish(), &checker::Options::default());
    (100..103).find_map(|look| {
        prefix.failure(checked.clone(), previews.clone(), look * CONFIRMED_AFTER_NS)
    })
}

#[test]
fn no_beginning_of_a_valid_run_fails() {
    for sample in samples::all().iter().filter(|it| it.complete.feed.is_empty()) {
        let mut run = sample.complete.clone().with(&sample.others);
        while run.events.pop().is_some() {
            assert_eq!(stop(&run, 0, true), None, "{}", sample.check);
        }
    }
}

#[test]
fn a_crash_or_a_divergence_stops_the_run_but_an_unexplained_exit_does_not() {
    for (kind, expected) in [
        ("crash", Some(Kind::Crash)),
        ("divergence", Some(Kind::ReplicaDivergence)),
        ("unexplained", None),
    ] {
        let run = Run::new(json!({}), &[&traffic(), &samples::exit(9, kind, "a message")]);
        assert_eq!(stop(&run, 0, false).map(|it| it.kind), expected);
    }
}

#[test]
fn an_outage_stops_the_run_before_it_has_ended() {
    let mut run = liveness().with(&stall());
    run.events.retain(|it| it["time"].as_u64() < Some(200_000_000_000) && it["f"] != "resume");
    assert_eq!(stop(&run, 2, false).map(|it| it.kind), Some(Kind::Stall));
}

#[test]
fn an_episode_stops_the_run_unless_its_bug_is_known_in_that_version() {
    for (version, stops) in [("8.5.7", false), ("5.0.0", true)] {
        let versions = json!([{ "component": "tikv", "version": version }]);
        let header = json!({ "interleave": true, "versions": versions });
        let run = Run::new(header, &[&samples::episode("foreign-rollback")]);
        assert_eq!(stop(&run, 2, false).is_some(), stops, "{version}");
    }
}

#[test]
fn a_stop_without_a_failure_is_unknown() {
    let run = Run::new(
        json!({}),
        &[&traffic(), &nemesis(2, "failing-fast", json!({ "reason": "slow" }))],
    );
    assert_eq!(run.assess().result(), RunVerdict::Unknown);
}

#[test]
fn the_violations_of_other_checks_stop_the_run() {
    let previewed = [("client", 2), ("raft-faults", 2), ("read-paths", 2)];
    for (check, previewed) in previewed.into_iter().chain([("timestamps", 0), ("expiry", 0)]) {
        let sample = samples::all().iter().find(|it| it.check == check).expect("a sample");
        let run = sample.complete.clone().with(&sample.violation);
        assert_eq!(stop(&run, previewed, false).map(|it| it.check).as_deref(), Some(check));
    }
}

#[test]
fn an_unfinished_feed_stops_the_run_only_if_it_has_missed_a_write() {
    let sample = samples::all().iter().find(|it| it.check == "change-feed").expect("a sample");
    let mut run = sample.complete.clone().with(&sample.others);
    run.feed.pop();
    for length in (1..run.feed.len()).step_by(run.feed.len() / 5) {
        assert_eq!(stop(&Run { feed: run.feed[..length].to_vec(), ..run.clone() }, 0, true), None);
    }
    run.feed.retain(|line| !line.starts_with(r#"{"row":"#));
    assert_eq!(stop(&run, 0, false).map(|it| it.check).as_deref(), Some(sample.check));
}
