use super::*;
use nemesis::Scheduled;

fn drawn(seed: u64, stores: u32, time_ms: u64) -> Plan {
    let mut config = Config { seed, time_ms, ..Config::default() };
    (config.cluster.stores, config.cluster.replicas) = (stores, stores.min(3));
    crate::Request::default().plan(config).expect("a plan")
}

#[test]
fn five_minutes_begin_with_the_experiment_and_have_every_form() {
    for seed in 0..50 {
        let plan = drawn(seed, 6, 300_000);
        let all = &plan.faults;
        assert_eq!(all[0].fault.action, Verb::MaxReplicas { to: 5 });
        assert_eq!((all[1].fault.name, plan.counted_pause()), ("pause-two", Some(1)));
        assert_eq!(plan.planned().len(), 13, "{:?}", plan.planned());
        assert!(plan.planned()["transfer-leader"] >= 6);
        let pauses = all.iter().filter(|it| it.fault.is(Verb::Pause, Who::Leader));
        let on_leader = pauses.map(|it| it.fault.length_ms);
        assert!(on_leader.clone().min() < Some(1_000) && on_leader.max() > Some(3_000));
        let is_change = |it: &Scheduled| matches!(it.fault.name, "move-replica" | "replicas");
        for (follows_change, overlaps) in [(true, true), (true, false), (false, true)] {
            let mut pairs = all.windows(2).map(|it| (is_change(&it[0]), it[1].overlaps));
            assert!(pairs.any(|it| it == (follows_change, overlaps)), "seed {seed}");
        }
    }
}

#[test]
fn every_size_and_time_gives_a_plan_that_pauses_and_can_be_read_again() {
    for stores in 1..=7 {
        for time_ms in [1, 1_000, 5_000, 9_999, 10_000, 20_000, 200_000] {
            let plan = drawn(time_ms, stores, time_ms);
            assert!(plan.has_fault(|fault| fault.action == Verb::Pause));
            assert_eq!(plan.counted_pause().is_some(), stores > 2 && time_ms >= 10_000);
            assert_eq!(Plan::parse(&plan.to_json().expect("JSON")).as_ref(), Ok(&plan));
            assert_eq!(plan.warnings().expect("known faults"), [""; 0]);
        }
    }
}

#[test]
fn a_stored_plan_keeps_the_released_meaning_when_it_is_drawn_again() {
    let stored = Plan::draw(Config::default()).expect("a plan").to_json().expect("JSON");
    let plan = Plan::parse(&stored).expect("a plan");
    let again = plan.redrawn(Config { seed: 9, ..Config::default() }).expect("a plan");
    assert!(again.faults.iter().all(|it| it.fault.name == "pause-two"));
    assert!(!again.has_contended_keys() && again.counted_pause().is_none());
    let command = again.repeated_by("plan.json".as_ref()).expect("a command");
    assert_eq!(command, "jepsen-tikv replay plan.json");
}

#[test]
fn keys_are_not_counted_during_a_pause_that_an_edit_left_without_a_majority() {
    let mut plan = drawn(1, 6, 60_000);
    plan.faults.remove(0);
    assert_eq!(plan.counted_pause(), None);
}

#[test]
fn a_standard_test_of_an_earlier_release_gets_no_races() {
    let mut plan = drawn(1, 6, 300_000);
    plan.kind = RunKind::StandardTest(StandardTest { races: false, ..StandardTest::new(true) });
    let plan = plan.redrawn(plan.config.clone()).expect("a plan");
    assert!(!plan.has_fault(Fault::is_stall) && !plan.has_chasers());
    assert_eq!(plan.standard_settings(), []);
    let command = plan.repeated_by("plan.json".as_ref()).expect("a command");
    assert!(command.starts_with("jepsen-tikv replay"), "{command}");
}

#[test]
fn without_its_stalls_a_plan_has_the_same_rounds() {
    let plan = drawn(1, 6, 300_000);
    let (rest, rounds) =
        (plan.without_stalls(), |it: &Plan| it.faults.iter().filter(|it| !it.overlaps).count());
    assert!(plan.has_fault(Fault::is_stall) && !rest.has_fault(Fault::is_stall));
    assert_eq!((rounds(&rest), rest.check()), (rounds(&plan), Ok(())));
}
