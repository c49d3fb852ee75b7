//! Looks for one linearization depth first, with work that is linear in the number of calls.
//!
//! In: calls on one key. Out: a result if it found an order. Finding none proves nothing. Most valid
//! histories take effect nearly in the order of their returns, and trying that order costs less than
//! preparing the [general search](super::search).
//!
//! It is sound because it takes a call only once, only in a state that allows it, and only if no
//! remaining call returned before its invocation.

use std::cmp::Reverse;

use super::result::{Decision, KeyResult};
use crate::call::{ABSENT, Call, ValueId};
use crate::options::Budget;
use crate::verdict::{DecidedBy, Searched, Stretch};

/// The other methods decide fewer calls just as quickly.
const CALLS_MIN: usize = 16;
/// It gives up when it has looked at this many calls for each of its longest order so far.
const LOOKS_PER_CALL: usize = 32;

/// Tries a key whose values certainly repeat. Unique ones have the near-linear check.
pub(super) fn judge(calls: &[Call], budget: &Budget) -> Option<KeyResult> {
    let written = || calls.iter().filter(|it| !it.is_read() && it.writes != ABSENT);
    let values = written().map(|it| it.writes).max()? as usize;
    if calls.len() < CALLS_MIN || written().count() <= values {
        return None;
    }
    let explored = find_order(calls, budget)?;
    let known = || calls.iter().filter(|it| !it.is_unknown());
    let hardest = Stretch {
        from_ns: known().next()?.invoke.saturating_sub(1),
        to_ns: known().map(|it| it.finish).max()?.saturating_sub(1),
        calls: known().count() as u64,
        explored,
    };
    Some(KeyResult {
        searched: Some(Searched { stretches: 1, calls: hardest.calls, hardest }),
        ..KeyResult::new(Decision::Linearizable, DecidedBy::Search, explored)
    })
}

/// Returns the number of steps that it took to find an order.
pub(super) fn find_order(calls: &[Call], budget: &Budget) -> Option<u64> {
    if !calls.is_sorted_by_key(|it| it.invoke) {
        return None;
    }
    let mut walk = Walk::new(calls);
    let (mut state, mut steps, mut longest) = (ABSENT, 0, CALLS_MIN);
    while !walk.is_complete() {
        walk.add_choices(state);
        longest = longest.max(walk.order.len());
        let bytes = (walk.order.len() + walk.choices.len()) * size_of::<Choice>();
        let is_spent = steps == budget.configurations || bytes as u64 > budget.bytes;
        if is_spent || walk.looks > LOOKS_PER_CALL * longest {
            return None;
        }
        state = walk.take_choice()?;
        steps += 1;
    }
    Some(steps)
}

/// A call that can come next.
#[derive(Clone, Copy)]
struct Choice {
    /// Its position in the order.
    depth: usize,
    /// The entry of [`Walk::next`] that points to it.
    link: usize,
    call: usize,
    /// The state after it.
    state: ValueId,
}

struct Walk<'a> {
    calls: &'a [Call],
    /// Two linked lists of the remaining calls: of known and of unknown outcome. Their heads are the
    /// last two entries.
    next: Vec<usize>,
    order: Vec<Choice>,
    /// The untried choices of every position, with the best of the last position on top.
    choices: Vec<Choice>,
    looks: usize,
}

const END: usize = usize::MAX;

impl<'a> Walk<'a> {
    fn new(calls: &'a [Call]) -> Self {
        let mut next = vec![END; calls.len() + 2];
        for (at, call) in calls.iter().enumerate().rev() {
            let head = calls.len() + usize::from(call.is_unknown());
            next[at] = std::mem::replace(&mut next[head], at);
        }
        Self { calls, next, order: Vec::with_capacity(calls.len()), choices: Vec::new(), looks: 0 }
    }

    fn is_complete(&self) -> bool {
        self.next[self.calls.len()] == END
    }

    /// A read that fits is the only choice. Otherwise the write that returns first is the best, and
    /// one of unknown outcome is a choice only if the most urgent call needs it.
    fn add_choices(&mut self, state: ValueId) {
        let Self { calls, next, order, choices, looks } = self;
        let (depth, first) = (order.len(), choices.len());
        let mut urgent = &calls[next[calls.len()]];
        for (link, call) in list(next, calls.len()) {
            if calls[call].invoke > urgent.finish {
                break;
            }
            *looks += 1;
            urgent = std::cmp::min_by_key(urgent, &calls[call], |it| it.finish);
            let Some(state) = calls[call].step(state) else { continue };
            choices.push(Choice { depth, link, call, state });
            if calls[call].is_read() {
                choices.drain(first..choices.len() - 1);
                return;
            }
        }
        if urgent.step(state).is_none() {
            let begun =
                list(next, calls.len() + 1).take_while(|it| calls[it.1].invoke <= urgent.finish);
            choices.extend(begun.inspect(|_| *looks += 1).find_map(|(link, call)| {
                let state = calls[call].step(state)?;
                urgent.step(state).map(|_| Choice { depth, link, call, state })
            }));
        }
        choices[first..].sort_by_key(|it| Reverse(calls[it.call].finish));
    }

    /// Goes back to the last position that has a choice left, takes it, and returns the new state.
    fn take_choice(&mut self) -> Option<ValueId> {
        let choice = self.choices.pop()?;
        for undone in self.order.drain(choice.depth..).rev() {
            self.next[undone.link] = undone.call;
        }
        self.next[choice.link] = self.next[choice.call];
        self.order.push(choice);
        Some(choice.state)
    }
}

/// The calls of a list, each after the entry that points to it.
fn list(next: &[usize], head: usize) -> impl Iterator<Item = (usize, usize)> {
    let after = |link: usize| (next[link] != END).then(|| (link, next[link]));
    std::iter::successors(after(head), move |it| after(it.1))
}
