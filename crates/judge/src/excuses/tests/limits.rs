//! Each excuse with its evidence, without it, and with a failure just beyond its reach.

use super::{
    passes,
    runs::{
        KNOWN_PANIC, SECOND, call, client, lagging_leader, outage, stock_scan, suspended, watched,
    },
};
use crate::{
    KeysListed,
    RunVerdict::{Stuck, Unknown, Valid},
    Verdict,
    checks::tests::samples::{self, Run, exit, nemesis, stall},
    pipeline::prefix::tests::stop,
};
use findings::Kind;
use serde_json::{Value, json};

fn is_tolerated(run: &Run) -> bool {
    passes(&run.assess().findings)
}

fn known_crash(at_s: u64, store: u64) -> Vec<Value> {
    let mut events = exit(at_s, "crash", KNOWN_PANIC);
    for event in &mut events {
        event["value"]["store"] = store.into();
        event["value"]["process"] = format!("store-{store}").into();
    }
    events
}

#[test]
fn a_lagging_leader_misses_only_its_open_write_for_the_verdict_and_for_fail_fast() {
    let misses = || call("get k=a", 500..510, 1);
    let mut redirected = call("get k=a", 500..510, 3);
    let mut rejected = misses()[1]["attempts"][0].clone();
    rejected["error"] = "busy".into();
    redirected[1]["attempts"].as_array_mut().expect("attempts").insert(0, rejected);
    for (case, added, expected) in [
        ("the bug again", vec![misses()], true),
        ("an earlier write is acknowledged", vec![call("put x=1", 25..55, 1), misses()], true),
        ("and is missed", vec![call("put k=c", 25..55, 1)], false),
        ("a later write is applied", vec![call("put x=1", 100..110, 1), misses()], false),
        (
            "a later write is returned",
            vec![call("put x=1?", 100..9_000, 1), call("get x=1", 120..130, 1), misses()],
            false,
        ),
        ("another store leads", vec![call("put x=1", 35..110, 2), misses()], false),
        (
            "another leader's open write",
            vec![call("put k=c?", 100..900, 2), call("get k=c", 200..210, 3), misses()],
            false,
        ),
        ("the leader had returned it", vec![call("get k=b", 100..110, 1), misses()], false),
        ("a follower served the read", vec![redirected], false),
        (
            "another key",
            vec![call("put x=1", 1..2, 1), call("put x=2", 25..55, 1), call("get x=1", 80..90, 1)],
            false,
        ),
    ] {
        let run = lagging_leader().with(&added.concat());
        assert_eq!(is_tolerated(&run), expected, "{case}");
        assert_eq!(stop(&run, 0, false).is_none(), expected, "{case}");
    }
}

#[test]
fn fail_fast_waits_for_the_store_of_an_open_write_but_the_verdict_needs_it() {
    let mut run = lagging_leader();
    run.events.pop();
    assert_eq!([false, true].map(|repeats| stop(&run, 0, repeats).is_some()), [false, true]);
    assert!(!is_tolerated(&run));
}

#[test]
fn an_outage_fails_if_an_uninterrupted_part_exceeds_its_bound() {
    let noticed = |stall_ms: u64| {
        let slow = json!({ "5": [[130 * SECOND, 132 * SECOND]] });
        json!({ "conditions": { "stall-ms": stall_ms, "slow-controls": slow } })
    };
    for (case, suspension, changes, verdict, tolerated) in [
        ("at its start", 101..102, json!({}), Stuck, false),
        ("at its end", 158..159, json!({}), Stuck, false),
        ("the timers noticed it", 130..131, noticed(1_100), Stuck, false),
        ("the machine was starved too", 130..131, noticed(9_000), Unknown, true),
        ("only the sum is too long", 111..149, json!({}), Unknown, false),
        ("nearly all of it", 101..159, json!({}), Valid, true),
        ("it never served again", 101..159, json!({ "leader-after": null }), Unknown, false),
    ] {
        let run = watched().with(&outage(100..160, &changes)).with(&suspended(suspension));
        assert_eq!((run.assess().result(), is_tolerated(&run)), (verdict, tolerated), "{case}");
    }
}

#[test]
fn only_a_suspension_during_its_wait_casts_doubt_on_a_hung_client() {
    let hanging = client(500, &json!({ "hanging": { "processes": 1, "waited-s": 60 } }));
    for (suspension, verdict) in [(400..401, Stuck), (450..490, Unknown), (600..601, Stuck)] {
        let run = watched().with(&hanging).with(&suspended(suspension.clone()));
        assert_eq!((run.assess().result(), is_tolerated(&run)), (verdict, false), "{suspension:?}");
    }
}

#[test]
fn a_later_suspension_says_nothing_about_a_stalled_episode() {
    let run = samples::episodes(json!({ "episodes": 1 }));
    let run = run.with(&samples::episode("overlapped-rollback"));
    let verdict = |seconds| run.clone().with(&suspended(seconds)).assess().result();
    assert_eq!([390..391, 405..406].map(verdict), [Unknown, Stuck]);
}

#[test]
fn a_known_crash_explains_unfinished_liveness_checks_only_if_it_took_a_majority() {
    let given_up = || outage(100..101, &json!({ "leader-after": null }));
    let unhealthy = || nemesis(110, "not-whole", json!({ "missing": "a store" }));
    for (case, added, expected) in [
        ("two of three voters", vec![known_crash(91, 6), given_up()], true),
        ("one voter", vec![given_up()], false),
        ("one voter, which PD has noticed", vec![given_up(), unhealthy()], false),
        ("a store of other regions", vec![known_crash(91, 9), given_up()], false),
        ("the second crash came later", vec![known_crash(200, 6), given_up()], false),
        ("no record of the voters", vec![known_crash(91, 6)], false),
    ] {
        let mut run = watched();
        run.events.retain(|it| it["time"].as_u64() < Some(300 * SECOND));
        run.header
            .insert("key-count".into(), json!({ "start": "k", "end": "l", "one-more": "kz" }));
        let run = run.with(&known_crash(90, 5)).with(&added.concat());
        assert_eq!(is_tolerated(&run), expected, "{case}");
    }
}

#[test]
fn a_known_crash_explains_an_unhealthy_cluster_only_while_its_server_is_the_one_missing() {
    let unhealthy = |stopped: &[&str]| nemesis(310, "not-whole", json!({ "stopped": stopped }));
    let mut run = watched().with(&known_crash(5, 3)).with(&unhealthy(&[]));
    assert!(is_tolerated(&run));
    run.header.insert("records-end".into(), true.into());
    assert!(!is_tolerated(&run), "the history is cut off");
    assert!(!is_tolerated(&watched().with(&known_crash(400, 3)).with(&unhealthy(&[]))));
    assert!(!is_tolerated(&watched().with(&known_crash(5, 3)).with(&unhealthy(&["store-1"]))));
}

#[test]
fn a_known_crash_explains_a_feed_that_was_not_awaited_but_not_a_damaged_one() {
    let sample =
        samples::all().iter().find(|sample| sample.check == "change-feed").expect("a sample");
    let mut run = sample.complete.clone().with(&sample.others);
    assert_eq!(run.assess().result(), Valid);
    run.feed.retain(|line| !line.contains("settled"));
    assert!(!is_tolerated(&run));
    let mut run = run.with(&known_crash(5, 3));
    run.header.insert("follower-reads".into(), true.into());
    assert!(is_tolerated(&run));
    run.feed.insert(1, "{".into());
    assert!(!is_tolerated(&run));
}

#[test]
fn a_server_that_is_back_explains_no_outage_that_goes_on() {
    let crash = json!({
        "process": "pd1", "diagnosis": { "kind": "crash", "message": KNOWN_PANIC, "repair": "done" }
    });
    let run = watched().with(&nemesis(50, "ended-by-itself", crash));
    let tolerated = |seconds| is_tolerated(&run.clone().with(&outage(seconds, &json!({}))));
    assert_eq!([50..80, 50..250, 200..250].map(tolerated), [true, false, false]);
}

#[test]
fn a_known_wrong_read_explains_neither_a_dead_cluster_nor_a_stop_at_another_failure() {
    let stopped = nemesis(300, "failing-fast", json!({ "reason": "slow", "check": "liveness" }));
    for added in [client(300, &json!("cluster-down")), stopped] {
        assert!(!is_tolerated(&lagging_leader().with(&added)), "{added:?}");
    }
}

#[test]
fn the_bug_of_stock_scans_is_the_cause_of_a_contradictory_scan() {
    let run = stock_scan().with(&samples::scan(4, json!([["k1", "v"], ["k1", "v"]]))).assess();
    let found = run.of_kind(Kind::Contradiction).next().expect("a contradiction");
    assert_eq!(found.cause.as_deref(), Some("tikv-client-scans"));
}

#[test]
fn the_verdict_keeps_a_dismissed_finding_with_its_evidence() {
    let mut assessed = watched().with(&stall()).with(&known_crash(50, 3)).assess();
    let folder = tempfile::tempdir().expect("a directory");
    let run = run_directory::RunDirectory::at(folder.path().to_owned());
    assessed.write(&run.verdict(), KeysListed::Remarkable).expect("written");
    let stored = json!(Verdict::read_named(&run.verdict()).expect("a verdict"));
    assert_eq!(stored["excused"][0]["identity"], "stall/failover");
    let evidence = "store-3 had exited or was stopped";
    assert_eq!(
        stored["excused"][0]["excuses"],
        json!([{ "ground": "exit", "effect": "dismissed", "evidence": evidence }])
    );
    assert_eq!(stored["findings"][0]["excuses"][0]["ground"], "known-bug");
}

#[test]
fn a_store_that_was_paused_while_another_served_is_no_lagging_leader() {
    let resumed = lagging_leader().with(&crate::checks::tests::samples::pause(2, 9)).with(&call(
        "get k=a",
        9_500..9_510,
        1,
    ));
    assert!(passes(&resumed.assess().findings));
    let replaced = resumed.with(&call("get k=b", 5_000..5_010, 2));
    assert!(!passes(&replaced.assess().findings));
}

#[test]
fn a_store_that_a_reading_follower_could_not_ask_is_no_lagging_leader() {
    let is_known = |cuts: serde_json::Value, sighting: Vec<serde_json::Value>| {
        let events = [
            call("put x=1", 1..2, 1),
            nemesis(2, "start-partition", json!({ "fault": 0, "cuts": cuts })),
            sighting,
            call("get k=a", 15_000..15_010, 1),
            nemesis(19, "stop-partition", json!({ "fault": 0, "touched": "cut off" })),
        ];
        let run = lagging_leader().with(&events.concat()).assess();
        assert!(run.findings.iter().any(|it| it.severity.is_failure()));
        run.findings.iter().all(|it| !it.is_new_failure())
    };
    let seen = |text| call(text, 5_000..5_010, 2);
    for cuts in [json!([[1, 2], [2, 1], [1, 3], [3, 1]]), json!([[1, 2]]), json!([[2, 1]])] {
        assert!(!is_known(cuts.clone(), seen("get k=b")), "{cuts}");
        assert!(!is_known(cuts.clone(), seen("get x=1")), "another key: {cuts}");
        assert!(is_known(cuts.clone(), call("get k=b", 1_990..2_010, 2)), "too early: {cuts}");
    }
    assert!(is_known(json!([[1, 3], [3, 1]]), seen("get k=b")));
}

#[test]
fn a_missing_region_is_the_race_with_a_split_only_on_an_old_master_after_replicas_moved() {
    let (fsm, other) = ("components/raftstore/src/store/fsm/peer.rs:6267", "src/store/peer.rs:1");
    let august = ("9.0.0-beta.2", "8e964719");
    for ((version, commit), fault, locations, expected) in [
        (("9.0.0-beta.2", "53f21a71"), "churn", &[fsm][..], false),
        (august, "churn", &[fsm], true),
        (august, "move-replica", &[fsm, fsm], true),
        (("8.5.7", "3f446cfa"), "churn", &[fsm], false),
        (august, "pause-leader", &[fsm], false),
        (august, "churn", &[other], false),
        (august, "churn", &[fsm, other], false),
    ] {
        let mut run = super::runs::missing_region(fault, locations);
        run.header.insert(
            "versions".into(),
            json!([{ "component": "tikv", "version": version, "commit": commit }]),
        );
        let assessed = run.assess();
        let crashes: Vec<_> = assessed.of_kind(Kind::Crash).collect();
        assert!(!crashes.is_empty());
        assert_eq!(
            crashes.iter().all(|crash| crash.known.is_some()),
            expected,
            "{version} {fault} {locations:?}"
        );
    }
}
