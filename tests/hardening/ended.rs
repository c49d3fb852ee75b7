//! A process of the cluster ends though no fault killed it, or the run ends before its time. The
//! history, the judge and the report say so.

use super::tester::{end, judged};
use crate::{
    excerpt::unwrapped,
    place::{
        Place, end_by,
        tested::{await_assessment, is_tested},
    },
};
use nix::sys::signal::Signal;
use std::time::{Duration, Instant};

const UNKNOWN: i32 = 2;
const INTERRUPTED: i32 = 130;
/// The longest wait for a run that need not wait for its stores.
const PATIENCE: Duration = Duration::from_mins(1);

/// Runs a test in which the process whose command line has this word gets a signal once clients
/// work.
fn signalled(flags: &str, word: &str, signal: Signal, name: &str) {
    let place = Place::new();
    place.programs();
    let line =
        format!("test --time 4 --keys 50 --stores 3 --concurrency 4 --rate 20 --seed 3 {flags}");
    let mut tester = place.start(&line);
    place.await_output(&mut tester, "clients and faults");
    // The process may be down at the moment because of a fault.
    place.await_during(&mut tester, name, || place.signal_servers(word, signal) > 0);
    let ended = end(&place, tester);
    assert_eq!(ended.code, Some(UNKNOWN), "{}", ended.said);
    let verdict = place.verdict_json();
    assert_eq!(verdict["validity"], "unknown");
    let reported = &verdict["ended-by-themselves"][0];
    // A real store is named for the id that PD gave it.
    let called = reported["process"].as_str().expect("a name");
    assert_eq!(reported["log"], format!("logs/{called}.log"));
    let log = |name: &str| place.path().join(format!("runs/latest/logs/{name}.log")).canonicalize();
    assert_eq!(log(name).expect("the first name"), log(called).expect("the store's name"));
    assert!(
        called == name || name.starts_with("tikv-") && called.starts_with("store-"),
        "{called}"
    );
    let status = format!("signal: {} ({signal})", signal as i32);
    let sentence = format!("{called} exited unexpectedly ({status}");
    let is_reason =
        |line: &str| line.strip_prefix("why?     ").is_some_and(|it| it.starts_with(&sentence));
    assert!(ended.said.lines().any(is_reason), "{}", ended.said);
    let latest = place.latest();
    assert!(judged(&latest, UNKNOWN).contains(&sentence));
    let report = std::fs::read_to_string(latest.join("report.html")).expect("a report");
    assert!(report.contains(&sentence), "{name}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_store_that_somebody_kills_is_a_reason() {
    signalled("--nemesis none", "/data/store-2", Signal::SIGKILL, "store-2");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_store_that_aborts_is_not_told_as_killed_by_the_faults_that_kill() {
    let flags = "--nemesis kill-all --nemesis-interval 1 --pause-ms-min 200 --pause-ms-max 400";
    signalled(flags, "/data/store-1", Signal::SIGABRT, "store-1");
}

#[test]
#[ignore = "long: runs real clusters"]
fn pd_and_stores_of_real_binaries_are_watched_too() {
    let flags =
        "--nemesis none --target binaries --tikv-server ./tikv-server --pd-server ./pd-server";
    signalled(flags, "/data/tikv-3", Signal::SIGABRT, "tikv-3");
    signalled(flags, "/data/pd1", Signal::SIGKILL, "pd1");
}

/// Without PD no killed store comes back: the run does not wait for each of them.
#[test]
#[ignore = "long: runs real clusters"]
fn pd_that_somebody_kills_while_stores_are_down_is_the_reason() {
    let place = Place::new();
    let line = "test --nemesis kill-all --nemesis-interval 1 --pause-ms-min 4000 --pause-ms-max 5000 --time 8 --keys 50 \
                --stores 3 --concurrency 4 --rate 20 --seed 3";
    let mut tester = place.start(line);
    place.await_output(&mut tester, "killed stores 1–3");
    let begun = Instant::now();
    assert_eq!(place.signal_servers("internal-pd", Signal::SIGKILL), 1);
    let ended = end(&place, tester);
    assert_eq!(ended.code, Some(UNKNOWN), "{}", ended.said);
    assert!(begun.elapsed() < PATIENCE, "a store was waited for in vain: {}", ended.said);
    assert!(ended.said.contains("pd1 is not running, and stores need it"), "{}", ended.said);
    assert_eq!(place.verdict_json()["ended-by-themselves"][0]["process"], "pd1");
}

/// Flags of a run whose load lasts longer than the time until the signal.
const LONG_LOAD: &str = "test --nemesis none --time 8 --keys 200000 --stores 3 --seed 3";

#[test]
#[ignore = "long: runs real clusters"]
fn pd_that_somebody_kills_while_keys_are_loaded_is_the_reason() {
    let place = Place::new();
    let mut tester = place.start(LONG_LOAD);
    place.await_output(&mut tester, "loading the keys");
    let begun = Instant::now();
    assert_eq!(place.signal_servers("internal-pd", Signal::SIGKILL), 1);
    let ended = end(&place, tester);
    assert_eq!(ended.code, Some(UNKNOWN), "{}", ended.said);
    assert!(begun.elapsed() < PATIENCE * 2, "the load goes on without need");
    let flat = unwrapped(&ended.said);
    for words in [
        "why? pd1 exited unexpectedly (signal: 9 (SIGKILL))",
        "logs/pd1.log ends with: ",
        ", before the keys were loaded",
    ] {
        assert!(flat.contains(words), "{words}: {}", ended.said);
    }
    assert!(!ended.said.contains("disk"), "{}", ended.said);
    let verdict = place.verdict_json();
    assert_eq!(verdict["ended-early"]["why"], "not-loaded");
    assert_eq!(verdict["ended-by-themselves"][0]["process"], "pd1");
    let said = judged(&place.latest(), UNKNOWN);
    assert!(said.contains("pd1 exited unexpectedly"), "{said}");
}

/// Runs a test in which the process whose command line has this word is stopped by somebody once
/// clients work, and never resumed.
fn paused(word: &str, name: &str) {
    let place = Place::new();
    let line =
        "test --nemesis none --time 5 --keys 50 --stores 3 --concurrency 4 --rate 20 --seed 3";
    let mut tester = place.start(line);
    place.await_output(&mut tester, "clients and faults");
    assert_eq!(place.signal_servers(word, Signal::SIGSTOP), 1);
    let ended = end(&place, tester);
    assert_eq!(ended.code, Some(UNKNOWN), "{}", ended.said);
    let verdict = place.verdict_json();
    assert_eq!(verdict["not-whole"]["stopped"], serde_json::json!([name]), "{}", ended.said);
    let sentence = format!("; {name} is paused by a signal that the nemesis did not send");
    let reasons = verdict["reasons"].to_string();
    assert!(reasons.contains("after the faults ") && reasons.contains(&sentence), "{reasons}");
    let latest = place.latest();
    assert!(unwrapped(&judged(&latest, UNKNOWN)).contains(&sentence));
    assert!(
        unwrapped(&ended.said).contains(&format!("find out what paused {name}")),
        "{}",
        ended.said
    );
    let report = std::fs::read_to_string(latest.join("report.html")).expect("a report");
    assert!(report.contains(&sentence), "{name}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn pd_that_hangs_is_a_reason() {
    paused("internal-pd", "pd1");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_store_that_hangs_is_a_reason() {
    paused("/data/store-2", "store-2");
}

#[test]
#[ignore = "long: runs real clusters"]
fn an_interrupted_run_says_how_much_of_it_there_was() {
    let place = Place::new();
    let line =
        "test --nemesis none --time 60 --keys 50 --stores 3 --concurrency 4 --rate 20 --seed 3";
    let mut tester = place.start(line);
    place.await_output(&mut tester, "clients and faults");
    assert_eq!(await_assessment(&place.latest(), &mut tester, is_tested), Ok(()));
    end_by(Signal::SIGINT, &mut tester);
    let ended = end(&place, tester);
    let at = ended.said.find("ended early: ").unwrap_or_else(|| panic!("{}", ended.said));
    let words = ended.said[at..].split_whitespace().take(6).collect::<Vec<_>>().join(" ");
    assert!(words.ends_with(" of 60 s"), "{words}");
    let early = place.verdict_json()["ended-early"].clone();
    assert_eq!((&early["of-ms"], &early["why"]), (&60_000.into(), &"interrupted".into()));
    assert_eq!(place.apart_from_interruption(ended.code), Some(0), "{}", ended.said);
    assert!(judged(&place.latest(), 2).contains(" of 60 s"));
}

#[test]
#[ignore = "long: runs real clusters"]
fn what_an_interrupted_search_did_is_said() {
    let place = Place::new();
    let line = "fuzz --simulate --seed 1 --runs 1000 --time-max 5";
    let mut tester = place.start(line);
    place.await_output(&mut tester, ": valid\n");
    end_by(Signal::SIGINT, &mut tester);
    let ended = end(&place, tester);
    assert_eq!(ended.code, Some(INTERRUPTED), "{}", ended.said);
    let last = ended.said.lines().last().unwrap_or_default();
    assert!(last.contains("interrupted after ") && last.contains(" of 1000 plans: "), "{last}");
    assert!(last.contains(" valid"), "{last}");

    let draw =
        "plan draw --workload register --keys 3 --seed 1 --nemesis none --time 20 --rate 100";
    let plan = place.command(draw).output().expect("it runs").stdout;
    std::fs::write(place.path().join("plan.json"), plan).expect("written");
    let line = "replay plan.json --simulate --times 1000";
    let mut tester = place.start(line);
    place.await_output(&mut tester, "   1: ");
    end_by(Signal::SIGINT, &mut tester);
    let ended = end(&place, tester);
    assert_eq!(ended.code, Some(INTERRUPTED), "{}", ended.said);
    let last = ended.said.lines().last().unwrap_or_default();
    assert!(last.contains("interrupted after ") && last.contains(" of 1000 times: "), "{last}");
}
