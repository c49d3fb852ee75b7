//! The recording of each known bug, with consequences of it and unrelated violations added.

mod mechanisms;

use super::{KNOWN_BUGS, explain};
use crate::check::Symptom;
use crate::check::Symptom::*;
use crate::{Finding, check};
use serde_json::{Value, json};
use std::{collections::BTreeSet, path::Path};

/// Above all timestamps of the recordings.
const LATE: u64 = 100;

fn json(path: &str) -> Value {
    let text = std::fs::read(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).expect(path);
    serde_json::from_slice(&text).expect(path)
}

/// The finding of a bug's published plan on unaltered TiKV.
struct Recording(Value);

impl Recording {
    fn of(bug: &str) -> Self {
        Self(json(&format!("recorded/{bug}.json")))
    }

    fn finding(&self) -> Finding {
        serde_json::from_value(self.0.clone()).expect("a finding")
    }

    fn push(&mut self, list: &str, value: Value) -> usize {
        let list = self.0["trace"].pointer_mut(list).and_then(Value::as_array_mut).expect(list);
        list.push(value);
        list.len() - 1
    }

    /// Adds key e in the region of key a, or in one without recorded keys if there is one.
    fn with_key_e(mut self, is_with_a: bool) -> Self {
        let regions = self.0["episode"]["regions"].as_array_mut().expect("regions");
        let free = (0..3).map(Value::from).find(|it| !regions.contains(it));
        let region = free.filter(|_| !is_with_a).unwrap_or_else(|| regions[0].clone());
        regions.resize(5, region);
        self
    }

    fn add_client(&mut self, kind: &str, writes: &Value, end: &Value) -> usize {
        let client =
            json!({"name": "T9", "kind": kind, "start_ts": LATE, "writes": writes, "end": end});
        self.push("/clients", client)
    }

    fn add_call(&mut self, client: usize, request: &Value, response: &Value) {
        self.push(
            "/events",
            json!({"call": {"client": client, "request": request, "response": response}}),
        );
    }

    /// Adds a violation on a key by a transaction that the recording does not have.
    fn violate(&mut self, symptom: Symptom, key: &str) {
        let record = |op: Option<&str>, commit_ts: u64| json!([{"op": op, "start_ts": LATE, "commit_ts": commit_ts, "value": "x"}]);
        let put = record(Some("Put"), LATE + 2);
        let request = |method: &str| {
            let ts = json!({"ts": LATE, "start_ts": LATE});
            json!({"method": method, "keys": [{"key": key}], "ts": ts})
        };
        let error = |name: &str| json!({"errors": [{"name": name, "key": key, "ts": {}}]});
        let (writes, end) = match symptom {
            TornCommit => (json!({key: "y"}), json!("died")),
            LostCommit => (json!({key: "x"}), json!({"committed": LATE + 2})),
            FailedCommit => (json!({}), json!({"failed": ""})),
            BrokenLock => (json!({}), json!({"committed": LATE + 3})),
            StuckClient => (json!({}), json!("unfinished")),
            _ => (json!({}), json!({"committed": 0})),
        };
        let client =
            self.add_client(if symptom == GcFails { "gc" } else { "optimistic" }, &writes, &end);
        let trace = &mut self.0["trace"];
        match symptom {
            TornCommit | FailedCommit => trace["records"][key] = put,
            LostCommit => {}
            WrongRead => {
                let read = json!({"key": key, "exists": true, "commit_ts": LATE});
                self.add_call(client, &request("Get"), &json!({"reads": [read]}));
            }
            FalseRejection => self.add_call(client, &request("Prewrite"), &error("AlreadyExist")),
            BrokenLock => {
                trace["records"][key] =
                    json!([{"op": "Put", "start_ts": LATE + 1, "commit_ts": LATE + 2}]);
                self.add_call(client, &request("Prewrite"), &json!({}));
            }
            SafeTsTooNew => {
                trace["records"][key] = put;
                trace["clients"][client]["end"] = json!("died");
                self.push("/events", json!({"safe-ts": [{key: LATE + 3}, {}]}));
            }
            Anomaly => {
                trace["anomaly"] = json!("lost update");
                trace["anomalous_clients"] = json!([client]);
                trace["anomalous_keys"] = json!([key]);
            }
            WrongFeed | FeedStops => {
                let is_stall = symptom == FeedStops;
                let mut feed = trace["feed"].as_array().cloned().unwrap_or_default();
                feed.push(
                    json!({"name": "n", "sentence": "s", "is-stall": is_stall, "keys": [key]}),
                );
                trace["feed"] = feed.into();
            }
            ClientCrash => trace["clients"][client]["crash"] = json!("exit status: 2"),
            UnresolvableLock => trace["records"][key] = record(Some("Put"), 0),
            GcFails | UnexpectedError => self.add_call(client, &request("Get"), &error("Abort")),
            StuckClient => self.add_call(client, &request("Get"), &error("KeyIsLocked")),
            SafeTsStops | TrackedLock => {
                trace["ended_ts"] = trace["ended_ts"].as_u64().max(Some(1)).into();
                trace["tracked"][key] = json!(if symptom == SafeTsStops { 0 } else { LATE });
            }
            OrphanValue => trace["records"][key] = record(None, 0),
            PessimisticLockAfterGc => trace["left_by_gc"][key] = record(Some("PessimisticLock"), 0),
            ChangedByGc | WrongFlashback | Crash | WrongRangeDelete | LockAfterRangeDelete => {
                unreachable!("no other test has {symptom:?}")
            }
        }
    }

    /// The symptoms of the violations that no bug explains.
    fn unexplained(&self) -> Vec<Symptom> {
        let Finding { episode, trace, .. } = self.finding();
        let all = explain(&episode, &trace, check::violations(&trace)).into_iter();
        all.filter(|it| it.1.is_none()).map(|it| it.0.symptom).collect()
    }

    /// The symptom and the bug of each report.
    fn reports(&self) -> Vec<(String, Option<String>)> {
        let reports = self.finding().reports().expect("a valid trace");
        reports.into_iter().map(|it| (it.symptom, it.known)).collect()
    }
}

/// The symptoms of known bugs that `violate` can add.
fn addable_symptoms() -> BTreeSet<Symptom> {
    let all = KNOWN_BUGS.iter().flat_map(|bug| bug.symptoms).copied();
    all.filter(|it| !matches!(it, Crash | LockAfterRangeDelete)).collect()
}

#[test]
fn a_range_delete_must_remove_the_records_in_its_range_and_no_others() {
    let with = |before: Value, after: Value| {
        let mut recording = Recording::of("range-delete-stops-safe-ts").with_key_e(true);
        recording.0["trace"]["records"]["e"] = before;
        let events = recording.0["trace"]["events"].as_array_mut().expect("events");
        events.last_mut().expect("the delete")["range-deleted"]["after"] = after;
        recording.unexplained()
    };
    let record = |op, commit_ts| json!([{"op": op, "start_ts": LATE, "commit_ts": commit_ts}]);
    let put = record("Put", LATE + 1);
    assert_eq!(with(put.clone(), json!({"a": [], "e": put})), []);
    assert_eq!(with(put.clone(), json!({"a": [], "e": []})), [WrongRangeDelete]);
    assert_eq!(with(json!([]), json!({"a": put})), [WrongRangeDelete]);
    assert_eq!(with(json!([]), json!({"a": record("Put", 0)})), [WrongRangeDelete]);
    // No request of the recording took such a lock.
    assert_eq!(with(json!([]), json!({"a": record("PessimisticLock", 0)})), [LockAfterRangeDelete]);
}

#[test]
fn each_bug_explains_all_of_the_recording_of_its_plan() {
    for bug in KNOWN_BUGS {
        let (finding, plan) = (
            Recording::of(bug.name).finding(),
            json(&format!("../../docs/plans/{}.json", bug.name)),
        );
        let reports = finding.reports().expect(bug.name);
        assert_eq!(
            reports.iter().map(|it| it.known.as_deref()).collect::<Vec<_>>(),
            [Some(bug.name)]
        );
        assert_eq!(finding.report(), Ok(reports.first().cloned()));
        assert_eq!(reports[0].crash, finding.trace.crash);
        let party = reports[0].culprit.as_ref().expect(bug.name).party;
        let is_client = findings::known::named(bug.name).expect(bug.name).affected.is_client();
        assert_eq!(party == check::Party::Client, is_client, "{}", bug.name);
        let episode = serde_json::to_value(finding.episode()).expect("JSON");
        assert_eq!(plan["kind"]["interleavings"]["episodes"][0], episode, "{}", bug.name);
    }
}

#[test]
fn no_bug_explains_a_violation_on_another_key() {
    for symptom in addable_symptoms() {
        for bug in KNOWN_BUGS {
            let mut recording = Recording::of(bug.name).with_key_e(false);
            // Nobody tries to resolve the locks of an episode that ends with a range delete.
            if symptom == UnresolvableLock && recording.finding().trace.range_delete().is_some() {
                continue;
            }
            recording.0["trace"]["has_ended_before_crash"] = true.into();
            if bug.name == "flashback-lock-panic" {
                // It crashed after a commit, whose record an episode that ended would have.
                recording.0["trace"]["records"]["a"] =
                    json!([{"op": "Put", "start_ts": 2, "commit_ts": 3, "value": "T1.1"}]);
            }
            let before = recording.unexplained();
            let recording_shows = symptoms(&recording);
            recording.violate(symptom, "e");
            let (reports, case) = (recording.reports(), format!("{}, {symptom:?}", bug.name));
            assert!(!before.contains(&symptom), "{case}");
            assert!(reports.contains(&(symptom.name().into(), None)), "{case}: {reports:?}");
            let is_replaced = match symptom {
                // A trace has only one anomaly.
                Anomaly => recording_shows == [Anomaly],
                // The added client dies, and is taken for the last resolver.
                TornCommit | SafeTsTooNew => {
                    recording_shows.iter().all(|shown| *shown == UnresolvableLock)
                }
                _ => false,
            };
            let is_kept = reports.iter().any(|it| it.1.as_deref() == Some(bug.name));
            assert_eq!(is_kept, !is_replaced, "{case}");
        }
    }
}

#[test]
fn a_torn_commit_explains_no_earlier_read_and_no_invented_value() {
    let mut recording = Recording::of("prewrite-after-rollback");
    recording.violate(WrongRead, "b");
    recording.0["trace"]["events"].as_array_mut().expect("events").rotate_right(1);
    recording.0["trace"]["events"][0]["call"]["response"]["reads"][0]["value"] = "T1.2".into();
    assert_eq!(recording.unexplained(), [WrongRead]);
    // The same read, if it waited in the store until after the cause.
    recording.push("/events", json!({"returned": 0}));
    assert_eq!(recording.unexplained(), []);
    recording.0["trace"]["events"][0]["call"]["response"]["reads"][0]["value"] = "ghost".into();
    assert_eq!(recording.unexplained(), [WrongRead]);
}

#[test]
fn an_unresolvable_lock_explains_the_locks_and_clients_that_wait_behind_it() {
    let locked = |start_ts: u64| json!({"errors": [{"name": "KeyIsLocked", "key": "e", "ts": {"start_ts": start_ts}}]});
    let get = json!({"method": "Get", "keys": [{"key": "e"}], "ts": {"ts": LATE}});
    // The recorded resolver failed at transaction 1, and never came to this lock.
    let mut recording = Recording::of("prewrite-after-commit").with_key_e(false);
    recording.0["trace"]["records"]["e"] = json!([{"op": "Put", "start_ts": LATE, "commit_ts": 0}]);
    assert_eq!(recording.unexplained(), []);

    let mut recording = Recording::of("prewrite-after-commit").with_key_e(false);
    let first = recording.add_client("optimistic", &json!({}), &json!("unfinished"));
    let second = recording.add_client("optimistic", &json!({}), &json!("unfinished"));
    recording.0["trace"]["clients"][second]["start_ts"] = json!(LATE + 1);
    recording.add_call(second, &get, &locked(LATE));
    assert_eq!(recording.unexplained(), [StuckClient, StuckClient]);
    recording.add_call(first, &get, &locked(1));
    assert_eq!(recording.unexplained(), []);
}

#[test]
fn a_lock_that_the_resolver_got_past_explains_no_other_lock() {
    let mut recording = Recording::of("prewrite-after-rollback").with_key_e(false);
    recording.violate(UnresolvableLock, "e");
    let about_torn = |method: &str| json!({"method": method, "keys": [], "ts": {"start_ts": 1}});
    recording.add_call(3, &about_torn("CheckTxnStatus"), &json!({}));
    assert_eq!(recording.unexplained(), []);
    recording.add_call(3, &about_torn("ResolveLock"), &json!({}));
    assert_eq!(recording.unexplained(), [UnresolvableLock]);
}

#[test]
fn a_forgotten_lock_explains_the_safe_ts_of_its_region_only() {
    let mut recording = Recording::of("overlapped-rollback").with_key_e(true);
    recording.violate(SafeTsStops, "e");
    assert_eq!(recording.unexplained(), []);
    recording.0["trace"]["events"].as_array_mut().expect("events").insert(0, json!({"split": "c"}));
    assert_eq!(recording.unexplained(), [SafeTsStops]);
    recording.push("/events", json!({"merge": "c"}));
    assert_eq!(recording.unexplained(), []);
}

#[test]
fn a_bug_of_one_key_or_response_explains_no_other_of_its_transaction() {
    let mut recording = Recording::of("flushed-lock-over-write");
    recording.0["trace"]["clients"][0]["writes"]["a"] = "T1.2".into();
    assert_eq!(recording.unexplained(), [LostCommit]);
    for (bug, symptom, key) in [
        ("repeated-shared-lock", WrongRead, "a"),
        ("shared-lock-on-primary", UnexpectedError, "b"),
        ("foreign-rollback", SafeTsTooNew, "a"),
    ] {
        let mut recording = Recording::of(bug);
        recording.violate(symptom, key);
        assert_eq!(recording.unexplained(), [symptom], "{bug}");
    }
}

#[test]
fn a_finding_reports_its_own_symptom_and_cause_first() {
    let (name, symptom) = ("repeated-shared-lock", String::from("wrong read"));
    let mut recording = Recording::of(name).with_key_e(false);
    recording.violate(WrongRead, "e");
    assert_eq!(
        recording.reports(),
        [(symptom.clone(), None), (symptom.clone(), Some(name.into()))]
    );
    recording.0["known"] = name.into();
    assert_eq!(recording.reports(), [(symptom.clone(), Some(name.into())), (symptom, None)]);
}

#[test]
fn unexplained_violations_have_one_report_only_if_they_are_related() {
    for (key, count) in [("d", 3), ("e", 2)] {
        let mut recording = Recording::of("reflushed-value").with_key_e(false);
        recording.violate(WrongRead, "e");
        recording.violate(OrphanValue, key);
        assert_eq!(recording.reports().len(), count, "{key}");
    }
}

#[test]
fn an_unconfirmed_inference_is_not_reported() {
    let mut recording = Recording::of("reflushed-value").with_key_e(false);
    recording.0["trace"]["tracked"]["e"] = Value::Null;
    assert_eq!(recording.unexplained(), [SafeTsStops]);
    assert_eq!(recording.reports().len(), 1);
}

#[test]
fn another_panic_in_the_same_situation_is_new() {
    for bug in KNOWN_BUGS.iter().filter(|bug| bug.symptoms == [Crash]) {
        let mut recording = Recording::of(bug.name);
        let recorded = recording.finding().trace.crash.expect("a crash");
        let (text, location) = recorded.rsplit_once(" (").expect("a location");
        for message in
            [format!("index out of bounds ({location}"), format!("{text} (src/other.rs:1)")]
        {
            recording.0["trace"]["crash"] = message.into();
            assert_eq!(recording.unexplained(), [Crash], "{}", bug.name);
        }
    }
}

#[test]
fn a_symptom_without_its_cause_is_not_known() {
    let exclusive = Recording::of("shared-lock-on-primary").0.to_string();
    let exclusive = exclusive.replace("SharedPessimisticLock", "PessimisticLock");
    assert_eq!(Recording(exclusive.parse().expect("JSON")).unexplained(), [UnexpectedError]);

    let mut unlocked = Recording::of("flashback-stays-closed");
    call_of(&mut unlocked, "PessimisticLock")["response"] = Value::Null;
    assert_eq!(unlocked.unexplained(), [UnexpectedError]);

    // Without events these have no symptom. Those of read paths have a test of their own below.
    let is_seen_in_events = |name| {
        matches!(
            name,
            "foreign-rollback"
                | "repeated-shared-lock"
                | "shared-lock-on-primary"
                | "flashback-stays-closed"
                | "restored-gc-fence"
                | "early-log-checkpoint"
                | "cached-weak-read"
                | "reverse-check-ts"
                | "memory-lock-after-range-delete"
                | "open-range-delete"
                | "open-reverse-scan"
        )
    };
    for bug in KNOWN_BUGS.iter().filter(|bug| !is_seen_in_events(bug.name)) {
        let mut recording = Recording::of(bug.name);
        if bug.name.starts_with("tikv-client-unseen") {
            recording.0["episode"]["clients"][0]["statements"][0]["op"] = "read".into();
        } else {
            recording.0["trace"]["events"] = json!([]);
        }
        let reports = recording.reports();
        assert!(!reports.is_empty() && reports.iter().all(|it| it.1.is_none()), "{}", bug.name);
    }
}

#[test]
fn a_bug_of_a_library_is_new_in_another_client() {
    for bug in KNOWN_BUGS {
        let mut recording = Recording::of(bug.name);
        if recording.finding().trace.library.is_none() {
            continue;
        }
        for other in [json!("another"), Value::Null] {
            recording.0["trace"]["library"] = other;
            assert_eq!(recording.unexplained(), symptoms(&recording), "{}", bug.name);
        }
    }
}

#[test]
fn a_pipelined_commit_is_torn_only_if_its_client_has_no_doubt() {
    for (retry, expected) in [
        (json!({"refused": "not-leader"}), None),
        (json!({"fails": "abort"}), Some("client-go-commit-abort".to_owned())),
    ] {
        let mut recording = Recording::of("client-go-pipelined-rollback");
        let events = recording.0["trace"]["events"].as_array_mut().expect("events");
        let mut commits =
            events.iter_mut().filter(|event| event["call"]["request"]["method"] == "Commit");
        commits.next().expect("the commit")["call"]["fate"] = "response-lost".into();
        commits.next().expect("its retry")["call"]["fate"] = retry;
        assert!(recording.reports().contains(&(TornCommit.name().into(), expected)));
    }
}

#[test]
fn a_false_failure_is_new_if_a_store_rejected_the_commit() {
    for bug in ["client-go-commit-abort", "client-go-stale-commit", "tikv-client-failed-commit"] {
        let mut recording = Recording::of(bug);
        let retry = call_of(&mut recording, "Commit");
        retry["fate"] = "delivered".into();
        retry["response"] = json!({"errors": [{"name": "TxnLockNotFound", "ts": {}}]});
        assert!(recording.unexplained().contains(&FailedCommit), "{bug}");
    }
}

#[test]
fn a_malformed_or_oversized_trace_is_rejected_with_its_cause() {
    let keys = vec![json!({"key": "a"}); 20_001];
    for (place, value, cause) in [
        ("/events", json!(vec![json!("all-died"); 4_001]), "4001 events, and the limit is 4000"),
        ("/clients/0/name", json!("T".repeat(33)), "33 bytes in a client's name"),
        ("/events/0/call/request/keys", json!(keys), "the limit is 20000"),
        ("/events/0/call/client", json!(9), "that it lacks"),
        ("/events/0", json!({"returned": 99}), "that it lacks"),
    ] {
        let mut recording = Recording::of("reflushed-value");
        *recording.0["trace"].pointer_mut(place).expect(place) = value;
        let error = recording.finding().reports().expect_err(place);
        assert!(error.contains(cause), "{error}");
    }
}

/// The symptoms in a recording, whatever explains them.
fn symptoms(recording: &Recording) -> Vec<Symptom> {
    check::violations(&recording.finding().trace).into_iter().map(|it| it.symptom).collect()
}

/// The last call of a method.
fn call_of<'a>(recording: &'a mut Recording, method: &str) -> &'a mut Value {
    let events = recording.0["trace"]["events"].as_array_mut().expect("events").iter_mut();
    events
        .filter_map(|it| it.get_mut("call"))
        .rfind(|it| it["request"]["method"] == method)
        .expect(method)
}

#[test]
fn a_read_path_is_held_only_to_what_it_promises() {
    let corrected = |bug, method, response: Value| {
        let mut recording = Recording::of(bug);
        call_of(&mut recording, method)["response"] = response;
        symptoms(&recording)
    };
    let (absent, error) = (
        json!([{"key": "b", "exists": false, "commit_ts": 0}]),
        |name: &str| json!({"errors": [{"name": name, "ts": {}}]}),
    );
    for (response, expected) in [
        (json!({"reads": absent}), &[WrongRead][..]),
        (json!({"reads": absent, "ts": {"checkpoint": 1}}), &[]),
        (json!({"reads": [{"key": "b", "exists": true, "value": "T1.2", "commit_ts": 0}]}), &[]),
        (json!({"flaw": "a constant row is missing: handle 1"}), &[WrongRead]),
        (error("KeyIsLocked"), &[]),
        (error("an error"), &[UnexpectedError]),
        (Value::Null, &[]),
    ] {
        assert_eq!(
            corrected("early-log-checkpoint", "LogBackup", response.clone()),
            expected,
            "{response}"
        );
    }
    assert_eq!(corrected("reverse-check-ts", "TableScan", error("WriteConflict")), []);
}

#[test]
fn a_flashback_that_leaves_another_value_is_a_new_finding() {
    let mut recording = Recording::of("flashback-tears-commit");
    assert!(!symptoms(&recording).contains(&WrongFlashback));
    // As of its own start, key a had T1's value, which the flashback deleted.
    let call = call_of(&mut recording, "Flashback");
    call["request"]["ts"]["ts"] = call["response"]["ts"]["start_ts"].clone();
    assert_eq!(recording.unexplained(), [WrongFlashback]);
}

#[test]
fn the_same_wrong_rows_through_another_path_are_a_new_finding() {
    for (bug, method) in [
        ("restored-gc-fence", "Backup"),
        ("early-log-checkpoint", "LogBackup"),
        ("cached-weak-read", "TableScan"),
        ("reverse-check-ts", "TableScan"),
    ] {
        let mut recording = Recording::of(bug);
        let call = call_of(&mut recording, method);
        call["request"]["method"] = "IndexScan".into();
        call["request"]["options"] = json!([]);
        call["response"]["ts"]["cached_at"] = 0.into();
        assert_eq!(recording.unexplained(), [WrongRead], "{bug}");
    }
}

#[test]
fn a_failed_check_explains_only_the_commit_that_its_rollback_overtook() {
    let recorded = || Recording::of("unchecked-async-commit-rolled-back");
    let known = (UnexpectedError.name().into(), Some("unchecked-async-commit".into()));
    assert_eq!(recorded().reports(), [known]);

    let (check, rollback, resolve) = (6, 8, 10);
    for (event, place, value) in [
        (check, "/request/keys/0/op", json!("Put")),
        (check, "/request/flags", json!([])),
        (check, "/request/ts/start_ts", json!(LATE)),
        (check, "/response", json!({})),
        (rollback, "/request/keys/0/key", json!("a")),
        (rollback, "/request/ts/start_ts", json!(LATE)),
        (resolve, "/request/ts/start_ts", json!(1)),
        (resolve, "/request/ts/commit_ts", json!(0)),
        (resolve, "/response/errors/0/name", json!("Abort")),
    ] {
        let mut recording = recorded();
        *recording.0["trace"]["events"][event]["call"].pointer_mut(place).expect(place) = value;
        assert!(recording.unexplained().contains(&UnexpectedError), "{event}{place}");
    }

    let mut lost_lock = recorded();
    lost_lock.0["trace"]["events"].as_array_mut().expect("events").swap(rollback, resolve);
    assert!(lost_lock.unexplained().contains(&UnexpectedError));

    let mut later = recorded();
    later.violate(UnexpectedError, "b");
    assert_eq!(later.unexplained(), [UnexpectedError]);
}
