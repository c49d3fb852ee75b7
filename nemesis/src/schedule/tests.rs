//! Properties of every schedule, tested with random configurations.

use super::STEP_MS_MIN;
use crate::{Deck, DiskErrors, FaultSpec, Pace, Scheduled, Verb, Who};
use proptest::prelude::*;

fn pace(duration_ms: u64, seed: u64) -> Pace {
    Pace {
        replicas: 3,
        interval_ms: 3_000,
        pause_ms_min: 300,
        pause_ms_max: 4_000,
        drift_ppm_max: 200_000,
        all_clocks: true,
        requests: crate::Requests::default(),
        duration_ms,
        seed,
    }
}

/// Deals the faults of these names that need no hosts, zones or pods.
fn schedule(names: &[&str], pace: &Pace) -> Vec<Scheduled> {
    let mut deck = Deck::parse(names).expect("known");
    deck.specs.retain(|spec| spec.search.weight > 0);
    deck.deal(pace)
}

fn names() -> Vec<&'static str> {
    FaultSpec::searchable().map(|spec| spec.name).collect()
}

fn end_ms(scheduled: &Scheduled) -> u64 {
    scheduled.begin_ms + scheduled.fault.expected_ms()
}

proptest! {
    #[test]
    fn a_seed_determines_the_schedule(seed: u64) {
        let pace = pace(60_000, seed);
        prop_assert_eq!(schedule(&["mix"], &pace), schedule(&["mix"], &pace));
    }

    #[test]
    fn only_enabled_faults_occur_and_leave_time_before_and_after(
        seed: u64, duration_ms in 10_000_u64..120_000, name in prop::sample::select(names()),
    ) {
        let planned = schedule(&[name], &pace(duration_ms, seed));
        prop_assert!(!planned.is_empty());
        prop_assert!(planned[0].begin_ms >= 1_000);
        for fault in &planned {
            prop_assert_eq!(fault.fault.name, name);
            prop_assert!(fault.begin_ms + 1_000 <= duration_ms);
            if !matches!(fault.fault.action, Verb::MaxReplicas { .. }) {
                prop_assert!(end_ms(fault) + 1_000 <= duration_ms);
            }
        }
        for pair in planned.windows(2) {
            prop_assert!(pair[0].begin_ms <= pair[1].begin_ms && !pair[1].overlaps);
        }
    }

    #[test]
    fn replicas_in_a_combination_come_first_and_go_last(seed: u64) {
        let planned = schedule(&["replicas", "pause-two"], &pace(20_000, seed));
        let (first, last) = (&planned[0], &planned[planned.len() - 1]);
        prop_assert!(first.required);
        prop_assert_eq!(first.fault.action, Verb::MaxReplicas { to: 5 });
        prop_assert_eq!(last.fault.action, Verb::MaxReplicas { to: 3 });
        prop_assert!(planned.len() >= 3);
        for fault in &planned[1..planned.len() - 1] {
            prop_assert_eq!(fault.fault.name, "pause-two");
            prop_assert!(fault.begin_ms > first.begin_ms);
        }
    }

    #[test]
    fn any_configuration_gives_a_bounded_schedule_that_lowers_what_it_raises(
        seed: u64, duration_ms in 1_u64..100_000, interval_ms in 0_u64..5_000,
        pause_ms_min in 0_u64..5_000, more_ms in 0_u64..5_000,
    ) {
        let pace = Pace {
            interval_ms, pause_ms_min, pause_ms_max: pause_ms_min + more_ms,
            ..pace(duration_ms, seed)
        };
        let planned = schedule(&["mix"], &pace);
        prop_assert!(!planned.is_empty());
        prop_assert!(planned.len() as u64 <= 2 + duration_ms / STEP_MS_MIN);
        let mut replicas = planned.iter().filter_map(|fault| match fault.fault.action {
            Verb::MaxReplicas { to } => Some(to),
            _ => None,
        });
        prop_assert_eq!(replicas.next_back().unwrap_or(3), 3);
    }
}

#[test]
fn four_minutes_of_mix_have_every_kind_and_overlaps() {
    let planned = schedule(&["mix"], &pace(240_000, 7));
    for name in names() {
        assert!(planned.iter().any(|scheduled| scheduled.fault.name == name), "{name}");
    }
    assert!(planned.windows(2).any(|pair| pair[1].begin_ms < end_ms(&pair[0])));
}

#[test]
fn choreographies_alone_are_as_many_as_a_region_has_voters() {
    for spec in FaultSpec::searchable().filter(|spec| spec.fault.action.is_choreography()) {
        for seed in 0..100 {
            let planned = schedule(&[spec.name], &pace(25_000, seed));
            assert!(planned.len() >= 3, "{}: {planned:?}", spec.name);
        }
    }
}

#[test]
fn ten_seconds_have_a_whole_fault() {
    for seed in 0..100 {
        let planned = schedule(&["pause-two"], &pace(10_000, seed));
        assert!(planned[0].fault.is(Verb::Pause, Who::TwoFollowers), "{planned:?}");
        assert!((300..=4_000).contains(&planned[0].fault.length_ms));
    }
}

#[test]
fn each_kind_of_disk_error_has_its_turn_whichever_is_the_first() {
    for seed in 0..7 {
        let planned = schedule(&["disk-error"], &pace(120_000, seed));
        let errors = |fault: &Scheduled| match fault.fault.action {
            Verb::DiskError(errors) => errors,
            other => panic!("{other:?}"),
        };
        let first: Vec<_> = planned.iter().take(DiskErrors::ALL.len()).map(errors).collect();
        let all = DiskErrors::ALL;
        assert!(all.iter().all(|it| first.contains(it)), "{seed}: {first:?}");
        assert_eq!(first[0], all[seed as usize % all.len()]);
    }
}
