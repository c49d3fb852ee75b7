//! A store that loses all of its keys, and many scans that come back empty: every command still
//! shows each wrong scan, although a key keeps only a few of them.

use crate::place::{Place, outcome};
use std::{fmt::Write, fs::File};

const KEYS: usize = 300;
const SCANS: usize = 200;

fn history() -> String {
    let mut text = "{\"format\":\"jepsen-tikv history\",\"version\":2}\n".to_owned();
    let mut index = 0;
    let mut operation = |f: &str, key: &str, request: &str, response: &str| {
        for (kind, value) in [("invoke", request), ("ok", response)] {
            let head = format!(r#""index":{index},"time":{index},"process":0,"type":"{kind}""#);
            writeln!(text, r#"{{{head},"f":"{f}","key":{key},"value":{value}}}"#).expect("memory");
            index += 1;
        }
    };
    for key in 0..KEYS {
        operation("put", &format!("\"k{key:03}\""), "\"v\"", "\"v\"");
    }
    let scan = r#"{"start":"","end":null,"limit":9,"reverse":false,"key_only":false}"#;
    for _ in 0..SCANS {
        operation("scan", "null", scan, "[]");
    }
    text
}

#[test]
fn every_wrong_scan_is_marked_and_an_exported_key_stays_invalid() {
    let place = Place::new();
    std::fs::write(place.at("lost.jsonl"), history()).expect("written");
    let summary = place.expect("check lost.jsonl --proof proof.jsonl", 1);
    assert!(summary.contains("300 keys were missing"), "{summary}");
    let verified = place.expect("verify proof.jsonl lost.jsonl", 2);
    assert!(verified.contains("10 proved not linearizable"), "{verified}");

    for selection in ["", "--key k150"] {
        let listing = place.expect(&format!("report --list lost.jsonl {selection}"), 0);
        assert_eq!(listing.lines().filter(|line| line.contains("WRONG")).count(), SCANS);
    }

    let reads = |edn: &str| edn.lines().filter(|line| line.contains(":read")).count() / 2;
    assert_eq!(reads(&place.expect("export lost.jsonl --key k150", 0)), SCANS);
    place.expect("export lost.jsonl --out edn", 0);
    assert_eq!(reads(&std::fs::read_to_string(place.at("edn/150-k150.edn")).expect("a file")), 3);
    place.expect("check edn/150-k150.edn --initial :absent", 1);
}

#[test]
fn standard_input_is_exported_with_as_few_scans_as_a_file() {
    let place = Place::new();
    std::fs::write(place.at("lost.jsonl"), history()).expect("written");
    let input = File::open(place.at("lost.jsonl")).expect("a file");
    let (code, output) = outcome(place.command("export - --out edn").stdin(input));
    assert_eq!(code, Some(0), "{output}");
    let edn = std::fs::read_to_string(place.at("edn/150-k150.edn")).expect("a file");
    assert_eq!(edn.matches(":type :ok, :f :read").count(), 3);
}

#[test]
fn any_invalid_key_can_be_minimized() {
    let place = Place::new();
    std::fs::write(place.at("lost.jsonl"), history()).expect("written");
    for key in ["k020", "k250"] {
        let output = place.expect(&format!("minimize lost.jsonl --key {key} -o {key}.jsonl"), 1);
        assert!(output.contains("2 operations instead of"), "{output}");
        let summary = place.expect(&format!("check {key}.jsonl"), 1);
        assert!(summary.contains(key), "{summary}");
    }
}
