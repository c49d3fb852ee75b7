//! The failures of transactions name a rule and mark its response; those of feeds show their evidence.

use super::{assert_one_example, explanations, step, stored, text, unwrapped};
use crate::place::Place;
use std::fs;

fn has_full_timestamp(summary: &str) -> bool {
    summary.split(|it: char| !it.is_ascii_digit()).any(|it| it.len() >= 18)
}

#[test]
fn different_defects_break_different_rules() {
    for (rule, flags) in [
        ("passed-lock", "read-skips-lock --workload bank --nemesis none --time 1"),
        (
            "write-conflict",
            "conflict-unchecked --workload counter --txn-mode optimistic --nemesis none --time 1",
        ),
        (
            "timestamps-went-back",
            "timestamps-go-back --workload append --nemesis kill-pd --nemesis-interval 1 --rate 20 --time 10 --fail-fast",
        ),
    ] {
        let place = Place::new();
        let summary = place
            .expect(&format!("simulate --stores 3 --concurrency 6 --seed 1 --defect {flags}"), 1);
        let it = &stored(&place)[0];
        assert_eq!(it["rule"]["name"], rule, "{summary}");
        assert!(unwrapped(&summary).contains(text(&it["rule"]["evidence"])), "{summary}");
        let wrong = it["wrong-transactions"].as_array().expect("transactions");
        assert_eq!(step(it, "first-wrong").expect("a step")["operation"], wrong[0]["operation"]);
        assert_eq!(place.expect("report --list", 0).matches("WRONG").count(), wrong.len());
        if rule == "timestamps-went-back" {
            assert!(
                it["store"].is_null() && text(&it["conclusion"]).contains("restarted"),
                "{summary}"
            );
        } else {
            assert!(!has_full_timestamp(&summary), "{summary}");
            assert_one_example(&place, summary);
        }
    }
}

#[test]
fn a_failure_lists_the_requests_of_its_key_or_says_that_they_were_dropped() {
    let place = Place::new();
    let flags = "--defect read-skips-lock --workload bank --nemesis none --time 1 --seed 1";
    let summary = place.expect(&format!("simulate --stores 3 --concurrency 6 {flags}"), 1);
    let it = &stored(&place)[0];
    let listed = it["requests"]["listed"].as_array().expect("requests");
    let position = |part: &str, action: &str| {
        let step = step(it, part).expect("a step");
        let found = listed.iter().position(|request| {
            (request["action"] == action && request["result"] == "ok")
                && request["client"] == step["client"]
                && text(&step["text"]).starts_with(text(&request["transaction"]))
        });
        found.expect(&summary)
    };
    assert!(position("conflict", "prewrite") < position("first-wrong", "read"), "{summary}");
    let read = |name: &str| fs::read_to_string(place.latest().join(name)).expect(name);
    let check = format!("check {}", place.latest().display());
    let details = place.expect(&format!("{check} --details"), 1);
    for output in [summary.clone(), details, read("bug-report.md"), read("report.html")] {
        assert!(
            output.contains("around the failure on") && output.contains("prewrite"),
            "{output}"
        );
    }

    let dropped = r#"{"version":1,"dropped-until-ns":9000000000}"#;
    fs::write(place.latest().join("requests.jsonl"), format!("{dropped}\n")).expect("written");
    let summary = unwrapped(&place.expect(&check, 1));
    assert!(summary.contains("the requests until 9.000 s were dropped"), "{summary}");
}

#[test]
fn a_feeds_failure_shows_the_write_the_subscription_and_the_resolved_timestamp() {
    const COMMIT: &str = r#"{"row":[1,{"kind":"commit","key":"txn-register:00000","start-ts":471426785681080321,"commit-ts":471426785707294722}]}"#;
    let feed = include_str!("../../crates/transactions/recorded/change-feed.jsonl");
    let history = include_str!("../../crates/transactions/recorded/history.jsonl");
    let place = Place::new();
    fs::create_dir(place.at("run")).expect("a directory");
    fs::write(place.at("run/history.jsonl"), history).expect("written");
    for (feed, wrong) in [
        (feed.replace(COMMIT, ""), "it got the resolved timestamp ts3: missed change"),
        (feed.replacen("\"1-0.", "\"other.", 1), "start ts1, commit ts2: wrong value"),
    ] {
        fs::write(place.at("run/change-feed.jsonl"), feed).expect("written");
        let summary = unwrapped(&place.expect("check run", 1));
        place.expect("report run", 0);
        let page = fs::read_to_string(place.at("run/report.html")).expect("a page");
        let write = "write 1-0, start ts1, commit ts2";
        for words in [write, "subscription 1 asked region 2", "it got a prewrite", wrong] {
            assert!(summary.contains(words) && page.contains(words), "{words}: {summary}");
        }
        assert!(!has_full_timestamp(&summary), "{summary}");
        let it = &explanations(&place.expect("check run --json", 1))[0];
        assert_eq!(it["timestamps"][2]["value"], "471426785707294722");
    }
}
