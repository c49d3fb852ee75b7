//! `--transport batch` on the built binary. `crates/client` tests the stream itself.

use crate::place::Place;
use serde_json::Value;

#[test]
fn only_the_direct_client_of_a_real_run_has_the_batch_transport() {
    let place = Place::new();
    let (code, plan) = place.run("plan draw --transport batch --nemesis none");
    assert_eq!(code, Some(0), "{plan}");
    let workload = &serde_json::from_str::<Value>(&plan).expect("a plan")["config"]["workload"];
    assert!(workload["transport"] == "batch" && workload["client"] == "direct", "{workload}");
    for command in ["plan draw --client tikv-client", "simulate --time 1"] {
        let (code, said) = place.run(&format!("{command} --transport batch"));
        assert!(code == Some(64) && said.contains("--transport"), "{code:?}: {said}");
    }
}

#[test]
#[ignore = "long: runs a real cluster"]
fn batched_writes_stay_valid_when_their_streams_break() {
    let place = Place::new();
    place.valid_under(
        "test --transport batch --workload register --stores 3 --nemesis kill-one,partition-leader \
         --rate 60 --nemesis-interval 1 --pause-ms-max 1500 --seed 1",
        &[("kill-one", ""), ("partition-leader", "")],
    );
    let mode = &place.verdict_json()["modes"][0];
    assert!(mode["name"] == "--transport batch" && mode["times"].as_u64() > Some(0), "{mode}");
}
