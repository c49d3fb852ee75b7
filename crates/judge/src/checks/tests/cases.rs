//! How findings meet: exits and stalls, known bugs and gaps.

use super::{
    complete,
    samples::{self, Run, nemesis, traffic},
};
use crate::RunVerdict;
use findings::{Kind, Severity, Standing, standing};
use serde_json::json;

fn kinds(run: &Run) -> Vec<Kind> {
    run.assess().findings.iter().map(|it| it.kind).collect()
}

#[test]
fn an_exit_explains_only_the_stalls_that_follow_it() {
    // The stall begins at 100 s, and exceeds its bound at about 112 s.
    let stalled = samples::liveness().with(&traffic()).with(&samples::stall());
    for (kind, at_s, expected) in [
        ("machine", 50, &[Kind::Exit][..]),
        ("machine", 113, &[Kind::Exit]),
        ("machine", 120, &[Kind::Stall, Kind::Exit]),
        ("machine", 310, &[Kind::Stall, Kind::Exit]),
        ("crash", 125, &[Kind::Crash]),
        ("crash", 140, &[Kind::Crash, Kind::Stall]),
    ] {
        let run = stalled.clone().with(&samples::exit(at_s, kind, "a message"));
        assert_eq!(kinds(&run), expected, "{kind} at {at_s} s");
        let violations = run.assess().reports.liveness.expect("checked").violations;
        assert_eq!(violations.len(), expected.len() - 1, "{kind} at {at_s} s");
    }
    let mut elsewhere = samples::exit(50, "crash", "a message");
    for event in &mut elsewhere {
        event["value"]["store"] = 5.into();
    }
    assert_eq!(kinds(&stalled.clone().with(&elsewhere)), [Kind::Crash, Kind::Stall]);
    let paused = nemesis(310, "not-whole", json!({ "missing": "a store", "stopped": ["store-2"] }));
    assert_eq!(kinds(&stalled.with(&paused)), [Kind::Stall, Kind::Unhealthy]);
}

#[test]
fn a_store_that_was_restarted_explains_neither_a_late_stall_nor_a_dead_cluster() {
    let known = samples::exit(10, "crash", "entries should not have been fetched");
    let with_raft_faults = |stalled_s: Option<u64>| {
        let stall = stalled_s.map(|at_s| {
            json!({ "kind": "stall", "name": "no leader", "sentence": "", "at-ns": at_s * 1_000_000_000 })
        });
        let report = json!({ "counts": { "messages": 1 }, "findings": Vec::from_iter(stall) });
        let mut run = Run::default().with(&traffic()).with(&known);
        run.header.insert("raft-faults".into(), true.into());
        run.with(&nemesis(500, "raft-faults", report))
    };
    let standing = |run: Run| standing(&run.assess().findings);
    assert_eq!(standing(with_raft_faults(Some(60))), Standing::Known);
    assert_eq!(standing(with_raft_faults(Some(200))), Standing::Failed);
    let unhealthy = nemesis(600, "not-whole", json!({ "missing": "2 of 3 stores are up" }));
    assert_eq!(standing(with_raft_faults(None).with(&unhealthy)), Standing::Failed);
    let after_a_fault = Run::default().with(&traffic()).with(&samples::pause(2, 3));
    let ordinary = after_a_fault.with(&known).with(&unhealthy);
    assert_eq!(kinds(&ordinary), [Kind::Crash, Kind::AfterExit]);
    assert_eq!(standing(ordinary), Standing::Undecided);
}

#[test]
fn one_episode_that_did_not_end_is_enough_and_no_known_bug_excuses_it() {
    for (totals, expected) in [
        (json!({ "episodes": 1000 }), Standing::Known),
        (
            json!({ "episodes": 1000, "incomplete": 1, "trouble": "no response" }),
            Standing::Undecided,
        ),
        (json!({ "episodes": 1000, "incomplete": 1_u64 << 62 }), Standing::Undecided),
        (json!({ "episodes": 1000, "stopped-by": "no response" }), Standing::Undecided),
        (json!({ "episodes": 0 }), Standing::Undecided),
    ] {
        let run = samples::episodes(totals.clone()).with(&traffic());
        assert_eq!(run.assess().result() == RunVerdict::Valid, expected == Standing::Known);
        let assessed = run.with(&samples::episode("foreign-rollback")).assess();
        assert_eq!(standing(&assessed.findings), expected, "{totals}");
    }
}

#[test]
fn two_known_bugs_of_a_replayed_episode_explain_its_history() {
    for (episodes, is_traced) in [(1, true), (2, false)] {
        let mut run = samples::episodes(json!({ "episodes": episodes }));
        for (at_s, step, value) in [(1, "w", "1"), (3, "w", "2"), (5, "r", "1")] {
            run = run.with(&samples::transaction(at_s, step, value));
        }
        for bug in ["client-go-stale-commit", "client-go-pipelined-commit"] {
            run = run.with(&samples::episode(bug));
        }
        let findings = run.assess().findings;
        let anomaly = findings.iter().find(|it| it.kind == Kind::Isolation).expect("a stale read");
        assert_eq!(anomaly.cause.is_some(), is_traced, "{findings:?}");
    }
}

#[test]
fn the_symptom_of_a_known_bug_is_new_on_a_version_that_cannot_have_it() {
    for (version, expected) in [("8.5.7", Some("flushed-lock-over-write")), ("7.5.7", None)] {
        let run = samples::episodes(json!({ "episodes": 1 })).with(&traffic());
        let mut run = run.with(&samples::episode("flushed-lock-over-write"));
        run.header.insert("versions".into(), json!([{ "component": "tikv", "version": version }]));
        let assessed = run.assess();
        assert_eq!(assessed.findings[0].known.as_deref(), expected);
        assert_eq!(assessed.findings[0].identity, "episode/flushed-lock-over-write");
        let report = &assessed.reports.interleavings.as_ref().expect("episodes").findings[0];
        assert_eq!(report.known.as_deref(), expected);
        assert_eq!(
            report.cause.as_ref().is_some_and(|it| it.starts_with("As in ")),
            expected.is_none()
        );
    }
}

#[test]
fn the_crash_of_an_episode_excuses_only_the_exit_with_its_message() {
    let run = samples::episodes(json!({ "episodes": 1 })).with(&traffic());
    let run = run.with(&samples::episode("flushed-lock-panic"));
    let episode = run.assess().findings[0].clone();
    assert_eq!(
        (episode.severity, episode.known.as_deref()),
        (Severity::Crash, Some("flushed-lock-panic"))
    );
    let (message, _) = episode.evidence[0].rsplit_once(" (").expect("a location");
    for (message, location, expected) in [
        (message, "src/storage/mod.rs:7", Standing::Known),
        (message, "src/server/raftkv.rs:7", Standing::Failed),
        ("another panic", "src/storage/mod.rs:7", Standing::Failed),
    ] {
        let mut exit = samples::exit(399, "crash", message);
        exit[1]["value"]["diagnosis"]["location"] = location.into();
        exit[0]["value"] = exit[1]["value"].clone();
        assert_eq!(standing(&run.clone().with(&exit).assess().findings), expected, "{message}");
    }
}

#[test]
fn replicas_that_were_not_all_compared_are_unknown() {
    for skipped in [json!({ "store": 4, "reason": "a\nVALID" }), json!({ "reason": "PD\nVALID" })] {
        let comparison =
            json!({ "regions": 1, "replicas": 3, "keys": 5, "not-compared": [skipped] });
        let compared = nemesis(9, "replica-comparison", json!({ "comparison": comparison }));
        let assessed = Run::default().with(&traffic()).with(&compared).assess();
        assert_eq!(assessed.result(), RunVerdict::Unknown);
        assert!(!assessed.reasons.concat().contains('\n'));
    }
}

#[test]
fn a_comparison_of_no_region_is_unknown_unless_each_had_one_replica() {
    let (of_store, of_region) = (json!([{ "store": 4, "reason": "" }]), json!([{ "reason": "" }]));
    for (replicas, skipped, expected) in [
        ("3 replicas", json!([]), RunVerdict::Unknown),
        ("1 replica", of_store, RunVerdict::Unknown),
        ("1 replica", of_region, RunVerdict::Valid),
    ] {
        let comparison = json!({ "comparison": { "not-compared": skipped } });
        let mut run =
            Run::default().with(&traffic()).with(&nemesis(9, "replica-comparison", comparison));
        run.header.insert("target".into(), format!("3 stores, {replicas}, profile fast").into());
        assert_eq!(run.assess().result(), expected, "{replicas}");
    }
}

#[test]
fn merged_gets_are_known_only_in_a_run_that_was_made_for_them() {
    let transaction = |at_s, step: serde_json::Value, (start_ts, commit_ts): (u64, Option<u64>)| {
        let value = json!({ "mode": "optimistic", "isolation": "snapshot", "steps": [step] });
        let mut done = value.clone();
        done["start_ts"] = start_ts.into();
        done.as_object_mut()
            .expect("an object")
            .extend(commit_ts.map(|it| ("commit_ts".into(), it.into())));
        let event = |time: u64, kind, value| json!({ "time": time, "process": at_s, "type": kind, "f": "txn", "key": null, "value": value });
        [event(at_s, "invoke", value), event(at_s + 10, "ok", done)]
    };
    let mut run = Run::default()
        .with(&transaction(1, json!(["w", "a", "1"]), (5, Some(6))))
        .with(&transaction(2, json!(["r", "a", null]), (7, None)))
        .with(&nemesis(9, "mode-effect", json!({ "name": "--transport batch", "times": 1 })));
    let header = json!({
        "concurrency": 64, "transactions": { "one-pc": true },
        "versions": [{ "component": "tikv", "version": "8.5.7" }]
    });
    run.header = header.as_object().expect("an object").clone();
    let known =
        |run: &Run| run.assess().of_kind(Kind::Isolation).next().expect("an anomaly").known.clone();
    assert_eq!(known(&run).as_deref(), Some("merged-gets"));
    for (field, value) in
        [("concurrency", json!(63)), ("transactions", json!({})), ("versions", json!([]))]
    {
        let mut other = run.clone();
        other.header.insert(field.into(), value);
        assert_eq!(known(&other), None, "{field}");
    }
    assert_eq!(known(&run.clone().with(&samples::stall())), None);
    run.events.truncate(4);
    assert_eq!(known(&run), None);
}

#[test]
fn failures_have_short_names_and_each_one_reason() {
    let of = |check: &str| {
        let sample = samples::all().iter().find(|it| it.check == check).expect("a sample");
        let assessed = complete(sample).with(&sample.violation).assess();
        assert_eq!(assessed.reasons.len(), 1, "{:?}", assessed.reasons);
        assert_eq!(assessed.reports.scenario, []);
        (assessed.severity(), Vec::from_iter(crate::failure_names(&assessed.findings)).join(", "))
    };
    for (check, severity, short) in [
        ("operations", Severity::WrongData, "non-monotonic read, stale read"),
        ("liveness", Severity::Stall, "stuck (failover)"),
        ("replicas", Severity::WrongData, "replica divergence"),
        ("interleavings", Severity::WrongData, "foreign-rollback"),
        ("raft-faults", Severity::WrongData, "two leaders"),
    ] {
        assert_eq!(of(check), (Some(severity), short.to_owned()));
    }
}

#[test]
fn each_symptom_of_an_episode_has_its_severity_and_a_leak_is_no_reason() {
    for (bug, severity, verdict) in [
        ("overlapped-rollback", Severity::Stall, RunVerdict::Stuck),
        ("flushed-lock-panic", Severity::Crash, RunVerdict::Stuck),
        ("reflushed-value", Severity::Leak, RunVerdict::Valid),
    ] {
        let run = samples::episodes(json!({ "episodes": 1 })).with(&traffic());
        let assessed = run.with(&samples::episode(bug)).assess();
        assert_eq!((assessed.severity(), assessed.result()), (Some(severity), verdict));
        assert_eq!(assessed.reasons.is_empty(), verdict == RunVerdict::Valid, "{bug}");
    }
}

#[test]
fn only_a_replay_has_the_wrong_data_of_its_episode_in_the_history() {
    for (totals, expected) in [
        (json!({ "episodes": 1 }), Standing::Known),
        (json!({ "episodes": 2 }), Standing::Failed),
        (json!({ "episodes": 1, "situations": 1 }), Standing::Failed),
    ] {
        let run = samples::episodes(totals.clone())
            .with(&samples::transaction(1, "w", "1"))
            .with(&samples::transaction(2, "w", "2"))
            .with(&samples::transaction(3, "r", "1"));
        let assessed = run.with(&samples::episode("flushed-lock-over-write")).assess();
        assert_eq!(standing(&assessed.findings), expected, "{totals}");
    }
}

#[test]
fn a_phantom_change_counts_if_the_history_has_its_end_whatever_else_is_missing() {
    let sample = samples::all().iter().find(|it| it.check == "change-feed").expect("a sample");
    let mut run = complete(sample);
    run.events.truncate(60);
    let has_phantom = |run: &Run| kinds(run).contains(&Kind::Violation);
    run.header.extend([("records-end".into(), true.into()), ("modes".into(), 1.into())]);
    assert!(!has_phantom(&run));
    run.header.remove("modes");
    assert!(!has_phantom(&run));
    run.header.insert("modes".into(), 1.into());
    assert!(has_phantom(&run.with(&nemesis(999, "run-ended", json!({})))));
}

#[test]
fn an_unhealthy_cluster_is_the_one_reason_for_what_is_missing_after_healing() {
    let unhealthy = nemesis(600, "not-whole", json!({ "missing": "a store" }));
    let mut run = Run::default().with(&traffic()).with(&samples::liveness().events[..2]);
    let promises = ["liveness", "replica-comparison", "change-feed"];
    run.header.extend(promises.map(|it| (it.to_owned(), true.into())));
    let checks = |run: &Run| {
        let mut checks: Vec<_> = run.assess().findings.iter().map(|it| it.check.clone()).collect();
        checks.dedup();
        checks
    };
    assert_eq!(checks(&run), ["replicas", "liveness", "change-feed"]);
    assert_eq!(checks(&run.with(&unhealthy)), ["processes"]);
}

#[test]
fn only_checks_that_were_obliged_or_covered_something_are_listed() {
    let assessed = Run::default().with(&traffic()).assess();
    let listed: Vec<&str> = assessed.checks.iter().map(|it| &*it.check).collect();
    assert_eq!(listed, ["operations", "traffic"]);
    assert_eq!(assessed.checks[0].covered["operations"], 2);
}

/// A transaction commits `a` at 11, and then a subscription resolves this timestamp so many times.
fn feed_resolving(ts: u64, times: usize) -> Run {
    let mut write = samples::transaction(100, "w", "v");
    (write[1]["value"]["start_ts"], write[1]["value"]["commit_ts"]) = (10.into(), 11.into());
    let mut run = Run::default().with(&write);
    run.header.insert("change-feed".into(), true.into());
    let beginning = [
        json!({ "format": "jepsen-tikv change feed", "version": 1 }),
        json!({ "subscribed": { "id": 1, "region": 2, "start": "a", "end": "e", "checkpoint": 0 } }),
        json!({ "initialized": 1 }),
        json!({ "settled": 100 }),
    ];
    let resolved = std::iter::repeat_n(json!({ "resolved": { "id": 1, "ts": ts } }), times);
    let lines = beginning.into_iter().chain(resolved).chain([json!("end")]);
    run.feed = lines.map(|it| it.to_string()).collect();
    run
}

#[test]
fn a_later_exit_does_not_explain_a_feed_that_stopped_and_a_cut_no_missed_change() {
    let stopped = feed_resolving(5, 1_000);
    for (at_s, is_explained) in [(50, true), (900, false)] {
        let run = stopped.clone().with(&samples::exit(at_s, "machine", ""));
        assert_eq!(kinds(&run).contains(&Kind::Stall), !is_explained, "at {at_s} s");
    }
    let mut cut = feed_resolving(101, 1);
    cut.header.insert("records-end".into(), true.into());
    assert_eq!(cut.assess().findings[0].identity, "violation/missed change");
}

#[test]
fn matchers_of_declared_issues_get_the_versions_and_faults_of_a_run() {
    let mut run = Run::default().with(&traffic()).with(&samples::stall());
    run.header.insert("versions".into(), json!([{ "component": "pd", "version": "8.5.7" }]));
    let circumstances = run.assess().circumstances();
    assert_eq!(circumstances.builds, [findings::known::Build::new("pd", "8.5.7", "")]);
    assert_eq!(circumstances.faults, [("pause-leader".to_owned(), 100_000_000_000)]);
}

#[test]
fn reports_of_episodes_list_leaks_last() {
    let mut second = samples::episode("overlapped-rollback");
    for event in &mut second {
        event["value"]["number"] = 99.into();
        event["time"] = (event["time"].as_u64().expect("a time") + 10).into();
    }
    let run = samples::episodes(json!({ "episodes": 2 })).with(&traffic());
    let assessed = run.with(&samples::episode("reflushed-value")).with(&second).assess();
    let reports = assessed.reports.interleavings.expect("episodes").findings;
    let names: Vec<_> = reports.iter().filter_map(|it| it.known.as_deref()).collect();
    assert_eq!(names, ["overlapped-rollback", "reflushed-value"]);
}

#[test]
fn a_run_that_stopped_at_its_violation_has_not_tested_too_little() {
    use histories::fault::field::EarlyEnd;
    for (read, why, expected) in [
        (true, EarlyEnd::BrokenPromise, &[Kind::Isolation][..]),
        (true, EarlyEnd::Interrupted, &[Kind::Isolation, Kind::Vacuous, Kind::Interrupted]),
        (false, EarlyEnd::BrokenPromise, &[Kind::Vacuous]),
    ] {
        let early = nemesis(9, "ended-early", json!({ "after_ms": 1, "why": why }));
        let mut run = Run::default().with(&samples::transaction(1, "w", "1")).with(&early);
        run.header.insert("concurrency".into(), 5.into());
        let run = run.with(&samples::transaction(2, "r", if read { "ghost" } else { "1" }));
        assert_eq!(kinds(&run), expected, "{why:?}");
    }
}

#[test]
fn ten_successes_for_each_client_are_enough() {
    for (successes, expected) in [(9, &[Kind::Vacuous][..]), (10, &[])] {
        let mut run = Run::default();
        run.header.insert("concurrency".into(), 1.into());
        for at_s in 0..successes {
            run = run.with(&samples::transaction(at_s, "w", &at_s.to_string()));
        }
        assert_eq!(kinds(&run), expected, "{successes}");
    }
}

#[test]
fn the_report_of_each_observer_is_kept_under_its_name() {
    let verdict = feed_resolving(101, 1).assess();
    assert_eq!(verdict.observers().map(|it| it.0).collect::<Vec<_>>(), ["change-feed"]);
}

#[test]
fn a_violated_invariant_is_a_finding_of_its_own() {
    let lost = [samples::transaction(1, "w", "1"), samples::transaction(2, "r", "no number")];
    let mut run = Run::default().with(&lost.concat());
    run.header.extend([("transactions".into(), json!({})), ("workload".into(), "counter".into())]);
    assert_eq!(kinds(&run), [Kind::Isolation, Kind::Invariant]);
}

#[test]
fn operations_of_every_outcome_are_covered() {
    let mut run = Run::default();
    for (at_s, outcome) in (0..).zip(["ok", "ok", "fail", "fail", "fail", "info", "info"]) {
        let mut write = samples::transaction(at_s, "w", &at_s.to_string());
        write[1]["type"] = outcome.into();
        for event in &mut write {
            event["process"] = at_s.into();
        }
        run = run.with(&write);
    }
    assert_eq!(run.assess().checks[0].covered["operations"], 7);
}
