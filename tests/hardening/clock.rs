//! The wall clock of the whole run, tester and cluster, is set back and forth. Measured times come
//! from another clock.

use super::tester::{end, judged};
use crate::place::{
    BINARY, Place, await_history_time, end_by,
    tested::{await_assessment, is_tested},
};
use cluster::process_clock::Bend;
use nix::sys::signal::Signal;
use std::{path::Path, process::Command, time::Duration};
use targets::faults::clocks::Preloaded;

const TROUBLE: i32 = 74;
const HOUR_MS: i64 = 3_600_000;

/// Returns a command of the tester that uses this clock, as do the processes that it starts.
fn command_with(place: &Place, clock: &Preloaded, line: &str) -> Command {
    let words = clock.command();
    let mut command = place.wrapper(&words[0]);
    command.args(&words[1..]).arg(BINARY).args(line.split(' '));
    command
}

fn set(clock: &Preloaded, wall_offset_ms: i64) {
    clock.set(Bend { drift_ppm: 0, wall_offset_ms }).expect("set");
}

/// Returns the largest jump of the wall clock between two samples of the cluster, milliseconds.
fn jump_max_ms(run: &Path) -> i64 {
    let text = std::fs::read_to_string(run.join("cluster-samples.jsonl")).expect("looks");
    let lines = text.lines().filter_map(|line| serde_json::from_str(line).ok());
    let at: Vec<i64> = lines.filter_map(|look: serde_json::Value| look["at_ms"].as_i64()).collect();
    at.windows(2).map(|two| (two[1] - two[0]).abs()).max().unwrap_or_default()
}

#[test]
#[ignore = "long: runs the tester with an altered clock"]
#[expect(clippy::disallowed_methods, reason = "the offset is relative to the wall clock")]
fn a_wall_clock_before_1970_ends_no_process_by_a_signal() {
    let clock = Preloaded::new().expect("memory");
    let place = Place::new();
    set(&clock, -jiff::Timestamp::now().as_millisecond() - 5_000 * HOUR_MS);
    let run = |line: &str| end(&place, place.spawn(&mut command_with(&place, &clock, line)));
    for line in [
        "test --nemesis none --time 2 --keys 5 --stores 1 --replicas 1",
        "cluster up --kv 1 -d --without-monitor",
        "serve . --port 0",
    ] {
        let ended = run(line);
        assert_eq!(ended.code, Some(TROUBLE), "{line}: {}", ended.said);
        let last = ended.said.lines().last().unwrap_or_default();
        assert!(
            last.contains("is set to a time before 1970: correct it"),
            "{line}: {}",
            ended.said
        );
    }
    // Commands that start no store and serve nothing work with this clock.
    let ended = run("simulate --nemesis none --time 2 --keys 5 --stores 3 --seed 3");
    assert_eq!(ended.code, Some(0), "{}", ended.said);
    let ended = run("report runs/latest");
    assert_eq!(ended.code, Some(0), "{}", ended.said);
}

#[test]
#[ignore = "long: runs the tester with an altered clock"]
fn a_wall_clock_that_steps_by_hours_changes_nothing() {
    let clock = Preloaded::new().expect("memory");
    let place = Place::new();
    let arguments = "test --workload register --nemesis pause-one,kill-one --nemesis-interval 1 --time 600 --rate 30 --concurrency 4 --keys 50 --stores 3 --seed 3";
    let mut tester = place.spawn(&mut command_with(&place, &clock, arguments));
    place.await_output(&mut tester, "clients and faults");
    for hours in [1, -1, 2, 0, -24, 1] {
        await_history_time(&place.latest(), Duration::from_millis(1_500));
        set(&clock, hours * HOUR_MS);
    }
    assert_eq!(await_assessment(&place.latest(), &mut tester, is_tested), Ok(()));
    end_by(Signal::SIGINT, &mut tester);
    let ended = end(&place, tester);
    let run = std::fs::canonicalize(place.latest()).expect("a run");
    assert!(jump_max_ms(&run) > HOUR_MS / 2, "the clock was never set: {}", ended.said);
    assert_eq!(place.apart_from_interruption(ended.code), Some(0), "{}", ended.said);
    judged(&run, 2);
    let history = std::fs::read_to_string(run.join("history.jsonl")).expect("a history");
    let last = history.lines().next_back().expect("an event");
    let last: serde_json::Value = serde_json::from_str(last).expect("JSON");
    let last_ms = last["time"].as_i64().expect("a time") / 1_000_000;
    assert!(last_ms < HOUR_MS / 2, "the run lasted {last_ms} ms, it believes");
}
