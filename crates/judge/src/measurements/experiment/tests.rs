//! Tests of experiments: their events, and the findings from them.

use super::*;
use evidence::{Header, Record, records::tester::Suspension};
use histories::{Answer, Event, Operation, Outcome, Process, What};
use serde_json::{Value, json};

const MS: u64 = 1_000_000;

fn config(name: ScenarioName, wait: bool) -> ScenarioConfig {
    ScenarioConfig {
        name,
        window_ms: 1_000,
        wait,
        gap_max_ms: 500,
        ops_back_percent: 80,
        patience_ms: 60_000,
    }
}

fn header(config: &ScenarioConfig) -> Header {
    let fields = json!({
        "scenario": config, "keys": 2,
        "key-count": { "start": "k", "end": "l", "one-more": "kz" },
    });
    let serde_json::Value::Object(fields) = fields else { panic!("an object") };
    Header::read(&histories::Header { fields })
}

fn event(time_ms: u64, process: Process, what: What) -> Event {
    Event { index: 0, time_ns: time_ms * MS, process, what, error: None, attempts: vec![] }
}

fn fault(time_ms: u64, f: &str, invoked: bool, value: Value) -> Event {
    let step = FaultEvent::read(f, value);
    let what = if invoked { What::FaultInvoke(step) } else { What::FaultComplete(step) };
    event(time_ms, Process::Nemesis, what)
}

/// A success that takes a millisecond.
fn read(end_ms: u64) -> [Event; 2] {
    let operation = Operation::Get { key: b"k0".to_vec() };
    let done = What::Complete(operation.clone(), Outcome::Ok(Answer::Got(None)));
    [
        event(end_ms - 1, Process::Client(1), What::Invoke(operation)),
        event(end_ms, Process::Client(1), done),
    ]
}

fn scan(time_ms: u64, keys: &[&str]) -> [Event; 2] {
    let operation = Operation::Scan {
        start: b"k".to_vec(),
        end: Some(b"l".to_vec()),
        limit: 5_000,
        reverse: false,
        key_only: false,
    };
    let pairs = keys.iter().map(|key| (key.as_bytes().to_vec(), b"v".to_vec())).collect();
    let done = What::Complete(operation.clone(), Outcome::Ok(Answer::Scanned(pairs)));
    [
        event(time_ms, Process::Client(2), What::Invoke(operation)),
        event(time_ms, Process::Client(2), done),
    ]
}

fn put(time_ms: u64) -> [Event; 2] {
    let operation = Operation::Put { key: b"kz".to_vec(), value: b"v".to_vec(), ttl_s: None };
    let done = What::Complete(operation.clone(), Outcome::Ok(Answer::Done));
    [
        event(time_ms, Process::Client(2), What::Invoke(operation)),
        event(time_ms, Process::Client(2), done),
    ]
}

fn judged(config: &ScenarioConfig, mut events: Vec<Event>) -> Vec<ExperimentResult> {
    events.sort_by_key(|event| event.time_ns);
    let mut finder = ExperimentFinder::of(&header(config)).expect("a scenario");
    let mut traffic = Traffic::default();
    for event in &events {
        finder.observe(event.borrowed());
        traffic.observe(event.borrowed());
    }
    finder.finish(&traffic.finish())
}

fn worst(findings: &[ExperimentResult]) -> Weight {
    let order = [Weight::Invalid, Weight::Stuck, Weight::Unknown, Weight::Note];
    let is = |weight: &Weight| findings.iter().any(|finding| finding.weight == *weight);
    order.into_iter().find(is).unwrap_or(Weight::Good)
}

fn said(findings: &[ExperimentResult]) -> String {
    let lines = findings.iter().map(|it| format!("{:?}: {}", it.weight, it.said));
    lines.collect::<Vec<_>>().join("\n")
}

/// One store paused from 2 s to 6 s; another leads after a second and a half; reads every
/// `before_ms`, then `after_ms`.
fn one_store(before_ms: u64, after_ms: u64) -> Vec<Event> {
    let mut events: Vec<Event> = Vec::new();
    events.extend((1_000..2_000).step_by(before_ms as usize).flat_map(read));
    events.extend((4_000..5_000).step_by(after_ms as usize).flat_map(read));
    events.push(fault(
        2_000,
        "pause",
        true,
        json!({ "fault": 0, "stores": [{ "id": 4, "role": "leader" }] }),
    ));
    events.push(fault(
        2_010,
        "pause",
        false,
        json!({ "fault": 0, "stores": [{ "id": 4, "state": "stopped" }] }),
    ));
    let moved =
        json!({ "fault": 0, "regions": [{ "region": 2, "leader_before": 4, "leader_after": 1 }] });
    events.push(fault(3_500, "leader-moved", false, moved));
    let windows = json!({ "windows-ns": { "before": [1_000 * MS, 2_000 * MS - 1], "moved": [4_000 * MS, 5_000 * MS - 1] },
        "tester-late-ns": 0 });
    events.push(fault(6_000, "resume", true, json!({ "fault": 0, "scene": windows })));
    events
}

/// Two stores paused from 2 s to 4 s, with reads at these times, and the keys counted at 3 s.
fn two_stores(reads_ms: &[u64], after: &[&str], late_ms: u64, waited: bool) -> Vec<Event> {
    let mut events: Vec<Event> = reads_ms.iter().copied().flat_map(read).collect();
    events.push(fault(
        500,
        "max-replicas",
        false,
        json!({ "fault": 0, "to": 5, "waited": waited }),
    ));
    let whom = json!([{ "id": 2, "role": "follower" }, { "id": 3, "role": "follower" }]);
    events.push(fault(2_000, "pause", true, json!({ "fault": 1, "stores": whom })));
    let seen = json!([{ "id": 2, "state": "stopped" }, { "id": 3, "state": "stopped" }]);
    events.push(fault(2_010, "pause", false, json!({ "fault": 1, "stores": seen })));
    events.extend(scan(3_000, &["k0", "k1"]));
    events.extend(put(3_001));
    events.extend(scan(3_002, after));
    let experiment = json!({ "tester-late-ns": late_ms * MS });
    events.push(fault(4_000, "resume", true, json!({ "fault": 1, "scene": experiment })));
    // No fault from 5 s to 7 s; reads every 10 ms.
    events.extend((4_110..7_000).step_by(10).flat_map(read));
    let quiet = json!({ "window-ns": [5_000 * MS, 7_000 * MS] });
    events.push(fault(7_000, "quiet", false, quiet));
    events.push(fault(
        7_100,
        "max-replicas",
        false,
        json!({ "fault": 2, "to": 3, "waited": true }),
    ));
    events
}

/// A run in which the second count lacks the extra key.
pub(crate) fn failed() -> crate::Verdict {
    let mut events = two_stores(&[2_500], &["k0", "k1"], 0, true);
    events.sort_by_key(|event| event.time_ns);
    let (file, header) = (
        tempfile::NamedTempFile::new().expect("a file"),
        header(&config(ScenarioName::TwoStores, true)),
    );
    let mut writer = histories::jsonl::Writer::new(&file, &header.to_stored()).expect("a header");
    for (event, index) in events.into_iter().zip(0..) {
        writer.write(&Event { index, ..event }).expect("written");
    }
    writer.finish().expect("written");
    crate::check_history(file.path(), &crate::Judging::default()).expect("well formed")
}

#[test]
fn one_store_as_it_should_be() {
    let findings = judged(&config(ScenarioName::OneStore, true), one_store(10, 11));
    let said = said(&findings);
    assert_eq!(worst(&findings), Weight::Good, "{said}");
    assert!(said.contains("store-4 (leader) confirmed paused, resumed after 4.0 s"), "{said}");
    assert!(said.contains("region 2 moved from store-4 to store-1, 1.5 s after"), "{said}");
    assert!(said.contains("without a success while it was paused: 2.0 s"), "{said}");
    assert!(said.contains("99 operations per second before, 90 with"), "{said}");
}

#[test]
fn slower_is_stuck_unless_the_machine_stays_slow_and_no_leader_is_unknown() {
    let config = config(ScenarioName::OneStore, true);
    let slower = judged(&config, one_store(10, 20));
    assert_eq!(worst(&slower), Weight::Stuck, "{}", said(&slower));
    let found: Vec<_> =
        slower.iter().filter_map(crate::checks::guarantees::scenario::finding).collect();
    assert_eq!(findings::verdict(&found), findings::RunVerdict::Stuck);
    for (every_ms, weight) in [(10, Weight::Stuck), (18, Weight::Unknown)] {
        let mut events = one_store(10, 20);
        events.extend((20_005..21_000).step_by(every_ms).flat_map(read));
        let window = json!({ "window-ns": [20_000 * MS, 21_000 * MS] });
        events.extend([true, false].map(|invoked| fault(21_000, "quiet", invoked, window.clone())));
        assert_eq!(worst(&judged(&config, events)), weight, "then one success in {every_ms} ms");
    }
    let mut events = one_store(10, 10);
    events.retain(
        |event| !matches!(&event.what, What::FaultComplete(fault) if fault.step == FaultStep::LeaderMoved),
    );
    assert_eq!(worst(&judged(&config, events)), Weight::Unknown);
    assert_eq!(worst(&judged(&config, vec![])), Weight::Unknown, "nothing was paused");
}

#[test]
fn two_stores_as_it_should_be() {
    let config = config(ScenarioName::TwoStores, true);
    let reads = [1_900, 2_300, 2_700, 3_100, 3_500, 3_900, 4_100];
    let findings = judged(&config, two_stores(&reads, &["k0", "k1", "kz"], 0, true));
    let said = said(&findings);
    assert_eq!(worst(&findings), Weight::Good, "{said}");
    assert!(said.contains("2 keys, one put, 3 keys while both were paused"), "{said}");
    assert!(said.contains(": 400 ms (bound 500 ms"), "{said}");
}

#[test]
fn a_gap_is_held_against_the_bound_unless_the_tester_slept_or_it_raced() {
    let reads = [1_900, 2_300, 3_500, 3_900, 4_100];
    let after = ["k0", "k1", "kz"];
    let waits = config(ScenarioName::TwoStores, true);
    // The scans succeed at 3 s, so the gap is 700 ms.
    assert_eq!(worst(&judged(&waits, two_stores(&reads, &after, 0, true))), Weight::Invalid);
    assert_eq!(worst(&judged(&waits, two_stores(&reads, &after, 300, true))), Weight::Unknown);
    let unwatched = |mut events: Vec<Event>| {
        events
            .retain(|event| !matches!(&event.what, What::FaultComplete(fault) if fault.step == FaultStep::Quiet));
        events
    };
    let (slow, none) = (
        two_stores(&reads, &after, 0, true).into_iter().filter(|event| {
            // The clients have gaps of 200 ms without a fault too.
            event.time_ns < 5_000 * MS
                || event.process != Process::Client(1)
                || event.time_ns % (200 * MS) < 2 * MS
        }),
        unwatched(two_stores(&reads, &after, 0, true)),
    );
    assert_eq!(worst(&judged(&waits, slow.collect())), Weight::Unknown);
    assert_eq!(worst(&judged(&waits, none)), Weight::Unknown);
    let races = config(ScenarioName::TwoStores, false);
    assert_eq!(worst(&judged(&races, two_stores(&reads, &after, 0, false))), Weight::Note);
}

#[test]
fn a_count_that_is_not_one_more_is_not_good() {
    let config = config(ScenarioName::TwoStores, true);
    let reads = [1_900, 2_300, 2_700, 3_100, 3_500, 3_900, 4_100];
    let findings = judged(&config, two_stores(&reads, &["k0", "kz"], 0, true));
    assert_eq!(worst(&findings), Weight::Unknown, "{}", said(&findings));
}

/// Replaces the operations of a period by a suspension of the tester.
fn suspended(mut events: Vec<Event>, from_ms: u64, to_ms: u64) -> Vec<Event> {
    events.retain(|it| !(from_ms * MS..to_ms * MS).contains(&it.time_ns));
    let suspension = Suspension { begin_ns: from_ms * MS }.events();
    events.extend(suspension.map(|it| event(to_ms, Process::Nemesis, it)));
    events
}

#[test]
fn a_suspension_does_not_lower_the_throughput() {
    let events = suspended(one_store(10, 10), 4_205, 4_805);
    let findings = judged(&config(ScenarioName::OneStore, true), events);
    assert_eq!(worst(&findings), Weight::Good, "{}", said(&findings));
}

#[test]
fn a_suspension_is_no_baseline_for_a_gap() {
    let config = config(ScenarioName::TwoStores, true);
    let events = two_stores(&[1_900, 4_100], &["k0", "k1", "kz"], 0, true);
    assert_eq!(worst(&judged(&config, events.clone())), Weight::Invalid);
    assert_eq!(worst(&judged(&config, suspended(events, 5_105, 6_905))), Weight::Unknown);
}
