//! `fuzz --target binaries` as users run it, on the stand-ins for TiKV and PD.

use crate::place::Place;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};

#[test]
#[ignore = "long: runs real clusters"]
fn the_default_search_runs_its_probes_and_lists_what_it_left_out() {
    let place = Place::new();
    let programs = place.programs();
    // The fourth probe has the headline faults. The stand-ins lack much that interleavings use.
    let (code, said) = place.run(&format!("fuzz {programs} --runs 4 --seed 1 --shard 4/100"));
    assert_eq!(code, Some(0), "{said}");
    let summary = said.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(summary.contains("five-replicas") && summary.contains("tested 1 of "), "{said}");
    assert!(summary.contains("untested probes not run: "), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_long_probe_is_announced_when_it_starts() {
    let place = Place::new();
    let mut search = place.start(&format!("fuzz {} --probe interleaved-leaders", place.programs()));
    place.await_that("a line on the probe", || place.said().contains("interleaved-leaders"));
    kill(Pid::from_raw(search.id() as i32), Signal::SIGINT).expect("it runs");
    search.wait().expect("it ends");
    let said = place.said();
    assert!(said.contains("interleaved-leaders starts, and runs for about 90 s"), "{said}");
}
