//! Finds the wrong responses that a sweep misses, by bisection with the engines.

use super::{oracle::Work, sweep::Sweep};
use crate::call::{ANYTHING, Call, NEVER};

/// Marks a key's wrong responses. Returns true with them if the rest is known to be linearizable.
pub(super) fn all<'a>(calls: &'a [Call], work: &Work) -> (Sweep<'a>, bool) {
    let is_valid = |calls: Vec<Call>| work.is_valid(&calls);
    let (mut refuted, mut valid) = (Vec::new(), 0);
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
