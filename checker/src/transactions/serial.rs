//! Runs the committed transactions one after the other, for lists with repeated elements, whose
//! reads name no versions.
//!
//! In: a history without timestamps. Out: that order if it explains every read, which proves the
//! history valid; or the first read that it does not explain. That read is wrong if real time
//! allows no other order.

use super::precedence::{commit, start};
use super::recorded::{Fate, Recorded, Saw};
use super::schedule::Schedule;
use super::versions::lowering::{Access, Lowering};
use crate::call::{ABSENT, ValueId};

/// Returns the serial order, or the first transaction whose read of a key differs from it, and
/// that key.
pub(super) fn run(recorded: &Recorded, lowering: &Lowering) -> Result<Schedule, (u32, u32)> {
    let mut order: Vec<usize> = (0..recorded.all.len()).collect();
    order.retain(|txn| recorded.all[*txn].fate == Fate::Committed);
    order.sort_by_key(|txn| (recorded.all[*txn].invoke, recorded.all[*txn].event));
    let mut state: Vec<Vec<ValueId>> = vec![Vec::new(); recorded.key_count as usize];
    let mut accesses = Vec::new();
    for &txn in &order {
        lowering.lower(recorded, txn, &mut accesses);
        for (key, access) in &accesses {
            let held = &mut state[*key as usize];
            let is_right = match *access {
                Access::Read { saw: Saw::Value(ABSENT), .. } => held.is_empty(),
                Access::Read { saw: Saw::Value(value), .. } => *held == [value],
                Access::Read { saw: saw @ Saw::List { .. }, .. } => held == recorded.list(saw),
                Access::Read { saw: Saw::Unsaid, .. } | Access::Lock => true,
                Access::Write(value) => {
                    *held = Vec::from_iter((value != ABSENT).then_some(value));
                    true
                }
                Access::Append(value) => {
                    held.push(value);
                    true
                }
            };
            if !is_right {
                return Err((txn as u32, *key));
            }
        }
    }
    let nodes = order.into_iter().flat_map(|txn| [start(txn as u32), commit(txn as u32)]);
    Ok(Schedule::of(recorded.all.len(), nodes))
}

/// Returns true if every outcome is known, and real time puts all transactions in one order.
pub(super) fn is_only_order(recorded: &Recorded) -> bool {
    let txns = recorded.all.iter().filter(|txn| txn.fate != Fate::Failed);
    let mut spans: Vec<(u64, u64)> = txns.clone().map(|txn| (txn.invoke, txn.finish)).collect();
    spans.sort_unstable();
    txns.into_iter()
        .all(|txn| txn.fate == Fate::Committed && txn.stale_ms.is_none() && !txn.is_latest)
        && spans.windows(2).all(|pair| pair[0].1 < pair[1].0)
}
