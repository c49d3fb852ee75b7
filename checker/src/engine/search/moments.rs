//! The invocations and returns of calls in order of time, and the effect of each on the
//! configurations. The full sweep and the search for one linearization both follow them.

use super::configurations::Configuration;
use super::slots::{Open, is_put};
use crate::call::Call;

#[derive(Debug, Clone, Copy)]
pub(super) enum Moment {
    Invoke(u32),
    Return(u32),
}

/// Invocations and returns of the calls of known outcome, in time; at the same time invocations
/// come first, since intervals are closed.
pub(super) fn moments(calls: &[Call]) -> Vec<Moment> {
    let mut moments: Vec<(u64, bool, u32)> = Vec::with_capacity(2 * calls.len());
    for (index, call) in calls.iter().enumerate().filter(|(_, call)| !call.is_unknown()) {
        moments.push((call.invoke, false, index as u32));
        moments.push((call.finish, true, index as u32));
    }
    moments.sort_unstable();
    let moment = |(_, is_return, index)| {
        if is_return { Moment::Return(index) } else { Moment::Invoke(index) }
    };
    moments.into_iter().map(moment).collect()
}

/// The largest number of calls that are open at the same time.
pub(super) fn overlap_max(moments: &[Moment]) -> usize {
    let mut open = 0;
    let mut most = 0;
    for moment in moments {
        match moment {
            Moment::Invoke(_) => open += 1,
            Moment::Return(_) => open -= 1,
        }
        most = most.max(open);
    }
    most
}

/// Starts a call: gives it a slot, and makes it owed in every configuration in which it does not
/// take effect at once.
pub(super) fn invoke<const WORDS: usize>(
    open: &mut Open<WORDS>,
    frontier: &mut [Configuration<WORDS>],
    number: u32,
    calls: &[Call],
) {
    let call = calls[number as usize];
    let slot = open.add(number, call);
    for one in frontier {
        one.owed = one.owed.with_room_at(slot);
        one.usable = one.usable.with_room_at(slot);
        if call.step(one.state) != Some(one.state) {
            one.owed = one.owed.with(slot);
        }
        if is_put(&call) {
            one.usable = one.usable.with(slot);
        }
    }
}

/// Ends the call that is the first to return.
pub(super) fn returned<const WORDS: usize>(
    open: &mut Open<WORDS>,
    frontier: &mut [Configuration<WORDS>],
    number: u32,
) {
    open.remove_first(number);
    for one in frontier {
        one.owed = one.owed.without_first();
        one.usable = one.usable.without_first();
    }
}
