//! The liveness checks. Most cases are simulated, because a busy machine makes a real one unknown.

use crate::place::Place;

const PAUSES: &str = "--stores 3 --keys 20 --rate 50 --nemesis pause-leader --seed 1";

#[test]
fn a_failover_beyond_the_users_bound_is_stuck_for_check_replay_and_shrink_too() {
    let place = Place::new();
    let pauses = format!("simulate {PAUSES} --pause-ms-min 4000 --time 15");
    let (code, said) = place.run(&format!("{pauses} --failover-max 10s"));
    assert_eq!(code, Some(0), "{said}");
    assert!(
        place.verdict_json()["liveness"]["faults"][0]["failover-ms"].as_u64() > Some(500),
        "{said}"
    );

    let (code, said) = place.run(&format!("{pauses} --failover-max 500ms"));
    assert_eq!(code, Some(3), "{said}");
    let violation = place.verdict_json()["liveness"]["violations"][0].take();
    assert_eq!((&violation["check"], &violation["bound"]["ms"]), (&"failover".into(), &500.into()));
    assert!(violation["faults"][0].as_str().is_some_and(|it| it.starts_with("pause-leader")));
    assert!(said.contains("STUCK"), "{said}");
    for command in ["check", "replay"] {
        let (code, said) = place.run(&format!("{command} runs/latest"));
        assert_eq!(code, Some(3), "{command}: {said}");
    }
    let (_, said) = place.run("shrink runs/latest --for 20s");
    assert!(said.contains("smallest plan") && said.contains("from --failover-max"), "{said}");
}

#[test]
fn fail_fast_stops_at_an_exceeded_bound_in_a_replay_too() {
    let place = Place::new();
    let flags = "--pause-ms-min 4000 --time 300 --failover-max 500ms --fail-fast";
    for command in [&format!("simulate {PAUSES} {flags}"), "replay runs/latest"] {
        let said = place.expect(command, 3);
        let early = place.judgement().workload.ended_early;
        assert!(early.is_some_and(|it| it.is_at_violation() && it.after_ms < 30_000), "{said}");
    }
}

#[test]
fn pauses_that_allow_no_election_get_a_warning() {
    let place = Place::new();
    let short = "--pause-ms-min 300 --pause-ms-max 400 --time 15 --liveness on";
    let (code, said) = place.run(&format!("simulate {PAUSES} {short}"));
    assert_eq!(code, Some(0), "{said}");
    let warning = place.verdict_json()["liveness"]["no-failover"].take();
    assert!(warning.as_str().is_some_and(|it| it.contains("configuration allows none")), "{said}");
}

#[test]
#[ignore = "long: twelve simulations"]
fn a_correct_cluster_is_never_stuck() {
    for seed in 0..12 {
        let (place, workload) = (Place::new(), ["register", "bank"][seed % 2]);
        let (code, said) = place.run(&format!(
            "simulate --nemesis mix --workload {workload} --regions 3 --rate 20 --time 60 \
             --liveness on --seed {seed}"
        ));
        assert_eq!(code, Some(0), "seed {seed}: {said}");
        assert!(place.verdict_json()["liveness"]["served-regions"].as_u64() > Some(0), "{said}");
    }
}

#[test]
fn settings_that_cannot_work_are_rejected() {
    let place = Place::new();
    for (flags, cause) in [
        ("test --nemesis lose-store --stores 3", "spare store"),
        ("simulate --nemesis lose-store", "--target binaries"),
        ("test --liveness off --failover-max 10s", "liveness checks"),
        ("test --idle-regions 5000", "at most 2000"),
    ] {
        let (code, said) = place.run(flags);
        assert_eq!(code, Some(64), "{said}");
        assert!(said.contains(cause), "{said}");
    }
}
