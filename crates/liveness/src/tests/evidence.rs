//! Runs whose evidence is complete, missing, or explained by a hung store.

use super::{History, SECOND, plain};
use crate::{Check, Observation, Outage, Unchecked, Wait};
use histories::FaultEvent;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::json;

/// In the order in which a run makes them.
const ALL: [Check; 9] = {
    use Check::{Busy, Gc, Locks, Operators, Replicas, SafeTs, SelfRepair, Service, Timestamps};
    [SelfRepair, Service, Timestamps, Replicas, Operators, Busy, Locks, SafeTs, Gc]
};

impl History {
    fn requiring(checks: &[Check]) -> Self {
        Self::new(|it| it.required = Some(checks.to_vec()))
    }

    fn passed(self, checks: &[Check]) -> Self {
        checks.iter().fold(self, |history, check| match check {
            Check::Service => history.seen(500, &Observation::Served(3)),
            _ => history.seen(500, &Observation::Wait(Wait::new(*check))),
        })
    }

    fn step(mut self, name: &str, value: serde_json::Value) -> Self {
        self.0.extend(FaultEvent::read(name.to_owned(), value).pair().map(|what| (400, what)));
        self
    }

    /// The checks that have a gap.
    fn gaps(self) -> Vec<Check> {
        let gaps = self.checked().gaps;
        let has_gap = |check: &Check| {
            gaps.iter().any(|it| it.starts_with(&format!("the {} check ", check.name())))
        };
        let checks: Vec<Check> = ALL.into_iter().filter(has_gap).collect();
        assert_eq!(checks.len(), gaps.len(), "{gaps:?}");
        checks
    }
}

#[test]
fn each_required_check_without_a_result_is_a_gap() {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    for _ in 0..200 {
        let required: Vec<Check> = ALL.into_iter().filter(|_| random.random_bool(0.8)).collect();
        let (kept, removed): (Vec<Check>, _) =
            required.iter().partition(|_| random.random_bool(0.8));
        assert_eq!(History::requiring(&required).passed(&kept).gaps(), removed);
    }
}

#[test]
fn a_history_that_is_cut_anywhere_has_a_gap_and_no_violation() {
    let mut random = ChaCha8Rng::seed_from_u64(2);
    for _ in 0..10 {
        let mut history = History::requiring(&ALL);
        for from in (0..random.random_range(0..4)).map(|it| 10 + it * 60) {
            let to = from + random.random_range(15..50);
            history = history.pause("pause-leader", 1, [from, to]);
            history = history.outage([from, from + 2], |it| it.leader_after = Some(2));
        }
        let mut whole = history.passed(&ALL).0;
        whole.sort_by_key(|it| it.0);
        for length in 2..=whole.len() {
            let cut = History(whole[..length].to_vec()).checked();
            assert_eq!((cut.gaps.is_empty(), cut.violations.len()), (length == whole.len(), 0));
        }
    }
}

#[test]
fn a_check_that_could_not_look_is_a_gap_with_its_cause() {
    for check in ALL {
        let unchecked = Observation::Unchecked(Unchecked::new(check, "PD is silent".into()));
        let checked = History::requiring(&ALL).seen(9, &unchecked).passed(&ALL).checked();
        assert_eq!(
            checked.gaps,
            [format!("the {} check did not finish: PD is silent", check.name())]
        );
        assert_eq!(checked.violations, []);
    }
    let no_region = History::requiring(&[Check::Service]).seen(9, &Observation::Served(0));
    assert_eq!(no_region.gaps(), [Check::Service]);
}

#[test]
fn a_failed_check_excuses_only_those_that_depend_on_it() {
    for (at, excuses_the_rest) in
        [(0, false), (2, true), (3, true), (4, false), (5, false), (6, true), (7, false)]
    {
        let wait = Wait { missing: Some("x".into()), stalled_ms: 300_000, ..Wait::new(ALL[at]) };
        let history =
            History::requiring(&ALL).passed(&ALL[..at]).seen(500, &Observation::Wait(wait));
        assert_eq!(history.gaps(), if excuses_the_rest { &[] } else { &ALL[at + 1..] });
    }
}

#[test]
fn a_region_that_was_given_up_is_a_violation_or_a_gap() {
    let given_up = |window| {
        let history = History::requiring(&ALL[1..4]).outage(window, |it| it.leader_after = None);
        history.passed(&[Check::Service])
    };
    assert_eq!(
        (given_up([10, 90]).stuck(), given_up([10, 90]).gaps()),
        (vec![Check::Service], vec![])
    );
    assert_eq!(
        (given_up([10, 11]).stuck(), given_up([10, 11]).gaps()),
        (vec![], ALL[1..4].to_vec())
    );
}

#[test]
fn only_an_interrupt_excuses_the_last_probes() {
    let ended =
        |why: &str| History::requiring(&ALL[1..4]).step("ended-early", json!({ "why": why }));
    assert_eq!(ended("interrupted").passed(&ALL[2..4]).gaps(), []);
    assert_eq!(ended("interrupted").gaps(), ALL[2..4]);
    assert_eq!(ended("broken-promise").passed(&ALL[2..4]).gaps(), [Check::Service]);
}

#[test]
fn a_run_of_an_earlier_release_needs_what_all_of_its_kind_had() {
    assert_eq!(plain().gaps(), ALL[1..5]);
    assert_eq!(plain().passed(&ALL[1..5]).gaps(), []);
    let lost = plain().step("kill", json!({ "fault": 0, "name": "lose-store" }));
    assert_eq!(lost.passed(&ALL[1..5]).gaps(), [Check::SelfRepair]);
    let simulated = || plain().step("recovery", json!({}));
    assert_eq!(simulated().gaps(), [Check::Service]);
    assert_eq!(simulated().passed(&[Check::Service]).gaps(), []);
}

#[test]
fn one_store_that_hangs_on_an_idle_machine_is_not_starvation() {
    let is_stuck = |history: History, edit: fn(&mut Outage)| {
        let hung = |it: &mut Outage| {
            it.conditions.slow_controls = [(1, vec![(10 * SECOND, 70 * SECOND)])].into();
            edit(it);
        };
        let violations = history.outage([10, 70], hung).checked().violations;
        violations[0].doubt.is_none()
    };
    assert!(is_stuck(plain(), |_| {}));
    assert!(!is_stuck(plain().pause("pause-one", 2, [5, 80]), |_| {}), "no majority is left");
    let doubts: [fn(&mut Outage); 6] = [
        |it| it.conditions.cpu_percent = 99,
        |it| it.conditions.io_percent = 50,
        |it| _ = it.conditions.slow_controls.insert(2, vec![(20 * SECOND, 22 * SECOND)]),
        |it| _ = it.conditions.slow_controls.insert(1, vec![(20 * SECOND, 25 * SECOND)]),
        |it| it.pending = [3].into(),
        |it| it.is_merging = true,
    ];
    for (number, edit) in doubts.into_iter().enumerate() {
        assert!(!is_stuck(plain(), edit), "{number}");
    }

    let mut wait =
        Wait { missing: Some("x".into()), stalled_ms: 100_000, ..Wait::new(Check::Replicas) };
    wait.conditions.slow_controls = [(2, vec![(401 * SECOND, 499 * SECOND)])].into();
    assert_eq!(plain().seen(500, &Observation::Wait(wait)).stuck(), [Check::Replicas]);
}

#[test]
fn the_earliest_violations_of_a_check_are_kept() {
    let history =
        (0..6).rev().fold(plain(), |history, it| history.outage([it * 10, 900 - it], |_| {}));
    let begins: Vec<u64> =
        history.checked().violations.iter().map(|it| it.begin_ns / SECOND).collect();
    assert_eq!(begins, [0, 10, 20]);
}
