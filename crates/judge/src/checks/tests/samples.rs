//! For every check, a small history with complete evidence, and one that violates it.

use crate::{
    Judging, Verdict, check_history,
    checks::{deleted_keys, log_backup},
};
use serde_json::{Value, json};
use std::{path::Path, sync::LazyLock};

const SECOND: u64 = 1_000_000_000;

/// A header's fields, events without their index, and the lines of a change feed.
#[derive(Debug, Clone, Default)]
pub(crate) struct Run {
    pub header: serde_json::Map<String, Value>,
    pub events: Vec<Value>,
    pub feed: Vec<String>,
}

/// The evidence of one check.
pub(crate) struct Sample {
    pub check: &'static str,
    /// A run that is valid, and in which every event and line is evidence that the check needs.
    pub complete: Run,
    /// Events of other checks that the run needs to be valid.
    pub others: Vec<Value>,
    /// Events that make it fail.
    pub violation: Vec<Value>,
}

impl Run {
    pub fn new(header: Value, events: &[&[Value]]) -> Self {
        let Value::Object(header) = header else { panic!("an object") };
        Self { header, events: events.concat(), feed: Vec::new() }
    }

    /// Adds events, and keeps all in the order of time.
    pub fn with(mut self, events: &[Value]) -> Self {
        self.events.extend_from_slice(events);
        self.events.sort_by_key(|it| it["time"].as_u64());
        self
    }

    pub fn assess(&self) -> Verdict {
        self.assess_with(&Judging::default())
    }

    pub fn assess_with(&self, judging: &Judging) -> Verdict {
        check_history(&self.write().path().join("history.jsonl"), judging).expect("well formed")
    }

    /// Returns its run directory.
    pub fn write(&self) -> tempfile::TempDir {
        let folder = tempfile::tempdir().expect("a directory");
        let mut header = json!({ "format": "jepsen-tikv history", "version": 2, "nemesis": [] });
        header.as_object_mut().expect("an object").extend(self.header.clone());
        let numbered = self.events.iter().zip(0..).map(|(event, index): (_, u64)| {
            let mut event = event.clone();
            event["index"] = index.into();
            event
        });
        let lines = std::iter::once(header).chain(numbered).map(|it| it.to_string() + "\n");
        let history = folder.path().join("history.jsonl");
        std::fs::write(&history, lines.collect::<String>()).expect("written");
        let feed: String = self.feed.iter().flat_map(|line| [line, "\n"]).collect();
        std::fs::write(folder.path().join("change-feed.jsonl"), feed).expect("written");
        folder
    }
}

pub(crate) fn pair(
    at_s: u64,
    process: &Value,
    f: &str,
    key: &Value,
    values: [Value; 2],
) -> Vec<Value> {
    let done = if process.is_string() { "info" } else { "ok" };
    let event = |((kind, value), ns): ((&str, Value), u64)| json!({ "time": at_s * SECOND + ns, "process": process, "type": kind, "f": f, "key": key, "value": value });
    ["invoke", done].into_iter().zip(values).zip(0..).map(event).collect()
}

/// Both events of a step or an observation of the nemesis.
pub(crate) fn nemesis(at_s: u64, f: &str, value: Value) -> Vec<Value> {
    pair(at_s, &"nemesis".into(), f, &Value::Null, [value.clone(), value])
}

pub(crate) fn put(at_s: u64, key: &str) -> Vec<Value> {
    pair(at_s, &0.into(), "put", &key.into(), ["v".into(), "v".into()])
}

pub(crate) fn scan(at_s: u64, pairs: Value) -> Vec<Value> {
    let page =
        json!({ "start": "k", "end": "l", "limit": 5000, "reverse": false, "key_only": false });
    pair(at_s, &0.into(), "scan", &Value::Null, [page, pairs])
}

/// A write and a read of it, so that a run is not vacuous.
pub(crate) fn traffic() -> Vec<Value> {
    let mut get = pair(1, &0.into(), "get", &"a".into(), [Value::Null, "v".into()]);
    for (event, ns) in get.iter_mut().zip(2..) {
        event["time"] = (SECOND + ns).into();
    }
    [put(1, "a"), get].concat()
}

pub(crate) fn exit(at_s: u64, kind: &str, message: &str) -> Vec<Value> {
    let diagnosis = json!({ "kind": kind, "message": message });
    nemesis(
        at_s,
        "ended-by-itself",
        json!({ "process": "store-3", "store": 3, "diagnosis": diagnosis }),
    )
}

pub(crate) fn pause(from_s: u64, to_s: u64) -> Vec<Value> {
    let stores = |state| json!({ "fault": 0, "name": "pause-leader", "stores": [{ "id": 1, "state": state }] });
    [nemesis(from_s, "pause", stores("stopped")), nemesis(to_s, "resume", stores("running"))]
        .concat()
}

/// A leader is paused from 100 s to 160 s, and no other store takes over.
pub(crate) fn stall() -> Vec<Value> {
    let outage = json!({
        "region": 7, "begin-ns": 100 * SECOND, "end-ns": 161 * SECOND, "leader-before": 1,
        "leader-after": 1, "leaders": [1], "voters": [[1, 2, 3]], "pd": "leader store-1",
        "conditions": { "stall-ms": 1, "cpu-percent": 1, "io-percent": 0 }
    });
    [pause(100, 160), nemesis(161, "liveness", json!({ "outage": outage }))].concat()
}

pub(crate) fn liveness() -> Run {
    let timing = json!({
        "election-min-ms": 1000, "election-max-ms": 2000, "lease-ms": 900, "wake-ms": 0,
        "region-heartbeat-ms": 2000, "store-heartbeat-ms": 1000, "advance-ts-ms": 200,
        "peer-down-ms": 600_000, "store-down-ms": 1_800_000, "pd-lease-ms": 5000
    });
    let observed = |at_s, value| nemesis(at_s, "liveness", value);
    let wait = |at_s, check| observed(at_s, json!({ "wait": { "check": check, "waited-ms": 1 } }));
    let events = [
        observed(0, json!({ "setup": { "timing": timing } })),
        observed(300, json!({ "served": 1 })),
        wait(301, "timestamps"),
        wait(302, "replicas"),
        wait(303, "operators"),
    ];
    Run::new(json!({ "liveness": true }), &[&events.concat()])
}

pub(crate) fn recorded(file: &str) -> String {
    std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(file))
        .expect(file)
}

/// The finding of a known bug on real TiKV, as a history has it.
pub(crate) fn episode(bug: &str) -> Vec<Value> {
    let finding = recorded(&format!("episodes/recorded/{bug}.json"));
    nemesis(400, "episode-failed", serde_json::from_str(&finding).expect("JSON"))
}

pub(crate) fn episodes(totals: Value) -> Run {
    Run::new(json!({ "interleave": true }), &[&nemesis(410, "episodes-run", totals)])
}

fn change_feed() -> Sample {
    let history = recorded("transactions/recorded/history.jsonl");
    let events = history.lines().skip(1).map(|it| serde_json::from_str::<Value>(it).expect("JSON"));
    let others = events.filter(|it| it["process"] != "nemesis").collect();
    let mut complete = Run::new(json!({ "change-feed": true }), &[]);
    let feed = recorded("transactions/recorded/change-feed.jsonl");
    complete.feed = feed.lines().map(str::to_owned).collect();
    Sample { check: "change-feed", complete, others, violation: Vec::new() }
}

pub(crate) fn transaction(at_s: u64, step: &str, value: &str) -> Vec<Value> {
    let of = |value: Value| json!({ "mode": "optimistic", "isolation": "snapshot", "steps": [[step, "a", value]] });
    let invoked = if step == "r" { Value::Null } else { value.into() };
    pair(at_s, &0.into(), "txn", &Value::Null, [of(invoked), of(value.into())])
}

fn admin() -> Sample {
    let trace = |at_s, seen: u32| {
        let entry = json!({
            "step": { "changes": [{ "item": "tikv.a", "value": 2 }] },
            "replies": [{ "status": 200 }], "read": ["tikv"], "changed": { "tikv.a": seen }
        });
        nemesis(at_s, "admin", json!({ "first": { "tikv.a": 1 }, "entries": [entry] }))
    };
    let complete = Run::new(json!({ "admin": true }), &[&trace(490, 2)]);
    Sample { check: "admin", complete, others: traffic(), violation: trace(491, 3) }
}

fn client() -> Sample {
    let report =
        |at_s, it| nemesis(at_s, "client-recovery", json!({ "client": "c", "recovery": it }));
    let complete = Run::new(json!({ "client-recovery": true }), &[&report(500, json!("served"))]);
    let violation = report(501, json!({ "hanging": { "processes": 1, "waited-s": 60 } }));
    Sample { check: "client", complete, others: traffic(), violation }
}

fn expiry() -> Sample {
    let call = |at_s, f, values| pair(at_s, &0.into(), f, &"t".into(), values);
    let put = call(510, "put", [(); 2].map(|()| json!({ "put": "v", "ttl_s": 1 })));
    let get = |at_s, value| call(at_s, "get", [Value::Null, value]);
    let complete = Run::new(json!({ "expiry-grace-ms": 2000 }), &[&put, &get(530, Value::Null)]);
    Sample { check: "expiry", complete, others: traffic(), violation: get(520, "v".into()) }
}

fn scenario() -> Sample {
    let config = json!({
        "name": "one-store", "window-ms": 1000, "wait": true, "gap-max-ms": 500,
        "ops-back-percent": 80, "patience-ms": 60_000
    });
    // `experiment::tests` has complete scenarios. This one only lacks its evidence.
    let complete = Run::new(json!({ "scenario": config }), &[]);
    Sample { check: "scenario", complete, others: traffic(), violation: Vec::new() }
}

/// Returns one sample for each check.
pub(crate) fn all() -> &'static [Sample] {
    static ALL: LazyLock<Vec<Sample>> = LazyLock::new(|| {
        let of_background = [deleted_keys::tests::sample(), log_backup::tests::sample()];
        made().into_iter().chain([admin(), client(), expiry()]).chain(of_background).collect()
    });
    &ALL
}

#[expect(clippy::too_many_lines, reason = "it is a table")]
fn made() -> Vec<Sample> {
    let sample = |check, header, evidence: &[&[Value]], violation| Sample {
        check,
        complete: Run::new(header, evidence),
        others: traffic(),
        violation,
    };
    let recovery = |at_s, stuck| nemesis(at_s, "recovery", json!({ "stuck": stuck }));
    let given = |at_s, physical| {
        nemesis(at_s, "timestamps", json!({ "timestamps": [[at_s, at_s, physical, 0]] }))
    };
    let compared = |at_s, differing| {
        let comparison =
            json!({ "regions": 1, "replicas": 3, "keys": 1, "differing-keys": differing });
        nemesis(at_s, "replica-comparison", json!({ "comparison": comparison }))
    };
    let report = |at_s, findings| {
        nemesis(at_s, "raft-faults", json!({ "counts": { "messages": 9 }, "findings": findings }))
    };
    let reads = |at_s, findings| {
        nemesis(at_s, "read-paths", json!({ "counts": { "backup": 9 }, "findings": findings }))
    };
    let wrong_rows = json!([{ "kind": "violation", "name": "wrong rows", "sentence": "repeated" }]);
    let two_leaders =
        json!([{ "kind": "violation", "name": "two leaders", "sentence": "in term 7" }]);
    let range = json!({ "key-count": { "start": "k", "end": "l", "one-more": "kz" } });
    let count = [scan(10, json!([])), put(11, "kz"), scan(12, json!([["kz", "v"]]))].concat();
    let stale = pair(2, &0.into(), "get", &"a".into(), [Value::Null, Value::Null]);
    let mode = |at_s, name| nemesis(at_s, "mode-effect", json!({ "name": name, "times": 1 }));
    let (none, no_header) = (Vec::new, || json!({}));
    vec![
        sample("operations", no_header(), &[], stale),
        sample("processes", no_header(), &[], exit(900, "crash", "an assertion failed")),
        sample("suspensions", no_header(), &[], none()),
        sample(
            "majority",
            no_header(),
            &[],
            crate::checks::majority::tests::Case::default().events(),
        ),
        sample("former-leaders", no_header(), &[], none()),
        sample("fail-fast", no_header(), &[], none()),
        // `endless_calls::tests` has its violations.
        sample("client-calls", no_header(), &[], none()),
        sample(
            "requests",
            json!({ "requests": [{ "topic": "setting", "name": "x", "shown-by": { "option": "x" } }] }),
            &[&nemesis(30, "txn-options-used", json!({ "x": 1 }))],
            none(),
        ),
        scenario(),
        sample(
            "recovery",
            json!({ "recovery": true }),
            &[&recovery(20, json!([]))],
            recovery(21, json!(["region 7"])),
        ),
        sample("timestamps", json!({ "timestamps": true }), &[&given(30, 9)], given(31, 5)),
        Sample { others: none(), ..sample("traffic", no_header(), &[&traffic()], none()) },
        Sample {
            others: [traffic(), put(41, "a"), pause(40, 42).split_off(2)].concat(),
            ..sample(
                "faults",
                json!({ "nemesis": ["pause-leader"] }),
                &[&pause(40, 42)[..2]],
                none(),
            )
        },
        sample(
            "paused-count",
            json!({ "paused-count": range["key-count"] }),
            &[&pause(9, 13)[..2], &count],
            none(),
        ),
        sample("key-count", range, &[&count], none()),
        Sample {
            others: transaction(1, "w", "1"),
            ..sample(
                "transactions",
                json!({ "transactions": {} }),
                &[&transaction(2, "r", "1")],
                none(),
            )
        },
        sample("modes", json!({ "modes": 2 }), &[&mode(50, "a"), &mode(51, "b")], none()),
        sample(
            "replicas",
            json!({ "replica-comparison": true }),
            &[&compared(60, 0)],
            compared(61, 1),
        ),
        Sample {
            complete: episodes(json!({ "episodes": 10 })),
            ..sample("interleavings", no_header(), &[], episode("foreign-rollback"))
        },
        sample(
            "raft-faults",
            json!({ "raft-faults": true }),
            &[&report(70, json!([]))],
            report(71, two_leaders),
        ),
        sample(
            "read-paths",
            json!({ "read-paths": true }),
            &[&reads(74, json!([]))],
            reads(75, wrong_rows),
        ),
        Sample { complete: liveness(), ..sample("liveness", no_header(), &[], stall()) },
        change_feed(),
        crate::checks::audit::tests::sample(),
        crate::checks::lock_waits::tests::sample(),
        crate::checks::range_deletes::tests::sample(),
        sample(
            "end",
            json!({ "records-end": true }),
            &[&nemesis(999, "run-ended", json!({}))],
            none(),
        ),
    ]
}

#[test]
fn a_count_must_lie_within_the_pause_and_does_not_replace_the_last_one() {
    let range = json!({ "start": "k", "end": "l", "one-more": "kz" });
    let count = |at_s, after| [scan(at_s, json!([])), put(at_s + 1, "kz"), scan(at_s + 2, after)];
    let [first, last] = [10, 20].map(|at_s| count(at_s, json!([["kz", "v"]])).concat());
    let undo = pair(13, &0.into(), "delete", &"kz".into(), [Value::Null, Value::Null]);
    for (events, failing) in [
        ([&pause(9, 14), &first, &last], None),
        ([&pause(9, 11), &first, &last], Some("paused-count")),
        ([&pause(9, 14), &first, &Vec::new()], Some("key-count")),
        ([&pause(9, 14), &count(10, json!([])).concat(), &last], Some("operations")),
    ] {
        let header = json!({ "key-count": range, "paused-count": range });
        let assessed = Run::new(header, &events.map(Vec::as_slice)).with(&undo).assess();
        assert_eq!(assessed.findings.first().map(|it| &*it.check), failing);
    }
}

/// For every check that can fail, a run in which it does.
pub(crate) fn failing() -> impl Iterator<Item = Run> {
    let failing = all().iter().filter(|sample| !sample.violation.is_empty());
    failing.map(|sample| sample.complete.clone().with(&sample.others).with(&sample.violation))
}
