//! `--set`, `--tikv-config` and `--pd-config`, on stand-ins for TiKV and PD.

use crate::{
    config_files::{drawn, refused},
    excerpt,
    place::{Place, tested::is_tested},
};
use insta::assert_snapshot;
use serde_json::{Value, json};
use std::fs;

const SMALL: &str = "--stores 3 --keys 10 --rate 50 --concurrency 4 --nemesis none";

#[test]
fn settings_reach_their_stores_and_the_plan() {
    let place = Place::new();
    let file = "\u{feff}[raftstore]\r\ncapacity = '2GB'\r\n[storage]\r\ndata-dir = '/data'\r\n";
    fs::write(place.0.path().join("production.toml"), file).expect("written");
    let test = format!("test {} {SMALL} --tikv-config production.toml", place.programs());
    // The embedded PD gives the id 101 to the first store.
    let said = place.expect(&format!("{test} --set 1:raftstore.capacity=3GB"), 64);
    assert!(said.contains("store-101"), "{said}");
    let test = format!("{test} --set 101:raftstore.capacity=3GB");
    let (code, said) = place.run_until(&test, is_tested);
    assert_eq!(code, Some(0), "{said}");
    let read = |name: &str| fs::read_to_string(place.latest().join(name)).expect(name);
    for (file, capacity) in [("config/tikv.toml", "2GB"), ("config/tikv-1.toml", "3GB")] {
        let written: toml::Table = read(file).parse().expect("TOML");
        assert_eq!(written["raftstore"]["capacity"].as_str(), Some(capacity));
        assert_eq!(written["storage"].get("data-dir"), None);
    }
    let plan: Value = serde_json::from_str(&read("plan.json")).expect("JSON");
    let settings = json!(["raftstore.capacity=2GB", "101:raftstore.capacity=3GB"]);
    assert_eq!(plan["config"]["target"]["settings"], settings);
    let verdict: Value = serde_json::from_str(&read("verdict.json")).expect("JSON");
    let compared = json!({ "regions": 1, "replicas": 3, "keys": 11, "differing-keys": 0 });
    assert_eq!(verdict["replica-comparison"], compared);
}

#[test]
fn bad_settings_are_rejected_with_their_cause_before_a_server_starts() {
    let place = Place::new();
    let programs = place.programs();
    fs::write(place.0.path().join("broken.toml"), "a = 1\n[b\n").expect("written");
    for (flags, exit, cause) in [
        ("--set raftstore.capacty=1GB", 64, "raftstore.capacty"),
        ("--set 3:storage.reserve-spce=1GB", 64, "storage.reserve-spce"),
        ("--set pd:schedule.nothing=1", 64, "schedule.nothing"),
        ("--set storage.api-version=3", 64, "--api-version"),
        ("--tikv-config broken.toml", 65, "line 2"),
        ("--pd-config absent.toml", 66, "absent.toml"),
    ] {
        let (code, said) = place.run(&format!("test {programs} {SMALL} --time 2 {flags}"));
        assert!(code == Some(exit) && said.contains(cause), "{flags}: {code:?} {said}");
        assert!(!place.0.path().join("runs").exists(), "{flags}");
    }
    assert_eq!(place.run("test --set raftstore.capacity=1GB").0, Some(64));
    assert_eq!(place.run("test --stress").0, Some(64));
}

#[test]
fn a_plan_cannot_set_a_path() {
    let place = Place::new();
    let (_, drawn) = place.run(&format!("plan draw {} {SMALL} --time 2", place.programs()));
    let mut plan: Value = serde_json::from_str(&drawn).expect("a plan");
    plan["config"]["target"]["settings"] = json!(["rocksdb.wal-dir=elsewhere"]);
    fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
    let (code, said) =
        place.run("replay plan.json --tikv-server tikv-server --pd-server pd-server");
    assert_eq!(code, Some(65), "{said}");
    // The column of the error depends on the length of the programs' paths.
    assert_snapshot!("path_in_a_plan", excerpt::without_numbers(&excerpt::error(&said)));
}

const BINARIES: &str = "--target binaries --tikv-server /bin/true --pd-server /bin/true";
const V2: &str = "[storage]\napi-version = 2\nenable-ttl = true";
const FIVE: &str = "replication.max-replicas = 5";

#[test]
fn a_setting_gives_the_plan_of_its_flag_or_is_named() {
    let (tikv, pd) = ("--tikv-config file", "--pd-config file");
    let lease = "raftstore.raft-store-max-leader-lease='9s'";
    let timers = format!("--set {lease} --set raftstore.raft-base-tick-interval=1s");
    let split = "coprocessor.region-split-size = '8MB'";
    // The file, the flag that reads it, other flags, the flags that it stands for, and its warning.
    for (file, source, flags, same, warning) in [
        (V2, tikv, "", "--api-version 2 --enable-ttl", ""),
        (V2, tikv, "--workload bank --change-feed", "--api-version 2 --enable-ttl", ""),
        (V2, "--tikv-config 2:file", "", "--api-version 2 --enable-ttl", "applies to all stores"),
        (
            V2,
            tikv,
            "--api-version 1",
            "--enable-ttl",
            "--api-version overrides storage.api-version=2",
        ),
        (V2, tikv, "--set storage.api-version=1", "--enable-ttl", "storage.api-version = 2 with 1"),
        ("", tikv, "", "", "file has no settings"),
        ("", "--set storage={api-version=2}", "--change-feed", "--api-version 2", ""),
        ("storage.enable-ttl = true", tikv, "", "--enable-ttl", ""),
        ("storage.enable-ttl = false", tikv, "--api-version 2", "", ""),
        ("replication.max-replicas = 3", pd, "--interleave", "", ""),
        (FIVE, pd, "--nemesis kill-one", "--replicas 5", ""),
        (FIVE, pd, "", "--replicas 5", "not the standard test"),
        (FIVE, pd, "--replicas 3", "", "--replicas overrides pd:replication.max-replicas=5"),
        (
            split,
            tikv,
            "--region-split-size 1MB",
            "",
            "1MB overrides coprocessor.region-split-size=8MB",
        ),
        (lease, tikv, "", &timers, "TiKV's own tick"),
        ("log.level = 'warn'", tikv, "", "", "the tester chooses log.level itself"),
        ("security.encryption.master-key.a = 'b'", tikv, "", "", "master-key.a itself"),
    ] {
        let (plan, notes) = drawn(file, &format!("{BINARIES} {source} {flags}"));
        let (expected, usual) = drawn("", &format!("{BINARIES} {same} {flags}"));
        assert_eq!(plan, expected, "{file} {flags}");
        assert!(
            notes.contains(warning) && (notes == usual) == warning.is_empty(),
            "{file}: {notes}"
        );
    }
}

#[test]
fn a_setting_that_would_not_be_tested_is_refused() {
    let split = "--set coprocessor.region-split-size=8MB --region-split-size 1MB";
    for (file, flags, reason) in [
        (V2, "--pd-config file", "storage.api-version is not valid for this server"),
        ("storage.enable-ttl = true", "--tikv-config file --workload bank", "rejects transactions"),
        (FIVE, "--pd-config file --stores 3", "max-replicas=5 would not be tested"),
        (FIVE, "--pd-config file --interleave", "max-replicas=5 would not be tested"),
        ("server.labels.zone = 'x'", "--tikv-config file --zones 3", "--zones replaces it"),
        ("", "--set pd:replication.max-replicas=5 --replicas 4", "--replicas overrides it"),
        ("", "--set 2:storage.api-version=2", "pass --api-version"),
        ("", split, "--region-split-size would not be tested"),
        ("", "--set pd:schedule.max-store-down-time=1h --nemesis lose-store", "lose-store sets it"),
        ("", "--set pd:replication.location-labels=[\"host\"] --zones 3", "zone first"),
    ] {
        let error = refused(file, &format!("{BINARIES} {flags}"));
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn a_setting_that_replaces_one_of_the_run_is_named() {
    let setting = "raftstore.hibernate-regions=false";
    let (_, notes) = drawn("", &format!("{BINARIES} --set {setting} --idle-regions 5"));
    assert!(notes.contains(setting) && notes.contains("this run's true"), "{notes}");
}
