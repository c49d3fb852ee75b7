//! Each stand-alone program of `clients/go/bugs` shows its bug on a new store, and its control does
//! not.

use crate::{attach::Servers, embedded_cluster::stock_clients::go, place::Place};
use std::{collections::BTreeSet, path::Path, process::Command};

const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/clients/go/bugs");
const CERTAIN: [&str; 4] =
    ["client-go-secondary-check", "key-ttl-panic", "prewrite-after-rollback", "restored-gc-fence"];
/// Whether these show depends on the build and the machine, so no test can expect it.
const RACES: [&str; 2] = ["lock-waiter-deadlock", "merged-gets"];

/// Runs a program's control and then the program, which may harm its store. Returns its verdict.
fn verdict_after_control(name: &str, flags: &[&str]) -> String {
    let program = go(&Path::new(DIRECTORY).join(name));
    let (servers, place) = (Servers::real_with(1), Place::new());
    // PD soon splits the first region for its default keyspace, which would outdate a route.
    place.await_that("the keyspace's regions", || {
        let regions = servers.runtime.block_on(servers.http().regions()).unwrap_or_default();
        let starts: BTreeSet<_> = regions.iter().map(|region| &region.start_key).collect();
        starts.len() > 1
            && starts.contains(&Vec::new())
            && regions.iter().flat_map(|region| &region.end_key).all(|end| starts.contains(end))
    });
    let run = |control: &[&str]| {
        let mut command = Command::new(&program);
        command.args(["-pd", &servers.pd]).args(flags).args(control).env("TMPDIR", place.0.path());
        let printed = String::from_utf8(command.output().expect(name).stdout).expect("text");
        println!("{name} {control:?}: {printed}");
        printed.split(':').next().unwrap_or_default().to_owned()
    };
    assert_eq!(run(&["-control"]), "NOT SHOWN", "{name}");
    run(&[])
}

#[test]
#[ignore = "needs Go, and real binaries in TIKV_SERVER and PD_SERVER"]
fn each_shows_its_bug() {
    for name in CERTAIN {
        assert_eq!(verdict_after_control(name, &[]), "BUG SHOWN", "{name}");
    }
}

#[test]
#[ignore = "needs Go, and real binaries in TIKV_SERVER and PD_SERVER"]
fn each_race_is_set_up() {
    for name in RACES {
        let verdict = verdict_after_control(name, &["-time", "30s"]);
        assert!(["BUG SHOWN", "NOT SHOWN"].contains(&&*verdict), "{name}");
    }
}

#[test]
fn each_is_of_a_registered_bug_and_has_a_test_and_a_row_in_the_readme() {
    let entries = std::fs::read_dir(DIRECTORY).expect("a directory").flatten();
    let names: BTreeSet<_> = entries.map(|entry| entry.file_name().display().to_string()).collect();
    assert_eq!(names, CERTAIN.into_iter().chain(RACES).map(String::from).collect());
    for name in names {
        assert!(findings::known::named(&name).is_some(), "{name}");
        let link = format!("(clients/go/bugs/{name}/main.go)");
        assert!(include_str!("../../README.md").contains(&link), "{name}");
    }
}
