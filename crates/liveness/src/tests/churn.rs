use super::*;

fn churning() -> History {
    plain().fault("churn", ["start-churn", "stop-churn"], [1, 200], json!({}))
}

#[test]
fn a_region_gets_the_time_for_a_snapshot_and_must_then_serve() {
    for (store, check) in [(1, Check::Failover), (2, Check::Service), (4, Check::Service)] {
        let until =
            |end_s| churning().pause("pause-one", store, [10, 150]).outage([11, end_s], |_| {});
        assert_eq!((until(40).stuck(), until(120).stuck()), (vec![], vec![check]));
    }
    assert_eq!(churning().outage([11, 120], |_| {}).stuck(), [Check::Service]);
}

#[test]
fn any_impaired_store_may_have_become_a_voter() {
    let stuck = |history: History| {
        let paused = history.pause("pause-one", 2, [10, 150]).pause("pause-one", 4, [10, 150]);
        paused.outage([11, 120], |_| {}).stuck()
    };
    assert_eq!((stuck(plain()), stuck(churning())), (vec![Check::Isolation], vec![]));
}
