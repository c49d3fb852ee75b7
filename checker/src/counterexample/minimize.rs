//! Delta debugging: takes calls away for as long as the rest stays invalid.
//!
//! In: calls that are not linearizable, the whole that they are part of, and a function that judges
//! some of them. Out: a part of them, in the order of invocation, which is 1-minimal unless some
//! calls could not be decided. A write is removed together with every call that might have observed
//! it. Otherwise the rest would be invalid only because a write is missing ([`supported`]).
//!
//! Nothing is judged twice. If the calls without some of them are linearizable, so is every part of
//! them: an invalid part would prove the whole invalid ([`super::support`]). So a call that is
//! needed once stays needed. If two halves are needed together, the second is needed as soon as the
//! first is gone. Only undecided calls are judged again.
//!
//! One observer of absence may have seen any of thousands of deletes, and needs them all. So among
//! many deletes the observers are minimized first, and the deletes that they need are never tried.

use std::collections::BTreeSet;
use std::ops::Range;

use super::support::{deletes_seen_by, supported};
use crate::call::{ABSENT, ANYTHING, Call, PRESENT, UNLIKE, ValueId};
use crate::engine::Decision;

/// The calls that may be judged in all: this many, and `JUDGED_TIMES` times those that were given.
/// If thousands are needed, trying each of them would take quadratic time.
const JUDGED_MIN: usize = 4_000_000;
const JUDGED_TIMES: usize = 100;
/// So few deletes are tried like other calls.
const TRIED_DELETES_MAX: usize = 64;

/// Removes the calls that are not needed: halves first, single calls in the end, until none can go.
/// The given calls are [`supported`] by each other. Returns the calls that are left, and true if
/// each of them is certainly needed.
pub(crate) fn minimize(
    calls: &[Call],
    whole: &[Call],
    judge: &impl Fn(&[Call]) -> Decision,
) -> (Vec<Call>, bool) {
    let mut rest = Rest::of(calls, whole, judge);
    let mut doubtful = rest.shrink();
    while !doubtful.is_empty() {
        let before = rest.kept.len();
        doubtful.retain(|at| rest.take_away(*at..*at + 1) == Fate::Doubtful);
        if rest.kept.len() == before {
            break;
        }
    }
    (rest.calls(), doubtful.is_empty())
}

/// Removes the calls that are not needed, in one pass. Undecided calls are kept and not judged
/// again.
pub(super) fn shrunk(
    calls: &[Call],
    whole: &[Call],
    judge: &impl Fn(&[Call]) -> Decision,
) -> Vec<Call> {
    let mut rest = Rest::of(calls, whole, judge);
    rest.shrink();
    rest.calls()
}

/// The result of an attempt to remove some calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    /// The calls are gone.
    Gone,
    /// The calls are needed: without them the rest is linearizable.
    Needed,
    /// The rest could not be decided, or too many calls have been judged.
    Doubtful,
}

/// The calls that are left.
struct Rest<'a, F> {
    all: &'a [Call],
    /// The places of those that are left.
    kept: Vec<usize>,
    /// For each call: true if no attempt is made to remove it.
    is_spared: Vec<bool>,
    whole: Vec<Call>,
    judge: &'a F,
    /// The number of calls that may still be judged.
    budget: usize,
}

impl<'a, F: Fn(&[Call]) -> Decision> Rest<'a, F> {
    fn of(all: &'a [Call], whole: &[Call], judge: &'a F) -> Self {
        let budget = JUDGED_MIN + JUDGED_TIMES * all.len();
        let kept = (0..all.len()).collect();
        let is_spared = vec![false; all.len()];
        Self { all, kept, is_spared, whole: relevant(all, whole), judge, budget }
    }

    fn calls(&self) -> Vec<Call> {
        self.kept.iter().map(|at| self.all[*at]).collect()
    }

    /// Takes away what it can in one pass. Returns the single calls that are doubtful.
    fn shrink(&mut self) -> Vec<usize> {
        if self.all.iter().filter(|call| call.is_delete()).count() <= TRIED_DELETES_MAX {
            // All calls together are needed, because without them no call is left.
            return self.halve(Fate::Needed);
        }
        self.is_spared =
            self.all.iter().map(|it| it.expects != ABSENT || it.writes == UNLIKE).collect();
        let doubtful = BTreeSet::from_iter(self.halve(Fate::Doubtful));
        let needed = self.kept.iter().filter(|at| !self.is_spared[**at] && !doubtful.contains(at));
        let needed: Vec<Call> = needed.map(|at| self.all[*at]).collect();
        self.is_spared = self.all.iter().map(deletes_seen_by(&needed, &self.calls())).collect();
        self.halve(Fate::Doubtful)
    }

    /// Takes away halves, their halves, and so on, if this is the fate of all together. Returns the
    /// single calls that are doubtful.
    fn halve(&mut self, together: Fate) -> Vec<usize> {
        let mut doubtful = Vec::new();
        let mut parts = vec![(0..self.all.len(), together)];
        while !parts.is_empty() {
            let mut smaller = Vec::new();
            for (part, together) in parts {
                if part.len() == 1 {
                    if together == Fate::Doubtful {
                        doubtful.push(part.start);
                    }
                    continue;
                }
                let middle = part.start + part.len().div_ceil(2);
                let first = self.take_away(part.start..middle);
                let second = if first == Fate::Gone && together == Fate::Needed {
                    Fate::Needed
                } else {
                    self.take_away(middle..part.end)
                };
                let halves = [(part.start..middle, first), (middle..part.end, second)];
                smaller.extend(halves.into_iter().filter(|(_, fate)| *fate != Fate::Gone));
            }
            parts = smaller;
        }
        doubtful
    }

    /// Removes a range of all the calls, as far as they are left and not spared.
    fn take_away(&mut self, range: Range<usize>) -> Fate {
        let begin = self.kept.partition_point(|at| *at < range.start);
        let end = self.kept.partition_point(|at| *at < range.end);
        let spared = self.kept[begin..end].iter().copied().filter(|at| self.is_spared[*at]);
        let spared: Vec<usize> = spared.collect();
        if begin + spared.len() == end {
            return Fate::Gone;
        }
        let Some(budget) = self.budget.checked_sub(self.kept.len()) else { return Fate::Doubtful };
        self.budget = budget;
        let places = || self.kept[..begin].iter().chain(&spared).chain(&self.kept[end..]);
        let rest: Vec<Call> = places().map(|at| self.all[*at]).collect();
        // No call needs a read, so without reads the rest stays supported.
        let are_reads = self.kept[begin..end].iter().all(|at| self.all[*at].is_read());
        let rest = if are_reads { rest } else { supported(rest, &self.whole) };
        if rest.is_empty() {
            return Fate::Needed;
        }
        match (self.judge)(&rest) {
            Decision::Linearizable => Fate::Needed,
            Decision::Unknown(_) => Fate::Doubtful,
            Decision::NotLinearizable => {
                let mut left = rest.iter().peekable();
                let is_left = |at: &usize| left.next_if(|call| **call == self.all[*at]).is_some();
                self.kept = places().copied().filter(is_left).collect();
                Fate::Gone
            }
        }
    }
}

/// Returns the calls without a range of them, and without the calls that may have observed the
/// range.
#[cfg(test)]
pub(super) fn without(calls: &[Call], range: Range<usize>, whole: &[Call]) -> Vec<Call> {
    let rest = calls[..range.start].iter().chain(&calls[range.end..]).copied().collect();
    supported(rest, whole)
}

/// The calls of the whole that anything in the part could have observed, and the part itself.
fn relevant(part: &[Call], whole: &[Call]) -> Vec<Call> {
    let observers = part.iter().filter(|call| call.expects != ANYTHING);
    let any = observers.clone().any(|call| call.expects == PRESENT || call.writes == UNLIKE);
    let values: BTreeSet<ValueId> = observers.clone().map(|call| call.expects).collect();
    let last = observers.map(|call| call.finish).max().unwrap_or(0);
    let mut kept = part.iter().peekable();
    let is_relevant = |call: &&Call| {
        let in_part = kept.next_if(|next| *next == *call).is_some();
        let observed = any || values.contains(&call.writes);
        in_part || (!call.is_read() && observed && call.invoke <= last)
    };
    whole.iter().filter(is_relevant).copied().collect()
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;
    use crate::call::{NEVER, NOTHING};
    use crate::verdict::Undecided;

    fn read(event: u32) -> Call {
        let time = u64::from(event) + 1;
        Call { invoke: time, finish: time, expects: 1, writes: NOTHING, event, client: event }
    }

    /// Minimizes calls that are invalid if all needed ones are among them. Returns the events that
    /// are left, and the number of judgements.
    fn probed(count: u32, is_needed: impl Fn(u32) -> bool) -> (Vec<u32>, u32) {
        let calls: Vec<Call> = (0..count).map(read).collect();
        let needed = (0..count).filter(|event| is_needed(*event)).count();
        let probed = Cell::new(0);
        let judge = |calls: &[Call]| {
            probed.set(probed.get() + 1);
            let there = calls.iter().filter(|call| is_needed(call.event)).count();
            if there == needed { Decision::NotLinearizable } else { Decision::Linearizable }
        };
        let (minimal, is_minimal) = minimize(&calls, &calls, &judge);
        assert!(is_minimal);
        (minimal.iter().map(|call| call.event).collect(), probed.get())
    }

    #[test]
    fn what_could_not_be_decided_is_not_called_minimal() {
        let calls: Vec<Call> = (0..8).map(read).collect();
        let left = Cell::new(0);
        let judge = |calls: &[Call]| {
            if left.get() == 0 {
                return Decision::Unknown(Undecided::Steps(1));
            }
            left.set(left.get() - 1);
            let is_needed = |number| calls.iter().any(|call| call.event == number);
            if is_needed(1) { Decision::NotLinearizable } else { Decision::Linearizable }
        };
        for (checks_max, whole, is_minimal) in
            [(0, 8, false), (1, 8, false), (2, 4, false), (9, 1, true)]
        {
            left.set(checks_max);
            let (kept, minimal) = minimize(&calls, &calls, &judge);
            assert_eq!((kept.len(), minimal), (whole, is_minimal), "{checks_max}");
        }
    }

    #[test]
    fn thousands_of_needed_calls_are_not_each_tried() {
        let calls: Vec<Call> = (0..20_000).map(read).collect();
        let judged = Cell::new(0);
        let judge = |_: &[Call]| {
            judged.set(judged.get() + 1);
            Decision::Linearizable
        };
        let (kept, is_minimal) = minimize(&calls, &calls, &judge);
        assert_eq!((kept.len(), is_minimal, judged.get()), (20_000, false, 300));
    }

    #[test]
    fn the_deletes_that_a_read_may_have_seen_are_needed_together() {
        let delete =
            |event| Call { finish: NEVER, expects: ANYTHING, writes: ABSENT, ..read(event) };
        let mut calls: Vec<Call> = (0..5_000).map(delete).collect();
        calls.push(Call { expects: ANYTHING, writes: 1, ..read(5_000) });
        calls.extend([Call { expects: ABSENT, ..read(5_001) }, read(5_002), read(5_003)]);
        calls.extend((5_004..6_000).map(delete));
        let judged = Cell::new(0);
        let judge = |calls: &[Call]| {
            judged.set(judged.get() + 1);
            crate::engine::unique::judge(calls).expect("unique values").decision
        };
        let (kept, is_minimal) = minimize(&calls, &calls, &judge);
        assert_eq!((kept.len(), is_minimal), (5_003, true));
        assert!(judged.get() < 100, "{} judgements", judged.get());
    }

    #[test]
    fn nothing_is_asked_twice() {
        for (count, is_needed, most) in [
            (1_024, (|event| event == 700) as fn(u32) -> bool, 20),
            (1_024, |event| event % 512 == 5, 40),
            // One of each pair is needed, and only one judgement finds out which.
            (1_024, |event| event % 2 == 1, 1_024 + 512),
            (1_024, |event| event % 2 == 0, 1_024 + 1_024),
            (1_024, |_| true, 2_046),
            (1, |_| true, 0),
        ] {
            let (minimal, probed) = probed(count, is_needed);
            let expected: Vec<u32> = (0..count).filter(|event| is_needed(*event)).collect();
            assert_eq!(minimal, expected);
            assert!(probed <= most, "{probed} of {most}");
        }
    }
}
