//! Finds the wrong responses that a sweep misses, by bisection with the engines.

use super::sweep::Sweep;
use crate::{
    Budget, Engine,
    call::{ANYTHING, Call, NEVER},
    engine::{self, Decision},
};

/// The work allowed for one key: this much, and enough for one bisection of all its calls.
const WORK_MIN: u64 = 200_000;
const WORK_PER_CALL: u64 = 16;

/// Marks the wrong responses of a key whose verdict took `explored` steps. Returns true with them
/// if the rest is known to be linearizable.
pub(super) fn all(calls: &[Call], explored: u64) -> (Sweep<'_>, bool) {
    let mut left = WORK_MIN + WORK_PER_CALL * calls.len() as u64 + 2 * explored;
    let mut is_valid = |calls: Vec<Call>| {
        left = left.checked_sub(calls.len() as u64)?;
        let budget = Budget { configurations: left, ..Budget::default() };
        let result = engine::judge(&calls, Engine::Auto, &budget);
        left = left.saturating_sub(result.explored.saturating_sub(calls.len() as u64));
        match result.decision {
            Decision::Unknown(_) => None,
            decision => Some(decision == Decision::Linearizable),
        }
    };
    let (mut refuted, mut valid) = (Vec::new(), 0);
    loop {
        let sweep = Sweep::of(calls, &refuted);
        let mut invalid = sweep.arrivals.len();
        match is_valid(repaired(calls, &sweep, invalid)) {
            Some(false) if valid < invalid => {}
            result => return (sweep, result == Some(true)),
        }
        while valid + 1 < invalid {
            let middle = usize::midpoint(valid, invalid);
            match is_valid(repaired(calls, &sweep, middle)) {
                Some(true) => valid = middle,
                Some(false) => invalid = middle,
                None => return (sweep, false),
            }
        }
        refuted.push(sweep.arrivals[valid]);
        valid = invalid;
    }
}

/// The history as it was known after some responses, without what the wrong ones claim: a wrong
/// read is left out, and a wrong CAS and its rival become puts.
pub(super) fn repaired(calls: &[Call], sweep: &Sweep<'_>, responses: usize) -> Vec<Call> {
    let (arrived, pending) = sweep.arrivals.split_at(responses);
    let now = arrived.last().map_or(0, |at| calls[*at].finish);
    let mut calls = calls.to_vec();
    for at in pending {
        calls[*at].finish = NEVER;
    }
    for (at, wrong) in sweep.wrong.iter().enumerate() {
        for at in wrong.iter().flat_map(|it| [at].into_iter().chain(it.rival)) {
            calls[at].expects = ANYTHING;
        }
    }
    let is_silent = |it: &Call| it.is_read() && (it.is_unknown() || it.expects == ANYTHING);
    calls.retain(|it| it.invoke <= now && !is_silent(it));
    calls
}
