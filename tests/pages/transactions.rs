//! The section of a transaction anomaly, in a browser.

use super::{Browser, axe, look, make_run, reader::Reader, report};
use crate::place::Place;
use serde_json::json;

/// A key that would run a script if it were not escaped.
const KEY: &str = "</text><img src=x onerror=alert(1)>";

/// A read misses a write that was acknowledged before it began.
const HISTORY: &str = r#"{"format":"jepsen-tikv history","version":2}
{"index":0,"time":1000000,"process":0,"type":"invoke","f":"txn","key":null,"value":{"mode":"optimistic","isolation":"snapshot","steps":[["w","KEY","129 0-1"]]}}
{"index":1,"time":2000000,"process":0,"type":"ok","f":"txn","key":null,"value":{"mode":"optimistic","isolation":"snapshot","steps":[["w","KEY","129 0-1"]],"start_ts":463268945671258110,"commit_ts":463268945671258111}}
{"index":2,"time":3000000,"process":1,"type":"invoke","f":"txn","key":null,"value":{"mode":"optimistic","isolation":"snapshot","steps":[["r","KEY",null]]}}
{"index":3,"time":4000000,"process":1,"type":"ok","f":"txn","key":null,"value":{"mode":"optimistic","isolation":"snapshot","steps":[["r","KEY",null]],"start_ts":463268945671258112}}
"#;

#[test]
#[ignore = "needs Chromium and npm"]
fn an_anomaly_has_its_cycle_and_records_with_keys_as_text() {
    let runs = tempfile::tempdir().expect("a directory");
    let record = json!({"cf": "write", "type": "Put", "value": "129 0-1", "notes": [KEY],
        "start-ts": "463268945671258110", "commit-ts": "463268945671258111"});
    let records = json!({"key": KEY, "region": 8, "store": 1, "records": [record]});
    let run = make_run(runs.path(), "stale", "");
    std::fs::write(run.join("mvcc.jsonl"), format!("{records}\n")).expect("written");
    let page = report(runs.path(), "stale", &HISTORY.replace("KEY", KEY));
    let mut browser = Browser::start();
    look(&mut browser, &page, "transactions");
    axe::assert_accessible(&mut browser, "transactions");
    browser.evaluate("document.querySelector('[data-tab=findings]').click()");
    axe::assert_accessible(&mut browser, "findings");
    let mut texts = |selector: &str| {
        browser.evaluate(&format!(
            "[...document.querySelectorAll('{selector}')].map(it => it.textContent)"
        ))
    };
    assert_eq!(texts("img"), json!([]));
    let edges = texts("#step .edges a");
    let is_labelled =
        |at: usize, label: &str| edges[at].as_str().is_some_and(|it| it.contains(label));
    assert!(is_labelled(0, &format!("rw on {KEY}")) && is_labelled(1, "real time"), "{edges}");
    let cells = texts("tr.drawn td");
    assert_eq!([&cells[0], &cells[3], &cells[4]], ["463268945671258111", "129", "0-1"]);
}

/// One transaction writes `a`, `m` and `z`. Three later ones miss `m`: two in a read, and one in a
/// scan.
fn missed_commits() -> String {
    let writes = json!([["w", "a", "1"], ["w", "m", "1"], ["w", "z", "1"]]);
    let asked = json!([["r", "a", null], ["r", "m", null], ["r", "z", null]]);
    let read = json!([["r", "a", "1"], ["r", "m", null], ["r", "z", "1"]]);
    let scan = json!([["scan", "a", { "end": "zz", "limit": 10 }]]);
    let mut scanned = scan.clone();
    scanned[0][2]["pairs"] = json!([["a", "1"], ["z", "1"]]);
    let transactions =
        [(writes.clone(), writes), (asked.clone(), read.clone()), (asked, read), (scan, scanned)];
    let mut lines = vec![json!({ "format": "jepsen-tikv history", "version": 2 })];
    for (number, (request, response)) in transactions.into_iter().enumerate() {
        for (kind, steps) in [("invoke", request), ("ok", response)] {
            let mut value =
                json!({ "mode": "optimistic", "isolation": "snapshot", "steps": steps });
            if kind == "ok" {
                value["start_ts"] = (10 + 10 * number).into();
            }
            if kind == "ok" && number == 0 {
                value["commit_ts"] = 11.into();
            }
            let index = lines.len() - 1;
            lines.push(json!({ "index": index, "time": (index + 1) * 1_000_000, "process": number,
                "type": kind, "f": "txn", "key": null, "value": value }));
        }
    }
    lines.iter().map(|line| line.to_string() + "\n").collect()
}

#[test]
#[ignore = "needs Chromium and npm"]
fn each_marked_read_of_a_transaction_is_the_one_that_the_verdict_names() {
    let place = Place::new();
    std::fs::write(place.at("history.jsonl"), missed_commits()).expect("written");
    let verdict = place.command("check --json history.jsonl").output().expect("it runs").stdout;
    let mut reader = Reader::of(place, "history.jsonl");
    for number in 1..=3 {
        reader.sees("#step", &format!("Wrong response {number} of 3"));
        assert_eq!(reader.fact("Key"), "m", "wrong response {number}");
        reader.press("v");
    }
    reader.assert_marks_are_those_of(&serde_json::from_slice(&verdict).expect("JSON"));
}
