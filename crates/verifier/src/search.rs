//! Tries every order of a few operations.

use super::calls::Call;
use histories::Value;
use std::collections::HashSet;

/// The most operations of which every order is tried: a set of them is the bits of a number.
const OPERATIONS_MAX: usize = 64;
/// The most states that are looked at.
const STATES_MAX: usize = 10_000_000;

/// Checks that no order of the operations explains their answers. Those of unknown outcome need not
/// take effect.
pub(crate) fn has_no_order(calls: &[Call]) -> Result<(), String> {
    if calls.len() > OPERATIONS_MAX {
        return Err(format!("{} operations are too many to try every order", calls.len()));
    }
    let known = calls.iter().enumerate().filter(|(_, call)| call.returned.is_some());
    let known: u64 = known.map(|(index, _)| 1_u64 << index).sum();
    let twins: Vec<u64> = calls.iter().map(|call| earlier_twins(call, calls)).collect();
    let mut seen: HashSet<(u64, Option<&Value>)> = HashSet::new();
    let mut open: Vec<(u64, Option<&Value>)> = vec![(0, None)];
    while let Some((done, content)) = open.pop() {
        if done & known == known {
            return Err("the operations have a valid order".to_owned());
        }
        if !seen.insert((done, content)) {
            continue;
        }
        if seen.len() > STATES_MAX {
            return Err("the operations have too many orders to try them all".to_owned());
        }
        let is_left = |index: &usize| done & (1 << index) == 0;
        // Nobody can come after an operation that returned before he was invoked.
        let first_return =
            (0..calls.len()).filter(is_left).filter_map(|it| calls[it].returned).min();
        for index in (0..calls.len()).filter(is_left) {
            let call = &calls[index];
            let is_next = first_return.is_none_or(|returned| call.invoked <= returned);
            if is_next && done & twins[index] == twins[index] && call.act.fits(content) {
                open.push((done | 1 << index, call.act.written().unwrap_or(content)));
            }
        }
    }
    Ok(())
}

/// Of equal calls of unknown outcome, an earlier one can always take the place of a later one, so
/// they are tried only in order. Returns those that come before this call.
fn earlier_twins(call: &Call, calls: &[Call]) -> u64 {
    let is_twin = |other: &Call| {
        (call.returned, other.returned) == (None, None)
            && other.act == call.act
            && (other.invoked, other.event) < (call.invoked, call.event)
    };
    calls.iter().enumerate().filter(|(_, other)| is_twin(other)).map(|(at, _)| 1_u64 << at).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::calls::Act;

    /// Sixty deletes of unknown outcome, and then these operations one after the other.
    fn after_unknown_deletes(acts: &[Act]) -> Result<(), String> {
        let deletes = std::iter::repeat_n((Act::Write(None), false), 60);
        let all = deletes.chain(acts.iter().map(|act| (act.clone(), true)));
        let call = |(event, (act, is_known)): (u64, (Act, bool))| Call {
            event,
            invoked: event,
            returned: is_known.then_some(event),
            act,
        };
        has_no_order(&(0..).zip(all).map(call).collect::<Vec<_>>())
    }

    #[test]
    fn equal_calls_of_unknown_outcome_need_no_long_search() {
        let (put, absent) = (Act::Write(Some(b"1".to_vec())), Act::Read(None));
        let returns = [put.clone(), absent.clone(), Act::ReadSomething];
        assert_eq!(after_unknown_deletes(&returns), Ok(()));
        let deleted_twice = after_unknown_deletes(&[put.clone(), absent.clone(), put, absent]);
        assert_eq!(deleted_twice, Err("the operations have a valid order".to_owned()));
    }
}
