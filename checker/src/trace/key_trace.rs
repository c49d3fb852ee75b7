//! The trace of one key as data: its operations, the wrong responses, and what contradicts each.

use crate::call::Call;
use crate::counterexample;
use crate::verdict::CallKind;

/// The operations on one key. They refer to each other by their index in `accesses`.
#[derive(Debug, Clone)]
pub struct KeyTrace<'a> {
    /// The key.
    pub key: &'a [u8],
    /// The operations in the order of invocation, followed by the writes that failed.
    pub accesses: Vec<Access>,
    /// False if there may be more wrong responses than are marked.
    pub is_complete: bool,
    pub(super) values: Vec<&'a [u8]>,
    pub(super) calls: &'a [Call],
}

/// What a key holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    /// No value.
    Absent,
    /// Some value, as a key-only scan reports it.
    Present,
    /// One of the key's values, by its number.
    Value(u32),
}

/// The part of an operation that concerns one key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Access {
    /// The index of the event that invoked it.
    pub operation: u64,
    /// The client; `None` for the key's initial value.
    pub client: Option<i64>,
    /// Its effect on the key.
    pub call: CallKind,
    /// The time of the request.
    pub invoke_ns: u64,
    /// The time of the response; `None` if the outcome is unknown.
    pub finish_ns: Option<u64>,
    /// The state that it observed or required.
    pub found: Option<State>,
    /// True for a CAS that reported only that the state was not `found`.
    pub is_negated: bool,
    /// The state that it wrote.
    pub wrote: Option<State>,
    /// True for a write that was reported to have no effect.
    pub has_failed: bool,
    /// A write of the state that it found.
    pub source: Option<usize>,
    /// True if no other write can be the source.
    pub is_source_certain: bool,
    /// The first later response that is wrong only if this read, or another on its side, is correct.
    pub contested_by: Option<usize>,
    /// What contradicts its response, if that is wrong.
    pub wrong: Option<Box<Wrong>>,
}

/// The operations that contradict a response.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Wrong {
    /// A write that took effect after the response's source, and before its request.
    pub last_write: Option<usize>,
    /// True if that holds in every order, and false if it is known only of one.
    pub is_last_write_certain: bool,
    /// True if no write of the value had begun, except failed ones.
    pub is_unwritten: bool,
    /// Whether earlier reads may be wrong instead.
    pub blame: Blame,
    /// The last correct read before the request.
    pub last_correct: Option<usize>,
    /// Another successful CAS from the same value.
    pub rival: Option<usize>,
    /// The states with which the response would have been correct, that of the last write first.
    pub allowed: Vec<State>,
    /// False if there may be further ones.
    pub is_allowed_exact: bool,
}

/// Which side of a conflict is wrong.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Blame {
    /// The response is wrong even if earlier reads were stale.
    Certain,
    /// The response is correct if some earlier reads were stale.
    Either {
        /// Those reads, in the order of invocation.
        reads: Vec<usize>,
        /// A write of unknown outcome that would explain the first of them.
        assumed: Option<usize>,
    },
    /// The search did not tell within its budget.
    #[default]
    Undecided,
}

impl KeyTrace<'_> {
    /// The bytes of a state, if it is a value.
    pub fn value(&self, state: State) -> Option<&[u8]> {
        let State::Value(id) = state else { return None };
        self.values.get(id as usize).copied()
    }

    /// A state as people read it: without padding, and abbreviated if it is long.
    pub fn name(&self, state: State) -> String {
        match state {
            State::Absent => "nothing".into(),
            State::Present => "a value".into(),
            State::Value(id) => counterexample::abbreviated(id, &self.values),
        }
    }

    /// The wrong responses, with their indexes.
    pub fn wrong(&self) -> impl Iterator<Item = (usize, &Access, &Wrong)> {
        let all = self.accesses.iter().enumerate();
        all.filter_map(|(at, it)| Some((at, it, it.wrong.as_deref()?)))
    }

    /// The index of the wrong response that arrived first.
    pub fn first_wrong(&self) -> Option<usize> {
        self.wrong().min_by_key(|(_, it, _)| it.finish_ns).map(|(at, ..)| at)
    }
}
