//! The releases' raw sequences, standard test, and requests in histories and verdicts.

use super::{
    WITH_RECORDS, WITH_REQUESTS,
    episodes::assert_same_verdict,
    fixture::{Fixture, documents},
    json_fields::assert_values_kept,
};
use serde_json::{Value, json};
use transactions::requests::{Header, Request, VERSION};

#[test]
fn old_plans_keep_their_raw_sequences_standard_test_and_strictness() {
    for release in WITH_REQUESTS {
        for (folder, file, part) in [
            ("sequences", "runs/latest/episode-1.json", "/interleave/sequences/0/steps/0"),
            ("standard", "runs/latest/plan.json", "/standard-test/count-during"),
            ("untested", "runs/latest/plan.json", "/strict"),
        ] {
            super::plans::assert_kept_with(&Fixture::of(release, folder), file, part);
        }
    }
}

#[test]
fn old_requests_get_the_same_results_and_a_report() {
    let results = |verdict: &Value| -> Vec<Value> {
        let requests = verdict["requests"].as_array().expect("requests").iter();
        requests.map(|it| json!([it["topic"], it["name"], it["result"]])).collect()
    };
    for release in WITH_REQUESTS {
        for (folder, result) in
            [("sequences", "failed"), ("standard", "passed"), ("untested", "not-tested")]
        {
            let (fixture, file) = (Fixture::of(release, folder), "runs/latest/verdict.json");
            let (old, code) = (results(&fixture.json(file)), fixture.recorded_code("run"));
            assert!(old.iter().any(|it| it[2] == result), "{folder}: {old:?}");
            let new = assert_same_verdict(&fixture, "runs/latest", code, &fixture.text(file));
            assert_eq!(results(&new), old, "{folder}");
            fixture.run("report runs/latest", 0);
        }
    }
}

#[test]
fn an_old_record_of_requests_is_read_whole() {
    for release in WITH_RECORDS {
        let lines = documents(&Fixture::of(release, "requests").text("runs/latest/requests.jsonl"));
        let header: Header = serde_json::from_value(lines[0].clone()).expect("a header");
        assert!(header.version <= VERSION && lines.len() > 100, "{release}");
        for line in &lines[1..] {
            let request: Request = serde_json::from_value(line.clone()).expect("a request");
            assert_values_kept(release, line, &json!(request));
        }
    }
}

#[test]
#[ignore = "long: runs a real cluster"]
fn an_old_raw_sequence_fails_again() {
    for release in WITH_REQUESTS {
        Fixture::of(release, "sequences").run("replay runs/latest/episode-1.json", 1);
    }
}
