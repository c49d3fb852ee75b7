//! The order in which the plans that a clue suggests get their first attempts. Pure.

use super::{clue::Clue, leaps, suspects::Suspects};
use plan::Plan;

/// The number of short plans that come before the plan that is only cut.
const LIKELY: usize = 3;
/// The shortest and the longest plan without faults.
const CALM_MS: [u64; 2] = [10_000, 25_000];

/// One attempt at a plan.
#[derive(Debug)]
pub struct Guess {
    pub plan: Plan,
    /// The plan's number among those of its clue, from 1.
    pub number: usize,
    /// The number of its earlier attempts.
    pub pass: u32,
}

/// Every short plan gets all its attempts before a longer one gets any.
pub fn in_virtual_time(plan: &Plan, clue: &Clue, passes: u32) -> Vec<Guess> {
    let suspects = Suspects::new(plan, clue);
    let (mut all, cut) = (suspects.short(), suspects.cut());
    let short = all.len();
    all.extend(suspects.long().into_iter().chain((cut != *plan).then_some(cut)));
    let of_short = (0..passes).flat_map(|pass| (0..short).map(move |at| (at, pass)));
    let places = of_short.chain((short..all.len()).map(|at| (at, 0)));
    places.map(|(at, pass)| Guess { plan: all[at].clone(), number: at + 1, pass }).collect()
}

/// The event that the evidence points to comes first. Then come the boldest, because one that fails
/// saves most. The plan that is only cut follows soon, because it is the most likely to fail.
pub fn on_processes(plan: &Plan, clue: Option<&Clue>, passes: u32) -> Vec<Guess> {
    let mut all = Vec::new();
    let suspects = clue.map(|clue| Suspects::new(plan, clue));
    if let Some((suspects, trigger)) = suspects.as_ref().zip(clue.and_then(|clue| clue.trigger)) {
        all.extend(suspects.repeating(trigger).into_iter().chain(suspects.last_cause(trigger)));
    }
    if plan.traits().has_schedule {
        let at_ms = clue.map_or(plan.config.time_ms, |it| it.at_ms.into());
        let time_ms = (2 * at_ms).next_multiple_of(1_000).clamp(CALM_MS[0], CALM_MS[1]);
        all.extend(leaps::without_faults(plan, time_ms.min(plan.config.time_ms)));
    }
    if let Some((suspects, clue)) = suspects.zip(clue) {
        let events = clue.preceded_by.iter().filter_map(|event| suspects.repeating(*event));
        all.extend(events.take(LIKELY));
        let mut short = suspects.short();
        let unlikely = short.split_off(LIKELY.min(short.len()));
        all.extend(suspects.background().into_iter().chain(short));
        all.extend([suspects.generous()].into_iter().chain(unlikely).chain(suspects.long()));
    } else {
        all.push(plan.clone());
    }
    numbered(all, passes)
}

/// The plans to try after a long one has failed again, with a new clue. Short plans with its load
/// have passed already, so most of these have a denser one.
pub fn narrower(plan: &Plan, clue: &Clue) -> Vec<Guess> {
    let short = Suspects::new(plan, clue).short();
    let dense = short.iter().take(LIKELY - 1).map(|it| leaps::edited(it, &[leaps::few_keys]));
    numbered(dense.chain(short.first().cloned()).collect(), 1)
}

fn numbered(all: Vec<Plan>, passes: u32) -> Vec<Guess> {
    let mut distinct = Vec::new();
    for plan in all {
        if !distinct.contains(&plan) {
            distinct.push(plan);
        }
    }
    let of_pass = |pass| {
        distinct.iter().zip(1..).map(move |(plan, number)| Guess {
            plan: plan.clone(),
            number,
            pass,
        })
    };
    (0..passes).flat_map(of_pass).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzz::sweep::round_tests::some_rounds;

    #[test]
    fn a_round_is_tried_without_faults_then_with_churn_alone_and_soon_as_it_was() {
        let round = some_rounds().swap_remove(0);
        let begun = round.faults.iter().filter(|it| it.begin_ms < 30_000).count();
        let clue = Clue { at_ms: 30_000, lengths_ms: vec![1_000; begun], ..Clue::default() };
        let all = on_processes(&round, Some(&clue), 2);
        let faults: Vec<_> = all.iter().map(|it| it.plan.faults.len()).collect();
        assert_eq!(faults[..3], [0, 0, 1]);
        assert!(faults[3..=3 + LIKELY].iter().any(|it| *it >= begun), "{faults:?}");
        assert_eq!(faults[..faults.len() / 2], faults[faults.len() / 2..]);
        assert!(all.iter().all(|it| it.plan.check().is_ok()));
    }

    #[test]
    fn the_trigger_is_the_first_guess_and_each_other_event_is_tried_alone() {
        use explain::Trigger::{Merge, Restart, Snapshot};
        let round = some_rounds().swap_remove(0);
        let begun = round.faults.iter().filter(|it| it.begin_ms < 30_000).count();
        let clue = Clue {
            at_ms: 30_000,
            lengths_ms: vec![1_000; begun],
            trigger: Some(Restart),
            preceded_by: vec![Restart, Merge, Snapshot],
            ..Clue::default()
        };
        let all = on_processes(&round, Some(&clue), 1);
        let names =
            |at: usize| all[at].plan.faults.iter().map(|it| it.fault.name).collect::<Vec<_>>();
        assert_eq!(names(0), ["kill-one"; 3]);
        assert!(names(1).len() <= 3 && names(1).iter().any(|it| it.starts_with("kill")));
        assert!(names(2).is_empty() && names(3).is_empty());
        assert_eq!([names(4), names(5)], [["merge"; 3], ["move-replica"; 3]]);
    }
}
