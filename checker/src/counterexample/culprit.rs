//! Finds the read of a counterexample that is impossible by itself: given the key's writes alone,
//! whatever the other reads returned.
//!
//! In: a minimal counterexample and all calls of its key. Out: the calls that show that read to be
//! wrong. Reads that only clash with each other have no culprit.

use crate::call::{ANYTHING, Call};

/// The most reads that are examined.
const READS_MAX: usize = 8;

/// The key's writes and one read, if those are invalid and the read is not the `suspect`.
pub(super) fn other_than(
    suspect: Option<usize>,
    minimal: &[Call],
    whole: &[Call],
    is_invalid: &impl Fn(&[Call]) -> bool,
) -> Option<Vec<Call>> {
    let mut reads: Vec<usize> = (0..minimal.len()).filter(|at| minimal[*at].is_read()).collect();
    if reads.len() < 2 {
        return None;
    }
    reads.sort_by_key(|at| Some(*at) != suspect);
    let alone = |at: usize| {
        let is_kept = |call: &&Call| !call.is_read() || call.event == minimal[at].event;
        (at, whole.iter().filter(is_kept).copied().collect::<Vec<_>>())
    };
    let (at, calls) = reads.into_iter().take(READS_MAX).map(alone).find(|it| is_invalid(&it.1))?;
    (Some(at) != suspect).then_some(calls)
}

/// The call to mark if the sentence is about none: the read that returned last, or else the last
/// call that observed anything.
pub(super) fn last_observer(minimal: &[Call]) -> Option<usize> {
    let observers = (0..minimal.len()).filter(|at| minimal[*at].expects != ANYTHING);
    observers.max_by_key(|at| {
        let call = &minimal[*at];
        (call.is_read(), !call.is_unknown(), call.finish)
    })
}
