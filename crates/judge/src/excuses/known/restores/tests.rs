//! Restores that lack a write: with the sign of a known bug, with another sign, and without one.

use crate::{
    checks::tests::samples::{Run, nemesis},
    excuses::known::tests::transaction,
};
use findings::Kind;
use serde_json::{Value, json};

/// The client of the restore, which reads at the timestamp 25.
const CLIENT: u64 = 50;

fn sign(client: u64, ts: u64, gc_fences: &Value, flushed_locks: &Value) -> Vec<Value> {
    let restore = json!({ "client": client, "ts": ts, "gc-fences": gc_fences, "flushed-locks": flushed_locks });
    let mut events = nemesis(0, "restore", restore);
    for event in &mut events {
        event["time"] = 55.into();
    }
    events
}

fn fence(key: &str, ts: u64) -> Vec<Value> {
    sign(CLIENT, 25, &json!([[key, ts]]), &json!([]))
}

fn lock(key: &str, start_ts: u64) -> Vec<Value> {
    sign(CLIENT, 25, &json!([]), &json!([[key, start_ts]]))
}

/// The key `r` gets 0 at 6, 1 at 11, 2 at 21 and 3 at 31. The restore returns this value.
fn restored(value: Option<&str>) -> Run {
    let mut read = transaction((CLIENT, 60), ["r", "r", ""], &[25]);
    read[1]["value"]["steps"][0][2] = value.into();
    let ended = json!({ "counts": { "backup": 1 } });
    Run::new(json!({ "read-paths": true }), &[&nemesis(450, "read-paths", ended)])
        .with(&transaction((1, 2), ["w", "r", "0"], &[5, 6]))
        .with(&transaction((3, 4), ["w", "r", "1"], &[10, 11]))
        .with(&transaction((5, 6), ["w", "r", "2"], &[20, 21]))
        .with(&transaction((51, 53), ["w", "r", "3"], &[30, 31]))
        .with(&read)
}

pub(crate) fn hidden_row() -> Run {
    restored(None).with(&fence("r", 31))
}

pub(crate) fn unlogged_row() -> Run {
    restored(Some("1")).with(&lock("r", 20))
}

/// The bug that excuses the run's wrong data. `--fail-fast` must agree.
fn excuse(run: &Run) -> Option<String> {
    let assessed = run.assess();
    let wrong: Vec<_> = assessed.findings.iter().filter(|it| it.severity.is_failure()).collect();
    let known = wrong.first().expect("a failure").known.clone();
    for finding in wrong {
        assert_eq!(finding.known, known);
        assert_eq!(finding.evidence.is_empty(), known.is_none());
    }
    assert_eq!(crate::pipeline::prefix::tests::stop(run, 0, false).is_none(), known.is_some());
    known
}

#[test]
fn a_fence_explains_only_the_absence_of_its_own_row() {
    assert_eq!(excuse(&hidden_row()).as_deref(), Some("restored-gc-fence"));
    let unknown = transaction((52, 54), ["w", "r", "4"], &[]);
    assert!(excuse(&restored(None).with(&unknown).with(&fence("r", 28))).is_some());
    let fences = json!([["r", 31]]);
    for (case, run) in [
        ("no evidence", restored(None)),
        ("another row", restored(None).with(&fence("s", 31))),
        ("no such version", restored(None).with(&fence("r", 28))),
        ("not the next version", restored(None).with(&unknown).with(&fence("r", 35))),
        ("an old version", restored(None).with(&unknown).with(&fence("r", 21))),
        ("an old value", restored(Some("1")).with(&fence("r", 31))),
        ("another client", restored(None).with(&sign(7, 25, &fences, &json!([])))),
        ("another restore", restored(None).with(&sign(CLIENT, 24, &fences, &json!([])))),
        ("a stale read too", hidden_row().with(&transaction((70, 71), ["r", "r", "2"], &[40]))),
    ] {
        assert_eq!(excuse(&run), None, "{case}");
    }
}

#[test]
fn a_flushed_lock_explains_only_the_lack_of_its_own_write() {
    assert_eq!(excuse(&unlogged_row()).as_deref(), Some("early-log-checkpoint"));
    for (case, run) in [
        ("no evidence", restored(Some("1"))),
        ("another row", restored(Some("1")).with(&lock("s", 20))),
        ("another transaction", restored(Some("1")).with(&lock("r", 30))),
        ("another earlier transaction", restored(Some("1")).with(&lock("r", 22))),
        ("two missed writes", restored(Some("0")).with(&lock("r", 20))),
        ("a later value", restored(Some("3")).with(&lock("r", 30))),
        ("a value that nobody wrote", restored(Some("ghost")).with(&lock("r", 20))),
    ] {
        assert_eq!(excuse(&run), None, "{case}");
    }
}

#[test]
fn a_failed_upload_or_a_pause_explains_only_a_restore_from_the_log_that_lacks_its_gap() {
    let at = |ns: u64, mut events: Vec<Value>| {
        for event in &mut events {
            event["time"] = ns.into();
        }
        events
    };
    let run = |value, is_from_log: bool, after_outage: bool, resumed_ts: u64| {
        let checkpoint = json!({ "store": 1, "region": 2, "start": "a", "end": "z", "ts": 26 });
        let flush = json!({
            "after-outage": after_outage, "resumed-ts": resumed_ts,
            "checkpoints": [checkpoint], "commits": [["r", 6], ["r", 11]]
        });
        let mut restore = sign(CLIENT, 25, &json!([]), &json!([]));
        restore[1]["value"]["is-from-log"] = is_from_log.into();
        restored(Some(value)).with(&at(54, nemesis(0, "log-backup", flush))).with(&restore)
    };
    let failed_upload = excuse(&run("1", true, true, 0));
    assert_eq!(failed_upload.as_deref(), Some("checkpoint-after-failed-upload"));
    assert_eq!(excuse(&run("1", true, false, 27)).as_deref(), Some("checkpoint-after-pause"));
    for (case, run) in [
        ("a stored commit is missing too", run("0", true, true, 27)),
        ("a full backup", run("1", false, true, 27)),
        ("no outage, and an earlier pause", run("1", true, false, 25)),
    ] {
        assert_eq!(excuse(&run), None, "{case}");
    }
}

#[test]
fn a_wrong_total_is_known_only_if_the_hidden_row_explains_it() {
    let bank = |balance: &str| {
        let mut run = Run::new(json!({ "workload": "bank", "keys": 1, "transactions": {} }), &[]);
        let mut absent = transaction((CLIENT, 60), ["r", "r", ""], &[25]);
        absent[1]["value"]["steps"][0][2] = Value::Null;
        run = run
            .with(&transaction((1, 2), ["w", "r", "100 a"], &[10, 11]))
            .with(&transaction((51, 53), ["w", "r", balance], &[30, 31]))
            .with(&transaction((70, 71), ["r", "r", balance], &[40]))
            .with(&absent)
            .with(&fence("r", 31));
        run.header.insert("read-paths".into(), true.into());
        let assessed = run.assess();
        let total = assessed.of_kind(Kind::Invariant).next().expect("a wrong total");
        total.known.clone()
    };
    assert_eq!(bank("100 b").as_deref(), Some("restored-gc-fence"));
    assert_eq!(bank("99 b"), None);
}
