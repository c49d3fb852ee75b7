use super::*;
use crate::{Judging, KeysListed, Verdict};
use checker::DependencyKind::{RealTime, Rw, Ww};
use serde_json::{Value, json};

/// Real timestamps have more digits than any number that `verdict.json` may hold.
const EPOCH: u64 = 463_268_945_671_258_000;

/// A transaction: its client, its times, its steps, and its timestamps after `EPOCH`.
type Txn = (u64, [u64; 2], Value, [Option<u64>; 3]);

fn history(transactions: &[Txn]) -> String {
    let mut events = Vec::new();
    for (client, [invoke, finish], steps, timestamps) in transactions {
        let mode = if timestamps[1].is_some() { "pessimistic" } else { "optimistic" };
        let mut asked = steps.clone();
        for step in asked.as_array_mut().expect("steps").iter_mut().filter(|it| it[0] != "w") {
            step[2] = Value::Null;
        }
        let value = |steps| json!({"mode": mode, "isolation": "snapshot", "steps": steps});
        let mut done = value(steps);
        for (name, ts) in ["start_ts", "for_update_ts", "commit_ts"].iter().zip(timestamps) {
            if let Some(ts) = ts {
                done[*name] = json!(EPOCH + ts);
            }
        }
        let event = |time, kind, value| json!({"time": time, "process": client, "type": kind, "f": "txn", "key": null, "value": value});
        let mut ok = event(finish, "ok", done);
        ok["attempts"] = json!([
            {"store": 9, "region": 8, "begin": invoke, "end": invoke, "error": "not leader"},
            {"store": client, "region": 8, "begin": invoke, "end": finish, "error": null},
        ]);
        events.extend([event(invoke, "invoke", value(&asked)), ok]);
    }
    events.sort_by_key(|event| event["time"].as_u64());
    let mut text = String::from("{\"format\":\"jepsen-tikv history\",\"version\":2}\n");
    for (index, mut event) in events.into_iter().enumerate() {
        event["index"] = json!(index);
        text.extend([event.to_string(), "\n".into()]);
    }
    text
}

/// Judges a run whose key `x` has these write records, and reads its verdict back.
fn judged(transactions: &[Txn], writes: &[(&str, u64, u64)]) -> Verdict {
    let runs = tempfile::tempdir().expect("a directory");
    let run = RunDirectory::create(runs.path(), "a").expect("a run");
    std::fs::write(run.history(), history(transactions)).expect("written");
    let records = writes.iter().map(|(kind, start, commit)| {
        let [start, commit] = [start, commit].map(|ts| Ts(EPOCH + ts));
        json!({"cf": "write", "type": kind, "start-ts": start, "commit-ts": commit})
    });
    let line = json!({"key": "x", "region": 8, "store": 1, "records": records.collect::<Vec<_>>()});
    std::fs::write(run.mvcc(), format!("malformed\n{line}\n")).expect("written");
    let mut judgement = crate::check_recorded(&run, &Judging::default()).expect("judged");
    judgement.write(&run.verdict(), KeysListed::All).expect("written");
    Verdict::read_named(&run.verdict()).expect("a verdict that can be read again")
}

fn cycle(judgement: &Verdict) -> Vec<(usize, checker::DependencyKind, usize)> {
    let anomaly = judgement.checked.transactions.as_ref().expect("transactions").ranked()[0];
    anomaly.cycle.iter().map(|it| (it.from, it.kind, it.to)).collect()
}

#[test]
fn a_lost_update_has_its_cycle_timestamps_stores_and_records() {
    let update = |value| json!([["r-locked", "x", "100 0-0"], ["w", "x", value]]);
    let transactions = [
        (3, [1, 2], json!([["w", "x", "100 0-0"]]), [Some(10), None, Some(11)]),
        (1, [3, 6], update("90 1-0"), [Some(20), Some(22), Some(31)]),
        (2, [4, 5], update("80 2-0"), [Some(21), Some(23), Some(30)]),
    ];
    let newer = [("Put", 70, 71), ("Put", 60, 61), ("Put", 20, 31), ("Put", 21, 30)];
    let older = [("Rollback", 17, 17), ("Rollback", 16, 16), ("Lock", 14, 15), ("Put", 10, 11)];
    let judgement = judged(&transactions, &[newer, older].concat());
    assert_eq!(cycle(&judgement), [(2, Rw, 3), (3, Ww, 2)]);
    let evidence = &judgement.evidence.transactions[0];
    let second = &evidence.transactions[1];
    let timestamps = [second.start_ts, second.for_update_ts, second.commit_ts];
    assert_eq!(timestamps, [20, 22, 31].map(|ts| Some(Ts(EPOCH + ts))));
    assert_eq!(second.served_by, [ServedBy { region: 8, store: 1 }].into());
    let rows = &evidence.mvcc[0].rows;
    let written: Vec<_> = rows.iter().map(|it| (it.position, it.written_by)).collect();
    assert_eq!(
        written,
        [(1, None), (2, Some(2)), (3, Some(3)), (4, None), (6, None), (7, Some(1))]
    );
    assert!(rows[5].newest_at_start == [2, 3] && rows[5].newest_at_for_update == [2, 3]);
    assert!(evidence.mvcc[0].missing.is_empty());
}

#[test]
fn a_write_that_was_rolled_back_after_its_commit_is_missing() {
    let transactions = [
        (1, [1, 2], json!([["w", "x", "1-0"]]), [Some(10), None, Some(11)]),
        (2, [3, 4], json!([["r", "x", null]]), [Some(20), None, None]),
    ];
    let judgement = judged(&transactions, &[("Rollback", 10, 10)]);
    assert_eq!(cycle(&judgement), [(2, Rw, 1), (1, RealTime, 2)]);
    let excerpt = &judgement.evidence.transactions[0].mvcc[0];
    assert_eq!((&excerpt.missing[..], excerpt.rows[0].written_by), (&[1][..], Some(1)));
}

#[test]
fn a_failed_transaction_is_recognised_by_its_value() {
    let record = |start_ts, value: &str| json!({"cf": "write", "type": "Put", "start-ts": start_ts, "commit-ts": "9", "value": value});
    let records = [record("3", "11-5 1-5 2-0"), record("2", "11-5 1-5"), record("1", "11-5")];
    let saved = json!({"key": "x", "region": 8, "store": 1, "records": records});
    let steps = vec![Step::Append("x".into(), "1-5".into())];
    let failed = Involved { outcome: TransactionOutcome::Fail, steps, ..Involved::default() };
    let excerpt = excerpt::excerpt(&serde_json::from_value(saved).expect("records"), &[failed]);
    let written: Vec<_> = excerpt.rows.iter().map(|it| it.written_by).collect();
    assert_eq!(written, [None, Some(1), None]);
}

#[test]
fn an_unknown_transactions_write_is_missing_only_if_it_committed_and_left_no_lock() {
    let key = |name: &str, records: Value| -> mvcc::KeyRecords {
        let saved = json!({"key": name, "region": 8, "store": 1, "records": records});
        serde_json::from_value(saved).expect("records")
    };
    let put = |value| json!([{"cf": "write", "type": "Put", "start-ts": "3", "commit-ts": "4", "value": value}]);
    let lock = json!([{"cf": "lock", "type": "Put", "start-ts": "3", "value": "1-1"}]);
    let steps = vec![Step::Write("x".into(), "1-0".into()), Step::Write("y".into(), "1-1".into())];
    let unknown = Involved { steps, ..Involved::default() };
    for (x, y, is_missing) in [
        (put("1-0"), json!([]), true),
        (put("1-0"), put("1-1"), false),
        (put("1-0"), lock, false),
        (put("2-0"), json!([]), false),
    ] {
        let saved = [&key("x", x), &key("y", y)];
        let txn = excerpt::with_found_commit(&unknown, &saved);
        assert_eq!(excerpt::excerpt(saved[1], &[txn]).missing == [1], is_missing, "{saved:?}");
    }
}
