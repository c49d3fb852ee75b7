//! Version 2 of TiKV's API, on the built binary: every kind of client and target speaks it, and a
//! cluster of the other version is refused in a sentence.

use crate::{
    excerpt,
    place::{Place, cluster::Cluster, tested::is_tested},
};
use insta::assert_snapshot;

const SMALL: &str =
    "--nemesis none --stores 3 --regions 3 --rate 50 --concurrency 4 --time 3 --seed 1";
/// The exit code of flags that do not do.
const USAGE: i32 = 64;

#[test]
#[ignore = "long: runs real clusters"]
fn both_clients_speak_it_with_single_operations_and_with_transactions() {
    let place = Place::new();
    for client in ["tikv-client", "direct"] {
        for workload in ["register", "ycsb-a --keys 300", "bank --keys 30"] {
            let flags = format!("--api-version 2 --client {client} --workload {workload}");
            let (code, said) = place.run(&format!("test {SMALL} {flags}"));
            assert_eq!(code, Some(0), "{flags}: {said}");
            if workload.starts_with("ycsb-a") {
                let counts = place.judgement().reports.key_counts;
                assert_eq!((counts.before, counts.after), (Some(300), Some(301)), "{said}");
            }
        }
    }
    // Its values may have a time to live without another flag.
    let flags = "--api-version 2 --workload register --operations get=2,put-ttl=1";
    let (code, said) = place.run(&format!("test {SMALL} {flags}"));
    assert_eq!(code, Some(0), "{said}");
    let (code, said) = place.run("replay runs/latest");
    assert_eq!(code, Some(0), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn real_programs_are_started_with_it() {
    let place = Place::new();
    let flags = format!("test {SMALL} --keys 300 --api-version 2 {}", place.programs());
    let (code, said) = place.run(&flags);
    assert_eq!(code, Some(0), "{said}");
    let config = std::fs::read_to_string(place.latest().join("config/tikv.toml")).expect("text");
    let config: toml::Table = toml::from_str(&config).expect("TOML");
    assert_eq!(config["storage"]["api-version"], 2.into());
    assert_eq!(config["storage"]["enable-ttl"], true.into());
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_run_takes_the_version_of_an_attached_cluster_and_rejects_another() {
    let place = Place::new();
    let cluster = Cluster::up("--kv 3 --api-version 2");
    let pd = &cluster.pd;
    let test = format!(
        "test --target attach --pd {pd} --nemesis none --keys 50 --rate 50 --concurrency 4"
    );
    let (refused, why) = place.run(&format!("{test} --api-version 1"));
    let (kept, run) = place.run_until(&format!("{test} --keep-keys"), is_tested);
    let (_, counted) = cluster.place.run("count --tag test --api-version 2 --prefix jepsen-tikv/");
    let (uncounted, why_not) = cluster.place.run("count --tag test");
    let (again, deleted) =
        place.run_until(&format!("{test} --api-version 2 --prefix other/"), is_tested);
    let (_, left) = cluster.place.run("count --tag test --api-version 2 --prefix other/");
    for (name, code, why) in [("test", refused, why), ("count", uncounted, why_not)] {
        assert_eq!(code, Some(USAGE), "{why}");
        assert_snapshot!(format!("{name}_with_another_version"), excerpt::error(&why));
    }
    assert_eq!(kept, Some(0), "{run}");
    assert!(run.contains("--api-version 2"), "{run}");
    // All keys, and the one that is put after the faults.
    assert_eq!(counted.trim(), "51");
    assert_eq!(again, Some(0), "{deleted}");
    assert_eq!(left.trim(), "0");
}

#[test]
#[ignore = "long: many simulations"]
fn simulations_speak_it_and_defects_show() {
    let place = Place::new();
    let simulate = "simulate --api-version 2 --nemesis split,merge,kill-one,pause-leader --time 20 --rate 100 --seed 3";
    for workload in ["register --regions 3", "append --regions 2"] {
        let (code, said) = place.run(&format!("{simulate} --workload {workload}"));
        assert_eq!(code, Some(0), "{workload}: {said}");
    }
    let defect = "simulate --api-version 2 --workload register --nemesis kill-all --time 12 --rate 100 --seed 2";
    let (code, said) = place.run(&format!("{defect} --defect delete-resurrects"));
    assert_eq!(code, Some(1), "{said}");
}
