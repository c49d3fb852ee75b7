//! Each promise with correct, violating and missing evidence.

use super::NAME;
use crate::{
    RunVerdict::{self, Invalid, Stuck, Unknown, Valid},
    Verdict,
    checks::tests::samples::{Run, Sample, liveness, nemesis, pause, stall, traffic},
};
use serde_json::{Value, json};
use std::ops::Range;

const MS: u64 = 1_000_000;

fn sent(start_ts: u64, key: &str, ms: Range<u64>) -> Value {
    json!({
        "library": 1, "store": 1, "start-ts": start_ts, "keys": [key],
        "sent-ns": ms.start * MS, "ended-ns": ms.end * MS,
    })
}

fn wait(start_ts: u64, key: &str, ms: Range<u64>, end: impl Into<Value>) -> Value {
    json!({ "request": sent(start_ts, key, ms), "timeout-ms": 1000, "is-fair": true, "end": end.into() })
}

/// Twelve prompt grants of a key, one every 100 ms.
fn grants(key: &str, from_ms: u64) -> Vec<Value> {
    (0..12).map(|it| from_ms + it * 100).map(|ms| wait(ms, key, ms..ms + 5, "granted")).collect()
}

fn record(at_s: u64, mut record: Value) -> Vec<Value> {
    record["is-last"] = true.into();
    nemesis(at_s, NAME, record)
}

fn assess(events: &[Value]) -> Verdict {
    let versions = json!([{ "component": "tikv", "version": "8.5.7", "commit": "" }]);
    Run::new(json!({ NAME: true, "versions": versions }), &[&traffic(), events]).assess()
}

fn result(waits: &[Value], releases: &[Value]) -> (RunVerdict, usize) {
    let waits = [waits, &grants("other", 0)].concat();
    let assessed = assess(&record(60, json!({ "waits": waits, "releases": releases })));
    (assessed.result(), assessed.reports.lock_waits.expect("a report").warnings.len())
}

fn deadlock(ms: Range<u64>, cycle: &[(u64, u64, &str)]) -> Value {
    let edge = |(waiter, holder, key): &(u64, u64, &str)| json!({ "waiter": waiter, "holder": holder, "key": key });
    wait(1, "b", ms, json!({ "deadlock": cycle.iter().map(edge).collect::<Vec<_>>() }))
}

pub(crate) fn sample() -> Sample {
    let complete =
        Run::new(json!({ NAME: true }), &[&record(80, json!({ "waits": grants("a", 0) }))]);
    let violation = record(81, json!({ "waits": [deadlock(79_000..79_001, &[(1, 2, "b")])] }));
    Sample { check: NAME, complete, others: traffic(), violation }
}

#[test]
fn a_wait_is_overdue_only_if_later_requests_for_its_key_overtook_it() {
    let with = |until_ms, later: Vec<Value>| {
        result(&[vec![wait(1, "a", 0..until_ms, "open")], later].concat(), &[]).0
    };
    assert_eq!(with(26_000, grants("a", 2_000)), Stuck);
    assert_eq!(with(20_000, grants("a", 2_000)), Valid, "within the margin");
    assert_eq!(with(26_000, grants("b", 2_000)), Valid, "its key may be blocked");
    assert_eq!(with(26_000, grants("a", 19_000)), Valid, "the store may have been paused");
    for (field, other) in [("library", 2), ("store", 2)] {
        let mut elsewhere = grants("a", 2_000);
        for it in &mut elsewhere {
            it["request"][field] = other.into();
        }
        assert_eq!(with(26_000, elsewhere), Valid, "another {field}");
    }
}

#[test]
fn a_deadlock_needs_a_cycle_of_waits_that_were_requested() {
    let cycle = [(2, 1, "a"), (1, 2, "b")];
    let with = |cycle: &[_], other| result(&[deadlock(5_000..5_010, cycle), other], &[]);
    let other = |key, ms| wait(2, key, ms, "granted");
    assert_eq!(with(&cycle, other("a", 4_900..5_100)), (Valid, 0));
    assert_eq!(with(&cycle, wait(2, "a", 4_000..4_100, "failed")), (Valid, 0), "it may wait on");
    assert_eq!(with(&cycle, other("a", 4_000..4_500)), (Valid, 1), "that wait was over");
    assert_eq!(with(&cycle, other("c", 4_900..5_100)).0, Invalid);
    assert_eq!(with(&cycle, other("a", 5_020..5_100)).0, Invalid, "that wait came later");
    assert_eq!(with(&[(2, 3, "a"), (1, 2, "b")], other("a", 4_900..5_100)).0, Invalid);
    assert_eq!(with(&[], other("c", 4_900..5_100)), (Valid, 0), "old stores list no cycle");
}

#[test]
fn a_deadlock_from_a_wait_that_has_long_expired_is_wrong_unless_a_fault_delayed_it() {
    let reported = deadlock(20_000..20_010, &[(2, 1, "a"), (1, 2, "b")]);
    let expired = [reported, wait(2, "a", 4_000..4_500, "granted")];
    assert_eq!(result(&expired, &[]), (Invalid, 0));
    let renewed = [&expired[..], &[wait(2, "c", 19_000..19_500, "granted")]].concat();
    assert_eq!(result(&renewed, &[]), (Valid, 1));
    let paused = assess(&[pause(5, 15), record(60, json!({ "waits": expired }))].concat());
    assert!(paused.findings.iter().all(|it| it.check != NAME), "{:?}", paused.findings);
    assert_eq!(paused.reports.lock_waits.expect("a report").warnings.len(), 1);
}

#[test]
fn a_run_that_watched_no_lock_manager_is_unknown() {
    let unwatched = json!({ "waits": grants("a", 0), "unwatched": "PD never listed the stores" });
    assert_eq!(assess(&record(60, unwatched)).result(), Unknown);
}

#[test]
fn a_waiter_that_sleeps_on_a_free_key_is_stuck_only_if_the_release_woke_nobody() {
    let locked = json!({ "locked": { "key": "a", "holder": 2, "for-update-ts": 9 } });
    let with = |others: &[Value], ms, up_to: Option<u64>| {
        let release = json!({ "request": sent(2, "a", ms), "for-update-ts": up_to });
        result(&[&[wait(1, "a", 5_000..6_005, locked.clone())], others].concat(), &[release])
    };
    assert_eq!(with(&[], 5_100..5_110, None), (Stuck, 0));
    let mut asleep = wait(3, "a", 5_020..5_060, locked.clone());
    assert_eq!(with(&[asleep.clone()], 5_100..5_110, None), (Valid, 1), "it may have been woken");
    asleep["is-fair"] = false.into();
    assert_eq!(with(&[asleep], 5_100..5_110, None), (Stuck, 0));
    let mut woken = wait(3, "a", 5_020..5_120, "refused");
    woken["is-fair"] = false.into();
    assert_eq!(with(&[woken], 5_100..5_110, None), (Valid, 1), "a late timer may be the cause");
    assert_eq!(with(&[], 5_010..5_020, None), (Valid, 1), "it may have met a later lock");
    assert_eq!(with(&[], 5_100..5_110, Some(9)), (Valid, 1));
    assert_eq!(with(&[], 5_100..5_110, Some(8)), (Valid, 0), "the lock is newer");
    assert_eq!(with(&[], 5_900..5_910, None), (Valid, 0), "it was free only briefly");
    let release = json!({ "request": sent(2, "a", 5_100..5_110) });
    let late = wait(1, "a", 5_000..7_000, locked.clone());
    assert_eq!(result(&[late], &[release]), (Valid, 0), "the store may have been paused");
    for taker in [2, 3] {
        let taken = wait(taker, "a", 5_050..5_120, "granted");
        assert_eq!(with(&[taken], 5_100..5_110, None), (Valid, 0), "{taker} has the lock");
    }
}

/// A waiter times out long after a commit, alongside these requests.
fn sleeper(others: &[Value]) -> Vec<Value> {
    let locked = json!({ "locked": { "key": "a", "holder": 2 } });
    let waits = [&[wait(1, "a", 4_905_000..4_906_005, locked)], others].concat();
    let release = json!({ "request": sent(2, "a", 4_905_100..4_905_110) });
    record(4_910, json!({ "waits": waits, "releases": [release] }))
}

pub(crate) fn known_sleeper() -> Vec<Value> {
    sleeper(&[wait(3, "a", 4_905_020..4_905_120, "refused")])
}

#[test]
fn a_sleeper_is_the_known_one_only_if_its_release_woke_fair_waiters_that_failed_in_time() {
    let found = |events: &[Value]| -> Vec<_> {
        let findings = assess(events).findings.into_iter();
        findings.filter(|it| it.check == NAME).map(|it| it.known).collect()
    };
    let other = |ms: Range<u64>, is_fair: bool, end: Value| {
        let mut other = wait(4, "a", ms.start + 4_905_000..ms.end + 4_905_000, end);
        other["is-fair"] = is_fair.into();
        other
    };
    let (known, failed) =
        ([Some("waiter-on-free-key".to_owned())], other(20..120, true, "refused".into()));
    let locked = json!({ "locked": { "key": "a", "holder": 2 } });
    assert_eq!(found(&known_sleeper()), known);
    assert_eq!(found(&sleeper(&[failed.clone(), other(30..130, true, locked)])), known);
    assert_eq!(found(&sleeper(&[])), [None], "the release woke nobody");
    for (next, why) in [
        (other(30..130, false, "refused".into()), "a timer wakes those after an ordinary waiter"),
        (other(30..990, true, "refused".into()), "the store was slow to pass the wake-up on"),
        (other(30..130, true, "failed".into()), "a region error wakes nobody"),
        (other(30..130, true, "granted".into()), "the key is taken, or was missing"),
    ] {
        assert_eq!(found(&sleeper(&[failed.clone(), next])), [], "{why}");
    }
    let latecomer = other(105..120, true, "refused".into());
    assert_eq!(found(&sleeper(&[latecomer])), [], "it may never have waited");
    assert_eq!(found(&[pause(4_903, 4_904), known_sleeper()].concat()), [], "a fault was close");
}

fn hang(at_s: u64, waits: &[Value]) -> Vec<Value> {
    let since_ns = (at_s - 10) * 1_000 * MS;
    let hang =
        json!({ "store": 1, "since-ns": since_ns, "until-ns": at_s * 1_000 * MS, "responses": 20 });
    record(at_s, json!({ "waits": waits, "hang": hang }))
}

/// It comes after the events of all other samples, whose stalls it would end.
pub(crate) fn known_hang() -> Vec<Value> {
    let waiter = wait(1, "a", 4_989_900..5_000_000, "open");
    let later = wait(2, "a", 4_992_000..5_000_000, "open");
    [released(4_989_950), hang(5_000, &[waiter, later])].concat()
}

fn released(ms: u64) -> Vec<Value> {
    let release = json!({ "releases": [{ "request": sent(9, "a", ms..ms + 5) }] });
    nemesis(ms / 1_000 + 1, NAME, release)
}

#[test]
fn only_a_hang_that_blocks_the_key_of_a_woken_and_expired_fair_waiter_is_the_known_one() {
    let known = |waits: &[Value]| {
        let assessed = assess(&[released(9_950), hang(20, waits)].concat());
        assert_eq!((assessed.result(), assessed.findings.len()), (Stuck, 1));
        assessed.findings[0].known.is_some()
    };
    let fair = wait(1, "a", 9_900..20_000, "open");
    let mut ordinary = fair.clone();
    ordinary["is-fair"] = false.into();
    let later = wait(3, "a", 12_000..20_000, "open");
    let blocked = vec![fair.clone(), later.clone()];
    assert!(known(&[blocked.clone(), grants("b", 12_000)].concat()));
    assert!(!known(&[blocked.clone(), grants("a", 12_000)].concat()));
    assert!(!known(&[fair]), "nothing shows that its key is blocked");
    for (release, why) in [
        (released(12_000), "the key's latch is free"),
        (released(1_000), "that release cannot have woken the waiter"),
        (Vec::new(), "nothing woke the waiter"),
    ] {
        let assessed = assess(&[release, hang(20, &blocked)].concat());
        assert!(assessed.findings[0].known.is_none(), "{why}");
    }
    let mut patient = blocked[0].clone();
    patient["timeout-ms"] = 3_000.into();
    assert!(!known(&[patient, later.clone()]), "its timeout came after the hang");
    assert!(!known(&[ordinary, later]) && !known(&[]));
}

#[test]
fn a_hang_covers_no_stall_that_preceded_it_and_no_wait_on_another_store() {
    let new_failures = |hang_s, waits: &[Value]| {
        let assessed =
            liveness().with(&traffic()).with(&stall()).with(&hang(hang_s, waits)).assess();
        let others = assessed.findings.iter().filter(|it| it.name != "lock manager");
        others.filter(|it| it.is_new_failure()).count()
    };
    assert_eq!((new_failures(105, &[]), new_failures(200, &[])), (0, 1));
    let mut elsewhere = [vec![wait(1, "a", 74_000..100_000, "open")], grants("a", 76_000)].concat();
    for it in &mut elsewhere {
        it["request"]["store"] = 2.into();
    }
    assert_eq!(new_failures(105, &elsewhere), 1);
}

#[test]
fn a_long_record_is_judged_in_parts_and_a_cut_one_is_unknown() {
    let second = |at_s: u64| {
        let mut waits = grants("a", at_s * 1_000 - 2_000);
        waits.extend((at_s == 40).then(|| wait(1, "a", 13_000..39_000, "open")));
        nemesis(at_s, NAME, json!({ "waits": waits }))
    };
    let long: Vec<Value> = (2..200).step_by(2).flat_map(second).collect();
    let assessed = assess(&[long.clone(), record(200, json!({}))].concat());
    let covered = &assessed.checks.iter().find(|it| it.check == NAME).expect("it").covered;
    assert_eq!((assessed.result(), covered["granted"], covered["late"]), (Stuck, 99 * 12, 1));
    assert_eq!(assess(&long[..20]).result(), Unknown);
    let unanswered =
        nemesis(9, NAME, json!({ "waits": [deadlock(5_000..5_010, &[(2, 1, "a"), (1, 2, "b")])] }));
    assert_eq!(assess(&unanswered).result(), Unknown, "the other wait may be open");
}
