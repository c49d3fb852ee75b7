//! The minimized counterexample of one wrong response, and what holds in all its orders.

use super::key_trace::{KeyTrace, Wrong};
use super::oracle::{Views, Work};
use crate::{
    call::{ABSENT, ANYTHING, Call, NEVER},
    counterexample::{minimized, supported},
    engine::Decision,
};
use std::{cell::Cell, collections::BTreeSet};

const WORK_MIN: u64 = 1_000_000;
const WORK_PER_CALL: u64 = 64;
/// The most configurations with which the orders of a conflict are enumerated.
const CONFIGURATIONS_MAX: usize = 20_000;

/// Accesses that have no valid order, whichever others of their key are added.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Conflict {
    /// Their indexes in the trace. A CAS lacks its source if only its write matters.
    pub accesses: Vec<usize>,
    /// True if in every order the last write follows the response's source, and precedes its request.
    pub is_overwritten: bool,
}

impl KeyTrace<'_> {
    /// `None` if the budget is used up first, or if the trace is that of a stored finding.
    pub fn conflict(&self, at: usize) -> Option<Conflict> {
        self.conflict_within(at, &Work::of(WORK_MIN + WORK_PER_CALL * self.calls.len() as u64))
    }

    pub(super) fn conflict_within(&self, at: usize, work: &Work) -> Option<Conflict> {
        let (call, access) = (self.calls.get(at)?, &self.accesses[at]);
        let wrong = access.wrong.as_deref()?;
        let mut views = Views::of(self.calls, self.wrong().map(|it| (it.0, it.2)));
        let replaced = wrong.last_write.filter(|it| {
            self.calls[*it].expects == call.expects && self.accesses[*it].wrong.is_none()
        });
        let strict: Vec<usize> = [Some(at), wrong.rival, replaced].into_iter().flatten().collect();
        for index in &strict {
            views.dismissed[*index] = None;
        }
        let view = views.whole(at, work)?;
        let named = [Some(at), access.source, wrong.last_write, wrong.rival];
        let is_named = |it: &Call| named.contains(&Some(it.event as usize));
        let bare = claims_from(&view, usize::MAX, &strict);
        let mut part = supported(bare.iter().copied().filter(is_named).collect(), &bare);
        let (mut whole, mut reach) = (bare.clone(), 0);
        while work.is_valid(&part)? {
            if reach > at {
                return None;
            }
            reach = 4 * reach + 4;
            whole = claims_from(&view, at.saturating_sub(reach), &strict);
            part.clone_from(&whole);
        }
        let mut part = minimal(&part, &whole, work)?;
        let accesses: Vec<usize> = part.iter().map(|it| it.event as usize).collect();
        let others =
            bare.iter().filter(|it| is_named(it) && !accesses.contains(&(it.event as usize)));
        part.extend(others.map(|it| Call { expects: ANYTHING, ..*it }));
        let is_overwritten = wrong.is_last_write_certain
            || is_overwritten(&part, (at, call), access.source, wrong) == Some(true);
        Some(Conflict { accesses, is_overwritten })
    }
}

/// A view in which the calls before an index claim nothing, except the `strict` ones. This cuts
/// chains of CAS, which would otherwise reach back to the last put.
fn claims_from(view: &[Call], from: usize, strict: &[usize]) -> Vec<Call> {
    let claims = |it: &Call| it.event as usize >= from || strict.contains(&(it.event as usize));
    let kept = view.iter().filter(|it| claims(it) || !it.is_read());
    kept.map(|it| if claims(it) { *it } else { Call { expects: ANYTHING, ..*it } }).collect()
}

fn minimal(part: &[Call], whole: &[Call], work: &Work) -> Option<Vec<Call>> {
    let is_spent = Cell::new(false);
    let (part, _) = minimized(part, whole, &|calls: &[Call]| {
        // Without work, calling every part invalid ends the search at once. Its result is discarded.
        let is_valid = work.spend(whole.len() / 16).and_then(|()| work.is_valid(calls));
        is_spent.set(is_spent.get() || is_valid.is_none());
        if is_valid == Some(true) { Decision::Linearizable } else { Decision::NotLinearizable }
    });
    (!is_spent.get()).then_some(part)
}

/// Enumerates the orders of a conflict in which its wrong response claims nothing.
fn is_overwritten(
    part: &[Call],
    (at, response): (usize, &Call),
    source: Option<usize>,
    wrong: &Wrong,
) -> Option<bool> {
    if part.len() > 64 || source.is_none() && response.step(ABSENT).is_none() {
        return None;
    }
    let own =
        |it: &Call| if it.event as usize == at { Call { expects: ANYTHING, ..*it } } else { *it };
    let calls: Vec<(u64, Call)> =
        part.iter().zip(0..).map(|(it, bit)| (1 << bit, own(it))).collect();
    let bit = |index| calls.iter().find(|it| Some(it.1.event as usize) == index).map(|it| it.0);
    let (write, source) = (bit(wrong.last_write)?, bit(source).unwrap_or(0));
    let (mut seen, mut open, mut has_order) = (BTreeSet::new(), vec![(0, ABSENT, false)], false);
    while let Some(next @ (done, state, holds)) = open.pop() {
        let left = || calls.iter().filter(move |it| done & it.0 == 0);
        let deadline = left().map(|it| it.1.finish).min().unwrap_or(NEVER);
        if deadline == NEVER && !holds || seen.len() > CONFIGURATIONS_MAX {
            return Some(false);
        }
        has_order |= deadline == NEVER;
        if deadline != NEVER && seen.insert(next) {
            let is_between = done & source == source && deadline < response.invoke;
            open.extend(left().filter(|it| it.1.invoke <= deadline).filter_map(|(bit, call)| {
                Some((done | bit, call.step(state)?, holds || *bit == write && is_between))
            }));
        }
    }
    Some(has_order)
}
