//! The second opinion: the crate porcupine-rs, a port of Porcupine's Wing–Gong–Lowe search.
//!
//! In: calls on one key. Out: a judgement. Three traps of porcupine-rs 0.3 are kept away from it:
//! - it panics on a call without a return: a call of unknown outcome returns after everything else,
//!   and is accepted without effect once all others are done, since it may never take effect;
//! - it starts a thread per partition: it gets one key at a time, and then runs on the thread that
//!   calls it;
//! - its timeouts can come out as "illegal", and a clock makes the verdict differ between machines:
//!   instead the model itself counts steps and refuses every further one when the budget is spent,
//!   so that the search ends at once, and the answer is *unknown*.
//!
//! It would try every subset of the reads and failed CAS that are open at the same time: twenty of
//! them are a million. They leave the state as it is, so the model accepts them in one order only.
//! *Whoever observes the present state and may come next comes next*, the first of several first:
//! every other call is refused until then. That loses no linearization. In any that goes on from
//! here the observer stands further behind; moved to the front it still sees this state, it comes
//! before nobody who had returned before its invocation, and nobody else sees a difference.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use porcupine_rs::{Model, Operation, check_operations};

use super::result::{Decision, KeyResult};
use crate::call::{ABSENT, Call, NEVER, ValueId};
use crate::options::Budget;
use crate::verdict::{DecidedBy, Undecided};

/// The memory that porcupine-rs and the steps here need per configuration, in bytes, besides one
/// bit per call.
const CONFIGURATION_BYTES: u64 = 192;

/// Decides one key.
pub(crate) fn judge(calls: &[Call], budget: &Budget) -> KeyResult {
    let bytes = CONFIGURATION_BYTES + calls.len() as u64 / 8;
    let allowed = budget.configurations.min(budget.bytes / bytes);
    let search = Arc::new(Search {
        known: calls.iter().filter(|call| !call.is_unknown()).copied().collect(),
        allowed,
        taken: AtomicU64::new(0),
    });
    let mut known = 0..;
    let history: Vec<Operation<Register>> = calls
        .iter()
        .filter(|call| !(call.is_unknown() && call.is_read()))
        .map(|call| Operation {
            client_id: None,
            call_time: time(call.invoke),
            return_time: time(call.finish),
            op: Step {
                call: *call,
                known: if call.is_unknown() { None } else { known.next() },
                search: Arc::clone(&search),
            },
            metadata: None,
        })
        .collect();
    let linearizable = check_operations(&history);
    let taken = search.taken.load(Ordering::Relaxed);
    let decision = if linearizable {
        Decision::Linearizable
    } else if taken > allowed {
        Decision::Unknown(if allowed == budget.configurations {
            Undecided::Steps(allowed)
        } else {
            Undecided::Bytes(budget.bytes)
        })
    } else {
        Decision::NotLinearizable
    };
    KeyResult::new(decision, DecidedBy::Porcupine, taken.min(allowed))
}

/// Converts a time to the form of porcupine-rs. `NEVER` is after everything, also after the largest
/// time of a call, which is one more than that of its event.
fn time(nanoseconds: u64) -> i64 {
    match nanoseconds {
        NEVER => i64::MAX,
        known => known.checked_signed_diff(2).unwrap_or(i64::MAX - 1),
    }
}

/// The state that all steps share.
#[derive(Debug)]
struct Search {
    /// The calls of known outcome, in the order of invocation.
    known: Vec<Call>,
    allowed: u64,
    taken: AtomicU64,
}

impl Search {
    /// The first of those that may come next and observe the present state.
    fn next_observer(&self, at: &Configuration) -> Option<usize> {
        let mut bound = NEVER;
        for (index, call) in self.known.iter().enumerate().skip(at.first) {
            // Nobody who is invoked later returns before this one's invocation.
            if call.invoke > bound {
                break;
            }
            if !at.is_done(index) {
                if call.is_read() && call.step(at.value).is_some() {
                    return Some(index);
                }
                bound = bound.min(call.finish);
            }
        }
        None
    }
}

/// A register's value, and the calls of known outcome that are done, by their places in
/// [`Search::known`]. porcupine-rs knows the latter as well, but does not tell the model.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Configuration {
    value: ValueId,
    /// All before this one are done.
    first: usize,
    /// Those after it that are done, sorted.
    done: Vec<usize>,
}

impl Configuration {
    fn is_done(&self, index: usize) -> bool {
        index < self.first || self.done.binary_search(&index).is_ok()
    }

    fn after(&self, value: ValueId, known: Option<usize>) -> Self {
        let (mut first, mut done) = (self.first, self.done.clone());
        if known == Some(first) {
            first += 1;
            let run = done.iter().zip(first..).take_while(|(done, next)| *done == next).count();
            done.drain(..run);
            first += run;
        } else if let Some(index) = known {
            let place = done.partition_point(|done| *done < index);
            done.insert(place, index);
        }
        Self { value, first, done }
    }
}

#[derive(Debug, Clone)]
struct Step {
    call: Call,
    /// Its place in [`Search::known`].
    known: Option<usize>,
    search: Arc<Search>,
}

#[derive(Debug, Clone)]
struct Register;

impl Model for Register {
    type State = Configuration;
    type Op = Step;
    type Metadata = ();

    fn init() -> Configuration {
        Configuration { value: ABSENT, first: 0, done: Vec::new() }
    }

    fn step(state: &Configuration, op: &Step) -> (bool, Configuration) {
        let search = &op.search;
        let refused = || (false, state.clone());
        let taken = search.taken.fetch_add(1, Ordering::Relaxed);
        if taken >= search.allowed {
            return refused();
        }
        let observer = search.next_observer(state);
        if observer.is_some() && observer != op.known {
            return refused();
        }
        match op.call.step(state.value) {
            Some(next) => (true, state.after(next, op.known)),
            None if op.known.is_none() => (state.first == search.known.len(), state.clone()),
            None => refused(),
        }
    }
}
