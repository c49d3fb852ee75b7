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
            if is_next && call.act.fits(content) {
                open.push((done | 1 << index, call.act.written().unwrap_or(content)));
            }
        }
    }
    Ok(())
}
