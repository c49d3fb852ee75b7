//! What a nightly run learns from the handshakes of a client program.

use crate::place::{BINARY, Place, end_by};
use nix::sys::signal::Signal;
use serde_json::Value;

#[test]
#[ignore = "long: runs real clusters"]
fn a_program_with_only_raw_operations_keeps_its_run_under_faults() {
    let place = Place::new();
    let mut nightly = place.command("nightly --target embedded --time-limit 30m");
    let program = format!("{BINARY} internal-client");
    let mut tester = place.spawn(nightly.args(["--client-command", &program]));
    let journal = || std::fs::read_to_string(place.at("nights/latest/journal.jsonl"));
    let has_begun = || journal().is_ok_and(|text| text.contains("self-test-1"));
    place.await_during(&mut tester, "the first step", has_begun);
    end_by(Signal::SIGTERM, &mut tester);

    let summary = std::fs::read(place.at("nights/latest/summary.json")).expect("a summary");
    let summary: Value = serde_json::from_slice(&summary).expect("JSON");
    let pending = summary["pending"].as_array().expect("a list").iter().filter_map(Value::as_str);
    let pending: Vec<&str> = pending.filter(|label| label.starts_with("client-")).collect();
    assert_eq!(pending, ["client-raw-faults.embedded"], "{}", place.said());
    let impossible = summary["impossible"].as_array().expect("a list");
    for (label, reason) in [
        ("client-transactions-faults.embedded", "transactions need version 2"),
        ("client-transactions.embedded", "transactions need version 2"),
        ("client-raw.embedded", "a scheduled mode"),
    ] {
        let listed = impossible.iter().find(|entry| entry["label"] == label).expect(label);
        assert!(listed["reason"].to_string().contains(reason), "{listed}");
    }
    assert_eq!(place.servers(), Vec::<String>::new());
}
