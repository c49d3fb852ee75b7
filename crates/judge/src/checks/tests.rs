//! What must hold for every check, on its sample.

use super::samples::{self, Run, Sample, nemesis, traffic};
use crate::{Assessment, RunVerdict};
use findings::{Kind, Severity, Standing, standing};
use proptest::{collection::vec, prelude::*, test_runner::RngSeed};
use serde_json::json;
use std::{collections::BTreeSet, path::Path};

/// The checks that find what happens, and have no evidence to demand.
const WITHOUT_EVIDENCE: [&str; 3] = ["operations", "processes", "client-calls"];

fn complete(sample: &Sample) -> Run {
    sample.complete.clone().with(&sample.others)
}

fn failures(assessed: &Assessment) -> BTreeSet<String> {
    let failures = assessed.findings().iter().filter(|it| it.severity.is_failure());
    failures.map(|it| format!("{} {} {:?}", it.check, it.identity, it.known)).collect()
}

#[test]
fn every_check_has_a_sample_and_says_what_it_is_obliged_to_see() {
    let (samples, nothing) = (samples::all(), histories::Header::default());
    let checks = super::all(&nothing, Path::new("history.jsonl"));
    let names: BTreeSet<&str> = checks.iter().map(|it| it.name()).collect();
    assert_eq!(names, samples.iter().map(|it| it.check).collect());
    assert_eq!(names.len(), checks.len());
    for check in checks {
        let sample = samples.iter().find(|it| it.check == check.name()).expect("a sample");
        let obliged = check.obliged(&histories::Header { fields: sample.complete.header.clone() });
        assert_eq!(obliged.is_none(), WITHOUT_EVIDENCE.contains(&check.name()), "{}", check.name());
        // Runs of earlier releases promised nothing.
        assert_eq!(
            check.obliged(&nothing).is_some(),
            check.name() == "traffic",
            "{}",
            check.name()
        );
    }
}

#[test]
fn complete_evidence_is_valid_and_covered() {
    for sample in samples::all().iter().filter(|it| it.check != "scenario") {
        let assessed = complete(sample).assess();
        assert_eq!(assessed.findings(), [], "{}", sample.check);
        assert!(assessed.reasons.is_empty() && !assessed.vacuous, "{}", sample.check);
        let covered = assessed.details.checks.iter().find(|it| it.check == sample.check);
        let is_covered = covered.is_some_and(|it| it.obliged.is_some() && !it.covered.is_empty());
        assert_eq!(is_covered, !WITHOUT_EVIDENCE.contains(&sample.check), "{}", sample.check);
    }
}

#[test]
fn a_check_without_its_evidence_makes_the_run_unknown_and_is_named() {
    for sample in samples::all().iter().filter(|it| !WITHOUT_EVIDENCE.contains(&it.check)) {
        let empty = Run { header: sample.complete.header.clone(), ..Run::default() };
        let assessed = empty.with(&sample.others).assess();
        assert_eq!(assessed.verdict(), RunVerdict::Unknown, "{}", sample.check);
        let own =
            assessed.findings().iter().find(|it| it.check == sample.check).expect(sample.check);
        assert!(assessed.reasons.contains(&own.reason()), "{}", sample.check);
    }
}

#[test]
fn a_violation_is_a_failure_of_its_check_for_old_and_new_readers_alike() {
    for sample in samples::all().iter().filter(|it| !it.violation.is_empty()) {
        let mut assessed = complete(sample).with(&sample.violation).assess();
        let first = assessed.findings().first().expect(sample.check).clone();
        assert!(first.check == sample.check && first.severity.is_failure(), "{first:?}");
        let folder = tempfile::tempdir().expect("a directory");
        let run = run_directory::RunDirectory::at(folder.path().to_owned());
        assessed.write(&run.verdict(), crate::KeysListed::Remarkable).expect("written");
        assert_eq!(Assessment::read(&run).expect("read").findings(), assessed.findings());
        let (verdict, failure) = (assessed.verdict(), assessed.failure());
        assert!(failure.is_some(), "{}", sample.check);
        let released = Assessment::from(assessed.judgement);
        assert_eq!(
            (released.verdict(), released.failure()),
            (verdict, failure),
            "{}",
            sample.check
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(59),
        failure_persistence: None,
        ..ProptestConfig::with_cases(24)
    })]

    #[test]
    fn removing_or_truncating_evidence_never_gives_valid(
        removed in vec(any::<prop::sample::Index>(), 1..3), truncates in any::<bool>(),
    ) {
        for sample in samples::all().iter().filter(|it| !WITHOUT_EVIDENCE.contains(&it.check)) {
            let mut run = sample.complete.clone();
            for at in &removed {
                // An operation or observation is two events.
                let Some(at) = (!run.events.is_empty()).then(|| at.index(run.events.len() / 2) * 2) else { break };
                let end = if truncates { run.events.len() } else { at + 2 };
                run.events.drain(at..end);
            }
            // Subscriptions overlap, so only the feed's end is needed for certain.
            run.feed.truncate(removed[0].index(run.feed.len().max(1)));
            let verdict = run.with(&sample.others).assess().verdict();
            prop_assert_ne!(verdict, RunVerdict::Valid, "{}", sample.check);
        }
    }

    #[test]
    fn a_violation_hides_no_other(chosen in vec(any::<bool>(), 32), lacks in vec(any::<bool>(), 32)) {
        let samples = samples::all();
        let (mut all, mut expected) = (Run::default().with(&traffic()), BTreeSet::new());
        let failing = samples.iter().filter(|it| !it.violation.is_empty());
        for (sample, _) in failing.zip(chosen).filter(|it| it.1) {
            expected.extend(failures(&complete(sample).with(&sample.violation).assess()));
            all.header.extend(sample.complete.header.clone());
            all = all.with(&sample.complete.events).with(&sample.violation);
        }
        // Nor does missing evidence, and no failure hides that.
        let promising = ["key-count", "modes", "end", "change-feed"].into_iter().zip(lacks);
        let lacking: Vec<&str> = promising.filter(|it| it.1).map(|it| it.0).collect();
        for sample in samples.iter().filter(|it| lacking.contains(&it.check)) {
            all.header.extend(sample.complete.header.clone());
        }
        let assessed = all.assess();
        prop_assert_eq!(failures(&assessed), expected);
        for check in lacking {
            prop_assert!(assessed.findings().iter().any(|it| it.check == check), "{}", check);
        }
    }
}

fn kinds(run: &Run) -> Vec<Kind> {
    run.assess().findings().iter().map(|it| it.kind).collect()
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
        let violations = run.assess().details.liveness.expect("checked").violations;
        assert_eq!(violations.len(), expected.len() - 1, "{kind} at {at_s} s");
    }
    let mut elsewhere = samples::exit(50, "crash", "a message");
    for event in &mut elsewhere {
        event["value"]["store"] = 5.into();
    }
    assert_eq!(kinds(&stalled.clone().with(&elsewhere)), [Kind::Crash, Kind::Stall]);
    let paused = nemesis(310, "not-whole", json!({ "missing": "a store", "stopped": ["store-2"] }));
    assert_eq!(kinds(&stalled.with(&paused)), [Kind::Unhealthy]);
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
    let standing = |run: Run| standing(run.assess().findings());
    assert_eq!(standing(with_raft_faults(Some(60))), Standing::Known);
    assert_eq!(standing(with_raft_faults(Some(200))), Standing::Failed);
    let unhealthy = nemesis(600, "not-whole", json!({ "missing": "2 of 3 stores are up" }));
    assert_eq!(standing(with_raft_faults(None).with(&unhealthy)), Standing::Failed);
    let ordinary = Run::default().with(&traffic()).with(&known).with(&unhealthy);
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
        assert_eq!(run.assess().verdict() == RunVerdict::Valid, expected == Standing::Known);
        let assessed = run.with(&samples::episode("foreign-rollback")).assess();
        assert_eq!(standing(assessed.findings()), expected, "{totals}");
    }
}

#[test]
fn the_symptom_of_a_known_bug_is_new_on_a_version_that_cannot_have_it() {
    for (version, expected) in [("8.5.7", Some("flushed-lock-over-write")), ("7.5.7", None)] {
        let run = samples::episodes(json!({ "episodes": 1 })).with(&traffic());
        let mut run = run.with(&samples::episode("flushed-lock-over-write"));
        run.header.insert("versions".into(), json!([{ "component": "tikv", "version": version }]));
        let assessed = run.assess();
        assert_eq!(assessed.findings()[0].known.as_deref(), expected);
        assert_eq!(assessed.findings()[0].identity, "episode/flushed-lock-over-write");
        let report = &assessed.details.interleavings.as_ref().expect("episodes").findings[0];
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
    let episode = run.assess().findings()[0].clone();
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
        assert_eq!(standing(run.clone().with(&exit).assess().findings()), expected, "{message}");
    }
}

#[test]
fn replicas_that_were_not_all_compared_are_unknown() {
    for skipped in [json!({ "store": 4, "reason": "a\nVALID" }), json!({ "reason": "PD\nVALID" })] {
        let comparison =
            json!({ "regions": 1, "replicas": 3, "keys": 5, "not-compared": [skipped] });
        let compared = nemesis(9, "replica-comparison", json!({ "comparison": comparison }));
        let assessed = Run::default().with(&traffic()).with(&compared).assess();
        assert_eq!(assessed.verdict(), RunVerdict::Unknown);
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
        assert_eq!(run.assess().verdict(), expected, "{replicas}");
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
    let known = |run: &Run| {
        run.assess().details.of_kind(Kind::Isolation).next().expect("an anomaly").known.clone()
    };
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
        (
            assessed.details.severity(),
            assessed.details.failures_in_short(),
            assessed.experiment.len(),
        )
    };
    for (check, severity, short, repeated_for_old_readers) in [
        ("operations", Severity::WrongData, "stale read on another key", 0),
        ("liveness", Severity::Stall, "stuck (failover)", 0),
        ("replicas", Severity::WrongData, "replica divergence", 0),
        ("interleavings", Severity::WrongData, "foreign-rollback", 1),
        ("raft-faults", Severity::WrongData, "two leaders", 1),
    ] {
        assert_eq!(of(check), (Some(severity), short.to_owned(), repeated_for_old_readers));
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
        assert_eq!((assessed.details.severity(), assessed.verdict()), (Some(severity), verdict));
        assert_eq!(assessed.reasons.is_empty(), verdict == RunVerdict::Valid, "{bug}");
        assert_eq!(assessed.experiment, [], "{bug}");
    }
}

#[test]
fn only_a_replay_has_the_wrong_data_of_its_episode_in_the_history() {
    for (totals, expected) in [
        (json!({ "episodes": 1 }), Standing::Known),
        (json!({ "episodes": 2 }), Standing::Failed),
        (json!({ "episodes": 1, "situations": 1 }), Standing::Failed),
    ] {
        let run = samples::episodes(totals.clone()).with(&samples::transaction(1, "r", "ghost"));
        let assessed = run.with(&samples::episode("flushed-lock-over-write")).assess();
        assert_eq!(standing(assessed.findings()), expected, "{totals}");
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
