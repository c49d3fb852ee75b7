//! The majority check on whole runs, and the faults that wait for a region.

use crate::place::Place;
use findings::Status;

const SMALL: &str = "--stores 4 --keys 20 --concurrency 6 --rate 40 --seed 1";

/// The result of a goal in the latest run.
fn result(place: &Place, goal: &str) -> Option<Status> {
    place.judgement().requests.iter().find(|it| it.name == goal).map(|it| it.result)
}

#[test]
fn each_held_state_puts_the_majority_to_the_test() {
    let place = Place::new();
    for fault in ["pause-with-learner", "pause-even-voters", "pause-after-removal"] {
        let output = place
            .expect(&format!("simulate {SMALL} --nemesis {fault} --fault-length 2s --time 20"), 0);
        for goal in [fault, "majority"] {
            assert_eq!(result(&place, goal), Some(Status::Passed), "{goal}: {output}");
        }
    }
}

#[test]
fn raw_and_transactional_writes_without_a_majority_fail_under_both_api_versions() {
    let place = Place::new();
    for flags in ["", "--api-version 2", "--workload bank", "--workload bank --api-version 2"] {
        let test = format!(
            "simulate {SMALL} --replicas 4 --regions 2 --fault-length 2s --time 10 {flags}"
        );
        let output = place.expect(&format!("{test} --defect commit-without-majority"), 1);
        assert_eq!(result(&place, "majority"), Some(Status::Failed), "{output}");
    }
}

#[test]
fn a_pause_that_waits_for_the_successor_tests_the_failover_bound() {
    let place = Place::new();
    let test = format!("simulate {SMALL} --nemesis pause-until-failover --time 30");
    let output = place.expect(&test, 0);
    assert_eq!(result(&place, "failover"), Some(Status::Passed), "{output}");
    let output = place.expect(&format!("{test} --defect no-failover"), 3);
    assert_eq!(result(&place, "failover"), Some(Status::Failed), "{output}");
    for fault in ["pause-until-failover", "pause-even-voters"] {
        let too_short =
            format!("simulate {SMALL} --nemesis {fault} --time 12 --defect no-failover");
        let output = place.expect(&too_short, 2);
        assert_eq!(result(&place, fault), Some(Status::NotTested), "{output}");
    }
}

#[test]
fn an_attached_cluster_gets_none_of_these_faults() {
    let attached =
        plan::config::TargetConfig::Attach(plan::config::AttachConfig::local("127.0.0.1:1"));
    let waiting = nemesis::FaultSpec::all().iter().filter(|it| it.fault.awaits_service());
    let rejected = waiting.map(|it| plan::can_suffer(&attached, it.name).expect_err(it.name));
    let is_explained = |it: &plan::PlanError| it.to_string().contains("that the tester starts");
    assert_eq!(rejected.filter(is_explained).count(), 6);
}
