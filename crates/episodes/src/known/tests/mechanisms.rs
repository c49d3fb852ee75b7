//! A bug explains only what its mechanism can produce, even on its own keys and transaction.

use super::{KNOWN_BUGS, Recording, Symptom, Symptom::*, call_of, symptoms};
use serde_json::{Value, json};

impl Recording {
    fn events(&mut self) -> &mut Vec<Value> {
        self.0["trace"]["events"].as_array_mut().expect("events")
    }

    /// Like `violate`, but the key keeps its records.
    fn violate_too(&mut self, symptom: Symptom, key: &str) {
        let before = self.0["trace"]["records"][key].as_array().cloned().unwrap_or_default();
        self.0["trace"]["records"][key] = json!([]);
        self.violate(symptom, key);
        self.0["trace"]["records"][key].as_array_mut().expect("records").extend(before);
    }
}

/// A successful request of the first client.
fn call(method: &str, key: &str, ts: &Value) -> Value {
    let request = json!({"method": method, "keys": [{"key": key, "op": "Put"}], "ts": ts});
    json!({"call": {"client": 0, "request": request, "response": {}}})
}

/// These symptoms name no transaction, so a bug that can cause them explains them on its key or region.
fn is_indistinguishable(bug: &str, symptom: Symptom, key: &str) -> bool {
    matches!(
        (bug, symptom, key),
        ("prewrite-after-rollback", WrongFeed | FeedStops, "c")
            | ("prewrite-after-commit", WrongFeed | FeedStops, "b")
            | ("value-after-rollback", FeedStops, "c")
            | ("feed-overlapped-rollback" | "flushed-lock-over-write", FeedStops, "b")
            | (
                "overlapped-rollback" | "flushed-lock-over-write" | "range-delete-stops-safe-ts",
                SafeTsStops | TrackedLock,
                _
            )
    )
}

#[test]
fn no_bug_explains_a_violation_of_another_transaction_on_its_own_keys() {
    let all = super::addable_symptoms();
    let (mut cases, mut excused) = (0, Vec::new());
    for bug in KNOWN_BUGS.iter().filter(|bug| bug.symptoms != [Crash]) {
        let original = Recording::of(bug.name);
        let before = symptoms(&original);
        for key in original.finding().episode.keys().map(|it| it.to_string()) {
            for &symptom in all.iter().filter(|it| !is_indistinguishable(bug.name, **it, &key)) {
                let mut recording = Recording(original.0.clone());
                recording.violate_too(symptom, &key);
                // Some cannot be added, such as a false claim that an existing key exists.
                let count = |all: &[Symptom]| all.iter().filter(|it| **it == symptom).count();
                if count(&symptoms(&recording)) > count(&before) {
                    cases += 1;
                    let is_new = recording.unexplained().contains(&symptom);
                    excused.extend((!is_new).then(|| (bug.name, symptom, key.clone())));
                }
            }
        }
    }
    assert_eq!(excused, []);
    assert!(cases > 500, "{cases}");
}

#[test]
fn a_bug_is_also_recognised_if_it_takes_another_course_than_its_plan() {
    for (variant, symptom, bug) in [
        ("unsent-prewrite", TornCommit, "tikv-client-gc-tears-commit"),
        ("gc-finds-its-own-commit", TornCommit, "tikv-client-gc-loses-commit"),
        ("skipped-check", Anomaly, "tikv-client-skips-writes"),
    ] {
        let reports = Recording::of(&format!("variants/{variant}")).reports();
        assert_eq!(reports, [(symptom.name().into(), Some(bug.into()))], "{variant}");
    }
}

#[test]
fn a_skipped_check_is_new_if_pd_refused_no_route() {
    let mut recording = Recording::of("variants/skipped-check");
    recording.events().retain(|event| event.get("pd-refused").is_none());
    assert_eq!(recording.unexplained(), [Anomaly]);
}

#[test]
fn a_lock_that_survives_its_resolution_is_new_unless_it_is_pessimistic() {
    let original = Recording::of("tikv-client-memory-lock").0.to_string();
    let altered = original.replace(r#""reason":"PessimisticLock""#, r#""reason":"Put""#);
    let recording = Recording(serde_json::from_str(&altered).expect("JSON"));
    assert!(recording.unexplained().contains(&UnresolvableLock));
}

#[test]
fn a_cause_that_had_ended_explains_nothing() {
    let commit = |key, start_ts: u64| {
        call("Commit", key, &json!({"start_ts": start_ts, "commit_ts": start_ts + 1}))
    };
    let rollback = |key, start_ts: u64| call("BatchRollback", key, &json!({"start_ts": start_ts}));
    let unlock = |key, start_ts: u64| {
        call("PessimisticRollback", key, &json!({"start_ts": start_ts, "for_update_ts": 9}))
    };
    let mut flush = call("Flush", "b", &json!({"start_ts": 1}));
    flush["call"]["request"]["generation"] = 3.into();
    for (bug, at, event, symptom) in [
        ("cached-weak-read", 5, commit("b", 1), WrongRead),
        ("cached-weak-read", 5, call("Prewrite", "b", &json!({"start_ts": 9})), WrongRead),
        ("early-log-checkpoint", 4, commit("b", 1), WrongRead),
        ("flashback-tears-commit", 4, commit("b", 2), TornCommit),
        ("flashback-stays-closed", 3, unlock("a", 2), UnexpectedError),
        ("flashback-lock-panic", 6, unlock("a", 2), Crash),
        ("flushed-lock-over-write", 2, flush, LostCommit),
        ("flushed-lock-panic", 1, rollback("b", 1), Crash),
        ("lookup-lock-panic", 1, rollback("a", 1), Crash),
        ("memory-lock-after-gc", 3, unlock("b", 1), PessimisticLockAfterGc),
        ("overlapped-rollback", 9, json!({"restart": "a"}), SafeTsStops),
        ("repeated-shared-lock", 5, unlock("a", 3), WrongRead),
        ("scan-mvcc-panic", 3, rollback("b", 1), Crash),
        ("shared-lock-on-primary", 12, unlock("b", 4), UnexpectedError),
        ("shared-locks-panic", 6, rollback("c", 1), Crash),
    ] {
        let mut recording = Recording::of(bug);
        recording.events().insert(at, event);
        assert!(recording.unexplained().contains(&symptom), "{bug}");
    }
}

#[test]
fn a_late_prewrite_needs_no_new_leader_if_stores_forget_their_commits() {
    let mut recording = Recording::of("prewrite-after-commit");
    for key in recording.events().iter_mut().filter_map(|it| it.get_mut("transfer")) {
        *key = "a".into();
    }
    assert!(recording.unexplained().contains(&UnresolvableLock));
    recording.0["trace"]["forgets_commits"] = true.into();
    assert_eq!(recording.unexplained(), []);
}

#[test]
fn ingredients_in_another_order_explain_nothing() {
    for (bug, from, to, symptom) in [
        ("cached-weak-read", 4, 0, WrongRead),
        ("early-log-checkpoint", 4, 2, WrongRead),
        ("feed-overlapped-rollback", 0, 19, FeedStops),
        ("flashback-lock-panic", 5, 2, Crash),
        ("flashback-tears-commit", 4, 0, TornCommit),
        ("foreign-rollback", 7, 3, SafeTsTooNew),
        ("prewrite-after-commit", 9, 5, UnresolvableLock),
        ("prewrite-after-rollback", 10, 4, TornCommit),
        ("restored-gc-fence", 5, 16, WrongRead),
        ("value-after-rollback", 7, 5, OrphanValue),
    ] {
        let mut recording = Recording::of(bug);
        let event = recording.events().remove(from);
        recording.events().insert(to, event);
        assert!(recording.unexplained().contains(&symptom), "{bug}");
    }
}

#[test]
fn a_bug_explains_no_other_value_error_or_protocol() {
    for (bug, from, to, symptom) in [
        ("prewrite-after-rollback", r#"["async"]"#, "[]", TornCommit),
        ("prewrite-after-rollback", r#""a":"T1.1""#, r#""a":"T1.2""#, TornCommit),
        ("prewrite-after-commit", r#""transfer":"b""#, r#""transfer":"a""#, UnresolvableLock),
        ("flashback-tears-commit", "TxnLockNotFound", "Abort", UnexpectedError),
        ("cached-weak-read", r#""cached_at":3"#, r#""cached_at":1"#, WrongRead),
    ] {
        let text = Recording::of(bug).0.to_string().replace(from, to);
        assert!(Recording(text.parse().expect("JSON")).unexplained().contains(&symptom), "{from}");
    }
    for (bug, method, value) in [
        ("cached-weak-read", "TableScan", "T1.1"),
        ("early-log-checkpoint", "LogBackup", "T1.1"),
        ("restored-gc-fence", "Backup", "T2.1"),
        ("reverse-check-ts", "TableScan", "S1.1"),
    ] {
        let mut recording = Recording::of(bug);
        let read = &mut call_of(&mut recording, method)["response"]["reads"][0];
        (read["exists"], read["value"]) = (true.into(), value.into());
        assert_eq!(recording.unexplained(), [WrongRead], "{bug}");
    }
}

#[test]
fn a_torn_commit_explains_a_read_that_misses_it_only_while_the_key_is_locked() {
    for (at, expected) in [(11, &[][..]), (19, &[WrongRead])] {
        let mut recording = Recording::of("prewrite-after-rollback");
        let mut get = call("Get", "a", &json!({"ts": 5}));
        get["call"]["response"] = json!({"reads": [{"key": "a", "exists": false, "commit_ts": 0}]});
        recording.events().insert(at, get);
        assert!(symptoms(&recording).contains(&WrongRead));
        assert_eq!(recording.unexplained(), expected);
    }
}

#[test]
fn a_shared_lock_also_stops_a_gc_that_resolves_a_pessimistic_lock() {
    let mut recording = Recording::of("shared-lock-on-primary");
    recording.0["trace"]["clients"][1]["kind"] = "gc".into();
    call_of(&mut recording, "CheckTxnStatus")["request"]["flags"] =
        json!(["resolving_pessimistic_lock"]);
    assert_eq!((symptoms(&recording), recording.unexplained()), (vec![GcFails], vec![]));
}

#[test]
fn a_failed_check_explains_what_a_resolver_committed_or_read_before_the_rollback() {
    for (form, symptom) in [("torn", TornCommit), ("read", WrongRead)] {
        let recording = Recording::of(&format!("unchecked-async-commit-{form}"));
        assert!(symptoms(&recording).contains(&symptom));
        assert_eq!(recording.unexplained(), []);
        let text = recording.0.to_string().replace("CheckNotExists", "Insert");
        assert!(Recording(text.parse().expect("JSON")).unexplained().contains(&symptom));
    }
}

#[test]
fn only_a_late_prewrite_explains_a_commit_below_the_feeds_resolved_ts() {
    let panic =
        "region 3 commit_ts: TimeStamp(4), resolved_ts: TimeStamp(6) (cdc/src/delegate.rs:7)";
    for (bug, message, is_new) in [
        ("prewrite-after-commit", panic, false),
        ("prewrite-after-commit", "index out of bounds (cdc/src/delegate.rs:7)", true),
        ("flashback-tears-commit", panic, true),
    ] {
        let mut recording = Recording::of(bug);
        recording.0["trace"]["crash"] = message.into();
        assert_eq!(recording.unexplained().contains(&Crash), is_new, "{bug}: {message}");
    }
}

#[test]
fn the_rows_after_a_failed_flashback_are_not_judged() {
    let mut recording = Recording::of("flashback-tears-commit");
    recording.violate_too(WrongRead, "a");
    assert!(symptoms(&recording).contains(&WrongRead));
    let is_flashback = |it: &&mut Value| it["call"]["request"]["method"] == "Flashback";
    let flashback = recording.events().iter_mut().find(is_flashback).expect("a flashback");
    let error = json!({"name": "an error", "reason": "stuck", "key": null, "ts": {}});
    flashback["call"]["response"] = json!({"errors": [error]});
    // The commit was acknowledged before the flashback.
    assert_eq!(symptoms(&recording), [TornCommit, UnexpectedError]);
}
