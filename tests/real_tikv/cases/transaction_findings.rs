//! Findings of transactions on a real store: the evidence from its MVCC records, and a false one.
//!
//! A correct TiKV has no anomaly, so the test falsifies one read in the recorded history.

use crate::{place::Place, real_tikv::execution::binary};
use serde_json::{Value, json};
use std::fs;

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn mvcc_records_of_a_finding() {
    let place = Place::new();
    let (tikv, pd) = (binary("TIKV_SERVER"), binary("PD_SERVER"));
    let (code, said) = place.run(&format!(
        "test --target binaries --tikv-server {tikv} --pd-server {pd} --stores 3 --api-version 2 \
         --workload set --value-bytes 300 --nemesis none --concurrency 4 --rate 30 --time 20 \
         --op-timeout 8 --seed 1"
    ));
    assert_eq!(code, Some(0), "{said}");

    let history = place.latest().join("history.jsonl");
    let text = fs::read_to_string(&history).expect("a history");
    let mut events: Vec<Value> = text.lines().map(|it| it.parse().expect("JSON")).collect();
    let last_read = events.iter_mut().rfind(|it| it["f"] == "txn" && it["type"] == "ok");
    let steps = last_read.expect("the final read")["value"]["steps"].as_array_mut().expect("steps");
    let step = steps.iter_mut().find(|it| it[2].is_string()).expect("an element");
    let (key, value) = (step[1].clone(), step[2].take());
    let lines: Vec<String> = events.iter().map(Value::to_string).collect();
    fs::write(&history, lines.join("\n") + "\n").expect("written");

    let output = place.command("check runs/latest --json").output().expect("it runs");
    assert_eq!(output.status.code(), Some(1));
    let verdict: Value = serde_json::from_slice(&output.stdout).expect("a verdict");
    let evidence = &verdict["transaction-evidence"][0];
    let (writer, records) = (&evidence["transactions"][0], &evidence["mvcc"][0]);
    assert_eq!(records["key"], key, "{evidence}");
    let rows = records["rows"].as_array().expect("rows");
    let row = rows.iter().find(|it| it["written-by"] == 1).expect("the writer's record");
    assert!(
        writer["commit-ts"].is_string() && writer["served-by"][0]["store"].is_u64(),
        "{writer}"
    );
    assert_eq!((&row["start-ts"], &row["commit-ts"]), (&writer["start-ts"], &writer["commit-ts"]));
    assert_eq!(row["value"].as_str(), value.as_str().map(|it| it.trim_end_matches('.')));
    assert_eq!(row["newest-at-start"], json!([2]), "{evidence}");
}

/// A writer meets two expired locks of one async commit. Resolving each key twice in one request
/// makes a store panic, and client-go does not do that.
#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn an_async_commit_is_recovered_once() {
    let place = Place::new();
    let (tikv, pd) = (binary("TIKV_SERVER"), binary("PD_SERVER"));
    let programs = format!("--tikv-server {tikv} --pd-server {pd}");
    let drawn =
        place.command(&format!("plan draw --interleave --target binaries {programs}")).output();
    let mut plan: Value = serde_json::from_slice(&drawn.expect("it runs").stdout).expect("a plan");
    let client = |keys: &[&str]| {
        let writes: Vec<_> = keys.iter().map(|key| json!({ "op": "write", "key": key })).collect();
        json!({ "kind": "optimistic", "options": ["async-commit", "client-go"], "statements": writes })
    };
    let timestamp = |client| json!({ "step": "timestamp", "client": client });
    let prewrite =
        |client| json!({ "step": "send", "client": client, "request": "Prewrite", "key": "a" });
    let ask = |request, key| json!({ "step": "send", "client": 2, "request": request, "key": key });
    let recovery = [
        timestamp(2),
        ask("CheckTxnStatus", "a"),
        ask("CheckSecondaryLocks", "b"),
        ask("CheckSecondaryLocks", "c"),
    ];
    let mut steps =
        vec![timestamp(1), timestamp(1), prewrite(1), json!({ "step": "wait", "ms": 30_000 })];
    steps.extend([timestamp(2), timestamp(2), prewrite(2)]);
    steps.extend([recovery.clone(), recovery].concat());
    steps.push(ask("ResolveLock", "c"));
    let clients = [client(&["a", "b", "c"]), client(&["a", "c"])];
    plan["kind"]["interleavings"]["episodes"] =
        json!([{ "regions": [0, 1, 0], "clients": clients, "steps": steps }]);
    fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
    let (code, said) = place.run(&format!("replay plan.json {programs}"));
    assert_eq!(code, Some(0), "{said}");
    // A second recovery would ask for the secondary locks again.
    assert!(said.contains("1 episode with 14 requests"), "{said}");
}
