//! No command harms another application's data on an attached cluster. The same cases run on
//! stand-ins and, as part of the real-binary suite, on TiKV.

mod bystander;
mod consent;
mod gate;
mod ownership;
mod privacy;
mod risks;
mod servers;
mod starter;

use crate::place::Place;
use bystander::Bystander;
pub use servers::Servers;
use std::fs;

const SMALL: &str = "--keys 20 --concurrency 4 --rate 40 --seed 1";
/// The rest of a profile for `fuzz`, whose runs are short but have time for a fault.
const PROFILE: &str = "keys = [20, 20]\nclients = [2, 2]\nidle-clients = [0, 0]\nrate = [100, 100]\n\
    time-ms = [4000, 4000]\ninterval-ms = [500, 500]\nfaults = ['split']";

fn assert_rejected(bystander: &Bystander, line: &str, advised_workload: &str) {
    let output = bystander.run(line, 64).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        output.contains(&format!("--workload {advised_workload} --nemesis none`")),
        "{line}: {output}"
    );
}

/// Runs the commands that work with either API, then again with a workload of the other API.
fn every_command(bystander: &Bystander, fitting: &str, other: &str) {
    let file = |name: &str| bystander.place.0.path().join(name);
    let commands = |workload: &str, flag: &str| {
        let profile = format!("workloads = ['{workload}']\n{PROFILE}");
        fs::write(file("fuzz.toml"), profile).expect("written");
        [
            format!("test ATTACH {SMALL} {flag} --regions 3 --nemesis none --time 2"),
            format!("monitor ATTACH {flag} --concurrency 1 --part 9 --parts 1"),
            "fuzz ATTACH --fuzz-profile fuzz.toml --runs 1 --seed 1".to_owned(),
        ]
    };
    // Without --workload, `test` and `monitor` choose one that fits.
    let [test, monitor, fuzz] = commands(fitting, "");
    assert!(bystander.run(&test, 0).contains("merged back 2 region splits"));
    let plan = fs::read_to_string(bystander.place.latest().join("plan.json")).expect("a plan");
    bystander.run("replay runs/latest PD --allow-faults", 0);
    let output = bystander.run(&monitor, 0);
    assert!(!output.contains("part 1: failed"), "{output}");
    bystander.run(&fuzz, 0);
    bystander.run("target-check ATTACH", 0);

    for line in commands(other, &format!("--workload {other}")) {
        assert_rejected(bystander, &line, fitting);
    }
    let mut plan: serde_json::Value = serde_json::from_str(&plan).expect("JSON");
    plan["config"]["workload"]["name"] = other.into();
    plan["config"]["workload"]["atomic"] = "off".into();
    plan["config"]["target"]["allow-mixed-apis"] = true.into();
    fs::write(file("other.json"), plan.to_string()).expect("written");
    assert_rejected(bystander, "replay other.json PD --allow-faults", fitting);
}

fn heal_after_a_kill(bystander: &Bystander, flags: &str) {
    let line = format!("test ATTACH {SMALL} --regions 2 --nemesis-interval 1 --time 200 {flags}");
    let mut tester = bystander.place.start(&bystander.expand(&line));
    bystander.place.await_that("a split fault", || bystander.servers.boundaries().len() > 1);
    tester.kill().expect("killed");
    tester.wait().expect("a status");
    assert!(bystander.run("heal", 0).contains("merged back"));
}

fn transactional_bystander(servers: Servers) {
    let bystander = Bystander::new(servers, true);
    every_command(&bystander, "bank", "register");
    for line in ["scenario one-store ATTACH", "load -P workloada PD", "ycsb -P workloada PD"] {
        assert_rejected(&bystander, line, "bank");
    }
    heal_after_a_kill(
        &bystander,
        "--workload set --prefix my.test/ --nemesis split,abandon-transaction",
    );
}

fn raw_bystander(servers: Servers) {
    let bystander = Bystander::new(servers, false);
    every_command(&bystander, "register", "bank");
    bystander.run("load -P workloada -p recordcount=20 PD", 0);
    bystander.run("ycsb -P workloada -p recordcount=20 -p operationcount=20 PD", 0);
    heal_after_a_kill(&bystander, "--nemesis split");
}

/// Our own deleted keys do not tie a cluster to an API; live ones do, unless the user insists.
fn unused_cluster(servers: &Servers) {
    let place = Place::new();
    for (flags, expected) in [
        ("--workload bank", 0),
        ("--workload register", 0),
        ("--workload bank --keep-keys", 0),
        ("--workload bank", 0),
        ("--workload register", 64),
        ("--workload register --allow-mixed-apis", 0),
    ] {
        let target = format!("--target attach --pd {}", servers.pd);
        let (code, output) =
            place.run(&format!("test {target} {SMALL} --nemesis none --time 2 {flags}"));
        assert_eq!(code, Some(expected), "{flags}: {output}");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn transactional_data_is_unharmed() {
    transactional_bystander(Servers::stand_ins());
}

#[test]
#[ignore = "long: runs real clusters"]
fn raw_data_is_unharmed() {
    raw_bystander(Servers::stand_ins());
}

#[test]
#[ignore = "long: runs real clusters"]
fn an_unused_cluster_takes_either_api() {
    unused_cluster(&Servers::stand_ins());
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_announced_schedule_runs_and_an_operators_change_stays() {
    consent::announced_schedule_and_operators_change(&Servers::stand_ins());
}

mod real_tikv {
    use super::{Place, SMALL, Servers, raw_bystander, transactional_bystander, unused_cluster};

    #[test]
    #[ignore = "needs TIKV_SERVER and PD_SERVER"]
    fn transactional_data_is_unharmed() {
        transactional_bystander(Servers::real());
    }

    #[test]
    #[ignore = "needs TIKV_SERVER and PD_SERVER"]
    fn the_coprocessor_is_read_twice_and_replayed() {
        runs_twice_and_is_replayed("--read-paths coprocessor --workload bank");
    }

    #[test]
    #[ignore = "needs TIKV_SERVER and PD_SERVER"]
    fn a_change_feed_runs_twice_and_is_replayed() {
        runs_twice_and_is_replayed("--change-feed --workload table");
    }

    fn runs_twice_and_is_replayed(flags: &str) {
        let (servers, place) = (Servers::real(), Place::new());
        let target = format!("--pd {} --allow-faults", servers.pd);
        let test = format!("test --target attach {target} {SMALL} {flags} --nemesis none --time 8");
        for line in [&test, &test, &format!("replay runs/latest {target}")] {
            let (code, output) = place.run(line);
            assert_eq!(code, Some(0), "{line}: {output}");
            assert!(!place.newest().join("pd-changes.txt").exists(), "{output}");
        }
    }

    #[test]
    #[ignore = "needs TIKV_SERVER and PD_SERVER"]
    fn raw_data_is_unharmed() {
        raw_bystander(Servers::real());
    }

    #[test]
    #[ignore = "needs TIKV_SERVER and PD_SERVER"]
    fn an_unused_cluster_takes_either_api() {
        unused_cluster(&Servers::real());
    }

    #[test]
    #[ignore = "needs TIKV_SERVER and PD_SERVER"]
    fn the_announced_schedule_runs_and_an_operators_change_stays() {
        super::consent::announced_schedule_and_operators_change(&Servers::real());
    }
}
