//! The check on correct, violating and missing evidence.

use crate::{
    RunVerdict::{Invalid, Stuck, Unknown, Valid},
    Verdict,
    checks::tests::samples::{Run, Sample, exit, liveness, nemesis, traffic},
};
use evidence::records::audit::Part;
use findings::{Gap, Kind};
use serde_json::{Value, json};

fn report(part: Part, seen: &Value, doubt: Option<&str>) -> Vec<Value> {
    nemesis(700, "audit", json!({ "report": { "part": part, "seen": seen, "doubt": doubt } }))
}

fn at_rest(stale_peer_ms: u64) -> Run {
    Run::new(json!({ "audit": true }), &[&passing(&Part::ALL, stale_peer_ms)])
}

fn passing(parts: &[Part], stale_peer_ms: u64) -> Vec<Value> {
    let timing = &liveness().events[1]["value"]["setup"]["timing"];
    let timers = json!({ "timers": { "timing": timing, "stale-peer-ms": stale_peer_ms } });
    let mut events = nemesis(600, "audit", timers);
    for (part, at_s) in parts.iter().zip(601..) {
        let seen = json!({ "polled": { "count": 3, "left": [] } });
        events.extend(nemesis(at_s, "audit", json!({ "report": { "part": part, "seen": seen } })));
    }
    events
}

fn lasting(flaw: &str, seconds: u64) -> Value {
    let it = json!({ "flaw": flaw, "region": 7, "sentence": "odd", "lasted-ms": seconds * 1000 });
    json!({ "polled": { "count": 3, "left": [it] } })
}

fn change(before: Option<&str>, after: Option<&str>, has_ttl: bool) -> Vec<Value> {
    let it =
        json!({ "key": "k", "is-raw": true, "before": before, "after": after, "has-ttl": has_ttl });
    report(Part::EarlierData, &json!({ "compared": { "count": 9, "changes": [it] } }), None)
}

fn round(events: &[Value]) -> Verdict {
    at_rest(6_000).with(&traffic()).with(events).assess()
}

pub(crate) fn sample() -> Sample {
    let violation = change(Some("v"), None, false);
    Sample { check: "audit", complete: at_rest(6_000), others: traffic(), violation }
}

#[test]
fn only_a_guaranteed_flaw_that_outlasts_its_bound_fails() {
    assert!(round(&[]).came_to_rest());
    for (flaw, seconds, verdict) in [
        ("stray-replica", 94, Stuck),
        ("stray-replica", 93, Unknown),
        ("wrong-replica", 94, Stuck),
        ("hole", 94, Stuck),
        ("stopped-replica", 73, Stuck),
        ("stopped-replica", 72, Unknown),
        ("orphan-replica", 99, Valid),
        ("misplaced", 99, Valid),
        ("lagging-store", 99, Valid),
        ("idle-pd", 99, Valid),
    ] {
        let assessed = round(&report(Part::Census, &lasting(flaw, seconds), None));
        assert_eq!((assessed.result(), assessed.came_to_rest()), (verdict, false), "{flaw}");
        let warnings = assessed.reports.audit.expect("an audit").warnings;
        assert_eq!(warnings.len(), usize::from(verdict == Valid), "{flaw}");
    }
}

#[test]
fn a_stray_replica_proves_nothing_under_long_timers_starvation_or_a_crash() {
    let stray = |doubt| report(Part::Census, &lasting("stray-replica", 99), doubt);
    let slow = at_rest(7_200_000).with(&traffic()).with(&stray(None)).assess();
    assert_eq!((slow.result(), slow.came_to_rest()), (Valid, false));
    let starved = round(&stray(Some("the tester stalled")));
    assert!(starved.result() == Unknown && starved.has(Kind::DoubtfulStall));
    assert!(!round(&[stray(None), exit(650, "crash", "boom")].concat()).has(Kind::Stall));
}

#[test]
fn pd_may_have_outdated_regions_if_they_hibernate_under_long_timers() {
    let timing = &liveness().events[1]["value"]["setup"]["timing"];
    let timers = json!({ "timing": timing, "stale-peer-ms": 7_200_000 });
    let mut timers: evidence::records::audit::Timers =
        serde_json::from_value(timers).expect("timers");
    for (wake_ms, is_guaranteed) in [(0, true), (13_000, false)] {
        timers.timing.wake_ms = wake_ms;
        for flaw in
            [evidence::records::audit::Flaw::WrongReplica, evidence::records::audit::Flaw::Hole]
        {
            assert_eq!(timers.limit(flaw).is_guaranteed, is_guaranteed, "{flaw:?}");
        }
    }
}

#[test]
fn a_search_of_administration_owes_every_order_and_fails_if_pd_ignores_one() {
    let mut totals = episodes::Totals::default();
    totals.episodes += 1;
    let (earlier, end) =
        (passing(&Part::ORDERS[..3], 7_200_000), nemesis(800, "episodes-run", json!(totals)));
    let last = |seen: Value, doubt| report(Part::Eviction, &seen, doubt);
    for (events, verdict) in [
        (last(json!({ "polled": { "count": 3, "left": [] } }), None), Valid),
        (last(lasting("idle-pd", 99), None), Valid),
        (last(lasting("ignored-order", 76), None), Stuck),
        (last(lasting("ignored-order", 75), None), Unknown),
        (last(lasting("ignored-order", 99), Some("the tester stalled")), Unknown),
        (last(json!({ "unchecked": "no response" }), None), Unknown),
        (Vec::new(), Unknown),
    ] {
        let header = json!({ "audit": true, "workload-admin": true });
        let assessed = Run::new(header, &[&earlier, &events, &end]).assess();
        assert_eq!(assessed.result(), verdict, "{events:?}");
    }
}

#[test]
fn only_a_traced_watermark_is_the_known_bug() {
    for (flaw, is_new) in [("overlapped-rollback", false), ("stopped-replica", true)] {
        let assessed = round(&report(Part::Watermark, &lasting(flaw, 99), None));
        assert_eq!(assessed.findings[0].is_new_failure(), is_new, "{flaw}");
    }
}

#[test]
fn a_changed_key_is_named_unless_its_ttl_explains_the_change() {
    for (before, after, name, with_ttl) in [
        (Some("a"), None, "lost key", Valid),
        (None, Some("a"), "resurrected key", Valid),
        (Some("a"), Some("b"), "altered key", Invalid),
    ] {
        let assessed = round(&change(before, after, false));
        assert_eq!((assessed.result(), assessed.came_to_rest()), (Invalid, false));
        let found = &assessed.findings[0];
        assert_eq!(found.name, name);
        assert!(found.sentence.contains(" key k of an earlier round"), "{}", found.sentence);
        assert_eq!(round(&change(before, after, true)).result(), with_ttl, "{name}");
    }
}

#[test]
fn a_failed_look_makes_a_round_unknown_and_an_ordinary_run_only_reports() {
    let blind = report(Part::Census, &json!({ "unchecked": "no response" }), None);
    assert_eq!(round(&blind).result(), Unknown);
    let hole = report(Part::Placement, &lasting("hole", 99), None);
    let mut ordinary = at_rest(6_000).with(&[traffic(), blind, hole].concat());
    ordinary.header.clear();
    let assessed = ordinary.assess();
    assert_eq!((assessed.result(), assessed.came_to_rest()), (Valid, true));
    assert_eq!(assessed.reports.audit.expect("an audit").notes.len(), 2);
}

#[test]
fn a_failed_snapshot_is_a_violation_unless_a_disk_fault_or_the_machine_explains_it() {
    let failed = |error: &str| {
        let snapshot = json!({ "store": 4, "region": 7, "error": error });
        nemesis(700, "audit", json!({ "failed-snapshot": snapshot }))
    };
    let fault = |step: &str, store: u64| nemesis(5, step, json!({ "stores": [{ "id": store }] }));
    let released = "store-4 could not apply a snapshot of region 7: invalid checksum";
    for (events, verdict) in [
        (failed("invalid checksum"), Invalid),
        (nemesis(700, "audit", json!({ "damage": released })), Invalid),
        ([fault("disk-error", 5), failed("invalid checksum")].concat(), Invalid),
        ([fault("disk-error", 4), failed("invalid checksum")].concat(), Valid),
        ([fault("start-flip-bit", 5), failed("invalid checksum")].concat(), Valid),
        (failed("No space left on device (os error 28)"), Unknown),
    ] {
        // An ordinary run, whose cluster was not healthy enough for the other parts.
        let assessed = Run::default().with(&traffic()).with(&events).assess();
        assert_eq!(assessed.result(), verdict, "{events:?}");
        let audit = assessed.reports.audit.expect("an audit");
        assert_eq!((audit.failed_snapshots[0].store, audit.failed_snapshots[0].region), (4, 7));
        assert_eq!(audit.warnings.len(), usize::from(verdict == Valid));
    }
    let unread = nemesis(700, "audit", json!({ "unread-log": "store-4: permission denied" }));
    assert_eq!(round(&unread).result(), Unknown);
}

#[test]
fn stand_ins_and_a_crashed_cluster_owe_no_audit() {
    let unsupported = nemesis(2, "audit", json!({ "unsupported": [1] }));
    for events in [unsupported, exit(5, "crash", "boom")] {
        let assessed = Run::new(json!({ "audit": true }), &[&traffic(), &events]).assess();
        assert!(assessed.came_to_rest() && !assessed.has(Kind::MissingEvidence));
    }
}

#[test]
fn a_cluster_that_never_comes_to_rest_is_tolerated_only_on_a_starved_machine() {
    for flaw in ["stray-replica", "wrong-replica", "hole", "stopped-replica"] {
        for (doubt, gap) in [(None, Gap::Unexplained), (Some("the tester stalled"), Gap::Starved)] {
            let assessed = round(&report(Part::Census, &lasting(flaw, 5), doubt));
            assert_eq!((assessed.result(), Gap::of(&assessed.findings).0), (Unknown, gap));
            assert!(!assessed.has_gap(), "{flaw}");
            assert!(assessed.undecided_audit().is_some_and(|it| it.contains("never came to rest")));
        }
    }
}

#[test]
fn a_known_stall_that_ends_the_polling_leaves_no_unexplained_gap() {
    let mut seen = lasting("overlapped-rollback", 99);
    let other = lasting("stopped-replica", 5)["polled"]["left"][0].clone();
    seen["polled"]["left"].as_array_mut().expect("a list").push(other);
    let assessed = round(&report(Part::Watermark, &seen, None));
    assert_eq!((assessed.result(), Gap::of(&assessed.findings).0), (Stuck, Gap::TooShort));
}

#[test]
fn an_audit_decides_only_if_a_part_passed_or_failed() {
    let skipped = json!({ "skipped": "TiKV lacks it" });
    let with = |of_earlier_data: Value| {
        let seen = |part| if part == Part::EarlierData { &of_earlier_data } else { &skipped };
        let reports = Part::ALL.into_iter().zip(700..).map(|(part, at_s)| {
            nemesis(at_s, "audit", json!({ "report": { "part": part, "seen": seen(part) } }))
        });
        let events = [traffic(), passing(&[], 6_000), reports.flatten().collect()].concat();
        Run::new(json!({ "audit": true }), &[&events]).assess().undecided_audit()
    };
    let compared = |count: u64| json!({ "compared": { "count": count, "changes": [] } });
    assert_eq!(with(compared(9)), None);
    for nothing in [compared(0), skipped.clone()] {
        assert!(with(nothing).is_some_and(|it| it.ends_with("census not tested: TiKV lacks it")));
    }
    assert_eq!(round(&[]).undecided_audit(), None);
    assert_eq!(round(&change(Some("a"), None, false)).undecided_audit(), None);
    let blind = report(Part::Census, &json!({ "unchecked": "no response" }), None);
    assert!(round(&blind).undecided_audit().is_some_and(|it| it.ends_with("no response")));
    let crashed = Run::new(json!({ "audit": true }), &[&traffic(), &exit(5, "crash", "boom")]);
    assert!(crashed.assess().undecided_audit().is_some_and(|it| it.contains("store-3 exited")));
    assert_eq!(Run::default().with(&traffic()).assess().undecided_audit(), None);
}
