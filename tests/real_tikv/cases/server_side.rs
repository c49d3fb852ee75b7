//! Server settings, `--stress` and the comparison of replicas, each with its effect asserted.

use crate::{place::Place, real_tikv::execution::binary};
use plan::{
    config::{BinariesConfig, Config, TargetConfig},
    stress::GROUPS,
};
use serde_json::Value;
use targets::servers::{reject_bad_settings, tikv_version};

fn test(place: &Place, flags: &str) -> (Option<i32>, String) {
    let (tikv, pd) = (binary("TIKV_SERVER"), binary("PD_SERVER"));
    place.run(&format!(
        "test --target binaries --tikv-server {tikv} --pd-server {pd} --stores 3 --concurrency 8 {flags}"
    ))
}

/// Runs a test that must be valid, and returns its verdict.
fn valid(flags: &str) -> Value {
    let place = Place::new();
    let (code, said) = test(&place, flags);
    println!("{said}");
    assert_eq!(code, Some(0));
    place.verdict_json()
}

fn count(verdict: &Value, event: &str) -> u64 {
    verdict["server-activity"]["counts"][event].as_u64().unwrap_or(0)
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn settings_take_effect_and_unknown_ones_are_rejected() {
    let place = Place::new();
    for key in ["raftstore.no-such-key", "2:storage.no-such-key", "pd:schedule.no-such-key"] {
        let (code, said) = test(&place, &format!("--set {key}=1"));
        assert!(code == Some(64) && said.contains("no-such-key"), "{code:?} {said}");
    }
    assert!(!place.0.path().join("runs").exists());
    let verdict = valid(
        "--keys 50 --value-bytes 5000 --rate 60 --time 8 --nemesis none \
         --set 1:rocksdb.defaultcf.write-buffer-size=64KB \
         --set raftstore.consistency-check-interval=0s",
    );
    assert!(count(&verdict, "flushes") > 0);
    assert_eq!(count(&verdict, "consistency-checks"), 0);
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn tikv_knows_every_stress_setting() {
    let tikv_server = std::path::PathBuf::from(binary("TIKV_SERVER"));
    let version = tikv_version(&tikv_server);
    assert!(version.is_some());
    for variant in GROUPS.iter().filter(|it| it.exists_in(version)).flat_map(|it| it.variants) {
        let target = TargetConfig::Binaries(BinariesConfig {
            tikv_server: tikv_server.clone(),
            settings: variant.split_whitespace().map(|it| it.parse().expect(it)).collect(),
            ..BinariesConfig::default()
        });
        reject_bad_settings(&Config { target, ..Config::default() }).expect(variant);
    }
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn stress_makes_a_short_run_send_snapshots_compact_and_split() {
    let verdict = valid(
        "--stress --seed 111 --keys 100 --value-bytes 500 --rate 100 --time 30 --nemesis kill-one",
    );
    for event in ["snapshots", "ingestions", "flushes", "compactions", "log-compactions", "splits"]
    {
        assert!(count(&verdict, event) > 0, "no {event}");
    }
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn every_replica_is_compared() {
    for (flags, keys) in [
        ("--keys 1500", 1501),
        ("--keys 20 --api-version 2", 21),
        ("--keys 20 --workload bank", 20),
        ("--keys 20 --workload bank --api-version 2", 20),
    ] {
        let verdict = valid(&format!("{flags} --regions 2 --rate 60 --time 8 --nemesis none"));
        let expected =
            serde_json::json!({ "regions": 2, "replicas": 6, "keys": keys, "differing-keys": 0 });
        assert_eq!(verdict["replica-comparison"], expected, "{flags}");
        assert!(count(&verdict, "consistency-checks") > 0, "{flags}");
    }
}
