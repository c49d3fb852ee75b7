//! A nightly run's reproducers of client bugs show their own bug, and excuse no other.

use crate::place::Place;
use findings::{
    Finding, Kind,
    known::{self, Circumstances, REGISTRY},
};

/// Runs the reproducer of `tikv-client-scans`, and returns the kinds that are not excused.
fn unexcused(more: &str) -> Vec<Kind> {
    let (place, bug) = (Place::new(), known::named("tikv-client-scans").expect("a known bug"));
    let flags = bug.shown_by.expect("a reproducer").replace("--time 20", "--time 6");
    let line = format!("test {flags} --stores 3 --rate 200 --seed 1 --json {more}");
    let output = place.command(line.trim_end()).output().expect("it runs");
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let mut verdict: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let mut findings: Vec<Finding> =
        serde_json::from_value(verdict["findings"].take()).expect("findings");
    let mut run = Circumstances::default();
    (run.client, run.reproducer_of) = ("tikv-client-stock".into(), Some(bug.name.into()));
    known::mark(&mut findings, REGISTRY, &run);
    findings.iter().filter(|it| it.known.is_none()).map(|it| it.kind).collect()
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_stale_reads_of_incomplete_scans_are_excused() {
    assert_eq!(unexcused(""), []);
}

#[test]
#[ignore = "long: runs real clusters"]
fn wrong_gets_beside_incomplete_scans_are_not_excused() {
    assert!(unexcused("--lie stale-read").contains(&Kind::OldValue));
}
