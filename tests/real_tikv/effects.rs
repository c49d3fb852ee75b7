//! The effects that a case must have had.
//!
//! In: a case, its plan and its run directory. Out: every expectation that was not met, so that one
//! run shows them all.

use super::case::Case;
use plan::{
    Plan,
    config::{Lie, OperationName, ReplicaRead, WorkloadConfig, WorkloadName},
};
use serde_json::{Value, json};
use std::{collections::BTreeSet, fs, path::Path};

/// PD can fail to open its region storage after a power failure (docs/track-record.md).
const KNOWN_PD_CRASH: &str = "ErrLevelDBOpen";

/// The expectations that a run did not meet.
pub fn unmet(case: &Case, plan: &Plan, run: &Path, code: Option<i32>) -> Vec<String> {
    let Ok(verdict) = fs::read(run.join("verdict.json")) else {
        return vec![format!("exit code {code:?} without a verdict")];
    };
    let verdict: Value = serde_json::from_slice(&verdict).expect("JSON");
    let workload = &plan.config.workload;
    let mut unmet = of_faults(case, &verdict);
    unmet.extend(of_modes(workload, &verdict));
    let lies = workload.lie.is_some_and(|lie| Lie::LIES.contains(&lie));
    let expected = match (lies, has_only_known_crashes(case, &verdict)) {
        (true, _) => (Some(1), Some("invalid")),
        (false, true) => (Some(3), Some("valid")),
        (false, false) => (Some(0), Some("valid")),
    };
    let found = (code, verdict["checked"]["validity"].as_str());
    if found != expected {
        unmet.push(format!("expected {expected:?}, found {found:?}: {}", verdict["reasons"]));
    }
    if !lies {
        unmet.extend(of_workload(workload, &verdict));
    }
    if workload.name == WorkloadName::Table {
        unmet.extend(missing_steps(run).into_iter().map(|it| format!("no {it} was committed")));
    }
    unmet
}

/// The steps of the workload `table`, as a history spells them, that no committed transaction has.
fn missing_steps(run: &Path) -> BTreeSet<&'static str> {
    let mut missing = BTreeSet::from([
        r#"["r","#,
        r#"["r-locked","#,
        r#"["w","#,
        r#"["w-unlocked","#,
        r#"["delete","#,
        r#"["insert","#,
        r#"["assert-absent","#,
        r#"["lock","#,
        r#"["scan","#,
        r#""reverse":true"#,
        r#""latest""#,
    ]);
    let history = fs::read_to_string(run.join("history.jsonl")).expect("a history");
    let events = history.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    for event in events.filter(|event| event["type"] == "ok" && event["f"] == "txn") {
        let transaction = event.to_string();
        missing.retain(|step| !transaction.contains(step));
    }
    missing
}

/// The operations that `--operations` names.
pub fn requested_operations(workload: &WorkloadConfig) -> Vec<OperationName> {
    let weights = json!(workload.operations);
    OperationName::ALL.into_iter().filter(|it| is_positive(&weights[it.name()])).collect()
}

fn of_faults(case: &Case, verdict: &Value) -> Vec<String> {
    let mut unmet = Vec::new();
    for (index, (kind, _, effect)) in case.faults.iter().enumerate() {
        let fault =
            list(&verdict["faults"]).find(|it| it["fault"] == index).unwrap_or(&Value::Null);
        let found = format!("{}; {}", steps(fault), fault["effects"]);
        if fault["confirmed"] != true || list(&fault["errors"]).count() > 0 {
            unmet.push(format!("fault {index}, {kind}, is not confirmed: {fault}"));
        } else if !found.contains(effect) {
            unmet.push(format!("fault {index}, {kind}, lacks {effect:?}: {found}"));
        }
    }
    unmet
}

/// The steps of a fault with the number of stores of each: `pause 2, resume 2`.
fn steps(fault: &Value) -> String {
    let step = |it: &Value| format!("{} {}", text(&it["f"]), list(&it["stores"]).count());
    list(&fault["steps"]).map(step).collect::<Vec<_>>().join(", ")
}

fn of_modes(workload: &WorkloadConfig, verdict: &Value) -> Vec<String> {
    let modes = [
        ("--lie", workload.lie.is_some()),
        ("--replica-read", workload.replica_read != ReplicaRead::Leader),
        ("--read-staleness", workload.transactions.read_staleness_ms > 0),
        ("--txn-features", !workload.transactions.features.is_empty()),
        ("--gc", workload.transactions.gc),
    ];
    let took_effect = |flag| {
        list(&verdict["modes"])
            .any(|it| text(&it["name"]).starts_with(flag) && is_positive(&it["times"]))
    };
    let missing = modes.into_iter().filter(|(flag, requested)| *requested && !took_effect(*flag));
    missing.map(|(flag, _)| format!("{flag} had no effect: {}", verdict["modes"])).collect()
}

fn of_workload(workload: &WorkloadConfig, verdict: &Value) -> Vec<String> {
    let mut unmet = Vec::new();
    if workload.name.is_transactional() {
        let seen = &verdict["transactions"];
        let is_checked = seen["promise"].is_null() || is_positive(&seen["promise"]["looks"]);
        if !(is_positive(&seen["writers"]) && is_checked && seen["unread"] == 0) {
            unmet.push(format!("transactions were not committed and read back: {seen}"));
        }
        return unmet;
    }
    for operation in [vec![OperationName::Get], requested_operations(workload)].concat() {
        // A history records a put with a TTL as a put.
        let name = operation.name().trim_end_matches("-ttl");
        if !is_positive(&verdict["operations"][name]["ok"]) {
            unmet.push(format!("no {name} succeeded: {}", verdict["operations"]));
        }
    }
    let counts = &verdict["key-counts"];
    // Keys with a TTL may expire between the two counts.
    let grew = |before: u64| workload.has_ttl() || counts["after"] == before + 1;
    if !counts["before"].as_u64().is_some_and(grew) {
        unmet.push(format!("the final put did not add one key: {counts}"));
    }
    unmet
}

fn has_only_known_crashes(case: &Case, verdict: &Value) -> bool {
    let crashes = || list(&verdict["crashes"]);
    case.faults.iter().any(|(kind, ..)| *kind == "power-failure")
        && crashes().count() > 0
        && crashes().all(|crash| text(&crash["message"]).contains(KNOWN_PD_CRASH))
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn is_positive(value: &Value) -> bool {
    value.as_u64().is_some_and(|number| number > 0)
}
