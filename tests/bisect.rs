//! The first bad version, on the built binary in virtual time.

use crate::{excerpt, place::Place};
use insta::assert_snapshot;
use std::fs;

#[test]
#[ignore = "long: many simulations"]
fn the_version_from_which_on_a_plan_fails_is_found() {
    let place = Place::new();
    let defect = "failed-cas-writes";
    let line = "simulate --workload register --nemesis none --stores 3 --time 2 --rate 100 --seed 1 --defect";
    let (code, said) = place.run(&format!("{line} {defect}"));
    assert_eq!(code, Some(1), "{said}");
    let bisect = |lines: &[&str], flags: &str| {
        fs::write(place.0.path().join("versions.txt"), lines.join("\n")).expect("written");
        place.run(&format!("bisect runs/latest --versions versions.txt{flags}"))
    };
    let versions = |lines: &[&str]| bisect(lines, "");
    let few = |lines: &[&str]| bisect(lines, " --runs 3");
    let bad = format!("embedded {defect}");
    let (code, said) = versions(&["# oldest first", "embedded", "embedded", &bad, &bad, &bad]);
    assert_eq!(code, Some(0), "{said}");
    assert!(said.contains(&format!("first bad: {bad}; ")), "{said}");

    let (code, said) = few(&["embedded", "embedded"]);
    assert_eq!(code, Some(2), "{said}");
    assert_snapshot!("undecided", excerpt::message(&said, "--runs"));
    let (code, said) = versions(&["no/such/folder"]);
    assert_eq!(code, Some(64), "{said}");
    assert_snapshot!("no_version", excerpt::error(&said));
}
