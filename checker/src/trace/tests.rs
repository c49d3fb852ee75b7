mod exhaustive;

use super::{oracle::Work, refute, sweep::Sweep};
use crate::{
    call::{ABSENT, ANYTHING, Call, NEVER, NOTHING},
    engine::tests::{calls, has_an_order},
};
use proptest::prelude::*;

fn call(invoke: u64, finish: u64, expects: u32, writes: u32) -> Call {
    Call { invoke, finish, expects, writes, event: 0, client: 0 }
}

fn marked(sweep: &Sweep<'_>) -> Vec<usize> {
    sweep.arrivals.iter().copied().filter(|at| sweep.wrong[*at].is_some()).collect()
}

#[test]
fn every_read_of_a_lost_key_is_wrong_and_names_the_last_write() {
    let calls = [
        call(1, 2, ANYTHING, 1),
        call(3, 4, ANYTHING, 2),
        call(5, 6, 2, NOTHING),
        call(7, 20, ANYTHING, 3),
        call(8, 9, ABSENT, NOTHING),
        call(10, 11, ABSENT, NOTHING),
        call(21, 22, 3, NOTHING),
    ];
    let (sweep, is_complete) = refute::all(&calls, &Work::of(1_000_000));
    assert_eq!((marked(&sweep), is_complete), (vec![4, 5], true));
    let wrong = sweep.wrong[5].as_ref().expect("marked");
    assert_eq!((wrong.last_write, wrong.last_correct), (Some(1), Some(2)));
}

#[test]
fn a_pending_write_that_was_read_is_the_last_write() {
    let calls = [call(1, NEVER, ANYTHING, 1), call(2, 3, 1, NOTHING), call(4, 5, ABSENT, NOTHING)];
    let wrong = refute::all(&calls, &Work::of(1_000_000)).0.wrong.remove(2).expect("marked");
    assert_eq!((wrong.last_write, wrong.last_correct), (Some(0), Some(1)));
}

#[test]
fn either_of_two_successful_swaps_may_be_read_afterwards() {
    for seen in [1, 2] {
        let calls = [call(1, 3, ABSENT, 1), call(2, 4, ABSENT, 2), call(5, 6, seen, NOTHING)];
        assert_eq!(marked(&refute::all(&calls, &Work::of(1_000_000)).0), [1]);
    }
}

#[test]
fn only_the_latest_pending_writes_are_candidates_and_then_there_may_be_more() {
    for (pending, oldest, are_all) in [(16, 1, true), (20, 5, false)] {
        let puts = (1..=pending).map(|value| call(value.into(), NEVER, ANYTHING, value));
        let unwritten = call(30, 31, 99, NOTHING);
        let calls: Vec<Call> = puts.chain([unwritten]).collect();
        let work = Work::of(1_000_000);
        let found = Sweep::of(&calls, &[]).candidates(calls.len() - 1, &work).expect("enough work");
        let values: Vec<u32> = found.states.iter().map(|(value, _)| *value).collect();
        let expected: Vec<u32> = (oldest..=pending).rev().chain([ABSENT]).collect();
        assert_eq!((values, found.are_all), (expected, are_all));
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(5_000))]

    #[test]
    fn the_marks_agree_with_a_search_of_all_orders(calls in calls(1..=9, 16, 5)) {
        let (sweep, is_complete) = refute::all(&calls, &Work::of(1_000_000));
        prop_assert!(is_complete);
        prop_assert_eq!(marked(&sweep).is_empty(), has_an_order(&calls));
        prop_assert!(has_an_order(&refute::repaired(&calls, &sweep, sweep.arrivals.len())));
        if let Some(first) = sweep.arrivals.iter().position(|at| sweep.wrong[*at].is_some()) {
            let unmarked = Sweep::accepting(&calls);
            prop_assert!(!has_an_order(&refute::repaired(&calls, &unmarked, first + 1)));
        }
    }
}
