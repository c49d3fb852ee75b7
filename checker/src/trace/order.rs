//! An order in which a key's calls can have taken effect, with the state before and after each.
//!
//! The order leaves out wrong reads, and takes a wrong CAS and its rival as puts. Keys with unique
//! values get the near-linear order of a proof, and the others a depth-first search with a budget.

use super::{
    key_trace::{KeyTrace, State},
    refute, state,
    sweep::Sweep,
};
use crate::{
    call::{ABSENT, Call, NEVER, ValueId},
    counterexample, proof,
};
use hashbrown::HashSet;
use rustc_hash::FxBuildHasher;
use std::{cmp::Reverse, collections::BTreeSet};

/// The number of times that the search of one key may look at a call.
const WORK_MIN: usize = 200_000;
const WORK_PER_CALL: usize = 128;
/// The cost of remembering a configuration, in the same unit.
const WORK_PER_CONFIGURATION: usize = 16;

/// An access at its place in an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Transition {
    /// Its index in the trace.
    pub access: usize,
    /// The key's state before it.
    pub before: State,
    /// The key's state after it.
    pub after: State,
}

impl KeyTrace<'_> {
    /// The [name](Self::name) of each value, from the number 1 on.
    pub fn names(&self) -> Vec<String> {
        let mut sorted: Vec<(&[u8], usize)> =
            self.values.iter().copied().skip(1).zip(0..).collect();
        sorted.sort_unstable();
        let mut names = vec![String::new(); sorted.len()];
        for (at, &(value, index)) in sorted.iter().enumerate() {
            // The longest shared beginning is that with a neighbour.
            let next = sorted.get(at + 1).map_or(value, |it| it.0);
            let neighbours = [value, sorted[at.saturating_sub(1)].0, next];
            names[index] = counterexample::abbreviated(0, &neighbours);
        }
        names
    }
}

/// Orders the responses that are settled.
pub(super) fn find(calls: &[Call], sweep: &Sweep<'_>) -> Option<Vec<Transition>> {
    let numbered: Vec<Call> = (0..).zip(calls).map(|(event, it)| Call { event, ..*it }).collect();
    let kept = refute::repaired(&numbered, sweep, sweep.settled);
    let mut now = ABSENT;
    let transition = |number: u32| {
        let (call, before) = (kept[kept.partition_point(|it| it.event < number)], state(now));
        now = call.step(now)?;
        Some(Transition { access: number as usize, before, after: state(now) })
    };
    proof::order(&kept).or_else(|| search(&kept))?.into_iter().map(transition).collect()
}

/// Returns the events of all completed calls, and of the others that they need, in order.
fn search(calls: &[Call]) -> Option<Vec<u32>> {
    let mut work = WORK_MIN + WORK_PER_CALL * calls.len();
    let mut left: BTreeSet<usize> = (0..calls.len()).collect();
    let mut due = calls.iter().filter(|it| !it.is_unknown()).count();
    // A collision of fingerprints can only hide an order.
    let (mut seen, mut taken) = (HashSet::with_hasher(FxBuildHasher), 0);
    let (mut path, mut now) = (Vec::new(), ABSENT);
    let mut untried = candidates(calls, &left, now, &mut work)?;
    while due > 0 {
        if let Some(at) = untried.pop() {
            let after = calls[at].step(now)?;
            if seen.insert((taken ^ fingerprint(at), after)) {
                path.push((at, now, untried));
                left.remove(&at);
                (taken, now) = (taken ^ fingerprint(at), after);
                due -= usize::from(!calls[at].is_unknown());
                untried = candidates(calls, &left, now, &mut work)?;
            }
        } else {
            let at;
            (at, now, untried) = path.pop()?;
            left.insert(at);
            taken ^= fingerprint(at);
            due += usize::from(!calls[at].is_unknown());
        }
    }
    Some(path.iter().map(|it| calls[it.0].event).collect())
}

/// The calls that are worth trying next, the most urgent last. `None` if the work is used up.
fn candidates(
    calls: &[Call],
    left: &BTreeSet<usize>,
    now: ValueId,
    work: &mut usize,
) -> Option<Vec<usize>> {
    let mut deadline = NEVER;
    let begun = left.iter().copied().take_while(|at| {
        deadline = deadline.min(calls[*at].finish);
        calls[*at].invoke <= deadline
    });
    let (mut fitting, waiting): (Vec<_>, Vec<_>) =
        begun.partition(|at| calls[*at].step(now).is_some());
    *work = work.checked_sub(WORK_PER_CONFIGURATION + fitting.len() + waiting.len())?;
    if let Some(read) = fitting.iter().find(|at| calls[**at].is_read()) {
        return Some(vec![*read]);
    }
    let unknown = fitting.iter().filter(|at| calls[**at].is_unknown()).count();
    *work = work.checked_sub(unknown * waiting.len() / WORK_PER_CONFIGURATION)?;
    let is_awaited = |value| waiting.iter().any(|at| calls[*at].step(value).is_some());
    fitting.retain(|at| !calls[*at].is_unknown() || is_awaited(calls[*at].writes));
    fitting.sort_by_key(|at| Reverse(calls[*at].finish));
    Some(fitting)
}

/// The mixing function of `SplitMix64`.
fn fingerprint(at: usize) -> u64 {
    let bits = (at as u64 + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ (bits >> 31)
}

#[cfg(test)]
mod tests {
    use super::{ABSENT, BTreeSet, find, refute, search, state};
    use crate::engine::tests::{calls, has_an_order};
    use crate::trace::oracle::Work;
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(5_000))]

        #[test]
        fn the_search_agrees_with_a_search_of_all_orders(calls in calls(1..=9, 16, 5)) {
            prop_assert_eq!(search(&calls).is_some(), has_an_order(&calls));
        }

        #[test]
        fn an_order_explains_every_correct_response(calls in calls(1..=9, 16, 5)) {
            let sweep = refute::all(&calls, &Work::of(1_000_000)).0;
            let (mut now, mut time, mut placed) = (ABSENT, 0, BTreeSet::new());
            for it in find(&calls, &sweep).expect("an order") {
                let call = calls[it.access];
                time = call.invoke.max(time);
                prop_assert!(placed.insert(it.access) && time <= call.finish);
                prop_assert_eq!(it.before, state(now));
                let is_rival = sweep.wrong.iter().flatten().any(|by| by.rival == Some(it.access));
                let is_put = is_rival || sweep.wrong[it.access].is_some();
                now = if is_put { call.writes } else { call.step(now).expect("it fits") };
                prop_assert_eq!(it.after, state(now));
            }
            for at in &sweep.arrivals {
                prop_assert!(placed.contains(at) || sweep.wrong[*at].is_some());
            }
        }
    }
}
