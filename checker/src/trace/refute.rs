//! Finds the wrong responses that a sweep misses, by bisection with the engines.

use super::{oracle::Work, sweep::Sweep};
use crate::call::{ANYTHING, Call, NEVER};

/// The work for each call that is set aside for the first bisection. An explanation needs its
/// result, whereas later ones only add to a count.
const FIRST_WORK_PER_CALL: u64 = 14;

/// Marks a key's wrong responses. Returns true with them if the rest is known to be linearizable.
pub(super) fn all<'a>(calls: &'a [Call], work: &Work) -> (Sweep<'a>, bool) {
    let is_valid = |calls: Vec<Call>| work.is_valid(&calls);
    let (mut refuted, mut valid) = (Vec::new(), 0);
    let for_later = work.left().saturating_sub(FIRST_WORK_PER_CALL * calls.len() as u64);
    loop {
        let mut sweep = Sweep::of(calls, &refuted);
        let mut invalid = sweep.arrivals.len();
        match is_valid(repaired(calls, &sweep, invalid)) {
            Some(false) if valid < invalid => {}
            Some(true) => return (sweep, true),
            _ => {
                sweep.settled = valid;
                return (sweep, false);
            }
        }
        while valid + 1 < invalid {
            // Short beginnings cost less.
            let middle = usize::midpoint(valid, invalid).min(2 * valid + 64);
            match is_valid(repaired(calls, &sweep, middle)) {
                Some(true) => valid = middle,
                Some(false) => invalid = middle,
                None => {
                    sweep.settled = valid;
                    return (sweep, false);
                }
            }
        }
        refuted.push(sweep.arrivals[valid]);
        valid = invalid;
        work.limit(for_later);
    }
}

/// The history as it was known after some responses, without what the wrong ones claim: a wrong
/// read is left out, and a wrong CAS and its rival become puts.
pub(super) fn repaired(calls: &[Call], sweep: &Sweep<'_>, responses: usize) -> Vec<Call> {
    let last = sweep.arrivals[..responses].last().map(|at| (calls[*at].finish, *at));
    let now = last.map_or(0, |it| it.0);
    let mut calls = calls[..calls.partition_point(|it| it.invoke <= now)].to_vec();
    for (at, call) in calls.iter_mut().enumerate() {
        if Some((call.finish, at)) > last {
            call.finish = NEVER;
        }
    }
    for (at, wrong) in sweep.wrong.iter().enumerate() {
        let Some(wrong) = wrong else { continue };
        for at in [at].into_iter().chain(wrong.rival) {
            if let Some(call) = calls.get_mut(at) {
                call.expects = ANYTHING;
            }
        }
    }
    let is_silent = |it: &Call| it.is_read() && (it.is_unknown() || it.expects == ANYTHING);
    calls.retain(|it| !is_silent(it));
    calls
}
