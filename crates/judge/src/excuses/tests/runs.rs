//! A run for each excuse and known bug, and failures that have nothing to do with them.

use crate::{
    checks::{
        audit::known_snapshots,
        tests::samples::{self, Run, Sample, exit, liveness, nemesis, stall, traffic},
    },
    excuses::known::{feed_tests, restores},
};
use findings::known::{KnownBug, Need, REGISTRY};
use histories::fault::field::EarlyEnd;
use serde_json::{Value, json};
use std::{ops::Range, sync::LazyLock};

pub const SECOND: u64 = 1_000_000_000;
pub const KNOWN_PANIC: &str = "assertion failed: read.read_index.is_some()";

pub struct Excused {
    pub name: &'static str,
    pub run: Run,
    /// The failures that no history can tell from it.
    pub cannot_tell: &'static [&'static str],
}

pub struct Failure {
    pub name: &'static str,
    pub check: &'static str,
    pub run: Run,
}

/// A call such as `put k=a` or `get k=a` in region 1. With a `?` at its end, it times out.
pub fn call(text: &str, ms: Range<u64>, store: u64) -> Vec<Value> {
    let words: Vec<_> = text.split([' ', '=', '?']).collect();
    let (begin, end) = (ms.start * 1_000_000, ms.end * 1_000_000);
    let invoked = json!({
        "time": begin, "process": ms.start, "type": "invoke", "f": words[0], "key": words[1],
        "value": (words[0] == "put").then_some(words[2])
    });
    let (mut done, error) = (invoked.clone(), text.ends_with('?').then_some("timeout"));
    (done["time"], done["value"]) = (end.into(), words[2].into());
    done["type"] = if error.is_some() { "info" } else { "ok" }.into();
    done["attempts"] =
        json!([{ "store": store, "region": 1, "begin": begin, "end": end, "error": error }]);
    vec![invoked, done]
}

pub fn suspended(seconds: Range<u64>) -> Vec<Value> {
    nemesis(seconds.end, "tester-suspended", json!({ "begin_ns": seconds.start * SECOND }))
}

/// An outage without a fault, in a region that has no replica on the stores that other events hit.
pub fn outage(seconds: Range<u64>, changes: &Value) -> Vec<Value> {
    let mut outage = json!({
        "region": 8, "begin-ns": seconds.start * SECOND, "end-ns": seconds.end * SECOND,
        "leader-before": 4, "leader-after": 4, "voters": [[4, 5, 6]]
    });
    for (field, value) in changes.as_object().expect("an object") {
        outage[field] = value.clone();
    }
    let mut events = nemesis(seconds.end, "liveness", json!({ "outage": outage }));
    for event in &mut events {
        event["time"] = (seconds.end * SECOND + 5).into();
    }
    events
}

pub fn client(at_s: u64, recovery: &Value) -> Vec<Value> {
    nemesis(at_s, "client-recovery", json!({ "client": "c", "recovery": recovery }))
}

/// A run in which [`KNOWN_PANIC`] is known.
pub fn watched() -> Run {
    let mut run = liveness().with(&traffic());
    run.header.insert("follower-reads".into(), true.into());
    run
}

/// The leader misses its own write, which a follower has returned and which stays open for long.
pub fn lagging_leader() -> Run {
    Run::new(json!({ "follower-reads": true }), &[])
        .with(&call("put k=a", 10..20, 1))
        .with(&call("put k=b?", 30..290_000, 1))
        .with(&call("get k=b", 40..50, 2))
        .with(&call("get k=a", 60..70, 1))
}

fn stale_read(key: &str, at_ms: u64) -> Vec<Value> {
    [
        call(&format!("put {key}=old"), at_ms + 1..at_ms + 2, 1),
        call(&format!("put {key}=new"), at_ms + 3..at_ms + 4, 2),
        call(&format!("get {key}=old"), at_ms + 5..at_ms + 6, 1),
    ]
    .concat()
}

pub fn stock_scan() -> Run {
    let header = json!({ "client": "tikv-client-stock" });
    Run::new(header, &[&samples::put(2, "k1"), &samples::scan(3, json!([]))])
}

/// Stores panic at these places after a fault of this name.
pub fn missing_region(fault: &str, locations: &[&str]) -> Run {
    let mut events = samples::pause(2, 3);
    for event in &mut events {
        event["value"]["name"] = fault.into();
    }
    for (location, at_s) in locations.iter().zip(5..) {
        let mut crash = exit(at_s, "crash", "no entry found for key");
        for event in &mut crash {
            event["value"]["diagnosis"]["location"] = (*location).into();
        }
        events.extend(crash);
    }
    Run::default().with(&events)
}

fn of_bug(bug: &KnownBug<'static>) -> Option<Excused> {
    let search = || samples::episodes(json!({ "episodes": 9, "situations": 1 }));
    let has_common_symptom = bug.shown_by.is_some() && bug.name != "tikv-client-scans";
    let mut run = match bug.name {
        "leader-read-behind-follower" => lagging_leader(),
        "lease-after-vm-pause" => crate::excuses::known::vm_pause::tests::stale_read(),
        "merged-gets" => crate::excuses::known::tests::merged_gets(),
        "lock-waiter-deadlock" => {
            Run::default().with(&crate::checks::lock_waits::tests::known_hang())
        }
        "waiter-on-free-key" => {
            Run::default().with(&crate::checks::lock_waits::tests::known_sleeper())
        }
        "pd-health-panic" | "pd-resource-page-panic" => {
            Run::default().with(&crate::checks::guarantees::pd_reads::tests::known_panic(bug.name))
        }
        "busy-store-after-merge" => crate::excuses::known::busy_store::tests::busy(6, "peer 9"),
        "checkpoint-after-failed-upload" => crate::checks::log_backup::tests::failed_upload(),
        "checkpoint-after-pause" => crate::checks::log_backup::tests::resumed(15),
        "log-backup-reuses-checkpoint" => crate::checks::log_backup::tests::reused_name(),
        "gc-races-with-snapshot" => crate::checks::deleted_keys::tests::gc_race(),
        "feed-stale-old-value" => feed_tests::stale_old_value(),
        "data-key-race" => known_snapshots::tests::key_race(),
        "failed-snapshot-keeps-peer" => known_snapshots::tests::kept_peer(),
        "tikv-client-scans" => stock_scan(),
        "destroy-races-with-split" => {
            missing_region("churn", &["raftstore/src/store/fsm/peer.rs:1"])
        }
        _ if has_common_symptom => Run::default().with(&stale_read("k", 0)),
        name if episodes::KNOWN_BUGS.iter().any(|it| it.name == name) => {
            search().with(&samples::episode(name))
        }
        name if episodes::admin::known_bugs().any(|it| it == name) => {
            let text = samples::recorded(&format!("episodes/recorded-admin/{name}.json"));
            search().with(&nemesis(400, "admin-failed", serde_json::from_str(&text).expect(name)))
        }
        name if bug.matcher.traced => {
            let text = samples::recorded(&format!("episodes/recorded-raw/{name}.json"));
            let finding = serde_json::from_str(&text).expect(name);
            search().with(&nemesis(400, "sequence-failed", finding))
        }
        _ => Run::default().with(&exit(5, "crash", bug.matcher.crash?)),
    };
    if bug.needs.contains(&Need::ReplicaReads) {
        run.header.insert("follower-reads".into(), true.into());
    }
    let faults = [
        (Need::PowerFailure, "power-failure"),
        (Need::LeaderTransfer, "transfer-leader"),
        (Need::PdElection, "kill-pd"),
    ];
    if let Some((_, fault)) = faults.into_iter().find(|(need, _)| bug.needs.contains(need)) {
        let mut events = samples::pause(2, 3);
        for event in &mut events {
            event["value"]["name"] = fault.into();
        }
        run = run.with(&events);
    }
    let cannot_tell: &[&str] = if has_common_symptom { &["stale read"] } else { &[] };
    Some(Excused { name: bug.name, run: run.with(&liveness().events), cannot_tell })
}

pub fn excused() -> &'static [Excused] {
    static ALL: LazyLock<Vec<Excused>> = LazyLock::new(|| {
        let case = |name, events: &[Vec<Value>]| {
            let mut run = watched().with(&events.concat());
            run.header.insert("concurrency".into(), 5.into());
            Excused { name, run, cannot_tell: &[] }
        };
        let crash = || exit(5, "crash", KNOWN_PANIC);
        let starved = json!({ "region": 9, "conditions": { "cpu-percent": 99 } });
        let stop = json!({ "after_ms": 1, "why": EarlyEnd::BrokenPromise });
        let unhealthy = nemesis(310, "not-whole", json!({ "missing": "a store" }));
        let unchecked = json!({ "unchecked": { "check": "gc", "cause": "no response" } });
        let mut all = vec![
            case("short suspension", &[suspended(120..121), stall(), crash()]),
            case("long suspension", &[outage(600..660, &json!({})), suspended(601..659)]),
            case("starvation", &(40..45).map(|it| outage(6..it, &starved)).collect::<Vec<_>>()),
            case("lost majority", &[crash(), stall()]),
            case("unhealthy", &[crash(), unhealthy, nemesis(305, "liveness", unchecked)]),
            case("untested client", &[crash(), client(320, &json!("cluster-down"))]),
            case("fail-fast", &[crash(), nemesis(299, "ended-early", stop)]),
        ];
        all.extend(REGISTRY.iter().filter_map(of_bug));
        // Interleavings recognise these bugs by other code.
        for (name, run) in [
            ("a hidden row in a concurrent run", restores::tests::hidden_row()),
            ("an unlogged row in a concurrent run", restores::tests::unlogged_row()),
            ("a stalled feed in a concurrent run", feed_tests::overlapped_rollback()),
        ] {
            all.push(Excused { name, run: run.with(&liveness().events), cannot_tell: &[] });
        }
        all
    });
    &ALL
}

pub fn failures(at_s: u64) -> Vec<Failure> {
    let failure =
        |name, check, events| Failure { name, check, run: Run { events, ..Run::default() } };
    let begin_ms = at_s * 1_000;
    let steps = [["w", "1"], ["w", "2"], ["r", "1"]].into_iter().zip(at_s..);
    let mut missed_commit: Vec<Value> =
        steps.flat_map(|([step, value], at_s)| samples::transaction(at_s, step, value)).collect();
    for event in &mut missed_commit {
        event["value"]["steps"][0][1] = "other".into();
    }
    vec![
        failure("stale read", "operations", stale_read("other", begin_ms)),
        failure("phantom", "operations", call("get k=ghost", begin_ms + 1..begin_ms + 2, 1)),
        failure("missed commit", "operations", missed_commit),
        failure("outage", "liveness", outage(at_s..at_s + 60, &json!({}))),
        failure("crash", "processes", exit(at_s + 700, "crash", "another panic")),
    ]
}

pub fn of_sample(sample: &Sample) -> Failure {
    let mut run = sample.complete.clone().with(&sample.violation);
    // The nemesis does one thing at a time.
    for event in &mut run.events {
        event["time"] = event["time"].as_u64().map(|it| it + 10).into();
    }
    Failure { name: sample.check, check: sample.check, run }
}
