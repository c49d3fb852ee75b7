mod absences;
mod background;
mod bounds;
mod churn;
mod clients;
mod deployments;
mod evidence;
mod indexes;
mod service;

use crate::{Check, Checker, Liveness, Observation, Outage, Setup, Timing, Wait};
use histories::{Event, FaultEvent, Process, What};
use serde_json::{Value, json};

const SECOND: u64 = 1_000_000_000;

/// A history of three stores whose region is led by store 1.
struct History(Vec<(u64, What)>);

fn fast() -> Timing {
    let store = json!({ "raftstore": {
        "raft-base-tick-interval": "100ms", "raft-min-election-timeout-ticks": 0,
        "hibernate-regions": false, "pd-heartbeat-tick-interval": "2s",
    }});
    Timing::read(&[store], &json!({ "schedule": { "max-store-down-time": "30m0s" } }))
}

impl History {
    fn new(edit: impl FnOnce(&mut Setup)) -> Self {
        let mut setup = Setup::new(fast());
        edit(&mut setup);
        Self(Vec::new()).seen(0, &Observation::Setup(setup))
    }

    fn seen(mut self, at_s: u64, observation: &Observation) -> Self {
        self.0.extend(observation.events().map(|what| (at_s, what)));
        self
    }

    fn fault(mut self, name: &str, steps: [&str; 2], seconds: [u64; 2], mut value: Value) -> Self {
        (value["name"], value["fault"]) = (name.into(), self.0.len().into());
        for (step, at_s) in steps.into_iter().zip(seconds) {
            self.0.extend(FaultEvent::read(step, value.clone()).pair().map(|what| (at_s, what)));
        }
        self
    }

    fn pause(self, name: &str, store: u64, seconds: [u64; 2]) -> Self {
        self.fault(name, ["pause", "resume"], seconds, json!({ "stores": [{ "id": store }] }))
    }

    fn outage(self, [from, to]: [u64; 2], edit: impl FnOnce(&mut Outage)) -> Self {
        let mut outage = Outage {
            region: 7,
            begin_ns: from * SECOND,
            end_ns: to * SECOND,
            leader_before: Some(1),
            leader_after: Some(1),
            voters: [[1, 2, 3].into()].into(),
            ..Outage::default()
        };
        edit(&mut outage);
        self.seen(to, &Observation::Outage(Box::new(outage)))
    }

    fn checked(self) -> Liveness {
        self.checker().finish().unwrap()
    }

    fn checker(mut self) -> Checker {
        self.0.sort_by_key(|(at_s, _)| *at_s);
        let mut checker = Checker::default();
        for (index, (at_s, what)) in (0..).zip(self.0) {
            let (time_ns, process) = (at_s * SECOND, Process::Nemesis);
            let event = Event { index, time_ns, process, what, error: None, attempts: Vec::new() };
            checker.observe(event.borrowed()).unwrap();
        }
        checker
    }

    /// The checks that are violated beyond doubt.
    fn stuck(self) -> Vec<Check> {
        self.checked()
            .violations
            .iter()
            .filter(|it| it.doubt.is_none())
            .map(|it| it.check)
            .collect()
    }
}

fn plain() -> History {
    History::new(|_| {})
}

#[test]
fn bounds_follow_from_the_slowest_store() {
    let bound = fast().bound(Check::Failover, false);
    assert_eq!(
        (bound.ms, &*bound.derivation),
        (11_900, "3 × 2 s election timeout + 0.9 s lease + 5 s margin")
    );
    let slow = json!({ "raftstore": { "raft-base-tick-interval": "1m30s" } });
    let timing = Timing::read(&[json!({}), slow], &Value::Null);
    assert_eq!((timing.election_min_ms, timing.election_max_ms), (10_000, 1_800_000));
    assert_eq!((timing.wake_ms, timing.is_assumed), (13_000, true));
    assert!(!fast().is_assumed);
    assert!(Timing::read(&[], &Value::Null).is_assumed);
}

#[test]
fn a_failover_is_timed_and_a_missing_one_is_stuck() {
    let paused = || plain().pause("pause-leader", 1, [10, 40]);
    let timely = paused().outage([10, 12], |it| it.leader_after = Some(2)).checked();
    assert_eq!(timely.faults[0].failover_ms, Some(2_000));
    assert_eq!((timely.violations.len(), timely.no_failover), (0, None));
    let late = paused().outage([10, 41], |_| {}).checked();
    assert_eq!(late.violations[0].faults, ["pause-leader of store-1"]);
    assert_eq!((late.violations[0].check, late.violations[0].length_ms), (Check::Failover, 30_000));
    assert_eq!(late.faults[0].recovery_ms, Some(1_000));
}

#[test]
fn a_probe_that_only_found_another_leader_times_no_failover() {
    for (probed_s, was_tested) in [(10, false), (15, true)] {
        let history = plain().pause("pause-leader", 1, [10, 40]).outage([probed_s, 16], |it| {
            (it.end_ns, it.leader_after) = (it.begin_ns + SECOND / 5, Some(2));
        });
        let (it, results) = history.checker().finish_in(&crate::Context::default()).unwrap();
        assert_eq!((it.failover(), it.no_failover.is_none()), (None, was_tested));
        assert_eq!(results[0].result == findings::Status::Passed, was_tested, "{results:?}");
    }
}

#[test]
fn a_region_need_not_serve_without_a_majority_of_each_configuration() {
    let both = || plain().pause("pause-two", 2, [10, 40]).pause("pause-two", 3, [10, 40]);
    assert_eq!(both().outage([10, 45], |_| {}).stuck(), []);
    assert_eq!(both().outage([10, 60], |_| {}).stuck(), [Check::Service]);
    let joint = |it: &mut Outage| _ = it.voters.insert([1, 2].into());
    assert_eq!(plain().pause("pause-one", 2, [10, 40]).outage([10, 40], joint).stuck(), []);
}

#[test]
fn a_fault_on_a_follower_or_another_store_allows_only_a_short_gap() {
    for store in [2, 9] {
        let paused = || plain().pause("pause-one", store, [10, 40]);
        assert_eq!(paused().outage([11, 19], |_| {}).stuck(), [Check::Isolation]);
        assert_eq!(paused().outage([11, 19], |it| it.is_merging = true).stuck(), []);
    }
    let paused = || plain().pause("pause-one", 2, [10, 40]);
    assert_eq!(paused().outage([11, 19], |it| it.leaders = [2].into()).stuck(), []);
    assert_eq!(paused().outage([11, 39], |it| it.pending = [3].into()).stuck(), []);
}

#[test]
fn only_the_users_objective_bounds_a_leader_with_a_hung_disk() {
    let hung = |history: History| {
        let steps = ["start-hung-disk", "stop-hung-disk"];
        history
            .fault("hung-disk", steps, [10, 90], json!({ "stores": [{ "id": 1 }] }))
            .outage([10, 90], |_| {})
    };
    assert_eq!(hung(plain()).stuck(), []);
    assert_eq!(
        hung(History::new(|it| it.failover_max_ms = Some(30_000))).stuck(),
        [Check::Failover]
    );
}

#[test]
fn a_hung_disk_that_other_servers_share_may_stall_any_region() {
    let stuck = |is_shared: bool| {
        let fields = json!({ "stores": [{ "id": 9 }], "shared-disk": is_shared });
        let steps = ["start-hung-disk", "stop-hung-disk"];
        plain().fault("hung-disk", steps, [10, 90], fields).outage([10, 90], |_| {}).stuck()
    };
    assert!(stuck(true).is_empty() && !stuck(false).is_empty());
}

#[test]
fn only_a_clean_partition_obliges_its_majority() {
    let cut = |pairs: &[(u64, u64)]| {
        let place = |id: u64| if id == 0 { json!("pd") } else { json!(id) };
        let pairs: Vec<_> = pairs.iter().map(|(a, b)| (place(*a), place(*b))).collect();
        let cuts: Vec<_> = pairs.iter().flat_map(|(a, b)| [json!([a, b]), json!([b, a])]).collect();
        let steps = ["start-partition", "stop-partition"];
        plain()
            .fault("partition", steps, [10, 40], json!({ "cuts": cuts }))
            .outage([10, 40], |_| {})
            .stuck()
    };
    let alone = [(1, 2), (1, 3), (1, 0)];
    assert_eq!(cut(&alone), [Check::Failover]);
    assert_eq!(cut(&alone[..1]), []);
    assert_eq!(cut(&[(1, 0), (2, 0), (3, 0)]), []);
}

#[test]
fn a_starved_machine_proves_nothing() {
    let slow = |store| {
        move |it: &mut Outage| {
            it.conditions.slow_controls = [(store, vec![(20 * SECOND, 22 * SECOND)])].into();
        }
    };
    let late = |edit: &dyn Fn(&mut Outage)| {
        plain()
            .pause("pause-leader", 1, [10, 40])
            .outage([10, 40], edit)
            .checked()
            .violations
            .remove(0)
            .doubt
    };
    assert_eq!(late(&slow(1)), None, "the fault explains it");
    assert!(late(&slow(2)).unwrap().contains("store-2"));
    assert!(late(&|it| it.conditions.cpu_percent = 99).unwrap().contains("CPU"));
    assert!(late(&|it| it.conditions.stall_ms = 900).unwrap().contains("stalled"));
}

#[test]
fn faults_that_are_too_short_for_an_election_are_unknown_if_the_tester_chose_them() {
    let short = |name, chose_lengths| {
        let setup = |it: &mut Setup| {
            (it.chose_lengths, it.timing.election_min_ms) = (chose_lengths, 60_000);
        };
        History::new(setup).pause(name, 1, [10, 14]).outage([10, 14], |_| {}).checked()
    };
    for name in ["pause-leader", "pause@leader"] {
        assert!(short(name, false).no_failover.unwrap().contains("the configuration allows none"));
        assert!(short(name, true).is_vacuous && !short(name, false).is_vacuous);
    }
    assert!(!short("pause@store", true).is_vacuous);
}

#[test]
fn a_wait_is_stuck_only_after_its_bound_without_progress_or_faults() {
    let waited = |history: History, stalled_ms| {
        let missing = Some("region 7 has 2 of 3 voters".into());
        history
            .seen(
                500,
                &Observation::Wait(Wait { missing, stalled_ms, ..Wait::new(Check::Replicas) }),
            )
            .stuck()
    };
    assert_eq!(waited(plain(), 100_000), [Check::Replicas]);
    assert_eq!(waited(plain(), 10_000), []);
    assert_eq!(waited(plain().pause("pause-one", 2, [10, 600]), 100_000), []);
}

#[test]
fn a_wait_that_is_given_up_within_its_bound_does_not_pass() {
    let missing = Some("region 7 has 2 of 3 voters".into());
    let wait = Wait { missing, stalled_ms: 10_000, ..Wait::new(Check::Replicas) };
    let checked = plain().seen(500, &Observation::Wait(wait)).checked();
    let doubts: Vec<_> = checked.violations.iter().map(|it| it.doubt.as_deref()).collect();
    assert_eq!(doubts, [Some("the cluster was still making progress")]);
}

#[test]
fn background_work_that_does_not_finish_is_stuck() {
    for check in [
        Check::Busy,
        Check::CatchUp,
        Check::Operators,
        Check::Locks,
        Check::Gc,
        Check::SafeTs,
        Check::Requests,
        Check::Timestamps,
        Check::SelfRepair,
    ] {
        let stuck = |missing: Option<&str>, stalled_ms| {
            let wait = Wait { missing: missing.map(Into::into), stalled_ms, ..Wait::new(check) };
            plain().seen(5_000, &Observation::Wait(wait)).stuck()
        };
        let bound_ms = fast().bound(check, false).ms;
        assert_eq!(stuck(Some("unfinished"), bound_ms + 1_000), [check]);
        assert_eq!(stuck(Some("unfinished"), bound_ms - 1_000), [], "{check:?}");
        assert_eq!(stuck(None, 0), [], "{check:?}");
    }
}
