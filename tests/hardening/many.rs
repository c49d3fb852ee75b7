//! Ten thousand clients, and a thousand regions: more than any test needs. They run in virtual
//! time, so that two cores are enough.

use super::tester::{jepsen_tikv, judged};
use crate::place::{Place, judgement};

/// The maximal size of a report, bytes.
const PAGE_MAX: u64 = 5 << 20;

/// Simulates a run. It must be valid or have tested too little, and its report must not exceed
/// `PAGE_MAX`.
fn simulated(place: &Place, flags: &str) -> (i32, String) {
    let ended = jepsen_tikv(place, &format!("simulate {flags}"));
    let code = ended.code.expect("it ended by itself");
    let run = place.latest();
    judged(&run, code);
    let page = std::fs::metadata(run.join("report.html")).expect("a report").len();
    assert!(page <= PAGE_MAX, "{page} bytes");
    (code, ended.said)
}

#[test]
#[ignore = "long: a large simulation"]
fn ten_thousand_clients_are_recorded_and_judged() {
    let place = Place::new();
    let flags = "--concurrency 10000 --rate 5000 --nemesis pause-leader --time 5 --keys 200 --stores 3 --seed 1";
    let (code, said) = simulated(&place, flags);
    // With this many clients each had time for a few operations only.
    assert_eq!(code, 2, "{said}");
    let run = place.latest();
    let judgement = judgement(&run);
    assert!(judgement.has_gap() && judgement.checked.operations.ok < 100_000, "{said}");
    let history = std::fs::read_to_string(run.join("history.jsonl")).expect("a history");
    let mut clients: Vec<&str> = history
        .lines()
        .filter_map(|line| line.split_once("\"process\":")?.1.split(',').next())
        .collect();
    clients.sort_unstable();
    clients.dedup();
    assert!(clients.len() > 7_500, "{} clients", clients.len());
}

#[test]
#[ignore = "long: a large simulation"]
fn a_thousand_regions_are_loaded_scanned_counted_and_shown() {
    let place = Place::new();
    let flags = "--regions 1000 --rate 200 --nemesis pause-leader --nemesis-interval 2 --time 10 --keys 1000 --stores 3 --seed 1";
    let (code, said) = simulated(&place, flags);
    assert_eq!(code, 0, "{said}");
    let counts = judgement(&place.latest()).reports.key_counts;
    assert_eq!((counts.before, counts.after), (Some(1_000), Some(1_001)), "{said}");
    let longest = said.lines().map(str::len).max().expect("lines");
    assert!(longest < 1_000, "a line of {longest} bytes is not for a person: {said}");
}
