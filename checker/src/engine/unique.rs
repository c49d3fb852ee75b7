//! The default engine: hands calls of unique values to the near-linear check.
//!
//! In: calls on one key. Out: a judgement, or `None` where that check does not apply: values that
//! repeat, and calls that it has no notion of (a key-only read, an expiry, a CAS failure that does
//! not say what it saw).

use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

use super::result::{Decision, KeyResult};
use crate::call::{ABSENT, ANYTHING, Call, IMPOSSIBLE, NOTHING, PRESENT, UNLIKE, ValueId};
use crate::near_linear::{self, Clash, Linearizability, Op, OperationSource};
use crate::verdict::DecidedBy;

/// Decides one key whose written values are unique.
pub(crate) fn judge(calls: &[Call]) -> Option<KeyResult> {
    let is_linearizable = is_one_life_in_order(calls) || clash(calls)?.is_none();
    let decision = if is_linearizable { Decision::Linearizable } else { Decision::NotLinearizable };
    Some(KeyResult::new(decision, DecidedBy::NearLinear, calls.len() as u64))
}

/// Returns true if the key gets at most one value, and the order of invocation explains its calls.
/// Most keys of a queue are such, and preparing the near-linear check costs far more than this.
fn is_one_life_in_order(calls: &[Call]) -> bool {
    let mut state = ABSENT;
    let mut is_written = false;
    calls.is_sorted_by_key(|call| call.invoke)
        && calls.iter().filter(|call| !(call.is_unknown() && call.is_delete())).all(|call| {
            let writes = !call.is_read() && call.writes != ABSENT;
            let is_second = writes && std::mem::replace(&mut is_written, true);
            !is_second
                && is_decidable(call)
                && call.step(state).inspect(|after| state = *after).is_some()
        })
}

/// Returns the clash, or `Some(None)` if nothing clashes; `None` where the check does not apply.
#[allow(clippy::option_option)]
pub(crate) fn clash(calls: &[Call]) -> Option<Option<Clash>> {
    if !calls.iter().all(is_decidable) {
        return None;
    }
    let values_max = calls
        .iter()
        .flat_map(|call| [call.expects, call.writes])
        .filter(|value| *value < IMPOSSIBLE)
        .max();
    let is_sparse = values_max
        .is_some_and(|value| value as usize > SPARSE_MIN.max(DENSE_VALUES_MAX * calls.len()));
    let answer = if is_sparse {
        let mut ops: Vec<Op> = calls.iter().filter_map(op).collect();
        renumber(&mut ops);
        near_linear::check(ops.as_slice())
    } else {
        near_linear::check(&Decidable(calls))
    };
    match answer {
        Linearizability::Linearizable => Some(None),
        Linearizability::Not(clash) => Some(Some(clash)),
        Linearizability::NotUnique(..) => None,
    }
}

/// Returns true if the near-linear check can express a call.
pub(crate) fn is_decidable(call: &Call) -> bool {
    op(call).is_some()
}

/// A list of calls that the near-linear check can express, read as they are.
struct Decidable<'a>(&'a [Call]);

impl OperationSource for Decidable<'_> {
    fn count(&self) -> usize {
        self.0.len()
    }

    fn at(&self, index: usize) -> Op {
        op(&self.0[index]).expect("looked at before")
    }
}

/// The most value numbers per call at which the numbers are dense enough for an array.
const DENSE_VALUES_MAX: usize = 4;
/// Numbers up to this are never renumbered.
const SPARSE_MIN: usize = 1024;

/// Numbers values anew, without gaps: the check takes memory up to the largest, and a few calls out
/// of a long history have large ones.
fn renumber(ops: &mut [Op]) {
    let mut numbers: HashMap<ValueId, ValueId, FxBuildHasher> = HashMap::default();
    let mut renumbered = |value: &mut ValueId| {
        let next = numbers.len() as ValueId;
        *value = *numbers.entry(*value).or_insert(next);
    };
    for op in ops {
        match &mut op.call {
            near_linear::KeyEffect::Read(Some(value)) | near_linear::KeyEffect::Put(value) => {
                renumbered(value);
            }
            near_linear::KeyEffect::Cas(expected, value) => {
                expected.as_mut().map(&mut renumbered);
                renumbered(value);
            }
            near_linear::KeyEffect::Read(None) | near_linear::KeyEffect::Delete => {}
        }
    }
}

pub(crate) fn op(call: &Call) -> Option<Op> {
    let seen = |value: ValueId| (value != ABSENT).then_some(value);
    let call_there = match (call.expects, call.writes) {
        (PRESENT | IMPOSSIBLE, _) | (_, UNLIKE) => return None,
        (expected, NOTHING) => near_linear::KeyEffect::Read(seen(expected)),
        (ANYTHING, ABSENT) => near_linear::KeyEffect::Delete,
        (ANYTHING, value) => near_linear::KeyEffect::Put(value),
        (_, ABSENT) => return None,
        (expected, value) => near_linear::KeyEffect::Cas(seen(expected), value),
    };
    Some(Op { invoked: call.invoke, returned: call.finish, call: call_there })
}
