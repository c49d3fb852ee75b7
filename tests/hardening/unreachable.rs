//! PD or every store is gone for the whole time of the clients. The verdict is unknown, never
//! valid, and comes soon.

use super::tester::{end, jepsen_tikv, judged};
use crate::place::{Place, judgement};
use judge::Verdict;
use nix::sys::signal::Signal;

const UNKNOWN: i32 = 2;

/// Starts a run without faults, and kills the processes with this word in their command line once
/// the keys are loaded.
fn without(word: &str, processes: &[&str]) -> (Verdict, String) {
    let place = Place::new();
    let arguments = "test --nemesis none --time 4 --rate 20 --keys 50 --stores 3 --seed 3";
    let mut tester = place.start(arguments);
    place.await_output(&mut tester, "clients and faults");
    assert_eq!(place.signal_servers(word, Signal::SIGKILL), processes.len());
    let ended = end(&place, tester);
    assert_eq!(ended.code, Some(UNKNOWN), "{}", ended.said);
    let verdict = place.verdict_json();
    let exits = verdict["ended-by-themselves"].as_array().expect("exits");
    assert!(exits.iter().all(|it| it["diagnosis"]["kind"] == "machine"), "{exits:?}");
    let mut exited: Vec<&str> = exits.iter().filter_map(|it| it["process"].as_str()).collect();
    exited.sort_unstable();
    assert_eq!(exited, processes);
    judged(&place.latest(), UNKNOWN);
    (judgement(&place.latest()), ended.said)
}

/// Asserts that a run had too few successful operations.
#[track_caller]
fn assert_too_few_succeeded(judgement: &Verdict) {
    let is_reason = |reason: &String| reason.starts_with("vacuous: only ");
    assert!(
        judgement.has_gap() && judgement.reasons.iter().any(is_reason),
        "{:?}",
        judgement.reasons
    );
}

#[test]
#[ignore = "long: runs real clusters"]
fn without_pd_a_run_is_unknown_and_says_that_pd_ended() {
    let (judgement, said) = without("internal-pd", &["pd1"]);
    assert!(said.contains("why?     pd1 exited unexpectedly"), "{said}");
    assert!(judgement.has_gap() && judgement.reports.key_counts.after.is_none(), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn without_stores_a_run_is_unknown_and_says_which_ended() {
    let (judgement, _) = without("internal-store", &["store-1", "store-2", "store-3"]);
    assert_too_few_succeeded(&judgement);
}

#[test]
#[ignore = "long: a large simulation"]
fn in_virtual_time_they_come_back_and_that_is_no_more_valid() {
    for nemesis in ["kill-all", "kill-pd"] {
        let place = Place::new();
        let line = format!(
            "simulate --workload register --nemesis {nemesis} --nemesis-interval 0 --pause-ms-min 60000 \
             --pause-ms-max 60000 --time 20 --keys 50 --stores 3 --seed 3"
        );
        let ended = jepsen_tikv(&place, &line);
        assert_eq!(ended.code, Some(UNKNOWN), "{nemesis}: {}", ended.said);
        assert_too_few_succeeded(&judgement(&place.latest()));
        judged(&place.latest(), UNKNOWN);
    }
}
