//! The result of each bound: passed, failed or not tested.

use super::{
    History, SECOND,
    service::{USUAL, bounds, sampled},
};
use crate::{Check, Context, Observation, Sample, Series, ServiceBounds};
use findings::Status::{self, Failed, NotTested, Passed};
use histories::FaultEvent;
use serde_json::json;

fn result(history: History, name: &str) -> (Status, String) {
    let all = history.checker().finish_in(&Context::default()).unwrap().1;
    all.into_iter().find(|it| it.name == name).map(|it| (it.result, it.detail)).expect(name)
}

/// One of three members has a fault from 10 s on, and PD issues no timestamp until `back_s`.
pub(super) fn pd_silent(own_s: Option<u64>, action: &str, healed_s: u64, back_s: u64) -> History {
    let steps = if action == "pause" {
        ["pause-pd", "resume-pd"]
    } else {
        ["start-hung-disk", "stop-hung-disk"]
    };
    let history = History::new(|it| {
        (it.pd_members, it.failover_max_ms) = (Some(3), own_s.map(|it| it * 1_000));
    });
    let mut history =
        history.fault(&format!("{action}@pd-1"), steps, [10, healed_s], json!({ "member": "pd1" }));
    let times = (0..=100).chain(back_s * 10..=1_000).map(|it| it * SECOND / 10);
    let given = json!({ "timestamps": times.map(|at| [at, at, at, 0]).collect::<Vec<_>>() });
    history.0.extend(FaultEvent::read("timestamps", given).pair().map(|it| (100, it)));
    sampled(history, (0..100).map(|at_s| (at_s, (1, 1, 10))))
}

#[test]
fn a_failover_bound_passes_only_if_it_could_have_failed() {
    for (own_s, healed_s, back_s, leader, expected, words) in [
        (Some(5), 40, 12, 2, Passed, "worst 2 s under pause@leader, limit 5 s"),
        (Some(5), 40, 16, 2, Failed, "worst 6 s"),
        (Some(5), 14, 12, 2, Passed, "worst 2 s"),
        (Some(5), 14, 16, 2, Failed, "worst 6 s"),
        (Some(5), 14, 14, 1, NotTested, "ended before a failover"),
        (Some(5_000), 40, 12, 2, NotTested, "the run is shorter"),
        (None, 40, 12, 2, Passed, "limit 11.9 s"),
        (None, 40, 30, 2, Failed, "worst 20 s"),
        (None, 14, 12, 2, NotTested, "no fault lasted that long"),
    ] {
        let history = History::new(|it| it.failover_max_ms = own_s.map(|it| it * 1_000))
            .pause("pause@leader", 1, [10, healed_s])
            .outage([10, back_s], |it| it.leader_after = Some(leader));
        let (status, detail) = result(history, own_s.map_or("failover", |_| "--failover-max"));
        assert!(status == expected && detail.contains(words), "{words}: {status:?} {detail}");
    }
}

#[test]
fn a_slow_leader_that_keeps_serving_meets_the_users_bound_and_a_follower_does_not_test_it() {
    for (leader, expected) in [(1, Passed), (2, NotTested)] {
        let fields = json!({ "stores": [{ "id": 1 }], "leader": leader });
        let history = History::new(|it| it.failover_max_ms = Some(5_000)).fault(
            "slow-disk",
            ["start-slow-disk", "stop-slow-disk"],
            [10, 40],
            fields,
        );
        assert_eq!(result(history, "--failover-max").0, expected);
    }
}

#[test]
fn the_users_bound_replaces_the_derived_one_while_a_pd_member_is_down() {
    for (own_s, back_s, is_stuck, bound_ms) in
        [(Some(5), 20, true, 5_000), (Some(75), 80, false, 75_000), (None, 30, false, 52_900)]
    {
        let history = pd_silent(own_s, "pause", 90, 10).pause("pause-one", 1, [10, 90]);
        let it = history.outage([10, back_s], |it| it.leader_after = Some(2)).checked();
        assert_eq!(
            (!it.violations.is_empty(), it.failover_bound_ms(&it.faults[1])),
            (is_stuck, Some(bound_ms))
        );
    }
}

#[test]
fn pd_is_bounded_during_its_fault_and_after_healing() {
    for (own_s, action, healed_s, back_s, name, expected) in [
        (None, "pause", 90, 18, "PD failover", Passed),
        (None, "pause", 90, 60, "PD failover", Failed),
        (None, "pause", 13, 13, "PD failover", NotTested),
        (None, "pause", 90, 10, "PD failover", NotTested),
        (None, "pause", 13, 60, "recovery", Failed),
        (None, "hung-disk", 13, 60, "recovery", Failed),
        (Some(2), "pause", 13, 13, "--failover-max", Failed),
        (Some(9), "pause", 13, 13, "--failover-max", NotTested),
        (Some(60), "pause", 90, 60, "--failover-max", Passed),
        (Some(9), "hung-disk", 90, 60, "--failover-max", Failed),
    ] {
        let history = || pd_silent(own_s, action, healed_s, back_s);
        assert_eq!(result(history(), name).0, expected, "{name} {healed_s} {back_s}");
        assert_eq!(history().stuck().is_empty(), expected != Failed);
    }
    let with_store_fault = pd_silent(None, "pause", 13, 60).pause("pause-one", 1, [30, 40]);
    assert_eq!(with_store_fault.stuck(), [Check::PdFailover]);
}

/// Faults begin at 20 s and 60 s. The requests of the `slow` seconds take 4 s.
fn experiment(bounds: ServiceBounds, slow: &[u64]) -> History {
    let history = History::new(|it| it.service_bounds = Some(bounds))
        .pause("first", 1, [20, 50])
        .pause("second", 2, [60, 80]);
    let of = |at_s| (at_s, if slow.contains(&at_s) { (100, 4_000, 10) } else { USUAL });
    sampled(history, (0..100).map(of))
}

#[test]
fn requests_in_flight_when_a_fault_begins_do_not_count_for_the_time_before() {
    for (slow_s, expected) in
        [(17, NotTested), (18, Passed), (57, Failed), (58, Passed), (59, Passed)]
    {
        let history = experiment(bounds(None, Some(2_000), Some(8)), &[slow_s]);
        assert_eq!(result(history, "--p99-max").0, expected, "{slow_s}");
    }
}

#[test]
fn each_service_bound_has_its_own_result() {
    for (p99_ms, slow_s, expected) in [
        (100, 21, [Passed, Passed, Passed]),
        (100, 8, [Passed, NotTested, Passed]),
        (100, 40, [Passed, Failed, Failed]),
        (200_000, 40, [Passed, NotTested, Passed]),
    ] {
        let of =
            |name| result(experiment(bounds(Some(50), Some(p99_ms), Some(8)), &[slow_s]), name).0;
        assert_eq!(["--throughput-min", "--p99-max", "--recovery-max"].map(of), expected);
    }
}

#[test]
fn relapses_are_told_from_the_first_recovery() {
    let it = experiment(bounds(None, Some(100), Some(8)), &[20, 21, 22, 35, 46]).checked();
    assert_eq!(
        it.service[0].p99_relapses.unwrap().describe(),
        "first back after 3 s, then 2 relapses"
    );
    assert_eq!((it.service[0].p99_back_ms, it.service[1].p99_relapses), (Some(27_000), None));
    let limit = &it.service_limits[0];
    assert_eq!((&*limit.deadlines_ns, limit.missed_ns.len()), (&[28 * SECOND, 68 * SECOND][..], 2));
}

#[test]
fn a_baseline_ends_a_run_only_if_it_voids_every_bound() {
    let (mut series, mut sample) = (Series::default(), Sample::default());
    assert_eq!(bounds(None, Some(100), None).untestable(&series), None);
    sample.window_ns.1 = 20 * SECOND;
    for at_ns in (0..1_000).map(|it| it * SECOND / 50) {
        sample.succeeded(at_ns);
        sample.waited((at_ns, at_ns + SECOND), SECOND);
    }
    series.add(sample);
    assert!(bounds(None, Some(100), None).untestable(&series).is_some());
    assert_eq!(bounds(Some(50), Some(100), None).untestable(&series), None);
}

#[test]
fn evidence_that_cannot_be_used_is_named() {
    let mut damaged = pd_silent(None, "pause", 90, 60);
    assert_eq!(History(damaged.0.clone()).checker().unusable_evidence(), None);
    damaged.0.extend(
        FaultEvent::read("timestamps", json!({ "timestamps": 1 })).pair().map(|it| (30, it)),
    );
    assert_eq!(History(damaged.0.clone()).stuck(), []);
    let orphan = History(Vec::new()).seen(1, &Observation::Served(1));
    for history in [damaged, orphan, super::plain().outage([10, 90], |it| it.voters.clear())] {
        assert!(history.checker().unusable_evidence().is_some());
    }
}
